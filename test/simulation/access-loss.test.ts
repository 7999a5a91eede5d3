// The client library's long-lived objects, and the gRPC proxy, while a user has lost its access.

import assert from 'node:assert/strict';
import { ROOT_ACCOUNT } from '../../src/sim/client-cluster.js';
import {
  decodeWatchResponse,
  encodeWatchRequest,
  newWatchCreateRequest,
  newWatchRequest,
} from '../../src/wire/gen/etcdserverpb.js';
import { scenario, startProxy } from './client-scenario.js';

const DENIED = { reason: 'permissionDenied' };
const account = { user: 'app', password: 'app' };
const warnings: string[] = [];
// The 'warning' event needs the real event loop, which a scenario does not reach.
process.emitWarning = (message) => warnings.push(message);

const revoke = (root) => root.users.revokeRole('app', 'app');
const grant = (root) => root.users.grantRole('app', 'app');
const addUser = (root) => root.users.add('app', 'app').then(() => grant(root));
const deleteUser = (root) => root.rpc.auth.userDelete({ name: 'app' });

async function setUp(cluster, admin, options = {}) {
  await admin.rpc.auth.roleAdd({ name: 'app' });
  const perm = { key: 'a', rangeEnd: 'x', permType: 2 };
  await admin.rpc.auth.roleGrantPermission({ name: 'app', perm });
  await addUser(admin);
  await cluster.enableAuth(admin);
  await startProxy(cluster);
  return {
    root: cluster.newClient('root', { account: ROOT_ACCOUNT }),
    app: cluster.newClient('app', { account, ...options }),
  };
}

/** The texts of the items, followed by the reason of an error. */
function collect(items, textOf = (item) => item.text): string[] {
  const texts = [];
  const run = async () => {
    for await (const item of items) texts.push(textOf(item));
  };
  run().catch((error) => texts.push(error.reason));
  return texts;
}

for (const [route, options] of Object.entries({ direct: {}, proxy: { endpoints: 'proxy:2379' } })) {
  for (const [name, remove, restore, durationMs, watched] of [
    ['a short revocation', revoke, grant, 8000, 'new'],
    ['a long revocation', revoke, grant, 30_000, 'permissionDenied'],
    ["their user's deletion", deleteUser, addUser, 30_000, 'permissionDenied'],
  ]) {
    scenario(`${route}: long-lived objects outlast ${name}`, 1, async (cluster, admin) => {
      const { root, app } = await setUp(cluster, admin, options);
      await root.kv.put('k', 'old');
      const leadership = await root.election('e').campaign(await root.openSession(), 'old');
      const session = await app.openSession({ ttlSeconds: 60 });
      await app.kv.put('leased', '', { lease: session });
      const cache = await app.cache('k');
      const registration = await app.service('s').register('old', { ttlSeconds: 5 });
      const discovery = await app.service('s').discover();
      const events = collect(app.watch('k'), ({ events }) => events[0].kv.text);
      const leaders = collect(app.election('e').observe());
      const messages = collect(await app.topic('t').subscribe({ name: 'n' }));
      let term: AbortSignal;
      const stop = new AbortController();
      const lead = ({ signal }) => {
        term = signal;
        return new Promise((resolve) => signal.addEventListener('abort', resolve));
      };
      const loop = app.election('job').runWhileLeader('', lead, { signal: stop.signal });
      await root.topic('t').publish('old');
      await cluster.sleep(15_000);

      await remove(root);
      await root.kv.put('k', 'new');
      await leadership.proclaim('new');
      await root.topic('t').publish('new');
      await root.service('s').register('new');
      await cluster.sleep(durationMs);
      const seen = () => [
        leaders,
        messages,
        discovery.endpoints.map(({ address }) => address).reverse(),
      ];
      assert.deepEqual([cache.get('k').text, ...seen().map(String)], ['old', 'old', 'old', 'old']);
      await assert.rejects(cache.sync(), /permission denied|authentication failed/);
      assert.equal(term.aborted, durationMs > 10_000);

      await restore(root);
      await cluster.sleep(5000);
      assert.deepEqual([cache.get('k').text, events], ['new', [watched]]);
      assert.deepEqual(seen().map(String), ['old,new', 'old,new', 'old,new']);
      await cluster.sleep(30_000);
      assert.deepEqual(
        [session.signal, registration.signal, term].filter(({ aborted }) => aborted),
        [],
      );
      if (durationMs > 10_000)
        assert.match(warnings.join(), /the cache of "k" has lost its access/);
      stop.abort();
      await loop;
    });
  }

  scenario(
    `${route}: a stream can be resumed only if a watcher is still allowed`,
    1,
    async (cluster, admin) => {
      const { root, app } = await setUp(cluster, admin, options);
      await root.rpc.auth.roleGrantPermission({ name: 'app', perm: { key: 'z' } });
      const logs = ['a', 'ab', 'az', 'z'].map((keys) => {
        const log = [];
        const stream = app.connection.stream(
          '/etcdserverpb.Watch/Watch',
          {},
          {
            onMessage: (bytes) =>
              log.push(decodeWatchResponse(bytes).created ? 'created' : 'other'),
            onStatus: ({ code }) => log.push(code),
          },
        );
        for (const key of keys)
          stream.send(
            encodeWatchRequest(newWatchRequest({ createRequest: newWatchCreateRequest({ key }) })),
          );
        return log;
      });
      await cluster.sleep(1000);
      await root.rpc.auth.roleRevokePermission({ role: 'app', key: 'a', rangeEnd: 'x' });
      await root.kv.put('a', 'secret');
      await cluster.sleep(11_000);
      assert.deepEqual(logs.map(String), [
        'created,7',
        'created,created,7',
        'created,created,14',
        'created',
      ]);
    },
  );
}

scenario('an object that never had access fails at once', 1, async (cluster, admin) => {
  const { app } = await setUp(cluster, admin);
  await assert.rejects(app.cache('z'), DENIED);
  await assert.rejects(app.service('z').register('a'), DENIED);
  await assert.rejects(app.election('z').observe().next(), DENIED);
  await assert.rejects(app.election('z').runWhileLeader('', assert.fail), DENIED);
  await assert.rejects(app.topic('z').subscribe(), DENIED);
});

scenario('a session that is denied for its whole TTL reports why', 1, async (cluster, admin) => {
  const { root, app } = await setUp(cluster, admin);
  const session = await app.openSession({ ttlSeconds: 9 });
  await app.kv.put('k', '', { lease: session });
  await revoke(root);
  await cluster.sleep(8000);
  assert.equal(session.signal.aborted, false);
  await cluster.sleep(1000);
  assert.equal(session.signal.reason.reason, DENIED.reason);
});

scenario(
  'a session that outlasts its locks leaves no key in their queues',
  1,
  async (cluster, admin) => {
    const { root, app } = await setUp(cluster, admin);
    const session = await app.openSession({ ttlSeconds: 60 });
    await root.lock('l/awaited');
    const held = await app.lock('l/held', { session });
    const waiting = assert.rejects(app.lock('l/awaited', { session }), DENIED);
    await cluster.sleep(1000);
    await revoke(root);
    await waiting;
    await cluster.sleep(5000);
    assert.equal(held.signal.reason.reason, DENIED.reason);
    await grant(root);
    await cluster.sleep(2000);
    assert.deepEqual([await root.kv.count({ prefix: 'l/' }), session.signal.aborted], [1, false]);
  },
);

scenario(
  "runWhileLeader retries its function's denial only with the election's",
  1,
  async (cluster, admin) => {
    const { root, app } = await setUp(cluster, admin);
    let runs = 0;
    const work = async () => {
      if (++runs === 1) await revoke(root);
      await app.kv.put('z', '');
    };
    const loop = app.election('e').runWhileLeader('', work, { onRetry: () => grant(root) });
    await assert.rejects(loop, DENIED);
    assert.equal(runs, 2);
  },
);

for (const [route, options] of Object.entries({ direct: {}, proxy: { endpoints: 'proxy:2379' } })) {
  scenario(
    `${route}: a holder that is evicted during the pause notices at once`,
    1,
    async (cluster, admin) => {
      const { root, app } = await setUp(cluster, admin, options);
      const held = await app.lock('l');
      await cluster.sleep(1000);
      await revoke(root);
      await cluster.sleep(2000);
      assert.equal(held.signal.aborted, false);
      await root.kv.delete(held.key);
      await root.lock('l');
      await cluster.sleep(50);
      assert.equal(held.signal.reason?.reason, DENIED.reason);
    },
  );
}

scenario('runWhileLeader outlasts a downgrade to read access', 1, async (cluster, admin) => {
  const { root, app } = await setUp(cluster, admin);
  const permit = (permType) =>
    root.rpc.auth.roleGrantPermission({ name: 'app', perm: { key: 'a', rangeEnd: 'x', permType } });
  const stop = new AbortController();
  let runs = 0;
  const work = async () => {
    if (++runs === 1) await permit(0);
    await app.kv.put('k', '');
    stop.abort();
  };
  await app
    .election('e')
    .runWhileLeader('', work, { signal: stop.signal, onRetry: () => permit(2) });
  assert.equal(runs, 2);
});
