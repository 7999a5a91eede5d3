// Exposes a worker that keeps writing after it has lost its lock. It starts its own etcd.
// Run node examples/lost-lock.mjs.
// biome-ignore-all lint/suspicious/noThenProperty: the name of a transaction's branch

import { put } from 'etcd-ts';
import { startCluster } from 'etcd-ts/embed';

const WORKERS = {
  async careless(client, work) {
    await client.lock('report-lock');
    await client.kv.put('report', await work());
  },
  async fenced(client, work) {
    const lock = await client.lock('report-lock');
    await client.kv.txn({ if: [lock.isHeld], then: [put('report', await work())] });
  },
};

for (const [name, worker] of Object.entries(WORKERS)) {
  const cluster = await startCluster();
  const { client } = cluster;
  await worker(client, async () => {
    // The work takes so long that the lock's lease expires, and another worker finishes first.
    await cluster.advanceTime(5 * 60_000);
    await client.withLock('report-lock', () => client.kv.put('report', 'new'));
    return 'stale';
  });
  const isIntact = (await client.kv.get('report')).text === 'new';
  console.log(`the ${name} worker ${isIntact ? 'left the report alone' : 'overwrote the report'}`);
  await cluster.stop();
}
