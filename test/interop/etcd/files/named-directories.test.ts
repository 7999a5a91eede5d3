// --data-dir and --wal-dir as operators prepare them, for the server and for a restore. Go etcd
// must be able to start from the result.

import assert from 'node:assert/strict';
import { existsSync, lstatSync, mkdirSync, readdirSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { MemberProcess } from '../../../harness/member-process.js';
import { SmallDisk } from '../../../harness/disks/small-disk.js';
import { temporaryFolder } from '../../../harness/folders.js';
import { newMember, run } from '../../../harness/installed-package.js';
import { findOracles, OUR_ETCD, ROOT, skipWithout } from '../../../harness/oracles.js';

const oracles = findOracles();

function volume(path: string): string {
  mkdirSync(join(path, 'lost+found'), { recursive: true });
  return path;
}

function link(target: string, path: string): string {
  symlinkSync(target, path);
  return path;
}

function emptyDirectory(path: string): string {
  mkdirSync(path);
  return path;
}

/** Each prepares a data directory and a WAL directory. */
const LAYOUTS: Record<string, (folder: string, t: TestContext) => (string | undefined)[]> = {
  'new volumes, one inside the other': (folder) => [
    volume(`${folder}/d`),
    volume(`${folder}/d/w/`),
  ],
  'symbolic links': (folder) =>
    ['d', 'w'].map((name) => link(emptyDirectory(`${folder}/real-${name}`), `${folder}/${name}`)),
  'mount points': (_, t) => [0, 1].map(() => SmallDisk.mount(t, 2 ** 28)?.path),
};

function ctl(member: MemberProcess, ...args: string[]): string {
  return run(oracles?.etcdctl ?? '', [`--endpoints=${member.clientUrl}`, ...args], ROOT);
}

test('directories that the user names', { skip: skipWithout(oracles) }, async (t) => {
  const source = await newMember(t, OUR_ETCD);
  await source.start();
  ctl(source, 'put', 'key', 'saved');
  const snapshot = `${source.dataDir}.db`;
  ctl(source, 'snapshot', 'save', snapshot);
  await source.kill9();
  const restore = (dataDir: string, walDir: string, file = snapshot): string =>
    run(
      `${OUR_ETCD}utl`,
      ['snapshot', 'restore', file, '--data-dir', dataDir, '--wal-dir', walDir],
      ROOT,
    );

  for (const [name, prepare] of Object.entries(LAYOUTS)) {
    for (const action of ['bootstrap', 'restore']) {
      await t.test(`${action} on ${name}`, async (t) => {
        const folder = temporaryFolder(t, 'named');
        const [dataDir, walDir] = prepare(folder, t);
        if (dataDir === undefined || walDir === undefined) return;
        const identity = () =>
          [dataDir, walDir].map((path) => [
            lstatSync(path).ino,
            lstatSync(path).mode,
            existsSync(`${path}/lost+found`),
          ]);
        const before = identity();
        if (action === 'restore') restore(dataDir, walDir);
        const flags = [`--wal-dir=${walDir}`, '--heartbeat-interval=20', '--election-timeout=200'];
        const member = new MemberProcess({
          binary: OUR_ETCD,
          dataDir,
          flags,
          logPath: `${folder}/log`,
        });
        try {
          await member.start();
          if (action === 'bootstrap') ctl(member, 'put', 'key', 'saved');
          await member.stop();
          assert.deepEqual(identity(), before);
          assert.doesNotMatch(member.logText, /lost\+found/);
          member.useBinary(oracles?.etcd ?? '');
          await member.start();
          assert.equal(ctl(member, 'get', 'key'), 'key\nsaved\n');
        } finally {
          await member.kill9();
        }
      });
    }
  }

  await t.test('a refused restore leaves the directories as they were', (t) => {
    const folder = temporaryFolder(t, 'named');
    const [data, wal] = [volume(`${folder}/d`), volume(`${folder}/w`)];
    const dangling = link(`${folder}/unmounted`, `${folder}/dangling`);
    const alias = link(data, `${folder}/alias`);
    writeFileSync(`${folder}/w.tmp`, 'not a snapshot, and not a file of etcd');
    const listing = () => [folder, data, wal].map((path) => readdirSync(path));
    const before = listing();
    assert.throws(() => restore(dangling, wal), /follow symbolic link .*dangling: no such file/);
    assert.throws(() => restore(data, dangling), /follow symbolic link .*dangling: no such file/);
    assert.throws(() => restore(data, alias), /must be a dedicated directory/);
    assert.throws(() => restore(data, wal, `${folder}/w.tmp`), /missing hash/);
    assert.deepEqual(listing(), before);
    restore(data, wal);
    assert.ok(existsSync(`${folder}/w.tmp`));
  });
});
