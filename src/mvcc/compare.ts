// A comparison of a transaction: holds if every live key of its range satisfies it.
//
// No key in the range: a comparison of the value fails, any other compares with zero. A missing or
// mismatched operand is zero or empty; an unknown result holds, an unknown target is "equal"
// (etcd: etcdserver/txn/txn.go, applyCompare and compareKV).

import type { LeaseId, Revision } from '../base/units.js';
import { type Compare, CompareResult, CompareTarget } from '../wire/gen/etcdserverpb.js';
import { EMPTY_BYTES } from '../base/bytes.js';
import type { KeyId } from './index/key-index.js';
import { KeyWalk, keyEndOf, WALK_END, WALK_PAUSED } from './index/key-walk.js';
import { compareBytes } from './range.js';
import { type RecordSource, readRecord } from './record-source.js';
import { type Slice, VISITS_PER_VALUE } from './work.js';

/** One key's numbers, as far as a comparison may ask for them. */
interface Compared {
  readonly version: number;
  readonly created: Revision;
  readonly main: Revision;
}

const NOTHING: Compared = { version: 0, created: 0, main: 0 };

export class CompareWork {
  /** Meaningful once `run` has returned true. */
  holds = true;

  private readonly source: RecordSource;
  private readonly compare: Compare;
  private readonly walk: KeyWalk;
  /** Whether the stored record is needed, or the index tells all. */
  private readonly readsRecord: boolean;
  /** Size of the record that was read last. */
  private readBytes = 0;

  constructor(source: RecordSource, compare: Compare, revision: Revision) {
    this.source = source;
    this.compare = compare;
    this.walk = new KeyWalk(source.index, compare.key, keyEndOf(compare.rangeEnd), revision);
    const { target } = compare;
    this.readsRecord = target === CompareTarget.value || target === CompareTarget.lease;
  }

  /** True when decided; false: go on in a later slice. */
  run(slice: Slice): boolean {
    for (;;) {
      const id = this.walk.next(slice);
      if (id === WALK_PAUSED) return false;
      if (id === WALK_END) {
        if (this.walk.counted === 0) this.holds = this.holdsForNoKey();
        return true;
      }
      if (!this.holdsForFound(id)) {
        this.holds = false;
        return true;
      }
      if (slice.isOverWith(this.readsRecord ? VISITS_PER_VALUE : 1, this.readBytes)) {
        this.walk.pause();
        return false;
      }
    }
  }

  private holdsForNoKey(): boolean {
    const { compare } = this;
    if (compare.target === CompareTarget.value) return false;
    if (compare.target === CompareTarget.lease) return this.accepts(this.leaseOrder(0n));
    return this.accepts(this.numberOrder(NOTHING));
  }

  /** For the key that the walk has just found. */
  private holdsForFound(id: KeyId): boolean {
    const { index, fields } = this.source;
    if (!this.readsRecord) {
      const { foundVersion: version, foundCreated: created, foundMain: main } = index;
      return this.accepts(this.numberOrder({ version, created, main }));
    }
    const record = readRecord(this.source, id);
    this.readBytes = record.length;
    fields.parse(record);
    if (this.compare.target === CompareTarget.lease) {
      return this.accepts(this.leaseOrder(fields.lease));
    }
    const value = record.subarray(fields.valueAt, fields.valueAt + fields.valueLength);
    return this.accepts(compareBytes(value, this.compare.value ?? EMPTY_BYTES));
  }

  private leaseOrder(lease: LeaseId): number {
    const operand = this.compare.lease ?? 0n;
    return lease < operand ? -1 : lease > operand ? 1 : 0;
  }

  private numberOrder(compared: Compared): number {
    const { compare } = this;
    if (compare.target === CompareTarget.version) {
      return compared.version - (compare.version ?? 0);
    }
    if (compare.target === CompareTarget.create) {
      return compared.created - (compare.createRevision ?? 0);
    }
    if (compare.target === CompareTarget.mod) return compared.main - (compare.modRevision ?? 0);
    return 0;
  }

  private accepts(order: number): boolean {
    switch (this.compare.result) {
      case CompareResult.equal:
        return order === 0;
      case CompareResult.notEqual:
        return order !== 0;
      case CompareResult.greater:
        return order > 0;
      case CompareResult.less:
        return order < 0;
      default:
        return true;
    }
  }
}
