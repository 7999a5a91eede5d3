// The Disk of one host in a virtual process. It adds to SimDisk what several processes on one machine
// need: a working directory, a full volume, and files and locks that are released when the host ends.

import { assert } from '../../../../src/base/assert.js';
import {
  type Disk,
  type DiskDone,
  DiskError,
  type DiskFile,
  type FileStat,
  type OpenOptions,
} from '../../../../src/host/host.js';
import type { Border } from '../../../../src/host/node/border.js';
import type { SimDisk } from '../../../../src/sim/world/sim-disk.js';
import type { SimInode } from '../../../../src/sim/world/sim-inode.js';
import type { Volume } from './volume.js';

const FREE_BYTES = 100 * 2 ** 30;

interface OpenFile {
  readonly file: DiskFile;
  readonly inode: SimInode;
  changesInFlight: number;
}

export class ProcessDisk implements Disk {
  private readonly files = new Map<DiskFile, OpenFile>();
  /** Includes closed files. */
  private readonly changing = new Set<OpenFile>();
  private callsInFlight = 0;
  private onIdle: (() => void) | undefined;
  private readonly disk: SimDisk;
  private readonly volume: Volume;
  private readonly border: Border;

  constructor(disk: SimDisk, volume: Volume, border: Border) {
    this.disk = disk;
    this.volume = volume;
    this.border = border;
  }

  open(path: string, options: OpenOptions): DiskFile {
    const file = this.at(path, (absolute) => this.disk.open(absolute, options));
    const inode = this.volume.drive.inodeAt(file.path);
    assert(inode !== undefined, 'an opened file exists');
    const open = { file, inode, changesInFlight: 0 };
    const handle = this.handleOf(path, open);
    this.files.set(handle, open);
    return handle;
  }

  stat(path: string): FileStat | undefined {
    return path === '' ? undefined : this.at(path, (absolute) => this.disk.stat(absolute));
  }

  freeBytes(path: string): number {
    if (this.stat(path) === undefined) throw new DiskError('ENOENT', 'statfs', path);
    return this.volume.isFullAt(path) ? 0 : FREE_BYTES;
  }

  list(path: string): string[] {
    return this.at(path, (absolute) => this.disk.list(absolute));
  }

  makeDirectory(path: string): void {
    if (this.volume.isFullAt(path) && this.stat(path) === undefined)
      throw new DiskError('ENOSPC', 'mkdir', this.volume.resolve(path));
    this.volume.syncRemovalOf(path);
    this.at(path, (absolute) => this.disk.makeDirectory(absolute));
  }

  rename(from: string, to: string, done: DiskDone): void {
    const { volume } = this;
    this.disk.rename(volume.resolve(from), volume.resolve(to), this.track(from, done));
  }

  remove(path: string, done: DiskDone): void {
    this.disk.remove(this.volume.resolve(path), this.track(path, done));
  }

  syncDirectory(path: string, done: DiskDone): void {
    this.disk.syncDirectory(this.volume.resolve(path), this.track(path, done));
  }

  lock(...[handle, done]: Parameters<Disk['lock']>): void {
    this.disk.lock(this.fileOf(handle), this.track(handle.path, done));
  }

  renameNow(from: string, to: string): void {
    this.at(from, (absolute) => this.disk.renameNow(absolute, this.volume.resolve(to)));
  }

  removeNow(path: string): void {
    this.at(path, (absolute) => this.disk.removeNow(absolute));
  }

  removeTreeNow(path: string): void {
    this.at(path, (absolute) => this.disk.removeTreeNow(absolute));
  }

  syncDirectoryNow(path: string): void {
    this.at(path, (absolute) => this.disk.syncDirectoryNow(absolute));
  }

  lockNow(handle: DiskFile): ReturnType<Disk['lockNow']> {
    return this.disk.lockNow(this.fileOf(handle));
  }

  /** Closes all files once no call is in flight. */
  close(done: () => void): void {
    const finish = (): void => {
      this.onIdle = undefined;
      this.release();
      done();
    };
    if (this.callsInFlight > 0) this.onIdle = finish;
    else this.disk.answerLater('open', 0, finish);
  }

  /** Drops the locks. A write in flight is completed, cut short or not begun, as after a kill. */
  release(): void {
    for (const { file, inode } of this.files.values())
      if (inode.lockedBy === file) inode.lockedBy = undefined;
    for (const { inode } of this.changing) {
      const { lockedBy } = inode;
      inode.kill(this.disk.prng);
      inode.lockedBy = lockedBy;
    }
    this.files.clear();
    this.changing.clear();
  }

  private handleOf(path: string, open: OpenFile): DiskFile {
    const { file } = open;
    const handle: DiskFile = {
      path,
      sizeBytes: () => file.sizeBytes(),
      readAt: (target, at) => named(path, () => file.readAt(target, at)),
      read: (target, at, done) => file.read(target, at, this.track(path, done)),
      writeAt: (bytes, at, done) => {
        this.limitSpace(path);
        file.writeAt(bytes, at, this.trackChange(path, open, done));
      },
      sync: (done) => file.sync(this.track(path, done)),
      truncate: (size, done) => file.truncate(size, this.trackChange(path, open, done)),
      close: () => {
        file.close();
        this.files.delete(handle);
      },
      writeNow: (bytes, at) => {
        this.limitSpace(path);
        named(path, () => file.writeNow(bytes, at));
      },
      syncNow: () => named(path, () => file.syncNow()),
      truncateNow: (size) => named(path, () => file.truncateNow(size)),
    };
    return handle;
  }

  /** The drive has one capacity, but only `home` fills up. */
  private limitSpace(path: string): void {
    this.volume.drive.capacityBytes = this.volume.isFullAt(path) ? 0 : Number.POSITIVE_INFINITY;
  }

  private fileOf(handle: DiskFile): DiskFile {
    const open = this.files.get(handle);
    assert(open !== undefined, 'a lock is taken on an open file of this disk');
    return open.file;
  }

  private at<Result>(path: string, work: (absolute: string) => Result): Result {
    return named(path, () => work(this.volume.resolve(path)));
  }

  private track<Rest extends unknown[]>(
    path: string,
    done: (error: DiskError | undefined, ...rest: Rest) => void,
  ): typeof done {
    this.callsInFlight++;
    return (error, ...rest) => {
      this.callsInFlight--;
      if (this.callsInFlight === 0) this.onIdle?.();
      this.border.run(() => done(error && withPath(error, path), ...rest));
    };
  }

  private trackChange(path: string, open: OpenFile, done: DiskDone): DiskDone {
    const tracked = this.track(path, done);
    open.changesInFlight++;
    this.changing.add(open);
    return (error) => {
      if (--open.changesInFlight === 0) this.changing.delete(open);
      tracked(error);
    };
  }
}

/** Errors name the path as the program gave it. */
function named<Result>(path: string, work: () => Result): Result {
  try {
    return work();
  } catch (error) {
    throw error instanceof DiskError ? withPath(error, path) : error;
  }
}

function withPath({ code, call }: DiskError, path: string): DiskError {
  return new DiskError(code, call, path);
}
