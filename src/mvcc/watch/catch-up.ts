// One walk through history for watchers that lack some of it.
//
//   read      stored changes in the order of revisions, gathered as events for each interest
//   deliver   at the end of a revision, once enough is gathered, to all who have room; the others
//             leave the walk and wait for their clients
//   … and again, until the walk has come to the newest revision. Then its watchers lack nothing.
//
// All watchers of a walk share one reading, and may join it anywhere before the revision from which
// they lack something. Everything goes in slices. The walk pins its start, so compactions leave it
// what it needs. Source: etcd server/storage/mvcc/watchable_store.go, syncWatchers.

import type { Arena } from '../../base/arena.js';
import { latin1 } from '../../base/bytes.js';
import { BIG_PAGES_MAX, MVCC_FETCH_BYTES } from '../../base/limits.js';
import type { Revision } from '../../base/units.js';
import type { ColdRecords } from '../cold-records.js';
import { KeyValueFields } from '../key-value.js';
import type { Pin } from '../pins.js';
import type { Store } from '../store.js';
import { UnreadEvents } from './unread-events.js';
import {
  addEvent,
  batchFrom,
  type EventBatch,
  encodeEvent,
  LARGE_RECORD_BYTES,
  newBatch,
} from './watch-events.js';
import type { Interest, Watcher, WatcherIndex } from './watchers.js';
import type { Slice } from '../work.js';

/** A quarter of the cached pages of large records, as other walks need some, and this one's next part must push out none. */
const LARGE_FETCH_REVISIONS = BIG_PAGES_MAX / 4;

/** How large the changes are that walks have read of late. */
export class ChangeSizes {
  private averageBytes = 0;

  add(sizeBytes: number): void {
    this.averageBytes += (sizeBytes - this.averageBytes) / 64;
  }

  /** No more than stays in memory until it is read: a slow client's next walk begins there. */
  fetchRevisionsMax(): number {
    const { averageBytes } = this;
    if (averageBytes < LARGE_RECORD_BYTES) return Number.POSITIVE_INFINITY;
    return Math.max(1, Math.min(LARGE_FETCH_REVISIONS, MVCC_FETCH_BYTES / averageBytes));
  }
}

/** In units of work.ts: reading a change with its key, and handing a batch to a watcher. */
const VISITS_PER_CHANGE = 8;
const VISITS_PER_DELIVERY = 8;
/** Small batches stay in memory up to this multiple of `headBytes`, because a rest blocks its stream. */
const SMALL_BATCHES_FACTOR = 4;

/** 'level': nothing is missing at this moment. 'fetch': call `fetch` first. */
export type CatchUpProgress = 'level' | 'again' | 'fetch';

export interface WalkBounds {
  /** Event bytes, and revisions, after which what is gathered is delivered. */
  readonly batchBytes: number;
  readonly batchRevisions: number;
  /** Event bytes after which the rest of a revision is only measured. At least `batchBytes`. */
  readonly headBytes: number;
  /** Revisions brought into memory together. */
  readonly fetchRevisions: number;
}

export interface CatchUpOptions {
  readonly bounds: WalkBounds;
  readonly store: Store;
  readonly arena: Arena;
  readonly sizes: ChangeSizes;
  readonly index: WatcherIndex;
  /** The first revision that some of them lack; not compacted. */
  readonly from: Revision;
  /** A watcher without room has left the walk. */
  readonly onStalled: (watcher: Watcher) => void;
}

export class CatchUp {
  readonly index: WatcherIndex;
  private readonly options: CatchUpOptions;
  private readonly pin: Pin;
  /** Previous values are readable from here on. */
  private readonly previousFrom: Revision;
  private readonly fields = new KeyValueFields();

  /** The next record to read. */
  private main: Revision;
  private sub = 0;
  private fetchedTo: Revision;
  /** The next changes whose previous records need no prefetch, or get it from `previous`. */
  private preparedCount = 0;
  private previous: ColdRecords | undefined = undefined;

  /** Interests with a batch; everything in it belongs to revisions from `batchStart` on. */
  private gathered: Interest[] = [];
  private gatheredBytes = 0;
  /** The part of it that small batches hold beyond `headBytes`. */
  private excessBytes = 0;
  private batchStart: Revision;
  private isDelivering = false;
  /** Watchers of the last gathered interest that have not been looked at; -1: all of them. */
  private watchersLeft = -1;

  constructor(options: CatchUpOptions) {
    const { store, from, index } = options;
    this.options = options;
    this.index = index;
    this.main = from;
    this.batchStart = from;
    this.fetchedTo = from;
    this.previousFrom = Math.max(store.compactRevision, from - 1);
    this.pin = store.pin(this.previousFrom);
  }

  /** Revisions from here on have not been looked at. */
  get position(): Revision {
    return this.sub === 0 ? this.main : this.main + 1;
  }

  /** All its watchers were given what lies before this revision. */
  get deliveredTo(): Revision {
    return this.batchStart;
  }

  close(): void {
    this.pin.release();
  }

  /** Goes on until the slice is over. */
  run(slice: Slice): CatchUpProgress {
    for (;;) {
      if (this.isDelivering && !this.deliver(slice)) return 'again';
      const newest = this.options.store.currentRevision;
      if (this.main > newest) return 'level';
      if (this.mustFetch(this.main, newest)) return 'fetch';
      if (this.preparedCount <= 0 && this.findsColdPrevious(newest, slice)) return 'fetch';
      if (!this.read(newest, slice)) return 'again';
    }
  }

  /** Brings what is read next into memory; `done` in a later event. */
  fetch(done: () => void): void {
    if (this.previous !== undefined) {
      this.previous.fetch(done);
      this.previous = undefined;
      return;
    }
    const { store, bounds, sizes } = this.options;
    const count = Math.min(bounds.fetchRevisions, Math.floor(sizes.fetchRevisionsMax()));
    this.fetchedTo = this.main + count;
    // A scan stops only at the first change after them.
    store.fetchChanges(this.main, count + 1, done);
  }

  private findsColdPrevious(newest: Revision, slice: Slice): boolean {
    const { store } = this.options;
    const { fields } = this;
    const records = store.coldRecords();
    if (records === undefined) return false;
    this.preparedCount = 0;
    store.scanChanges({ main: this.main, sub: this.sub }, (main, _sub, _isDelete, record) => {
      if (this.mustFetch(main, newest)) return false;
      fields.parse(record);
      const key = latin1(record, fields.keyAt, fields.keyAt + fields.keyLength);
      if (this.index.wantsPrevious(key)) records.addKey(key, main - 1);
      const isOver = records.isFull || slice.isOverWith(VISITS_PER_CHANGE, record.length);
      return ++this.preparedCount < LARGE_FETCH_REVISIONS && !isOver;
    });
    this.previous = records.isEmpty ? undefined : records;
    return !records.isEmpty;
  }

  /** Near the end everything is in memory: it was written a moment ago. */
  private mustFetch(main: Revision, newest: Revision): boolean {
    return main >= this.fetchedTo && newest - main >= this.options.bounds.fetchRevisions;
  }

  // ------------------------------------------------------------------------------------ reading

  /** False: the slice is over. True: a batch is full, or there is nothing more to read. */
  private read(newest: Revision, slice: Slice): boolean {
    let isOver = false;
    let isFull = false;
    const isPrepared = this.preparedCount > 0;
    const from = { main: this.main, sub: this.sub };
    const visit = (main: Revision, sub: number, isDelete: boolean, record: Uint8Array): boolean => {
      if (main !== this.main) {
        isFull = this.isBatchFull(main) || this.mustFetch(main, newest);
        this.main = main;
        this.sub = 0;
        if (isFull) return false;
      }
      this.sub = sub;
      isOver = isPrepared && this.preparedCount === 0;
      if (isOver) return false;
      this.preparedCount--;
      const beforeBytes = this.gatheredBytes;
      this.add(isDelete, record);
      this.options.sizes.add(record.length);
      this.sub = sub + 1;
      const readBytes = Math.max(record.length, this.gatheredBytes - beforeBytes);
      isOver = slice.isOverWith(VISITS_PER_CHANGE, readBytes);
      return !isOver;
    };
    // Each record is copied into its event, so a copy of its page in the cache would be wasted.
    this.options.store.scanChanges(from, visit, true);
    if (isOver) return false;
    if (!isFull) {
      this.main = newest + 1;
      this.sub = 0;
    }
    this.isDelivering = this.gathered.length > 0;
    if (!this.isDelivering) this.batchStart = this.main;
    return true;
  }

  private isBatchFull(main: Revision): boolean {
    const { batchBytes, batchRevisions } = this.options.bounds;
    return this.gatheredBytes >= batchBytes || main - this.batchStart >= batchRevisions;
  }

  private add(isDelete: boolean, record: Uint8Array): void {
    const { store, arena } = this.options;
    const fields = this.fields;
    const revision = this.main;
    fields.parse(record);
    const key = latin1(record, fields.keyAt, fields.keyAt + fields.keyLength);
    const isCreate = !isDelete && fields.version === 1;
    // By variant: with or without the previous record, stored or translated.
    let events: Uint8Array[] | undefined;
    for (const interest of this.index.around(key)) {
      if (!interest.wants(isDelete)) continue;
      const { space } = interest;
      const hasPrevious = interest.wantsPrevious() && !isCreate && revision > this.previousFrom;
      const slot = (hasPrevious ? 1 : 0) + (space === undefined ? 0 : 2);
      events ??= new Array(4);
      if (events[slot] === undefined) {
        const isLarge = record.length >= LARGE_RECORD_BYTES;
        const previous = hasPrevious ? store.replacedRecord(key, revision, isLarge) : undefined;
        events[slot] = encodeEvent({ revision, isDelete, record }, previous, arena, space);
        this.gatheredBytes += events[slot].length;
      }
      this.gather(interest, events[slot]);
    }
  }

  private gather(interest: Interest, event: Uint8Array): void {
    if (interest.batch === undefined) {
      interest.batch = newBatch(0);
      this.gathered.push(interest);
    }
    if (this.mayHold(interest.batch, event.length)) addEvent(interest.batch, event, this.main);
    else this.measure(interest, interest.batch, event.length);
  }

  private mayHold(batch: EventBatch, eventBytes: number): boolean {
    const { headBytes, batchBytes } = this.options.bounds;
    if (this.gatheredBytes <= headBytes) return true;
    if (batch.rest !== undefined || batch.sizeBytes + eventBytes > batchBytes) return false;
    this.excessBytes += eventBytes;
    return this.excessBytes <= SMALL_BATCHES_FACTOR * headBytes;
  }

  private measure(interest: Interest, batch: EventBatch, eventBytes: number): void {
    const { store, arena } = this.options;
    const { main: revision, sub: firstSub } = this;
    const hasPrevious = interest.wantsPrevious() && revision > this.previousFrom;
    batch.rest ??= new UnreadEvents({ store, arena, interest, revision, firstSub, hasPrevious });
    batch.rest.add(this.sub, eventBytes);
    batch.sizeBytes += eventBytes;
    batch.count++;
  }

  // ------------------------------------------------------------------------------------ delivering

  /** False: the slice is over. Watchers may come and go between two slices. */
  private deliver(slice: Slice): boolean {
    for (;;) {
      const interest = this.gathered[this.gathered.length - 1];
      if (interest === undefined) break;
      if (!this.deliverTo(interest, slice)) return false;
      interest.batch = undefined;
      this.gathered.pop();
      this.watchersLeft = -1;
    }
    this.gatheredBytes = 0;
    this.excessBytes = 0;
    this.batchStart = this.main;
    this.isDelivering = false;
    return true;
  }

  /**
   * From the last watcher to the first: one that leaves is replaced by one that was looked at, and
   * one that was served is known by its `next`.
   */
  private deliverTo(interest: Interest, slice: Slice): boolean {
    const { batch } = interest;
    if (this.watchersLeft < 0) {
      this.watchersLeft = interest.count;
      // More may have been published, and read, since the batch was begun.
      if (batch !== undefined) batch.headerRevision = this.options.store.currentRevision;
    }
    while (this.watchersLeft > 0) {
      this.watchersLeft--;
      const watcher = interest.at(this.watchersLeft);
      if (watcher !== undefined && watcher.next < this.main) this.deliverOne(watcher, interest);
      if (slice.isOver(VISITS_PER_DELIVERY)) return false;
    }
    return true;
  }

  private deliverOne(watcher: Watcher, interest: Interest): void {
    const { batch } = interest;
    if (batch === undefined) return;
    const part = batchFrom(batch, watcher.next);
    if (part.count === 0) return;
    if (watcher.sink.hasRoom(watcher)) {
      watcher.next = this.main;
      watcher.sink.deliver(watcher, part);
      return;
    }
    // What lies before its first event may be compacted meanwhile.
    watcher.next = part.revisions[0] ?? part.rest?.revision;
    this.index.remove(watcher);
    this.options.onStalled(watcher);
  }
}
