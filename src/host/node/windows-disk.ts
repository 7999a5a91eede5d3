// The Disk interface on Windows, which has no flock and cannot rename over an open file.
//
// Replacing an open file: give it a second name, close it, rename, reopen it by the second name and
// remove that name. The rename stays atomic, and readers keep the old contents. A crash can leave
// the second name, `tmp…`, which etcd-ts and Go etcd both remove at startup.
//
// Locking: a file that is opened without sharing cannot be renamed, so the lock is a separate file
// and covers the directory. It is named `.touch` because Go etcd writes that file before it opens
// the database, and exits if it cannot. A running Go etcd is detected by its handle on the database.
//
// Virus scanners and indexers hold files open briefly, so renames and removals are retried.
// Source: libuv src/win/fs.c; etcd client/pkg/fileutil.

import { randomUUID } from 'node:crypto';
import {
  closeSync,
  constants,
  copyFileSync,
  fstatSync,
  linkSync,
  openSync,
  statSync,
} from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { assert } from '../../base/assert.js';
import {
  type Disk,
  type DiskDone,
  DiskError,
  type DiskFile,
  type FileStat,
  type OpenOptions,
} from '../host.js';
import { atOnce } from './disk-error.js';
import { NodeDisk } from './node-disk.js';
import { NodeFile } from './node-file.js';
import type { LockResult } from './node-lock.js';
import { setTimeout } from './real-timers.js';

/** Flags of libuv that Node passes through but does not export: no sharing; delete on close. */
const UV_FS_O_EXLOCK = 0x1000_0000;
const UV_FS_O_TEMPORARY = 0x40;
const LOCK_FLAGS = constants.O_RDWR | constants.O_CREAT | UV_FS_O_EXLOCK | UV_FS_O_TEMPORARY;
const RETRY_MS = 20;
const RETRIES_MAX = 100;

export class WindowsDisk extends NodeDisk {
  private readonly files = new Map<NodeFile, OpenOptions['mode']>();
  /** The descriptor of the lock file, which the locked files of one directory share. */
  private readonly locks = new Map<NodeFile, number>();

  protected override openFile(path: string, options: OpenOptions): NodeFile {
    const file = super.openFile(path, options);
    this.files.set(file, options.mode);
    file.onClosed = () => {
      this.files.delete(file);
      this.unlock(file);
    };
    return file;
  }

  /** ACLs control access. The mode that libuv makes up would only cause a false warning. */
  override stat(path: string): FileStat | undefined {
    const stat = super.stat(path);
    return stat?.kind === 'directory' ? { ...stat, permissions: 0o700 } : stat;
  }

  override rename(from: string, to: string, done: DiskDone): void {
    this.retry((finish) => this.renameWhenIdle(from, to, finish), done);
  }

  override renameNow(from: string, to: string): void {
    retryNow(() => this.replace(from, to));
  }

  override remove(path: string, done: DiskDone): void {
    this.retry((finish) => super.remove(path, finish), done);
  }

  override removeNow(path: string): void {
    retryNow(() => super.removeNow(path));
  }

  override lock(file: DiskFile, done: Parameters<Disk['lock']>[1]): void {
    let result: LockResult = 'unsupported';
    const error = errorOf(() => {
      result = this.lockNow(file);
    });
    this.later(0, () => done(error, result));
  }

  override lockNow(file: DiskFile): LockResult {
    assert(file instanceof NodeFile, 'a lock is taken on a file of this disk');
    if (this.locks.has(file)) return 'locked';
    const error = errorOf(() => {
      this.locks.set(file, this.lockDirectory(file));
      if (this.files.get(file) !== 'create-new') this.checkSoleHandle(file);
    });
    if (error === undefined) return 'locked';
    this.unlock(file);
    if (error.code === 'EBUSY') return 'busy';
    throw error;
  }

  private lockDirectory(file: NodeFile): number {
    const path = lockPathOf(file);
    for (const [other, fd] of this.locks) if (lockPathOf(other) === path) return fd;
    const fd = atOnce('open', path, () => openSync(path, LOCK_FLAGS));
    this.calls.opened(fd);
    return fd;
  }

  /** Throws EBUSY if the file is open anywhere else. */
  private checkSoleHandle(file: NodeFile): void {
    const { path } = file;
    this.detach(file);
    try {
      closeSync(atOnce('open', path, () => openSync(path, constants.O_RDONLY | UV_FS_O_EXLOCK)));
    } finally {
      this.attach(file, path);
    }
  }

  private unlock(file: NodeFile): void {
    const fd = this.locks.get(file);
    this.locks.delete(file);
    if (fd === undefined || [...this.locks.values()].includes(fd)) return;
    if (this.calls.mayClose(fd)) closeSync(fd);
  }

  private renameWhenIdle(from: string, to: string, done: DiskDone): void {
    const targets = this.filesAt(to);
    if (targets.length === 0) {
      super.rename(from, to, done);
      return;
    }
    for (const file of targets) file.pauseReads();
    const poll = (): void => {
      if (!this.filesAt(to).every((file) => file.isIdle())) {
        this.later(1, poll);
        return;
      }
      const error = errorOf(() => this.replace(from, to));
      for (const file of targets) file.resumeReads();
      done(error);
    };
    this.later(0, poll);
  }

  private replace(from: string, to: string): void {
    const targets = this.filesAt(to);
    if (targets.length === 0) {
      super.renameNow(from, to);
      return;
    }
    const alias = join(dirname(to), `tmp${randomUUID()}`);
    try {
      // FAT and some network shares have no hard links.
      const linkError = errorOf(() => atOnce('link', to, () => linkSync(to, alias)));
      if (linkError !== undefined) atOnce('copy', to, () => copyFileSync(to, alias));
      for (const file of targets) this.detach(file);
      const error = errorOf(() => super.renameNow(from, to));
      // Before reopening: Windows may otherwise keep the name for as long as the file is open.
      if (error !== undefined) errorOf(() => super.removeNow(alias));
      for (const file of targets) this.attach(file, error === undefined ? alias : to);
      if (error !== undefined) throw error;
    } finally {
      errorOf(() => super.removeNow(alias));
    }
  }

  /** Compares file IDs, because a file may have been renamed since it was opened. */
  private filesAt(path: string): NodeFile[] {
    if (this.stat(path)?.kind !== 'file') return [];
    const target = atOnce('stat', path, () => statSync(path, { bigint: true }));
    return [...this.files.keys()].filter(
      (file) =>
        resolve(dirname(file.path)) === resolve(dirname(path)) &&
        fstatSync(file.fd, { bigint: true }).ino === target.ino,
    );
  }

  private detach(file: NodeFile): void {
    assert(file.isIdle(), 'a file is reopened only between calls');
    if (this.calls.mayClose(file.fd)) closeSync(file.fd);
    file.fd = -1;
  }

  private attach(file: NodeFile, path: string): void {
    const flags = this.files.get(file) === 'read' ? 'r' : 'r+';
    const open = (): void => {
      file.fd = atOnce('open', path, () => openSync(path, flags));
    };
    const error = errorOf(() => retryNow(open));
    // Not a DiskError: the caller would take it for a failed rename and continue with this file.
    if (error !== undefined) throw new Error(`failed to reopen ${file.path}: ${error.message}`);
    this.calls.opened(file.fd);
  }

  private retry(attempt: (done: DiskDone) => void, done: DiskDone, left = RETRIES_MAX): void {
    attempt((error) => {
      if (left === 0 || !isInUse(error)) done(error);
      else this.later(RETRY_MS, () => this.retry(attempt, done, left - 1));
    });
  }

  private later(delayMs: number, run: () => void): void {
    this.calls.begin();
    setTimeout(() => {
      this.border.run(run);
      this.calls.end();
    }, delayMs);
  }
}

function lockPathOf(file: NodeFile): string {
  return resolve(dirname(file.path), '.touch');
}

function retryNow(attempt: () => void): void {
  for (let left = RETRIES_MAX; ; left--) {
    const error = errorOf(attempt);
    if (error === undefined) return;
    if (left === 0 || !isInUse(error)) throw error;
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, RETRY_MS);
  }
}

function isInUse(error: DiskError | undefined): boolean {
  return error?.code === 'EBUSY' || error?.code === 'EPERM';
}

function errorOf(work: () => void): DiskError | undefined {
  try {
    work();
    return undefined;
  } catch (error) {
    if (error instanceof DiskError) return error;
    throw error;
  }
}
