// Every kind of file operation of the server and the tools, for programs on any platform.

import assert from 'node:assert/strict';
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import type { TestContext } from 'node:test';
import { startCluster } from '../harness/cluster-processes.js';
import { MemberProcess } from '../harness/member-process.js';
import { temporaryFolder } from '../harness/folders.js';
import { run } from '../harness/installed-package.js';

const TIMEOUT_MS = 60_000;

async function put(member: MemberProcess, sizeBytes: number): Promise<void> {
  const body = JSON.stringify({ key: btoa('filler'), value: btoa('v'.repeat(sizeBytes)) });
  const response = await fetch(`${member.clientUrl}/v3/kv/put`, { method: 'POST', body });
  assert.equal(response.status, 200, await response.text());
}

/** `bin` is the directory of the three programs. */
export async function exerciseStorage(t: TestContext, bin: string): Promise<void> {
  const binary = join(bin, 'etcd');
  const flags = ['--snapshot-count=10', '--snapshot-catchup-entries=5'];
  const cluster = await startCluster(t, { binaries: [binary, binary, binary], flags });
  t.after(() => restored.kill9());
  const folder = temporaryFolder(t, 'platform');
  const restored = new MemberProcess({ binary, dataDir: join(folder, 'restored') });
  const ctl = (member: MemberProcess, ...args: string[]): string =>
    run(
      join(bin, 'etcdctl'),
      [`--endpoints=${member.clientUrl}`, '--command-timeout=60s', ...args],
      folder,
    );
  const utl = (...args: string[]): string => run(join(bin, 'etcdutl'), args, folder);

  // A follower receives a snapshot and is defragmented. Both replace its open database.
  const leader = await cluster.leader();
  const follower = cluster.member(leader === cluster.member(0) ? 1 : 0);
  await follower.kill9();
  for (let i = 0; i < 250; i++) await put(leader, 10);
  await follower.start();
  await leader.untilLogged(/sent database snapshot/, TIMEOUT_MS);
  ctl(follower, 'defrag');
  ctl(follower, 'put', 'key', 'kept');
  assert.throws(() => utl('defrag', `--data-dir=${follower.dataDir}`, '--timeout=1s'), /: timeout/);
  await follower.kill9();
  await follower.start();
  await cluster.assertEqualHashes();

  ctl(follower, 'snapshot', 'save', join(folder, 'backup.db'));
  await cluster.kill9();
  utl('snapshot', 'status', 'backup.db');
  utl('snapshot', 'restore', 'backup.db', `--data-dir=${restored.dataDir}`);
  utl('defrag', `--data-dir=${restored.dataDir}`);
  await restored.start();
  for (let i = 0; i < 50; i++) await put(restored, 1_400_000);
  const names = readdirSync(join(restored.dataDir, 'member', 'wal'));
  assert.equal(names.filter((name) => name.endsWith('.wal')).length, 2);
  await restored.kill9();
  await restored.start();
  assert.equal(ctl(restored, 'get', 'key'), 'key\nkept\n');
  assert.doesNotMatch(restored.logText, /check file permission/);
}
