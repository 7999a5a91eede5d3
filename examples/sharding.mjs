// Spreads shards over the live workers. When a worker joins or leaves, only its own shards move.
// Start it in several terminals: node examples/sharding.mjs NAME
import { createHash } from 'node:crypto';
import { once } from 'node:events';
import { Client } from 'etcd-ts';

const SHARDS = [0, 1, 2, 3, 4, 5, 6, 7];
const name = process.argv[2] ?? `worker-${process.pid}`;
const client = new Client({ endpoints: process.env.ETCD_ENDPOINTS });
const stopping = new AbortController();
for (const signal of ['SIGINT', 'SIGTERM']) process.once(signal, () => stopping.abort());

// Rendezvous hashing: all workers compute the same owner from the same list.
function ownerOf(shard, workers) {
  const score = (worker) => createHash('sha256').update(`${shard}/${worker}`).digest('hex');
  return workers.toSorted((a, b) => (score(a) < score(b) ? -1 : 1))[0];
}

// Put the shard's work here, and add `isHeld` to the conditions of its transactions.
async function serve(shard, { signal }) {
  console.log(`${name} serves shard ${shard}`);
  if (!signal.aborted) await once(signal, 'abort');
  console.log(`${name} left shard ${shard}`);
}

// The workers see a change at different times. An election for each shard makes the new owner wait.
const wanted = new Map();
const runs = new Set();
function rebalance(endpoints) {
  const workers = endpoints.map(({ address }) => address);
  for (const shard of SHARDS) {
    if (ownerOf(shard, workers) !== name) {
      wanted.get(shard)?.abort();
      wanted.delete(shard);
    } else if (!wanted.has(shard)) {
      wanted.set(shard, new AbortController());
      const options = { ttlSeconds: 10, signal: wanted.get(shard).signal };
      const run = client
        .election(`sharding/shards/${shard}`)
        .runWhileLeader(name, (leadership) => serve(shard, leadership), options)
        .then(() => runs.delete(run));
      runs.add(run);
    }
  }
}

const workers = client.service('sharding/workers');
const registration = await workers.register(name, { ttlSeconds: 10 });
const discovery = await workers.discover();
discovery.onChange(rebalance);
rebalance(discovery.endpoints);

if (!stopping.signal.aborted) await once(stopping.signal, 'abort');
discovery.close();
rebalance([]);
await Promise.all([registration.close(), ...runs]);
client.close();
