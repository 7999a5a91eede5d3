// Base64 as Go's encoding/base64 writes and reads it: 'standard' with padding, 'url' without
// (hashed passwords in the log, and tokens), and as protobuf's JSON takes it, in any form.
//
// What is accepted must be what a Go member accepts, since it decides whether an entry of the log
// has an effect: line ends are skipped, bits that are left over are ignored, all else is strict.
// The digits themselves are Node's business, which reads what is none in silence: so we look first.

import { sliceMethod, writeMethod } from './buffer-codecs.js';

export type Base64Kind = 'standard' | 'url';

const DIGITS: Readonly<Record<Base64Kind, RegExp>> = {
  standard: /^[A-Za-z0-9+/]*$/,
  url: /^[A-Za-z0-9_-]*$/,
};

/** Borrowed from Buffer, as in bytes.ts: a megabyte is read in 4 ms, where a loop takes 60. */
const base64Slice = sliceMethod('base64');
const base64urlSlice = sliceMethod('base64url');
/** Reads both alphabets. */
const base64Write = writeMethod('base64');

export function encodeBase64(bytes: Uint8Array, kind: Base64Kind): string {
  const slice = kind === 'standard' ? base64Slice : base64urlSlice;
  return slice.call(bytes, 0, bytes.length);
}

/** undefined: Go refuses it. */
export function decodeBase64(text: string, kind: Base64Kind): Uint8Array | undefined {
  return decode(text, kind, kind === 'standard');
}

/** With padding where the length allows it, without it elsewhere: binary metadata of gRPC. */
export function decodeMetadataBase64(text: string): Uint8Array | undefined {
  return decode(text, 'standard', text.length % 4 === 0);
}

/** Either alphabet, with padding or without it. */
export function decodeAnyBase64(text: string): Uint8Array | undefined {
  const kind = text.includes('-') || text.includes('_') ? 'url' : 'standard';
  return decode(text, kind, text.length % 4 === 0);
}

function decode(text: string, kind: Base64Kind, isPadded: boolean): Uint8Array | undefined {
  const whole = text.includes('\n') || text.includes('\r') ? text.replace(/[\r\n]/g, '') : text;
  if (isPadded && whole.length % 4 !== 0) return undefined;
  const digitsCount = whole.length - (isPadded ? paddingOf(whole) : 0);
  if (digitsCount % 4 === 1) return undefined;
  const digits = whole.slice(0, digitsCount);
  if (!DIGITS[kind].test(digits)) return undefined;
  const bytes = new Uint8Array(Math.floor((digitsCount * 3) / 4));
  base64Write.call(bytes, digits, 0, bytes.length);
  return bytes;
}

function paddingOf(text: string): number {
  if (text.endsWith('==')) return 2;
  return text.endsWith('=') ? 1 : 0;
}
