// The client leaves a member whose packets vanish, and stays with one that is only slow.

import assert from 'node:assert/strict';
import type { Client } from '../../src/client/client.js';
import type { ClientCluster, ClusterMember } from '../../src/sim/client-cluster.js';
import { connected, scenario, times } from './client-scenario.js';

const RECOVERY_MS = 2000;

function powerOff(cluster: ClientCluster, { name }: ClusterMember): void {
  cluster.cutOff(name, 100_000);
  cluster.network.cut(name, 'own');
  cluster.network.cut('own', name);
}

/** A client whose calls so far are all on one member. `spread` adds the others. */
function clientOn(cluster: ClientCluster, { endpoint }: ClusterMember): Client {
  return cluster.newClient('own', { endpoints: endpoint });
}

function spread(cluster: ClientCluster, client: Client): Promise<void> {
  client.setEndpoints(cluster.members.map(({ endpoint }) => endpoint));
  return cluster.sleep(1000);
}

async function inTime<T>(cluster: ClientCluster, work: Promise<T>): Promise<T> {
  const startMs = cluster.nowMs;
  const result = await work;
  assert.ok(cluster.nowMs - startMs < RECOVERY_MS, `took ${cluster.nowMs - startMs} ms`);
  return result;
}

for (const idleMs of [0, 130, 260, 390, 35_000]) {
  scenario(
    `streams and waits survive a power loss after ${idleMs} ms`,
    3,
    async (cluster, other) => {
      const victim = cluster.follower();
      const client = clientOn(cluster, victim);
      const session = await client.openSession({ ttlSeconds: 3 });
      const [held, leadership] = [
        await other.lock('job'),
        await other.election('e').campaign(await other.openSession(), 'a'),
      ];
      const waits = [
        client.watch('k')[Symbol.asyncIterator]().next(),
        client.lock('job', { session }),
        client.election('e').campaign(session, 'b'),
      ];
      await cluster.sleep(500);
      other.setEndpoints(cluster.leader().endpoint);
      await spread(cluster, client);
      await cluster.sleep(idleMs);
      powerOff(cluster, victim);
      const causes = [other.kv.put('k', 'v'), held.unlock(), leadership.resign()];
      await inTime(cluster, Promise.all([...causes, ...waits]));
      await cluster.sleep(4000);
      assert.equal(session.signal.aborted, false);
    },
  );
}

scenario('reads move, and a write whose response is lost is applied once', 3, async (cluster) => {
  const client = await connected(cluster, cluster.newClient('own'));
  cluster.network.cut(cluster.follower().name, 'own');
  const put = (): Promise<string> =>
    client.kv.put('k', 'v').then(
      () => 'ok',
      ({ message }) => message,
    );
  const calls = Promise.all([times(3, put), times(3, () => client.kv.get('k'))]);
  const [results] = await inTime(cluster, calls);
  assert.match(results.sort().join(), /^[^,]*stopped responding[^,]*,ok,ok$/);
  assert.equal((await client.kv.get('k'))?.version, 3);
});

scenario('no write fails 2 s after a power loss, or on a new client', 3, async (cluster) => {
  const client = await connected(cluster, cluster.newClient('own'));
  powerOff(cluster, cluster.follower());
  await cluster.sleep(RECOVERY_MS);
  await inTime(
    cluster,
    times(6, () => client.kv.put('k', 'v')),
  );
  client.close();
  await inTime(cluster, cluster.newClient('own').kv.put('k', 'v'));
});

scenario(
  'reads leave a silent member whose address accepts connections',
  3,
  async (cluster, client) => {
    cluster.inject(cluster.follower(), 'frozen', 10_000);
    await inTime(
      cluster,
      times(3, () => client.kv.get('k')),
    );
  },
);

const HARMLESS: Record<string, (cluster: ClientCluster, member: ClusterMember) => void> = {
  'a pause of 500 ms': (cluster, member) => cluster.inject(member, 'frozen', 500),
  'a pause of 4 s': (cluster, member) => cluster.inject(member, 'frozen', 4000),
  "an outage of the client's own network": (cluster) => cluster.cutOff('own', 4000),
  'a slow transfer': ({ network }, { name }) => {
    network.shape(name, 'own', { bytesPerSecond: 100_000 });
    network.shape('own', name, { bytesPerSecond: 100_000 });
  },
};

for (const [fault, inject] of Object.entries(HARMLESS)) {
  scenario(`no write fails during ${fault}`, 3, async (cluster) => {
    const client = await connected(cluster, cluster.newClient('own'));
    const request = { key: Buffer.from('k'), value: Buffer.alloc(300_000), prevKv: true };
    await client.rpc.kv.put(request);
    inject(cluster, cluster.follower());
    await times(3, () => client.rpc.kv.put(request));
  });
}

for (const delayUs of [150_000, 900_000]) {
  scenario(`a member ${delayUs / 1000} ms away keeps its connection`, 3, async (cluster) => {
    const far = cluster.follower();
    cluster.network.shape(far.name, 'own', { delayUs });
    cluster.network.shape('own', far.name, { delayUs });
    const client = clientOn(cluster, far);
    const responses = client.rpc.watch.watch({ createRequest: { key: 'k' } });
    await responses.next();
    await spread(cluster, client);
    await cluster.sleep(10_000);
    await client.kv.put('k', 'v');
    assert.equal((await responses.next()).value?.events.length, 1);
  });
}
