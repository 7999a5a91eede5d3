// How a member says why it rejects a peer's certificate. A TLS alert has no text, and Node cannot
// send one, so the reason travels in an interim HTTP response just before the connection closes.
//
// Other clients skip a 1xx response (RFC 9110 §15.2), and see only the closed connection. A final
// status would be unsafe: a member that receives 403 concludes that it was removed, and stops.

import { utf8 } from '../base/bytes.js';
import type { Http1Headers } from './http1.js';

const HEADER = 'x-etcd-certificate-rejected';
const REASON_LENGTH_MAX = 1000;

export function encodeRejectionNotice(reason: string): Uint8Array {
  return utf8(`HTTP/1.1 199 Certificate Rejected\r\n${HEADER}: ${printable(reason)}\r\n\r\n`);
}

/** The reason in the headers of an interim response, if there is one. */
export function rejectionIn(headers: Http1Headers): string | undefined {
  const reason = headers.get(HEADER);
  return reason && printable(reason);
}

/** The reason quotes names from the rejected certificate. */
function printable(reason: string): string {
  return reason.slice(0, REASON_LENGTH_MAX).replace(/[^ -~]/g, '?');
}
