// Sorts record numbers by their keys, for building the tree after a restore.
//
// Multikey quicksort with cached characters: each number is paired with the next six bytes of its
// key; a partition by these bytes touches two small arrays only, and the keys themselves, spread
// over the arena, are fetched once per six equal bytes instead of once per comparison. Sorting one
// million keys this way replaces one million tree searches.
//
// An end of key must sort below a zero byte, so a cached character is 0 for the end and byte + 1
// else: six of them in base 257 make one number below 2^49, which a double holds.

import { KEY_LENGTH, KEY_PLACE } from './key-record.js';
import type { KeyBytes } from './key-bytes.js';
import type { Slab } from './slab.js';

const INSERTION_MAX = 12;
/** From so many on the pivot is chosen with care. */
const NINE_MIN = 128;
/** As many as KeyBytes.sortHead takes. */
const BYTES_PER_CACHE = 6;

/** Keys loaded between two looks at the clock. */
const KEYS_PER_CHECK = 4096;

export class KeySort {
  private readonly ids: Uint32Array;
  private readonly cache: Float64Array;
  private readonly records: Slab;
  private readonly bytes: KeyBytes;
  /** Ids whose first characters are loaded. */
  private filled = 0;
  /** Work left: start, end, depth in bytes; three numbers a piece. */
  private readonly stack: number[];

  /** Sorts `ids` in place. */
  constructor(ids: Uint32Array, records: Slab, bytes: KeyBytes) {
    this.ids = ids;
    this.cache = new Float64Array(ids.length);
    this.records = records;
    this.bytes = bytes;
    this.stack = [0, ids.length, 0];
  }

  /** True when all is sorted; else called again in a later slice. */
  run(pastBudget: () => boolean): boolean {
    while (this.filled < this.ids.length) {
      const end = Math.min(this.ids.length, this.filled + KEYS_PER_CHECK);
      this.fill(this.filled, end, 0);
      this.filled = end;
      if (pastBudget()) return false;
    }
    while (this.stack.length > 0) {
      const depth = this.stack.pop() ?? 0;
      const end = this.stack.pop() ?? 0;
      const start = this.stack.pop() ?? 0;
      this.partition(start, end, depth);
      if (end - start > INSERTION_MAX && pastBudget()) return false;
    }
    return true;
  }

  /** Loads the cached characters of [start, end) from `depth` on. */
  private fill(start: number, end: number, depth: number): void {
    for (let i = start; i < end; i++) this.cache[i] = this.load(this.ids[i], depth);
  }

  private load(id: number, depth: number): number {
    const records = this.records;
    const words = records.u32[id >>> records.shift];
    const at = (id & records.mask) * records.words;
    return this.bytes.sortHead(words[at + KEY_PLACE], words[at + KEY_LENGTH], depth);
  }

  /** Splits [start, end) into less, equal and greater than a pivot; the equal ones go deeper. */
  private partition(start: number, end: number, depth: number): void {
    if (end - start <= INSERTION_MAX) {
      this.insertionSort(start, end, depth);
      return;
    }
    const pivot = this.pivot(start, end);
    const less = this.gatherBelow(start, end, pivot);
    const greater = this.gatherBelow(less, end, pivot + 1);
    if (less - start > 1) this.stack.push(start, less, depth);
    if (end - greater > 1) this.stack.push(greater, end, depth);
    // A cache value that is a multiple of 257 has an end in it: equal keys, and keys are unique.
    if (greater - less > 1 && pivot % 257 !== 0) {
      this.fill(less, greater, depth + BYTES_PER_CACHE);
      this.stack.push(less, greater, depth + BYTES_PER_CACHE);
    }
  }

  /**
   * Moves the values below `bound` to the front, and returns where the others start. Nothing may follow the loop:
   * V8 optimizes it during the first, long call, and would deoptimize at that unseen code in hundreds of calls.
   */
  private gatherBelow(start: number, end: number, bound: number): number {
    const cache = this.cache;
    let front = start;
    for (let i = start; i < end; i++) if (cache[i] < bound) this.swap(i, front++);
    return front;
  }

  /** The median of three, or of three such medians: keys often come nearly sorted. */
  private pivot(start: number, end: number): number {
    const cache = this.cache;
    const middle = (start + end) >>> 1;
    if (end - start < NINE_MIN) return median(cache[start], cache[middle], cache[end - 1]);
    const step = (end - start) >>> 3;
    const last = end - 1;
    return median(
      median(cache[start], cache[start + step], cache[start + 2 * step]),
      median(cache[middle - step], cache[middle], cache[middle + step]),
      median(cache[last - 2 * step], cache[last - step], cache[last]),
    );
  }

  private insertionSort(start: number, end: number, depth: number): void {
    const cache = this.cache;
    const ids = this.ids;
    for (let i = start + 1; i < end; i++) {
      const value = cache[i];
      const id = ids[i];
      let at = i;
      while (at > start && this.isLess(value, id, cache[at - 1], ids[at - 1], depth)) {
        cache[at] = cache[at - 1];
        ids[at] = ids[at - 1];
        at--;
      }
      cache[at] = value;
      ids[at] = id;
    }
  }

  private isLess(a: number, idA: number, b: number, idB: number, depth: number): boolean {
    if (a !== b) return a < b;
    let at = depth + BYTES_PER_CACHE;
    const records = this.records;
    const placeA = records.word(idA, KEY_PLACE);
    const lengthA = records.word(idA, KEY_LENGTH);
    const placeB = records.word(idB, KEY_PLACE);
    const lengthB = records.word(idB, KEY_LENGTH);
    for (; ; at++) {
      const byteA = this.bytes.byteAt(placeA, lengthA, at);
      const byteB = this.bytes.byteAt(placeB, lengthB, at);
      if (byteA !== byteB) return byteA < byteB;
      if (byteA < 0) return false;
    }
  }

  private swap(i: number, j: number): void {
    const cache = this.cache;
    const ids = this.ids;
    const value = cache[i];
    cache[i] = cache[j];
    cache[j] = value;
    const id = ids[i];
    ids[i] = ids[j];
    ids[j] = id;
  }
}

function median(a: number, b: number, c: number): number {
  if (a < b) return b < c ? b : a < c ? c : a;
  return a < c ? a : b < c ? c : b;
}
