// A client and `etcdctl endpoint health` with endpoints of two clusters, as after a recovery.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { startCluster, startEtcd } from '../../../src/embed/etcd.js';
import { EtcdctlProcess } from '../../harness/etcdctl-process.js';
import { eventually } from '../../harness/eventually.js';
import { openClient } from '../../harness/open-client.js';

for (const account of [undefined, { user: 'root', password: 'secret' }]) {
  test(`two clusters ${account ? 'with' : 'without'} authentication`, async (t) => {
    const old = await startCluster({ members: 2, bcryptCost: 4 });
    t.after(() => old.stop());
    const successor = await startEtcd({ bcryptCost: 4 });
    t.after(() => successor.stop());
    for (const [name, { client }] of Object.entries({ old, successor })) {
      await client.kv.put('key', name);
      if (account === undefined) continue;
      await client.rpc.auth.userAdd({ name: 'root', password: account.password });
      await client.rpc.auth.userGrantRole({ user: 'root', role: 'root' });
      await client.rpc.auth.authEnable({});
    }
    const endpoints = [...old.endpoints, ...successor.endpoints];
    const client = openClient(t, { endpoints: successor.endpoints, account });
    await client.kv.get('key');
    client.setEndpoints(endpoints);
    const refusal = { reason: 'differentClusters', codeName: 'Unavailable' };
    await eventually(() => assert.rejects(client.kv.get('key'), refusal));
    await assert.rejects(client.kv.put('key', 'refused'), refusal);

    const health = `endpoint health${account ? ' --user=root:secret' : ''}`;
    await new EtcdctlProcess(endpoints.join(), health).fails(
      /unhealthy cluster: .* different clusters \((\S+ to \w+(, )?){3}\)/,
    );

    // The other old member keeps running, without a quorum.
    await old.members[1].kill();
    await eventually(() => client.kv.get('key'));
    for (let i = 0; i < 10; i++) assert.equal((await client.kv.get('key')).text, 'successor');
  });
}

test('locks, caches and watches follow setEndpoints to another cluster', async (t) => {
  const [old, next] = [await startEtcd(), await startEtcd()];
  t.after(() => Promise.all([old.stop(), next.stop()]));
  await old.client.kv.put('config/key', 'old');
  for (let i = 0; i < 5; i++) await next.client.kv.put('config/key', 'next');
  const client = openClient(t, { endpoints: old.endpoints });
  const lock = await client.lock('lock');
  const cache = await client.cache({ prefix: 'config/' });
  const session = await client.openSession({ ttlSeconds: 60 });
  const changes = client.watch('config/key', { fromRevision: 1 })[Symbol.asyncIterator]();
  await changes.next();

  client.setEndpoints(next.endpoints);
  await eventually(() => assert.ok(lock.signal.aborted && session.signal.aborted));
  await eventually(() => assert.equal(cache.get('config/key').text, 'next'));
  await assert.rejects(changes.next(), { reason: 'restored' });
});

test('locks and watches survive setEndpoints within a cluster, and to a dead endpoint', async (t) => {
  const cluster = await startCluster({ members: 3 });
  t.after(() => cluster.stop());
  const [first, second, dead] = cluster.endpoints;
  await cluster.members[2].kill();
  const client = openClient(t, { endpoints: first });
  const lock = await client.lock('lock');
  const events = client.watch('key', { fromRevision: 1 })[Symbol.asyncIterator]();
  const writer = openClient(t, { endpoints: second });
  for (const endpoint of [first, dead, second, first]) {
    client.setEndpoints(endpoint);
    await writer.kv.put('key', endpoint);
    assert.equal((await events.next()).value.events[0].kv.text, endpoint);
  }
  assert.equal(lock.signal.aborted, false);
  await lock.unlock();
});

test('a quiet watch survives setEndpoints after a compaction', async (t) => {
  const cluster = await startCluster({ members: 3 });
  t.after(() => cluster.stop());
  const [first, second] = cluster.endpoints;
  const client = openClient(t, { endpoints: first });
  const watch = client.watch('quiet');
  await watch.begun;
  const next = watch[Symbol.asyncIterator]().next();
  for (let i = 0; i < 5; i++) await client.kv.put('other', 'value');
  await client.kv.compact((await client.kv.put('other', 'last')).revision);
  client.setEndpoints(second);
  const watchers = async (url) =>
    /^etcd_debugging_mvcc_watcher_total (\d+)/m.exec(
      await (await fetch(`${url}/metrics`)).text(),
    )[1];
  const moved = eventually(async () => assert.equal(await watchers(first), '0'));
  await Promise.race([moved, next]);
  await client.kv.put('quiet', 'event');
  assert.equal((await next).value.events[0].kv.text, 'event');
});
