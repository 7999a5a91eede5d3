// Go etcd beside the defaults of a first start, a restore and a forced start.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  ClusterProcesses,
  etcdctlAt,
  foundersIn,
  startCluster,
} from '../../harness/cluster-processes.js';
import { temporaryFolder } from '../../harness/folders.js';
import { GO_ETCD, skip } from '../../harness/go-etcd.js';
import { assertWatchFails, read, restoreAll, write } from '../../harness/lost-writes.js';
import { OUR_ETCD } from '../../harness/oracles.js';

for (const goCount of [1, 2]) {
  test(`${goCount} new members of Go etcd count as new, first or last`, { skip }, async (t) => {
    for (const isGoFirst of [true, false]) {
      const binaries = [0, 1, 2].map((at) => (at < goCount ? GO_ETCD : OUR_ETCD));
      const cluster = await foundersIn(temporaryFolder(t, 'cluster'), { binaries });
      t.after(() => cluster.kill9());
      for (const member of isGoFirst ? cluster.members : cluster.members.toReversed()) {
        member.spawn();
        await member.untilLogged(/serving peer traffic|bootstrapping cluster/, 30_000);
      }
      for (const member of cluster.members) await member.untilServing();
      await cluster.kill9();
    }
  });
}

test('Go etcd serves a default restore beside etcd-ts', { skip }, async (t) => {
  const cluster = await startCluster(t, { binaries: [GO_ETCD, OUR_ETCD, OUR_ETCD] });
  const [go] = cluster.members;
  await write(go, 'saved');
  await etcdctlAt(go.clientUrl, 'snapshot', 'save', `${go.dataDir}.db`);
  const seen = await write(go, 'lost');
  await cluster.kill9();
  restoreAll(cluster.members, 'snapshot', 'restore', `${go.dataDir}.db`);
  await cluster.start();
  await assertWatchFails(go, seen);
  await write(go, 'next');
  await cluster.assertEqualHashes();
});

test('Go etcd continues a forced directory, and sends its revisions on', { skip }, async (t) => {
  const old = await startCluster(t, { binaries: [GO_ETCD, GO_ETCD, GO_ETCD] });
  const [forced] = old.members;
  const seen = await write(forced, 'kept');
  await old.kill9();
  forced.useBinary(OUR_ETCD);
  await forced.start(['--force-new-cluster']);
  await forced.kill9();
  forced.useBinary(GO_ETCD);
  await forced.start();
  await assertWatchFails(forced, seen);
  assert.equal(await read(forced), 'kept');

  const cluster = new ClusterProcesses([forced]);
  t.after(() => cluster.kill9());
  const added = await cluster.joining('d');
  await etcdctlAt(forced.clientUrl, 'member', 'add', 'd', `--peer-urls=${added.peerUrl}`);
  await added.start();
  assert.equal(await read(added, await write(forced, 'next')), 'next');
  await cluster.assertEqualHashes();
});
