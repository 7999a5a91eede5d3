// A leftover --force-new-cluster acts once, unless a cluster manager of two voters turns the check off.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { startCluster } from '../harness/cluster-processes.js';
import { freePort } from '../harness/free-port.js';
import { read, write } from '../harness/lost-writes.js';
import { clientOf } from '../harness/open-client.js';
import { OUR_ETCD } from '../harness/oracles.js';

const FORCE = '--force-new-cluster';
const PACEMAKER = [FORCE, '--restore-check=false'];

const memberCountOf = async (t, member) =>
  (await clientOf(t, member).rpc.cluster.memberList({})).members.length;

test('one of two voters keeps a peer that is down, until the check is off', async (t) => {
  const cluster = await startCluster(t, { binaries: [OUR_ETCD], flags: [FORCE] });
  const [first] = cluster.members;
  const peer = await cluster.join('b', []);
  const revision = await write(peer, 'first');
  await write(peer, 'second');
  await cluster.kill9();
  first.spawn();
  await first.untilLogged(/ignoring --force-new-cluster/, 30_000);
  await peer.start();
  assert.equal(await memberCountOf(t, first), 2);

  await cluster.kill9();
  await first.start(PACEMAKER);
  assert.equal(await memberCountOf(t, first), 1);
  // The cluster manager compares the voters' revisions, so nothing raises them.
  assert.equal(await read(first, revision), 'first');
  assert.equal(await write(first, 'third'), revision + 2);

  const learner = { peerUrls: [`http://127.0.0.1:${await freePort()}`], isLearner: true };
  await clientOf(t, first).rpc.cluster.memberAdd(learner);
  await first.kill9();
  await first.start(PACEMAKER);
  assert.equal(await memberCountOf(t, first), 1);
});
