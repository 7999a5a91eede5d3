// What clients of a member with a hung disk see, on virtual time.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { fromUtf8, utf8 } from '../../src/base/bytes.js';
import { HttpClient } from '../../src/rpc/http/http-client.js';
import { ClientCluster } from '../../src/sim/client-cluster.js';
import { simulateStall } from '../../src/sim/suites/stall-simulation.js';
import { SEED } from '../harness/run-settings.js';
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

test('round-robin clients leave one stalled member, and never a slow cluster', async () => {
  for (let seed = SEED; seed < SEED + 8; seed++)
    assert.equal((await simulateStall({ seed })).failure, undefined, `seed ${seed}`);
});

scenario('a stalled member is not ready, but can be diagnosed', 3, async (cluster) => {
  const { kv, rpc } = clientOf(cluster, cluster.follower());
  await stall(cluster, 20_000);
  assert.match(await http(cluster, '/readyz'), /^503 .*disk is stalled/s);
  assert.match(await http(cluster, '/livez'), /^200/);
  assert.match(await http(cluster, '/metrics'), /storage_stalled\{part="wal"\} 1/);
  assert.match(await http(cluster, '/v3/maintenance/status', 'POST'), /^200/);
  for (const path of ['/v3/kv/txn', '/v3beta/lease/grant', '/v2/keys/a'])
    assert.equal(await http(cluster, path, 'POST'), 'closed');
  await assert.rejects(kv.put('k', 'lost'), /disk is stalled/);
  await assert.rejects(rpc.maintenance.snapshot({}).next(), /disk is stalled/);
  await cluster.sleep(17_000);
  assert.match(await http(cluster, '/readyz'), /^200/);
  assert.doesNotMatch(await http(cluster, '/metrics'), /storage_stalled/);
  assert.equal((await kv.get('k')).text, 'v');
});

scenario('a client without another endpoint outlasts a short stall', 3, async (cluster) => {
  await stall(cluster, 5500);
  assert.equal((await clientOf(cluster, cluster.follower()).kv.put('k', 'w')).revision, 3);
});

scenario('serializable reads work again when the others lose their quorum', 3, async (cluster) => {
  const { kv } = clientOf(cluster, cluster.follower());
  await stall(cluster, 60_000);
  await assert.rejects(kv.get('k', { serializable: true }), /disk is stalled/);
  cluster.leader().running.crash();
  await cluster.sleep(4000);
  assert.equal((await kv.get('k', { serializable: true })).text, 'v');
});

scenario('a waiting read ends when the member turns its clients away', 3, async (cluster) => {
  const writer = clientOf(cluster, cluster.leader());
  await cluster.blockApply(cluster.follower(), writer, 60_000);
  await writer.kv.put('k', 'v');
  const startMs = cluster.nowMs;
  await assert.rejects(clientOf(cluster, cluster.follower()).kv.get('k'), /disk is stalled/);
  assert.ok(cluster.nowMs - startMs < 6500);
});

scenario('a waiting Lock call ends, and keeps its place for the retry', 3, async (cluster) => {
  const healthy = clientOf(cluster, cluster.leader());
  const request = async () => ({ name: 'job', lease: (await healthy.grantLease(100)).id });
  const [first, second] = [await request(), await request()];
  const { key } = await healthy.rpc.lock.lock(first);
  const ended = assert.rejects(
    clientOf(cluster, cluster.follower()).rpc.lock.lock(second),
    /still in the wait queue; repeat the call .* or revoke the lease/,
  );
  await cluster.sleep(500);
  await stall(cluster, 10_000);
  await ended;
  await healthy.rpc.lock.unlock({ key });
  const won = await healthy.rpc.lock.lock(second);
  await cluster.sleep(10_000);
  assert.equal((await healthy.kv.get(won.key)).createRevision, 3);
});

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
