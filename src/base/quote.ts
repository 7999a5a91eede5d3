// Quotes texts, keys and values as Go's %q does, for messages that must match Go etcd's.

import { fromUtf8, latin1, writeLatin1 } from './bytes.js';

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
/** No escape is longer than `\xNN` for each of its bytes. */
const QUOTED_BYTES_PER_BYTE = 4;
const HEX_DIGITS = '0123456789abcdef';
const scratch = new Uint8Array(16_384);
/** Filled on first use. */
const byteEscapes = new Array<string>(256);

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

/** `%q` of bytes: each byte that is no UTF-8 becomes `\xNN`. HOT: bench wide, get-fields-binary. */
export function quoteBytes(bytes: Uint8Array): string {
  const quoted = bufferToEscape(bytes);
  let end = 0;
  for (let at = 0; at < bytes.length; ) {
    const byte = bytes[at];
    if (isPlainAscii(byte)) {
      quoted[end++] = byte;
      at++;
      continue;
    }
    const next = at + (characterBytes(bytes, at) || 1);
    const escaped = next === at + 1 ? byteEscapeOf(byte) : characterEscapeOf(bytes, at, next);
    if (escaped === undefined) while (at < next) quoted[end++] = bytes[at++];
    else end = writeLatin1(escaped, quoted, end);
    at = next;
  }
  return `"${fromUtf8(quoted.subarray(0, end))}"`;
}

/** `\x66\x6f\x6f`, as `--hex` prints bytes. HOT: bench wide, get-hex. */
export function hexText(bytes: Uint8Array): string {
  const text = bufferToEscape(bytes);
  let end = 0;
  for (let at = 0; at < bytes.length; at++) {
    text[end++] = 0x5c;
    text[end++] = 0x78;
    text[end++] = HEX_DIGITS.charCodeAt(bytes[at] >> 4);
    text[end++] = HEX_DIGITS.charCodeAt(bytes[at] & 15);
  }
  return latin1(text, 0, end);
}

function bufferToEscape(bytes: Uint8Array): Uint8Array {
  const sizeBytes = QUOTED_BYTES_PER_BYTE * bytes.length;
  return sizeBytes <= scratch.length ? scratch : new Uint8Array(sizeBytes);
}

function isPlainAscii(byte: number): boolean {
  return byte >= 0x20 && byte < 0x7f && byte !== 34 && byte !== 92;
}

function byteEscapeOf(byte: number): string {
  byteEscapes[byte] ??= quotedByte(byte);
  return byteEscapes[byte];
}

/** Undefined if the UTF-8 character in [start, end) is printed as it is. */
function characterEscapeOf(bytes: Uint8Array, start: number, end: number): string | undefined {
  let code = bytes[start] & (0x7f >> (end - start));
  for (let at = start + 1; at < end; at++) code = (code << 6) | (bytes[at] & 0x3f);
  return isUnprintable(String.fromCodePoint(code)) ? escapeOf(code) : undefined;
}

/** Bytes of the UTF-8 character at `at`, or 0. Source: Unicode, table 3-7. */
export function characterBytes(bytes: Uint8Array, at: number, end = bytes.length): number {
  const first = bytes[at];
  if (first < 0x80) return 1;
  if (first < 0xc2 || first > 0xf4) return 0;
  const sizeBytes = first < 0xe0 ? 2 : first < 0xf0 ? 3 : 4;
  if (at + sizeBytes > end) return 0;
  const secondMin = first === 0xe0 ? 0xa0 : first === 0xf0 ? 0x90 : 0x80;
  const secondMax = first === 0xed ? 0x9f : first === 0xf4 ? 0x8f : 0xbf;
  if (bytes[at + 1] < secondMin || bytes[at + 1] > secondMax) return 0;
  for (let i = 2; i < sizeBytes; i++) if ((bytes[at + i] & 0xc0) !== 0x80) return 0;
  return sizeBytes;
}

/** One byte between quotes: printable ASCII as it is, and anything else escaped. */
export function quotedByte(byte: number): string {
  const isPrintable = byte >= 0x20 && byte < 0x7f;
  return ESCAPES[byte] ?? (isPrintable ? String.fromCharCode(byte) : hexEscape(byte));
}

export function hexEscape(byte: number): string {
  return `\\x${byte.toString(16).padStart(2, '0')}`;
}
