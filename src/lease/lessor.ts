// Grants, renews and expires leases.
//
// Lease records are stored in the bucket `lease` (8-byte big-endian ID → leasepb.Lease). The key
// index tracks which keys are attached to them (mvcc/index/leased-keys.ts).
//
// Every member keeps the tables; only the leader's lessor is *primary* and knows when leases end.
// Nothing about time is in the log: whoever becomes primary lets every lease begin anew, with what
// the last checkpoint says is left of it. This room reads no clock and proposes nothing. It is told
// what time it is, lists what has expired, and somebody else revokes it (server/lease-keeper).
//
// What always holds
// - A lease never expires before the time that its holder was told last.
// - What has expired stays until its revocation is applied, and is never renewed.
// Source: etcd server/lease/lessor.go.

import { Arena } from '../base/arena.js';
import { assert } from '../base/assert.js';
import { type EtcdError, Errors } from '../base/errors.js';
import {
  LEASE_EXPIRIES_PER_SECOND,
  LEASE_SPREAD_MIN,
  LEASE_TTL_SECONDS_MAX,
} from '../base/limits.js';
import type { LeaseId } from '../base/units.js';
import type { Backend } from '../storage/backend/backend.js';
import { decodeLease, encodeLease } from '../wire/gen/leasepb.js';
import { DueHeap } from './due-heap.js';
import { ExpirySpread } from './expiry-spread.js';
import type { LeaseMetrics } from './metrics.js';
import { type AttachedKeys, Lease, LeaseTable, Logged, SECOND_US } from './lease-table.js';

/** A lease without a lease id: what a key without a lease has. */
const NO_LEASE: LeaseId = 0n;
const LEASES_PER_CLOCK_READ = 64;

export interface LessorOptions {
  readonly metrics: LeaseMetrics;
  readonly keys: AttachedKeys;
  readonly hashSeed: number;
  readonly backend: Pick<Backend, 'scan' | 'put' | 'delete'>;
  /** Shorter leases live so long: a new leader must be there before they end. */
  readonly ttlSecondsMin: number;
  /** undefined: no checkpoints are asked for (feature gate LeaseCheckpoint). */
  readonly checkpointIntervalUs: number | undefined;
  /** Whether all members write what is left of a lease into their databases by now. */
  readonly persistsCheckpoints: () => boolean;
}

/** The time since which this member decides about leases, and the grace that it gives each. */
interface Primary {
  readonly sinceUs: number;
  readonly graceUs: number;
  /** Leases from this row on may not be scheduled yet. */
  nextRow: number;
  readonly spread: ExpirySpread | undefined;
}

export class Lessor {
  private readonly options: LessorOptions;
  private readonly table: LeaseTable;
  private expiries = new DueHeap();
  private checkpoints = new DueHeap();
  private primary: Primary | undefined;
  private readonly records = new Arena();
  /** Records of the backend from here on are not read yet; undefined: all are. */
  private readFrom: string | undefined = '';

  constructor(options: LessorOptions) {
    this.options = options;
    this.table = new LeaseTable(options.keys, options.hashSeed);
  }

  /**
   * Reads the records of the backend: to the end, before anything else. False: past the budget, to
   * be called again, as there may be millions of leases.
   */
  readSome(pastBudget: () => boolean): boolean {
    const { backend, ttlSecondsMin } = this.options;
    const from = this.readFrom;
    if (from === undefined) return true;
    this.readFrom = undefined;
    let readCount = 0;
    backend.scan('lease', from, undefined, (key, value) => {
      const { id, ttl, remainingTtl } = decodeLease(value);
      if (id !== NO_LEASE && !this.exists(id)) {
        this.table.add(id, Math.max(ttl, ttlSecondsMin), remainingTtl);
      }
      if (++readCount % LEASES_PER_CLOCK_READ === 0 && pastBudget()) this.readFrom = `${key}\0`;
      return this.readFrom === undefined;
    });
    return this.readFrom === undefined;
  }

  get size(): number {
    return this.table.ids.size;
  }

  find(id: LeaseId): Lease | undefined {
    const row = this.table.ids.find(id);
    return row === 0 ? undefined : new Lease(this.table, row);
  }

  exists(id: LeaseId): boolean {
    return this.table.ids.find(id) !== 0;
  }

  /** Every lease ID, with its expiry at the same index. */
  all(): { readonly ids: BigInt64Array; readonly expiriesUs: Float64Array } {
    const ids = new BigInt64Array(this.size);
    const expiriesUs = new Float64Array(this.size);
    for (let row = 1, count = 0; count < ids.length; row++) {
      ids[count] = this.table.ids.idAt(row);
      if (ids[count] !== NO_LEASE) expiriesUs[count++] = this.expiryAt(row);
    }
    return { ids, expiriesUs };
  }

  // -------------------------------------------------------------------------- committed entries

  grant(id: LeaseId, askedSeconds: number, nowUs: number): Lease | EtcdError {
    if (id === NO_LEASE) return Errors.leaseNotFound;
    if (askedSeconds > LEASE_TTL_SECONDS_MAX) return Errors.leaseTTLTooLarge;
    if (this.exists(id)) return Errors.leaseExist;
    const row = this.table.add(id, Math.max(askedSeconds, this.options.ttlSecondsMin), 0);
    const lease = new Lease(this.table, row);
    this.persist(row);
    this.options.metrics.granted.value += 1;
    this.options.metrics.seconds.observe(lease.ttlSeconds);
    if (this.primary !== undefined) this.live(row, nowUs + lease.ttlSeconds * SECOND_US, nowUs);
    return lease;
  }

  /** The lease is revoked, and its keys are deleted: in the same transaction of the backend. */
  remove(lease: Lease): void {
    assert(lease.keysCount === 0, 'keys must be deleted before their lease is revoked');
    const { row } = lease;
    this.table.ids.remove(row);
    this.options.metrics.revoked.value += 1;
    this.options.backend.delete('lease', recordKey(lease.id));
    this.expiries.remove(row);
    this.checkpoints.remove(row);
  }

  /** What is left of the lease for the next leader; 0: all of it. */
  checkpoint(id: LeaseId, remainingSeconds: number, nowUs: number): void {
    const row = this.table.ids.find(id);
    if (row === 0) return;
    this.table.setRemaining(row, remainingSeconds);
    if (this.options.persistsCheckpoints()) this.persist(row);
    if (this.primary !== undefined) this.planCheckpoint(row, nowUs);
  }

  private persist(row: number): void {
    const id = this.table.ids.idAt(row);
    const ttl = this.table.ttlSeconds.get(row);
    const remainingTtl = this.table.remainingSeconds.get(row);
    const record = encodeLease({ id, ttl, remainingTtl }, this.records);
    this.options.backend.put('lease', recordKey(id), record);
  }

  // ------------------------------------------------------------------------------- the primary

  get isPrimary(): boolean {
    return this.primary !== undefined;
  }

  /**
   * From now on this member decides about the end of leases. Every lease begins anew, with
   * `graceUs` on top for its holder to find the new leader. `continuePromotion` goes through them.
   */
  promote(nowUs: number, graceUs: number): void {
    this.demote();
    const isCrowded = this.table.ids.size >= LEASE_SPREAD_MIN;
    this.primary = {
      sinceUs: nowUs,
      graceUs,
      nextRow: 1,
      spread: isCrowded ? new ExpirySpread(LEASE_EXPIRIES_PER_SECOND) : undefined,
    };
  }

  /** In slices, as there may be millions of leases; true: all have their ends. */
  continuePromotion(pastBudget: () => boolean): boolean {
    const primary = this.primary;
    const { ids } = this.table;
    while (primary !== undefined && primary.nextRow < ids.end) {
      const row = primary.nextRow++;
      if (ids.idAt(row) !== NO_LEASE) this.begin(row);
      if (row % LEASES_PER_CLOCK_READ === 0 && pastBudget()) return false;
    }
    return true;
  }

  /** Another member decides now, or nobody: until somebody is promoted no lease ends. */
  demote(): void {
    if (this.primary === undefined) return;
    this.primary = undefined;
    this.expiries = new DueHeap();
    this.checkpoints = new DueHeap();
  }

  /** For tests of applications: every lease that is still alive ends `byUs` sooner. */
  age({ nowUs, byUs }: Record<'nowUs' | 'byUs', number>): void {
    const { ids } = this.table;
    for (let row = 1; row < ids.end; row++)
      if (ids.idAt(row) !== NO_LEASE && this.expiryAt(row) > nowUs)
        this.expireAt(row, this.expiryAt(row) - byUs);
  }

  /** When the lease ends, as this primary decides. */
  expiryUs(lease: Lease): number {
    return this.expiryAt(lease.row);
  }

  private expiryAt(row: number): number {
    if (row === 0 || this.primary === undefined) return Number.POSITIVE_INFINITY;
    // Asked for before its turn in the promotion.
    this.begin(row);
    return this.table.expiryUs.get(row);
  }

  /** Its whole time from now on. */
  renew(lease: Lease, nowUs: number): void {
    const { row } = lease;
    assert(this.expiryAt(row) > nowUs, 'an expired lease is not renewed');
    assert(
      this.table.logged.get(row) === Logged.whole,
      'a checkpoint must be cleared before renewal',
    );
    assert(this.expiries.has(row), 'the primary lessor must know the expiry of each lease');
    this.options.metrics.renewed.value += 1;
    this.expireAt(row, nowUs + lease.ttlSeconds * SECOND_US);
  }

  /** Leases to revoke, at most `max`. Those that are still there after `retryUs` come again. */
  takeExpired(nowUs: number, options: { readonly max: number; readonly retryUs: number }): Lease[] {
    const expired: Lease[] = [];
    while (expired.length < options.max) {
      const row = this.expiries.firstDue(nowUs);
      if (row === 0) break;
      expired.push(new Lease(this.table, row));
      this.expiries.set(row, nowUs + options.retryUs);
    }
    return expired;
  }

  /** Leases whose remaining time should be written down now, at most `max`. */
  takeCheckpoints(nowUs: number, max: number): { id: LeaseId; remainingTtl: number }[] {
    const due: { id: LeaseId; remainingTtl: number }[] = [];
    while (due.length < max) {
      const row = this.checkpoints.firstDue(nowUs);
      if (row === 0) break;
      const lease = new Lease(this.table, row);
      this.checkpoints.remove(row);
      const remainingTtl = Math.ceil((this.expiryAt(row) - nowUs) / SECOND_US);
      if (remainingTtl <= 0) continue;
      // Renewed a moment ago, or about to be: what is left now would be too little soon.
      if (remainingTtl >= lease.ttlSeconds || lease.logged === Logged.restoring) {
        this.planCheckpoint(row, nowUs);
        continue;
      }
      lease.logged = Logged.part;
      due.push({ id: lease.id, remainingTtl });
    }
    return due;
  }

  private begin(row: number): void {
    const primary = this.primary;
    if (primary === undefined || this.expiries.has(row)) return;
    const expiryUs = primary.sinceUs + primary.graceUs + this.table.lifetimeUs(row);
    const placedUs = primary.spread?.place(expiryUs) ?? expiryUs;
    this.live(row, placedUs, primary.sinceUs);
  }

  private live(row: number, expiryUs: number, nowUs: number): void {
    this.expireAt(row, expiryUs);
    this.planCheckpoint(row, nowUs);
  }

  private planCheckpoint(row: number, nowUs: number): void {
    const intervalUs = this.options.checkpointIntervalUs;
    if (intervalUs === undefined || this.table.lifetimeUs(row) <= intervalUs) return;
    this.checkpoints.set(row, nowUs + intervalUs);
  }

  private expireAt(row: number, expiryUs: number): void {
    this.table.expiryUs.set(row, expiryUs);
    this.expiries.set(row, expiryUs);
  }
}

/** Eight bytes, big-endian. */
export function recordKey(id: LeaseId): string {
  const high = Number(BigInt.asUintN(32, id >> 32n));
  const low = Number(BigInt.asUintN(32, id));
  return halfKey(high) + halfKey(low);
}

function halfKey(half: number): string {
  const { fromCharCode } = String;
  return fromCharCode(half >>> 24, (half >>> 16) & 0xff, (half >>> 8) & 0xff, half & 0xff);
}
