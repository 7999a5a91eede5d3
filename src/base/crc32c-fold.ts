// Reduces a long input to 1,672 bytes with the same CRC-32C, using only WebAssembly SIMD XORs.
//
// x^209 + x^144 + x^54 + x^39 + x^14 + 1 is a multiple of the CRC-32C polynomial. Squaring over GF(2)
// doubles every exponent, so the same holds with 8-byte words in place of bits. Dividing the input
// by it takes five XORs per pair of words and does not change the remainder that the CRC is.

const WORD_BYTES = 8;
const VECTOR_BYTES = 16;
const DEGREE = 209;
/** How many words ahead a quotient word takes effect. */
const DISTANCES = [144, 54, 39, 14, 0].map((exponent) => DEGREE - exponent);
export const REMAINDER_BYTES = DEGREE * WORD_BYTES;
/** Input is processed in windows that fit the level 1 cache, after the last quotient words. */
const WINDOW_BYTES = 24 * 1024;

/** The part of the global WebAssembly object that is used here. It is missing with --jitless. */
declare const WebAssembly: {
  Module: new (bytes: Uint8Array) => object;
  Instance: new (module: object) => { exports: { m: { buffer: ArrayBuffer }; f: XorWords } };
};

/** For each word from `target` to `end`: XORs in the five words that `history` has for it. */
type XorWords = (history: number, target: number, end: number) => void;

/**
 * Takes REMAINDER_BYTES plus a positive multiple of 16 bytes, and the checksum before them. The result
 * is valid until the next call, and is to be checksummed from an empty register.
 */
export type Fold = (crc: number, bytes: Uint8Array) => Uint8Array;

/** Returns undefined without WebAssembly, SIMD, or address space for its memory. */
export function createFold(): Fold | undefined {
  try {
    const { m, f } = new WebAssembly.Instance(new WebAssembly.Module(moduleBytes())).exports;
    const memory = new Uint8Array(m.buffer);
    return (crc, bytes) => fold(memory, f, crc, bytes);
  } catch {
    return undefined;
  }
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

/** Assembles a module that exports one page of memory as `m`, and XorWords as `f`. */
function moduleBytes(): Uint8Array {
  const [history, target, end] = [0, 1, 2];
  const i32 = 0x7f;
  /** A number below 2^14 as two bytes of LEB128. */
  const number = (value: number): number[] => [0x80 | (value & 0x7f), value >> 7];
  const sized = (bytes: number[]): number[] => [...number(bytes.length), ...bytes];
  const get = (local: number): number[] => [0x20, local];
  const load = (local: number, offset: number): number[] => [
    ...get(local),
    0xfd,
    0x00,
    4,
    ...number(offset),
  ];
  const xor = [0xfd, 0x51];
  const advance = (local: number): number[] => [
    ...get(local),
    0x41,
    VECTOR_BYTES,
    0x6a,
    0x21,
    local,
  ];
  const body = [
    [0], // no locals
    [0x03, 0x40], // loop
    get(target),
    load(target, 0),
    DISTANCES.flatMap((distance) => [...load(history, (DEGREE - distance) * WORD_BYTES), ...xor]),
    [0xfd, 0x0b, 4, 0], // v128.store
    advance(history),
    advance(target),
    [...get(target), ...get(end), 0x49, 0x0d, 0], // i32.lt_u, br_if
    [0x0b, 0x0b], // end of the loop and of the function
  ].flat();
  const sections = [
    [0x00, 0x61, 0x73, 0x6d, 1, 0, 0, 0], // magic, version
    [1, ...sized([1, 0x60, 3, i32, i32, i32, 0])], // types
    [3, ...sized([1, 0])], // functions
    [5, ...sized([1, 1, 1, 1])], // memories
    [7, ...sized([2, 1, 0x6d, 2, 0, 1, 0x66, 0, 0])], // exports
    [10, ...sized([1, ...sized(body)])], // code
  ];
  return Uint8Array.from(sections.flat());
}
