// XXH32 of pages, seeded with the page number to detect a misplaced write. A checksum is never 0, which
// stands for "no checksum".
//
// Each step of XXH32 waits for the previous multiplication, so SIMD alone gains nothing on one page.
// Consecutive pages are therefore hashed side by side, each in a vector of its own.

import {
  compileWasm,
  type Instructions,
  VECTOR_BYTES,
  Wasm,
  type WasmFunction,
} from '../../base/wasm-function.js';

const PRIME_1 = 0x9e3779b1 | 0;
const PRIME_2 = 0x85ebca77 | 0;
const PRIME_3 = 0xc2b2ae3d | 0;

/** Other page sizes take the scalar path. */
const PAGE_BYTES = 4096;
/** A group takes as long as two or three single pages, whatever its size. */
const GROUP_PAGES_MIN = 3;
const GROUP_PAGES_MAX = 6;
/** The memory has the pages, an accumulator for each, and the first two primes in every lane. */
const ACCUMULATORS_AT = GROUP_PAGES_MAX * PAGE_BYTES;
const PRIMES_AT = ACCUMULATORS_AT + GROUP_PAGES_MAX * VECTOR_BYTES;

interface Kernel extends WasmFunction {
  readonly view: DataView;
}

/** Compiled on first use, because most programs never need it. */
const compiled: { isTried: boolean; kernel: Kernel | undefined } = {
  isTried: false,
  kernel: undefined,
};
const groupSums = new Uint32Array(GROUP_PAGES_MAX);

/** HOT: every page that is read or written. */
export function pageChecksum(view: DataView, at: number, sizeBytes: number, page: number): number {
  let a = (page + PRIME_1 + PRIME_2) | 0;
  let b = (page + PRIME_2) | 0;
  let c = page | 0;
  let d = (page - PRIME_1) | 0;
  for (let i = at, end = at + sizeBytes; i < end; i += 16) {
    a = (a + Math.imul(view.getInt32(i, true), PRIME_2)) | 0;
    b = (b + Math.imul(view.getInt32(i + 4, true), PRIME_2)) | 0;
    c = (c + Math.imul(view.getInt32(i + 8, true), PRIME_2)) | 0;
    d = (d + Math.imul(view.getInt32(i + 12, true), PRIME_2)) | 0;
    a = Math.imul((a << 13) | (a >>> 19), PRIME_1);
    b = Math.imul((b << 13) | (b >>> 19), PRIME_1);
    c = Math.imul((c << 13) | (c >>> 19), PRIME_1);
    d = Math.imul((d << 13) | (d >>> 19), PRIME_1);
  }
  return avalanche(rotate(a, 1) + rotate(b, 7) + rotate(c, 12) + rotate(d, 18) + sizeBytes);
}

/** HOT: bench/sizes. Hashes the first few of `count` pages into `groupSums`, and returns how many. */
function hashGroup(
  view: DataView,
  at: number,
  sizeBytes: number,
  first: number,
  count: number,
): number {
  const kernel =
    count >= GROUP_PAGES_MIN && sizeBytes === PAGE_BYTES ? compiledKernel() : undefined;
  if (kernel === undefined) {
    groupSums[0] = pageChecksum(view, at, sizeBytes, first);
    return 1;
  }
  const pages = Math.min(count, GROUP_PAGES_MAX);
  const state = kernel.view;
  kernel.memory.set(new Uint8Array(view.buffer, view.byteOffset + at, pages * PAGE_BYTES));
  for (let i = 0, lane = ACCUMULATORS_AT; i < pages; i++, lane += VECTOR_BYTES) {
    state.setInt32(lane, first + i + PRIME_1 + PRIME_2, true);
    state.setInt32(lane + 4, first + i + PRIME_2, true);
    state.setInt32(lane + 8, first + i, true);
    state.setInt32(lane + 12, first + i - PRIME_1, true);
  }
  kernel.run(0);
  for (let i = 0, lane = ACCUMULATORS_AT; i < pages; i++, lane += VECTOR_BYTES) {
    groupSums[i] = avalanche(
      rotate(state.getInt32(lane, true), 1) +
        rotate(state.getInt32(lane + 4, true), 7) +
        rotate(state.getInt32(lane + 8, true), 12) +
        rotate(state.getInt32(lane + 12, true), 18) +
        PAGE_BYTES,
    );
  }
  return pages;
}

/** The pages from `first` on, which start at `at` in the view. */
export interface PageRun {
  readonly view: DataView;
  readonly at: number;
  readonly sizeBytes: number;
  readonly first: number;
  readonly count: number;
}

/** Stores the checksums in `sums`, by page. */
export function storeChecksums(run: PageRun, sums: Uint32Array): void {
  const { view, at, sizeBytes, first, count } = run;
  for (let done = 0; done < count; ) {
    const pages = hashGroup(view, at + done * sizeBytes, sizeBytes, first + done, count - done);
    for (let i = 0; i < pages; i++) sums[first + done++] = groupSums[i];
  }
}

/** The first page whose checksum is not the one in `sums`. */
export function firstMismatch(run: PageRun, sums: Uint32Array): number | undefined {
  const { view, at, sizeBytes, first, count } = run;
  for (let done = 0; done < count; ) {
    const pages = hashGroup(view, at + done * sizeBytes, sizeBytes, first + done, count - done);
    for (let i = 0; i < pages; i++, done++)
      if (sums[first + done] !== groupSums[i]) return first + done;
  }
  return undefined;
}

function rotate(word: number, bits: number): number {
  return (word << bits) | (word >>> (32 - bits));
}

function avalanche(merged: number): number {
  let sum = merged | 0;
  sum = Math.imul(sum ^ (sum >>> 15), PRIME_2);
  sum = Math.imul(sum ^ (sum >>> 13), PRIME_3);
  return (sum ^ (sum >>> 16)) >>> 0 || 1;
}

function compiledKernel(): Kernel | undefined {
  if (!compiled.isTried) compiled.kernel = compileKernel();
  compiled.isTried = true;
  return compiled.kernel;
}

/** Its parameter is the offset in each page. It always hashes a whole group; spare pages cost little. */
export function compileKernel(): Kernel | undefined {
  const { add32, advance, constant, get, load, loop, multiply32, or, set, store } = Wasm;
  const [offset, prime1, prime2, firstAccumulator] = [0, 1, 2, 3];
  const zero = constant(0);
  const forEachPage = (step: (page: number, local: number) => Instructions): Instructions =>
    Array.from({ length: GROUP_PAGES_MAX }, (_, page) =>
      step(page, firstAccumulator + page),
    ).flat();
  const rotated = (local: number): Instructions =>
    or(Wasm.shiftLeft32(get(local), constant(13)), Wasm.shiftRight32(get(local), constant(19)));
  const round = (page: number, local: number): Instructions => [
    ...set(local, add32(get(local), multiply32(load(get(offset), page * PAGE_BYTES), get(prime2)))),
    ...set(local, multiply32(rotated(local), get(prime1))),
  ];
  const accumulatorAt = (page: number): number => ACCUMULATORS_AT + page * VECTOR_BYTES;
  const body = [
    ...set(prime1, load(zero, PRIMES_AT)),
    ...set(prime2, load(zero, PRIMES_AT + VECTOR_BYTES)),
    ...forEachPage((page, local) => set(local, load(zero, accumulatorAt(page)))),
    ...loop([...forEachPage(round), ...advance(offset)], offset, constant(PAGE_BYTES)),
    ...forEachPage((page, local) => store(zero, accumulatorAt(page), get(local))),
  ];
  const wasm = compileWasm({ parametersCount: 1, vectorsCount: 2 + GROUP_PAGES_MAX, body });
  if (wasm === undefined) return undefined;
  const view = new DataView(wasm.memory.buffer);
  for (let i = 0; i < 8; i++) view.setInt32(PRIMES_AT + 4 * i, i < 4 ? PRIME_1 : PRIME_2, true);
  return { ...wasm, view };
}
