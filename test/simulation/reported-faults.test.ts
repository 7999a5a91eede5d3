// Faults from public reports about etcd, on a simulated cluster.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ClientCluster } from '../../src/sim/client-cluster.js';
import { scenario, startProxy, times } from './client-scenario.js';

const NOSPACE = 1;
const CORRUPT = 2;
const ACTIVATE = 1;

async function idOf(client, { name }): Promise<bigint> {
  const { members } = await client.rpc.cluster.memberList({});
  return members.find((member) => member.name === name).id;
}

for (const fault of ['killed', 'frozen']) {
  scenario(`a learner that is ${fault} is not promoted`, 1, async (cluster, client) => {
    await cluster.addLearner(client);
    const learner = cluster.members[1];
    const id = await idOf(client, learner);
    await cluster.sleep(1000);
    if (fault === 'killed') cluster.spawn(() => restartAfter(cluster, learner, 12_000));
    else cluster.inject(learner, 'frozen', 12_000);
    await cluster.sleep(8000);
    await assert.rejects(client.rpc.cluster.memberPromote({ id }), /in sync with leader/);
    await client.kv.put('k', 'there is still a quorum');
    await cluster.sleep(8000);
    await client.rpc.cluster.memberPromote({ id });
  });
}

async function restartAfter(cluster, { running, drive }, durationMs: number): Promise<void> {
  running.crash();
  await cluster.sleep(durationMs);
  drive.kill(cluster.world.streams.disk);
  running.start();
}

scenario('a stall of the only member is not charged to leases', 1, async (cluster, client) => {
  const [{ id: held }, { id: abandoned }] = await times(2, () => client.grantLease(5));
  await client.kv.put('held', 'v', { lease: held });
  await client.kv.put('abandoned', 'v', { lease: abandoned });
  const renew = async () => {
    for await (const response of client.keepAliveResponses(held)) return response;
  };
  const keys = async () => (await client.kv.list({ prefix: '' })).kvs.map(({ key }) => key);
  await cluster.sleep(1000);
  cluster.inject(cluster.leader(), 'frozen', 7000);
  await cluster.sleep(6000);
  assert.equal((await client.rpc.lease.leaseTimeToLive({ id: held })).ttl >= 3, true);
  for (let i = 0; i < 3; i++) {
    assert.equal((await renew()).ttl, 5);
    assert.deepEqual(await keys(), ['abandoned', 'held']);
    await cluster.sleep(1000);
  }
  await cluster.sleep(2500);
  assert.deepEqual(await keys(), ['held']);
});

scenario('the NOSPACE alarm of a removed member is disarmed', 3, async (cluster, client) => {
  const { maintenance } = client.rpc;
  const full = cluster.follower();
  const memberId = await idOf(client, full);
  await maintenance.alarm({ action: ACTIVATE, memberId, alarm: NOSPACE });
  await cluster.sleep(1000);
  await assert.rejects(client.kv.put('k', 'v'), /database space exceeded/);
  await cluster.destroy(full);
  client.setEndpoints(cluster.leader().endpoint);
  await client.rpc.cluster.memberRemove({ id: memberId });
  await cluster.sleep(1000);
  await client.kv.put('k', 'v');
  // A corruption alarm can name the wrong member, so only the operator may end it.
  await maintenance.alarm({ action: ACTIVATE, memberId, alarm: CORRUPT });
  await cluster.sleep(1000);
  assert.deepEqual((await maintenance.alarm({})).alarms, [{ memberId, alarm: CORRUPT }]);
});

scenario('an idle watch resumes after a compaction and a restart', 1, async (cluster, client) => {
  const watch = client.watch('idle');
  await watch.begun;
  let revision = 0;
  for (let i = 0; i < 5; i++) ({ revision } = await client.kv.put('other', 'v'));
  await client.kv.compact(revision);
  const { running } = cluster.leader();
  running.stop();
  await cluster.sleep(3000);
  running.start();
  await client.kv.get('any');
  await client.kv.put('idle', 'v');
  const { value } = await watch[Symbol.asyncIterator]().next();
  assert.equal(value.events[0].kv.modRevision, revision + 1);
});

scenario(
  'an idle watch resumes after a compaction and a restart of the proxy',
  1,
  async (cluster, client) => {
    const proxy = await startProxy(cluster);
    const watch = cluster.newClient('watcher', { endpoints: 'proxy:2379' }).watch('idle');
    await watch.begun;
    let revision = 0;
    for (let i = 0; i < 5; i++) ({ revision } = await client.kv.put('other', 'v'));
    await client.kv.compact(revision);
    await new Promise((resolve) => proxy.stop(resolve));
    await startProxy(cluster);
    await client.kv.put('idle', 'v');
    const { value } = await watch[Symbol.asyncIterator]().next();
    assert.equal(value.events[0].kv.modRevision, revision + 1);
  },
);

test('the cluster version is decided soon after a member has missed the first probe', () => {
  const cluster = new ClientCluster(1);
  cluster.memberOptions = { waitsForInitialMembers: false };
  const versions: string[] = [];
  cluster.onLog = (message, fields) => {
    if (message === 'cluster version is updated') versions.push(fields['cluster-version']);
  };
  return cluster.run(async () => {
    const starting = cluster.start(3);
    const late = cluster.members[2];
    late.running.crash();
    await cluster.until(() => versions.includes('3.0'));
    await restartAfter(cluster, late, 1);
    await cluster.sleep(700);
    assert.equal(versions.at(-1), '3.7');
    await starting;
  });
});

scenario('a put after an open-ended delete needs etcd-ts members', 3, async (cluster, client) => {
  const deleteFrom = (key: string) => ({ requestDeleteRange: { key, rangeEnd: '\0' } });
  const put = (key: string) => ({ requestPut: { key, value: 'v' } });
  const nested = (branches) => ({ requestTxn: branches });
  const txn = (...success) => client.rpc.kv.txn({ success });
  client.setEndpoints(cluster.leader().endpoint);
  const down = cluster.follower();
  const restarted = restartAfter(cluster, down, 8000);
  for (const operations of [
    [deleteFrom('a'), put('a')],
    [deleteFrom('\0'), nested({ failure: [put('z')] })],
    [nested({ failure: [deleteFrom('a')] }), put('b')],
  ])
    await assert.rejects(txn(...operations), /duplicate key .* known to be etcd-ts/);
  await txn(put('a'), deleteFrom('a'));
  await txn(deleteFrom('b'), put('a'));
  await txn(nested({ success: [deleteFrom('a')], failure: [put('a')] }));
  await restarted;
  await cluster.sleep(2000);
  await txn(deleteFrom('a'), put('a'));
  down.running.crash();
  await cluster.sleep(1000);
  await txn(deleteFrom('a'), put('a'));
});
