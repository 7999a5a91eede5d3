// Direct writes on the real file system, and the fallback to buffered ones.

import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import fs from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { fileURLToPath } from 'node:url';
import { createBorder } from './border.js';
import { NodeDisk } from './node-disk.js';

const isExt4OrXfs = (path: string) => [0xef53, 0x58465342].includes(fs.statfsSync(path).type);
/** The temporary directory is often on tmpfs, or on a container's overlayfs. */
const parent = [tmpdir(), fileURLToPath(new URL('../../..', import.meta.url))].find(isExt4OrXfs);
const skip =
  (process.platform !== 'linux' || parent === undefined) &&
  'needs Linux, with the temporary directory or the checkout on ext4 or XFS';

function isDirect(fd: number): boolean {
  const flags = /^flags:\s+(\d+)/m.exec(fs.readFileSync(`/proc/self/fdinfo/${fd}`, 'latin1'));
  const value = Number.parseInt(flags?.[1] ?? '', 8);
  assert.notEqual(value & fs.constants.O_DSYNC, 0);
  return (value & fs.constants.O_DIRECT) !== 0;
}

/** Other tests of this process may still be closing descriptors of their own. */
function descriptorsOf(path: string): number {
  const { dev, ino } = fs.statSync(path);
  return fs.readdirSync('/proc/self/fd').filter((fd) => {
    const stat = fs.statSync(`/proc/self/fd/${fd}`, { throwIfNoEntry: false });
    return stat?.dev === dev && stat.ino === ino;
  }).length;
}

/** Writes random bytes, checks that they read back, and returns the kind of each system call. */
async function write(t: TestContext, ranges: number[][], firstCallBytes = Infinity) {
  const root = fs.mkdtempSync(join(parent, 'etcd-ts-direct-'));
  const calls: string[] = [];
  const realWrite = fs.write;
  t.mock.method(fs, 'write', (fd, bytes, offset, length, position, done) => {
    const sizeBytes = calls.length === 0 ? Math.min(length, firstCallBytes) : length;
    calls.push(isDirect(fd) ? 'direct' : 'buffered');
    realWrite(fd, bytes, offset, sizeBytes, position, done);
  });
  syncBuiltinESMExports();
  t.after(() => {
    t.mock.restoreAll();
    syncBuiltinESMExports();
    fs.rmSync(root, { recursive: true });
  });
  const path = join(root, 'f');
  const file = new NodeDisk(createBorder(assert.ifError)).open(path, {
    mode: 'create',
    dsync: true,
  });
  for (const [at, sizeBytes] of ranges) {
    const bytes = randomBytes(sizeBytes + 1).subarray(1);
    assert.ifError(await new Promise((resolve) => file.writeAt(bytes, at, resolve)));
    // This also fills the page cache, which the next direct write has to invalidate.
    assert.ok(bytes.equals(fs.readFileSync(path).subarray(at, at + sizeBytes)));
  }
  assert.equal(descriptorsOf(path), 2);
  file.close();
  assert.equal(descriptorsOf(path), 0);
  return calls.join(' ');
}

test('whole blocks are written directly, from memory of any alignment', { skip }, async (t) => {
  const ranges = [4096, 8192, 3 * 1_048_576, 4096].map((sizeBytes) => [4096, sizeBytes]);
  assert.equal(await write(t, ranges), 'direct direct direct direct');
});

test('after a write of a partial block, the file stays buffered', { skip }, async (t) => {
  const ranges = [4096, 100, 4096].map((sizeBytes) => [0, sizeBytes]);
  assert.equal(await write(t, ranges), 'direct buffered buffered');
});

test('a direct write that the kernel rejects is repeated buffered', { skip }, async (t) => {
  const ranges = [0, 8192].map((at) => [at, 8192]);
  assert.equal(await write(t, ranges, 100), 'direct buffered buffered');
});
