// Makes the entries of a directory durable, where the file system can.
//
// Windows flushes only handles that are open for writing, and may deny one for a directory. Some
// network and FUSE file systems cannot sync a directory at all. Neither is a failure of the disk,
// whereas EIO and ENOSPC are.

import { close, closeSync, constants, fsync, fsyncSync, open, openSync } from 'node:fs';
import type { DiskDone, DiskError } from '../host.js';
import { toDiskError } from './disk-error.js';

const IS_WINDOWS = process.platform === 'win32';
const FLAGS = IS_WINDOWS ? constants.O_RDWR : constants.O_RDONLY | constants.O_DIRECTORY;
const UNSUPPORTED = {
  open: IS_WINDOWS ? ['EPERM', 'EBUSY', 'EISDIR'] : [],
  fsync: ['EPERM', 'EINVAL', 'ENOTSUP', 'ENOSYS', 'EISDIR'],
};

export function syncDirectory(path: string, done: DiskDone): void {
  open(path, FLAGS, (openError, fd) => {
    if (openError !== null) {
      done(failureOf(openError, 'open', path));
      return;
    }
    fsync(fd, (syncError) => {
      close(fd, (closeError) => done(failureOf(syncError ?? closeError, 'fsync', path)));
    });
  });
}

export function syncDirectoryNow(path: string): void {
  let fd: number | undefined;
  try {
    fd = openSync(path, FLAGS);
    fsyncSync(fd);
  } catch (error) {
    const failure = failureOf(error, fd === undefined ? 'open' : 'fsync', path);
    if (failure !== undefined) throw failure;
  } finally {
    if (fd !== undefined) closeSync(fd);
  }
}

function failureOf(error: unknown, call: 'open' | 'fsync', path: string): DiskError | undefined {
  if (error === null) return undefined;
  const failure = toDiskError(error, call, path);
  return UNSUPPORTED[call].includes(failure.code) ? undefined : failure;
}
