// The leases of a member as rows outside the JavaScript heap, and the handle through which other
// modules see one. A database within the default quota can hold over 20 million leases.

import { Column } from '../base/column.js';
import { IdTable } from '../base/id-table.js';
import type { LeaseId } from '../base/units.js';

export const SECOND_US = 1_000_000;

/**
 * How much of a lease's TTL the next leader would find: all of it; a part, according to a checkpoint
 * that is committed or in flight; or all of it soon, because a renewal is clearing the checkpoint.
 */
export const Logged = { whole: 0, part: 1, restoring: 2 } as const;

/** The key index, as far as leases need it. */
export interface AttachedKeys {
  count(id: LeaseId): number;
  names(id: LeaseId): Iterable<string>;
}

export class LeaseTable {
  readonly ids: IdTable;
  readonly keys: AttachedKeys;
  readonly ttlSeconds = new Column(Float64Array);
  /** From the last checkpoint; 0 means the whole TTL. */
  readonly remainingSeconds = new Column(Float64Array);
  readonly logged = new Column();
  /** On the monotonic clock. Meaningful only once the primary lessor has scheduled the lease. */
  readonly expiryUs = new Column(Float64Array);

  constructor(keys: AttachedKeys, hashSeed: number) {
    this.ids = new IdTable(hashSeed);
    this.keys = keys;
  }

  add(id: LeaseId, ttlSeconds: number, remainingSeconds: number): number {
    const row = this.ids.add(id);
    this.ttlSeconds.set(row, ttlSeconds);
    this.setRemaining(row, remainingSeconds);
    return row;
  }

  setRemaining(row: number, seconds: number): void {
    this.remainingSeconds.set(row, seconds);
    this.logged.set(row, seconds > 0 ? Logged.part : Logged.whole);
  }

  /** The lifetime that a new leader gives the lease. */
  lifetimeUs(row: number): number {
    const remaining = this.remainingSeconds.get(row);
    return (remaining > 0 ? remaining : this.ttlSeconds.get(row)) * SECOND_US;
  }
}

/** A handle stays safe to use after the lease is revoked and its row reused. */
export class Lease {
  readonly id: LeaseId;
  /** As granted. */
  readonly ttlSeconds: number;
  private readonly table: LeaseTable;

  constructor(table: LeaseTable, row: number) {
    this.table = table;
    this.id = table.ids.idAt(row);
    this.ttlSeconds = table.ttlSeconds.get(row);
  }

  /** 0 once the lease is revoked. No lease uses that row. */
  get row(): number {
    return this.table.ids.find(this.id);
  }

  get logged(): number {
    return this.table.logged.get(this.row);
  }

  set logged(state: number) {
    this.table.logged.set(this.row, state);
  }

  get keysCount(): number {
    return this.table.keys.count(this.id);
  }

  keys(): Iterable<string> {
    return this.table.keys.names(this.id);
  }

  /** Truncated to whole seconds; negative while the revocation is in flight. */
  secondsLeft(nowUs: number): number {
    return Math.trunc((this.table.expiryUs.get(this.row) - nowUs) / SECOND_US);
  }
}
