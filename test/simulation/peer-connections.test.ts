// Peer connections that go silent are replaced within seconds, and slow ones are left alone.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Metrics } from '../../src/client/admin/doctor/metrics-text.js';
import { askLeaderWith } from '../../src/server/consensus/ask-leader.js';
import { ClientCluster } from '../../src/sim/client-cluster.js';
import { PEER_PORT } from '../../src/sim/profile.js';
import { killProcess } from '../../src/sim/suites/failover-simulation.js';
import { scenario, times } from './client-scenario.js';

const clientOf = (cluster, { name, endpoint }) =>
  cluster.newClient(`client of ${name}`, { endpoints: endpoint, timeoutMs: 60_000 });
const renew = async (client, id) =>
  (await client.rpc.lease.leaseKeepAlive({ id }).next()).value.ttl;
const isPeer = ({ local, remote }) => local.port === PEER_PORT || remote.port === PEER_PORT;
const sentBytes = ({ view }) =>
  new Metrics(view.metricsPage())
    .samples('etcd_network_peer_sent_bytes_total')
    .reduce((sum, { value }) => sum + value, 0);

scenario('writes resume when all open peer connections go silent', 3, async (cluster, admin) => {
  const { id } = await admin.grantLease(600);
  const clients = cluster.members.map((member) => clientOf(cluster, member));
  for (const client of clients) await times(100, () => renew(client, id));
  cluster.network.silence(isPeer);
  await cluster.sleep(7500);
  const startMs = cluster.nowMs;
  for (const client of clients) {
    await client.kv.put('k', 'v');
    assert.equal(await renew(client, id), 600);
  }
  assert.ok(cluster.nowMs - startMs < 500, `${cluster.nowMs - startMs} ms`);
});

scenario(
  'one renewal waits when only the idle connections have died',
  3,
  async (cluster, admin) => {
    const { id } = await admin.grantLease(600);
    const client = clientOf(cluster, cluster.follower());
    await cluster.sleep(500);
    const firstPort = cluster.network.freePort();
    await times(100, () => renew(client, id));
    cluster.network.silence((half) => isPeer(half) && half.local.port > firstPort);
    const startMs = cluster.nowMs;
    assert.equal(await renew(client, id), 600);
    await times(100, () => renew(client, id));
    assert.ok(cluster.nowMs - startMs < 2500, `${cluster.nowMs - startMs} ms`);
  },
);

test("the leader's working URL is remembered", () => {
  const asked = [];
  const ask = askLeaderWith({
    clock: { monotonicUs: () => 0 },
    timers: { after: (_ms, run) => run() },
    leaderUrls: () => ['dead', 'working'],
    askPeer: ({ url }, done) => {
      asked.push(url);
      done(url === 'working' ? { status: 200 } : undefined);
    },
  });
  for (let i = 0; i < 2; i++) ask({ latestUs: 1 }, () => true);
  assert.deepEqual(asked, ['dead', 'working', 'working']);
});

/** A follower returns without 3 MB. Returns the seconds and the megabytes that it takes to catch up. */
async function catchUp({ bytesPerSecond, bySnapshot, meanwhile }) {
  const cluster = new ClientCluster(1);
  if (bySnapshot) cluster.memberOptions = { snapshotCount: 5, snapshotCatchupEntries: 1 };
  let result = [];
  await cluster.run(async () => {
    await cluster.start(3);
    const [leader, follower] = [cluster.leader(), cluster.follower()];
    const client = clientOf(cluster, leader);
    killProcess(cluster, follower);
    for (let i = 0; i < 30; i++) await client.kv.put(`k${i}`, new Uint8Array(100_000));
    await cluster.sleep(1000);
    cluster.network.shape(leader.name, follower.name, { bytesPerSecond });
    const [startMs, startBytes] = [cluster.nowMs, sentBytes(leader)];
    follower.running.start();
    await meanwhile?.(cluster);
    await cluster.until(() => follower.view.currentRevision() === 31);
    assert.equal(cluster.leader().name, leader.name);
    result = [(cluster.nowMs - startMs) / 1000, (sentBytes(leader) - startBytes) / 1e6];
  });
  return result;
}

for (const bySnapshot of [false, true])
  for (const bytesPerSecond of [500_000, 60_000])
    test(`a ${bySnapshot ? 'snapshot' : 'log'} is sent once at ${bytesPerSecond} B/s`, async () => {
      const [seconds, megabytes] = await catchUp({ bytesPerSecond, bySnapshot });
      assert.ok(megabytes < 4 && seconds < 4e6 / bytesPerSecond, `${megabytes} MB in ${seconds} s`);
    });

test('a snapshot whose connection goes silent is sent again', async () => {
  const meanwhile = async (cluster) => {
    await cluster.sleep(2000);
    cluster.network.silence((half) => half.bufferedBytes() > 100_000);
  };
  const [seconds] = await catchUp({ bytesPerSecond: 500_000, bySnapshot: true, meanwhile });
  assert.ok(seconds > 12 && seconds < 30, `${seconds} s`);
});
