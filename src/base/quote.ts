// Quotes texts, keys and values as Go's %q does, for messages that must match Go etcd's.

import { bytesEqual, fromUtf8, utf8 } from './bytes.js';

/** strconv.Quote. */
const ESCAPES: Readonly<Record<number, string>> = {
  7: '\\a',
  8: '\\b',
  9: '\\t',
  10: '\\n',
  11: '\\v',
  12: '\\f',
  13: '\\r',
  34: '\\"',
  92: '\\\\',
};

/** Of blanks only U+0020 is printed as it is; of letters, marks, numbers and signs all are. */
function isUnprintable(character: string): boolean {
  // As a constant of the module, this expression would add 2 ms to every start.
  return /[^\p{L}\p{M}\p{N}\p{P}\p{S}]/u.test(character);
}

const NOT_PLAIN_ASCII = /[^ !#-[\]-~]/gu;

export function quote(text: string): string {
  const escaped = text.replace(NOT_PLAIN_ASCII, (character) => {
    const code = character.codePointAt(0) ?? 0;
    if (code < 0x80) return quotedByte(code);
    return isUnprintable(character) ? escapeOf(code) : character;
  });
  return `"${escaped}"`;
}

function escapeOf(code: number): string {
  const hex = code.toString(16);
  return code > 0xffff ? `\\U${hex.padStart(8, '0')}` : `\\u${hex.padStart(4, '0')}`;
}

/** `%q` of bytes: each byte that is no UTF-8 becomes `\xNN`. */
export function quoteBytes(bytes: Uint8Array): string {
  const text = fromUtf8(bytes);
  if (!text.includes('\ufffd')) return quote(text);
  let quoted = '"';
  let at = 0;
  while (at < bytes.length) {
    const sizeBytes = characterBytes(bytes, at);
    const part = bytes.subarray(at, at + Math.max(1, sizeBytes));
    quoted += sizeBytes === 0 ? hexEscape(bytes[at]) : quote(fromUtf8(part)).slice(1, -1);
    at += part.length;
  }
  return `${quoted}"`;
}

/** Bytes of the UTF-8 character at `at`, or 0. */
export function characterBytes(bytes: Uint8Array, at: number): number {
  if (bytes[at] < 0x80) return 1;
  for (let sizeBytes = 1; sizeBytes <= 4 && at + sizeBytes <= bytes.length; sizeBytes++) {
    const part = bytes.subarray(at, at + sizeBytes);
    if (bytesEqual(utf8(fromUtf8(part)), part)) return sizeBytes;
  }
  return 0;
}

/** One byte between quotes: printable ASCII as it is, and anything else escaped. */
export function quotedByte(byte: number): string {
  const isPrintable = byte >= 0x20 && byte < 0x7f;
  return ESCAPES[byte] ?? (isPrintable ? String.fromCharCode(byte) : hexEscape(byte));
}

export function hexEscape(byte: number): string {
  return `\\x${byte.toString(16).padStart(2, '0')}`;
}
