// Counters on a simulated cluster: values, batching, fairness, permissions and unknown outcomes.

import assert from 'node:assert/strict';
import { Code } from '../../src/base/errors.js';
import type { Caller } from '../../src/client/calls/calls.js';
import type { Client } from '../../src/client/client.js';
import { proxyClient, scenario, times } from './client-scenario.js';

const MAX = 2n ** 63n - 1n;

/** Calls a service that the member lacks instead of Counter, and so gets Go etcd's response. */
function withoutCounter(client: Client): Client {
  const { connection } = Reflect.get(client, 'caller') as Caller;
  const unary = connection.unary.bind(connection);
  connection.unary = (target, ...rest) =>
    unary({ ...target, path: target.path.replace('Counter', 'Unknown') }, ...rest);
  return client;
}

for (const path of ['server', 'proxy', 'fallback']) {
  scenario(`${path}: values, errors, leases and namespaces`, 1, async (cluster, direct) => {
    let client = path === 'proxy' ? await proxyClient(cluster) : direct;
    if (path === 'fallback') client = withoutCounter(cluster.newClient('fallback'));
    const { kv } = client;
    assert.equal(await kv.increment('n'), 1n);
    assert.equal(await kv.increment('n', -5), -4n);
    assert.equal(await client.within('app/').kv.increment('n', MAX), MAX);
    assert.equal((await kv.get('app/n'))?.text, String(MAX));

    const invalid = ['', 'x', '1.5', ' 1', '1\n', '0x1', '1e3', '-', String(MAX + 1n)];
    for (const [value, delta, code] of [
      ...invalid.map((text) => [text, 1, Code.failedPrecondition] as const),
      [String(MAX), 1, Code.outOfRange],
      [String(-MAX), -2, Code.outOfRange],
    ] as const) {
      const { revision } = await kv.put('bad', value);
      await assert.rejects(kv.increment('bad', delta), { code }, value);
      assert.equal((await kv.get('bad'))?.modRevision, revision);
    }
    for (const delta of [1.5, Number.NaN, 2 ** 53, MAX + 1n]) {
      await assert.rejects(kv.increment('n', delta), /delta must be/);
    }

    const lease = await client.grantLease(60);
    await kv.put('leased', '+07', { lease });
    assert.equal(await kv.increment('leased'), 8n);
    await client.revokeLease(lease);
    assert.equal(await kv.increment('leased'), 1n);

    const values = await times(60, (i) => (i % 2 ? direct : client).kv.increment('shared'));
    assert.equal(new Set(values).size, 60);
  });
}

scenario('an overflow fails alone in its batch', 1, async (_cluster, { kv }) => {
  const results = [1n, MAX, 1n].map((delta) => kv.increment('n', delta).catch(({ code }) => code));
  assert.deepEqual(await Promise.all(results), [1n, Code.outOfRange, 2n]);
});

scenario('200 callers get distinct values, and no member starves', 3, async (cluster, { kv }) => {
  const clients = cluster.members.map(({ name, endpoint: endpoints }) =>
    cluster.newClient(`of ${name}`, { endpoints }),
  );
  cluster.follower().diskDelayUs = () => 3000;
  const values: bigint[] = [];
  const counts = [0, 0, 0];
  await times(200, async (i) => {
    while (values.length < 4000) {
      values.push(await clients[i % 3].kv.increment('n'));
      counts[i % 3]++;
    }
  });
  const stored = (await kv.get('n')) ?? assert.fail();
  assert.equal(new Set(values).size, values.length);
  assert.equal(stored.text, String(values.length));
  assert.ok(stored.version < values.length / 20, `${stored.version} transactions`);
  assert.ok(Math.min(...counts) > values.length / 10, `increments per member: ${counts}`);
});

scenario('an increment with an unknown outcome is not repeated', 3, async (cluster, admin) => {
  const slow = cluster.follower();
  const { kv } = cluster.newClient('slow', { endpoints: slow.endpoint, timeoutMs: 60_000 });
  await kv.increment('n');
  // The member forwards the swap, which commits, but cannot apply it in time.
  await cluster.blockApply(slow, admin, 9000);
  await assert.rejects(kv.increment('n'), { code: Code.unavailable });
  await cluster.sleep(10_000);
  assert.equal((await kv.get('n'))?.text, '2');
});

scenario('a lagging member does not reject on a stale value', 3, async (cluster, admin) => {
  const slow = cluster.follower();
  const { kv } = cluster.newClient('slow', { endpoints: slow.endpoint });
  await kv.put('n', 'text');
  await cluster.blockApply(slow, admin, 500);
  await cluster.newClient('fast', { endpoints: cluster.leader().endpoint }).kv.put('n', '41');
  assert.equal(await kv.increment('n'), 42n);
});

scenario('each user of a batch needs read and write permission', 1, async (cluster, admin) => {
  const names = ['reader', 'writer', 'both'];
  for (const [permType, name] of names.entries()) {
    await admin.rpc.auth.userAdd({ name, password: name });
    await admin.rpc.auth.roleAdd({ name });
    await admin.rpc.auth.roleGrantPermission({ name, perm: { permType, key: 'n', rangeEnd: '' } });
    await admin.rpc.auth.userGrantRole({ user: name, role: name });
  }
  await cluster.enableAuth(admin);
  await assert.rejects(admin.kv.increment('n'), { reason: 'userEmpty' });
  const [reader, writer, both] = names.map((user) =>
    cluster.newClient(user, { account: { user, password: user } }),
  );
  for (const client of [reader, writer, both]) await client.rpc.auth.authStatus();
  // While the first increment waits for the disk, the others form one batch.
  cluster.inject(cluster.leader(), 'hung WAL', 500);
  const results = [];
  for (const { kv } of [both, both, reader, writer, both]) {
    results.push(kv.increment('n').catch(({ reason }) => reason));
    await cluster.sleep(20);
  }
  assert.deepEqual(await Promise.all(results), [
    1n,
    2n,
    'permissionDenied',
    'permissionDenied',
    3n,
  ]);
});
