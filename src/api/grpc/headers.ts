// Responses whose header is their first field and already encoded: the header's tag and length, the
// header, and what follows. In every etcd response the header is field 1.

import { EMPTY_BYTES } from '../../base/bytes.js';
import { sizeVarint, writeVarint } from '../../wire/protobuf.js';

const HEADER_TAG = (1 << 3) | 2;

/** A response that is its header alone. */
export function headerOnly(header: Uint8Array): readonly Uint8Array[] {
  return withHeader(header, EMPTY_BYTES);
}

/** `body`: the response encoded without its header. */
export function withHeader(header: Uint8Array, body: Uint8Array): readonly Uint8Array[] {
  const lengthBytes = sizeVarint(header.length);
  const bytes = new Uint8Array(1 + lengthBytes + header.length + body.length);
  bytes[0] = HEADER_TAG;
  writeVarint(bytes, 1, header.length);
  bytes.set(header, 1 + lengthBytes);
  bytes.set(body, 1 + lengthBytes + header.length);
  return [bytes];
}
