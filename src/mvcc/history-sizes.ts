// How many bytes the current keys take, and how many a compaction to each revision would free.
//
// A record becomes history at the revision that replaces or deletes its key. The writer reports that as
// it happens. History that is older than this object is measured by a `HistoryScan`.

import { fail } from '../base/assert.js';
import type { Revision } from '../base/units.js';
import type { KeyIndex } from './index/key-index.js';
import { type RecordSource, readRecord } from './record-source.js';
import { type Progress, type Slice, VISITS_PER_VALUE, type Work } from './work.js';

/** What a leaf page stores beside a record: its element header and revision key. */
const RECORD_OVERHEAD_BYTES = 33;
const SCAN_CHANGES = 64;

/** The records that became history after the previous step, up to `revision`. */
export interface HistoryStep {
  readonly revision: Revision;
  readonly sizeBytes: number;
}

export interface HistoryObserver {
  /** The change of `key` at `revision` has made records of this size history. */
  onHistory(key: string, revision: Revision, sizeBytes: number): void;
}

export class HistorySizes implements HistoryObserver {
  liveBytes = 0;
  /** Whether the steps include the history that is older than this object. */
  isComplete = false;
  readonly stepBytes: number;
  private steps: HistoryStep[] = [];
  private openBytes = 0;

  constructor(stepBytes: number) {
    this.stepBytes = stepBytes;
  }

  addLiveKeys(index: KeyIndex): void {
    for (let id = 1; id < index.recordsEnd(); id++)
      if (index.isKey(id) && index.isLive(id))
        this.liveBytes += inPage(index.storedBytes(id, Infinity));
  }

  /** HOT: mvcc.put. */
  add(revision: Revision, recordBytes: number, historyBytes: number): void {
    this.liveBytes += inPage(recordBytes) - historyBytes;
    this.onHistory('', revision, historyBytes);
  }

  onHistory(_key: string, revision: Revision, sizeBytes: number): void {
    this.openBytes += sizeBytes;
    if (this.openBytes < this.stepBytes) return;
    // A compaction takes a revision as a whole.
    const last = this.steps.length - 1;
    if (last >= 0 && this.steps[last].revision === revision) {
      this.steps[last] = { revision, sizeBytes: this.steps[last].sizeBytes + this.openBytes };
    } else this.steps.push({ revision, sizeBytes: this.openBytes });
    this.openBytes = 0;
  }

  completeWith(older: HistorySizes): void {
    this.steps = older.steps.concat(this.steps);
    this.isComplete = true;
  }

  /** Oldest first. Forgets the others. */
  stepsAfter(compactRevision: Revision): readonly HistoryStep[] {
    if (this.steps[0]?.revision <= compactRevision)
      this.steps = this.steps.filter(({ revision }) => revision > compactRevision);
    return this.steps;
  }
}

/** Reports the history of the changes in (after, upTo]. The revision `after` must be pinned. */
export class HistoryScan implements Work {
  private readonly source: RecordSource;
  private readonly observer: HistoryObserver;
  private readonly end: { main: Revision; sub: number };
  private from: { main: Revision; sub: number };

  constructor(
    source: RecordSource,
    observer: HistoryObserver,
    range: Record<'after' | 'upTo', Revision>,
  ) {
    this.source = source;
    this.observer = observer;
    this.from = { main: range.after + 1, sub: 0 };
    this.end = { main: range.upTo + 1, sub: 0 };
  }

  run(slice: Slice): Progress {
    const source = this.source;
    const { backend, fields, index } = source;
    for (;;) {
      // The replaced records are read afterwards, because one-pass reads share a buffer.
      const changes: { main: Revision; id: number; sizeBytes: number; isDelete: boolean }[] = [];
      const visit = (
        main: Revision,
        sub: number,
        isDelete: boolean,
        record: Uint8Array,
      ): boolean => {
        fields.parse(record);
        const id = index.findBytes(record, fields.keyAt, fields.keyLength);
        this.from = { main, sub: sub + 1 };
        changes.push({ main, id, sizeBytes: record.length, isDelete });
        return changes.length < SCAN_CHANGES && !slice.isOverWith(0, record.length);
      };
      backend.scanRevisions(this.from, this.end, visit, true);
      if (changes.length === 0) return 'done';
      let readBytes = 0;
      for (const { main, id, sizeBytes, isDelete } of changes) {
        const replaces = id !== 0 && index.get(id, main - 1);
        const replacedBytes = replaces ? readRecord(source, id, true).length : 0;
        const historyBytes = historyBytesOf(replacedBytes, isDelete ? sizeBytes : 0);
        if (historyBytes > 0)
          this.observer.onHistory(id === 0 ? '' : index.key(id), main, historyBytes);
        readBytes += sizeBytes + replacedBytes;
      }
      if (slice.isOverWith(2 * VISITS_PER_VALUE * changes.length, readBytes)) return 'again';
    }
  }

  fetch(): void {
    fail('a history scan does not prefetch');
  }
}

/** What one change adds to the history. Each size is 0 if there is no such record. */
export function historyBytesOf(replacedBytes: number, tombstoneBytes: number): number {
  return inPage(replacedBytes) + inPage(tombstoneBytes);
}

function inPage(recordBytes: number): number {
  return recordBytes === 0 ? 0 : recordBytes + RECORD_OVERHEAD_BYTES;
}
