// Bringing leaf pages into the cache ahead of reads, with few and long reads that do not stop the
// loop: pages sorted, adjacent ones joined up to 256 KiB, two reads in flight (more push a WAL
// write to 7 ms). Only a page's own header says how long it is, so reads assume that leaves are as
// long as the previous one, and a longer leaf is read again.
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
import { Cursor, type TreePlace } from '../bolt/tree.js';
import { TOMBSTONE_BYTES, writeRevision } from '../revision-key.js';

const READ_BYTES_MAX = 256 * 1024;
const READS_IN_FLIGHT_MAX = 2;

/** Pages [first, first + count). */
interface PageRun {
  readonly first: number;
  readonly count: number;
  /** The leaves that start in it. The other pages are their overflow, or unrelated. */
  readonly leaves: readonly number[];
}

interface ReadBuffer {
  readonly bytes: Uint8Array;
  readonly view: DataView;
}

/** The first `count` pairs (mains[i], subs[i]). */
interface Revisions {
  readonly mains: Float64Array;
  readonly subs: Float64Array;
  readonly count: number;
}

/** The leaves of these revisions that are not in the cache, ascending, each once. */
export function missingLeaves(
  { cache }: Database,
  place: TreePlace | undefined,
  { mains, subs, count }: Revisions,
): number[] {
  if (place === undefined || place.inlineBase >= 0) return [];
  // All leaves of a B+tree have one depth, so the level above them is known without a read.
  const depth = new Cursor(cache).depthOf(place);
  const search = new NumberedSearch(cache);
  const key = new Uint8Array(TOMBSTONE_BYTES);
  const missing = new Set<number>();
  const pagesMax = cache.prefetchPagesMax();
  let last = 0;
  for (let i = 0; i < count && missing.size < pagesMax; i++) {
    const keyBytes = writeRevision(key, 0, mains[i], subs[i], false);
    const page = search.leafOf(place, key, keyBytes, depth);
    if (page !== last && !cache.isHere(page)) missing.add(page);
    last = page;
  }
  return Array.from(Uint32Array.from(missing).sort());
}

/** The reads of all prefetches of one file, by first page, with the prefetches that wait for each. */
export type ReadsInFlight = Map<number, (() => void)[]>;

export interface PrefetchTask {
  readonly database: Database;
  readonly file: DiskFile;
  readonly pages: readonly number[];
  readonly reading: ReadsInFlight;
  /** The file was closed: nobody waits any more. */
  readonly isOver: () => boolean;
  readonly onError: (error: DiskError | DamagedFile) => void;
  readonly done: () => void;
}

export class Prefetch {
  private readonly task: PrefetchTask;
  /** Leaves that turned out longer than the run that they were in. */
  private readonly repeats: PageRun[] = [];
  /** Buffers of finished reads. */
  private readonly buffers: ReadBuffer[] = [];
  private readonly txid: number;
  private next = 0;
  private inFlight = 0;
  private hasFailed = false;

  constructor(task: PrefetchTask) {
    this.task = task;
    this.txid = task.database.root().txid;
  }

  /** `pages` must not be empty. */
  start(): void {
    this.task.database.freelist.pin(this.txid);
    this.fillPipe();
  }

  private fillPipe(): void {
    const { database, reading } = this.task;
    while (this.inFlight < READS_IN_FLIGHT_MAX) {
      const run = this.repeats.pop() ?? this.nextRun();
      if (run === undefined) return;
      if (run.leaves.every((page) => database.cache.isHere(page))) continue;
      this.inFlight++;
      const waiting = reading.get(run.first);
      if (waiting === undefined) this.read(run);
      else waiting.push(() => this.ended(() => void this.repeats.push(run)));
    }
  }

  private read(run: PageRun): void {
    const { database, file, reading } = this.task;
    const sizeBytes = run.count * database.pageSizeBytes;
    const buffer = this.takeBuffer(sizeBytes);
    const target =
      buffer.bytes.length === sizeBytes ? buffer.bytes : buffer.bytes.subarray(0, sizeBytes);
    const waiting: (() => void)[] = [];
    reading.set(run.first, waiting);
    file.read(target, run.first * database.pageSizeBytes, (error, bytes) => {
      reading.delete(run.first);
      this.buffers.push(buffer);
      this.ended(() => error ?? this.accept(run, bytes, buffer.view));
      for (const resume of waiting) resume();
    });
  }

  private takeBuffer(sizeBytes: number): ReadBuffer {
    const spare = this.buffers.pop();
    if (spare !== undefined && spare.bytes.length >= sizeBytes) return spare;
    const bytes = new Uint8Array(sizeBytes);
    return { bytes, view: viewOf(bytes) };
  }

  private nextRun(): PageRun | undefined {
    const { pages, database } = this.task;
    if (this.next === pages.length) return undefined;
    const pagesMax = READ_BYTES_MAX / database.pageSizeBytes;
    const span = Math.min(database.cache.lastSpan, pagesMax);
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
    this.fillPipe();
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
