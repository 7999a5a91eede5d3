// Writes the key index to a new checkpoint file and syncs it: one block at a time, so that it
// neither delays requests nor needs memory in proportion to the index.

import { CHECKPOINT_SYNC_BYTES } from '../../base/limits.js';
import { type DiskDone, DiskError, type DiskFile, type Host, type Job } from '../../host/host.js';
import { IndexEncoder, type IndexPosition } from '../../mvcc/index/index-file.js';
import type { KeyIndex } from '../../mvcc/index/key-index.js';
import { type CheckpointPlace, keysPath } from '../../storage/backend/checkpoint-stamp.js';
import type { SavedCheckpoint } from './checkpoint-loading.js';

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
    this.job = host.jobs.start('low', () => {
      try {
        this.writeBlock(this.file ?? this.create());
      } catch (error) {
        if (!(error instanceof DiskError)) throw error;
        this.end(error);
      }
      return this.isOver ? 'done' : 'wait';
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

  private writeBlock(file: DiskFile): void {
    const block = this.encoder.nextBlock();
    if (block === undefined) {
      const { id, sizeBytes } = this;
      const saved = {
        id,
        sizeBytes,
        keysCrc: this.encoder.crc,
        entryCount: this.encoder.entryCount,
      };
      file.sync(this.step(() => this.end(saved)));
      return;
    }
    const next = this.step(() => this.job.wake());
    const written = this.step(() => {
      this.sizeBytes += block.length;
      if (this.sizeBytes - this.syncedBytes < CHECKPOINT_SYNC_BYTES) next(undefined);
      else {
        this.syncedBytes = this.sizeBytes;
        file.sync(next);
      }
    });
    file.writeAt(block, this.sizeBytes, written);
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
