// The parts of the library's contract that depend on timing.

import assert from 'node:assert/strict';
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

scenario('stm retries wait only for writers of the same key', 1, async (cluster, client) => {
  const mostConcurrentRetries = async ({ written, changed }) => {
    let running = 0;
    let most = 0;
    await times(5, (index) => {
      let runs = 0;
      return client.stm(async (stm) => {
        await stm.get('rate');
        for (const key of written(index)) stm.put(key, 'own');
        if (runs++ === 0) return client.kv.put(changed(index), 'other');
        most = Math.max(most, ++running);
        await cluster.sleep(500);
        running--;
      });
    });
    return most;
  };
  const own = (index) => `own/${index}`;
  for (const [written, changed, expected] of [
    [(index) => [own(index)], () => 'rate', 5],
    [(index) => [own(index), `log/${index}`], () => 'rate', 5],
    [(index) => [own(index), `log/${index}`], own, 5],
    [(index) => [own(index), 'rate'], () => 'rate', 1],
    [(index) => [own(index), 'unread'], () => 'unread', 1],
  ]) {
    assert.equal(await mostConcurrentRetries({ written, changed }), expected, `${written}`);
  }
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

scenario('most ordered stm retries take one round trip', 1, async (cluster, client) => {
  const msOf = async (action) => {
    const startMs = cluster.nowMs;
    await action();
    return cluster.nowMs - startMs;
  };
  const inSeries = async (call) => {
    for (let i = 0; i < 100; i++) await call();
  };
  const putsMs = await msOf(() => inSeries(() => client.kv.put('n', '0')));
  const getsMs = await msOf(() => inSeries(() => client.kv.get('n')));
  const increment = async (stm) => stm.put('n', `${Number(await stm.get('n')) + 1}`);
  const stmMs = await msOf(() => times(100, () => client.stm(increment)));
  assert.equal((await client.kv.get('n')).text, '100');
  assert.ok(stmMs < putsMs + getsMs / 2, `${stmMs} ms; puts ${putsMs}, gets ${getsMs}`);
});

scenario('a burst of stm calls lets another client commit', 1, async (cluster, client) => {
  const rival = await connected(cluster, cluster.newClient('rival'));
  const increment = async (stm) => stm.put('n', `${Number((await stm.get('n')) ?? 0) + 1}`);
  let done = 0;
  const burst = times(400, () => client.stm(increment).then(() => done++));
  while (done < 10) await cluster.sleep(1);
  let rivalCommits = 0;
  for (; done < 390; rivalCommits++) await rival.stm(increment);
  await burst;
  assert.ok(rivalCommits >= 20, `the rival made only ${rivalCommits} commits`);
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
