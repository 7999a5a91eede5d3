// A database that is not cached: requests read it in the thread pool, and do not hold up others.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ClientCluster } from '../../src/sim/client-cluster.js';
import { times } from './client-scenario.js';

const KEYS = 1200;
const READ_MS = 10;
const keyOf = (i) => `k${String(i).padStart(4, '0')}`;
const textOf = (i) => keyOf(i).padEnd(1500, '.');
const text = (kv) => Buffer.from(kv.value).toString();

/** Slows down the reads of the databases, and counts the leaves with old values that block. */
function slowDisk(cluster, readsInFlightMax) {
  const disk = { readMs: READ_MS, blocking: 0, started: 0, inFlight: 0, inFlightMax: 0 };
  cluster.extendHost = (host) => {
    const open = host.disk.open.bind(host.disk);
    host.disk.open = (path, options) => {
      const file = open(path, options);
      if (!path.endsWith('/db')) return file;
      const [readAt, read] = [file.readAt.bind(file), file.read.bind(file)];
      file.readsInFlightMax = readsInFlightMax;
      file.isCached = () => false;
      file.readAt = (target, position) => {
        const count = readAt(target, position);
        // The first leaf gives the tree's depth, and a commit copies the last one.
        if (/k0[1-9]\d\d\.\./.test(Buffer.from(target).toString('latin1', 0, 4096)))
          disk.blocking++;
        return count;
      };
      file.read = (target, position, done) => {
        disk.started++;
        disk.inFlightMax = Math.max(disk.inFlightMax, ++disk.inFlight);
        read(target, position, (...result) =>
          host.timers.after(disk.readMs, () => {
            disk.inFlight--;
            done(...result);
          }),
        );
      };
      return file;
    };
    return host;
  };
  return disk;
}

function whenCold(name, script, voters = 1, readsInFlightMax = undefined) {
  test(name, () => {
    const cluster = new ClientCluster(1);
    cluster.memberOptions = {
      pageCacheBytes: 400_000,
      snapshotCount: 40,
      snapshotCatchupEntries: 5,
    };
    const disk = slowDisk(cluster, readsInFlightMax);
    return cluster.run(async () => {
      await cluster.start(voters);
      const client = cluster.newClient('client', { endpoints: cluster.leader().endpoint });
      await client.rpc.lease.leaseGrant({ id: 1n, ttl: 3600 });
      for (let first = 0; first < KEYS; first += 20) {
        const success = Array.from({ length: 20 }, (_, i) => ({
          requestPut: {
            key: keyOf(first + i),
            value: textOf(first + i),
            lease: first === 300 ? 1n : 0n,
          },
        }));
        await client.rpc.kv.txn({ success });
        await cluster.sleep(30);
      }
      await cluster.sleep(1000);
      Object.assign(disk, { blocking: 0, started: 0, inFlightMax: 0 });
      await script({ ...client.rpc, cluster, client, disk });
    });
  });
}

const key = keyOf(300);
const range = { key, rangeEnd: keyOf(320) };
const compare = [{ key, target: 'VALUE', value: textOf(300) }];
const compared = async (txn) => (await txn).succeeded && { value: textOf(300) };
const requestPut = { key, value: 'new' };
const watching = (write, isLate) => async (stage) => {
  const startRevision = (await stage.maintenance.status()).header.revision + 1;
  if (isLate) await write(stage);
  const events = stage.watch.watch({ createRequest: { ...range, prevKv: true, startRevision } });
  await events.next();
  await stage.cluster.sleep(100);
  if (!isLate) await write(stage);
  return (await events.next()).value.events[0].prevKv;
};

for (const [name, request] of Object.entries({
  'a get': async ({ kv }) => (await kv.range({ key })).kvs[0],
  'a get of an old revision': async ({ kv }) => {
    const { header } = await kv.put(requestPut);
    return (await kv.range({ key, revision: header.revision - 1 })).kvs[0];
  },
  'a list of one key': async ({ kv }) => (await kv.range({ ...range, limit: 1 })).kvs[0],
  'a read-only txn': async ({ kv }) => {
    const failure = [500, 300].map((i) => ({ requestRange: { key: keyOf(i) } }));
    const { responses } = await kv.txn({ compare: [{ key, target: 'VERSION' }], failure });
    return responses[1].responseRange.kvs[0];
  },
  'a read-only comparison': ({ kv }) => compared(kv.txn({ compare })),
  'a compare-and-swap': ({ kv }) => compared(kv.txn({ compare, success: [{ requestPut }] })),
  'a get in a nested txn': async ({ kv }) => {
    const { responses } = await kv.txn({
      success: [{ requestTxn: { success: [{ requestRange: { key } }] } }],
    });
    return responses[0].responseTxn.responses[0].responseRange.kvs[0];
  },
  'a put with prev_kv': async ({ kv }) => (await kv.put({ ...requestPut, prevKv: true })).prevKv,
  'a put with ignore_value': async ({ kv }) => {
    await kv.put({ key, ignoreValue: true });
    return (await kv.range({ key })).kvs[0];
  },
  'a delete with prev_kv': async ({ kv }) =>
    (await kv.deleteRange({ ...range, prevKv: true })).prevKvs[0],
  'a watched put': watching(({ kv }) => kv.txn({ success: [{ requestPut }] }), false),
  'a watched delete': watching(({ kv }) => kv.deleteRange(range), false),
  'a watched revocation': watching(({ lease }) => lease.leaseRevoke({ id: 1n }), false),
  'a watcher that catches up': watching(({ kv }) => kv.deleteRange(range), true),
})) {
  whenCold(`${name} reads in the thread pool`, async (stage) => {
    assert.equal(text(await request(stage)), textOf(300));
    assert.equal(stage.disk.blocking, 0);
    assert.ok(stage.disk.started > 0);
  });
}

whenCold('a request that needs no stored value reads none', async ({ kv, lease, disk }) => {
  await kv.range({ key, keysOnly: true });
  await kv.range({ key, countOnly: true });
  const update = { success: [{ requestPut }], failure: [{ requestRange: { key } }] };
  await kv.txn({ compare: [{ key, target: 'VERSION', version: 1 }], ...update });
  await kv.deleteRange({ key: keyOf(400), rangeEnd: keyOf(420) });
  await lease.leaseRevoke({ id: 1n });
  assert.deepEqual([disk.started, disk.blocking], [0, 0]);
});

const getMany = (client, options) =>
  times(150, async (i) =>
    assert.equal((await client.kv.get(keyOf(100 + 5 * i), options)).text, textOf(100 + 5 * i)),
  );

whenCold('reads are bounded, and writes pass them', async ({ cluster, client, kv, disk }) => {
  disk.readMs = 50;
  const gets = getMany(client);
  await cluster.sleep(50);
  const startMs = cluster.nowMs;
  await kv.put({ key: keyOf(900), prevKv: true });
  assert.ok(cluster.nowMs - startMs < 150, `${cluster.nowMs - startMs} ms`);
  await gets;
  assert.deepEqual([disk.inFlightMax, disk.blocking], [2, 0]);
});

whenCold('the reads of several entries overlap', async ({ kv, disk }) => {
  await times(20, (i) => kv.put({ key: keyOf(100 + 10 * i), prevKv: true }));
  assert.deepEqual([disk.inFlightMax, disk.blocking], [2, 0]);
});

whenCold('gets whose clients have left are not read', async ({ cluster, client, disk }) => {
  await assert.rejects(getMany(client, { timeoutMs: 5 * READ_MS }), /deadline/);
  await cluster.sleep(2000);
  assert.ok(disk.started < 20, `${disk.started} reads`);
  await getMany(client);
});

whenCold('entries do not wait for ever for a hanging prefetch', async ({ cluster, kv, disk }) => {
  disk.readMs = 60_000;
  assert.equal(text((await kv.put({ ...requestPut, prevKv: true })).prevKv), textOf(300));
  await cluster.sleep(61_000);
  assert.equal((await kv.range({ key })).kvs[0].version, 2);
});

whenCold(
  'waiting reads survive a compaction and a defragmentation',
  async ({ cluster, client, kv, maintenance, disk }) => {
    disk.readMs = 500;
    const gets = getMany(client, { timeoutMs: 100_000 });
    const old = assert.rejects(
      client.kv.get(keyOf(901), { revision: 50, timeoutMs: 100_000 }),
      /compacted/,
    );
    await cluster.sleep(50);
    const { header } = await kv.deleteRange({ key: keyOf(900), rangeEnd: 'l' });
    await kv.compact({ revision: header.revision, physical: true });
    await maintenance.defragment();
    assert.ok(disk.inFlight > 0);
    await Promise.all([gets, old]);
  },
);

whenCold(
  'waiting reads survive a received snapshot',
  async ({ cluster, kv, disk }) => {
    const follower = cluster.follower();
    const replaced = follower.view.backend();
    cluster.inject(follower, 'cut off', 20_000);
    // More than the leader sends without an acknowledgement.
    for (let i = 0; i < 700; i++) await kv.put({ key: 'other' });
    disk.readMs = 500;
    const reader = cluster.newClient('reader', { endpoints: follower.endpoint });
    await getMany(reader, { serializable: true, timeoutMs: 100_000 });
    assert.ok(follower.view.backend() !== replaced);
  },
  3,
);

whenCold('a stream caches large values only if it is repeated', async ({ cluster, client }) => {
  await times(10, (i) => client.kv.put(`large${i}`, 'v'.repeat(8000)));
  const cachedAfterScan = async () => {
    for await (const page of client.kv.scan({ prefix: 'large' })) assert.ok(page.length > 0);
    return Number(/^\w+value_cache\w*_bytes (.*)/m.exec(cluster.leader().view.metricsPage())[1]);
  };
  assert.equal(await cachedAfterScan(), 0);
  assert.ok((await cachedAfterScan()) >= 80_000);
});

const SERVER_READS_IN_FLIGHT = 8;
const hundred = { key: keyOf(100), rangeEnd: keyOf(200) };
const second = { key: 'other', value: 'new' };

for (const [name, limitMs, request] of [
  [
    'a txn that writes and lists',
    250,
    (kv) => kv.txn({ success: [{ requestPut: second }, { requestRange: hundred }] }),
  ],
  ['a list', 1000, (kv) => kv.range(hundred)],
]) {
  whenCold(
    `${name} is not starved by 300 concurrent gets`,
    async ({ kv, cluster, disk }) => {
      // Its values lie apart, between those of the gets.
      for (let i = 0; i < 100; i++) {
        const numbers = [100 + i, ...Array.from({ length: 30 }, (_, at) => KEYS + 30 * i + at)];
        const success = numbers.map((at) => ({
          requestPut: { key: keyOf(at), value: textOf(at) },
        }));
        await kv.txn({ success });
      }
      await cluster.sleep(1500);
      disk.readMs = 4;
      let isOver = false;
      let count = 0;
      const gets = Array.from({ length: 300 }, async () => {
        while (!isOver)
          await kv.range({ key: keyOf(KEYS + ((count++ * 37) % 3000)), serializable: true });
      });
      await cluster.sleep(200);
      const response = request(kv);
      const isLate = cluster.sleep(limitMs).then(() => true);
      const result = await Promise.race([response, isLate]);
      isOver = true;
      await Promise.all([response, isLate, ...gets]);
      assert.notEqual(result, true);
      assert.equal((result.responses?.[1].responseRange ?? result).kvs.length, 100);
    },
    1,
    SERVER_READS_IN_FLIGHT,
  );
}
