// Clients that keep retrying an outdated password, on the same host as those with the current one.

import assert from 'node:assert/strict';
import { ROOT_ACCOUNT } from '../../src/sim/client-cluster.js';
import { scenario, startProxy, times } from './client-scenario.js';

process.emitWarning = () => undefined;

async function setUp(cluster, admin) {
  await admin.users.add('app', 'p0');
  await admin.users.grantRole('app', 'root');
  await cluster.enableAuth(admin);
  await startProxy(cluster);
  const root = cluster.newClient('root', { account: ROOT_ACCOUNT });
  let count = 0;
  const newClient = (account) =>
    cluster.newClient(`app${count++}`, { account, endpoints: 'proxy:2379' });
  const setPassword = (password) => root.rpc.auth.userChangePassword({ name: 'app', password });
  return { root, newClient, setPassword };
}

for (const voters of [1, 3]) {
  scenario(`${voters} members: outdated caches block no login`, voters, async (cluster, admin) => {
    const { newClient, setPassword } = await setUp(cluster, admin);
    for (let version = 0; version < 4; version++) {
      await times(8, () => newClient({ user: 'app', password: `p${version}` }).cache('k'));
      await setPassword(`p${version + 1}`);
      await cluster.sleep(8000);
    }
    await times(8, () => newClient({ user: 'app', password: 'p4' }).kv.get('k'));
  });
}

const LONG_MS = 500_000;

scenario(
  'a client sends an outdated password rarely, and recovers',
  1,
  async (cluster, admin) => {
    const { root, newClient, setPassword } = await setUp(cluster, admin);
    const account = { user: 'app', password: 'p0' };
    const clients = [newClient({ ...account }), newClient(() => ({ ...account }))];
    const caches = await Promise.all(clients.map((client) => client.cache('k')));
    const values = () => caches.map((cache) => cache.get('k')?.text);
    await setPassword('p1');
    await root.kv.put('k', 'new');
    await cluster.sleep(300_000);
    let count = 0;
    cluster.onLog = (message) => {
      if (message === 'invalid authentication was requested') count++;
    };
    await cluster.sleep(90_000);
    assert.ok(count >= 4 && count <= 6, `${count} logins`);

    account.password = 'p1';
    await cluster.sleep(3000);
    assert.deepEqual(values(), [undefined, 'new']);
    await setPassword('p0');
    await cluster.sleep(32_000);
    assert.deepEqual(values(), ['new', 'new']);
  },
  LONG_MS,
);
