// Watches, observers and locks when the cluster returns to an older state, or a member merely lags.

import assert from 'node:assert/strict';
import type { Client } from '../../src/client/client.js';
import type { ClientCluster } from '../../src/sim/client-cluster.js';
import type { SimDrive } from '../../src/sim/world/sim-drive.js';
import { proxyClient, scenario, times } from './client-scenario.js';

const RESTORED = { codeName: 'DataLoss', message: /restored from a backup/ };

/** Restarts the only member from `drive`, and writes to it before the other clients reconnect. */
async function restart(cluster: ClientCluster, drive: SimDrive, writes: number): Promise<Client> {
  for (const name of ['client', 'proxy']) {
    cluster.cutOff(name, 2000);
    cluster.network.resetConnections(name, cluster.leader().name);
  }
  cluster.members.pop()?.running.crash();
  drive.kill(cluster.world.streams.disk);
  await cluster.start(1, [drive]);
  const writer = cluster.newClient('writer');
  await times(writes, () => writer.kv.put('k', 'new'));
  return writer;
}

for (const writes of [0, 20]) {
  for (const route of ['directly', 'through the gRPC proxy']) {
    scenario(`a restore and ${writes} writes fail watches ${route}`, 1, async (cluster, direct) => {
      const client = route === 'directly' ? direct : await proxyClient(cluster);
      const backup = cluster.leader().drive.copy();
      const watches = [client.watch('k'), client.watch('k')];
      for (const watch of watches) await watch.begun;
      await client.kv.put('k', 'old');
      const batches = watches.map((watch) => watch[Symbol.asyncIterator]());
      for (const each of batches) await each.next();
      const writer = await restart(cluster, backup, writes);
      for (const each of batches) await assert.rejects(each.next(), RESTORED);
      const fresh = client.watch('k');
      await fresh.begun;
      const { revision } = await writer.kv.put('k', 'newest');
      assert.equal((await fresh[Symbol.asyncIterator]().next()).value?.revision, revision);
    });
  }

  scenario(
    `a restore and ${writes} writes fail holders, waiters and observers`,
    1,
    async (cluster, client) => {
      const [first, second] = await times(2, () => client.openSession());
      const backup = cluster.leader().drive.copy();
      const held = await client.lock('job', { session: first });
      const waiting = assert.rejects(client.lock('job', { session: second }), RESTORED);
      const leaders = client.election('job').observe();
      await leaders.next();
      await cluster.sleep(500);
      await restart(cluster, backup, writes);
      await Promise.all([waiting, assert.rejects(leaders.next(), RESTORED)]);
      await cluster.sleep(500);
      assert.match(`${held.signal.reason}`, RESTORED.message);
    },
  );
}

scenario(
  'a restart fails no watch, even after a deletion or on a future revision',
  1,
  async (cluster, client) => {
    const { revision } = await client.kv.put('k', 'old');
    const [present, future] = [1, 4].map((ahead) =>
      client.watch('k', { fromRevision: revision + ahead })[Symbol.asyncIterator](),
    );
    await client.kv.delete('k');
    await present.next();
    await restart(cluster, cluster.leader().drive, 1);
    assert.equal((await present.next()).value?.revision, revision + 2);
    await times(2, () => client.kv.put('k', 'newest'));
    assert.equal((await future.next()).value?.revision, revision + 4);
  },
);

scenario('a watch resumes on a lagging member without an error', 3, async (cluster) => {
  const [leader, follower] = [cluster.leader(), cluster.follower()];
  const client = cluster.newClient('watcher', { endpoints: leader.endpoint });
  cluster.inject(follower, 'cut off', 10_000);
  const { revision } = await client.kv.put('k', 'old');
  const batches = client.watch('k', { fromRevision: revision })[Symbol.asyncIterator]();
  await batches.next();
  client.setEndpoints(follower.endpoint);
  cluster.network.resetConnections('watcher', leader.name);
  await cluster.newClient('writer', { endpoints: leader.endpoint }).kv.put('k', 'new');
  assert.equal((await batches.next()).value?.revision, revision + 1);
});

for (const writes of [0, 3, 20]) {
  // With `other`, the last event that the cache has seen is in the backup.
  for (const lost of ['k', 'k2', 'other']) {
    scenario(
      `a cache follows a restore that loses ${lost}, and ${writes} writes`,
      1,
      async (cluster, client) => {
        await client.kv.put('k', 'kept');
        const backup = cluster.leader().drive.copy();
        const cache = await client.cache({ prefix: 'k' });
        await times(3, () => client.kv.put(lost, 'lost'));
        await cache.sync();
        const writer = await restart(cluster, backup, writes);
        await cache.sync({ timeoutMs: 60_000 });
        assert.deepEqual(cache.list(), (await writer.kv.list({ prefix: 'k' })).kvs);
        await writer.kv.put('k3', 'later');
        await cluster.sleep(500);
        assert.equal(cache.get('k3')?.text, 'later');
      },
    );
  }
}

for (const [state, handled, writes] of [
  ['is handling a buffered message', 1, 5],
  ['is handling the last message', 3, 5],
  ['is idle', 4, 5],
  ['is idle, and the topic stays shorter', 4, 1],
] as const) {
  scenario(
    `after a restore, a subscriber that ${state} skips nothing`,
    1,
    async (cluster, client) => {
      const topic = client.topic('t');
      await topic.publish('kept');
      const [named, unnamed] = [await topic.subscribe({ name: 'a' }), await topic.subscribe()];
      await cluster.sleep(500);
      const backup = cluster.leader().drive.copy();
      await times(3, (i) => topic.publish(`lost ${i}`));
      for (let i = 0; i < Math.min(3, handled); i++) await named.next();
      for (let i = 0; i < 3; i++) await unnamed.next();
      const idle = handled > 3 ? named.next() : undefined;
      await cluster.sleep(500);
      const writer = (await restart(cluster, backup, 0)).topic('t');
      await times(writes, (i) => writer.publish(`new ${i}`));
      for (let i = 0; i < writes; i++) {
        const { value } = await ((i === 0 && idle) || named.next());
        assert.deepEqual([value.sequence, value.text], [i + 2, `new ${i}`]);
      }
      await assert.rejects(unnamed.next(), /deleted or restored/);
    },
  );
}

for (const history of ['whole', 'compacted']) {
  scenario(`a holder yields to a revived key: ${history} history`, 1, async (cluster, client) => {
    const [semaphore, shared] = [client.semaphore('s', 2), client.readWriteLock('rw')];
    const kept = [await semaphore.acquire(), await client.lock('other')];
    const readers = await times(2, () => client.readWriteLock('readers').readLock());
    const permits = await times(2, () => client.semaphore('permits', 2).acquire());
    const earlier = [await client.lock('l'), await semaphore.acquire(), await shared.writeLock()];
    const waiting = Promise.all([client.lock('l'), semaphore.acquire(), shared.readLock()]);
    await cluster.sleep(500);
    const backup = cluster.leader().drive.copy();
    for (const lock of earlier) await lock.unlock();
    const later = await waiting;
    await cluster.sleep(500);
    const writer = await restart(cluster, backup, 20);
    if (history === 'compacted') await writer.kv.compact((await writer.kv.list('k')).revision);
    await cluster.sleep(8000);
    const reasonsOf = (locks) => locks.map(({ signal }) => signal.reason?.reason);
    assert.deepEqual(reasonsOf(later), Array(3).fill('restored'));
    assert.deepEqual(reasonsOf([...kept, ...readers, ...permits]), Array(6).fill(undefined));
  });
}
