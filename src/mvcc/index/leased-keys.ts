// Which live keys are attached to which lease, outside the JavaScript heap.
//
// The keys of a lease form a circular, doubly linked list of index records in order of attachment,
// at 12 bytes per key. A lease has a row here only while it has keys. On disk the attachment is a
// field of the key's record, from which a restore rebuilds this table.

import { Column } from '../../base/column.js';
import { IdTable } from '../../base/id-table.js';
import type { LeaseId } from '../../base/units.js';

/** For fewer keys it is cheap enough to compute the bounds each time. */
const CACHED_BOUNDS_KEYS_MIN = 64;

/** Each set costs a lookup for every key that is attached or detached. */
const COUNTED_SETS_MAX = 64;

/** Immutable. */
interface KeySet {
  covers(key: string, rangeEnd: ''): boolean;
}

interface OutsideCounts {
  readonly version: number;
  readonly bySet: Map<KeySet, number>;
}

interface Bounds {
  lowest: string;
  highest: string;
}

export class LeasedKeys {
  private readonly nameOf: (key: number) => string;
  private readonly leases: IdTable;
  // By row of `leases`.
  private readonly first = new Column();
  private readonly counts = new Column();
  /** Computed on demand. Detaching a key does not narrow them. */
  private readonly bounds = new Map<number, Bounds>();
  /** Computed on demand, and then kept exact. */
  private readonly outside = new Map<number, OutsideCounts>();
  // By record number of the key.
  private readonly rows = new Column();
  private readonly next = new Column();
  private readonly previous = new Column();

  constructor(seed: number, nameOf: (key: number) => string) {
    this.leases = new IdTable(seed);
    this.nameOf = nameOf;
  }

  /** HOT: mvcc.put. Moves a key to `lease`; 0n detaches it. */
  set(key: number, lease: LeaseId): void {
    const current = this.rows.get(key);
    if (current !== 0) {
      if (this.leases.idAt(current) === lease) return;
      this.detach(key, current);
    }
    if (lease !== 0n) this.attach(key, this.leases.find(lease) || this.leases.add(lease));
  }

  leaseOf(key: number): LeaseId {
    const row = this.rows.get(key);
    return row === 0 ? 0n : this.leases.idAt(row);
  }

  count(lease: LeaseId): number {
    return this.counts.get(this.leases.find(lease));
  }

  /** The record numbers of a lease's keys. */
  keys(lease: LeaseId): Uint32Array {
    const row = this.leases.find(lease);
    const keys = new Uint32Array(this.counts.get(row));
    for (let i = 0, key = this.first.get(row); i < keys.length; i++, key = this.next.get(key)) {
      keys[i] = key;
    }
    return keys;
  }

  /** Decodes the keys one at a time. Valid until the next write, or while this revision is pinned. */
  names(lease: LeaseId): Iterable<string> {
    const { nameOf } = this;
    const keys = this.keys(lease);
    return {
      *[Symbol.iterator](): Iterator<string> {
        for (const key of keys) yield nameOf(key);
      },
    };
  }

  /** A range that contains every key of a lease, which must have at least one. */
  range(lease: LeaseId): { readonly key: string; readonly rangeEnd: string } {
    const row = this.leases.find(lease);
    let bounds = this.bounds.get(row);
    if (bounds === undefined) {
      bounds = { lowest: this.nameOf(this.first.get(row)), highest: '' };
      for (const name of this.names(lease)) widen(bounds, name);
      if (this.counts.get(row) >= CACHED_BOUNDS_KEYS_MIN) this.bounds.set(row, bounds);
    }
    return { key: bounds.lowest, rangeEnd: `${bounds.highest}\0` };
  }

  /** How many keys of a lease `set` lacks. A new `version` discards the counts for earlier sets. */
  countOutside(lease: LeaseId, set: KeySet, version: number): number {
    const row = this.leases.find(lease);
    const known = this.outside.get(row);
    const bySet = known?.version === version ? known.bySet : new Map<KeySet, number>();
    let count = bySet.get(set);
    if (count !== undefined) return count;
    count = 0;
    for (const name of this.names(lease)) if (!set.covers(name, '')) count++;
    if (this.counts.get(row) < CACHED_BOUNDS_KEYS_MIN) return count;
    const [oldest] = bySet.keys();
    if (bySet.size === COUNTED_SETS_MAX) bySet.delete(oldest);
    this.outside.set(row, { version, bySet: bySet.set(set, count) });
    return count;
  }

  /** The leases that have keys. Keys may be detached during the iteration. */
  *leaseIds(): IterableIterator<LeaseId> {
    for (let row = 1; row < this.leases.end; row++) {
      if (this.counts.get(row) > 0) yield this.leases.idAt(row);
    }
  }

  private attach(key: number, row: number): void {
    const count = this.counts.get(row);
    if (count === 0) this.first.set(row, key);
    else this.join(this.previous.get(this.first.get(row)), key);
    this.join(key, this.first.get(row));
    this.counts.set(row, count + 1);
    this.rows.set(key, row);
    const bounds = this.bounds.get(row);
    if (bounds !== undefined) widen(bounds, this.nameOf(key));
    this.adjustOutside(key, row, 1);
  }

  private detach(key: number, row: number): void {
    const count = this.counts.get(row) - 1;
    const following = this.next.get(key);
    this.join(this.previous.get(key), following);
    if (this.first.get(row) === key) this.first.set(row, following);
    this.counts.set(row, count);
    this.rows.set(key, 0);
    this.adjustOutside(key, row, -1);
    if (count > 0) return;
    this.outside.delete(row);
    this.bounds.delete(row);
    this.leases.remove(row);
  }

  private adjustOutside(key: number, row: number, change: 1 | -1): void {
    const bySet = this.outside.get(row)?.bySet;
    if (bySet === undefined) return;
    const name = this.nameOf(key);
    for (const [set, count] of bySet) if (!set.covers(name, '')) bySet.set(set, count + change);
  }

  private join(before: number, after: number): void {
    this.next.set(before, after);
    this.previous.set(after, before);
  }
}

function widen(bounds: Bounds, name: string): void {
  if (name < bounds.lowest) bounds.lowest = name;
  if (name > bounds.highest) bounds.highest = name;
}
