// What the server reports about directories that it cannot read or write.

import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { chmodSync, mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { FileDriver } from '../../../src/host/node/backup/file-driver.js';
import { temporaryFolder } from '../../harness/folders.js';
import { OUR_ETCD } from '../../harness/oracles.js';
import { enterOwnNamespaces, run } from '../../harness/own-namespaces.js';
import { requireTool } from '../../harness/required-tools.js';

const skip = requireTool('unshare', enterOwnNamespaces());
if (!skip) run('ip link set lo up');

/** Without capabilities, root is subject to file permissions too. */
function failedStart(...flags: string[]): string {
  const command = ['--bounding-set=-all', OUR_ETCD, ...flags];
  return spawnSync('setpriv', command, { encoding: 'utf8', timeout: 60_000 }).stderr;
}

test('an unreadable data directory names the user, the owner and the remedy', { skip }, (t) => {
  const folder = temporaryFolder(t, 'unreadable');
  mkdirSync(join(folder, 'member'));
  chmodSync(join(folder, 'member'), 0);
  const facts =
    /EACCES; etcd runs as root \(uid 0\), and .*member.. belongs to uid 0 with mode 0; /;
  const log = failedStart(`--data-dir=${folder}`);
  assert.match(log, facts);
  assert.match(log, /chown -R/);
  // A parent directory may belong to other programs too.
  const below = failedStart(`--data-dir=${folder}/member/data`);
  assert.match(below, facts);
  assert.doesNotMatch(below, /chown -R/);
});

test('a directory on a read-only file system fails with EROFS', { skip }, async (t) => {
  const folder = temporaryFolder(t, 'read-only');
  run(`mount -t tmpfs -o ro tmpfs ${folder}`);
  try {
    const upload = new FileDriver(join(folder, 'a', 'b')).create('object');
    await assert.rejects(upload.write([new Uint8Array(1)], true), { code: 'EROFS' });
    const rotation = ['--enable-log-rotation', `--log-outputs=${folder}/a/b/etcd.log`];
    assert.match(failedStart(`--data-dir=${folder}`, ...rotation), /EROFS|read-only file system/);
  } finally {
    run(`umount ${folder}`);
  }
});
