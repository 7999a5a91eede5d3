// A file that tells how much of it has been read at once; everything else passes through.

import type { DiskDone, DiskFile } from '../../host/host.js';
import type { Progress } from '../command/progress.js';

export class WatchedFile implements DiskFile {
  readonly path: string;
  /** Without it, the store reads through the thread pool even what the kernel has cached. */
  readonly isCached: DiskFile['isCached'];
  private readonly file: DiskFile;
  private readonly ofBytes: number;
  private readonly progress: Progress;
  private readBytes = 0;

  constructor(file: DiskFile, progress: Progress) {
    this.path = file.path;
    this.isCached = file.isCached?.bind(file);
    this.file = file;
    this.ofBytes = file.sizeBytes();
    this.progress = progress;
  }

  readAt(target: Uint8Array, positionBytes: number): number {
    const count = this.file.readAt(target, positionBytes);
    this.readBytes += count;
    this.progress.report(this.readBytes, this.ofBytes);
    return count;
  }

  sizeBytes(): number {
    return this.file.sizeBytes();
  }

  read(...call: Parameters<DiskFile['read']>): void {
    this.file.read(...call);
  }

  writeAt(...call: Parameters<DiskFile['writeAt']>): void {
    this.file.writeAt(...call);
  }

  sync(done: DiskDone): void {
    this.file.sync(done);
  }

  truncate(sizeBytes: number, done: DiskDone): void {
    this.file.truncate(sizeBytes, done);
  }

  close(): void {
    this.file.close();
  }

  writeNow(bytes: Uint8Array, positionBytes: number): void {
    this.file.writeNow(bytes, positionBytes);
  }

  syncNow(): void {
    this.file.syncNow();
  }

  truncateNow(sizeBytes: number): void {
    this.file.truncateNow(sizeBytes);
  }
}
