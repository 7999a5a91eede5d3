// CRC-32C (Castagnoli), the checksum of WAL records, snapshot files and HashKV.
//
// Reflected polynomial 0x82f63b78, initial value and final xor 0xffffffff. `crc32c(0, bytes)` is
// the checksum of bytes, and it goes on: crc32c(crc32c(0, a), b) is the checksum of a followed by
// b. The WAL chains one value through the data of all its records this way.
//
// Method: slicing by 16 (Intel, 2006): sixteen tables of 256 words, one lookup a byte, but only one
// dependent step per 16 bytes. 0.9-1.1 GB/s on 4 KiB blocks and larger, 0.75 on 300 bytes; slicing
// by 8 reaches 0.8-0.9, the plain table 0.4. What is longer than a kilobyte is read in words of
// four bytes: 1.9 GB/s instead of 1.4 on one core, so 0.2 ms less for a put of 1 MB, on every
// member. Guarded by bench/suites/sizes.
// Source: RFC 3720 appendix B.4 for the check values; Go's hash/crc32 for the chaining.

import { createFold, type Fold, REMAINDER_BYTES } from './crc32c-fold.js';

const POLYNOMIAL = 0x82f63b78;
const SLICES = 16;
/** From here on a view of words is worth its 100 ns. */
const WORDS_BYTES_MIN = 1024;
/** From here on folding the input first is faster. */
export const FOLDED_BYTES_MIN = 3072;
/** Compiled on first use, since most programs never need it. */
const compiled: { isTried: boolean; fold: Fold | undefined } = { isTried: false, fold: undefined };
const HAS_LITTLE_END_FIRST = new Uint8Array(Int32Array.of(1).buffer)[0] === 1;

/** Table k holds, for each byte, the checksum of that byte followed by k zero bytes. */
function fillTables(tables: readonly Int32Array[]): void {
  for (let byte = 0; byte < 256; byte++) {
    let crc = byte;
    for (let bit = 0; bit < 8; bit++) crc = crc & 1 ? (crc >>> 1) ^ POLYNOMIAL : crc >>> 1;
    tables[0][byte] = crc;
  }
  for (let k = 1; k < SLICES; k++) {
    for (let byte = 0; byte < 256; byte++) {
      const before = tables[k - 1][byte];
      tables[k][byte] = (before >>> 8) ^ tables[0][before & 255];
    }
  }
}

/** Filled on first use, which saves 3 ms in a program that computes no checksum. */
const TABLES = Array.from({ length: SLICES }, () => new Int32Array(256));

// Each table in a constant of its own, so that the loop below loads their addresses once.
const [T0, T1, T2, T3, T4, T5, T6, T7, T8, T9, T10, T11, T12, T13, T14, T15] = TABLES;

/**
 * The checksum `crc` carried on over bytes [start, end), as an unsigned 32-bit number.
 * HOT: wal (each entry once; HashKV each record).
 */
export function crc32c(crc: number, bytes: Uint8Array, start = 0, end = bytes.length): number {
  if (T0[1] === 0) fillTables(TABLES);
  if (end - start >= WORDS_BYTES_MIN && HAS_LITTLE_END_FIRST) {
    if (end - start >= FOLDED_BYTES_MIN) return crcFolded(crc, bytes, start, end);
    return crcInWords(crc, bytes, start, end);
  }
  let c = ~crc;
  let i = start;
  for (; i + 16 <= end; i += 16) {
    const x = c ^ (bytes[i] | (bytes[i + 1] << 8) | (bytes[i + 2] << 16) | (bytes[i + 3] << 24));
    c =
      T15[x & 255] ^
      T14[(x >>> 8) & 255] ^
      T13[(x >>> 16) & 255] ^
      T12[x >>> 24] ^
      T11[bytes[i + 4]] ^
      T10[bytes[i + 5]] ^
      T9[bytes[i + 6]] ^
      T8[bytes[i + 7]] ^
      T7[bytes[i + 8]] ^
      T6[bytes[i + 9]] ^
      T5[bytes[i + 10]] ^
      T4[bytes[i + 11]] ^
      T3[bytes[i + 12]] ^
      T2[bytes[i + 13]] ^
      T1[bytes[i + 14]] ^
      T0[bytes[i + 15]];
  }
  for (; i < end; i++) c = (c >>> 8) ^ T0[(c ^ bytes[i]) & 255];
  return ~c >>> 0;
}

function crcFolded(crc: number, bytes: Uint8Array, start: number, end: number): number {
  if (!compiled.isTried) compiled.fold = createFold();
  compiled.isTried = true;
  if (compiled.fold === undefined) return crcInWords(crc, bytes, start, end);
  const wordsEnd = end - ((end - start - REMAINDER_BYTES) % 16);
  const remainder = compiled.fold(crc, bytes.subarray(start, wordsEnd));
  // The checksum is the inverted register, so this one starts it at zero.
  return crc32c(crc32c(0xffffffff, remainder), bytes, wordsEnd, end);
}

function crcInWords(crc: number, bytes: Uint8Array, start: number, end: number): number {
  return crc32cOfView(crc, new DataView(bytes.buffer, bytes.byteOffset, bytes.length), start, end);
}

/** HOT: wal. Like `crc32c`, and a quarter faster on short input, for a caller that keeps a view. */
export function crc32cOfView(crc: number, view: DataView, start: number, end: number): number {
  if (T0[1] === 0) fillTables(TABLES);
  let c = ~crc;
  let i = start;
  for (; i + 16 <= end; i += 16) {
    const x = c ^ view.getInt32(i, true);
    const y = view.getInt32(i + 4, true);
    const z = view.getInt32(i + 8, true);
    const w = view.getInt32(i + 12, true);
    c =
      T15[x & 255] ^
      T14[(x >>> 8) & 255] ^
      T13[(x >>> 16) & 255] ^
      T12[x >>> 24] ^
      T11[y & 255] ^
      T10[(y >>> 8) & 255] ^
      T9[(y >>> 16) & 255] ^
      T8[y >>> 24] ^
      T7[z & 255] ^
      T6[(z >>> 8) & 255] ^
      T5[(z >>> 16) & 255] ^
      T4[z >>> 24] ^
      T3[w & 255] ^
      T2[(w >>> 8) & 255] ^
      T1[(w >>> 16) & 255] ^
      T0[w >>> 24];
  }
  for (; i < end; i++) c = (c >>> 8) ^ T0[(c ^ view.getUint8(i)) & 255];
  return ~c >>> 0;
}
