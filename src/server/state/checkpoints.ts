// Decides when a state writes an index checkpoint, and removes the files of all others.
//
// Work is measured as restore cost: the bytes of records, plus a fixed amount for each. A database
// below `thresholdBytes` has no checkpoint. A larger one gets a new checkpoint when the records since
// the last one cost several times as much as writing it, which bounds write amplification.
//
// Boot cannot replay records that a compaction has deleted. So between cutting the index and deleting
// its first record, a compaction replaces the checkpoint or drops it. That also removes the names of
// compacted keys from the disk.

import { RECORD_COST_BYTES } from '../../base/limits.js';
import type { Logger } from '../../base/log.js';
import { durationText } from '../../base/quantities.js';
import type { Revision } from '../../base/units.js';
import { DiskError, type Host } from '../../host/host.js';
import type { IndexObserver } from '../../mvcc/compaction.js';
import type { Restore } from '../../mvcc/restore.js';
import type { Backend } from '../../storage/backend/backend.js';
import { CheckpointStamper, newCheckpointId } from '../../storage/backend/checkpoint-stamp.js';
import { compactionRevision } from '../../storage/schema.js';
import type { SavedCheckpoint } from './checkpoint-loading.js';
import { CheckpointWrite } from './checkpoint-write.js';

/** The records between two checkpoints cost at least this much for each entry of the first, … */
const CHECKPOINT_ENTRY_COST_BYTES = 256;
/** … and at least this multiple of its size. */
const CHECKPOINT_SIZE_FACTOR = 4;
/** At a clean stop, a checkpoint is due this many times sooner. */
const CHECKPOINT_STOP_DIVISOR = 4;

export interface CheckpointsOptions {
  readonly host: Host;
  readonly log: Logger;
  readonly directory: string;
  readonly thresholdBytes: number;
  readonly reservedBytes: number;
  readonly backend: Backend;
  readonly records: Restore;
  /** The checkpoint that `records` started from. */
  readonly loaded: SavedCheckpoint | undefined;
  /** Ahead of the database's if that checkpoint is from an interrupted compaction. */
  readonly loadedCompactRevision: Revision | undefined;
  readonly currentRevision: () => Revision;
}

export class Checkpoints implements IndexObserver {
  private readonly options: CheckpointsOptions;
  /** The checkpoint that commits are stamped with. */
  private current: SavedCheckpoint | undefined;
  private write: CheckpointWrite | undefined;
  /** Run when `write` ends, with whether it succeeded. */
  private readonly waiters: ((isSaved: boolean) => void)[] = [];
  /** The revision that the index is compacted at; undefined while it is being cut. */
  private cutAt: Revision | undefined;
  /** `costBytes` at the last attempt, so that a failure is not retried at every commit. */
  private attemptedBytes = 0;
  private isClosed = false;

  constructor(options: CheckpointsOptions) {
    this.options = options;
    this.current = options.loaded;
    this.cutAt =
      options.loadedCompactRevision ??
      compactionRevision(options.backend, 'finishedCompactRev') ??
      0;
  }

  /** The store is restored. */
  start(): void {
    this.removeOthers();
    this.options.backend.onDurable(() => this.writeIfDue(1));
    this.writeIfDue(1);
  }

  beforeCut(): void {
    this.cutAt = undefined;
    if (this.write === undefined) return;
    this.write.cancel();
    this.ended(false);
  }

  afterCut(revision: Revision, done: () => void): boolean {
    this.cutAt = revision;
    if (!this.isLarge()) {
      this.drop();
      return false;
    }
    this.waiters.push((isSaved) => {
      if (this.isClosed) return;
      if (!isSaved) this.drop();
      done();
    });
    this.begin(revision);
    return true;
  }

  /** Before a clean stop: finishes a checkpoint if that saves time. `done` may run in this call. */
  flush(done: () => void): void {
    this.writeIfDue(CHECKPOINT_STOP_DIVISOR);
    if (this.write === undefined) done();
    else this.waiters.push(() => this.options.host.timers.endOfTurn(done));
  }

  /** The next state removes an unfinished file. */
  close(): void {
    this.isClosed = true;
    this.write?.cancel();
    this.ended(false);
  }

  private costBytes(): number {
    return this.options.records.costBytes + this.options.backend.revisionsCostBytes();
  }

  private isLarge(): boolean {
    const { backend, records, thresholdBytes } = this.options;
    const keysBytes = records.index.keysCount() * RECORD_COST_BYTES;
    return backend.sizeInUseBytes() + keysBytes >= thresholdBytes;
  }

  private writeIfDue(divisor: number): void {
    if (this.isClosed || this.write !== undefined || this.cutAt === undefined) return;
    const dueBytes = Math.max(
      this.options.thresholdBytes,
      (this.current?.sizeBytes ?? 0) * CHECKPOINT_SIZE_FACTOR,
      (this.current?.entryCount ?? 0) * CHECKPOINT_ENTRY_COST_BYTES,
    );
    const isDue = this.costBytes() - this.attemptedBytes >= dueBytes / divisor;
    if (isDue && this.isLarge()) this.begin(this.cutAt);
  }

  private begin(compactRevision: Revision): void {
    const { host, log, directory, records, reservedBytes, currentRevision } = this.options;
    const startUs = host.clock.monotonicUs();
    const place = { directory, id: newCheckpointId(host.random) };
    const position = { revision: currentRevision(), compactRevision };
    const task = { place, index: records.index, position, reservedBytes };
    this.attemptedBytes = this.costBytes();
    this.write = new CheckpointWrite(host, task, (result) => {
      if (result instanceof DiskError) {
        log.warn('failed to save an index checkpoint; the next start may be slower', {
          error: result.message,
        });
      } else {
        const took = durationText(host.clock.monotonicUs() - startUs);
        const { revision } = position;
        log.info('saved index checkpoint', { revision, bytes: result.sizeBytes, took });
        this.adopt(result);
      }
      this.ended(!(result instanceof DiskError));
    });
  }

  private ended(isSaved: boolean): void {
    this.write = undefined;
    if (!isSaved) this.removeOthers();
    for (const waiter of this.waiters.splice(0)) waiter(isSaved);
  }

  private drop(): void {
    if (this.current !== undefined) this.adopt(undefined);
  }

  /** The next commit contains every change that the checkpoint has seen. */
  private adopt(checkpoint: SavedCheckpoint | undefined): void {
    const { host, log, directory, backend } = this.options;
    this.current = checkpoint;
    backend.stampWith(checkpoint && new CheckpointStamper(host, log, { directory, ...checkpoint }));
    backend.commitStamp(() => this.removeOthers());
  }

  private removeOthers(): void {
    const { host, log, directory } = this.options;
    if (this.isClosed) return;
    const warn = (error: DiskError | undefined): void => {
      if (error === undefined || error.code === 'ENOENT') return;
      log.warn('failed to remove an old index checkpoint', { error: error.message });
    };
    try {
      if (host.disk.stat(directory) === undefined) return;
      for (const name of host.disk.list(directory)) {
        const id = FILE_NAME.exec(name)?.[1];
        if (id === undefined || id === this.current?.id || id === this.write?.id) continue;
        host.disk.remove(`${directory}/${name}`, warn);
      }
    } catch (error) {
      if (!(error instanceof DiskError)) throw error;
      warn(error);
    }
  }
}

const FILE_NAME = /^([0-9a-f]{32})\.(?:keys|pages[01])$/;
