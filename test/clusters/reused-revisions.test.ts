// Without further flags, no restore and no forced start lets a watcher miss changes silently.

import assert from 'node:assert/strict';
import { cpSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { startServer } from '../harness/built-server.js';
import { startCluster } from '../harness/cluster-processes.js';
import { EtcdctlProcess } from '../harness/etcdctl-process.js';
import { eventually } from '../harness/eventually.js';
import { temporaryFolder } from '../harness/folders.js';
import { assertWatchFails, etcdutl, read, restoreAll, write } from '../harness/lost-writes.js';
import { findOracles, OUR_ETCD, skipWithout } from '../harness/oracles.js';
import { startProxy } from '../harness/proxy-process.js';

const THREE = [OUR_ETCD, OUR_ETCD, OUR_ETCD];
const COMPACTED = /required revision has been compacted/;
const goEtcdctl = findOracles()?.etcdctl;
const skip = skipWithout(goEtcdctl);

async function save(t, member) {
  const path = join(temporaryFolder(t, 'snapshot'), 'saved.db');
  await new EtcdctlProcess(member.clientUrl, `snapshot save ${path}`).output();
  return path;
}

test('a single member is restored twice from one snapshot, and once with its history', async (t) => {
  const member = await startServer(t);
  const first = await write(member, 'first');
  await write(member, 'saved');
  const path = await save(t, member);
  for (let round = 0; round < 2; round++) {
    const seen = await write(member, 'lost');
    await member.stop();
    restoreAll([member], 'snapshot', 'restore', path);
    await member.start();
    await assertWatchFails(member, seen);
    assert.equal(await read(member), 'saved');
  }
  await member.stop();
  restoreAll([member], 'snapshot', 'restore', path, '--bump-revision=0');
  await member.start();
  assert.equal(await read(member, first), 'first');
  assert.equal(await write(member, 'next'), first + 2);
});

test('three members agree on the revision, also for a snapshot of a restored cluster', async (t) => {
  const cluster = await startCluster(t, { binaries: THREE });
  for (const value of ['first', 'second']) {
    await write(cluster.member(0), value);
    const path = await save(t, cluster.member(0));
    const seen = await write(cluster.member(0), 'lost');
    await cluster.kill9();
    restoreAll(cluster.members, 'snapshot', 'restore', path);
    await cluster.start();
    for (const member of cluster.members) await assertWatchFails(member, seen);
    assert.equal(await read(cluster.member(2)), value);
    await write(cluster.member(1), 'next');
    await cluster.assertEqualHashes();
  }
});

test('a recovery in place passes a restored cluster that is ahead of the clock', async (t) => {
  const member = await startServer(t);
  await write(member, 'saved');
  const path = await save(t, member);
  await member.stop();
  restoreAll([member], 'snapshot', 'restore', path, `--bump-revision=${9e13}`, '--mark-compacted');
  await member.start();
  const seen = await write(member, 'lost');
  await member.stop();
  assert.equal(etcdutl('recover', '--in-place', path, `--data-dir=${member.dataDir}`).status, 0);
  await member.start();
  await assertWatchFails(member, seen);
});

test('three members are restored twice to one point of a backup', async (t) => {
  const url = `file://${temporaryFolder(t, 'archive')}`;
  const cluster = await startCluster(t, { binaries: THREE, flags: [`--backup-url=${url}`] });
  const untilListed = (revision) =>
    eventually(async () => {
      assert.match(etcdutl('backup', 'list', url).stdout, new RegExp(`to revision ${revision} `));
    }, 500);
  const point = await write(cluster.member(0), 'saved');
  // Otherwise the first base snapshot can be later than that point.
  await untilListed(point);
  for (let round = 0; round < 2; round++) {
    const seen = await write(cluster.member(0), 'lost');
    await untilListed(seen);
    await cluster.kill9();
    restoreAll(cluster.members, 'backup', 'restore', url, `--revision=${point}`, '--timeline=1');
    await cluster.start();
    for (const member of cluster.members) await assertWatchFails(member, seen);
    assert.equal(await read(cluster.member(2)), 'saved');
  }
});

test('a stale member is forced, and a member that joins gets its revisions', async (t) => {
  const cluster = await startCluster(t, { binaries: THREE });
  const [stale, other] = cluster.members;
  await write(stale, 'kept');
  await stale.stop();
  await other.untilServing();
  const seen = await write(other, 'lost');
  await cluster.kill9();
  await stale.start(['--force-new-cluster']);
  await assertWatchFails(stale, seen);
  assert.equal(await read(stale), 'kept');
  const raised = await write(stale, 'raised');
  await stale.kill9();
  await stale.start(['--force-new-cluster']);
  assert.equal(await write(stale, 'last'), raised + 1, 'a second start raises nothing');
  assert.equal(await read(await cluster.join('d', []), raised), 'raised');
  await stale.stop();
  const { status, stdout } = etcdutl('check', `--data-dir=${stale.dataDir}`);
  assert.equal(status, 0, stdout);
  assert.doesNotMatch(stdout, /damage: /);
  const salvaged = etcdutl('salvage', `--data-dir=${stale.dataDir}`, `${stale.dataDir}.db`);
  assert.match(salvaged.stdout, new RegExp(`at revision ${raised + 1}: nothing was lost`));
});

test('the only voter is forced on an earlier copy of its directory', async (t) => {
  const member = await startServer(t);
  const copy = join(temporaryFolder(t, 'copy'), 'data');
  await write(member, 'copied');
  await member.stop();
  cpSync(member.dataDir, copy, { recursive: true });
  await member.start();
  const seen = await write(member, 'lost');
  await member.kill9();
  const forced = await startServer(t, { dataDir: copy, flags: ['--force-new-cluster'] });
  await assertWatchFails(forced, seen);
  assert.equal(await read(forced), 'copied');
});

test('a watcher of a forced cluster fails after three members are restored below it', async (t) => {
  const cluster = await startCluster(t, { binaries: THREE });
  const [first] = cluster.members;
  const path = await save(t, first);
  await cluster.kill9();
  await first.start(['--force-new-cluster']);
  const seen = await write(first, 'lost');
  await first.kill9();
  restoreAll(cluster.members, 'snapshot', 'restore', path);
  await cluster.start();
  const watch = new EtcdctlProcess(first.clientUrl, `watch k --rev=${seen + 1}`);
  await watch.fails(COMPACTED);
});

test('a second restore of three members cancels the watchers ahead of it', { skip }, async (t) => {
  const cluster = await startCluster(t, { binaries: THREE, flags: ['--enable-v2'] });
  const [first] = cluster.members;
  await write(first, 'saved');
  const path = await save(t, first);
  const restore = async () => {
    await cluster.kill9();
    restoreAll(cluster.members, 'snapshot', 'restore', path);
    await cluster.start();
  };
  await restore();
  const from = await write(first, 'lost');
  const running = new EtcdctlProcess(first.clientUrl, `watch k --rev=${from}`, '', goEtcdctl);
  t.after(() => running.child.kill());
  const seen = await write(first, 'seen');
  await eventually(() => assert.match(running.stdout, /seen/));
  await restore();
  await running.fails(COMPACTED);

  const v2 = await fetch(`${first.clientUrl}/v2/keys/k?wait=true&waitIndex=${seen + 1}`);
  assert.deepEqual([v2.status, (await v2.json()).errorCode], [400, 401]);

  const endpoints = [first.clientUrl];
  const proxy = await startProxy(t, OUR_ETCD, { kind: 'grpc-proxy', endpoints });
  const resume = (url) => new EtcdctlProcess(url, `watch k --rev=${seen + 1}`).fails(COMPACTED);
  for (const { clientUrl } of cluster.members) await resume(clientUrl);
  await resume(proxy.url);
  // Beside a watch that it could share.
  const current = await write(first, 'current');
  const shared = new EtcdctlProcess(proxy.url, `watch k --rev=${current}`);
  t.after(() => shared.child.kill());
  await eventually(() => assert.match(shared.stdout, /current/));
  await resume(proxy.url);
  await write(first, 'later');
  await eventually(() => assert.match(shared.stdout, /later/));
});
