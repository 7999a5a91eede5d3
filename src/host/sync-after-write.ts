// Durable writes without O_DSYNC, which does not flush the drive's cache on macOS and which Node
// does not offer on Windows. Each write is followed by fdatasync, which libuv maps to F_FULLFSYNC
// and FlushFileBuffers.
//
// A kernel may report a write-back error to one sync only, whichever write was lost. So the syncs
// of a file run one at a time, and after a failed one no write or sync succeeds.

import { assert } from '../base/assert.js';
import { type DiskDone, DiskError, type DiskFile } from './host.js';

/** Unlike a write that finds the disk full, a failed sync must not be retried or ignored. */
class SyncError extends DiskError {
  override isOutOfSpace(): boolean {
    return false;
  }
}

export class SyncAfterWrite implements DiskFile {
  readonly path: string;
  private readonly file: DiskFile;
  /** Callbacks that the next sync completes. */
  private readonly waiting: DiskDone[] = [];
  private writesInFlight = 0;
  private isSyncing = false;
  private isClosed = false;
  private failure: SyncError | undefined;

  constructor(file: DiskFile) {
    this.file = file;
    this.path = file.path;
  }

  writeAt(bytes: Uint8Array, positionBytes: number, done: DiskDone): void {
    assert(!this.isClosed, 'a closed file is not used');
    this.writesInFlight++;
    this.file.writeAt(bytes, positionBytes, (error) => {
      this.writesInFlight--;
      if (error === undefined) this.waiting.push(done);
      this.advance();
      if (error !== undefined) done(error);
    });
  }

  sync(done: DiskDone): void {
    assert(!this.isClosed, 'a closed file is not used');
    this.waiting.push(done);
    this.advance();
  }

  close(): void {
    this.isClosed = true;
    this.advance();
  }

  writeNow(bytes: Uint8Array, positionBytes: number): void {
    this.file.writeNow(bytes, positionBytes);
    this.syncNow();
  }

  syncNow(): void {
    if (this.failure !== undefined) throw this.failure;
    this.file.syncNow();
  }

  get loopWaitUs(): number | undefined {
    return this.file.loopWaitUs;
  }

  sizeBytes(): number {
    return this.file.sizeBytes();
  }

  readAt(target: Uint8Array, positionBytes: number): number {
    return this.file.readAt(target, positionBytes);
  }

  read(...args: Parameters<DiskFile['read']>): void {
    this.file.read(...args);
  }

  truncate(sizeBytes: number, done: DiskDone): void {
    this.file.truncate(sizeBytes, done);
  }

  truncateNow(sizeBytes: number): void {
    this.file.truncateNow(sizeBytes);
  }

  /** Starts the next sync, or completes a close once nothing is in flight. */
  private advance(): void {
    if (this.isSyncing) return;
    if (this.waiting.length === 0) {
      if (this.isClosed && this.writesInFlight === 0) this.file.close();
      return;
    }
    const covered = this.waiting.splice(0);
    this.isSyncing = true;
    this.file.sync((error) => {
      this.isSyncing = false;
      if (error !== undefined) this.failure ??= new SyncError(error.code, 'fdatasync', this.path);
      this.advance();
      for (const done of covered) done(this.failure);
    });
  }
}
