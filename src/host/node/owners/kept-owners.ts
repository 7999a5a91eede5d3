// Keeps a data directory usable for its service user when a tool changes it, also as root.
//
// A new entry gets the owner of its directory, and a file that replaces another gets that one's owner and
// mode. Changes go through a descriptor, so a symbolic link cannot redirect them.

import {
  closeSync,
  constants,
  existsSync,
  fchmodSync,
  fchownSync,
  openSync,
  statSync,
} from 'node:fs';
import { dirname, resolve, sep } from 'node:path';
import { atOnce } from '../disk-error.js';

export class KeptOwners {
  private readonly prefixes: readonly string[];

  /** Only these directories, their missing parents and their contents are changed. */
  constructor(directories: readonly string[]) {
    this.prefixes = directories.filter((path) => path !== '').map((path) => resolve(path) + sep);
  }

  covers(path: string): boolean {
    return this.prefixes.some((prefix) => resolve(path).startsWith(prefix));
  }

  /** Throws DiskError. */
  onCreated(path: string): void {
    if (this.covers(path)) copyOwner(dirname(path), path, false);
    else if (this.prefixes.some((prefix) => prefix.startsWith(resolve(path) + sep))) {
      // A volume's root often belongs to root. The member's other directory then shows the service user.
      const model = [dirname(path), ...this.prefixes].find(hasOwnerOtherThanRoot);
      if (model !== undefined) copyOwner(model, path, false);
    }
  }

  /** Throws DiskError. */
  beforeRename(from: string, to: string): void {
    if (this.covers(to)) copyOwner(to, from, true);
  }
}

function hasOwnerOtherThanRoot(path: string): boolean {
  return existsSync(path) && statSync(path).uid !== 0;
}

function copyOwner(model: string, path: string, withMode: boolean): void {
  atOnce('chown', path, () => {
    const stat = statSync(model, { throwIfNoEntry: false });
    if (stat === undefined) return;
    const descriptor = openSync(path, constants.O_RDONLY | constants.O_NOFOLLOW);
    try {
      if (withMode) fchmodSync(descriptor, stat.mode & 0o777);
      fchownSync(descriptor, stat.uid, stat.gid);
    } catch (error) {
      // Only root may give a file away, and some volumes have no owners.
      if (!['EPERM', 'ENOTSUP', 'EINVAL'].includes(Object(error).code)) throw error;
    } finally {
      closeSync(descriptor);
    }
  });
}
