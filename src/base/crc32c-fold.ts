// Reduces a long input to 1,672 bytes with the same CRC-32C, using only WebAssembly SIMD XORs.
//
// x^209 + x^144 + x^54 + x^39 + x^14 + 1 is a multiple of the CRC-32C polynomial. Squaring over GF(2)
// doubles every exponent, so the same holds with 8-byte words in place of bits. Dividing the input
// by it takes five XORs per pair of words and does not change the remainder that the CRC is.

import { compileWasm, type Instructions, Wasm } from './wasm-function.js';

const WORD_BYTES = 8;
const DEGREE = 209;
/** How many words ahead a quotient word takes effect. */
const DISTANCES = [144, 54, 39, 14, 0].map((exponent) => DEGREE - exponent);
export const REMAINDER_BYTES = DEGREE * WORD_BYTES;
/** Input is processed in windows that fit the level 1 cache, after the last quotient words. */
const WINDOW_BYTES = 24 * 1024;

/** For each word from `target` to `end`: XORs in the five words that `history` has for it. */
type XorWords = (history: number, target: number, end: number) => void;

/**
 * Takes REMAINDER_BYTES plus a positive multiple of 16 bytes, and the checksum before them. The result
 * is valid until the next call, and is to be checksummed from an empty register.
 */
export type Fold = (crc: number, bytes: Uint8Array) => Uint8Array;

/** Returns undefined without WebAssembly, SIMD, or address space for its memory. */
export function createFold(): Fold | undefined {
  const wasm = compileWasm({ parametersCount: 3, vectorsCount: 0, body: xorWordsBody() });
  return wasm && ((crc, bytes) => fold(wasm.memory, wasm.run, crc, bytes));
}

function fold(memory: Uint8Array, xorWords: XorWords, crc: number, bytes: Uint8Array): Uint8Array {
  const quotientBytes = bytes.length - REMAINDER_BYTES;
  memory.fill(0, 0, REMAINDER_BYTES);
  for (let at = 0; at < quotientBytes; at += WINDOW_BYTES) {
    const length = Math.min(WINDOW_BYTES, quotientBytes - at);
    memory.set(bytes.subarray(at, at + length), REMAINDER_BYTES);
    if (at === 0) for (let i = 0; i < 4; i++) memory[REMAINDER_BYTES + i] ^= ~crc >>> (8 * i);
    xorWords(0, REMAINDER_BYTES, REMAINDER_BYTES + length);
    memory.copyWithin(0, length, length + REMAINDER_BYTES);
  }
  // The remainder's words do not affect each other, so zeros follow the last quotient words.
  memory.fill(0, REMAINDER_BYTES, 2 * REMAINDER_BYTES);
  memory.set(bytes.subarray(quotientBytes), 2 * REMAINDER_BYTES);
  xorWords(0, 2 * REMAINDER_BYTES, 3 * REMAINDER_BYTES);
  return memory.subarray(2 * REMAINDER_BYTES, 3 * REMAINDER_BYTES);
}

function xorWordsBody(): Instructions {
  const { advance, get, load, loop, store, xor } = Wasm;
  const [history, target, end] = [0, 1, 2];
  const word = DISTANCES.reduce(
    (sum, distance) => xor(sum, load(get(history), (DEGREE - distance) * WORD_BYTES)),
    load(get(target), 0),
  );
  const step = [...store(get(target), 0, word), ...advance(history), ...advance(target)];
  return loop(step, target, get(end));
}
