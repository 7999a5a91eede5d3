// What clients of a member with a hung disk see, on virtual time.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { fromUtf8, utf8 } from '../../src/base/bytes.js';
import { HttpClient } from '../../src/rpc/http/http-client.js';
import { ClientCluster } from '../../src/sim/client-cluster.js';
import { RoundRobinClient } from '../../src/sim/workloads/round-robin-client.js';
import { kvMethods } from '../../src/wire/gen/methods.js';
import { scenario, times } from './client-scenario.js';

const clientOf = (cluster, { endpoint }) =>
  cluster.newClient(`client of ${endpoint}`, { endpoints: endpoint, timeoutMs: 60_000 });

async function stall(cluster, durationMs, waitMs = 4000) {
  cluster.inject(cluster.follower(), 'hung WAL', durationMs);
  await clientOf(cluster, cluster.leader()).kv.put('k', 'v');
  await cluster.sleep(waitMs);
}

function http(cluster, target, method = 'GET') {
  const { network, clock, timers } = cluster.newHost('curl');
  const client = new HttpClient({
    network,
    clock,
    timers,
    connectTimeoutMs: 99,
    idleConnectionsMax: 0,
  });
  const address = { kind: 'tcp', host: cluster.follower().name, port: 2379 };
  return new Promise((resolve) =>
    client.request(
      { address, method, target, headers: [], body: utf8('{}') },
      { timeoutMs: 200, bodyBytesMax: 1e6 },
      (_, one) =>
        resolve(one ? `${one.status ?? one.head.status} ${fromUtf8(one.body)}` : 'closed'),
    ),
  );
}

/** Like `scenario`, with these options on all members. */
function scenarioWith(name, memberOptions, script) {
  test(name, () => {
    const cluster = new ClientCluster(1);
    cluster.memberOptions = memberOptions;
    return cluster.run(() => cluster.start(3).then(() => script(cluster)));
  });
}

scenario('a stalled member is not ready, and serves from memory', 3, async (cluster) => {
  const { kv } = clientOf(cluster, cluster.follower());
  await stall(cluster, 20_000, 10_000);
  assert.match(await http(cluster, '/readyz'), /^503 .*disk is stalled/s);
  assert.match(await http(cluster, '/livez'), /^200/);
  assert.match(await http(cluster, '/metrics'), /storage_stalled\{part="wal"\} 1/);
  assert.match(await http(cluster, '/v3/kv/txn', 'POST'), /^200/);
  await kv.put('k', 'w', { timeoutMs: 100 });
  assert.equal((await kv.get('k', { timeoutMs: 100 })).text, 'w');
  await cluster.sleep(11_000);
  assert.match(await http(cluster, '/readyz'), /^200/);
  assert.doesNotMatch(await http(cluster, '/metrics'), /storage_stalled/);
});

scenario('a member that cannot apply refuses nothing', 3, async (cluster) => {
  const writer = clientOf(cluster, cluster.leader());
  await writer.kv.put('k', 'v');
  await cluster.blockApply(cluster.follower(), writer, 10_000);
  await cluster.sleep(5000);
  const { kv, rpc } = clientOf(cluster, cluster.follower());
  assert.equal((await kv.get('k', { serializable: true, timeoutMs: 100 })).text, 'v');
  const startMs = cluster.nowMs;
  await Promise.all([kv.put('k', 'w'), rpc.kv.txn({ success: [{ requestRange: { key: 'k' } }] })]);
  assert.ok(cluster.nowMs - startMs > 4000);
});

scenarioWith('a former leader serves 5,000 more writes from memory', {}, async (cluster) => {
  const stalled = cluster.leader();
  const { kv } = clientOf(cluster, stalled);
  cluster.inject(stalled, 'hung disk', 100_000);
  await kv.put('k', 'v');
  await cluster.sleep(1500);
  assert.notEqual(cluster.leader(), stalled);
  cluster.diskLatencyUsMax = 100;
  for (let i = 0; i < 5000; i++) await kv.put('k', 'v', { timeoutMs: 1000 });
});

scenarioWith(
  '--turn-clients-away moves a client with one GOAWAY',
  { turnsClientsAway: true },
  async (cluster) => {
    const { name } = cluster.follower();
    const [all, idle, single] = [cluster.members.map((one) => one.name), [name], [name]].map(
      (names, i) => new RoundRobinClient(cluster.newHost(`go${i}`), names, { timeoutMs: 30_000 }),
    );
    const txn = (client) =>
      new Promise((resolve) => client.call(kvMethods.txn, {}, ({ code }) => resolve(code)));
    await cluster.blockApply(cluster.follower(), clientOf(cluster, cluster.leader()), 15_000);
    await cluster.sleep(4000);
    const startMs = cluster.nowMs;
    assert.deepEqual(await times(6, () => txn(all)), [0, 0, 0, 0, 0, 0]);
    assert.ok(cluster.nowMs - startMs < 500);
    for (const path of ['/v3/kv/txn', '/v3beta/lease/grant', '/v2/keys/a'])
      assert.equal(await http(cluster, path, 'POST'), 'closed');
    for (const path of ['/v3/maintenance/status', '/v3/lease/keepalive'])
      assert.match(await http(cluster, path, 'POST'), /^200/);
    assert.equal(await txn(single), 0);
    assert.deepEqual([all.dials, idle.dials], [4, 2]);
  },
);

for (const fastFailover of [true, false])
  for (const position of [0, 1])
    scenarioWith(
      `a leader that stops passes over stalled follower ${position}, fast failover ${fastFailover}`,
      { fastFailover },
      async (cluster) => {
        const leader = cluster.leader();
        const followers = cluster.members.filter((one) => one !== leader);
        cluster.inject(followers[position], 'hung WAL', 4000);
        await clientOf(cluster, leader).kv.put('k', 'v');
        await cluster.sleep(2000);
        leader.running.stop();
        await cluster.sleep(500);
        assert.equal(followers[1 - position].view.isLeader(), true);
      },
    );

scenario('a lease that is renewed only through the stalled member survives', 3, async (cluster) => {
  const session = await clientOf(cluster, cluster.follower()).openSession({ ttlSeconds: 3 });
  await stall(cluster, 60_000, 15_000);
  assert.equal(session.signal.aborted, false);
  assert.match(await http(cluster, '/v3/lease/keepalive', 'POST'), /^200/);
});

scenario(
  'no small write fails or is applied twice when the leader hangs',
  3,
  async (cluster, { kv }) => {
    cluster.inject(cluster.leader(), 'hung WAL', 60_000);
    await times(100, (i) => cluster.sleep(50 * i).then(() => kv.put('k', 'v')));
    assert.equal((await kv.get('k')).version, 100);
  },
);

test('the stalled voter can be removed, and a healthy one cannot', () => {
  const cluster = new ClientCluster(1);
  cluster.memberOptions = { strictReconfigCheck: true };
  return cluster.run(async () => {
    await cluster.start(3);
    const { cluster: api } = clientOf(cluster, cluster.leader()).rpc;
    const { members } = await api.memberList({});
    const [stalled, healthy] = cluster.members
      .filter((one) => one !== cluster.leader())
      .map((one) => members.find(({ name }) => name === one.name).id);
    await stall(cluster, 60_000, 7000);
    await assert.rejects(api.memberRemove({ id: healthy }), /unhealthy cluster/);
    assert.equal((await api.memberRemove({ id: stalled })).members.length, 2);
  });
});

scenario('a member that cannot apply sends renewals to the new leader', 3, async (cluster) => {
  const [leader, stalled] = [cluster.leader(), cluster.follower()];
  const next = cluster.members.find((one) => one !== leader && one !== stalled);
  const writer = clientOf(cluster, leader);
  const session = await clientOf(cluster, stalled).openSession({ ttlSeconds: 6 });
  await stall(cluster, 60_000, 6000);
  // The commit of a membership change waits for the disk, and all later output of Raft with it.
  await writer.rpc.cluster.memberAdd({ peerUrls: ['http://learner:2380'], isLearner: true });
  await cluster.sleep(500);
  const { header } = await clientOf(cluster, next).rpc.maintenance.status({});
  await writer.rpc.maintenance.moveLeader({ targetId: header.memberId });
  await cluster.sleep(20_000);
  assert.deepEqual([cluster.leader().name, session.signal.aborted], [next.name, false]);
});

scenario('a member that cannot apply takes no lock, and releases one', 3, async (cluster) => {
  const [healthy, stalled] = [cluster.leader(), cluster.follower()].map((one) =>
    clientOf(cluster, one),
  );
  const [first, second, third] = await times(3, () => healthy.openSession({ ttlSeconds: 600 }));
  const lock = ({ rpc }, { id }) => rpc.lock.lock({ name: 'job', lease: id }, { timeoutMs: 2000 });
  const { key } = await lock(stalled, third);
  cluster.inject(cluster.follower(), 'hung WAL', 60_000);
  for (let i = 0; i < 4; i++) await healthy.kv.put('k', new Uint8Array(1_100_000));
  await healthy.kv.put('k', 'v');
  await cluster.sleep(2000);
  await assert.rejects(stalled.rpc.lock.unlock({ key }, { timeoutMs: 2000 }), /deadline/);
  await assert.rejects(lock(stalled, first), /deadline/);
  // As clientv3's Mutex joins the queue.
  const success = [{ requestPut: { key: 'job/1', lease: first.id } }];
  await assert.rejects(stalled.rpc.kv.txn({ success }, { timeoutMs: 2000 }), /deadline/);
  await lock(healthy, second);
});
