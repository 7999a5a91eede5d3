// Which protocol a connection speaks, told by its first bytes.
// Source: cmux's HTTP1, HTTP2 and TLS matchers, in the order in which etcd asks them.

import { latin1 } from '../base/bytes.js';
import { SNIFF_BYTES_MAX } from '../base/limits.js';
import { CLIENT_PREFACE } from '../wire/http2/frames.js';

/** 'more': not enough bytes to say. */
export type FirstProtocol = 'tls' | 'http1' | 'http2' | 'unknown' | 'more';

/** The first byte of whoever begins TLS. */
export const TLS_HANDSHAKE = 0x16;
const LF = 10;

export function protocolOf(bytes: Uint8Array): FirstProtocol {
  if (bytes.length === 0) return 'more';
  if (bytes[0] === TLS_HANDSHAKE) return 'tls';
  if (startsLikePreface(bytes)) {
    return bytes.length >= CLIENT_PREFACE.length ? 'http2' : 'more';
  }
  const lineEnd = bytes.subarray(0, SNIFF_BYTES_MAX).indexOf(LF);
  if (lineEnd < 0) return bytes.length >= SNIFF_BYTES_MAX ? 'unknown' : 'more';
  return isRequestLine(latin1(bytes, 0, lineEnd)) ? 'http1' : 'unknown';
}

function startsLikePreface(bytes: Uint8Array): boolean {
  const length = Math.min(bytes.length, CLIENT_PREFACE.length);
  for (let i = 0; i < length; i++) if (bytes[i] !== CLIENT_PREFACE.charCodeAt(i)) return false;
  return true;
}

/** `METHOD target HTTP/1.x`; whether method and target are any good is the server's question. */
function isRequestLine(line: string): boolean {
  const text = line.endsWith('\r') ? line.slice(0, -1) : line;
  const first = text.indexOf(' ');
  const last = text.lastIndexOf(' ');
  if (first <= 0 || last === first) return false;
  const version = text.slice(last + 1);
  return version === 'HTTP/1.1' || version === 'HTTP/1.0';
}
