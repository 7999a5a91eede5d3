// Bringing leaf pages into the cache ahead of reads, with few and long reads that do not stop the
// loop: pages sorted, adjacent ones joined up to 256 KiB, two reads in flight (more push a WAL
// write to 7 ms).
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
  /** One page with its overflow, not `count` pages. */
  readonly isOnePage: boolean;
}

/** Writes key `index` into `target` and returns its size. */
export type KeySource = (index: number, target: Uint8Array) => number;

export function stringSource(keys: readonly string[]): KeySource {
  return (index, target) => {
    const key = keys[index] as string;
    for (let i = 0; i < key.length; i++) target[i] = key.charCodeAt(i);
    return key.length;
  };
}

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
  private readonly runs: PageRun[];
  private readonly txid: number;
  private next = 0;
  private inFlight = 0;
  private hasFailed = false;

  constructor(task: PrefetchTask) {
    this.task = task;
    this.txid = task.database.root().txid;
    this.runs = joinPages(task.pages, READ_BYTES_MAX / task.database.pageSizeBytes);
  }

  /** `pages` must not be empty. */
  start(): void {
    this.task.database.freelist.pin(this.txid);
    this.fillPipe();
  }

  private fillPipe(): void {
    const { pageSizeBytes } = this.task.database;
    while (this.inFlight < READS_IN_FLIGHT_MAX && this.next < this.runs.length) {
      const run = this.runs[this.next++] as PageRun;
      this.inFlight++;
      const target = new Uint8Array(run.count * pageSizeBytes);
      this.task.file.read(target, run.first * pageSizeBytes, (error, bytes) =>
        this.arrived(run, error, bytes),
      );
    }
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

  /** Pages into the cache, each checked; one with overflow is asked for again as a whole. */
  private accept(run: PageRun, bytes: Uint8Array): DamagedFile | undefined {
    const { cache, pageSizeBytes } = this.task.database;
    const { pagesEnd } = this.task.database.root();
    if (bytes.length < run.count * pageSizeBytes) {
      return new DamagedFile(`page ${run.first}: beyond the end of the file`);
    }
    try {
      if (run.isOnePage) {
        cache.accept(run.first, bytes);
        return undefined;
      }
      for (let i = 0; i < run.count; i++) {
        const at = i * pageSizeBytes;
        const overflow = cache.accept(run.first + i, bytes.subarray(at, at + pageSizeBytes));
        if (overflow === 0) continue;
        if (run.first + i + overflow >= pagesEnd) {
          return new DamagedFile(
            `page ${run.first + i}: overflow extends past the end of the file`,
          );
        }
        this.runs.push({ first: run.first + i, count: overflow + 1, isOnePage: true });
      }
      return undefined;
    } catch (error) {
      if (error instanceof DamagedFile) return error;
      throw error;
    }
  }
}

function joinPages(pages: readonly number[], pagesMax: number): PageRun[] {
  const runs: PageRun[] = [];
  for (let i = 0; i < pages.length; ) {
    const first = pages[i] as number;
    let count = 1;
    while (i + count < pages.length && pages[i + count] === first + count && count < pagesMax) {
      count++;
    }
    runs.push({ first, count, isOnePage: false });
    i += count;
  }
  return runs;
}
