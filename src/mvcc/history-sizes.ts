// How many bytes the current keys take, and how many a compaction to each revision would free.
//
// A record becomes history at the revision that replaces or deletes its key. The writer reports that as
// it happens. History that is older than this object is measured by a `HistoryScan`.

import { fail } from '../base/assert.js';
import type { Revision } from '../base/units.js';
import type { KeyIndex } from './index/key-index.js';
import { type RecordSource, readRecord } from './range.js';
import { type Progress, type Slice, VISITS_PER_VALUE, type Work } from './work.js';

/** What a leaf page stores beside a record: its element header and revision key. */
const RECORD_OVERHEAD_BYTES = 33;
const SCAN_CHANGES = 64;

/** The records that became history after the previous step, up to `revision`. */
export interface HistoryStep {
  readonly revision: Revision;
  readonly sizeBytes: number;
}

export class HistorySizes {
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

  /** HOT: mvcc.put. `replacedBytes` is 0 for a new key. */
  add(revision: Revision, recordBytes: number, replacedBytes: number, isDelete: boolean): void {
    const historyBytes = inPage(replacedBytes) + (isDelete ? inPage(recordBytes) : 0);
    this.liveBytes += inPage(recordBytes) - historyBytes;
    this.openBytes += historyBytes;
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

/** Adds the changes in (after, upTo] to `sizes`. The revision `after` must be pinned. */
export class HistoryScan implements Work {
  private readonly source: RecordSource;
  private readonly sizes: HistorySizes;
  private readonly end: { main: Revision; sub: number };
  private from: { main: Revision; sub: number };

  constructor(
    source: RecordSource,
    sizes: HistorySizes,
    range: Record<'after' | 'upTo', Revision>,
  ) {
    this.source = source;
    this.sizes = sizes;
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
        this.sizes.add(main, sizeBytes, replacedBytes, isDelete);
        readBytes += sizeBytes + replacedBytes;
      }
      if (slice.isOverWith(2 * VISITS_PER_VALUE * changes.length, readBytes)) return 'again';
    }
  }

  fetch(): void {
    fail('a history scan does not prefetch');
  }
}

function inPage(recordBytes: number): number {
  return recordBytes === 0 ? 0 : recordBytes + RECORD_OVERHEAD_BYTES;
}
