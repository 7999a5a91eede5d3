// The rows of a list that have their place in the response, but whose records are still to be read.
//
// The file has records in revision order, so a list in key order visits most pages several times.
// The index knows the size of each key's newest record. A list can therefore reserve the space first, and
// then read the records in file order, each page once and without filling the page cache.
// Records with nearby revisions come from one scan, and the others from a lookup each.
// The value cache gets them afterwards in key order, so that later lists read its memory sequentially.

import { MVCC_FETCH_VALUES } from '../base/limits.js';
import type { Revision } from '../base/units.js';
import type { FieldsWriter } from './fields-writer.js';
import type { KeyId } from './index/key-index.js';
import { describeMismatch } from './index-comparison.js';
import { startsWithKey, verifyRecord } from './record-checks.js';
import { type RecordSource, readRecord } from './record-source.js';
import { type Progress, type Slice, VISITS_PER_VALUE } from './work.js';

/** They are sorted in one step, which takes about half a millisecond. */
const ROWS_MAX = 8192;
/** These keep a sort key exact. Larger numbers only make the order less useful. */
const SORTED_MAINS = 2 ** 33;
const SORTED_SUBS = 128;
/** A scan starts or continues if so many rows lie within so many revisions. */
const DENSE_ROWS = 8;
const DENSE_REVISIONS = 24;
/** Scans may pass over this many bytes of other records for each byte that the list needs. */
const SKIPPED_FACTOR = 3;

export class DeferredRows {
  private readonly source: RecordSource;
  private readonly revision: Revision;
  private readonly ids: KeyId[] = [];
  private readonly mains: number[] = [];
  private readonly subs: number[] = [];
  /** Where each record goes. */
  private readonly places: Uint8Array[] = [];
  /** By main revision, sub-revision and row. Sorted when the first record is read. */
  private readonly sortKeys: number[] = [];
  private order = new Float64Array(0);
  private next = 0;
  private fetchedEnd = 0;
  private offered = 0;
  private skippableBytes = 0;

  constructor(source: RecordSource, revision: Revision) {
    this.source = source;
    this.revision = revision;
  }

  get isFull(): boolean {
    return this.ids.length === ROWS_MAX;
  }

  /** Adds the change that the index has just found. */
  add(id: KeyId, recordBytes: number, writer: FieldsWriter): void {
    const { foundMain, foundSub } = this.source.index;
    const position = (foundMain % SORTED_MAINS) * SORTED_SUBS + (foundSub % SORTED_SUBS);
    this.sortKeys.push(position * ROWS_MAX + this.ids.length);
    this.ids.push(id);
    this.mains.push(foundMain);
    this.subs.push(foundSub);
    this.places.push(writer.reserve(recordBytes));
    this.skippableBytes += SKIPPED_FACTOR * recordBytes;
  }

  /** Copies the records to their places. No row is added afterwards. */
  run(slice: Slice): Progress {
    if (this.order.length === 0) this.order = new Float64Array(this.sortKeys).sort();
    while (this.next < this.order.length) {
      const start = this.next;
      const isFetched = start < this.fetchedEnd;
      if (!isFetched && !this.source.backend.isFileCached()) return 'fetch';
      if (!isFetched && this.isDense() && this.scan(slice)) return 'again';
      if (this.next === start && this.lookUp(slice)) return 'again';
    }
    return this.offerToCache(slice);
  }

  /** Reads the pages of the next rows in the background, after `run` has returned 'fetch'. */
  fetch(done: () => void, isUrgent: boolean): void {
    const keys = this.order.subarray(this.next, this.next + MVCC_FETCH_VALUES);
    const mains = keys.map((key) => this.mains[key % ROWS_MAX]);
    const subs = keys.map((key) => this.subs[key % ROWS_MAX]);
    this.fetchedEnd = this.next + keys.length;
    const options = { isUrgent, isContinued: true };
    this.source.backend.prefetchRevisions(mains, subs, keys.length, done, options);
  }

  private rowAt(position: number): number {
    return this.order[position] % ROWS_MAX;
  }

  private isDense(): boolean {
    const last = this.next + DENSE_ROWS - 1;
    if (last >= this.order.length || this.skippableBytes < 0) return false;
    return this.mains[this.rowAt(last)] - this.mains[this.rowAt(this.next)] < DENSE_REVISIONS;
  }

  /** Returns whether the slice is over. A row that it does not find is left to `lookUp`. */
  private scan(slice: Slice): boolean {
    const { backend } = this.source;
    let row = this.rowAt(this.next);
    let isOver = false;
    const visit = (
      main: number,
      sub: number,
      isTombstone: boolean,
      record: Uint8Array,
    ): boolean => {
      const order = main - this.mains[row] || sub - this.subs[row];
      if (order > 0) return false;
      if (order < 0 || isTombstone) {
        this.skippableBytes -= record.length;
        isOver = slice.isOver(VISITS_PER_VALUE, 0);
        return !isOver && this.skippableBytes >= 0;
      }
      isOver = this.copy(row, record, slice);
      if (isOver || !this.isDense() || !backend.isFileCached()) return false;
      row = this.rowAt(this.next);
      return true;
    };
    backend.scanRevisions({ main: this.mains[row], sub: this.subs[row] }, undefined, visit, true);
    return isOver;
  }

  /** Returns whether the slice is over. */
  private lookUp(slice: Slice): boolean {
    const row = this.rowAt(this.next);
    this.source.index.get(this.ids[row], this.revision);
    return this.copy(row, readRecord(this.source, this.ids[row], true), slice);
  }

  private copy(row: number, record: Uint8Array, slice: Slice): boolean {
    const { source, revision } = this;
    const { index } = source;
    const id = this.ids[row];
    const place = this.places[row];
    index.get(id, revision);
    const isSuspect = record.length !== place.length || !startsWithKey(index, id, record);
    if (isSuspect || source.isUnverified) verifyRecord(source, id, record);
    // The index has forgotten the size if the key has changed since the row was added.
    if (record.length !== place.length) {
      const at = { main: this.mains[row], sub: this.subs[row] };
      source.onMismatch(describeMismatch(index, at, record, source.fields));
    }
    place.set(record);
    this.next++;
    // The client was charged when the row was added.
    return slice.isOver(VISITS_PER_VALUE, 0);
  }

  private offerToCache(slice: Slice): Progress {
    const { index, values } = this.source;
    while (this.offered < this.ids.length) {
      const row = this.offered++;
      const id = this.ids[row];
      if (index.isUnchangedSince(id, this.revision)) {
        index.get(id, this.revision);
        values.offerSmall(id, index, this.places[row]);
      }
      if (slice.isOver(VISITS_PER_VALUE, 0)) return 'again';
    }
    return 'done';
  }
}
