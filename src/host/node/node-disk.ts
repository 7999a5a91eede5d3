// The disk of Node: names, directories, locks. Open files are node-file.ts.
//
// Calls that answer later run in libuv's thread pool; calls that answer at once (`…Now`, open,
// stat, list) stop the event loop and are meant for boot and tools. A new directory is made durable
// here, because those who need it make it together with its parents and cannot know which of them
// are new.

import {
  close,
  closeSync,
  constants,
  existsSync,
  fstatSync,
  mkdirSync,
  open,
  openSync,
  readdirSync,
  rename,
  renameSync,
  rmSync,
  type Stats,
  statfsSync,
  statSync,
  unlink,
  unlinkSync,
} from 'node:fs';
import { dirname, resolve } from 'node:path';
import { assert } from '../../base/assert.js';
import type { Border } from './border.js';
import { AlignedBuffers, openDirect } from './direct-writes.js';
import { syncDirectory, syncDirectoryNow } from './directory-sync.js';
import { DiskCalls } from './disk-calls.js';
import { atOnce, toDiskError } from './disk-error.js';
import {
  type Disk,
  type DiskDone,
  DiskError,
  type DiskFile,
  type FileStat,
  type OpenOptions,
} from '../host.js';
import { SyncAfterWrite } from '../sync-after-write.js';
import { KeptOwners } from './owners/kept-owners.js';
import { NodeFile } from './node-file.js';
import { lockDescriptor, lockDescriptorNow } from './node-lock.js';

/** What etcd gives (fileutil.PrivateFileMode, PrivateDirMode). */
const PERMISSIONS_DEFAULT = 0o600;
const DIRECTORY_PERMISSIONS = 0o700;
const PERMISSION_BITS = 0o7777;
/** stat counts allocated space in these units on every system. */
const STAT_BLOCK_BYTES = 512;

/** Relative ones begin where the program was started. */
export function absolutePath(path: string): string {
  return resolve(path);
}

const MODE_FLAGS: Readonly<Record<OpenOptions['mode'], number>> = {
  read: constants.O_RDONLY,
  'read-write': constants.O_RDWR,
  create: constants.O_RDWR | constants.O_CREAT,
  'create-new': constants.O_RDWR | constants.O_CREAT | constants.O_EXCL,
};

export class NodeDisk implements Disk {
  protected readonly border: Border;
  protected readonly calls = new DiskCalls();
  private readonly buffers = new AlignedBuffers();
  private readonly owners: KeptOwners;

  constructor(border: Border, keepsOwnersIn: readonly string[] = []) {
    this.border = border;
    this.owners = new KeptOwners(keepsOwnersIn);
  }

  open(path: string, options: OpenOptions): DiskFile {
    if (options.dsync !== true || process.platform === 'linux') return this.openFile(path, options);
    return new SyncAfterWrite(this.openFile(path, { ...options, dsync: false }));
  }

  protected openFile(path: string, options: OpenOptions): NodeFile {
    const flags = MODE_FLAGS[options.mode] | (options.dsync === true ? constants.O_DSYNC : 0);
    const permissions = options.permissions ?? PERMISSIONS_DEFAULT;
    const isNew =
      options.mode.startsWith('create') && this.owners.covers(path) && !existsSync(path);
    const fd = atOnce('open', path, () => openSync(path, flags, permissions));
    if (isNew) this.owners.onCreated(path);
    const stat = atOnce('fstat', path, () => fstatSync(fd));
    // Reading a directory opens without complaint; every later call would fail in its own words.
    if (stat.isDirectory()) {
      closeSync(fd);
      throw new DiskError('EISDIR', 'open', path);
    }
    const directFd = options.dsync === true ? openDirect(path) : undefined;
    const direct = directFd === undefined ? undefined : { fd: directFd, buffers: this.buffers };
    return new NodeFile({ border: this.border, calls: this.calls, path, fd, direct });
  }

  stat(path: string): FileStat | undefined {
    try {
      const stat = statSync(path);
      return {
        kind: kindOf(stat),
        sizeBytes: stat.isFile() ? stat.size : 0,
        permissions: stat.mode & PERMISSION_BITS,
        allocatedBytes: stat.isFile() ? stat.blocks * STAT_BLOCK_BYTES : 0,
        version: `${stat.dev} ${stat.ino} ${stat.size} ${stat.mtimeMs} ${stat.ctimeMs}`,
      };
    } catch (error) {
      const { code } = toDiskError(error, 'stat', path);
      if (code === 'ENOENT' || code === 'ENOTDIR') return undefined;
      throw toDiskError(error, 'stat', path);
    }
  }

  freeBytes(path: string): number {
    try {
      return freeBytesOf(statfsSync(path));
    } catch {
      // The write that follows reports a path that is wrong, or a volume that is full.
    }
    return Number.POSITIVE_INFINITY;
  }

  list(path: string): string[] {
    return atOnce('scandir', path, () => readdirSync(path)).sort();
  }

  makeDirectory(path: string): void {
    const missing: string[] = [];
    let at = resolve(path);
    // Upwards to what exists; on Windows even the root may be missing.
    while (this.stat(at) === undefined) {
      if (at === dirname(at)) throw new DiskError('ENOENT', 'mkdir', path);
      missing.push(at);
      at = dirname(at);
    }
    if (this.stat(at)?.kind !== 'directory') throw new DiskError('ENOTDIR', 'mkdir', path);
    for (const directory of missing.reverse()) {
      makeOne(directory);
      this.owners.onCreated(directory);
      this.syncDirectoryNow(dirname(directory));
    }
  }

  rename(from: string, to: string, done: DiskDone): void {
    this.calls.begin();
    try {
      this.owners.beforeRename(from, to);
    } catch (error) {
      setImmediate(() => this.answer(done, error as NodeJS.ErrnoException, 'chown', from));
      return;
    }
    rename(from, to, (error) => this.answer(done, error, 'rename', from));
  }

  probe(path: string, done: DiskDone): void {
    this.calls.begin();
    // Without O_NONBLOCK, a named pipe would wait for a writer.
    open(path, constants.O_RDONLY | constants.O_NONBLOCK, (error, descriptor) => {
      // The volume has just responded, and the caller reads it on this thread next.
      try {
        if (!error) closeSync(descriptor);
      } catch {
        // Nothing was written, and the descriptor is released anyway.
      }
      this.answer(done, error, 'open', path);
    });
  }

  create(path: string, done: DiskDone): void {
    this.calls.begin();
    open(path, MODE_FLAGS['create-new'], PERMISSIONS_DEFAULT, (error, descriptor) => {
      if (error) this.answer(done, error, 'open', path);
      else close(descriptor, (failure) => this.answer(done, failure, 'close', path));
    });
  }

  remove(path: string, done: DiskDone): void {
    this.calls.begin();
    unlink(path, (error) => this.answer(done, error, 'unlink', path));
  }

  syncDirectory(path: string, done: DiskDone): void {
    this.calls.begin();
    syncDirectory(path, (error) => {
      this.calls.end();
      this.border.run1(done, error);
    });
  }

  lock(
    file: DiskFile,
    done: (error: DiskError | undefined, result: 'locked' | 'busy' | 'unsupported') => void,
  ): void {
    assert(file instanceof NodeFile, 'a lock is taken on a file of this disk');
    file.beginCall();
    // The descriptor stays open until the lock's child has it.
    lockDescriptor(file.fd, file.path, (error, result) => {
      file.endCall();
      this.border.run2(done, error, result);
    });
  }

  renameNow(from: string, to: string): void {
    this.owners.beforeRename(from, to);
    atOnce('rename', from, () => renameSync(from, to));
  }

  removeNow(path: string): void {
    atOnce('unlink', path, () => unlinkSync(path));
  }

  removeTreeNow(path: string): void {
    atOnce('rm', path, () => rmSync(path, { recursive: true, force: true }));
  }

  syncDirectoryNow(path: string): void {
    syncDirectoryNow(path);
  }

  lockNow(file: DiskFile): 'locked' | 'busy' | 'unsupported' {
    assert(file instanceof NodeFile, 'a lock is taken on a file of this disk');
    return lockDescriptorNow(file.fd, file.path);
  }

  /** Lets go of every file, once no call is under way. */
  close(done: () => void): void {
    this.calls.close(done);
  }

  private answer(
    done: DiskDone,
    error: NodeJS.ErrnoException | null | undefined,
    call: string,
    path: string,
  ): void {
    this.calls.end();
    const failed = error !== null && error !== undefined;
    this.border.run1(done, failed ? toDiskError(error, call, path) : undefined);
  }
}

/**
 * One that came into being meanwhile is fine. Not Node's `recursive`: where mkdir answers ENOENT
 * although the parent exists (/proc), it tries for ever.
 */
function makeOne(path: string): void {
  try {
    mkdirSync(path, { mode: DIRECTORY_PERMISSIONS });
  } catch (error) {
    const failure = toDiskError(error, 'mkdir', path);
    if (failure.code !== 'EEXIST') throw failure;
    // Its target may be a volume that is not mounted, so it is not created.
    if (!existsSync(path)) throw new DiskError('ENOENT', 'follow symbolic link', path);
  }
}

function kindOf(stat: Stats): FileStat['kind'] {
  if (stat.isFile()) return 'file';
  return stat.isDirectory() ? 'directory' : 'other';
}

/** The statfs type of FUSE, which virtiofs has too. */
const FUSE_TYPE = 0x65735546;

/** Blocks are counted in `frsize`, which older Node.js versions omit. With FUSE, `bsize` can be anything else. */
export function freeBytesOf(
  volume: Record<'type' | 'bsize' | 'blocks' | 'bavail', number> & { readonly frsize?: number },
): number {
  const blockBytes = volume.frsize ?? (volume.type === FUSE_TYPE ? 0 : volume.bsize);
  return volume.blocks * blockBytes > 0 ? volume.bavail * blockBytes : Number.POSITIVE_INFINITY;
}
