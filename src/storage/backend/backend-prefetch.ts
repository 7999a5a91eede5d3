// Bringing leaf pages into the cache ahead of reads, with few and long reads that do not stop the
// loop: pages sorted, adjacent ones joined up to 256 KiB, two reads in flight (more push a WAL
// write to 7 ms). Only a page's own header says how long it is, so reads assume that leaves are as
// long as the longest recent one, and a longer leaf is read again.
// An urgent prefetch may have more reads in flight. read-slots.ts bounds those of all prefetches.
//
// Clients often list the same keys at once, so a prefetch waits for a read of the same page that is in
// flight, and then reads only what is still missing.
//
// The root is pinned meanwhile: a commit may free a page under the read, but it is not written
// again before the read is over, so what arrives is what that root had.

import type { DiskError, DiskFile } from '../../host/host.js';
import { DamagedFile, viewOf } from '../bolt/page.js';
import type { Database } from '../bolt/database.js';
import { NumberedSearch } from '../bolt/numbered-search.js';
import type { PageCache } from '../bolt/page-cache.js';
import { Cursor, type TreePlace } from '../bolt/tree.js';
import { TOMBSTONE_BYTES, writeRevision } from '../revision-key.js';
import type { PrefetchOptions } from './backend.js';
import type { ReadKind, ReadSlots } from './read-slots.js';

const READ_BYTES_MAX = 256 * 1024;
const READS_IN_FLIGHT_MAX = 2;

/** Pages [first, first + count). */
interface PageRun {
  readonly first: number;
  readonly count: number;
  /** The leaves that start in it. The other pages are their overflow, or unrelated. */
  readonly leaves: readonly number[];
}

/** The first `count` pairs (mains[i], subs[i]). */
interface Revisions {
  readonly mains: ArrayLike<number>;
  readonly subs: ArrayLike<number>;
  readonly count: number;
}

/** Finds the leaves of revisions without reading them. */
export class LeafFinder {
  private readonly cache: PageCache;
  private readonly key = new Uint8Array(TOMBSTONE_BYTES);
  private tree: { readonly place: TreePlace; readonly depth: number } | undefined;

  constructor({ cache }: Database) {
    this.cache = cache;
  }

  /** The leaves that are not in the cache, ascending, each once. */
  missing(place: TreePlace | undefined, { mains, subs, count }: Revisions): number[] {
    if (place === undefined || place.inlineBase >= 0) return [];
    const { cache, key } = this;
    // All leaves of a B+tree have one depth, so the level above them is known without a read.
    if (this.tree?.place !== place) this.tree = { place, depth: new Cursor(cache).depthOf(place) };
    const search = new NumberedSearch(cache);
    const missing = new Set<number>();
    let last = 0;
    const pagesMax = cache.prefetchPagesMax();
    for (let i = 0; i < count && missing.size < pagesMax; i++) {
      const keyBytes = writeRevision(key, 0, mains[i], subs[i], false);
      const page = search.leafOf(place, key, keyBytes, this.tree.depth);
      if (page !== last && !cache.isHere(page)) missing.add(page);
      last = page;
    }
    return missing.size > 1 ? Array.from(Uint32Array.from(missing).sort()) : [...missing];
  }
}

/** The reads of all prefetches of one file, by first page, with the prefetches that wait for each. */
export type ReadsInFlight = Map<number, (() => void)[]>;

export interface PrefetchTask {
  readonly database: Database;
  readonly file: DiskFile;
  readonly pages: readonly number[];
  readonly reading: ReadsInFlight;
  readonly slots: ReadSlots;
  /** The buffers of finished reads. */
  readonly buffers: Uint8Array[];
  readonly options: PrefetchOptions | undefined;
  /** The file was closed: nobody waits any more. */
  readonly isOver: () => boolean;
  readonly onError: (error: DiskError | DamagedFile) => void;
  readonly done: () => void;
}

export class Prefetch {
  private readonly task: PrefetchTask;
  /** Leaves that turned out longer than the run that they were in. */
  private readonly repeats: PageRun[] = [];
  private readonly txid: number;
  private next = 0;
  private inFlight = 0;
  private hasFailed = false;

  constructor(task: PrefetchTask) {
    this.task = task;
    this.txid = task.database.root().txid;
  }

  /** False if there is nothing to read. `done` is then never called. */
  start(): boolean {
    this.fillPipe(this.task.options?.isContinued ? 'continued' : 'new');
    if (this.inFlight > 0) this.task.database.freelist.pin(this.txid);
    return this.inFlight > 0;
  }

  private fillPipe(kind: ReadKind): void {
    const { reading, slots, options } = this.task;
    const inFlightMax = options?.isUrgent ? Infinity : READS_IN_FLIGHT_MAX;
    while (this.inFlight < inFlightMax) {
      const run = this.repeats.pop() ?? this.nextRun();
      if (run === undefined) return;
      if (!this.needs(run)) continue;
      this.inFlight++;
      if (reading.has(run.first)) this.read(run);
      else slots.take(() => this.read(run), options?.isUrgent ? 'urgent' : kind);
    }
  }

  private needs({ leaves }: PageRun): boolean {
    const { database, options, isOver } = this.task;
    if (isOver() || options?.isCanceled?.()) return false;
    return !leaves.every((page) => database.cache.isHere(page));
  }

  /** False if it starts no read of its own. */
  private read(run: PageRun): boolean {
    const { database, file, reading, slots, buffers } = this.task;
    if (!this.needs(run)) {
      this.ended(() => undefined);
      return false;
    }
    const shared = reading.get(run.first);
    if (shared !== undefined) {
      shared.push(() => this.ended(() => void this.repeats.push(run)));
      return false;
    }
    const sizeBytes = run.count * database.pageSizeBytes;
    const isUsual = sizeBytes <= READ_BYTES_MAX;
    const buffer =
      (isUsual && buffers.pop()) || new Uint8Array(Math.max(sizeBytes, READ_BYTES_MAX));
    const waiting: (() => void)[] = [];
    reading.set(run.first, waiting);
    file.read(buffer.subarray(0, sizeBytes), run.first * database.pageSizeBytes, (error, bytes) => {
      // The disk gets the next read before this one is checked and its request served.
      slots.release();
      reading.delete(run.first);
      this.ended(() => error ?? this.accept(run, bytes, viewOf(buffer)));
      if (isUsual) buffers.push(buffer);
      for (const resume of waiting) resume();
    });
    return true;
  }

  private nextRun(): PageRun | undefined {
    const { pages, database } = this.task;
    if (this.next === pages.length) return undefined;
    const pagesMax = READ_BYTES_MAX / database.pageSizeBytes;
    const span = Math.min(Math.round(database.cache.recentSpan), pagesMax);
    const from = this.next++;
    const first = pages[from];
    for (; this.next < pages.length; this.next++) {
      const page = pages[this.next];
      if (page - pages[this.next - 1] >= 2 * span || page + span - first > pagesMax) break;
    }
    const count = pages[this.next - 1] + span - first;
    return { first, count, leaves: pages.slice(from, this.next) };
  }

  /** A read has ended. `take` handles its result, unless the prefetch is over. */
  private ended(take: () => DiskError | DamagedFile | undefined): void {
    this.inFlight--;
    // The other read of the pair: the failure has been told, and the pin dies with the member.
    if (this.hasFailed || this.task.isOver()) return;
    const failure = take();
    if (failure !== undefined) {
      this.hasFailed = true;
      this.task.onError(failure);
      return;
    }
    this.fillPipe('continued');
    if (this.inFlight > 0) return;
    this.task.database.freelist.unpin(this.txid);
    this.task.done();
  }

  /** Pages into the cache, each checked; an incomplete one is read again. */
  private accept(run: PageRun, bytes: Uint8Array, view: DataView): DamagedFile | undefined {
    const { cache, pageSizeBytes } = this.task.database;
    const { pagesEnd } = this.task.database.root();
    const isEndOfFile = bytes.length < run.count * pageSizeBytes;
    try {
      for (const page of run.leaves) {
        const count = cache.accept(page, bytes, view, (page - run.first) * pageSizeBytes);
        if (count === 0) continue;
        if (page + count > pagesEnd) {
          return new DamagedFile(`page ${page}: overflow extends past the end of the file`);
        }
        if (isEndOfFile) return new DamagedFile(`page ${page}: beyond the end of the file`);
        this.repeats.push({ first: page, count, leaves: [page] });
      }
      return undefined;
    } catch (error) {
      if (error instanceof DamagedFile) return error;
      throw error;
    }
  }
}
