// Restoring the index from the file: every record of bucket `key`, in revision order, once.
//
// It needs nothing but the records, so that the one pass over the file that boot makes anyway can
// fill it before there is a store. The index is filled as the records come (the tree at the end, in
// one go), the newest revision is noted, and which key hangs on which lease. What `meta` says about
// compactions is the store's to read. Source: etcd server/storage/mvcc/kvstore.go, restore.

import { assert } from '../base/assert.js';
import { readU64BigEndian } from '../base/bytes.js';
import { MVCC_CHANGES_MAX, RECORD_COST_BYTES } from '../base/limits.js';
import type { Logger } from '../base/log.js';
import type { LeaseId, Revision } from '../base/units.js';
import { isRevision, TOMBSTONE_BYTES } from '../storage/revision-key.js';
import { DamagedRecord } from './damaged-record.js';
import { KeyIndex } from './index/key-index.js';
import type { IndexComparison } from './index-comparison.js';
import { KeyValueFields } from './key-value.js';
import type { LeasePort } from './ports.js';

const LEASES_PER_CLOCK_READ = 64;

export class Restore {
  /** Main revision of the last record; 1 if there was none. */
  newestMain: Revision = 1;
  /** The same without the empty records that raise the revision; 0 if there was none. */
  newestChangeMain: Revision = 0;
  readonly hashSeed: number;
  readonly index: KeyIndex;
  readonly fields = new KeyValueFields();
  /**
   * The newest revision that must have had records and has none. Up to the compact revision that
   * is as it should be; above it something was lost. 0: there is none.
   */
  newestMissing: Revision = 0;
  /** The bytes of the records that were added, plus RECORD_COST_BYTES for each. */
  costBytes = 0;
  private readonly isIndexed: boolean;
  /** Receives each record that has a key. */
  comparison: IndexComparison | undefined;
  private resumedAfter: Revision = 0;
  private lastMain = 1;
  private lastSub = -1;
  private unchecked: Iterator<LeaseId> | undefined;

  /** `hashSeed` spreads the keys over the hash; any number. Unless `isIndexed`, records are only checked. */
  constructor(hashSeed: number, { isIndexed } = { isIndexed: true }) {
    this.isIndexed = isIndexed;
    this.hashSeed = hashSeed;
    this.index = new KeyIndex(hashSeed);
    this.index.beginRestore();
  }

  /** The index was loaded from a checkpoint: records up to `revision` are skipped. */
  resumeAfter(revision: Revision): void {
    this.resumedAfter = revision;
    this.lastMain = revision;
    this.newestMain = revision;
  }

  /**
   * HOT: bench/micro/mvcc restore. The next element of the bucket as it lies in a page; `bytes` is
   * only looked at during the call. Throws DamagedRecord.
   */
  addElement(
    bytes: Uint8Array,
    keyAt: number,
    keyBytes: number,
    valueAt: number,
    valueBytes: number,
  ): void {
    if (!isRevision(bytes, keyAt, keyBytes)) {
      throw new DamagedRecord('a key in bucket key is not a valid revision');
    }
    const main = readU64BigEndian(bytes, keyAt);
    if (this.resumedAfter > 0 && main <= this.resumedAfter) return;
    const sub = readU64BigEndian(bytes, keyAt + 9);
    const isTombstone = keyBytes === TOMBSTONE_BYTES;
    this.add({ main, sub, isTombstone }, bytes, valueAt, valueAt + valueBytes);
  }

  /** The same with the revision already read. The record is only looked at during the call. */
  addRevision(main: Revision, sub: number, isTombstone: boolean, record: Uint8Array): void {
    this.add({ main, sub, isTombstone }, record, 0, record.length);
  }

  /** The record lies at [start, end) of `bytes`: a view of it each time was much to collect. */
  private add(
    { main, sub, isTombstone }: { main: Revision; sub: number; isTombstone: boolean },
    bytes: Uint8Array,
    start: number,
    end: number,
  ): void {
    if (main < this.lastMain || (main === this.lastMain && sub <= this.lastSub)) {
      throw new DamagedRecord('revisions in bucket key are not in ascending order');
    }
    this.noteGap(main, sub);
    this.lastMain = main;
    this.lastSub = sub;
    this.newestMain = main;
    const { index, fields } = this;
    if (start === end && !isTombstone) {
      index.raise(main);
      return;
    }
    fields.parse(bytes, start, end);
    if (sub > MVCC_CHANGES_MAX || !isPlausible(fields, main, isTombstone)) {
      throw new DamagedRecord(`the record of revision ${main}.${sub} is inconsistent`);
    }
    this.newestChangeMain = main;
    this.comparison?.addRecord({ main, sub }, bytes, fields, end - start);
    if (!this.isIndexed) return;
    this.costBytes += end - start + RECORD_COST_BYTES;
    const id = index.restore(bytes, fields.keyAt, fields.keyLength, {
      main,
      sub,
      isTombstone,
      created: isTombstone ? 0 : fields.created,
      version: isTombstone ? 1 : fields.version,
    });
    index.setStoredBytes(id, end - start);
    index.leased.set(id, isTombstone ? 0n : fields.lease);
  }

  /**
   * After the last record: the work that needs all of them (half a second for a million keys).
   * False: past the budget, to be called again. Whoever has no other work may leave it to the
   * store.
   */
  finishSome(pastBudget: () => boolean): boolean {
    return this.index.finishRestore(pastBudget);
  }

  /** The rest of it at once. */
  finish(): void {
    const isDone = this.finishSome(() => false);
    assert(isDone, 'without a budget the work ends');
  }

  /**
   * Completes the attachments once all leases are loaded: a key whose lease does not exist is
   * detached. Returns false when the time budget is spent; call it again.
   */
  attachSome(leases: LeasePort, log: Logger, pastBudget: () => boolean): boolean {
    const { leased } = this.index;
    this.unchecked ??= leased.leaseIds();
    let checkedCount = 0;
    for (let next = this.unchecked.next(); next.done !== true; next = this.unchecked.next()) {
      const lease = next.value;
      if (!leases.exists(lease)) {
        for (const key of leased.keys(lease)) {
          leased.set(key, 0n);
          // The record still names the lease, so its translated size cannot come from the index.
          this.index.setStoredBytes(key, 0);
        }
        const id = BigInt.asUintN(64, lease).toString(16).padStart(16, '0');
        log.error('failed to attach a lease', { 'lease-id': id, error: 'lease not found' });
      }
      if (++checkedCount % LEASES_PER_CLOCK_READ === 0 && pastBudget()) return false;
    }
    return true;
  }

  /** The first change of all is at revision 2; those of one revision count from 0. */
  private noteGap(main: Revision, sub: number): void {
    if (sub !== (main === this.lastMain ? this.lastSub + 1 : 0)) this.newestMissing = main;
    else if (main > this.lastMain + 1) this.newestMissing = main - 1;
  }
}

/**
 * A record says more than once what it is; where that differs, a bit has changed on the disk. The
 * file has no checksum that would tell.
 */
export function isPlausible(fields: KeyValueFields, main: Revision, isTombstone: boolean): boolean {
  const { created, version } = fields;
  if (!fields.isCanonical || fields.keyLength === 0) return false;
  if (isTombstone) return fields.main === 0 && created === 0 && version === 0;
  if (fields.main !== main || version === 0) return false;
  return version === 1 ? created === main : created > 0 && created <= main;
}
