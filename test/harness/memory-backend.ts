// A backend in memory, for tests of the rooms above it: sorted maps, no file.
//
// It keeps the contract of storage/backend.ts as far as those rooms can see it: commits are durable
// in a later event, seals respect holds, and what was sealed survives `crash`. It is also picky: a
// view returned by a read is overwritten before the next event, so that whoever keeps one is found
// out.

import assert from 'node:assert/strict';
import type { Timers } from '../../src/host/host.js';
import type { Backend, BucketName, RootPin } from '../../src/storage/backend/backend.js';

type Bucket = Map<string, Uint8Array>;

function revisionKey(main: number, sub: number, tombstone: boolean): string {
  const bytes = Buffer.alloc(tombstone ? 18 : 17);
  bytes.writeBigUInt64BE(BigInt(main), 0);
  bytes[8] = 0x5f;
  bytes.writeBigUInt64BE(BigInt(sub), 9);
  if (tombstone) bytes[17] = 0x74;
  return bytes.toString('latin1');
}

class MemoryBackend implements Backend {
  /** Calls of `prefetchRevisions`, and the records they named. */
  prefetches = 0;
  prefetched = 0;
  commits = 0;
  holds = 0;
  private reads = 0;

  private readonly timers: Timers;
  private readonly buckets = new Map<BucketName, Bucket>();
  private readonly sorted = new Map<BucketName, string[]>();
  private sealed = new Map<BucketName, Bucket>();
  private waitingCommits: (() => void)[] = [];
  private lent: Uint8Array[] = [];
  private isDead = false;
  private index = 0;
  private term = 0;

  constructor(timers: Timers) {
    this.timers = timers;
  }

  /** What a restart finds: everything up to the last seal. */
  crash(): MemoryBackend {
    this.isDead = true;
    const next = new MemoryBackend(this.timers);
    for (const [name, bucket] of this.sealed) next.buckets.set(name, new Map(bucket));
    next.sealed = this.sealed;
    return next;
  }

  /** All records of bucket `key`: [key in hex, value in hex]. */
  records(): [string, string][] {
    const bucket = this.bucket('key');
    return this.keys('key').map((key) => [
      Buffer.from(key, 'latin1').toString('hex'),
      Buffer.from(bucket.get(key) ?? []).toString('hex'),
    ]);
  }

  get(bucket: BucketName, key: string): Uint8Array | undefined {
    const value = this.bucket(bucket).get(key);
    return value === undefined ? undefined : this.lend(value);
  }

  scan(
    bucket: BucketName,
    from: string,
    end: string | undefined,
    visit: (key: string, value: Uint8Array) => boolean,
  ): void {
    const keys = this.keys(bucket);
    const values = this.bucket(bucket);
    for (let i = lowerBound(keys, from); i < keys.length; i++) {
      if (end !== undefined && keys[i] >= end) return;
      const value = values.get(keys[i]);
      assert(value !== undefined);
      if (!visit(keys[i], this.lend(value))) return;
    }
  }

  put(bucket: BucketName, key: string, value: Uint8Array): void {
    const keys = this.keys(bucket);
    if (!this.bucket(bucket).has(key)) {
      if (keys.length === 0 || key > keys[keys.length - 1]) keys.push(key);
      else keys.splice(lowerBound(keys, key), 0, key);
    }
    this.bucket(bucket).set(key, value);
  }

  delete(bucket: BucketName, key: string): void {
    if (!this.bucket(bucket).delete(key)) return;
    const keys = this.keys(bucket);
    keys.splice(lowerBound(keys, key), 1);
  }

  keepPage(): void {
    // It has no pages.
  }

  isInOverflowPage(): boolean {
    return false;
  }

  getRevision(main: number, sub: number, tombstone = false): Uint8Array | undefined {
    this.reads++;
    return this.get('key', revisionKey(main, sub, tombstone));
  }

  scanRevisions(
    from: { readonly main: number; readonly sub: number },
    end: { readonly main: number; readonly sub: number } | undefined,
    visit: (main: number, sub: number, tombstone: boolean, value: Uint8Array) => boolean,
  ): void {
    const until = end === undefined ? undefined : revisionKey(end.main, end.sub, false);
    this.scan('key', revisionKey(from.main, from.sub, false), until, (key, value) => {
      const bytes = Buffer.from(key, 'latin1');
      const main = Number(bytes.readBigUInt64BE(0));
      return visit(main, Number(bytes.readBigUInt64BE(9)), key.length === 18, value);
    });
  }

  putRevision(main: number, sub: number, tombstone: boolean, value: Uint8Array): void {
    this.put('key', revisionKey(main, sub, tombstone), value);
  }

  deleteRevision(main: number, sub: number, tombstone: boolean): void {
    this.delete('key', revisionKey(main, sub, tombstone));
  }

  setConsistentIndex(index: number, term: number): void {
    this.index = index;
    this.term = term;
  }

  history() {
    return { terms: [] };
  }

  consistentIndex(): number {
    return this.index;
  }

  consistentTerm(): number {
    return this.term;
  }

  durableConsistentIndex(): number {
    return this.index;
  }

  onDurable(): void {}

  hold(): void {
    this.holds++;
  }

  release(): void {
    this.holds--;
    assert(this.holds >= 0, 'holds are counted');
    if (this.holds === 0 && this.waitingCommits.length > 0) this.sealNow();
  }

  commitSoon(): void {
    this.timers.endOfTurn(() => this.sealNow());
  }

  commit(durable: () => void): void {
    this.waitingCommits.push(durable);
    this.sealNow();
  }

  openBatchBytes(): number {
    return 0;
  }

  isOverfull(): boolean {
    return false;
  }

  onRoom(run: () => void): void {
    this.timers.endOfTurn(run);
  }

  /** Nothing is ever cached: each read counts. */
  pageMisses(): number {
    return this.reads;
  }

  isResident(): boolean {
    return false;
  }

  isFileCached(): boolean | undefined {
    return undefined;
  }

  prefetchRevisions(
    _mains: Float64Array,
    _subs: Float64Array,
    count: number,
    done: () => void,
  ): void {
    this.later(count, done);
  }

  pinRoot(_done: (pin: RootPin) => void): void {
    assert.fail('not part of this double');
  }

  defragment(): void {
    assert.fail('not part of this double');
  }

  keepPlace(done: () => void): void {
    this.timers.after(0, done);
  }

  sizeBytes(): number {
    return 0;
  }

  sizeInUseBytes(): number {
    return 0;
  }

  pinCount(): number {
    return 0;
  }

  pendingBytes(): number {
    return 0;
  }

  pendingPages(): number {
    return 0;
  }

  close(done: () => void): void {
    this.sealNow();
    this.timers.after(0, done);
  }

  abandon(): void {
    this.isDead = true;
  }

  retire(): void {
    this.abandon();
  }

  private later(count: number, done: () => void): void {
    this.prefetches++;
    this.prefetched += count;
    this.timers.after(0, () => {
      if (!this.isDead) done();
    });
  }

  private sealNow(): void {
    if (this.holds > 0) return;
    this.commits++;
    this.sealed = new Map();
    for (const [name, bucket] of this.buckets) this.sealed.set(name, new Map(bucket));
    const waiting = this.waitingCommits;
    this.waitingCommits = [];
    this.timers.after(0, () => {
      if (this.isDead) return;
      for (const durable of waiting) durable();
    });
  }

  /** A copy that turns to garbage before the next event: stricter than the end of the turn. */
  private lend(value: Uint8Array): Uint8Array {
    const copy = value.slice();
    if (this.lent.length === 0) {
      this.timers.after(0, () => {
        for (const view of this.lent) view.fill(0xee);
        this.lent = [];
      });
    }
    this.lent.push(copy);
    return copy;
  }

  private bucket(name: BucketName): Bucket {
    let bucket = this.buckets.get(name);
    if (bucket === undefined) {
      bucket = new Map();
      this.buckets.set(name, bucket);
    }
    return bucket;
  }

  private keys(name: BucketName): string[] {
    let keys = this.sorted.get(name);
    if (keys === undefined) {
      keys = [...this.bucket(name).keys()].sort();
      this.sorted.set(name, keys);
    }
    return keys;
  }
}

function lowerBound(keys: readonly string[], key: string): number {
  let low = 0;
  let high = keys.length;
  while (low < high) {
    const middle = (low + high) >>> 1;
    if (keys[middle] < key) low = middle + 1;
    else high = middle;
  }
  return low;
}

/** For worlds that run on this backend. */
export const memoryBackends = {
  open(timers: Timers): MemoryBackend {
    return new MemoryBackend(timers);
  },
  reopen(_timers: Timers, old: Backend): MemoryBackend {
    assert(old instanceof MemoryBackend);
    return old.crash();
  },
};
