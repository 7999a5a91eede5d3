// Quotes keys and values for messages, as Go's %q does.

import { bytesEqual } from '../base/bytes.js';
import { quote } from './quote.js';

const encoder = new TextEncoder();
const utf8 = new TextDecoder('utf-8', { ignoreBOM: true });

/** `%q` of bytes: each byte that is no UTF-8 becomes `\xNN`. */
export function quoteBytes(bytes: Uint8Array): string {
  const text = utf8.decode(bytes);
  if (!text.includes('\ufffd')) return quote(text);
  let quoted = '"';
  let at = 0;
  while (at < bytes.length) {
    const sizeBytes = characterBytes(bytes, at);
    const part = bytes.subarray(at, at + Math.max(1, sizeBytes));
    const hex = (bytes[at] ?? 0).toString(16).padStart(2, '0');
    quoted += sizeBytes === 0 ? `\\x${hex}` : quote(utf8.decode(part)).slice(1, -1);
    at += part.length;
  }
  return `${quoted}"`;
}

/** Bytes of the UTF-8 character at `at`, or 0. */
export function characterBytes(bytes: Uint8Array, at: number): number {
  for (let sizeBytes = 1; sizeBytes <= 4 && at + sizeBytes <= bytes.length; sizeBytes++) {
    const part = bytes.subarray(at, at + sizeBytes);
    if (bytesEqual(encoder.encode(utf8.decode(part)), part)) return sizeBytes;
  }
  return 0;
}
