// A real file system that is soon full: memory with a bound, mounted for one test.
//
// Where mounting is not allowed a test is skipped with one plain line; the faults of the simulated
// disk (test/sweep) show the same there.

import { spawnSync } from 'node:child_process';
import { closeSync, mkdtempSync, openSync, rmdirSync, statfsSync, writeSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { TestContext } from 'node:test';

const CHUNK = Buffer.alloc(65_536, 0x62);
const PAGE = CHUNK.subarray(0, 4096);

export class SmallDisk {
  readonly path: string;

  /** undefined: nobody may mount here. */
  static mount(t: TestContext, sizeBytes: number): SmallDisk | undefined {
    const path = mkdtempSync(join(tmpdir(), 'etcd-small-disk-'));
    const args = ['-t', 'tmpfs', '-o', `size=${sizeBytes}`, 'tmpfs', path];
    if (spawnSync('mount', args).status !== 0) {
      const words = 'mounting a small file system is not allowed here';
      t.skip(words);
      rmdirSync(path);
      return undefined;
    }
    t.after(() => {
      // Its files may be open still.
      spawnSync('umount', ['--lazy', path]);
      rmdirSync(path);
    });
    return new SmallDisk(path);
  }

  private constructor(path: string) {
    this.path = path;
  }

  get freeBytes(): number {
    const { bavail, bsize } = statfsSync(this.path);
    return bavail * bsize;
  }

  /** Takes all that is free but this, with a file of its own. */
  fillBut(leftBytes: number): void {
    const file = openSync(join(this.path, 'ballast'), 'a');
    try {
      while (this.freeBytes >= leftBytes + CHUNK.length) writeSync(file, CHUNK);
      while (this.freeBytes >= leftBytes + PAGE.length) writeSync(file, PAGE);
    } catch (error) {
      // A running member can take the last pages between the check and the write.
      if (leftBytes > 0 || (error as NodeJS.ErrnoException).code !== 'ENOSPC') throw error;
    } finally {
      closeSync(file);
    }
  }

  grow(sizeBytes: number): void {
    spawnSync('mount', ['-o', `remount,size=${sizeBytes}`, this.path]);
  }
}
