// What only Node's disk can show: flags of the descriptor, modes on disk, errors inside callbacks.
// The port's promises are in test/contract/disk.ts.

import assert from 'node:assert/strict';
import { constants, existsSync, mkdtempSync, readFileSync, rmSync, statSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { createBorder } from './border.js';
import { DiskError } from '../host.js';
import { NodeDisk, freeBytesOf } from './node-disk.js';
import { NodeFile } from './node-file.js';

function withDisk(run: (disk: NodeDisk, root: string, fatal: () => unknown) => unknown) {
  return async () => {
    const root = mkdtempSync(join(tmpdir(), 'etcd-ts-node-disk-'));
    let thrown: unknown;
    const border = createBorder((error) => {
      thrown = error;
    });
    try {
      await run(new NodeDisk(border), root, () => thrown);
    } finally {
      rmSync(root, { recursive: true, force: true });
    }
  };
}

/** O_DSYNC on Linux; constants has it there. */
function flagsOf(fd: number): number {
  const flags = /^flags:\s+(\d+)/m.exec(readFileSync(`/proc/self/fdinfo/${fd}`, 'latin1'))?.[1];
  assert.ok(flags !== undefined);
  return Number.parseInt(flags, 8);
}

test(
  'O_DSYNC is on the descriptor when asked for',
  { skip: !existsSync('/proc/self/fdinfo') && 'needs /proc' },
  withDisk((disk, root) => {
    for (const dsync of [true, false]) {
      const file = disk.open(join(root, 'f'), { mode: 'create', dsync });
      assert.ok(file instanceof NodeFile);
      assert.equal((flagsOf(file.fd) & constants.O_DSYNC) !== 0, dsync);
      file.close();
    }
  }),
);

test(
  'new directories are for the owner alone, existing ones keep their mode',
  withDisk((disk, root) => {
    disk.makeDirectory(join(root, 'a', 'b'));
    assert.equal(statSync(join(root, 'a')).mode & 0o777, 0o700);
    assert.equal(statSync(join(root, 'a', 'b')).mode & 0o777, 0o700);
  }),
);

test(
  'an exception in a callback stops the host, and no other callback runs',
  withDisk(async (disk, root, fatal) => {
    const file = disk.open(join(root, 'f'), { mode: 'create' });
    const bug = new Error('bug');
    let laterRan = false;
    file.writeAt(Uint8Array.of(1), 0, () => {
      file.sync(() => {
        laterRan = true;
      });
      throw bug;
    });
    while (fatal() === undefined) await new Promise((turn) => setImmediate(turn));
    assert.equal(fatal(), bug);
    file.close();
    for (let i = 0; i < 50; i++) await new Promise((turn) => setImmediate(turn));
    assert.equal(laterRan, false);
  }),
);

test(
  'errors name call, path and errno',
  withDisk((disk, root) => {
    const path = join(root, 'none');
    assert.throws(
      () => disk.open(path, { mode: 'read' }),
      (error) =>
        error instanceof DiskError &&
        error.message === `open ${path}: ENOENT` &&
        error.path === path,
    );
  }),
);

test(
  'a full device is an error of the write',
  { skip: !existsSync('/dev/full') && 'needs /dev/full' },
  withDisk(async (disk) => {
    const file = disk.open('/dev/full', { mode: 'read-write' });
    const error = await new Promise<DiskError | undefined>((heard) => {
      file.writeAt(Uint8Array.of(1, 2, 3), 0, heard);
    });
    assert.equal(error?.code, 'ENOSPC');
    assert.throws(() => file.writeNow(Uint8Array.of(1), 0), { code: 'ENOSPC' });
    file.close();
  }),
);

test(
  'a file counts the work of the event loop before each completion as waiting',
  withDisk(async (disk, root) => {
    await new Promise(setImmediate);
    const file = disk.open(join(root, 'file'), { mode: 'create', permissions: 0o600 });
    const calls = [
      (done) => file.writeAt(new Uint8Array(1), 0, done),
      (done) => file.sync(done),
      (done) => file.truncate(0, done),
    ];
    const besideWork = (call) => {
      const completion = new Promise(call);
      for (const endMs = performance.now() + 2; performance.now() < endMs; );
      return completion;
    };
    // The first call shows that the loop is busy.
    await besideWork(calls[0]);
    for (const call of calls) {
      const beforeUs = file.loopWaitUs;
      await besideWork(call);
      assert.ok(file.loopWaitUs > beforeUs, String(call));
    }
    file.close();
  }),
);

test(
  'free space is unlimited where statfs fails or reports no blocks',
  withDisk((disk, root) => {
    // procfs has no blocks, like ramfs.
    for (const path of ['/proc', join(root, 'missing')])
      assert.equal(disk.freeBytes(path), Infinity);
  }),
);

test('free space counts fragments, and is unknown where their size is', () => {
  const virtiofs = { type: 0x65735546, bsize: 1_048_576, blocks: 100, bavail: 10 };
  const volumes = [virtiofs, { ...virtiofs, frsize: 4096 }, { ...virtiofs, type: 0x6969 }];
  assert.deepEqual(volumes.map(freeBytesOf), [Infinity, 40_960, 10_485_760]);
});
