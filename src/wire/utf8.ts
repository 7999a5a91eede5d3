// UTF-8 as protobuf's strings use it, judged as Go judges it: what this lets through, every member
// of a mixed cluster can read from the log.
//
// Text from JavaScript may hold lone surrogates, which UTF-8 cannot express: they are written as
// U+FFFD, and counted so. Byte order marks are characters like others.
// Source: RFC 3629; Go's unicode/utf8.

import { characterBytes } from '../base/quote.js';

const decoder = new TextDecoder('utf-8', { ignoreBOM: true });
const encoder = new TextEncoder();

/** Text of bytes [start, end); bytes that are no UTF-8 become U+FFFD. */
export function textFromUtf8(bytes: Uint8Array, start: number, end: number): string {
  return decoder.decode(bytes.subarray(start, end));
}

/** Writes `text` at `at`, where `sizeText(text)` bytes are free. */
export function writeUtf8(text: string, target: Uint8Array, at: number): void {
  encoder.encodeInto(text, target.subarray(at));
}

export function isUtf8(bytes: Uint8Array, start = 0, end = bytes.length): boolean {
  return utf8Kind(bytes, start, end) !== 'invalid';
}

/** What bytes [start, end) are as UTF-8: no surrogates, no overlong forms. */
export function utf8Kind(
  bytes: Uint8Array,
  start: number,
  end: number,
): 'ascii' | 'utf8' | 'invalid' {
  let at = start;
  while (at < end && (bytes[at] as number) < 0x80) at++;
  if (at === end) return 'ascii';
  while (at < end) {
    const sizeBytes = characterBytes(bytes, at, end);
    if (sizeBytes === 0) return 'invalid';
    at += sizeBytes;
  }
  return 'utf8';
}

/** Bytes of a string in UTF-8; a lone surrogate counts as U+FFFD. */
export function sizeText(text: string): number {
  let sizeBytes = 0;
  for (let i = 0; i < text.length; i++) {
    const unit = text.charCodeAt(i);
    if (unit < 0x80) sizeBytes += 1;
    else if (unit < 0x800) sizeBytes += 2;
    else if (isPair(unit, text.charCodeAt(i + 1))) {
      sizeBytes += 4;
      i++;
    } else sizeBytes += 3;
  }
  return sizeBytes;
}

function isPair(unit: number, next: number): boolean {
  return unit >= 0xd800 && unit < 0xdc00 && next >= 0xdc00 && next < 0xe000;
}
