// A registration's health check, updates and removal, on virtual time.

import assert from 'node:assert/strict';
import { scenario, times } from '../client-scenario.js';

const metadataOf = async (service) => (await service.list()).map(({ metadata }) => metadata);

async function assertNothingLeft(client) {
  assert.deepEqual([await client.kv.count({ prefix: '' }), await client.listLeases()], [0, []]);
}

const FAILURES = {
  'returns false': () => false,
  throws: () => assert.fail('the database is down'),
  hangs: () => new Promise(() => {}),
};

for (const [name, failure] of Object.entries(FAILURES)) {
  scenario(`an instance is unlisted while its check ${name}`, 1, async (cluster, client) => {
    const service = client.within('team/').service('api');
    let check = () => undefined;
    const registration = await service.register('a:1', { metadata: 1, healthCheck: () => check() });
    assert.deepEqual(await metadataOf(service), [1]);
    check = failure;
    await cluster.sleep(name === 'hangs' ? 10_500 : 5500);
    await assertNothingLeft(client);
    await registration.update(2);
    await assertNothingLeft(client);
    check = () => true;
    await cluster.sleep(5500);
    assert.deepEqual(await metadataOf(service), [2]);
    await registration.close();
    check = () => cluster.fail(new Error('checked after close()'));
    await cluster.sleep(20_000);
    await assertNothingLeft(client);
  });
}

scenario('an instance that starts unhealthy is not listed', 1, async (cluster, client) => {
  const service = client.service('api');
  let isReady = false;
  await service.register('a:1', { healthCheck: () => isReady, healthIntervalMs: 100 });
  const { signal } = await service.register('b:1', { healthCheck: () => false });
  await cluster.sleep(1000);
  assert.equal((await client.kv.list({ prefix: '' })).revision, 1);
  isReady = true;
  await cluster.sleep(300);
  assert.equal((await service.list()).length, 1);
  client.close();
  assert.equal(signal.reason.reason, 'closed');
});

scenario(
  'a check that changes faster than etcd leaves its last state',
  3,
  async (cluster, client) => {
    const service = client.service('api');
    for (const last of [true, false]) {
      let checks = 0;
      const healthCheck = () => (++checks > 200 ? last : checks % 7 < 4);
      const registration = await service.register('a:1', { healthCheck, healthIntervalMs: 1 });
      await cluster.sleep(3000);
      assert.equal((await service.list()).length, Number(last));
      assert.equal(registration.signal.aborted, false);
      await registration.close();
      assert.deepEqual(await service.list(), []);
    }
  },
);

scenario('the last update wins, and outlives the lease', 3, async (cluster, client) => {
  const service = client.service('api');
  const registration = await service.register('a:1', { metadata: 'first' });
  const { lease } = await client.kv.get(registration.key);
  await times(20, (i) => registration.update(i));
  assert.deepEqual(await metadataOf(service), [19]);
  assert.equal((await client.kv.get(registration.key)).lease, lease);
  await assert.rejects(registration.update(new Map()), /metadata must be JSON data/);
  await assert.rejects(registration.update('x'.repeat(1_600_000)), { reason: 'requestTooLarge' });
  await client.revokeLease(lease);
  await cluster.sleep(1000);
  assert.deepEqual(await metadataOf(service), [19]);

  await client.revokeLease((await client.kv.get(registration.key)).lease);
  await registration.update('at once');
  await cluster.sleep(1000);
  assert.deepEqual(await metadataOf(service), ['at once']);
  const overtaken = assert.rejects(registration.update('late'), { reason: 'closed' });
  await registration.close();
  await overtaken;
  await assert.rejects(registration.update('closed'), { reason: 'closed' });
  await assertNothingLeft(client);
});

scenario('an update survives the loss of the leader', 3, async (cluster, client) => {
  const service = client.service('api');
  const registration = await service.register('a:1');
  cluster.inject(cluster.leader(), 'frozen', 30_000);
  await registration.update('new');
  assert.deepEqual(await metadataOf(service), ['new']);
});

scenario('a plain put outlives neither close() nor a crash', 1, async (cluster, client) => {
  const value = '{"Addr":"a:1","Metadata":"edited"}';
  const crashing = cluster.newClient('crashing');
  const { key } = await crashing.service('api').register('a:1', { ttlSeconds: 5 });
  await client.kv.put(key, value);
  await cluster.sleep(1000);
  assert.deepEqual(await metadataOf(client.service('api')), ['edited']);
  crashing.close();
  await cluster.sleep(7000);
  await assertNothingLeft(client);

  const registration = await client.service('api').register('a:1');
  await client.kv.put(key, value);
  await registration.close();
  await assertNothingLeft(client);

  await client.kv.put(key, value);
  await registration.close();
  assert.equal(await client.kv.count(key), 1, "a second close() has deleted another's entry");
});

scenario('close() spares the entry of a successor', 1, async (cluster, client) => {
  const old = await client.service('api').register('a:1', { metadata: 'old' });
  const service = cluster.newClient('successor').service('api');
  await service.register('a:1', { metadata: 'new' });
  const { modRevision } = await client.kv.get(old.key);
  await cluster.sleep(1000);
  await old.close();
  assert.equal((await client.kv.get(old.key)).modRevision, modRevision);
});

scenario('close() revokes a lease that outlived its session', 1, async (cluster, client) => {
  const registration = await client.service('api').register('a:1', { ttlSeconds: 5 });
  const other = cluster.newClient('other');
  await other.openSession({ lease: (await other.kv.get(registration.key)).lease });
  cluster.cutOff('client', 20_000);
  await cluster.sleep(10_000);
  await assert.rejects(registration.close({ timeoutMs: 1000 }), { reason: 'deadlineExceeded' });
  await registration.close({ timeoutMs: 60_000 });
  await assertNothingLeft(other);
});

scenario('coreDns adds a record, and needs a port', 1, async (_cluster, client) => {
  const service = client.service('api');
  const { key } = await service.register('[2001:DB8::1]:80', { coreDns: true });
  assert.equal(key, 'api/2001-db8--1--80');
  const { host, port } = (await client.kv.get(key)).json();
  assert.deepEqual([host, port], ['2001:DB8::1', 80]);
  for (const address of ['web', 'unix:/run/web'])
    await assert.rejects(service.register(address, { coreDns: true }), /must be HOST:PORT/);
});

scenario('disposing of a client ends its registrations', 1, async (cluster, client) => {
  const own = cluster.newClient('own');
  let isHealthy = false;
  const options = { healthCheck: () => isHealthy, healthIntervalMs: 1 };
  const listed = await own.service('api').register('a:1');
  const unlisted = await own.service('api').register('b:1', options);
  isHealthy = true;
  await own[Symbol.asyncDispose]();
  await cluster.sleep(1000);
  assert.deepEqual(
    [listed.signal.reason.reason, unlisted.signal.reason.reason],
    ['closed', 'closed'],
  );
  await assertNothingLeft(client);
});

scenario(
  "in an outage, disposal is quick and keeps the block's error",
  1,
  async (cluster, client) => {
    const startMs = cluster.nowMs;
    await assert.rejects(async () => {
      await using own = client;
      await using _registration = await own.service('api').register('a:1');
      cluster.cutOff('client', 60_000);
      throw new RangeError();
    }, RangeError);
    assert.ok(cluster.nowMs - startMs < 7000);
  },
);
