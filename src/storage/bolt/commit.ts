// One commit on its way to the disk: grow → pages → sync → meta → sync → durable.
//
//   (first commit of a process: sync what the process before may have left unsynced, since its meta
//   is what we booted from, and our pages may overwrite those of the root before it)
//   grow    the file got too short: longer by the 16 MiB rule, and synced
//   pages   the images, sorted by page, adjacent ones joined into writes of at most 1 MiB
//   sync    every page is durable before anything names it
//   meta    one page, which names the new root (transaction T: page T % 2)
//   sync    the new root is durable
//
// A crash before the last step boots the root before. Any error ends the commit for good: the
// owner stops the member; nothing is tried twice (a failed fsync has dropped its pages).
// Growth as bbolt's with etcd's large first map: need + 16 MiB (db.go grow). bbolt skips growth
// and its sync under NoGrowSync; so do we without syncs.

import type { DiskError, DiskFile } from '../../host/host.js';
import type { PlacedPages } from './image.js';

const GROWTH_BYTES = 16 * 1024 * 1024;
const WRITE_BYTES_MAX = 1024 * 1024;
/** Writes in flight: enough to hide a thread hop, few enough to leave threads to the WAL. */
const WRITES_IN_FLIGHT_MAX = 3;

export interface CommitTask {
  readonly file: DiskFile;
  readonly pageSizeBytes: number;
  readonly pagesEnd: number;
  readonly arena: Uint8Array;
  readonly placed: readonly PlacedPages[];
  readonly metaPage: Uint8Array;
  readonly metaPageId: number;
  readonly unsafeNoSync: boolean;
  readonly syncFirst: boolean;
}

/** A piece of the arena and where it goes. */
interface Write {
  readonly bytes: Uint8Array;
  readonly positionBytes: number;
}

export interface CommitEvents {
  /** Data pages are durable, the meta page is about to be written. */
  onPages(): void;
  onDurable(): void;
  onError(error: DiskError): void;
}

export class Commit {
  private readonly task: CommitTask;
  private readonly events: CommitEvents;
  private writes: Write[] = [];
  private nextWrite = 0;
  private inFlight = 0;
  /** Nothing of it goes on: a step has failed, or the file is closed. */
  private isOver = false;
  /** Made once: a commit has thousands of writes. */
  private readonly wrote = (error: DiskError | undefined): void => this.onWrote(error);

  constructor(task: CommitTask, events: CommitEvents) {
    this.task = task;
    this.events = events;
  }

  start(): void {
    if (this.isOver) return;
    this.writes = joinRuns(this.task).map((run) => writeOf(this.task, run));
    if (this.task.syncFirst) this.sync(() => this.grow());
    else this.grow();
  }

  /** The file is closed. What is on its way to it ends there; nobody hears of it. */
  abandon(): void {
    this.isOver = true;
  }

  private grow(): void {
    const { file, pageSizeBytes, pagesEnd, unsafeNoSync } = this.task;
    // bbolt counts one page more than the high-water mark.
    const neededBytes = (pagesEnd + 1) * pageSizeBytes;
    if (unsafeNoSync || neededBytes <= file.sizeBytes()) {
      this.writePages();
      return;
    }
    this.then(
      (done) => file.truncate(neededBytes + GROWTH_BYTES, done),
      () => this.sync(() => this.writePages()),
    );
  }

  private writePages(): void {
    if (this.writes.length === 0) {
      this.pagesWritten();
      return;
    }
    this.fillPipe();
  }

  private fillPipe(): void {
    while (this.inFlight < WRITES_IN_FLIGHT_MAX && this.nextWrite < this.writes.length) {
      const write = this.writes[this.nextWrite++] as Write;
      this.inFlight++;
      this.task.file.writeAt(write.bytes, write.positionBytes, this.wrote);
    }
  }

  private onWrote(error: DiskError | undefined): void {
    this.inFlight--;
    if (this.isOver) return;
    if (error !== undefined) {
      this.fail(error);
      return;
    }
    this.fillPipe();
    if (this.inFlight === 0) this.pagesWritten();
  }

  private pagesWritten(): void {
    // failpoint: commitAfterPreCommitHook
    this.writes = [];
    this.sync(() => {
      // failpoint: beforeCommit
      this.events.onPages();
      this.writeMeta();
    });
  }

  private writeMeta(): void {
    const { file, metaPage, metaPageId, pageSizeBytes } = this.task;
    this.then(
      (done) => file.writeAt(metaPage, metaPageId * pageSizeBytes, done),
      () => {
        // failpoint: beforeStartDBTxn
        this.sync(() => this.events.onDurable());
      },
    );
  }

  private sync(next: () => void): void {
    if (this.task.unsafeNoSync) next();
    else this.then((done) => this.task.file.sync(done), next);
  }

  /** One step after the other; the first error ends the chain. */
  private then(
    act: (done: (error: DiskError | undefined) => void) => void,
    next: () => void,
  ): void {
    act((error) => {
      if (this.isOver) return;
      if (error === undefined) next();
      else this.fail(error);
    });
  }

  private fail(error: DiskError): void {
    this.isOver = true;
    this.events.onError(error);
  }
}

/** Writes in file order; pages that lie side by side in file and arena go together. */
export function joinRuns(task: Pick<CommitTask, 'placed' | 'pageSizeBytes'>): PlacedPages[] {
  const { pageSizeBytes } = task;
  const placed = [...task.placed].sort((a, b) => a.page - b.page);
  const runs: PlacedPages[] = [];
  for (let i = 0; i < placed.length; ) {
    const first = placed[i] as PlacedPages;
    let pages = first.count;
    i++;
    while (i < placed.length && follows(placed[i] as PlacedPages, first, pages)) {
      const count = (placed[i] as PlacedPages).count;
      if ((pages + count) * pageSizeBytes > WRITE_BYTES_MAX) break;
      pages += count;
      i++;
    }
    runs.push({ page: first.page, count: pages, arenaPage: first.arenaPage });
  }
  return runs;
}

function writeOf({ arena, pageSizeBytes }: CommitTask, run: PlacedPages): Write {
  const from = run.arenaPage * pageSizeBytes;
  const bytes = arena.subarray(from, from + run.count * pageSizeBytes);
  return { bytes, positionBytes: run.page * pageSizeBytes };
}

function follows(next: PlacedPages, first: PlacedPages, pages: number): boolean {
  return next.page === first.page + pages && next.arenaPage === first.arenaPage + pages;
}
