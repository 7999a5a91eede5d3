// The files of a site: a tmpfs volume per machine, and a directory that all machines share.
//
// A detached shell unmounts and removes them when its stdin closes. The kernel closes that pipe
// however this process ends, so the cleanup also follows SIGKILL.

import assert from 'node:assert/strict';
import { type ChildProcess, spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import * as fs from 'node:fs';
import type { Socket } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { outputOf } from '../../../harness/program-output.js';

const VOLUME_BYTES = 4 * 2 ** 30;
const BALLAST_CHUNK = Buffer.alloc(65_536);
const SHRINK_ATTEMPTS_MAX = 20;

/** The second attempt covers programs that were still exiting during the first. */
const CLEANUP = `read -r _
for volume in "$1"/volume-*; do umount --lazy "$volume"; done
rm -rf "$1" || { sleep 1; rm -rf "$1"; }`;

export class SiteStorage {
  readonly root = fs.mkdtempSync(
    join(fs.existsSync('/dev/shm') ? '/dev/shm' : tmpdir(), 'etcd-drill-'),
  );
  readonly shared = join(this.root, 'shared');
  private readonly cleaner: ChildProcess;

  constructor() {
    this.cleaner = spawn('sh', ['-c', CLEANUP, 'sh', this.root], {
      detached: true,
      stdio: ['pipe', 'ignore', 'ignore'],
    });
    this.cleaner.unref();
    // The pipes of a child process are sockets.
    (this.cleaner.stdin as Socket).unref();
    fs.chmodSync(this.root, 0o755);
    fs.mkdirSync(this.shared);
    fs.chmodSync(this.shared, 0o777);
  }

  createVolume(name: string): Volume {
    return new Volume(join(this.root, `volume-${encodeURIComponent(name)}`));
  }

  async remove(): Promise<void> {
    this.cleaner.ref();
    this.cleaner.stdin?.end();
    await once(this.cleaner, 'exit');
    assert.ok(!fs.existsSync(this.root), `failed to remove ${this.root}`);
  }
}

/** A plain directory where mounting is not permitted. It cannot be filled then. */
export class Volume {
  readonly path: string;
  private readonly ballast: string;
  private readonly isMounted: boolean;

  constructor(path: string) {
    this.path = path;
    this.ballast = join(path, 'ballast');
    fs.mkdirSync(path);
    const args = ['-t', 'tmpfs', '-o', `size=${VOLUME_BYTES}`, 'tmpfs', path];
    this.isMounted = spawnSync('mount', args).status === 0;
    fs.chmodSync(path, 0o1777);
  }

  /** As on any full volume, deleting a file afterwards frees its space. */
  fill(): void {
    assert.ok(this.isMounted, 'a full volume needs the permission to mount a tmpfs');
    this.shrink();
    try {
      for (;;) fs.appendFileSync(this.ballast, BALLAST_CHUNK);
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code !== 'ENOSPC') throw error;
    }
  }

  free(): void {
    if (this.isMounted) outputOf('mount', ['-o', `remount,size=${VOLUME_BYTES}`, this.path]);
    fs.rmSync(this.ballast, { force: true });
  }

  /** A remount fails if a running program has outgrown the new size in the meantime. */
  private shrink(): void {
    for (let attempt = 1; attempt <= SHRINK_ATTEMPTS_MAX; attempt++) {
      const { blocks, bfree, bsize } = fs.statfsSync(this.path);
      const sizeBytes = (blocks - bfree) * bsize + attempt * 2 ** 20;
      if (spawnSync('mount', ['-o', `remount,size=${sizeBytes}`, this.path]).status === 0) return;
    }
    assert.fail(`failed to shrink the volume ${this.path}`);
  }
}
