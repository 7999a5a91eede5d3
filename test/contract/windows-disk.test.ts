// Replacing and locking open files, under the injected rules of Windows.
// The injection changes the whole process, so this file cannot run with the unit tests.

import assert from 'node:assert/strict';
import fs from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { promisify } from 'node:util';
import { temporaryFolder } from '../harness/folders.js';
import { createBorder } from '../../src/host/node/border.js';
import { WindowsDisk } from '../../src/host/node/windows-disk.js';

if (process.platform === 'linux') {
  process.env.FOREIGN_PLATFORM = 'win32';
  await import('../doubles/foreign-platform.js');
}

const skip = process.platform !== 'win32' && 'needs Windows, or Linux to inject its rules';

function setUp(t: TestContext) {
  const disk = new WindowsDisk(createBorder(assert.ifError));
  t.after(() => new Promise<void>((resolve) => disk.close(resolve)));
  const folder = temporaryFolder(t, 'windows');
  const path = join(folder, 'db');
  fs.writeFileSync(path, 'old');
  const old = disk.open(path, { mode: 'read-write' });
  const next = disk.open(`${path}.tmp`, { mode: 'create-new' });
  next.writeNow(Buffer.from('new'), 0);
  const replace = () => promisify(disk.rename).call(disk, next.path, path);
  return { disk, folder, path, old, next, replace };
}

for (const hasLinks of [true, false]) {
  test(`readers of a replaced file keep its contents (hard links: ${hasLinks})`, async (t) => {
    const { folder, path, old, replace } = setUp(t);
    if (!hasLinks) {
      const refuse = () => {
        throw Object.assign(new Error(), { code: 'ENOTSUP' });
      };
      t.mock.method(fs, 'linkSync', refuse, { times: 1 });
      syncBuiltinESMExports();
    }
    let isReplaced = false;
    const read = () => promisify(old.read).call(old, Buffer.alloc(3), 0);
    const readers = Array.from({ length: 16 }, async () => {
      while (!isReplaced) assert.equal(String(await read()), 'old');
    });
    await replace().finally(() => {
      isReplaced = true;
    });
    await Promise.all(readers);
    assert.equal(String(await read()), 'old');
    old.close();
    assert.equal(fs.readFileSync(path, 'utf8'), 'new');
    assert.deepEqual(fs.readdirSync(folder), ['db']);
  });
}

test('a rename waits for another program to close the target', async (t) => {
  const { path, replace } = setUp(t);
  setTimeout(fs.closeSync, 50, fs.openSync(path, 'r'));
  await replace();
  assert.equal(fs.readFileSync(path, 'utf8'), 'new');
});

test('after a failed rename, writes still reach the target', async (t) => {
  const { folder, path, old, next, replace } = setUp(t);
  next.close();
  fs.rmSync(next.path);
  await assert.rejects(replace(), { code: 'ENOENT' });
  old.writeNow(Buffer.from('O'), 0);
  assert.equal(fs.readFileSync(path, 'utf8'), 'Old');
  assert.deepEqual(fs.readdirSync(folder), ['db']);
});

test('the lock yields to a foreign handle, survives a replacement and ends with the file', {
  skip,
}, async (t) => {
  const { disk, folder, path, old, next, replace } = setUp(t);
  const probe = () => fs.writeFileSync(join(folder, '.touch'), Buffer.alloc(0));
  const foreign = fs.openSync(path, 'r');
  assert.equal(disk.lockNow(old), 'busy');
  fs.closeSync(foreign);
  assert.deepEqual([disk.lockNow(old), disk.lockNow(next)], ['locked', 'locked']);
  await replace();
  old.close();
  assert.throws(probe, { code: 'EBUSY' });
  next.close();
  assert.doesNotThrow(probe);
});
