// Tenants near the backend quota: who is refused, for how long, and how that is reported.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Metrics } from '../../../src/client/admin/doctor/metrics-text.js';
import { space } from '../../../src/client/admin/doctor/space-checks.js';
import { ClientCluster } from '../../../src/sim/client-cluster.js';
import { DATA_DIR } from '../../../src/sim/profile.js';
import { times } from '../client-scenario.js';
import { connect, setUp } from './tenant-scenario.js';

const QUOTA_BYTES = 4_000_000;
const VALUE = 'x'.repeat(20_000);
const HOUR_MS = 3_600_000;
const retentionOf = (periodMs) => ({ retention: { kind: 'periodic', periodMs } });

function nearQuota(name, options, script, voters = 1) {
  test(name, () => {
    const cluster = new ClientCluster(1);
    cluster.memberOptions = { quotaBackendBytes: QUOTA_BYTES, ...options };
    return cluster.run(async () => {
      await cluster.start(voters);
      const admin = cluster.newClient('admin');
      const clients = await setUp(cluster, admin, { maxBytes: 1_000_000 });
      admin.close();
      await clients.b.kv.put('first', '');
      await script(cluster, clients);
      assert.deepEqual((await clients.root.rpc.maintenance.alarm()).alarms, []);
    }, 3 * HOUR_MS);
  });
}

/** Overwrites one key until that is refused, or twice the quota is written. Returns the share of the quota. */
async function flood({ kv }, value = VALUE) {
  let writtenBytes = 0;
  try {
    for (; writtenBytes < 2 * QUOTA_BYTES; writtenBytes += value.length) await kv.put('k', value);
  } catch (error) {
    assert.match(error.message, /too full for tenant writes/);
  }
  return writtenBytes / QUOTA_BYTES;
}

function findings(cluster) {
  const metrics = new Metrics(cluster.leader().view.metricsPage());
  return space({ members: [{ id: '1', name: 'm1', metrics }] })
    .map(({ severity, message }) => `${severity}: ${message}`)
    .join('\n');
}

/** `end` is 'crash' for a power loss, or 'kill'. */
async function restart(cluster, clients, { end = 'crash', lostFile = '' } = {}) {
  const { running, drive } = cluster.leader();
  await cluster.sleep(1000);
  running.crash();
  await cluster.sleep(100);
  drive[end](cluster.world.streams.process);
  if (lostFile !== '') drive.remove(`${DATA_DIR}/${lostFile}`);
  running.start();
  await cluster.until(() => running.isServing);
  await cluster.sleep(5000);
  // After a power loss, the first request finds the connection dead.
  for (const { kv } of clients) await kv.get('k');
}

for (const [mode, options] of Object.entries({
  'by default': {},
  'with --auto-reclaim': { autoReclaim: true },
  'with --auto-reclaim and a retention': { autoReclaim: true, ...retentionOf(HOUR_MS) },
})) {
  for (const value of [VALUE, 'x'.repeat(2100)]) {
    nearQuota(
      `${mode}, only the tenant that floods with ${value.length} bytes is refused`,
      options,
      async (cluster, { a, b }) => {
        const { revision } = await b.kv.put('k', 'old');
        const floods = cluster.members.map(({ endpoint }) => connect(cluster, 'a', endpoint));
        await times(30, (i) => flood(floods[i % 3], value));
        await cluster.sleep(2000);
        await flood(a, value);
        for (let i = 0; i < 5; i++) await b.kv.put('k', VALUE);
        assert.equal((await b.kv.get('k', { revision })).text, 'old');
        await cluster.sleep(500);
        await assert.rejects(a.kv.put('k', value), /tenant a has too much history/);
        assert.match(
          findings(cluster),
          /^warning: The writes of tenant a are refused .*old revisions.*$/,
        );
      },
      3,
    );
  }
}

for (const autoReclaim of [false, true]) {
  const options = { autoReclaim, ...retentionOf(60_000) };
  nearQuota(
    `a refusal survives a restart, and ends with a compaction (reclaim: ${autoReclaim})`,
    options,
    async (cluster, { root, a, b }) => {
      assert.ok((await flood(a)) > 0.6);
      await restart(cluster, [root, a, b]);
      assert.ok((await flood(a)) < 0.05);
      await b.kv.put('k', VALUE);
      await cluster.sleep(130_000);
      assert.match(findings(cluster), /^ok/);
      assert.ok((await flood(a)) > 0.6);
    },
  );
}

nearQuota('deleted keys are history too, and live keys are not', {}, async (_cluster, { a, b }) => {
  for (let i = 0; i < 100; i++) await b.kv.put(`k${i}`, VALUE);
  await assert.rejects(async () => {
    for (let i = 0; ; i++) {
      await a.kv.put(`k${i}`, VALUE);
      await a.kv.delete(`k${i}`);
    }
  }, /tenant a has too much/);
  await b.kv.put('k', VALUE);
});

nearQuota(
  'tenants reuse the pages that a compaction has freed',
  retentionOf(60_000),
  async (cluster, { root, a, b }) => {
    while ((await root.rpc.maintenance.status()).dbSizeInUse < 0.91 * QUOTA_BYTES) {
      await root.kv.put('k', VALUE);
      await cluster.sleep(150);
    }
    await assert.rejects(b.kv.put('k', 'v'), /too full for tenant writes/);
    const whileFull = findings(cluster);
    await cluster.sleep(130_000);
    for (const { kv } of [a, b]) await kv.put('k', VALUE);
    assert.match(whileFull, /^critical: The writes of tenants a, b are refused/);
    assert.match(findings(cluster), /^ok/);
    assert.ok((await flood(a)) > 0.6);
  },
);

const SLOW_TICKS = { heartbeatIntervalMs: 1000, electionTimeoutMs: 5000 };

nearQuota(
  'with --auto-reclaim alone, a refusal ends after an hour',
  { autoReclaim: true, ...SLOW_TICKS },
  async (cluster, { a, b }) => {
    await flood(a);
    await cluster.sleep(HOUR_MS - 60_000);
    assert.ok((await flood(a)) < 0.05);
    const { revision } = await b.kv.put('k', 'old');
    await b.kv.put('k', 'new');
    await cluster.sleep(70_000);
    const share = await flood(a);
    assert.ok(share > 0.5 && share < 0.8, `${share}`);
    assert.equal((await b.kv.get('k', { revision })).text, 'old');
  },
);

for (const [name, retention] of Object.entries({
  'no retention': {},
  'a retention of revisions': { retention: { kind: 'revision', revisions: 1e6 } },
  'a retention of a month': retentionOf(720 * HOUR_MS),
})) {
  nearQuota(
    `with --auto-reclaim and ${name}, a refusal lasts its hour across restarts`,
    { autoReclaim: true, ...SLOW_TICKS, ...retention },
    async (cluster, { root, a, b }) => {
      const { revision } = await b.kv.put('k', 'old');
      await b.kv.put('k', 'new');
      await flood(a);
      for (const minutes of [0, 30, 25]) {
        await cluster.sleep(minutes * 60_000);
        await restart(cluster, [root, a, b], { end: 'kill' });
        assert.ok((await flood(a)) < 0.05, `after ${minutes} more minutes`);
      }
      assert.equal((await b.kv.get('k', { revision })).text, 'old');
      await cluster.sleep(15 * 60_000);
      await restart(cluster, [root, a, b], { end: 'kill' });
      assert.ok((await flood(a)) > 0.5);
    },
  );
}

nearQuota(
  'with --auto-reclaim, history of root or of an unknown age refuses nobody',
  { autoReclaim: true },
  async (cluster, { root, a }) => {
    await flood(root);
    assert.ok((await flood(a)) > 0.5);
    await restart(cluster, [root, a], { end: 'kill', lostFile: 'member/retention' });
    assert.ok((await flood(a)) > 0.5);
  },
);

nearQuota(
  'a tenant whose neighbours are empty has no limit on its history',
  { autoReclaim: true },
  async (_cluster, { a, tenant }) => {
    await tenant.tenantDelete({ name: 'b' });
    assert.equal(await flood(a), 2);
    await tenant.tenantAdd({ name: 'empty' });
    assert.equal(await flood(a), 2);
  },
);

nearQuota(
  'without a quota, nobody is refused',
  { quotaBackendBytes: -1 },
  async (_cluster, { a }) => {
    assert.equal(await flood(a), 2);
  },
);

nearQuota(
  'a refusal is reported for a while, although small writes fit',
  {},
  async (cluster, { a }) => {
    await flood(a, 'x'.repeat(100_000));
    await cluster.sleep(1000);
    await a.kv.put('heartbeat', '');
    assert.match(findings(cluster), /tenant a are refused/);
    await assert.rejects(a.kv.put('k', 'x'.repeat(900_000)), { reason: 'noSpace' });
    await cluster.sleep(301_000);
    assert.match(findings(cluster), /^ok/);
  },
);
