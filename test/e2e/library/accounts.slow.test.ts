// `account` as a function, with a changing password and with ID tokens that expire.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { eventually } from '../../harness/eventually.js';
import { freePort } from '../../harness/free-port.js';
import { IdentityProvider } from '../../harness/identity-provider.js';
import { grpc, startEtcd, times, web } from './built-library.js';

async function startSecured(t, options = {}) {
  const etcd = await startEtcd({ bcryptCost: 4, ...options });
  t.after(() => etcd.kill());
  await etcd.client.users.add('root', 'first');
  await etcd.client.users.grantRole('root', 'root');
  await etcd.client.auth.enable();
  return ({ Client }, account) =>
    new Client({ endpoints: etcd.endpoints, timeoutMs: 60_000, account });
}

for (const [name, library] of Object.entries({ grpc, web })) {
  test(`${name}: a password that changes`, async (t) => {
    const connect = await startSecured(t);
    const passwords = ['first', 'first', 'second'];
    using client = connect(library, async () => ({ user: 'root', password: passwords.shift() }));
    await times(20, () => client.kv.put('k', 'v'));
    assert.equal(passwords.length, 2);
    using admin = connect(grpc, { user: 'root', password: 'first' });
    await admin.users.changePassword('root', 'second');
    await times(20, () => client.kv.put('k', 'v'));
    assert.equal((await client.kv.get('k')).version, 40);
  });

  test(`${name}: a new password that arrives late is a temporary failure`, async (t) => {
    const connect = await startSecured(t);
    let password = 'first';
    let logins = 0;
    using client = connect(library, () => {
      logins++;
      return { user: 'root', password };
    });
    const { revision } = await client.kv.put('k', 'v');
    using admin = connect(grpc, { user: 'root', password });
    await admin.users.changePassword('root', 'second');
    await assert.rejects(client.kv.get('k'), (error) => {
      assert.deepEqual([error.reason, error.cause?.reason], ['accountFailed', 'authFailed']);
      return true;
    });
    // Node.js 20 has no WebSocket for the web client's watches.
    if (library === web && globalThis.WebSocket === undefined) return;
    logins = 0;
    const next = client.watch('k', { fromRevision: revision })[Symbol.asyncIterator]().next();
    await eventually(() => assert.ok(logins > 6));
    password = 'second';
    assert.equal((await next).value.events.length, 1);
  });

  test(`${name}: a new token that arrives late is a temporary failure`, async (t) => {
    const connect = await startSecured(t);
    using admin = connect(grpc, { user: 'root', password: 'first' });
    const logIn = () => admin.rpc.auth.authenticate({ name: 'root', password: 'first' });
    let { token } = await logIn();
    let calls = 0;
    using client = connect(library, () => {
      calls++;
      return { token };
    });
    const { revision } = await client.kv.put('k', 'v');
    await admin.users.changePassword('root', 'first');
    await assert.rejects(client.kv.get('k'), (error) => {
      assert.deepEqual([error.reason, error.cause?.reason], ['accountFailed', 'invalidAuthToken']);
      return true;
    });
    if (library === web && globalThis.WebSocket === undefined) return;
    const next = client.watch('k', { fromRevision: revision })[Symbol.asyncIterator]().next();
    await eventually(() => assert.ok(calls > 6));
    ({ token } = await logIn());
    assert.equal((await next).value.events.length, 1);
  });

  test(`${name}: a function that fails is called again by the next call`, async (t) => {
    const connect = await startSecured(t);
    const cause = new Error('no such file');
    let provide = () => Promise.reject(cause);
    using client = connect(library, () => provide());
    await assert.rejects(client.kv.get('k'), { reason: 'accountFailed', cause });
    provide = () => undefined;
    await assert.rejects(client.kv.get('k'), /its result must be/);
    provide = () => ({ user: 'root', password: 'wrong' });
    await assert.rejects(client.kv.get('k'), { reason: 'authFailed' });
    provide = () => ({ token: 'wrong' });
    await assert.rejects(client.kv.get('k'), { reason: 'invalidAuthToken' });
    provide = () => ({ user: 'root', password: 'first' });
    assert.equal(await client.kv.count('k'), 0);
  });
}

test('an expired ID token is replaced', async (t) => {
  const provider = new IdentityProvider(await freePort());
  await provider.start();
  t.after(() => provider.stop());
  const connect = await startSecured(t, {
    oidcIssuer: provider.issuer,
    oidcAudience: 'etcd',
    oidcAllowRoot: true,
  });
  const read = (client) => client.kv.get('k');
  for (const [library, use] of [
    [web, read],
    [grpc, read],
    [grpc, (client) => client.watch('k').begun],
    [grpc, (client) => client.snapshots.stream().next()],
  ]) {
    const lifetimes = [-3600, 3600];
    using client = connect(library, async () => ({
      token: `${await provider.tokenFor('root', { lifetimeSeconds: lifetimes.shift() })}\n`,
    }));
    await use(client);
    assert.deepEqual(lifetimes, []);
  }
});
