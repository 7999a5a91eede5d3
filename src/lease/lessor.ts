// Leases: who lives how long, and which keys hang on whom.
//
// Lease records lie in the bucket `lease` (8-byte big-endian id → leasepb.Lease); which keys hang
// on a lease is nowhere on disk but in each key's own record, and is rebuilt from there at boot. A
// key hangs on at most one lease.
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
import { ShardedMap, spreadOfId, spreadOfName } from '../base/sharded-map.js';
import type { LeaseId } from '../base/units.js';
import type { Backend } from '../storage/backend/backend.js';
import { decodeLease, encodeLease } from '../wire/gen/leasepb.js';
import { DueHeap, type DueItem } from './due-heap.js';
import { ExpirySpread } from './expiry-spread.js';
import type { LeaseMetrics } from './metrics.js';

/** A lease without a lease id: what a key without a lease has. */
const NO_LEASE: LeaseId = 0n;
const SECOND_US = 1_000_000;
const LEASES_PER_CLOCK_READ = 64;

interface AttachedKeys {
  readonly names: Set<string>;
  /** None lies outside; a key that is gone does not bring them closer. */
  lowest: string;
  highest: string;
}

export class Lease {
  readonly id: LeaseId;
  /** As granted. */
  readonly ttlSeconds: number;
  /** What a checkpoint left of it; 0: the whole time counts. */
  remainingSeconds: number;
  /** Made with the first key: there may be millions of leases. */
  private attached: AttachedKeys | undefined = undefined;
  /** End of its life on the monotonic clock; Infinity while this member does not decide it. */
  expiryUs = Number.POSITIVE_INFINITY;
  /** When the lessor lists it as expired, the first time or again. */
  listing: DueItem<Lease> | undefined = undefined;
  /** When what is left of it should go into the log. */
  checkpointing: DueItem<Lease> | undefined = undefined;
  /**
   * What a next leader would find of its time: all; a part, as a checkpoint says that is in the log
   * or on its way there; or soon all again, because a renewal is taking the checkpoint back.
   */
  logged: 'whole' | 'part' | 'restoring';

  constructor(id: LeaseId, ttlSeconds: number, remainingSeconds: number) {
    this.id = id;
    this.ttlSeconds = ttlSeconds;
    this.remainingSeconds = remainingSeconds;
    this.logged = remainingSeconds > 0 ? 'part' : 'whole';
  }

  get keysCount(): number {
    return this.attached?.names.size ?? 0;
  }

  /** The keys that hang on it, in no order. */
  keys(): string[] {
    return [...this.attachedKeys()];
  }

  /** The same without a copy, for who looks at them in this turn. */
  attachedKeys(): Iterable<string> {
    return this.attached?.names ?? [];
  }

  /** A range that holds them all, and others. */
  keysRange(): { readonly key: string; readonly rangeEnd: string } {
    const { lowest, highest } = this.attached ?? { lowest: '', highest: '' };
    return { key: lowest, rangeEnd: `${highest}\0` };
  }

  /** Cut to whole seconds, as this member decides; negative while its revocation is on its way. */
  secondsLeft(nowUs: number): number {
    return Math.trunc((this.expiryUs - nowUs) / SECOND_US);
  }

  /** For the lessor alone, which knows the lease of each key. */
  attach(key: string): void {
    this.attached ??= { names: new Set(), lowest: key, highest: key };
    const { attached } = this;
    attached.names.add(key);
    if (key < attached.lowest) attached.lowest = key;
    if (key > attached.highest) attached.highest = key;
  }

  detach(key: string): void {
    this.attached?.names.delete(key);
  }
}

export interface LessorOptions {
  readonly metrics: LeaseMetrics;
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
  /** Leases of the time before that have no end yet; undefined: all have. */
  waiting: Iterator<Lease> | undefined;
  readonly spread: ExpirySpread | undefined;
}

export class Lessor {
  private readonly options: LessorOptions;
  private readonly leases = new ShardedMap<LeaseId, Lease>(spreadOfId);
  private readonly leaseOfKey = new ShardedMap<string, Lease>(spreadOfName);
  private expiries = new DueHeap<Lease>();
  private checkpoints = new DueHeap<Lease>();
  private primary: Primary | undefined;
  private readonly records = new Arena();
  /** Records of the backend from here on are not read yet; undefined: all are. */
  private readFrom: string | undefined = '';

  constructor(options: LessorOptions) {
    this.options = options;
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
      this.leases.set(id, new Lease(id, Math.max(ttl, ttlSecondsMin), remainingTtl));
      if (++readCount % LEASES_PER_CLOCK_READ === 0 && pastBudget()) this.readFrom = `${key}\0`;
      return this.readFrom === undefined;
    });
    return this.readFrom === undefined;
  }

  get size(): number {
    return this.leases.size;
  }

  find(id: LeaseId): Lease | undefined {
    return this.leases.get(id);
  }

  all(): Lease[] {
    return [...this.leases.values()];
  }

  // ------------------------------------------------------------------------- keys of the store

  exists(id: LeaseId): boolean {
    return this.leases.has(id);
  }

  /** The lease that a key hangs on; 0n if none. */
  of(key: string): LeaseId {
    return this.leaseOfKey.get(key)?.id ?? NO_LEASE;
  }

  /** false: no such lease, and nothing changed. */
  attach(id: LeaseId, key: string): boolean {
    const lease = this.leases.get(id);
    if (lease === undefined) return false;
    lease.attach(key);
    this.leaseOfKey.set(key, lease);
    return true;
  }

  /** A key that hangs on another lease by now stays there. */
  detach(id: LeaseId, key: string): void {
    const lease = this.leases.get(id);
    assert(lease !== undefined, 'a key is detached from a lease that exists');
    lease.detach(key);
    if (this.leaseOfKey.get(key) === lease) this.leaseOfKey.delete(key);
  }

  // -------------------------------------------------------------------------- committed entries

  grant(id: LeaseId, askedSeconds: number, nowUs: number): Lease | EtcdError {
    if (id === NO_LEASE) return Errors.leaseNotFound;
    if (askedSeconds > LEASE_TTL_SECONDS_MAX) return Errors.leaseTTLTooLarge;
    if (this.leases.has(id)) return Errors.leaseExist;
    const lease = new Lease(id, Math.max(askedSeconds, this.options.ttlSecondsMin), 0);
    this.leases.set(id, lease);
    this.persist(lease);
    this.options.metrics.granted.value += 1;
    this.options.metrics.seconds.observe(lease.ttlSeconds);
    if (this.primary !== undefined) this.live(lease, nowUs + lease.ttlSeconds * SECOND_US, nowUs);
    return lease;
  }

  /** The lease is revoked, and its keys are deleted: in the same transaction of the backend. */
  remove(lease: Lease): void {
    assert(lease.keysCount === 0, 'keys must be deleted before their lease is revoked');
    this.leases.delete(lease.id);
    this.options.metrics.revoked.value += 1;
    this.options.backend.delete('lease', recordKey(lease.id));
    this.forget(lease);
  }

  /** What is left of the lease for the next leader; 0: all of it. */
  checkpoint(id: LeaseId, remainingSeconds: number, nowUs: number): void {
    const lease = this.leases.get(id);
    if (lease === undefined) return;
    lease.remainingSeconds = remainingSeconds;
    lease.logged = remainingSeconds > 0 ? 'part' : 'whole';
    if (this.options.persistsCheckpoints()) this.persist(lease);
    if (this.primary !== undefined) this.planCheckpoint(lease, nowUs);
  }

  private persist(lease: Lease): void {
    const { id, ttlSeconds: ttl, remainingSeconds: remainingTtl } = lease;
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
    const isCrowded = this.leases.size >= LEASE_SPREAD_MIN;
    this.primary = {
      sinceUs: nowUs,
      graceUs,
      waiting: this.leases.values(),
      spread: isCrowded ? new ExpirySpread(LEASE_EXPIRIES_PER_SECOND) : undefined,
    };
  }

  /** In slices, as there may be millions of leases; true: all have their ends. */
  continuePromotion(pastBudget: () => boolean): boolean {
    const primary = this.primary;
    for (let begun = 1; primary?.waiting !== undefined; begun++) {
      const next = primary.waiting.next();
      if (next.done === true) primary.waiting = undefined;
      else this.begin(next.value);
      if (begun % LEASES_PER_CLOCK_READ === 0 && pastBudget()) break;
    }
    return primary?.waiting === undefined;
  }

  /** Another member decides now, or nobody: until somebody is promoted no lease ends. */
  demote(): void {
    if (this.primary === undefined) return;
    this.primary = undefined;
    this.expiries = new DueHeap();
    this.checkpoints = new DueHeap();
    for (const lease of this.leases.values()) {
      lease.expiryUs = Number.POSITIVE_INFINITY;
      lease.listing = undefined;
      lease.checkpointing = undefined;
    }
  }

  /** When the lease ends, as this primary decides. */
  expiryUs(lease: Lease): number {
    // Asked for before its turn in the promotion.
    this.begin(lease);
    return lease.expiryUs;
  }

  /** Its whole time from now on. */
  renew(lease: Lease, nowUs: number): void {
    assert(this.expiryUs(lease) > nowUs, 'an expired lease is not renewed');
    assert(lease.logged === 'whole', 'a checkpoint must be cleared before renewal');
    assert(lease.listing !== undefined, 'the primary lessor must know the expiry of each lease');
    this.options.metrics.renewed.value += 1;
    lease.expiryUs = nowUs + lease.ttlSeconds * SECOND_US;
    this.expiries.move(lease.listing, lease.expiryUs);
  }

  /** Leases to revoke, at most `max`. Those that are still there after `retryUs` come again. */
  takeExpired(nowUs: number, options: { readonly max: number; readonly retryUs: number }): Lease[] {
    const expired: Lease[] = [];
    while (expired.length < options.max) {
      const first = this.expiries.first();
      if (first === undefined || first.dueUs > nowUs) break;
      expired.push(first.value);
      this.expiries.move(first, nowUs + options.retryUs);
    }
    return expired;
  }

  /** Leases whose remaining time should be written down now, at most `max`. */
  takeCheckpoints(nowUs: number, max: number): { id: LeaseId; remainingTtl: number }[] {
    const due: { id: LeaseId; remainingTtl: number }[] = [];
    while (due.length < max) {
      const first = this.checkpoints.first();
      if (first === undefined || first.dueUs > nowUs) break;
      const lease = first.value;
      this.checkpoints.remove(first);
      lease.checkpointing = undefined;
      const remainingTtl = Math.ceil((lease.expiryUs - nowUs) / SECOND_US);
      if (remainingTtl <= 0) continue;
      // Renewed a moment ago, or about to be: what is left now would be too little soon.
      if (remainingTtl >= lease.ttlSeconds || lease.logged === 'restoring') {
        this.planCheckpoint(lease, nowUs);
        continue;
      }
      lease.logged = 'part';
      due.push({ id: lease.id, remainingTtl });
    }
    return due;
  }

  private begin(lease: Lease): void {
    const primary = this.primary;
    if (primary === undefined || lease.listing !== undefined) return;
    const expiryUs = primary.sinceUs + primary.graceUs + secondsLeft(lease) * SECOND_US;
    this.live(lease, primary.spread?.place(expiryUs) ?? expiryUs, primary.sinceUs);
  }

  private live(lease: Lease, expiryUs: number, nowUs: number): void {
    lease.expiryUs = expiryUs;
    lease.listing = this.expiries.add(lease, expiryUs);
    this.planCheckpoint(lease, nowUs);
  }

  private planCheckpoint(lease: Lease, nowUs: number): void {
    const intervalUs = this.options.checkpointIntervalUs;
    if (intervalUs === undefined || secondsLeft(lease) * SECOND_US <= intervalUs) return;
    if (lease.checkpointing !== undefined) this.checkpoints.remove(lease.checkpointing);
    lease.checkpointing = this.checkpoints.add(lease, nowUs + intervalUs);
  }

  private forget(lease: Lease): void {
    if (lease.listing !== undefined) this.expiries.remove(lease.listing);
    if (lease.checkpointing !== undefined) this.checkpoints.remove(lease.checkpointing);
    lease.listing = undefined;
    lease.checkpointing = undefined;
  }
}

/** Eight bytes, big-endian. */
function recordKey(id: LeaseId): string {
  const high = Number(BigInt.asUintN(32, id >> 32n));
  const low = Number(BigInt.asUintN(32, id));
  return halfKey(high) + halfKey(low);
}

function halfKey(half: number): string {
  const { fromCharCode } = String;
  return fromCharCode(half >>> 24, (half >>> 16) & 0xff, (half >>> 8) & 0xff, half & 0xff);
}

function secondsLeft(lease: Lease): number {
  return lease.remainingSeconds > 0 ? lease.remainingSeconds : lease.ttlSeconds;
}
