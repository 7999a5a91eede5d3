// Assigns row numbers to 64-bit IDs, outside the JavaScript heap. The owner keeps its data in
// Columns under those numbers. A Map would stop at 2^24 entries and pause to rehash them.
//
// This is linear hashing: an insertion splits at most one bucket. Rows start at 1 and are reused;
// they depend on the order of operations, not on the seed.

import { assert } from './assert.js';
import { Column } from './column.js';

/** Splits an ID into its two words without bigint arithmetic. */
const ID = new BigInt64Array(1);
const WORDS = new Uint32Array(ID.buffer);

export class IdTable {
  size = 0;
  /** Every row in use is below this number. */
  end = 1;
  private readonly seed: number;
  /** Two words per row; both are 0 in a free row. */
  private readonly words = new Column();
  /** The next row of the same bucket, or of the free list. */
  private readonly next = new Column();
  private readonly buckets = new Column();
  private firstFree = 0;
  /** There are `level + split` buckets. Those below `split` use one more bit of the hash. */
  private level = 1;
  private split = 0;

  /** Clients choose IDs, so the seed should be random. */
  constructor(seed: number) {
    this.seed = seed;
  }

  /** Returns 0 if the ID is not in the table. */
  find(id: bigint): number {
    ID[0] = id;
    const { words } = this;
    let row = this.buckets.get(this.bucketOf(WORDS[0], WORDS[1]));
    while (row !== 0 && (words.get(2 * row) !== WORDS[0] || words.get(2 * row + 1) !== WORDS[1])) {
      row = this.next.get(row);
    }
    return row;
  }

  /** Returns 0n for row 0 and for a free row. */
  idAt(row: number): bigint {
    WORDS[0] = this.words.get(2 * row);
    WORDS[1] = this.words.get(2 * row + 1);
    return ID[0];
  }

  /** The ID must not be in the table yet. */
  add(id: bigint): number {
    assert(id !== 0n, 'ID 0 marks a free row');
    const row = this.firstFree || this.end++;
    this.firstFree = this.next.get(row);
    this.store(row, id);
    this.link(row);
    if (++this.size > this.level + this.split) this.splitBucket();
    return row;
  }

  remove(row: number): void {
    assert(this.idAt(row) !== 0n, 'only a row in use can be removed');
    const { next } = this;
    const bucket = this.bucketAt(row);
    let previous = this.buckets.get(bucket);
    if (previous === row) this.buckets.set(bucket, next.get(row));
    else {
      while (next.get(previous) !== row) previous = next.get(previous);
      next.set(previous, next.get(row));
    }
    this.store(row, 0n);
    next.set(row, this.firstFree);
    this.firstFree = row;
    this.size--;
  }

  private store(row: number, id: bigint): void {
    ID[0] = id;
    this.words.set(2 * row, WORDS[0]);
    this.words.set(2 * row + 1, WORDS[1]);
  }

  private link(row: number): void {
    const bucket = this.bucketAt(row);
    this.next.set(row, this.buckets.get(bucket));
    this.buckets.set(bucket, row);
  }

  private splitBucket(): void {
    let row = this.buckets.get(this.split);
    this.buckets.set(this.split, 0);
    if (++this.split === this.level) {
      this.level *= 2;
      this.split = 0;
    }
    while (row !== 0) {
      const following = this.next.get(row);
      this.link(row);
      row = following;
    }
  }

  private bucketAt(row: number): number {
    return this.bucketOf(this.words.get(2 * row), this.words.get(2 * row + 1));
  }

  private bucketOf(first: number, second: number): number {
    const hash = mix(mix(first ^ this.seed) ^ second);
    const bucket = hash & (this.level - 1);
    return bucket < this.split ? hash & (2 * this.level - 1) : bucket;
  }
}

/** The MurmurHash3 finalizer. */
function mix(word: number): number {
  let hash = Math.imul(word ^ (word >>> 16), 0x85ebca6b);
  hash = Math.imul(hash ^ (hash >>> 13), 0xc2b2ae35);
  return hash ^ (hash >>> 16);
}
