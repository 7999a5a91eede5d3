// The disk of a member without a directory: what the member stores is in memory, and what it is
// told to read (certificates, keys of tokens) lies where the program says, in files of the machine.

import type { Disk, DiskFile, FileStat, Host, OpenOptions } from '../host/host.js';
import { MemoryDisk } from '../host/memory/memory-disk.js';

/** Nothing can lie there on a real disk, so no file of the machine is hidden by it. */
export const FOLDER_IN_MEMORY = '/dev/null/etcd';

export class DiskInMemory extends MemoryDisk {
  private readonly machine: Disk;

  /** `former`: of the life before, whose files are found here again. */
  constructor({ disk, timers }: Host, former: DiskInMemory | undefined) {
    super(timers, former);
    this.machine = disk;
  }

  override open(path: string, options: OpenOptions): DiskFile {
    const isOwn = path.startsWith(FOLDER_IN_MEMORY) || options.mode !== 'read';
    return isOwn ? super.open(path, options) : this.machine.open(path, options);
  }

  override stat(path: string): FileStat | undefined {
    return path.startsWith(FOLDER_IN_MEMORY) ? super.stat(path) : this.machine.stat(path);
  }
}
