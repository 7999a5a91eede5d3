// A disk in memory: the clean twin of NodeDisk for unit tests and for embedded members that want no
// files. Everything happens at once; only the answers come later, through Timers, as they would
// from a thread pool. So a read sees every write issued before it without further ado, and syncs
// have nothing to do. For what a crash leaves, use the simulator's disk.
//
// The content outlives `close` of a file: open the same path again, as after a restart.

import { assert } from '../../base/assert.js';
import { FileTree } from './file-tree.js';
import {
  type Disk,
  type DiskDone,
  DiskError,
  type DiskFile,
  type FileStat,
  type OpenOptions,
  type Timers,
} from '../host.js';
import { newZeroChunk, SparseBytes } from './sparse-bytes.js';

const PERMISSIONS_DEFAULT = 0o600;

/** A file apart from its names: it lives on while it is open. */
interface Inode {
  readonly bytes: SparseBytes;
  lockedBy: MemoryFile | undefined;
}

export class MemoryDisk implements Disk {
  private readonly timers: Timers;
  private readonly tree: FileTree<Inode>;
  /** Shared by all files: see sparse-bytes.ts. */
  private readonly zeros: Uint8Array<ArrayBuffer>;

  /** `former`: the disk of a host that is gone, whose files are found here again. */
  constructor(timers: Timers, former?: MemoryDisk) {
    this.timers = timers;
    this.tree = former?.tree ?? new FileTree();
    this.zeros = former?.zeros ?? newZeroChunk();
  }

  open(path: string, options: OpenOptions): DiskFile {
    const place = this.tree.place(path, 'open');
    const { mode } = options;
    let node = place.node;
    if (node?.kind === 'directory') throw new DiskError('EISDIR', 'open', path);
    if (node !== undefined && mode === 'create-new') throw new DiskError('EEXIST', 'open', path);
    if (node === undefined) {
      if (mode === 'read' || mode === 'read-write') throw new DiskError('ENOENT', 'open', path);
      const content = { bytes: new SparseBytes(this.zeros), lockedBy: undefined };
      node = { kind: 'file', content, permissions: options.permissions ?? PERMISSIONS_DEFAULT };
      place.parent.entries.set(place.name, node);
    }
    return new MemoryFile(this.timers, path, node.content, mode !== 'read');
  }

  stat(path: string): FileStat | undefined {
    return this.tree.stat(path, ({ bytes }) => ({
      sizeBytes: bytes.sizeBytes,
      allocatedBytes: bytes.allocatedBytes,
    }));
  }

  freeBytes(): number {
    return Number.POSITIVE_INFINITY;
  }

  list(path: string): string[] {
    return this.tree.list(path);
  }

  makeDirectory(path: string): void {
    this.tree.makeDirectory(path);
  }

  rename(from: string, to: string, done: DiskDone): void {
    this.answer(() => this.renameNow(from, to), done);
  }

  remove(path: string, done: DiskDone): void {
    this.answer(() => this.removeNow(path), done);
  }

  syncDirectory(path: string, done: DiskDone): void {
    this.answer(() => this.syncDirectoryNow(path), done);
  }

  lock(
    file: DiskFile,
    done: (error: DiskError | undefined, result: 'locked' | 'busy' | 'unsupported') => void,
  ): void {
    const result = this.lockNow(file);
    this.timers.after(0, () => done(undefined, result));
  }

  renameNow(from: string, to: string): void {
    const { source, target, node } = this.tree.renamePlaces(from, to);
    source.parent.entries.delete(source.name);
    target.parent.entries.set(target.name, node);
  }

  removeNow(path: string): void {
    const { parent, name } = this.tree.removePlace(path);
    parent.entries.delete(name);
  }

  removeTreeNow(path: string): void {
    if (this.tree.find(path) === undefined) return;
    const { parent, name } = this.tree.place(path, 'rm');
    parent.entries.delete(name);
  }

  /** Nothing is ever lost here; only the path is checked. */
  syncDirectoryNow(path: string): void {
    this.tree.directory(path, 'fsync');
  }

  lockNow(file: DiskFile): 'locked' | 'busy' | 'unsupported' {
    assert(file instanceof MemoryFile, 'a lock is taken on a file of this disk');
    // Held by the open file, as flock holds it: closing lets go, and the same file may lock twice.
    return file.lock() ? 'locked' : 'busy';
  }

  /** The change is made at once and told later, as a disk does that is never slow. */
  private answer(work: () => void, done: DiskDone): void {
    let error: DiskError | undefined;
    try {
      work();
    } catch (thrown) {
      if (!(thrown instanceof DiskError)) throw thrown;
      error = thrown;
    }
    this.timers.after(0, () => done(error));
  }
}

class MemoryFile implements DiskFile {
  readonly path: string;
  private readonly timers: Timers;
  private readonly inode: Inode;
  private readonly isWritable: boolean;
  private isClosed = false;
  /** Writes and truncations that have not answered yet: they must not overlap one another. */
  private writesInFlight = 0;
  private isTruncating = false;

  constructor(timers: Timers, path: string, inode: Inode, isWritable: boolean) {
    this.timers = timers;
    this.path = path;
    this.inode = inode;
    this.isWritable = isWritable;
  }

  sizeBytes(): number {
    this.assertOpen();
    return this.inode.bytes.sizeBytes;
  }

  readAt(target: Uint8Array, positionBytes: number): number {
    this.assertOpen();
    return this.inode.bytes.read(target, positionBytes);
  }

  read(
    target: Uint8Array,
    positionBytes: number,
    done: (error: DiskError | undefined, bytes: Uint8Array) => void,
  ): void {
    const count = this.readAt(target, positionBytes);
    this.timers.after(0, () => done(undefined, target.subarray(0, count)));
  }

  writeAt(bytes: Uint8Array, positionBytes: number, done: DiskDone): void {
    this.assertOpen();
    assert(!this.isTruncating, 'a write waits for the truncation before it');
    this.writesInFlight++;
    if (this.isWritable) this.inode.bytes.write(bytes, positionBytes);
    this.answerChange('write', done);
  }

  sync(done: DiskDone): void {
    this.assertOpen();
    this.timers.after(0, () => done(undefined));
  }

  truncate(sizeBytes: number, done: DiskDone): void {
    this.assertOpen();
    assert(this.writesInFlight === 0, 'a truncation waits for the writes before it');
    this.writesInFlight++;
    this.isTruncating = true;
    if (this.isWritable) this.inode.bytes.truncate(sizeBytes);
    this.answerChange('ftruncate', done);
  }

  close(): void {
    this.assertOpen();
    this.isClosed = true;
    if (this.inode.lockedBy === this) this.inode.lockedBy = undefined;
  }

  writeNow(bytes: Uint8Array, positionBytes: number): void {
    this.assertOpen();
    if (!this.isWritable) throw new DiskError('EBADF', 'write', this.path);
    this.inode.bytes.write(bytes, positionBytes);
  }

  syncNow(): void {
    this.assertOpen();
  }

  truncateNow(sizeBytes: number): void {
    this.assertOpen();
    if (!this.isWritable) throw new DiskError('EINVAL', 'ftruncate', this.path);
    this.inode.bytes.truncate(sizeBytes);
  }

  lock(): boolean {
    this.assertOpen();
    const holder = this.inode.lockedBy;
    // What a host held that is gone is free: its timers stand for it.
    const isHeld = holder !== undefined && holder !== this && holder.timers === this.timers;
    if (isHeld) return false;
    this.inode.lockedBy = this;
    return true;
  }

  private answerChange(call: string, done: DiskDone): void {
    // What Linux answers on a file that was opened for reading.
    const code = call === 'write' ? 'EBADF' : 'EINVAL';
    const error = this.isWritable ? undefined : new DiskError(code, call, this.path);
    this.timers.after(0, () => {
      this.writesInFlight--;
      this.isTruncating = false;
      done(error);
    });
  }

  private assertOpen(): void {
    assert(!this.isClosed, 'a closed file is not used');
  }
}
