// The lessor: tables for the rules of time, then random operations against a naive twin that keeps
// every lease as a row and looks at all of them each time.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { isEtcdError } from '../base/errors.js';
import { Registry } from '../base/metrics.js';
import type { LeaseId } from '../base/units.js';
import { createPrng } from '../host/prng.js';
import { decodeLease } from '../wire/gen/leasepb.js';
import { DueHeap } from './due-heap.js';
import { ExpirySpread } from './expiry-spread.js';
import { Lessor, type LessorOptions } from './lessor.js';
import { leaseMetrics } from './metrics.js';
import { LeasedKeys } from '../mvcc/index/leased-keys.js';
import { type Lease, Logged } from './lease-table.js';
import { SEED } from '../../test/harness/run-settings.js';

const SECOND_US = 1_000_000;
const always = (): boolean => false;

/** The bucket `lease`. */
class Bucket {
  readonly records = new Map<string, Uint8Array>();

  scan(
    _bucket: string,
    from: string,
    _end: string | undefined,
    visit: (key: string, value: Uint8Array) => boolean,
  ): void {
    for (const key of [...this.records.keys()].sort()) {
      if (key < from) continue;
      if (!visit(key, this.records.get(key) ?? assert.fail('a key has a value'))) return;
    }
  }

  put(_bucket: string, key: string, value: Uint8Array): void {
    this.records.set(key, value);
  }

  delete(_bucket: string, key: string): void {
    this.records.delete(key);
  }
}

function lessorOn(backend: Bucket, options: Partial<LessorOptions> = {}): Lessor {
  const lessor = new Lessor({
    keys: new LeasedKeys(1, String),
    hashSeed: 1,
    metrics: leaseMetrics(new Registry()),
    backend,
    ttlSecondsMin: 2,
    checkpointIntervalUs: undefined,
    persistsCheckpoints: () => true,
    ...options,
  });
  while (!lessor.readSome(() => true)) assert.ok(lessor.size > 0, 'each slice reads something');
  return lessor;
}

function granted(lessor: Lessor, id: LeaseId, ttl: number, nowUs = 0): Lease {
  const lease = lessor.grant(id, ttl, nowUs);
  assert.ok(!isEtcdError(lease), `lease ${id}`);
  return lease;
}

const PLENTY = { max: 1_000_000, retryUs: 7 * SECOND_US };

test('a record has eight bytes of id as its key, and leaves out what is zero', () => {
  const bucket = new Bucket();
  const lessor = lessorOn(bucket);
  granted(lessor, 0x310ca1fca6f0e406n, 3600);
  granted(lessor, -2n, 1);
  const shown = [...bucket.records].map(([key, value]) => [
    Buffer.from(key, 'latin1').toString('hex'),
    Buffer.from(value).toString('hex'),
  ]);
  assert.deepEqual(shown, [
    ['310ca1fca6f0e406', '0886c8c3b7cabfa8863110901c'],
    ['fffffffffffffffe', '08feffffffffffffffff011002'],
  ]);
});

test('only the primary knows when a lease ends; each promotion begins anew', () => {
  const lessor = lessorOn(new Bucket());
  const lease = granted(lessor, 1n, 10);
  assert.deepEqual(lessor.takeExpired(1e15, PLENTY), []);
  lessor.promote(100 * SECOND_US, SECOND_US);
  assert.equal(lessor.expiryUs(lease), 111 * SECOND_US, 'also before its turn came');
  assert.ok(lessor.continuePromotion(always));
  assert.deepEqual(lessor.takeExpired(111 * SECOND_US - 1, PLENTY), []);
  assert.deepEqual(lessor.takeExpired(111 * SECOND_US, PLENTY), [lease]);
  assert.deepEqual(lessor.takeExpired(112 * SECOND_US, PLENTY), [], 'its revocation is on its way');
  assert.deepEqual(lessor.takeExpired(118 * SECOND_US, PLENTY), [lease], 'and seems to be lost');
  lessor.demote();
  assert.deepEqual(lessor.takeExpired(1e15, PLENTY), []);
});

test('a checkpoint is what the next primary goes on from', () => {
  const bucket = new Bucket();
  const intervalUs = 300 * SECOND_US;
  const lessor = lessorOn(bucket, { checkpointIntervalUs: intervalUs });
  lessor.promote(0, 0);
  lessor.continuePromotion(always);
  granted(lessor, 1n, 1000);
  granted(lessor, 2n, 300);
  assert.deepEqual(lessor.takeCheckpoints(intervalUs - 1, 10), []);
  const [due, ...others] = lessor.takeCheckpoints(intervalUs + 1, 10);
  assert.deepEqual([due, others], [{ id: 1n, remainingTtl: 700 }, []], 'short ones have none');
  lessor.checkpoint(1n, 700, intervalUs);
  assert.equal(decodeLease([...bucket.records.values()][0] ?? assert.fail()).remainingTtl, 700);
  const next = lessorOn(bucket);
  next.promote(0, SECOND_US);
  assert.equal(next.expiryUs(next.find(1n) ?? assert.fail()), 701 * SECOND_US);
});

test('a lease whose checkpoint a renewal takes back gets no other meanwhile', () => {
  const lessor = lessorOn(new Bucket(), { checkpointIntervalUs: 300 * SECOND_US });
  lessor.promote(0, 0);
  const lease = granted(lessor, 1n, 1000);
  lease.logged = Logged.restoring;
  assert.deepEqual(lessor.takeCheckpoints(300 * SECOND_US, 10), []);
  lease.logged = Logged.whole;
  assert.deepEqual(lessor.takeCheckpoints(600 * SECOND_US, 10), [{ id: 1n, remainingTtl: 400 }]);
});

test('many leases that would end together are spread over the seconds after', () => {
  const lessor = lessorOn(new Bucket());
  for (let id = 1n; id <= 2000n; id++) granted(lessor, id, 60);
  lessor.promote(0, SECOND_US);
  let slices = 1;
  while (!lessor.continuePromotion(() => true)) slices++;
  assert.ok(slices > 10, `${slices} slices`);
  const counts = [60, 61, 62, 63].map((s) => lessor.takeExpired(s * SECOND_US, PLENTY).length);
  assert.deepEqual(counts, [0, 750, 750, 500]);
});

test('the spread never places sooner, and keeps its limit', () => {
  const random = createPrng(5);
  const spread = new ExpirySpread(10);
  const perSecond = new Map<number, number>();
  for (let i = 0; i < 5000; i++) {
    const wanted = random.below(300 * SECOND_US);
    const placed = spread.place(wanted);
    assert.ok(placed >= wanted && (placed - wanted) % SECOND_US === 0);
    const second = Math.floor(placed / SECOND_US);
    perSecond.set(second, (perSecond.get(second) ?? 0) + 1);
  }
  assert.ok(Math.max(...perSecond.values()) <= 10);
  assert.ok(Math.max(...perSecond.keys()) < 510, 'no second is left out');
});

test('the heap gives out in order, whatever was moved or removed', () => {
  const seed = SEED;
  const random = createPrng(seed);
  const heap = new DueHeap();
  const dues = new Map<number, number>();
  for (let i = 0; i < 2500; i++) {
    const [row, dueUs] = [1 + random.below(500), random.below(1000)];
    if (random.below(5) === 0) {
      heap.remove(row);
      dues.delete(row);
    } else {
      heap.set(row, dueUs);
      dues.set(row, dueUs);
    }
  }
  const order = [];
  for (let row = heap.firstDue(1000); row !== 0; row = heap.firstDue(1000)) {
    order.push(dues.get(row));
    heap.remove(row);
  }
  const sorted = [...dues.values()].sort((a, b) => a - b);
  assert.deepEqual(order, sorted, `SEED=${seed}`);
});

// --------------------------------------------------------------------------------- the twin

interface Row {
  readonly id: LeaseId;
  readonly ttl: number;
  readonly keys: Set<string>;
  expiryUs: number;
  listUs: number;
}

/** Every lease a row; every question looks at all rows. */
class Twin {
  rows: Row[] = [];
  isPrimary = false;

  promote(nowUs: number, graceUs: number): void {
    this.isPrimary = true;
    for (const row of this.rows) row.listUs = row.expiryUs = nowUs + graceUs + row.ttl * SECOND_US;
  }

  expired(nowUs: number, retryUs: number): LeaseId[] {
    const found = this.isPrimary ? this.rows.filter((row) => row.listUs <= nowUs) : [];
    for (const row of found) row.listUs = nowUs + retryUs;
    return found.map((row) => row.id);
  }
}

class Pair {
  readonly twin = new Twin();
  lessor: Lessor;
  private readonly random: ReturnType<typeof createPrng>;
  private readonly bucket = new Bucket();
  private readonly keys = new LeasedKeys(1, String);
  private nowUs = 0;

  constructor(seed: number) {
    this.random = createPrng(seed);
    this.lessor = lessorOn(this.bucket, { keys: this.keys });
  }

  step(): void {
    const { random, twin } = this;
    this.nowUs += random.below(SECOND_US);
    const row = twin.rows[random.below(Math.max(1, twin.rows.length))];
    const act = random.below(100);
    if (act < 25) this.grant(BigInt(random.below(60)) - 5n, random.below(12) - 1);
    else if (act < 50 && row !== undefined) this.attach(row, `${1 + random.below(30)}`);
    else if (act < 65 && row !== undefined) this.renew(row);
    else if (act < 72 && row !== undefined) this.revoke(row);
    else if (act < 75) this.promote();
    else if (act < 77) this.demote();
    else if (act < 78) this.restart();
    this.compare();
  }

  private grant(id: LeaseId, ttl: number): void {
    const { twin, nowUs } = this;
    const isTaken = id === 0n || twin.rows.some((row) => row.id === id);
    assert.equal(isEtcdError(this.lessor.grant(id, ttl, nowUs)), isTaken);
    if (isTaken) return;
    const given = Math.max(2, ttl);
    const endUs = nowUs + given * SECOND_US;
    twin.rows.push({ id, ttl: given, keys: new Set(), expiryUs: endUs, listUs: endUs });
  }

  /** As the store does it: off the old lease, onto the new one. */
  private attach(row: Row, key: string): void {
    for (const each of this.twin.rows) each.keys.delete(key);
    this.keys.set(Number(key), row.id);
    row.keys.add(key);
  }

  private renew(row: Row): void {
    const lease = this.lessor.find(row.id) ?? assert.fail('both know it');
    if (!this.twin.isPrimary || row.expiryUs <= this.nowUs) return;
    this.lessor.renew(lease, this.nowUs);
    row.listUs = row.expiryUs = this.nowUs + row.ttl * SECOND_US;
  }

  private revoke(row: Row): void {
    for (const key of row.keys) this.keys.set(Number(key), 0n);
    this.lessor.remove(this.lessor.find(row.id) ?? assert.fail('both know it'));
    this.twin.rows = this.twin.rows.filter((each) => each !== row);
  }

  private promote(): void {
    this.lessor.promote(this.nowUs, SECOND_US);
    if (this.random.below(2) === 0) this.lessor.continuePromotion(always);
    this.twin.promote(this.nowUs, SECOND_US);
  }

  private demote(): void {
    this.lessor.demote();
    this.twin.isPrimary = false;
  }

  private restart(): void {
    this.lessor = lessorOn(this.bucket, { keys: this.keys });
    this.twin.isPrimary = false;
  }

  private compare(): void {
    const { lessor, twin, nowUs } = this;
    lessor.continuePromotion(always);
    assert.equal(lessor.isPrimary, twin.isPrimary);
    const expired = lessor.takeExpired(nowUs, PLENTY).map((lease) => lease.id);
    assert.deepEqual(expired.sort(), twin.expired(nowUs, PLENTY.retryUs).sort());
    const leases = Array.from(lessor.all().ids, (id) => lessor.find(id) ?? assert.fail());
    const shown = leases.map((lease) => [lease.id, lease.ttlSeconds, [...lease.keys()].sort()]);
    const wanted = twin.rows.map((row) => [row.id, row.ttl, [...row.keys].sort()]);
    const byId = (a: unknown[], b: unknown[]): number => (String(a[0]) < String(b[0]) ? -1 : 1);
    assert.deepEqual(shown.sort(byId), wanted.sort(byId));
    if (!twin.isPrimary) return;
    for (const row of twin.rows) {
      assert.equal(lessor.expiryUs(lessor.find(row.id) ?? assert.fail()), row.expiryUs);
    }
  }
}

test('random operations agree with the naive twin', () => {
  const first = SEED;
  for (let seed = first; seed < first + 20; seed++) {
    const pair = new Pair(seed);
    try {
      for (let i = 0; i < 500; i++) pair.step();
    } catch (error) {
      throw new Error(`SEED=${seed}`, { cause: error });
    }
  }
});
