// Bringing leaf pages into the cache ahead of reads, with few and long reads that do not stop the
// loop: pages sorted, adjacent ones joined up to 256 KiB, two reads in flight (more push a WAL
// write to 7 ms). Only a page's own header says how long it is, so reads assume that leaves are as
// long as the previous one, and a longer leaf is read again.
//
// The root is pinned meanwhile: a commit may free a page under the read, but it is not written
// again before the read is over, so what arrives is what that root had.

import type { DiskError, DiskFile } from '../../host/host.js';
import { DamagedFile } from '../bolt/page.js';
import type { Database } from '../bolt/database.js';
import { Cursor, type TreePlace } from '../bolt/tree.js';

const READ_BYTES_MAX = 256 * 1024;
const READS_IN_FLIGHT_MAX = 2;

/** Pages [first, first + count). */
interface PageRun {
  readonly first: number;
  readonly count: number;
  /** The leaves that start in it. The other pages are their overflow, or unrelated. */
  readonly leaves: readonly number[];
}

/** Writes key `index` into `target` and returns its size. */
export type KeySource = (index: number, target: Uint8Array) => number;

/** Leaf pages of ascending keys that are not in the cache, ascending, each once. */
export function missingLeaves(
  database: Database,
  place: TreePlace | undefined,
  keys: { readonly count: number; readonly source: KeySource; readonly scratch: Uint8Array },
): number[] {
  if (place === undefined || place.inlineBase >= 0) return [];
  const cursor = new Cursor(database.cache);
  // All leaves of a B+tree have one depth, so the level above them is known without a read.
  const depth = cursor.depthOf(place);
  const missing: number[] = [];
  const pagesMax = database.cache.prefetchPagesMax();
  // Keys ascend, so keys of one leaf come one after the other.
  let last = 0;
  for (let i = 0; i < keys.count && missing.length < pagesMax; i++) {
    const sizeBytes = keys.source(i, keys.scratch);
    if (i > 0 && cursor.isInSameLeaf(keys.scratch, sizeBytes)) continue;
    const page = cursor.leafPageOf(place, keys.scratch, sizeBytes, depth);
    if (page === last) continue;
    last = page;
    if (!database.cache.isHere(page)) missing.push(page);
  }
  return missing.sort((a, b) => a - b);
}

export interface PrefetchTask {
  readonly database: Database;
  readonly file: DiskFile;
  readonly pages: readonly number[];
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
  private readonly buffers: Uint8Array[] = [];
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
    const { pageSizeBytes } = this.task.database;
    while (this.inFlight < READS_IN_FLIGHT_MAX) {
      const run = this.repeats.pop() ?? this.nextRun();
      if (run === undefined) return;
      this.inFlight++;
      const sizeBytes = run.count * pageSizeBytes;
      const spare = this.buffers.pop();
      const buffer =
        spare !== undefined && spare.length >= sizeBytes ? spare : new Uint8Array(sizeBytes);
      this.task.file.read(
        buffer.subarray(0, sizeBytes),
        run.first * pageSizeBytes,
        (error, bytes) => {
          this.buffers.push(buffer);
          this.arrived(run, error, bytes);
        },
      );
    }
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

  private arrived(run: PageRun, error: DiskError | undefined, bytes: Uint8Array): void {
    this.inFlight--;
    // The other read of the pair: the failure has been told, and the pin dies with the member.
    if (this.hasFailed || this.task.isOver()) return;
    const failure = error ?? this.accept(run, bytes);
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
  private accept(run: PageRun, bytes: Uint8Array): DamagedFile | undefined {
    const { cache, pageSizeBytes } = this.task.database;
    const { pagesEnd } = this.task.database.root();
    const isEndOfFile = bytes.length < run.count * pageSizeBytes;
    try {
      for (const page of run.leaves) {
        const count = cache.accept(page, bytes.subarray((page - run.first) * pageSizeBytes));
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
