// --join and --join-replace on virtual time: each case that must be refused.

import assert from 'node:assert/strict';
import type { Client } from '../../src/client/client.js';
import {
  type ClientCluster,
  type ClusterMember,
  ROOT_ACCOUNT,
} from '../../src/sim/client-cluster.js';
import { peerUrlsOf } from '../../src/sim/cluster-profile.js';
import { scenario } from './client-scenario.js';

const REPLICA = { readReplica: { lagMsMax: 5000, batchIntervalMs: 5 } };

/** Returns 'serving', or the message with which the member exits. */
async function outcome(cluster: ClientCluster, member: ClusterMember): Promise<string> {
  let exit: string | undefined;
  member.onExit = (message) => {
    exit = message;
  };
  await cluster.until(() => exit !== undefined || member.running.isServing);
  if (exit !== undefined) await cluster.destroy(member);
  return exit ?? 'serving';
}

async function roles(client: Client): Promise<string> {
  const members = await client.members.list({ timeoutMs: 30_000 });
  return members
    .map(({ name, isLearner }) => (isLearner ? `(${name})` : name))
    .sort()
    .join(' ');
}

scenario('four members join at once through one learner slot', 1, async (cluster, client) => {
  const members = ['a', 'b', 'c', 'd'].map((name) => cluster.join(name));
  await cluster.until(() => members.every(({ running }) => running.isServing));
  assert.equal(await roles(client), 'a b c d m1');
});

scenario('joining needs root credentials only once', 1, async (cluster, client) => {
  await client.rpc.auth.userAdd({ name: 'app', password: 'app' });
  await cluster.enableAuth(client);
  for (const [account, error] of [
    [undefined, /user name is empty; --join-user/],
    [{ user: 'root', password: 'wrong' }, /authentication failed.*; --join-user/],
    [{ user: 'app', password: 'app' }, /permission denied; --join-user/],
  ] as const) {
    assert.match(await outcome(cluster, cluster.join('a', { account })), error);
  }
  const member = cluster.join('a', { account: ROOT_ACCOUNT });
  assert.equal(await outcome(cluster, member), 'serving');
  const root = cluster.newClient('root', { account: ROOT_ACCOUNT });
  await root.rpc.auth.userChangePassword({ name: 'root', password: 'changed' });
  member.running.stop();
  await cluster.until(() => !member.running.isRunning);
  member.running.start();
  assert.equal(await outcome(cluster, member), 'serving');
});

scenario('a lost disk needs --join-replace, and gets a new ID', 3, async (cluster, client) => {
  const idOfM3 = async () =>
    (await client.members.list({ timeoutMs: 30_000 })).find(({ name }) => name === 'm3')?.id;
  const oldId = await idOfM3();
  await cluster.destroy(cluster.members[2]);
  assert.match(await outcome(cluster, cluster.join('m3')), /has no data; .* --join-replace/);
  assert.equal(await idOfM3(), oldId);
  assert.equal(await outcome(cluster, cluster.join('m3', { replaces: true })), 'serving');
  assert.notEqual(await idOfM3(), oldId);
  assert.equal(await roles(client), 'm1 m2 m3');
});

scenario('a running or ambiguous member is not replaced', 3, async (cluster, client) => {
  const twin = cluster.join('twin', { replaces: true }, { name: 'm2' });
  assert.match(await outcome(cluster, twin), /refusing to replace .*"m2".* still running/);
  await cluster.destroy(cluster.members[2]);
  const both = cluster.join('m3', { replaces: true }, { name: 'm2' });
  assert.match(await outcome(cluster, both), /match several members/);
  assert.equal(await roles(client), 'm1 m2 m3');
});

scenario('a member is not replaced without a quorum of the others', 3, async (cluster, client) => {
  const [, second, third] = cluster.members;
  second.running.crash();
  // The old member still holds the quorum together, but the new machine cannot reach it.
  cluster.network.cut('twin', 'm3');
  const twin = cluster.join('twin', { replaces: true }, { name: 'm3' });
  assert.match(await outcome(cluster, twin), /only 1 of 3 voters respond/);
  await cluster.destroy(third);
  assert.match(
    await outcome(cluster, cluster.join('m3', { replaces: true })),
    /only 1 of 3 voters respond/,
  );
  second.drive.crash(cluster.world.streams.disk);
  second.running.start();
  assert.equal(await roles(client), 'm1 m2 m3');
});

scenario('the learner limit is reported, and nothing is removed', 3, async (cluster, client) => {
  assert.equal(await outcome(cluster, cluster.join('r', {}, REPLICA)), 'serving');
  assert.match(
    await outcome(cluster, cluster.join('a', {}, { learnersMax: 2 })),
    /accepts fewer learners than --max-learners=2/,
  );
  assert.match(
    await outcome(cluster, cluster.join('b', {}, { learnersMax: 0 })),
    /has 1 learners, but --max-learners is 0/,
  );
  await cluster.destroy(cluster.members[2]);
  const successor = cluster.join('m3', { replaces: true, timeoutMs: 15_000 });
  assert.match(await outcome(cluster, successor), /--max-learners=1 is reached by .*"r"/);
  assert.equal(await roles(client), '(r) m1 m2 m3');
});

scenario(
  'a learner that derives another membership is not promoted',
  1,
  async (cluster, client) => {
    const add = (name: string) => client.members.add(peerUrlsOf(name), { isLearner: true });
    const first = await add('first');
    // The rejected change stays in the log, and a member with a higher limit accepts it.
    await assert.rejects(add('second'), /too many learner/);
    await client.members.remove(first);
    let reason = '';
    cluster.onLog = (message, fields) => {
      if (message === 'waiting to join the cluster') reason = String(fields.reason);
    };
    const { running } = cluster.join('a', {}, { learnersMax: 2 });
    await cluster.until(() => reason !== '' || running.isServing);
    assert.match(reason, /--max-learners is the same/);
    assert.equal(await roles(client), '(a) m1');
  },
);

scenario('unreachable endpoints are named at --join-timeout', 1, async (cluster) => {
  const startUs = cluster.world.nowUs;
  const member = cluster.join('a', { endpoints: ['m1:1'], timeoutMs: 1000 });
  assert.match(await outcome(cluster, member), /--join-timeout has passed: .* at m1:1: .*refused/i);
  assert.ok(cluster.world.nowUs - startUs < 4e6);
});

scenario('a read replica neither bootstraps nor starts as a voter', 3, async (cluster, client) => {
  const alone = cluster.join('alone', {}, { ...REPLICA, join: undefined });
  assert.match(await outcome(cluster, alone), /--read-replica cannot bootstrap/);
  await client.members.add(peerUrlsOf('a'));
  assert.match(await outcome(cluster, cluster.join('a', {}, REPLICA)), /requires a learner/);
  assert.equal(await outcome(cluster, cluster.join('a')), 'serving');
});

scenario('a read replica does not replace a voter', 3, async (cluster, client) => {
  await cluster.destroy(cluster.members[2]);
  const member = cluster.join('m3', { replaces: true }, { ...REPLICA, name: 'replica' });
  assert.match(await outcome(cluster, member), /refusing to replace .*"m3".*: it is a voter/);
  assert.equal(await roles(client), 'm1 m2 m3');
});

scenario('--join warns on the data of a single-member cluster', 1, async (cluster, client) => {
  let warnings = 0;
  cluster.onLog = (message) => {
    if (message.startsWith('ignoring --join')) warnings++;
  };
  const [original] = await client.members.list();
  const { running, endpoint } = cluster.join('a');
  await cluster.until(() => running.isServing);
  await cluster.sleep(6000);
  cluster.members[0].onExit = () => undefined;
  await cluster.newClient('admin', { endpoints: endpoint }).members.remove(original);
  assert.equal(warnings, 0);
  running.stop();
  await cluster.until(() => !running.isRunning);
  running.start();
  await cluster.until(() => running.isServing);
  assert.equal(warnings, 1);
});
