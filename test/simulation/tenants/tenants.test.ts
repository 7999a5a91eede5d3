// Tenants on a simulated cluster: limits, definition changes, lagging members and the gRPC proxy.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Code } from '../../../src/base/errors.js';
import { put } from '../../../src/client/client.js';
import { ClientCluster } from '../../../src/sim/client-cluster.js';
import { proxyClient, scenario, times } from '../client-scenario.js';
import { ALL, admitted, connect, DENIED, EXHAUSTED, openWatch, setUp } from './tenant-scenario.js';

scenario(
  'concurrent writes through one member fill the quota exactly',
  1,
  async (cluster, admin) => {
    const { root, a, b, tenant, info } = await setUp(cluster, admin, { maxKeys: 10 });
    assert.equal(await admitted(50, () => a.kv.increment('n')), 50);
    assert.equal(await admitted(50, (i) => a.kv.put(`k${i + 10}`, 'v')), 9);
    assert.equal(await admitted(50, () => a.grantLease(600)), 10);
    assert.deepEqual((await info()).usage, { keys: 10, bytes: 39, leases: 10 });
    await assert.rejects(a.kv.increment('other'), /max-keys\): 10 of 10 keys used/);
    await assert.rejects(a.kv.txn({ else: [put('other', '')] }), EXHAUSTED);
    await b.kv.put('other', 'v');

    await tenant.tenantUpdate({ name: 'a', maxBytes: 20 });
    await assert.rejects(a.kv.put('n', '100'), /max-bytes/);
    await a.kv.put('n', '9');
    await a.kv.delete(ALL);
    await a.kv.put('k', 'x'.repeat(19));
    await tenant.tenantUpdate({ name: 'a', maxBytes: -1 });
    assert.equal(await admitted(50, (i) => a.kv.put(`k${i}`, 'x'.repeat(100))), 9);
    assert.deepEqual((await root.rpc.maintenance.alarm()).alarms, []);
  },
);

scenario('usage follows lease expiry, root and large deletions', 1, async (cluster, admin) => {
  const { root, a, info } = await setUp(cluster, admin);
  await times(600, (i) => a.kv.put(`k${i + 100}`, 'v'));
  // These writes arrive during the first count.
  await Promise.all([info(), times(100, (i) => a.kv.put(`k${i + 600}`, 'vv'))]);
  await a.kv.put('leased', 'v', { lease: await a.grantLease(2) });
  await root.kv.put(`${(await info()).prefix}r`, 'v');
  assert.deepEqual((await info()).usage, { keys: 602, bytes: 3109, leases: 1 });
  await a.kv.delete({ from: 'k200', to: 'l' });
  await cluster.sleep(4000);
  assert.deepEqual((await info()).usage, { keys: 101, bytes: 502, leases: 0 });
});

test('the history of a tenant does not raise NOSPACE', () => {
  const cluster = new ClientCluster(1);
  cluster.memberOptions = { quotaBackendBytes: 1_000_000 };
  return cluster.run(async () => {
    await cluster.start(1);
    const { root, a } = await setUp(cluster, cluster.newClient('admin'));
    await assert.rejects(async () => {
      for (;;) await Promise.all([a.kv.put('k', 'x'.repeat(10_000)), cluster.sleep(100)]);
    }, /too full for tenant writes/);
    await a.kv.delete('k');
    await root.kv.put('k', 'x'.repeat(50_000));
    assert.deepEqual((await root.rpc.maintenance.alarm()).alarms, []);
  });
});

scenario('the rate limit spares other tenants, renewals and watches', 1, async (cluster, admin) => {
  const { a, b, tenant } = await setUp(cluster, admin, { maxRps: 10 });
  const session = await a.openSession({ ttlSeconds: 2 });
  const startMs = cluster.nowMs;
  let count = 0;
  while (cluster.nowMs < startMs + 5000) {
    count += await admitted(10, () => a.kv.get('k'));
    await Promise.all([times(3, () => b.kv.get('k')), cluster.sleep(100)]);
  }
  const allowed = 10 + (cluster.nowMs - startMs) / 100;
  assert.ok(count >= allowed - 5 && count <= allowed, `${count} requests of ${allowed}`);
  await times(20, () => openWatch(a, 'k'));
  assert.ok(cluster.nowMs > startMs + 6500, 'new watchers are delayed');
  assert.equal(session.signal.aborted, false);
  // The library retries the steps of a lock, so that a rejection does not strand it.
  await (await a.lock('own', { session })).unlock();
  await tenant.tenantUpdate({ name: 'a', maxRps: 1 });
  await cluster.sleep(1500);
  // One request, although it makes several calls inside.
  await a.rpc.lock.lock({ name: 'job' });
});

scenario(
  'a lagging member follows grants, deletions and moved users',
  3,
  async (cluster, admin) => {
    const { root, a, b, tenant } = await setUp(cluster, admin, { maxKeys: 1 });
    const slow = connect(cluster, 'a', cluster.follower().endpoint);
    const lagging = async <Result>(change: () => Promise<Result>): Promise<Result> => {
      await cluster.sleep(1000);
      await cluster.blockApply(cluster.follower(), root, 500);
      return change();
    };
    await slow.kv.put('first', 'a');
    await b.kv.put('k', 'b');
    await lagging(() => a.kv.delete('first'));
    await slow.kv.put('k', 'a');
    const { id } = await lagging(() => a.grantLease(60));
    const renewals = slow.rpc.lease.leaseKeepAlive({ id });
    renewals.send({ id: 5n });
    await slow.kv.put('k', 'a', { lease: id });
    for (const expected of [
      [id, 60],
      [5n, 0],
    ]) {
      const { value } = await renewals.next();
      assert.deepEqual([value?.id, value?.ttl], expected);
    }

    await lagging(() => tenant.tenantRemoveUser({ name: 'a', user: 'a' }));
    const stale = [slow.kv.get('k'), slow.kv.put('k', 'x'), slow.kv.increment('k')];
    await Promise.all(stale.map((request) => assert.rejects(request, DENIED)));
    await lagging(() => tenant.tenantAddUser({ name: 'b', user: 'a' }));
    assert.equal((await slow.kv.get('k'))?.text, 'b');
  },
);

scenario('a client that retries rejections at once is slowed down', 1, async (cluster, admin) => {
  const { a } = await setUp(cluster, admin, { maxRps: 1 });
  await a.kv.get('k');
  const startMs = cluster.nowMs;
  for (let i = 0; i < 20; i++)
    await assert.rejects(a.kv.put('k', 'v', { timeoutMs: 500 }), /max-rps/);
  assert.ok(cluster.nowMs - startMs >= 200, `${cluster.nowMs - startMs} ms`);
});

scenario('a rate limit says when to retry, also through the proxy', 1, async (cluster, admin) => {
  await proxyClient(cluster);
  const { a } = await setUp(cluster, admin, { maxRps: 2 });
  for (const { kv } of [a, connect(cluster, 'a', 'proxy:2379')]) {
    await assert.rejects(
      times(20, () => kv.put('k', 'v')),
      { retryAfterMs: 500 },
    );
  }
});

scenario('a burst over the rate limit is slowed, within bounds', 1, async (cluster, admin) => {
  const { a, tenant } = await setUp(cluster, admin, { maxRps: 50 });
  await a.kv.get('k');
  const burst = async (count, timeoutMs) => {
    await cluster.sleep(2000);
    const startMs = cluster.nowMs;
    const served = await admitted(count, () => a.kv.put('k', 'v', { timeoutMs }));
    return [Math.round(served / 10) * 10, Math.round((cluster.nowMs - startMs) / 1000)];
  };
  assert.deepEqual(await burst(200, 60_000), [200, 3]);
  assert.deepEqual(await burst(400, 60_000), [300, 5]);
  assert.deepEqual(await burst(400, 2000), [100, 1]);
  await tenant.tenantUpdate({ name: 'a', maxRps: 250 });
  assert.deepEqual(await burst(700, 60_000), [500, 1]);
});

scenario('sustained excess is rejected, until the client slows down', 1, async (cluster, admin) => {
  const { a } = await setUp(cluster, admin, { maxRps: 5 });
  const puts = (count) => admitted(count, () => a.kv.put('k', 'v'));
  const startMs = cluster.nowMs;
  while ((await puts(2)) === 2);
  assert.equal(Math.round((cluster.nowMs - startMs) / 1000), 29);
  while (cluster.nowMs < startMs + 31_000) await puts(2);
  await cluster.sleep(400);
  assert.equal(await puts(10), 2);
  await cluster.sleep(1000);
  assert.equal(await puts(10), 10);
});

scenario('a tenant is served in every second of a sustained excess', 1, async (cluster, admin) => {
  const { a } = await setUp(cluster, admin, { maxRps: 10 });
  const served = await times(40, (second) =>
    admitted(20, async (i) => {
      await cluster.sleep(1000 * second + 50 * i);
      await a.kv.put('k', 'v', { timeoutMs: 60_000 });
    }),
  );
  assert.ok(Math.min(...served) >= 7 && served.at(-1) <= 11, `${served}`);
});

scenario('a burst within the rate limit is paced', 1, async (cluster, admin) => {
  const { a } = await setUp(cluster, admin, { maxRps: 200 });
  await a.kv.get('k');
  const logged = new Set();
  cluster.onLog = (message) => logged.add(message);
  const startMs = cluster.nowMs;
  await times(198, () => a.kv.get('k'));
  const tookMs = cluster.nowMs - startMs;
  assert.ok(tookMs > 400 && tookMs < 550, `${tookMs} ms`);
  assert.ok(!logged.has('request stats'), 'paced calls were logged as slow');
});

scenario('a watch ends when its user leaves the tenant', 1, async (cluster, admin) => {
  const { root, a, tenant, info } = await setUp(cluster, admin);
  const next = await openWatch(a, 'k');
  await tenant.tenantRemoveUser({ name: 'a', user: 'a' });
  await root.kv.put(`${(await info()).prefix}k`, 'secret');
  await assert.rejects(next(), DENIED);
});

scenario('a deleted tenant leaves nothing to its successor', 1, async (cluster, admin) => {
  const { root, a, tenant } = await setUp(cluster, admin);
  await times(300, () => a.grantLease(600));
  const { revision } = await a.kv.put('k', 'secret');
  const writing = assert.rejects(async () => {
    for (let i = 0; ; i++) await a.kv.put(`k${i}`, 'v');
  }, DENIED);
  await Promise.all([tenant.tenantDelete({ name: 'a' }), writing]);
  assert.equal(await root.kv.count(ALL), 0);
  assert.deepEqual((await root.rpc.lease.leaseLeases()).leases, []);
  await tenant.tenantAdd({ name: 'a' });
  await tenant.tenantAddUser({ name: 'a', user: 'a' });
  assert.equal(await a.kv.get('k', { revision }), undefined);
});

scenario('invalid and interrupted definitions fail closed', 1, async (cluster, admin) => {
  const { root, a, tenant } = await setUp(cluster, admin);
  for (const name of ['', 'a/b', '-a', 'a\n', 'é', 'x'.repeat(64)]) {
    await assert.rejects(tenant.tenantAdd({ name }), /a tenant name must/);
  }
  await assert.rejects(tenant.tenantAdd({ name: 'a' }), { code: Code.alreadyExists });
  await assert.rejects(tenant.tenantAdd({ name: 'c', maxKeys: -2 }), /max-keys must be/);
  await assert.rejects(tenant.tenantGet({ name: 'c' }), { code: Code.notFound });
  await assert.rejects(tenant.tenantAddUser({ name: 'a', user: 'root' }), /root user cannot/);
  await assert.rejects(tenant.tenantAddUser({ name: 'a', user: 'b' }), /belongs to tenant "b"/);
  await assert.rejects(tenant.tenantAddUser({ name: 'a', user: 'c' }), /user name not found/);
  await assert.rejects(root.rpc.auth.authDisable(), /tenant a has users/);

  const { auth } = root.rpc;
  await assert.rejects(auth.roleDelete({ role: '__tenants/a' }), /etcdctl tenant delete a/);
  await assert.rejects(a.rpc.auth.roleDelete({ role: '__tenants/b' }), DENIED);
  await auth.roleAdd({ name: 'plain' });
  await auth.userAdd({ name: 'p', password: 'p' });
  await auth.userGrantRole({ user: 'p', role: 'plain' });
  for (const [user, role] of [
    ['a', 'plain'],
    ['a', 'root'],
    ['a', '__tenants/b'],
    ['p', '__tenants/a'],
  ])
    await assert.rejects(auth.userGrantRole({ user, role }), /cannot have another role/);
  await auth.userGrantRole({ user: 'a', role: '__tenants/a' });
  await auth.roleDelete({ role: 'plain' });

  await auth.roleAdd({ name: '__tenants/c' });
  await assert.rejects(tenant.tenantAdd({ name: 'c' }), /status incomplete; delete it/);
  // Concurrent grants both pass the check, as does any grant through a Go etcd member.
  await tenant.tenantRemoveUser({ name: 'a', user: 'a' });
  await Promise.all(
    ['__tenants/a', '__tenants/c'].map((role) => auth.userGrantRole({ user: 'a', role })),
  );
  await assert.rejects(a.kv.get('k'), /belongs to both/);
  await tenant.tenantRemoveUser({ name: 'a', user: 'a' });
  await assert.rejects(a.grantLease(5), /status incomplete/);
  for (const name of ['b', 'c']) await tenant.tenantDelete({ name });
  await root.rpc.auth.authDisable();
});

scenario(
  'the gRPC proxy does not share watches or reads between tenants',
  1,
  async (cluster, admin) => {
    await proxyClient(cluster);
    await setUp(cluster, admin);
    const [a, b, root] = ['a', 'b', 'root'].map((user) => connect(cluster, user, 'proxy:2379'));
    // The first tenant tries to open a shared watch, and the second to join root's.
    const nextOfA = await openWatch(a, 'k');
    const nextOfRoot = await openWatch(root, 'k');
    const nextOfB = await openWatch(b, 'k');
    await root.kv.put('k', 'root');
    await a.kv.put('k', 'a');
    await b.kv.put('k', 'b');
    assert.deepEqual([await nextOfA(), await nextOfB(), await nextOfRoot()], ['a', 'b', 'root']);
    assert.equal((await a.kv.get('k', { serializable: true }))?.text, 'a');
    assert.equal((await b.kv.get('k', { serializable: true }))?.text, 'b');
  },
);

scenario(
  'a watch on a stored key name ends when its user leaves the tenant',
  1,
  async (cluster, admin) => {
    await admin.rpc.auth.userAdd({ name: 'guest', password: 'guest' });
    const { a, tenant, info } = await setUp(cluster, admin);
    const createRequest = { key: `${(await info()).prefix}k` } as never;
    const guest = connect(cluster, 'guest');
    const streams = [0, 1].map(() => guest.rpc.watch.watch({ createRequest }));
    for (const stream of streams) assert.equal((await stream.next()).value?.canceled, true);
    await tenant.tenantAddUser({ name: 'a', user: 'guest' });
    const [busy, idle] = streams;
    busy.send({ createRequest });
    idle.send({ createRequest: { key: `${(await info()).prefix}idle` } as never });
    for (const stream of streams) assert.equal((await stream.next()).value?.canceled, false);
    await a.kv.put('k', 'before');
    assert.equal((await busy.next()).value?.events.length, 1);
    await tenant.tenantRemoveUser({ name: 'a', user: 'guest' });
    await a.kv.put('k', 'after');
    await assert.rejects(busy.next(), DENIED);
    await assert.rejects(idle.next(), DENIED);
  },
);

for (const isDeleted of [false, true]) {
  scenario(
    `leases whose grants time out are ${isDeleted ? 'deleted with the tenant' : 'counted or revoked'}`,
    2,
    async (cluster, admin) => {
      const { root, a, tenant, info } = await setUp(cluster, admin, { maxKeys: 10 });
      const { id: kept } = await root.grantLease(3600);
      await a.kv.put('k', 'v');
      cluster.inject(cluster.follower(), 'frozen', 12_000);
      await times(6, (i) =>
        assert.rejects(a.rpc.lease.leaseGrant({ ttl: 3600, id: i < 2 ? BigInt(i + 1) : 0n }), {
          reason: 'deadlineExceeded',
        }),
      );
      await cluster.sleep(3000);
      if (isDeleted) {
        await root.kv.get('k');
        await tenant.tenantDelete({ name: 'a' });
      }
      await cluster.sleep(20_000);
      const { leases } = await root.rpc.lease.leaseLeases();
      const count = leases.length - 1;
      assert.equal(count, isDeleted ? 0 : (await info()).usage?.leases);
      assert.ok(leases.some(({ id }) => id === kept));
      if (isDeleted) return;
      assert.equal((await a.rpc.lease.leaseTimeToLive({ id: 1n })).grantedTtl, 3600);
      assert.equal(await admitted(20, () => a.grantLease(600)), 10 - count);
    },
  );
}

scenario(
  "a tenant's flood of writes leaves proposals for other users",
  1,
  async (cluster, admin) => {
    const { root, b } = await setUp(cluster, admin);
    const flooders = Array.from({ length: 6 }, () => connect(cluster, 'a'));
    for (const client of [root, b, ...flooders]) await client.kv.get('k');
    cluster.inject(cluster.leader(), 'hung WAL', 3000);
    const flood = times(6000, (i) => {
      const { kv } = flooders[i % flooders.length];
      return i % 2 ? kv.put('k', 'v') : kv.increment(`n${i}`);
    });
    await cluster.sleep(2000);
    await Promise.all([root, b].map((client) => times(300, () => client.kv.put('k', 'v'))));
    await flood;
  },
);

test("a tenant's waiting calls get a quarter of the memory for requests", () => {
  const cluster = new ClientCluster(1);
  cluster.memberOptions = { heldRequestsBytes: 4 * 1_048_576 };
  return cluster.run(async () => {
    await cluster.start(1);
    const { root, b } = await setUp(cluster, cluster.newClient('client'));
    const flooder = connect(cluster, 'a');
    for (const client of [root, b, flooder]) await client.kv.get('k');
    cluster.inject(cluster.leader(), 'hung WAL', 3000);
    const flood = times(2000, () =>
      flooder.rpc.kv.put({ key: 'k' }).then(
        () => true,
        (error) => assert.match(error.message, /too many requests/),
      ),
    );
    await cluster.sleep(1000);
    await Promise.all([root, b].map(({ rpc }) => times(300, () => rpc.kv.put({ key: 'k' }))));
    assert.equal((await flood).filter(Boolean).length, Math.floor(1_048_576 / (2048 + 3)));
  });
});
