// Random bursts of several tenants, connections, methods and sizes, on a slow WAL. How long a write waits
// depends on the writes of its own connection and size before it, and not on the length of other bursts.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { createPrng } from '../../../src/host/prng.js';
import { GrpcServer } from '../../../src/rpc/grpc/grpc-server.js';
import { ClientCluster } from '../../../src/sim/client-cluster.js';
import { countFrom, SEED } from '../../harness/run-settings.js';
import { connect, setUp } from './tenant-scenario.js';

const KIB = 1024;
const WAL_WRITE_MS = 20;
/** In WAL writes: the requests on the wire and in Raft, and one round of the queue. */
const FIRST_WAIT = 40;
/** One more round for each run of the connection's own that is ahead. */
const ROUND = 12;
const RUN_BYTES = 64 * KIB;

const METHODS = {
  put: ({ rpc }, key, value) => rpc.kv.put({ key, value }),
  txn: ({ rpc }, key, value) =>
    rpc.kv.txn({ success: [{ requestPut: { key, value } }, { requestRange: { key: 'shared' } }] }),
  increment: ({ rpc }, key) => rpc.counter.increment({ key, delta: 1n }),
};

/** Each is in another size class, and takes longer than FIRST_WAIT. */
const BURSTS = [
  { sizeBytes: 10, count: 8000 },
  { sizeBytes: 30 * KIB, count: 2500 },
  { sizeBytes: 900 * KIB, count: 100 },
];
const SINGLE_SIZES = [10, 2 * KIB, 10 * KIB, 100 * KIB];

/** With the simulator's limit of 1,000 streams, the bursts would wait in their clients. */
function allowStreams(t) {
  const { accept } = GrpcServer.prototype;
  t.mock.method(GrpcServer.prototype, 'accept', function (...args) {
    this.options.concurrentStreamsMax = 100_000;
    accept.apply(this, args);
  });
}

async function run(cluster, prng) {
  const pick = (list) => list[prng.below(list.length)];
  cluster.memberOptions = { walSegmentBytes: 16 * KIB * KIB };
  await cluster.start(1);
  await setUp(cluster, cluster.newClient('admin'));
  const clients = ['a', 'a', 'b', 'root', 'root'].map((user) => connect(cluster, user));
  for (const client of clients) await client.kv.put('shared', 'value');
  cluster.leader().diskDelayUs = (path) => (path.includes('/wal/') ? WAL_WRITE_MS * 1000 : 0);

  const ownBytes = new Map();
  const calls = [];
  let worst = { ratio: 0 };
  const send = (at, method, wantedBytes, laterCount = 0) => {
    const sizeBytes = method === 'increment' ? 0 : wantedBytes;
    const line = `${at} ${sizeBytes > 4 * KIB ? sizeBytes : 'small'}`;
    const runBytes = Math.min(RUN_BYTES, sizeBytes + 2 * KIB);
    const earlierBytes = ownBytes.get(line) ?? 0;
    ownBytes.set(line, earlierBytes + runBytes);
    // The frames of large requests are interleaved, so those of one burst have no order.
    const aheadBytes = earlierBytes + (sizeBytes > 4 * KIB ? laterCount * runBytes : 0);
    const boundMs = WAL_WRITE_MS * (FIRST_WAIT + (ROUND * aheadBytes) / RUN_BYTES);
    const startUs = cluster.world.nowUs;
    const call = METHODS[method](clients[at], `k${calls.length}`, new Uint8Array(sizeBytes));
    const onDone = () => {
      ownBytes.set(line, ownBytes.get(line) - runBytes);
      const ratio = (cluster.world.nowUs - startUs) / 1000 / boundMs;
      if (ratio > worst.ratio) worst = { ratio, line, method, boundMs };
    };
    calls.push(call.then(onDone));
  };

  for (const { sizeBytes, count } of BURSTS) {
    const at = prng.below(clients.length);
    const method = pick(sizeBytes > 10 ? ['put', 'txn'] : Object.keys(METHODS));
    for (let i = 0; i < count; i++) send(at, method, sizeBytes, count - i - 1);
  }
  for (let i = 0; i < 100; i++) {
    await cluster.sleep(prng.between(1, 40));
    send(prng.below(clients.length), pick(Object.keys(METHODS)), pick(SINGLE_SIZES));
  }
  await Promise.all(calls);
  assert.ok(worst.ratio <= 1, JSON.stringify(worst));
}

for (let round = 0; round < countFrom('FAIR_WAIT_SEEDS', 2, { deep: 20 }); round++) {
  const seed = SEED * 1000 + round;
  test(`each write waits only for its own kind, and a round of the others (seed ${seed})`, (t) => {
    allowStreams(t);
    const cluster = new ClientCluster(seed);
    return cluster.run(() => run(cluster, createPrng(seed)), 600_000);
  });
}
