// The read-only users of a tenant, and tenants that come back after a deletion.

import assert from 'node:assert/strict';
import { put } from '../../../src/client/client.js';
import { scenario } from '../client-scenario.js';
import { ALL, connect, DENIED, openWatch, setUp } from './tenant-scenario.js';

const VIEWER = { name: 'a', user: 'viewer' };

async function withViewer(cluster, admin) {
  await admin.rpc.auth.userAdd({ name: 'viewer', password: 'viewer' });
  const clients = await setUp(cluster, admin);
  await clients.tenant.tenantAddReader(VIEWER);
  return { ...clients, viewer: connect(cluster, 'viewer') };
}

scenario('a read-only user reads its tenant, and changes nothing', 1, async (cluster, admin) => {
  const { root, a, b, viewer, info } = await withViewer(cluster, admin);
  const next = await openWatch(viewer, 'k');
  const { id } = await a.grantLease(600);
  await b.kv.put('k', 'b');
  const { revision } = await a.kv.put('k', 'a', { lease: id });
  assert.equal(await next(), 'a');
  assert.equal(await viewer.kv.count(ALL), 1);
  const { lease, lock, election } = viewer.rpc;
  assert.deepEqual((await lease.leaseLeases()).leases, [{ id }]);
  assert.deepEqual((await lease.leaseTimeToLive({ id, keys: true })).keys, ['k']);
  const { view } = cluster.leader();
  const index = view.appliedIndex();
  await assert.rejects(viewer.grantLease(5), DENIED);
  assert.equal(view.appliedIndex(), index);
  for (const write of [
    () => viewer.kv.put('k', 'v'),
    () => viewer.kv.delete(ALL),
    () => viewer.kv.txn({ else: [put('k', 'v')] }),
    () => viewer.kv.increment('n'),
    () => lease.leaseRevoke({ id }),
    () => lease.leaseKeepAlive({ id }).next(),
    () => lock.lock({ name: 'job', lease: id }),
    () => lock.unlock({ key: 'k' }),
    () => election.campaign({ name: 'boss' }),
  ])
    await assert.rejects(write, /permission denied/);
  assert.equal((await root.rpc.maintenance.status()).header.revision, revision);
  const { status, users, readers } = await info();
  assert.deepEqual([status, users, readers], ['active', ['a', 'viewer'], ['viewer']]);
});

scenario('access changes in place, and ends with the membership', 3, async (cluster, admin) => {
  const { root, a, tenant } = await withViewer(cluster, admin);
  const viewer = connect(cluster, 'viewer', cluster.follower().endpoint);
  const next = await openWatch(viewer, 'k');
  await cluster.blockApply(cluster.follower(), root, 500);
  await tenant.tenantAddUser(VIEWER);
  await viewer.grantLease(60);
  await tenant.tenantAddReader(VIEWER);
  await assert.rejects(viewer.kv.put('k', 'v'), DENIED);
  await a.kv.put('k', 'a');
  assert.equal(await next(), 'a');
  await assert.rejects(tenant.tenantAddUser({ ...VIEWER, name: 'b' }), /belongs to tenant "a"/);
  await assert.rejects(
    root.rpc.auth.userGrantRole({ user: 'viewer', role: 'root' }),
    /another role/,
  );
  await tenant.tenantRemoveUser(VIEWER);
  await assert.rejects(next(), DENIED);
  await tenant.tenantAddReader(VIEWER);
  await tenant.tenantDelete({ name: 'a' });
  assert.deepEqual((await root.rpc.auth.roleList()).roles, ['__tenants/b']);
});

scenario("a role command cannot change a tenant's status", 1, async (cluster, admin) => {
  const { root, info } = await setUp(cluster, admin);
  const { auth } = root.rpc;
  const name = '__tenants/a';
  const [perm] = (await auth.roleGet({ role: name })).perm;
  const { key, rangeEnd } = perm;
  const advice = /tenant add-user --read-only a USER/;
  await assert.rejects(auth.roleGrantPermission({ name, perm: { key, rangeEnd } }), advice);
  await assert.rejects(auth.roleRevokePermission({ role: name, key, rangeEnd }), advice);
  await auth.roleGrantPermission({ name, perm });
  assert.equal((await info()).status, 'active');
});

scenario('a tenant that is marked as deleting becomes active again', 1, async (cluster, admin) => {
  const { root, a, tenant, info } = await setUp(cluster, admin);
  const tenantId = '0123456789abcdef';
  const name = '__tenants/c';
  const perm = { key: `${name}/${tenantId}/`, rangeEnd: `${name}/${tenantId}0` };
  await root.rpc.auth.roleAdd({ name });
  await root.rpc.auth.roleGrantPermission({ name, perm });
  await root.kv.put(`${perm.key}keys/k`, 'kept');
  await tenant.tenantRemoveUser({ name: 'a', user: 'a' });
  const move = () => tenant.tenantAddUser({ name: 'c', user: 'a' });
  await assert.rejects(move, /tenant add c --id 0123456789abcdef" makes it active/);
  await tenant.tenantRestore({ name: 'c', tenantId });
  await move();
  assert.equal((await a.kv.get('k')).text, 'kept');

  const { prefix } = await info();
  await assert.rejects(tenant.tenantRestore({ name: 'd', tenantId }), /tenant c has the ID/);
  await assert.rejects(
    tenant.tenantRestore({ name: 'a', tenantId: '1'.repeat(16) }),
    /already exists/,
  );
  for (const id of ['', '1', '0'.repeat(16), 'f'.repeat(16), `${tenantId}/`])
    await assert.rejects(tenant.tenantRestore({ name: 'd', tenantId: id }), /16 hexadecimal/);
  assert.equal((await info()).prefix, prefix);
});

scenario(
  'a deletion reports the revision that has every acknowledged write',
  1,
  async (cluster, admin) => {
    const { root, a, tenant, info } = await setUp(cluster, admin);
    const { prefix } = await info();
    let count = 0;
    const writing = assert.rejects(async () => {
      for (; ; count++) await a.kv.put(`k${count}`, 'v');
    }, DENIED);
    await cluster.until(() => count > 0);
    const { lastRevision } = await tenant.tenantDelete({ name: 'a' });
    await writing;
    assert.equal(await root.kv.count({ prefix }, { revision: lastRevision }), count);
    assert.equal((await tenant.tenantDelete({ name: 'b' })).lastRevision, -1);
  },
);

scenario(
  'a watch of the shared keys ends when its user joins a tenant',
  1,
  async (cluster, admin) => {
    await admin.users.add('app', 'app');
    await admin.users.grantRole('app', 'root');
    const { root, a, tenant } = await setUp(cluster, admin);
    const app = connect(cluster, 'app');
    const [moved, ...others] = await Promise.all([app, root, a].map((one) => one.cache('k')));
    await root.kv.put('k', 'shared');
    await moved.sync();
    const watch = app.watch('k');
    await watch.begun;
    await root.users.revokeRole('app', 'root');
    await cluster.sleep(2000);
    assert.equal(moved.signal.aborted, false);
    await tenant.tenantAddUser({ name: 'a', user: 'app' });
    await cluster.sleep(1100);
    await assert.rejects(watch[Symbol.asyncIterator]().next(), DENIED);
    await moved.sync();
    assert.equal(moved.size, 0);
    assert.ok(others.every(({ signal }) => !signal.aborted));
    const next = await openWatch(app, 'k');
    await a.kv.put('k', 'v');
    assert.equal(await next(), 'v');
  },
);

scenario(
  "a cache from before auth enable moves to its tenant's keys",
  1,
  async (cluster, admin) => {
    await admin.kv.put('k', 'shared');
    const cache = await connect(cluster, 'a').cache('k');
    const { a } = await setUp(cluster, admin);
    await cluster.sleep(2000);
    assert.equal(cache.size, 0);
    await a.kv.put('k', 'own');
    await cluster.sleep(100);
    assert.equal(cache.get('k').text, 'own');
  },
);
