// The store against a naive twin: arrays of changes per key, every rule written the obvious way.
// Random operations, transactions, compactions and restarts; answers, records and hashes must
// agree.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { memoryBackends } from '../../test/harness/memory-backend.js';
import { boltBackends } from '../../test/doubles/bolt-backends.js';
import { type BackendMaker, MvccWorld } from '../../test/doubles/mvcc-world.js';
import { LEASES, RandomRequests } from '../../test/doubles/random-requests.js';
import { latin1 } from '../base/bytes.js';
import { crc32c } from '../base/crc32c.js';
import { type EtcdError, Errors, isEtcdError } from '../base/errors.js';
import type {
  Compare,
  DeleteRangeRequest,
  PutRequest,
  RangeRequest,
  RequestOp,
  TxnRequest,
} from '../wire/gen/etcdserverpb.js';
import { encodeKeyValue, type KeyValue } from '../wire/gen/mvccpb.js';
import type { OpResult, TxnResult } from './answers.js';
import { keyValuesOf, prevKeyValuesOf, toPutResponse } from './response.js';

interface TwinChange {
  readonly main: number;
  readonly sub: number;
  readonly tombstone: boolean;
  readonly kv: KeyValue;
}

const NO_VALUE = new Uint8Array(0);

function emptyKv(key: string): KeyValue {
  return { key, createRevision: 0, modRevision: 0, version: 0, value: NO_VALUE, lease: 0n };
}

function inRange(key: string, from: string, end: string): boolean {
  if (end === '') return key === from;
  return key >= from && (end === '\0' || key < end);
}

/** The store as a map of arrays. */
class Twin {
  current = 1;
  compacted = -1;
  keys = new Map<string, TwinChange[]>();
  readonly leases: ReadonlySet<bigint>;
  private subs = 0;

  constructor(leases: ReadonlySet<bigint>) {
    this.leases = leases;
  }

  live(from: string, end: string, revision: number): KeyValue[] {
    const found: KeyValue[] = [];
    for (const [key, changes] of this.keys) {
      const change = changes.findLast((each) => each.main <= revision);
      if (inRange(key, from, end) && change && !change.tombstone) found.push(change.kv);
    }
    return found.sort((a, b) => (a.key < b.key ? -1 : 1));
  }

  /** Runs a write; the revision moves if it changed something. */
  write<T>(run: () => T): T {
    this.subs = 0;
    const result = run();
    if (this.subs > 0) this.current++;
    return result;
  }

  get state(): number {
    return this.subs > 0 ? this.current + 1 : this.current;
  }

  put(request: PutRequest): unknown {
    const main = this.current + 1;
    const [old] = this.live(request.key, '', main);
    const kv = {
      key: request.key,
      createRevision: old?.createRevision ?? main,
      modRevision: main,
      version: (old?.version ?? 0) + 1,
      value: request.ignoreValue ? (old?.value ?? NO_VALUE) : request.value,
      lease: request.ignoreLease ? (old?.lease ?? 0n) : request.lease,
    };
    this.push(request.key, { main, sub: this.subs++, tombstone: false, kv });
    return ['put', main, request.prevKv ? old : undefined];
  }

  delete(request: DeleteRangeRequest): unknown {
    const found = this.live(request.key, request.rangeEnd, this.state);
    const main = this.current + 1;
    for (const { key } of found) {
      this.push(key, { main, sub: this.subs++, tombstone: true, kv: emptyKv(key) });
    }
    return ['delete', this.state, found.length, request.prevKv ? found : []];
  }

  range(request: RangeRequest, current: number): unknown {
    const revision = request.revision > 0 ? request.revision : current;
    const all = this.live(request.key, request.rangeEnd, revision);
    if (request.countOnly) return ['range', current, all.length, false, []];
    let kvs = all.filter(
      (kv) =>
        (request.maxModRevision === 0 || kv.modRevision <= request.maxModRevision) &&
        (request.minModRevision === 0 || kv.modRevision >= request.minModRevision) &&
        (request.maxCreateRevision === 0 || kv.createRevision <= request.maxCreateRevision) &&
        (request.minCreateRevision === 0 || kv.createRevision >= request.minCreateRevision),
    );
    const value = (kv: KeyValue): number | string => {
      if (request.sortTarget === 1) return kv.version;
      if (request.sortTarget === 2) return kv.createRevision;
      if (request.sortTarget === 3) return kv.modRevision;
      return request.sortTarget === 4 ? latin1(kv.value) : kv.key;
    };
    const sign = request.sortOrder === 2 ? -1 : 1;
    kvs.sort((a, b) => (value(a) < value(b) ? -sign : value(a) > value(b) ? sign : 0));
    const more = request.limit > 0 && kvs.length > request.limit;
    if (more) kvs = kvs.slice(0, request.limit);
    if (request.keysOnly) kvs = kvs.map((kv) => ({ ...kv, value: NO_VALUE }));
    return ['range', current, all.length, more, kvs];
  }

  refuseRange(request: RangeRequest): EtcdError | undefined {
    if (request.revision > this.current) return Errors.futureRev;
    return request.revision > 0 && request.revision < this.compacted ? Errors.compacted : undefined;
  }

  refusePut(request: PutRequest): EtcdError | undefined {
    if (request.lease !== 0n && !this.leases.has(request.lease)) return Errors.leaseNotFound;
    const needsOld = request.ignoreValue || request.ignoreLease;
    const isMissing = this.live(request.key, '', this.current).length === 0;
    return needsOld && isMissing ? Errors.keyNotFound : undefined;
  }

  /** The operations of the branches taken, as a tree: an array for each transaction. */
  choose(request: TxnRequest): Chosen {
    const succeeded = request.compare.every((compare) => this.holds(compare));
    const ops = succeeded ? request.success : request.failure;
    return {
      succeeded,
      ops: ops.map((op) => (op.requestTxn ? this.choose(op.requestTxn) : op)),
    };
  }

  refuse(chosen: Chosen): EtcdError | undefined {
    for (const op of chosen.ops) {
      let refusal: EtcdError | undefined;
      if ('succeeded' in op) refusal = this.refuse(op);
      else if (op.requestPut) refusal = this.refusePut(op.requestPut);
      else if (op.requestRange && op.requestRange.revision !== 0) {
        if (op.requestRange.revision > this.current) refusal = Errors.futureRev;
        else if (op.requestRange.revision < this.compacted) refusal = Errors.compacted;
      }
      if (refusal) return refusal;
    }
    return undefined;
  }

  execute(chosen: Chosen): unknown {
    const responses = chosen.ops.map((op) => {
      if ('succeeded' in op) return this.execute(op);
      if (op.requestPut) return this.put(op.requestPut);
      if (op.requestDeleteRange) return this.delete(op.requestDeleteRange);
      return op.requestRange ? this.range(op.requestRange, this.state) : ['empty'];
    });
    return ['txn', chosen.succeeded, responses];
  }

  compact(revision: number): void {
    this.compacted = revision;
    for (const [key, changes] of this.keys) {
      const at = changes.findLastIndex((each) => each.main <= revision);
      if (at < 0) continue;
      const isGone = changes[at].tombstone && changes[at].main < revision;
      const left = changes.slice(isGone ? at + 1 : at);
      if (left.length === 0) this.keys.delete(key);
      else this.keys.set(key, left);
    }
  }

  /** Raw records in file order. */
  records(): { change: TwinChange; key: Buffer; value: Uint8Array }[] {
    const changes = [...this.keys.values()].flat();
    changes.sort((a, b) => a.main - b.main || a.sub - b.sub);
    return changes.map((change) => {
      const key = Buffer.alloc(change.tombstone ? 18 : 17, 't');
      key.writeBigUInt64BE(BigInt(change.main), 0);
      key.write('_', 8);
      key.writeBigUInt64BE(BigInt(change.sub), 9);
      return { change, key, value: encodeKeyValue(change.kv) };
    });
  }

  hash(revision: number): number {
    const keep = new Set(this.live('', '\0', revision).map((kv) => kv.key));
    const newest = (key: string): TwinChange | undefined =>
      this.keys.get(key)?.findLast((each) => each.main <= revision);
    let crc = crc32c(0, Buffer.from('key'));
    for (const { change, key, value } of this.records()) {
      if (change.main > revision) continue;
      const name = change.kv.key;
      const isKept = keep.has(name) && newest(name) === change;
      if (change.main <= this.compacted && keep.size > 0 && !isKept) continue;
      if (change.main === this.compacted && change.tombstone) continue;
      crc = crc32c(crc32c(crc, key), value);
    }
    return crc >>> 0;
  }

  private holds(compare: Compare): boolean {
    const kvs = this.live(compare.key, compare.rangeEnd, this.current);
    if (kvs.length === 0 && compare.target === 3) return false;
    const all = kvs.length === 0 ? [emptyKv('')] : kvs;
    return all.every((kv) => {
      const pairs: [number | bigint | string, number | bigint | string][] = [
        [kv.version, compare.version ?? 0],
        [kv.createRevision, compare.createRevision ?? 0],
        [kv.modRevision, compare.modRevision ?? 0],
        [latin1(kv.value), latin1(compare.value ?? NO_VALUE)],
        [kv.lease, compare.lease ?? 0n],
      ];
      const [a, b] = pairs[compare.target];
      return [a === b, a > b, a < b, a !== b][compare.result];
    });
  }

  private push(key: string, change: TwinChange): void {
    const changes = this.keys.get(key);
    if (changes === undefined) this.keys.set(key, [change]);
    else changes.push(change);
  }
}

interface Chosen {
  readonly succeeded: boolean;
  readonly ops: readonly (RequestOp | Chosen)[];
}

/** A result in the twin's words. */
function told(result: OpResult): unknown {
  switch (result.kind) {
    case 'range':
      return ['range', result.revision, result.count, result.more, keyValuesOf(result)];
    case 'put':
      return ['put', result.revision, toPutResponse(result, undefined).prevKv];
    case 'delete-range':
      return ['delete', result.revision, result.deleted, prevKeyValuesOf(result)];
    case 'txn':
      return ['txn', result.succeeded, result.responses.map(told)];
    case 'empty':
      return ['empty'];
  }
}

class Comparison {
  readonly world: MvccWorld;
  readonly twin: Twin;
  readonly random: RandomRequests;

  constructor(seed: number, backends: BackendMaker) {
    this.world = new MvccWorld(backends, { batchLimit: 7, lookUs: seed % 2 === 0 ? 0 : 900 });
    for (const lease of LEASES)
      if (lease !== 0n && lease !== 99n) this.world.leases.known.add(lease);
    this.twin = new Twin(this.world.leases.known);
    this.random = new RandomRequests(seed);
  }

  step(): void {
    const kind = this.random.below(100);
    if (kind < 35) this.put();
    else if (kind < 45) this.delete();
    else if (kind < 65) this.txn();
    else if (kind < 90) this.range();
    else if (kind < 93) this.compact();
    else if (kind < 95) this.hash();
    else if (kind < 97) this.restart();
    else this.records();
  }

  private put(): void {
    const request = this.random.put();
    const result = this.world.store.put(request);
    const expected = this.twin.refusePut(request) ?? this.twin.write(() => this.twin.put(request));
    assert.deepEqual(isEtcdError(result) ? result : told(result), expected);
  }

  private delete(): void {
    const request = this.random.delete();
    const result = this.world.wait<OpResult>((done) => this.world.store.deleteRange(request, done));
    assert.deepEqual(
      told(result),
      this.twin.write(() => this.twin.delete(request)),
    );
  }

  private txn(): void {
    const request = this.random.txn(this.twin.current, 2);
    const result = this.world.txn(request);
    const chosen = this.twin.choose(request);
    const refusal = this.twin.refuse(chosen);
    if (refusal !== undefined) {
      assert.equal(result, refusal);
      return;
    }
    const expected = this.twin.write(() => this.twin.execute(chosen));
    assert.deepEqual(told(result as TxnResult), expected);
    assert.equal((result as TxnResult).revision, this.twin.current);
  }

  private range(): void {
    const request = this.random.range(this.twin.current);
    const result = this.world.wait<OpResult | EtcdError>((done) => {
      this.world.store.range(request, done);
    });
    const refusal = this.twin.refuseRange(request);
    const expected = refusal ?? this.twin.range(request, this.twin.current);
    assert.deepEqual(isEtcdError(result) ? result : told(result), expected);
  }

  private compact(): void {
    const { twin, random, world } = this;
    const revision = twin.compacted + random.below(Math.max(1, twin.current - twin.compacted + 2));
    const hashBefore = revision <= twin.current ? this.compactionHash(revision) : 0;
    const isCrashing = random.chance(3);
    const refusal = world.store.compact(revision, () => undefined);
    const isFuture = revision > twin.current;
    if (revision <= twin.compacted) assert.equal(refusal, Errors.compacted);
    else assert.equal(refusal, isFuture ? Errors.futureRev : undefined);
    if (refusal !== undefined) return;
    if (isCrashing) {
      world.time.advance(random.below(25));
      world.commit();
      world.restart();
    }
    world.time.advance(10_000);
    twin.compact(revision);
    const hash = world.store.storedHashes().find((each) => each.revision === revision);
    if (!isCrashing) assert.equal(hash?.hash, hashBefore);
    this.records();
    this.hash();
  }

  /** Over all records that the compaction sees. */
  private compactionHash(revision: number): number {
    const kept = new Twin(this.twin.leases);
    kept.keys = new Map(this.twin.keys);
    kept.compact(revision);
    const left = new Set(kept.records().map((record) => record.change));
    const isAnyKept = [...left].some((change) => change.main <= revision);
    let crc = crc32c(0, Buffer.from('key'));
    for (const { change, key, value } of this.twin.records()) {
      if (change.main > revision) continue;
      if (change.main <= this.twin.compacted && isAnyKept && !left.has(change)) continue;
      if (change.main === this.twin.compacted && change.tombstone) continue;
      crc = crc32c(crc32c(crc, key), value);
    }
    return crc >>> 0;
  }

  private hash(): void {
    const { twin, world, random } = this;
    const lowest = Math.max(1, twin.compacted);
    const revision = random.chance(2) ? 0 : lowest + random.below(twin.current - lowest + 1);
    const stored = world.store.storedHashes().some((hash) => hash.revision === revision);
    const result = world.hashKv(revision);
    if (isEtcdError(result)) assert.fail(result.message);
    if (stored) return;
    const hashRevision = revision === 0 ? twin.current : revision;
    assert.deepEqual(result, {
      hash: twin.hash(hashRevision),
      compactRevision: twin.compacted,
      hashRevision,
      currentRevision: twin.current,
    });
  }

  private restart(): void {
    const { world, twin } = this;
    world.commit();
    world.restart();
    const hash = world.hashKv(0);
    assert.equal(isEtcdError(hash) ? hash : hash.hash, twin.hash(twin.current));
  }

  private records(): void {
    const { twin, world } = this;
    assert.equal(world.store.currentRevision, twin.current);
    assert.equal(world.store.compactRevision, twin.compacted);
    assert.equal(world.store.keysCount, twin.live('', '\0', twin.current).length);
    const records: [string, string][] = [];
    world.backend.scan('key', '', undefined, (key, value) => {
      records.push([key, latin1(value)]);
      return true;
    });
    const expected = twin
      .records()
      .map(({ key, value }) => [key.toString('latin1'), latin1(value)]);
    assert.deepEqual(records, expected);
    const attached = twin.live('', '\0', twin.current).filter((kv) => kv.lease !== 0n);
    assert.deepEqual(
      [...world.leases.attached].sort(),
      attached.map((kv): [string, bigint] => [kv.key, kv.lease]).sort(),
    );
  }
}

for (let seed = 1; seed <= 8; seed++) {
  test(`store: like a map of arrays (seed ${seed})`, () => {
    const comparison = new Comparison(seed * 7919, memoryBackends);
    for (let step = 0; step < 500; step++) comparison.step();
  });
}

for (let seed = 21; seed <= 22; seed++) {
  test(`store: like a map of arrays, on the file (seed ${seed})`, () => {
    const comparison = new Comparison(seed * 7919, boltBackends());
    for (let step = 0; step < 500; step++) comparison.step();
  });
}
