// A release step: upgrades three members from an earlier release under load, rolls them back, and
// upgrades them again. Usage: node dist/test/compatibility/rolling-upgrade.js BUILT_CHECKOUT

import assert from 'node:assert/strict';
import { resolve } from 'node:path';
import { test } from 'node:test';
import { startCluster } from '../harness/cluster-processes.js';
import { until } from '../harness/eventually.js';
import { openClient } from '../harness/open-client.js';
import { OUR_ETCD } from '../harness/oracles.js';

const earlier = resolve(
  process.argv[2] ?? assert.fail('name a build of the earlier release'),
  'bin/etcd',
);
const WRITERS = 8;
const WRITES_PER_STEP = 400;

test('a rolling upgrade and rollback lose no write, event or lease', async (t) => {
  // A member that is down for one step then needs a snapshot from the other release.
  const flags = ['--snapshot-count=200', '--snapshot-catchup-entries=100'];
  const cluster = await startCluster(t, { binaries: [earlier, earlier, earlier], flags });
  const client = openClient(t, { endpoints: cluster.endpoints.split(','), timeoutMs: 30_000 });
  const { id } = await client.rpc.lease.leaseGrant({ ttl: 3600 });
  await client.rpc.kv.put({ key: 'leased', lease: id });
  const [acknowledged, failures, watched] = [[], [], []];
  let isRunning = true;
  const writers = Array.from({ length: WRITERS }, async (_, writer) => {
    for (let i = 0; isRunning; i++) {
      const key = `k/${writer}/${i}`;
      await client.kv.put(key, key.repeat(40)).then(
        () => acknowledged.push(key),
        ({ message }) => failures.push(message),
      );
    }
  });
  const watching = (async () => {
    for await (const { events } of client.watch({ prefix: 'k/' }, { fromRevision: 1 })) {
      for (const { kv } of events) watched.push(kv.key);
      if (watched.at(-1) === 'k/end') return;
    }
  })();
  const load = (goal = acknowledged.length + WRITES_PER_STEP) =>
    until(() => acknowledged.length > goal);
  try {
    for (const binary of [OUR_ETCD, earlier, OUR_ETCD]) {
      for (const member of cluster.members) {
        await member.stop();
        await load();
        member.binary = binary;
        await member.start();
        await load();
      }
    }
  } finally {
    isRunning = false;
  }
  await Promise.all(writers);
  await client.kv.put('k/end', '');
  await watching;
  const seen = new Set(watched);
  assert.deepEqual(
    acknowledged.filter((key) => !seen.has(key)),
    [],
  );
  assert.equal(await client.kv.count({ prefix: 'k/' }), watched.length);
  assert.equal((await client.rpc.lease.leaseTimeToLive({ id, keys: true })).keys.length, 1);
  await cluster.assertEqualHashes();
  t.diagnostic(
    `${acknowledged.length} writes; ${failures.length} failed: ${[...new Set(failures)]}`,
  );
});
