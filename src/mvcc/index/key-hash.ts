// The hash side of the key index: from a key to its record in one or two steps.
//
// Linear hashing: buckets are split one at a time, one split per insert at most, in fixed order, so
// there is never a full rehash (a rehash of 4M keys would stop the loop for a second). Chains run
// through the records themselves (KEY_CHAIN), and a record keeps its full hash (KEY_HASH), so that
// a split moves links only and a search compares bytes only where 32 bits agree.
//
// While a store is restored nobody waits for a single insert, and splits one by one cost a
// quarter of it in cache misses: up to a million keys the table is then doubled as a whole.
//
// Chains are bounded: a record that meets CHAIN_MAX others is left out of the hash and found
// through the tree alone (`outsideCount`). So keys chosen to collide cost a tree search, not a long
// walk.

import { assert } from '../../base/assert.js';
import { KEY_CHAIN, KEY_HASH, KEY_LENGTH, KEY_PLACE } from './key-record.js';
import type { KeyBytes } from './key-bytes.js';
import type { Slab } from './slab.js';

const CHAIN_MAX = 32;
const FIRST_BUCKETS = 1024;
const CHUNK_SHIFT = 18;
const CHUNK_BUCKETS = 1 << CHUNK_SHIFT;
const CHUNK_MASK = CHUNK_BUCKETS - 1;
/** More buckets than this are not needed: records are numbered with 30 bits. */
const BUCKETS_MAX = 2 ** 30;
/** Doubling a table of this size takes some 10 ms; a larger one grows by splits always. */
const DOUBLED_BUCKETS_MAX = 2 ** 19;

export class KeyHash {
  /** Records that are in no chain. */
  outsideCount = 0;

  private readonly records: Slab;
  private readonly bytes: KeyBytes;
  /** Bucket heads: record numbers. The first array grows, the others are whole at once. */
  private readonly heads: Uint32Array[] = [new Uint32Array(FIRST_BUCKETS)];
  private bucketsCount = FIRST_BUCKETS;
  /** 2^k - 1 with 2^(k-1) <= bucketsCount < 2^k … the mask of buckets already split this round. */
  private mask = 2 * FIRST_BUCKETS - 1;
  private linkedCount = 0;

  constructor(records: Slab, bytes: KeyBytes) {
    this.records = records;
    this.bytes = bytes;
  }

  /**
   * The record of the probe, whose hash is `hash`; 0 if it is in no chain. HOT: mvcc.put, mvcc.get
   */
  find(hash: number): number {
    const records = this.records;
    const bucket = this.bucketOf(hash);
    let id = this.heads[bucket >>> CHUNK_SHIFT][bucket & CHUNK_MASK];
    while (id !== 0) {
      const words = records.u32[id >>> records.shift];
      const at = (id & records.mask) * records.words;
      if (
        words[at + KEY_HASH] === hash &&
        words[at + KEY_LENGTH] === this.bytes.probeBytes &&
        this.bytes.compareProbe(words[at + KEY_PLACE], words[at + KEY_LENGTH]) === 0
      ) {
        return id;
      }
      id = words[at + KEY_CHAIN];
    }
    return 0;
  }

  /**
   * Links a record whose KEY_HASH is set and that is not linked yet; false: its chain is full.
   * `isRestore`: all records so far were added one after the other, and none was taken away.
   */
  add(id: number, isRestore: boolean): boolean {
    if (this.linkedCount >= this.bucketsCount && this.bucketsCount < BUCKETS_MAX) {
      const mayDouble = this.bucketsCount <= DOUBLED_BUCKETS_MAX && this.outsideCount === 0;
      if (isRestore && mayDouble) this.double(id);
      else this.splitNext();
    }
    const bucket = this.bucketOf(this.records.word(id, KEY_HASH));
    if (this.chainLength(bucket) >= CHAIN_MAX) {
      this.outsideCount++;
      return false;
    }
    this.push(bucket, id);
    this.linkedCount++;
    return true;
  }

  /** Links all records below `end` into an empty table, without walking any chain. */
  addAll(end: number): void {
    assert(this.linkedCount === 0, 'only an empty table is filled at once');
    while (this.bucketsCount < Math.min(end, BUCKETS_MAX)) this.double(1);
    const lengths = new Uint8Array(this.bucketsCount);
    for (let id = 1; id < end; id++) {
      const bucket = this.bucketOf(this.records.word(id, KEY_HASH));
      if (lengths[bucket] === CHAIN_MAX) this.outsideCount++;
      else {
        lengths[bucket]++;
        this.push(bucket, id);
        this.linkedCount++;
      }
    }
  }

  /** Takes a record out of its chain, or counts it out if it is in none. */
  remove(id: number): void {
    const bucket = this.bucketOf(this.records.word(id, KEY_HASH));
    const heads = this.heads[bucket >>> CHUNK_SHIFT];
    let previous = 0;
    let at = heads[bucket & CHUNK_MASK];
    while (at !== 0 && at !== id) {
      previous = at;
      at = this.records.word(at, KEY_CHAIN);
    }
    if (at === 0) {
      assert(this.outsideCount > 0, 'a record in no chain was counted');
      this.outsideCount--;
      return;
    }
    const next = this.records.word(id, KEY_CHAIN);
    if (previous === 0) heads[bucket & CHUNK_MASK] = next;
    else this.records.setWord(previous, KEY_CHAIN, next);
    this.linkedCount--;
  }

  sizeBytes(): number {
    let sizeBytes = 0;
    for (const heads of this.heads) sizeBytes += heads.byteLength;
    return sizeBytes;
  }

  private bucketOf(hash: number): number {
    const bucket = (hash & this.mask) >>> 0;
    return bucket < this.bucketsCount ? bucket : bucket & (this.mask >>> 1);
  }

  private chainLength(bucket: number): number {
    let length = 0;
    let id = this.heads[bucket >>> CHUNK_SHIFT][bucket & CHUNK_MASK];
    while (id !== 0) {
      length++;
      id = this.records.word(id, KEY_CHAIN);
    }
    return length;
  }

  private push(bucket: number, id: number): void {
    const heads = this.heads[bucket >>> CHUNK_SHIFT];
    this.records.setWord(id, KEY_CHAIN, heads[bucket & CHUNK_MASK]);
    heads[bucket & CHUNK_MASK] = id;
  }

  /** Room for the heads of so many buckets. */
  private reserve(count: number): void {
    const first = this.heads[0];
    if (first.length < count && first.length < CHUNK_BUCKETS) {
      const larger = new Uint32Array(Math.min(CHUNK_BUCKETS, Math.max(count, 2 * first.length)));
      larger.set(first);
      this.heads[0] = larger;
    }
    while (this.heads.length * CHUNK_BUCKETS < count) {
      this.heads.push(new Uint32Array(CHUNK_BUCKETS));
    }
  }

  /** Twice the buckets, and every record below `end` linked anew, in order: they lie side by side. */
  private double(end: number): void {
    // Within a round of splits it is ended first: the count is a power of two again.
    this.bucketsCount = this.mask + 1;
    this.mask = 2 * this.bucketsCount - 1;
    this.reserve(this.bucketsCount);
    for (const heads of this.heads) heads.fill(0);
    for (let id = 1; id < end; id++) {
      this.push(this.bucketOf(this.records.word(id, KEY_HASH)), id);
    }
  }

  /** Adds bucket number `bucketsCount`: part of the records of its counterpart move there. */
  private splitNext(): void {
    const fresh = this.bucketsCount;
    const split = fresh & (this.mask >>> 1);
    this.reserve(fresh + 1);
    this.bucketsCount++;
    const mask = this.mask;
    if (this.bucketsCount > this.mask) this.mask = this.mask * 2 + 1;
    const heads = this.heads[split >>> CHUNK_SHIFT];
    let id = heads[split & CHUNK_MASK];
    heads[split & CHUNK_MASK] = 0;
    while (id !== 0) {
      const next = this.records.word(id, KEY_CHAIN);
      const bucket = (this.records.word(id, KEY_HASH) & mask) >>> 0;
      this.push(bucket === fresh ? fresh : split, id);
      id = next;
    }
  }
}
