// The parts of the library's contract that depend on timing.

import assert from 'node:assert/strict';
import { subscribe, unsubscribe } from 'node:diagnostics_channel';
import { mock } from 'node:test';
import { connected, scenario, times } from './client-scenario.js';
import { ROOT_ACCOUNT } from '../../src/sim/client-cluster.js';

const dropConnections = ({ network }) =>
  network.silence(({ link }) => [link.from, link.to].includes('client'));

for (const voters of [1, 3]) {
  scenario(
    `reads and watches leave the dead connections to ${voters} members`,
    voters,
    async (cluster, client) => {
      const watch = client.watch('k')[Symbol.asyncIterator]();
      for (const idleMs of [0, 40_000]) {
        await client.kv.get('k');
        await cluster.sleep(idleMs);
        dropConnections(cluster);
        const startMs = cluster.nowMs;
        await client.kv.get('k');
        assert.ok(cluster.nowMs - startMs < 2000, `took ${cluster.nowMs - startMs} ms`);
        await cluster.sleep(100);
        await Promise.all([client.kv.put('k', 'v'), watch.next()]);
        assert.ok(cluster.nowMs - startMs < 3000);
      }
    },
  );
}

scenario(
  'a write outlasts a pause of the only member, and of its link',
  1,
  async (cluster, client) => {
    cluster.inject(cluster.leader(), 'frozen', 4000);
    await client.kv.put('k', 'v');
    cluster.cutOff('client', 4000);
    await client.kv.put('k', 'v');
    assert.equal((await client.kv.get('k')).version, 2);
  },
);

scenario(
  'withLock rejects if only the release finds the key deleted',
  1,
  async (cluster, client) => {
    const rival = await connected(cluster, cluster.newClient('rival'));
    const work = ({ key }) => {
      cluster.cutOff('client', 300);
      return rival.kv.delete(key);
    };
    await assert.rejects(client.withLock('l', work), { reason: 'lockLost' });
    await client.withLock('l', (lock) => lock.unlock());
    await client.withLock('l', (lock) => void lock.unlock());
  },
);

scenario("a lock renews the caller's lease only until its release", 1, async (cluster, client) => {
  const scope = client.within('ü/');
  const lease = await client.grantLease(3);
  await scope.withLock(
    'ö',
    async ({ keyBytes }) => {
      await cluster.sleep(6000);
      assert.equal((await scope.kv.get(keyBytes)).lease, lease.id);
    },
    { lease },
  );
  assert.deepEqual(await client.listLeases(), [lease.id]);
  await cluster.sleep(5000);
  assert.deepEqual(await client.listLeases(), []);
});

scenario('a waiting dequeue delays no other call', 1, async (_cluster, client) => {
  const queue = client.queue('q');
  const [first, second, third] = [200, Infinity, 100].map((timeoutMs) =>
    queue.dequeue({ timeoutMs }),
  );
  assert.deepEqual(await times(2, () => queue.tryDequeue()), [undefined, undefined]);
  for (const late of [third, first]) await assert.rejects(late, { reason: 'deadlineExceeded' });
  await queue.enqueue('item');
  assert.equal((await second).text, 'item');
});

scenario('a semaphore serves in order when waiters give up', 1, async (cluster, client) => {
  const semaphore = client.semaphore('s', 2);
  const held = await times(2, () => semaphore.acquire());
  const served = [];
  for (const [index, timeoutMs] of [900, Infinity, 300, Infinity, Infinity].entries()) {
    semaphore.acquire({ timeoutMs }).then(
      () => served.push(index),
      () => {},
    );
    await cluster.sleep(100);
  }
  await cluster.sleep(1000);
  await times(2, (index) => held[index].unlock());
  await cluster.sleep(500);
  assert.deepEqual(served, [1, 3]);
});

scenario('waiters take the free permits of a semaphore together', 1, async (cluster, client) => {
  const semaphore = client.semaphore('s', 30);
  const session = await client.openSession();
  await times(30, () => semaphore.acquire({ session }));
  const waiters = times(30, () => semaphore.acquire());
  await cluster.sleep(1000);
  const startMs = cluster.nowMs;
  for (let count = 0; count < 10; count++) await client.kv.get('k');
  const tenReadsMs = cluster.nowMs - startMs;
  await session.close();
  const freedMs = cluster.nowMs;
  await waiters;
  assert.ok(cluster.nowMs - freedMs < tenReadsMs, `took ${cluster.nowMs - freedMs} ms`);
});

const increment = async (stm) => stm.put('n', `${Number((await stm.get('n')) ?? 0) + 1}`);

for (const [name, call] of Object.entries({
  dequeue: (queue) => queue.dequeue(),
  tryDequeue: (queue) => queue.tryDequeue(),
  enqueue: (queue) => queue.enqueue('item', 1),
})) {
  scenario(`${name} continues beside a request to a frozen member`, 3, async (cluster, client) => {
    const queue = client.priorityQueue('q');
    await times(24, () => queue.enqueue('item', 1));
    // Round-robin sends a read to the frozen member first, or a write.
    for (const offset of [0, 1, 2]) {
      const frozen = cluster.follower();
      while ((await client.rpc.maintenance.status()).header.memberId !== (await idOf(frozen)));
      await times(offset, () => client.kv.get('k'));
      cluster.inject(frozen, 'frozen', 3000);
      let done = 0;
      const calls = times(8, () => call(queue).then(() => done++));
      await cluster.sleep(1000);
      assert.ok(done >= 3 && done < 8, `${done} of 8 calls have ended`);
      await calls;
      await cluster.sleep(8000);
      await client.kv.get('k');
      await cluster.sleep(6000);
    }
    assert.equal(await queue.size(), name === 'enqueue' ? 48 : 0);

    async function idOf({ endpoint }) {
      using direct = cluster.newClient('direct', { endpoints: endpoint });
      return (await direct.rpc.maintenance.status()).header.memberId;
    }
  });
}

scenario('concurrent queue operations do not conflict', 1, async (cluster, client) => {
  const queue = client.priorityQueue('q');
  let writes = 0;
  const count = ({ method }) => method.endsWith('/Txn') && writes++;
  subscribe('etcd-ts:call:start', count);
  const waiting = times(30, () => queue.dequeue());
  await cluster.sleep(10_000);
  await times(60, () => queue.enqueue('item', 1));
  await waiting;
  await times(30, () => queue.tryDequeue());
  unsubscribe('etcd-ts:call:start', count);
  assert.equal(writes, 120);
});

scenario('quick stm calls do not wait for slow ones', 1, async (cluster, client) => {
  const slow = times(10, () => client.stm((stm) => increment(stm).then(() => cluster.sleep(300))));
  await cluster.sleep(400);
  const startMs = cluster.nowMs;
  await times(3, () => client.stm(increment));
  assert.ok(cluster.nowMs - startMs < 100, `took ${cluster.nowMs - startMs} ms`);
  await slow;
  assert.equal((await client.kv.get('n')).text, '13');
});

scenario('stm retries meet their timeout in an outage', 1, async (cluster, client) => {
  const calls = Array.from({ length: 20 }, () => client.stm(increment, { timeoutMs: 5000 }));
  await Promise.race(calls);
  await cluster.sleep(5);
  cluster.cutOff('client', 60_000);
  const startMs = cluster.nowMs;
  const failed = (await Promise.allSettled(calls)).filter(({ reason }) => reason);
  assert.ok(failed.length > 10);
  assert.ok(cluster.nowMs - startMs < 5200, `took ${cluster.nowMs - startMs} ms`);
});

scenario('a pause of 1.2 s causes no new connection', 1, async (cluster) => {
  const host = cluster.newHost('clients');
  const connect = mock.method(host.network, 'connect');
  const calls = times(10, async (index) => {
    const client = cluster.newClient('own', { host });
    await cluster.sleep(index * 27);
    for (let count = 0; count < 30; count++) {
      await client.kv.get('k');
      await cluster.sleep(40 + index * 30);
    }
  });
  await cluster.sleep(1000);
  cluster.inject(cluster.leader(), 'frozen', 1200);
  await calls;
  assert.equal(connect.mock.callCount(), 10);
});

scenario('a raw release rejects a key without its namespace', 1, async (cluster, client) => {
  const session = await client.openSession();
  const scope = client.within('ü/');
  const lock = await scope.lock('l', { session });
  const leadership = await scope.election('e').campaign(session, 'value');
  const unlock = (key) => client.rpc.lock.unlock({ key });
  const resign = (key) => client.rpc.election.resign({ leader: { key, rev: leadership.revision } });
  await assert.rejects(unlock(lock.key), /TypeError: .*request.key must be .*fullKey/);
  await assert.rejects(resign(leadership.keyBytes), /request.leader.key must be .*fullKey/);
  const namesake = await client.lock('l', { session });
  await unlock(namesake.key);
  assert.equal(await scope.kv.count({ prefix: '' }), 2);
  await Promise.all([unlock(lock.fullKey), resign(leadership.fullKey)]);
  assert.equal(await client.kv.count({ prefix: '' }), 0);
  await cluster.sleep(500);
  await unlock(lock.key);
});

scenario('stm retries that no longer write run together', 1, async (cluster, client) => {
  for (const [key, ifPresent] of Object.entries({ returns: () => {}, throws: assert.fail })) {
    const startMs = cluster.nowMs;
    const create = async (stm) => {
      const found = await stm.get(key);
      await cluster.sleep(500);
      return found ? ifPresent() : stm.put(key, 'created');
    };
    await Promise.allSettled(Array.from({ length: 20 }, () => client.stm(create)));
    assert.ok(cluster.nowMs - startMs < 2500, `${key}: ${cluster.nowMs - startMs} ms`);
    assert.equal((await client.kv.get(key)).version, 1);
  }
});

for (const isolation of ['serializableSnapshot', 'serializable', 'repeatableReads']) {
  scenario(`${isolation}: stm retries see what the server stored`, 3, async (cluster, client) => {
    const rival = await connected(cluster, cluster.newClient('rival'));
    const lease = await client.grantLease(100);
    const describe = (kv) => kv && { ...kv.toJSON(), key: undefined };
    const change = async (index) => {
      const [owner, prefix] = index % 10 === 9 ? [rival, 's/'] : [client, index % 2 ? 's/' : ''];
      const scope = prefix === '' ? owner.within('s/') : owner;
      const { result, revision } = await scope.stm(
        async (stm) => {
          const found = [await stm.get(`${prefix}a`), await stm.get(`${prefix}b`)];
          const seen = found.map(describe);
          if (found[0]) assert.equal(found[0].key, `${prefix}a`);
          stm.put(`${prefix}a`, `${index}`, index % 3 ? {} : { lease });
          if (index % 4 === 1) stm.put(`${prefix}b`, `${index}`);
          if (index % 7 === 2) stm.delete(`${prefix}b`);
          for (const kv of [...found, await stm.get(`${prefix}a`)]) kv?.value.fill(0);
          return seen;
        },
        { isolation },
      );
      for (const [at, key] of ['s/a', 's/b'].entries()) {
        const before = await client.kv.get(key, { revision: revision - 1 });
        assert.deepEqual(result[at], describe(before), `${key} before revision ${revision}`);
      }
    };
    await times(60, change);
    assert.equal((await client.kv.get('s/a')).version, 60);
  });
}

scenario('an stm retry sees the writes from before its call', 1, async (cluster, client) => {
  const conflictOnce = (text, retry) => {
    let runs = 0;
    return client.stm(async (stm) => {
      const found = await stm.get('k');
      if (runs++ > 0) return retry(found);
      await client.kv.put('k', text);
      stm.put('k', 'own');
    });
  };
  const slow = conflictOnce('old', () => cluster.sleep(800));
  await cluster.sleep(300);
  await client.kv.put('k', 'new');
  assert.equal((await conflictOnce('new', (found) => found.text)).result, 'new');
  await slow;
});

scenario('an stm retry that hangs does not stop the others', 1, async (_cluster, client) => {
  const conflictOnce = (retry) => {
    let runs = 0;
    return client.stm(async (stm) => {
      await stm.get('k');
      if (runs++ > 0) return retry();
      await client.kv.put('k', 'other');
      stm.put('k', 'own');
    });
  };
  assert.equal((await conflictOnce(() => conflictOnce(() => 'inner'))).result.result, 'inner');
});

scenario(
  'a watch outlasts its timeoutMs, and an account function that hangs',
  1,
  async (cluster, admin) => {
    await cluster.enableAuth(admin);
    const results = [new Promise(() => {}), ROOT_ACCOUNT];
    const client = cluster.newClient('own', { account: () => results.shift() });
    const watch = client.watch('k', { timeoutMs: 15_000 });
    await assert.rejects(client.kv.get('k', { timeoutMs: 100 }), { reason: 'deadlineExceeded' });
    await cluster.sleep(20_000);
    await client.kv.put('k', 'v');
    assert.equal((await watch[Symbol.asyncIterator]().next()).value.events.length, 1);
  },
);

scenario('a discovery parses each entry once', 1, async (_cluster, client) => {
  const service = client.service('s');
  await service.register('b');
  const discovery = await service.discover();
  const [before] = discovery.endpoints;
  await service.register('a');
  await discovery.sync();
  assert.equal(discovery.endpoints[1], before);
});

scenario('a watch with a timeoutMs of 0 has no limit', 1, async (_cluster, client) => {
  const { revision } = await client.kv.put('k', 'v');
  assert.equal(await client.watch('k', { timeoutMs: 0 }).begun, revision + 1);
});

scenario('handles outlast an account function with a stale token', 1, async (cluster, admin) => {
  await cluster.enableAuth(admin);
  const root = cluster.newClient('root', { account: ROOT_ACCOUNT });
  const { user: name, password } = ROOT_ACCOUNT;
  const logIn = async () => (await admin.rpc.auth.authenticate({ name, password })).token;
  let token = await logIn();
  const [client, watcher, newcomer] = await times(3, () =>
    cluster.newClient('own', { account: () => ({ token }) }),
  );
  const cache = await client.cache('k');
  const handles = [cache, await client.service('s').register('a'), await client.lock('l')];
  const watches = [watcher.watch('k')];
  await cluster.sleep(500);
  await root.users.changePassword(name, password);
  const { revision } = await root.kv.put('k', 'v');
  await root.kv.delete('s/a');
  watches.push(client.watch('k', { fromRevision: revision }));
  await cluster.sleep(4000);
  for (const { signal } of handles) assert.equal(signal.reason, undefined);
  await assert.rejects(client.kv.get('k'), { reason: 'accountFailed' });
  await assert.rejects(client.snapshots.stream().next(), { reason: 'accountFailed' });
  await assert.rejects(newcomer.watch('k').begun, { reason: 'invalidAuthToken' });
  token = await logIn();
  await cluster.sleep(6000);
  assert.deepEqual([cache.get('k').text, await root.kv.count('s/a')], ['v', 1]);
  for (const watch of watches)
    assert.equal((await watch[Symbol.asyncIterator]().next()).value.revision, revision);
});
