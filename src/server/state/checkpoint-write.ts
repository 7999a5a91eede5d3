// Writes the key index to a new checkpoint file and syncs it: in slices and pieces, so that it
// neither delays requests nor needs memory in proportion to the index.

import { concatBytes } from '../../base/bytes.js';
import { type DiskDone, DiskError, type DiskFile, type Host, type Job } from '../../host/host.js';
import { IndexEncoder, type IndexPosition } from '../../mvcc/index/index-file.js';
import type { KeyIndex } from '../../mvcc/index/key-index.js';
import { type CheckpointPlace, keysPath } from '../../storage/backend/checkpoint-stamp.js';
import type { SavedCheckpoint } from './checkpoint-loading.js';

/** A checkpoint is written in pieces of at least this size. */
const CHECKPOINT_WRITE_BYTES = 1_048_576;
/** A checkpoint is synced in parts, so that no sync of the WAL waits behind all of it. */
const CHECKPOINT_SYNC_BYTES = 8 * 1_048_576;

export interface CheckpointTask {
  readonly place: CheckpointPlace;
  readonly index: KeyIndex;
  readonly position: IndexPosition;
  /** The disk space that the checkpoint must leave to the WAL and the database. */
  readonly reservedBytes: number;
}

export class CheckpointWrite {
  readonly id: string;
  private readonly host: Host;
  private readonly task: CheckpointTask;
  private readonly done: (result: SavedCheckpoint | DiskError) => void;
  private readonly encoder: IndexEncoder;
  private readonly job: Job;
  private file: DiskFile | undefined;
  private readonly blocks: Uint8Array[] = [];
  private blocksBytes = 0;
  private sizeBytes = 0;
  private syncedBytes = 0;
  private isOver = false;

  /** The caller removes the file after a failure or `cancel`. */
  constructor(host: Host, task: CheckpointTask, done: CheckpointWrite['done']) {
    this.id = task.place.id;
    this.host = host;
    this.task = task;
    this.done = done;
    this.encoder = new IndexEncoder(task.index, this.id, task.position);
    this.job = host.jobs.start('low', (pastBudget) => {
      try {
        return this.advance(this.file ?? this.create(), pastBudget);
      } catch (error) {
        if (!(error instanceof DiskError)) throw error;
        this.end(error);
        return 'done';
      }
    });
  }

  /** `done` is not called any more. */
  cancel(): void {
    this.isOver = true;
    this.job.cancel();
    this.file?.close();
    this.file = undefined;
  }

  private create(): DiskFile {
    const { disk } = this.host;
    const { place, index, reservedBytes } = this.task;
    disk.makeDirectory(place.directory);
    // The index takes less space in the file than in memory.
    if (disk.freeBytes(place.directory) < index.sizeBytes() + reservedBytes) {
      throw new DiskError('ENOSPC', 'create', keysPath(place));
    }
    this.file = disk.open(keysPath(place), { mode: 'create-new' });
    return this.file;
  }

  /** Encodes blocks until the slice is over, or there are enough of them for a write. */
  private advance(file: DiskFile, pastBudget: () => boolean): 'again' | 'wait' {
    do {
      const block = this.encoder.nextBlock();
      if (block !== undefined) {
        this.blocks.push(block.slice());
        this.blocksBytes += block.length;
      }
      if (block === undefined || this.blocksBytes >= CHECKPOINT_WRITE_BYTES) {
        this.writeBlocks(file, block === undefined);
        return 'wait';
      }
    } while (!pastBudget());
    return 'again';
  }

  private writeBlocks(file: DiskFile, isLast: boolean): void {
    const { id, encoder } = this;
    const bytes = concatBytes(this.blocks.splice(0));
    const sizeBytes = this.sizeBytes + bytes.length;
    const next = this.step(() => {
      if (isLast) this.end({ id, sizeBytes, keysCrc: encoder.crc, entryCount: encoder.entryCount });
      else this.job.wake();
    });
    const written = this.step(() => {
      if (isLast || sizeBytes - this.syncedBytes >= CHECKPOINT_SYNC_BYTES) {
        this.syncedBytes = sizeBytes;
        file.sync(next);
      } else next(undefined);
    });
    if (bytes.length === 0) written(undefined);
    else file.writeAt(bytes, this.sizeBytes, written);
    this.sizeBytes = sizeBytes;
    this.blocksBytes = 0;
  }

  private step(next: () => void): DiskDone {
    return (error) => {
      if (this.isOver) return;
      if (error === undefined) next();
      else this.end(error);
    };
  }

  private end(result: SavedCheckpoint | DiskError): void {
    this.cancel();
    this.done(result);
  }
}
