// Edge cases of recipes, caches, monotonic reads and endpoint discovery, on virtual time.

import assert from 'node:assert/strict';
import { Code } from '../../src/base/errors.js';
import { subscribe, unsubscribe } from 'node:diagnostics_channel';
import { type CallMessage, type ConnectionMessage, get } from '../../src/client/client.js';
import { connected, scenario, times } from './client-scenario.js';

const TIMED_OUT = { reason: 'deadlineExceeded' };
const BRIEFLY = { timeoutMs: 1000 };

scenario('tryLock and withLock leave no key or lease behind', 1, async (cluster, client) => {
  assert.equal(await client.withLock('job', () => client.tryLock('job')), undefined);
  await assert.rejects(
    client.withLock('job', () => Promise.reject(new RangeError())),
    RangeError,
  );
  const lost = client.withLock('job', async ({ key }) => {
    await client.kv.delete(key);
    await cluster.sleep(500);
  });
  await assert.rejects(lost, { reason: 'lockLost' });
  {
    await using session = await client.openSession();
    await using lock = await client.tryLock('job', { session });
    assert.equal(await client.tryLock('job', { session }), undefined);
    assert.equal(await client.kv.count(lock?.key ?? assert.fail()), 1);
  }
  assert.deepEqual([await client.kv.count({ prefix: '' }), await client.listLeases()], [0, []]);
});

scenario('any holder of a semaphore frees a permit', 1, async (cluster, client) => {
  const semaphore = client.within('配置/').semaphore('pool', 3);
  const session = await client.openSession();
  const held = await times(3, () => semaphore.acquire({ session }));
  for (const at of [0, 2, 1]) {
    assert.equal(await semaphore.tryAcquire(), undefined);
    const next = semaphore.acquire();
    await cluster.sleep(500);
    await held[at].unlock();
    await next;
  }
});

scenario('a waiting writer blocks later readers', 1, async (cluster, client) => {
  const lock = client.readWriteLock('rw');
  const readers = await times(2, () => lock.readLock());
  const writer = lock.writeLock();
  await cluster.sleep(500);
  await assert.rejects(lock.readLock(BRIEFLY), TIMED_OUT);
  for (const reader of readers) await reader.unlock();
  await (await writer).unlock();
  assert.equal(await client.kv.count({ prefix: '' }), 0);
});

scenario(
  'a double barrier survives a timeout, a surplus and a crash',
  1,
  async (cluster, client) => {
    const barrier = client.doubleBarrier('phase', 2);
    await assert.rejects(barrier.enter(BRIEFLY), TIMED_OUT);
    const crashing = cluster.newClient('crashing');
    const entering = crashing.doubleBarrier('phase', 2).enter({ ttlSeconds: 5 });
    await cluster.sleep(500);
    const [own] = await Promise.all([barrier.enter(), entering]);
    await assert.rejects(barrier.enter(), { reason: 'tooManyClients' });
    crashing.close();
    await own.leave();
    // The ready key of that round is still there, and must not open the next one.
    await assert.rejects(barrier.enter(BRIEFLY), TIMED_OUT);
    await times(2, async () => {
      for (let round = 0; round < 5; round++) await (await barrier.enter()).leave();
    });
    assert.equal(await client.kv.count({ prefix: '' }), 0);
  },
);

scenario('a dequeue that times out loses no item', 1, async (_cluster, client) => {
  const queue = client.queue('jobs');
  await client.queue('jobs2').enqueue('other');
  await assert.rejects(queue.dequeue(BRIEFLY), TIMED_OUT);
  await times(30, (i) => queue.enqueue(`${i}`));
  let taken = 0;
  for (let i = 1; i <= 30; i++) {
    if (await queue.dequeue({ timeoutMs: i / 10 }).catch(() => undefined)) taken++;
  }
  assert.equal(taken + (await queue.size()), 30);
});

scenario('a cache and a registration recover from a long partition', 1, async (cluster, client) => {
  const other = cluster.newClient('other');
  await times(1100, (i) => other.kv.put(`c/${i}`, 'old'));
  const cache = await client.cache({ prefix: 'c/' });
  const events: string[] = [];
  cache.onChange(({ type, kv, previous }) => events.push(`${type} ${kv.key} ${previous} ${kv}`));
  const registration = await client.service('api').register('a:1', { ttlSeconds: 3 });
  const found = await other.service('api').discover();
  const sizes: number[] = [];
  found.onChange(({ length }) => sizes.push(length));
  cluster.cutOff('client', 30_000);
  cluster.network.resetConnections('client', cluster.leader().name);
  await other.kv.delete('c/1');
  await other.kv.compact((await other.kv.put('c/2', 'new')).revision);
  await assert.rejects(cache.sync(), TIMED_OUT);
  assert.equal(cache.get('c/2')?.text, 'old');
  await cache.sync({ timeoutMs: 60_000 });
  assert.deepEqual(events, ['delete c/1 old ', 'put c/2 old new']);
  assert.equal(cache.size, 1099);
  await cluster.sleep(5000);
  await registration.close();
  await cluster.sleep(5000);
  assert.deepEqual(sizes, [0, 1, 0]);
  client.close();
  await cluster.sleep(10);
  assert.throws(() => cache.get('c/2'), { reason: 'closed' });
});

scenario('closing a client ends every wait', 1, async (cluster, client) => {
  await client.barrier('gate').hold();
  const { signal } = await client.service('api').register('a:1');
  const waits = [
    client.barrier('gate').wait(),
    client.queue('q').dequeue(),
    client.doubleBarrier('d', 2).enter(),
  ];
  await cluster.sleep(500);
  client.close();
  await Promise.all(waits.map((wait) => assert.rejects(wait, { reason: 'closed' })));
  await cluster.sleep(10);
  assert.equal(signal.reason.reason, 'closed');
});

scenario('monotonic reads avoid a stale member', 3, async (cluster, plain) => {
  const client = await connected(cluster, cluster.newClient('monotonic', { monotonicReads: true }));
  const writer = cluster.newClient('writer', { endpoints: cluster.leader().endpoint });
  cluster.inject(cluster.follower(), 'cut off', 60_000);
  await writer.kv.put('k', 'new');
  const options = { serializable: true };
  assert.ok((await times(3, () => plain.kv.get('k', options))).includes(undefined));
  await times(3, () => client.kv.get('k', options));
  const then = [get('k', options)];
  for (let i = 0; i < 3; i++) assert.equal((await client.kv.get('k', options))?.text, 'new');
  for (let i = 0; i < 3; i++) assert.equal((await client.kv.txn({ then })).results[0]?.text, 'new');
});

scenario(
  'SRV records seed the endpoints, and a sync adds the voters',
  3,
  async (cluster, admin) => {
    await cluster.addLearner(admin);
    const options = {
      endpoints: undefined,
      discoverySrv: 'example.test',
      discoverySrvName: 'blue',
    };
    const client = cluster.newClient('srv', { ...options, autoSyncIntervalMs: 5000 });
    const secure = cluster.newClient('secure', { ...options, tls: {} });
    await assert.rejects(client.kv.get('k', BRIEFLY), ({ cause }) =>
      /no SRV records/.test(cause.message),
    );
    const seed = cluster.follower();
    cluster.network.setName('srv', '_etcd-client-blue._tcp.example.test', [seed.endpoint]);
    await client.kv.put('k', 'v');
    assert.deepEqual(client.endpoints, [`http://${seed.endpoint}`]);
    await cluster.sleep(6000);
    assert.deepEqual([client.endpoints.length, secure.endpoints.length], [3, 0]);
    cluster.inject(seed, 'frozen', 60_000);
    assert.equal((await client.kv.get('k'))?.text, 'v');
  },
);

scenario('calls and connections are published', 1, async (cluster) => {
  const seen: string[] = [];
  const record = (message: unknown, name: string | symbol): void => {
    const { method, state, error, durationMs = 0 } = message as CallMessage & ConnectionMessage;
    seen.push(state ?? `${String(name)} ${method} ${error?.reason} ${durationMs > 0}`);
  };
  const names = ['etcd-ts:call:start', 'etcd-ts:call:end', 'etcd-ts:connection'];
  for (const name of names) subscribe(name, record);
  const client = cluster.newClient('observed');
  await assert.rejects(client.kv.put('k', 'v', { lease: 1n }), { reason: 'leaseNotFound' });
  client.close();
  await cluster.sleep(100);
  for (const name of names) unsubscribe(name, record);
  assert.deepEqual(seen, [
    'etcd-ts:call:start /etcdserverpb.KV/Put undefined false',
    'connecting',
    'connected',
    'etcd-ts:call:end /etcdserverpb.KV/Put leaseNotFound true',
    'disconnected',
  ]);
});

scenario(
  'a call that is cancelled before it is written fails no other call',
  1,
  async (_cluster, client) => {
    const stream = client.rpc.watch.watch({ createRequest: { key: 'k' } });
    await stream.next();
    client.watch('k').cancel();
    await client.kv.put('k', 'v');
    assert.equal((await stream.next()).value?.events.length, 1);
  },
);

scenario('auth.enable() names the calls that it needs first', 1, async (_cluster, client) => {
  await assert.rejects(client.auth.enable(), {
    message: 'etcdserver: root user does not exist',
    code: Code.failedPrecondition,
    reason: 'rootUserNotExist',
    hint: /users\.add\('root', password\) and client\.users\.grantRole\('root', 'root'\)/,
  });
  await client.users.add('root', 'secret');
  await assert.rejects(client.auth.enable(), {
    message: 'etcdserver: root user does not have root role',
    code: Code.failedPrecondition,
    reason: 'rootRoleNotExist',
    hint: /first call client\.users\.grantRole\('root', 'root'\)$/,
  });
  await client.users.grantRole('root', 'root');
  await client.auth.enable();
});
