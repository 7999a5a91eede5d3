// What clients of a read replica see, on virtual time.

import assert from 'node:assert/strict';
import type { Client } from '../../src/client/client.js';
import {
  type ClientCluster,
  type ClusterMember,
  ROOT_ACCOUNT,
} from '../../src/sim/client-cluster.js';
import { connected, scenario, times } from './client-scenario.js';

const LAG_MS_MAX = 5000;
const BATCH_MS = 50;

async function addReplica(cluster: ClientCluster): Promise<[ClusterMember, Client]> {
  const replica = cluster.join(
    'replica',
    {},
    { readReplica: { lagMsMax: LAG_MS_MAX, batchIntervalMs: BATCH_MS } },
  );
  await cluster.until(() => replica.running.isServing);
  return [replica, cluster.newClient('reader', { endpoints: replica.endpoint })];
}

/** A raw stream, which the client does not resume. */
async function openWatch(client: Client) {
  const stream = client.rpc.watch.watch({ createRequest: { key: 'key' } });
  assert.equal((await stream.next()).value?.created, true);
  return stream;
}

scenario('a replica serves logins, writes and keep-alives', 3, async (cluster, admin) => {
  const [{ endpoint }, anonymous] = await addReplica(cluster);
  await cluster.enableAuth(admin);
  await assert.rejects(anonymous.kv.get('key'), /user name is empty/);
  const client = cluster.newClient('root', { endpoints: endpoint, account: ROOT_ACCOUNT });
  const session = await client.openSession({ ttlSeconds: 3 });
  await client.kv.put('key', 'leased', { lease: session });
  await cluster.sleep(10_000);
  assert.equal((await client.kv.get('key'))?.text, 'leased');
  assert.equal((await client.rpc.maintenance.status()).isLearner, true);
});

for (const fault of ['cut off', 'hung WAL'] as const) {
  scenario(
    `a stale replica sheds its clients and recovers: ${fault}`,
    1,
    async (cluster, writer) => {
      const [replica, reader] = await addReplica(cluster);
      const stream = await openWatch(reader);
      if (fault === 'hung WAL') await cluster.blockApply(replica, writer, 15_000);
      else cluster.inject(replica, fault, 15_000);
      const startMs = cluster.nowMs;
      await writer.kv.put('key', 'new');
      await assert.rejects(stream.next(), /read replica is cut off or too far behind/);
      assert.ok(cluster.nowMs - startMs < LAG_MS_MAX + 200);
      await assert.rejects(reader.kv.get('key', { serializable: true }), /read replica is cut off/);
      assert.equal((await reader.rpc.maintenance.status()).isLearner, true);
      const both = await connected(cluster, cluster.newClient('both'));
      await times(10, (i) => both.kv.put(`moved/${i}`, ''));

      await cluster.sleep(startMs + 20_000 - cluster.nowMs);
      assert.equal((await reader.kv.get('key', { serializable: true }))?.text, 'new');
    },
  );
}

scenario('a client behind a load balancer leaves a stale replica', 1, async (cluster, writer) => {
  const [replica] = await addReplica(cluster);
  const host = cluster.newHost('balanced');
  const connect = host.network.connect.bind(host.network);
  let backend = replica.name;
  host.network.connect = (_, options, done) =>
    connect({ kind: 'tcp', host: backend, port: 2379 }, options, done);
  const watch = cluster.newClient('unused', { endpoints: 'service:2379', host }).watch('key');
  await watch.begun;
  cluster.inject(replica, 'cut off', 1_000_000);
  await writer.kv.put('key', 'new');
  // The balancer notices later than the replica, so the first reconnection returns to it.
  await cluster.sleep(2 * LAG_MS_MAX);
  backend = 'm1';
  const { value } = await watch[Symbol.asyncIterator]().next();
  assert.equal(value?.events[0].kv.text, 'new');
});

scenario('an election does not end the watches of a replica', 3, async (cluster) => {
  const [, client] = await addReplica(cluster);
  const stream = await openWatch(client);
  cluster.leader().running.crash();
  await cluster.sleep(2 * LAG_MS_MAX);
  await client.kv.put('key', '');
  assert.equal((await stream.next()).value?.events.length, 1);
});

scenario('a replica delays ReadIndex rounds only under load', 1, async (cluster) => {
  const [, client] = await addReplica(cluster);
  const meanMs = async (reads: number): Promise<number> => {
    const startMs = cluster.nowMs;
    for (let i = 0; i < reads; i++) await client.kv.get('key');
    return (cluster.nowMs - startMs) / reads;
  };
  assert.ok((await meanMs(200)) < BATCH_MS / 5);
  await times(40, () => meanMs(10));
  for (const ms of await times(40, () => meanMs(20)))
    assert.ok(Math.abs(ms - BATCH_MS) < 10, `${ms} ms`);
});

scenario('a replica that an operator promotes is an ordinary voter', 3, async (cluster, admin) => {
  const [replica, client] = await addReplica(cluster);
  await admin.members.promote(
    (await admin.members.list()).find(({ isLearner }) => isLearner) ?? assert.fail(),
  );
  await client.kv.put('key', 'old');
  cluster.inject(replica, 'cut off', 60_000);
  await cluster.sleep(2 * LAG_MS_MAX);
  assert.equal((await client.kv.get('key', { serializable: true }))?.text, 'old');
});
