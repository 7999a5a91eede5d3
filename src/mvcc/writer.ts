// One write transaction: changes of one new revision, (main, 0), (main, 1), … in the order they
// come.
//
// Index, backend and leases change at once; the revision is published when all is done, so readers,
// who read at published revisions, see nothing of it before. There is no rollback: whatever may
// refuse a write is asked before its first change. No change, no new revision. Source: etcd
// server/storage/mvcc/kvstore_txn.go.

import { assert } from '../base/assert.js';
import type { LeaseId, Revision } from '../base/units.js';
import type { Change } from './answers.js';
import { type HistoryObserver, type HistorySizes, historyBytesOf } from './history-sizes.js';
import type { KeyId } from './index/key-index.js';
import { encodeKeyValue, encodeTombstone } from './key-value.js';
import type { StoreCalls } from './metrics.js';
import { type RecordSource, readRecord } from './record-source.js';
import { CHANGES_ON_HEAP_MAX } from '../base/limits.js';

export class Writer implements StoreCalls {
  /** The revision that the changes get. */
  readonly main: Revision;
  readonly changes: Change[] = [];
  /** Includes those that `changes` omits. */
  private changesCount = 0;
  ranges = 0;
  puts = 0;
  deletes = 0;
  putBytes = 0;

  private readonly source: RecordSource;
  private readonly sizes: HistorySizes | undefined;
  private readonly observer: HistoryObserver | undefined;

  constructor(
    source: RecordSource,
    current: Revision,
    sizes?: HistorySizes,
    observer?: HistoryObserver,
  ) {
    this.observer = observer;
    this.sizes = sizes;
    this.source = source;
    this.main = current + 1;
  }

  /** The state that the next operation reads: the new revision once something was written. */
  revision(): Revision {
    return this.changes.length > 0 ? this.main : this.main - 1;
  }

  /** The stored record of a key as it is now; valid this turn only. */
  record(key: string): Uint8Array | undefined {
    const index = this.source.index;
    const id = index.find(key);
    if (id === 0 || !index.get(id, this.main)) return undefined;
    return readRecord(this.source, id);
  }

  /** HOT: mvcc.put */
  put(key: string, value: Uint8Array, lease: LeaseId): void {
    const index = this.source.index;
    const main = this.main;
    this.puts++;
    this.putBytes += key.length + value.length;
    const sub = this.changesCount++;
    const id = index.put(index.find(key), main, sub);
    this.source.values.drop(id);
    const created = index.foundCreated;
    const version = index.foundVersion;
    const numbers = { created, main, version };
    const bytes = encodeKeyValue(key, numbers, value, lease, this.source.records);
    this.source.backend.putRevision(main, sub, false, bytes);
    this.measure(key, bytes, version > 1 ? historyBytesOf(index.storedBytes(id, main), 0) : 0);
    index.setStoredBytes(id, bytes.length);
    if (sub < CHANGES_ON_HEAP_MAX)
      this.changes.push({ key, tombstone: false, createRevision: created, version, bytes });
    index.leased.set(id, lease);
  }

  /** Deletes a live key. */
  delete(id: KeyId): void {
    const index = this.source.index;
    const sub = this.changesCount++;
    const isLive = index.get(id, this.main);
    assert(isLive, 'only a live key is deleted');
    const key = index.key(id);
    const createRevision = index.foundCreated;
    index.tombstone(id, this.main, sub);
    this.source.values.drop(id);
    const bytes = encodeTombstone(key, this.source.records);
    this.source.backend.putRevision(this.main, sub, true, bytes);
    this.measure(key, bytes, historyBytesOf(index.storedBytes(id, this.main), bytes.length));
    if (sub < CHANGES_ON_HEAP_MAX)
      this.changes.push({ key, tombstone: true, createRevision, version: 0, bytes });
    index.leased.set(id, 0n);
  }

  private measure(key: string, record: Uint8Array, historyBytes: number): void {
    this.sizes?.add(this.main, record.length, historyBytes);
    if (historyBytes > 0) this.observer?.onHistory(key, this.main, historyBytes);
  }
}
