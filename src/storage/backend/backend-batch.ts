// The open batch: changes since the last seal, per bucket, last change wins.
//
// Bucket `key` has its own form: revisions as numbers in typed arrays, which ascend (puts from the
// apply path, deletions from compaction), so each is appended to one of two runs. The other buckets
// are small: a map of latin1 keys, sorted when a scan or the seal needs it.
//
// Invariant of the revision batch: a revision is in at most one of its runs, and runs are sorted.

import { assert } from '../../base/assert.js';
import { writeLatin1 } from '../../base/bytes.js';
import type { SortedBatch } from '../bolt/batch.js';
import { TOMBSTONE_BYTES, writeRevision } from '../revision-key.js';
import { ViewList } from '../../base/view-list.js';

const RUN_CAPACITY_MIN = 256;

/** Revisions in ascending order, with their values. */
export class RevisionRun {
  count = 0;
  mains = new Float64Array(RUN_CAPACITY_MIN);
  subs = new Float64Array(RUN_CAPACITY_MIN);
  tombstones = new Uint8Array(RUN_CAPACITY_MIN);
  values = new ViewList();

  /** Index of the first entry at or behind this revision. */
  lowerBound(main: number, sub: number, tombstone: number): number {
    let low = 0;
    let high = this.count;
    if (high > 0 && this.compareAt(high - 1, main, sub, tombstone) < 0) return high;
    while (low < high) {
      const middle = (low + high) >>> 1;
      if (this.compareAt(middle, main, sub, tombstone) < 0) low = middle + 1;
      else high = middle;
    }
    return low;
  }

  find(main: number, sub: number, tombstone: number): number {
    if (this.count === 0) return -1;
    const index = this.lowerBound(main, sub, tombstone);
    if (index === this.count || this.compareAt(index, main, sub, tombstone) !== 0) return -1;
    return index;
  }

  /** Replaces an entry of the same revision. Appending is the fast way. */
  set(main: number, sub: number, tombstone: number, value: Uint8Array | undefined): void {
    const index = this.lowerBound(main, sub, tombstone);
    if (index < this.count && this.compareAt(index, main, sub, tombstone) === 0) {
      this.values.set(index, value);
      return;
    }
    if (this.count === this.mains.length) this.grow();
    if (index < this.count) this.shift(index, index + 1);
    this.mains[index] = main;
    this.subs[index] = sub;
    this.tombstones[index] = tombstone;
    this.values.set(index, value);
    this.count++;
  }

  remove(index: number): void {
    this.shift(index + 1, index);
    this.count--;
  }

  clear(): void {
    this.count = 0;
    this.values = new ViewList();
  }

  compareAt(index: number, main: number, sub: number, tombstone: number): number {
    const byMain = (this.mains[index] as number) - main;
    if (byMain !== 0) return byMain;
    const bySub = (this.subs[index] as number) - sub;
    return bySub !== 0 ? bySub : (this.tombstones[index] as number) - tombstone;
  }

  /** Moves all entries behind `from`; only for changes out of order, which are rare. */
  private shift(from: number, to: number): void {
    this.mains.copyWithin(to, from, this.count);
    this.subs.copyWithin(to, from, this.count);
    this.tombstones.copyWithin(to, from, this.count);
    const moved = this.count - from;
    for (let i = 0; i < moved; i++) {
      const offset = to < from ? i : moved - 1 - i;
      this.values.set(to + offset, this.values.at(from + offset));
    }
  }

  private grow(): void {
    const capacity = this.count * 2;
    const mains = new Float64Array(capacity);
    mains.set(this.mains);
    const subs = new Float64Array(capacity);
    subs.set(this.subs);
    const tombstones = new Uint8Array(capacity);
    tombstones.set(this.tombstones);
    this.mains = mains;
    this.subs = subs;
    this.tombstones = tombstones;
  }
}

/** The open batch of bucket `key`. */
export class RevisionBatch {
  readonly puts = new RevisionRun();
  readonly deletions = new RevisionRun();

  /** HOT: bench/micro/bolt.ts. */
  put(main: number, sub: number, tombstone: boolean, value: Uint8Array): void {
    const mark = tombstone ? 1 : 0;
    const deleted = this.deletions.find(main, sub, mark);
    if (deleted >= 0) this.deletions.remove(deleted);
    this.puts.set(main, sub, mark, value);
  }

  delete(main: number, sub: number, tombstone: boolean): void {
    const mark = tombstone ? 1 : 0;
    const put = this.puts.find(main, sub, mark);
    if (put >= 0) this.puts.remove(put);
    this.deletions.set(main, sub, mark, undefined);
  }

  /** The changes in key order; the batch is empty afterwards. */
  seal(bucket: Uint8Array): SortedBatch {
    const { puts, deletions } = this;
    const count = puts.count + deletions.count;
    const keys = new Uint8Array(count * TOMBSTONE_BYTES);
    const keyAt = new Uint32Array(count + 1);
    // Without deletions, the usual case, the array of values is handed over as it is.
    const values = deletions.count === 0 ? puts.values : new ViewList();
    let at = 0;
    let put = 0;
    let deletion = 0;
    for (let i = 0; i < count; i++) {
      const run = this.isPutNext(put, deletion) ? puts : deletions;
      const index = run === puts ? put++ : deletion++;
      const main = run.mains[index] as number;
      at = writeRevision(keys, at, main, run.subs[index] as number, run.tombstones[index] === 1);
      keyAt[i + 1] = at;
      if (values !== puts.values) values.set(i, run.values.at(index));
    }
    puts.clear();
    deletions.clear();
    // Revisions ascend, so pages are filled nearly up (bbolt: FillPercent 0.9 for `key`).
    return { bucket, count, keys, keyAt, values, fill: 0.9 };
  }

  /** Merges the two runs; no revision is in both. */
  private isPutNext(put: number, deletion: number): boolean {
    const { puts, deletions } = this;
    if (put === puts.count) return false;
    if (deletion === deletions.count) return true;
    const sub = deletions.subs[deletion] as number;
    const mark = deletions.tombstones[deletion] as number;
    return puts.compareAt(put, deletions.mains[deletion] as number, sub, mark) < 0;
  }
}

/** Marks a deleted key: known by identity. */
const DELETED = new Uint8Array(0);

/** The open batch of another bucket. */
export class KeyedBatch {
  private readonly changes = new Map<string, Uint8Array>();
  /** Kept between scans until a new key comes. */
  private sorted: string[] | undefined;

  count(): number {
    return this.changes.size;
  }

  /** The change of a key: a value, 'deleted', or undefined if there is none. */
  get(key: string): Uint8Array | 'deleted' | undefined {
    const change = this.changes.get(key);
    return change === DELETED ? 'deleted' : change;
  }

  put(key: string, value: Uint8Array): void {
    if (!this.changes.has(key)) this.sorted = undefined;
    this.changes.set(key, value);
  }

  delete(key: string): void {
    this.put(key, DELETED);
  }

  /** Changed keys, deleted ones included, ascending. */
  keys(): readonly string[] {
    if (this.sorted === undefined) this.sorted = [...this.changes.keys()].sort();
    return this.sorted;
  }

  /** The changes in key order; the batch is empty afterwards. */
  seal(bucket: Uint8Array): SortedBatch {
    const names = this.keys();
    let sizeBytes = 0;
    for (const name of names) sizeBytes += name.length;
    const keys = new Uint8Array(sizeBytes);
    const keyAt = new Uint32Array(names.length + 1);
    const values: (Uint8Array | undefined)[] = [];
    let at = 0;
    for (let i = 0; i < names.length; i++) {
      const name = names[i] as string;
      at = writeLatin1(name, keys, at);
      keyAt[i + 1] = at;
      const change = this.changes.get(name);
      assert(change !== undefined, 'a sorted key has a change');
      values.push(change === DELETED ? undefined : change);
    }
    // Clearing allocates a table in the old generation, even for an empty Map.
    if (names.length > 0) this.changes.clear();
    this.sorted = undefined;
    return { bucket, count: names.length, keys, keyAt, values, fill: 0.5 };
  }
}
