// Bytes and strings: the few conversions that every room needs.
//
// Keys travel inside the program as latin1 strings (one character a byte), because such strings
// compare in byte order with `<`, can key a Map, and compare about three times faster than buffers.
// Values stay Uint8Array views. Nothing here copies unless it says so.

import { sliceMethod, writeMethod } from './buffer-codecs.js';

export const EMPTY_BYTES = new Uint8Array(0);

/** From here on a native call is faster than a loop. */
const NATIVE_WRITE_CHARS = 12;
const NATIVE_COMPARE_BYTES = 128;

const TWO_32 = 4_294_967_296;

const encoder = new TextEncoder();
/** A text may begin with U+FEFF, as keys and names of users do: it is a character like others. */
const decoder = new TextDecoder('utf-8', { ignoreBOM: true });

/**
 * Node's own conversions, borrowed from Buffer because they work on any Uint8Array: 95 ns for a key
 * of any usual length, where fromCharCode with an array of 37 takes 245 ns.
 */
const latin1Slice = sliceMethod('latin1');
const latin1Write = writeMethod('latin1');

/** Copies bytes [start, end) into a latin1 string, one character a byte. */
export function latin1(bytes: Uint8Array, start = 0, end = bytes.length): string {
  return latin1Slice.call(bytes, start, end);
}

/** Bytes of a latin1 string; inverse of `latin1`. */
export function fromLatin1(text: string): Uint8Array {
  const bytes = new Uint8Array(text.length);
  writeLatin1(text, bytes, 0);
  return bytes;
}

/** Writes a latin1 string into `target` at `at`; returns the position behind it. */
export function writeLatin1(text: string, target: Uint8Array, at: number): number {
  if (text.length > NATIVE_WRITE_CHARS) latin1Write.call(target, text, at, text.length);
  else for (let i = 0; i < text.length; i++) target[at + i] = text.charCodeAt(i);
  return at + text.length;
}

export function bytesEqual(a: Uint8Array, b: Uint8Array): boolean {
  if (a.length !== b.length) return false;
  if (a.length > NATIVE_COMPARE_BYTES) return Buffer.compare(a, b) === 0;
  for (let i = 0; i < a.length; i++) if (a[i] !== b[i]) return false;
  return true;
}

/**
 * A copy of bytes [start, end) that holds nothing else alive. Not `slice`: what comes from a socket
 * is a Buffer, and its `slice` is a view of the whole read.
 */
export function copyBytes(bytes: Uint8Array, start = 0, end = bytes.length): Uint8Array {
  const copy = new Uint8Array(end - start);
  copy.set(bytes.subarray(start, end));
  return copy;
}

/** One array that holds all parts, in order (a copy). */
export function concatBytes(parts: readonly Uint8Array[]): Uint8Array {
  let sizeBytes = 0;
  for (const part of parts) sizeBytes += part.length;
  const whole = new Uint8Array(sizeBytes);
  let at = 0;
  for (const part of parts) {
    whole.set(part, at);
    at += part.length;
  }
  return whole;
}

/** Writes a counter as 8 bytes, the highest first. HOT: bench/micro/bolt.ts. */
export function writeU64BigEndian(target: Uint8Array, at: number, value: number): void {
  const high = Math.floor(value / TWO_32);
  const low = value >>> 0;
  target[at] = high >>> 24;
  target[at + 1] = high >>> 16;
  target[at + 2] = high >>> 8;
  target[at + 3] = high;
  target[at + 4] = low >>> 24;
  target[at + 5] = low >>> 16;
  target[at + 6] = low >>> 8;
  target[at + 7] = low;
}

export function u64BigEndian(value: number): Uint8Array {
  const bytes = new Uint8Array(8);
  writeU64BigEndian(bytes, 0, value);
  return bytes;
}

/** Inverse of `writeU64BigEndian`; rounded from 2^53 on, so that bounds still hold it off. HOT. */
export function readU64BigEndian(bytes: Uint8Array, at: number): number {
  const high =
    (bytes[at] as number) * 0x1000000 +
    (((bytes[at + 1] as number) << 16) |
      ((bytes[at + 2] as number) << 8) |
      (bytes[at + 3] as number));
  const low =
    (bytes[at + 4] as number) * 0x1000000 +
    (((bytes[at + 5] as number) << 16) |
      ((bytes[at + 6] as number) << 8) |
      (bytes[at + 7] as number));
  return high * TWO_32 + low;
}

/** UTF-8 bytes of a JavaScript string; a lone surrogate becomes U+FFFD. */
export function utf8(text: string): Uint8Array {
  return encoder.encode(text);
}

/** Text of UTF-8 bytes; malformed sequences become U+FFFD. */
export function fromUtf8(bytes: Uint8Array): string {
  return decoder.decode(bytes);
}

export function isZero(bytes: Uint8Array, start: number, end: number): boolean {
  for (let i = start; i < end; i++) if (bytes[i] !== 0) return false;
  return true;
}

export function sizeOf(chunks: readonly Uint8Array[]): number {
  let sizeBytes = 0;
  for (const chunk of chunks) sizeBytes += chunk.length;
  return sizeBytes;
}
