// The services that Go etcd lacks, through the gRPC proxy.

import assert from 'node:assert/strict';
import { pbkdf2Sync } from 'node:crypto';
import { test } from 'node:test';
import { Namespace } from '../../src/api/methods/namespace.js';
import { translationsOf } from '../../src/api/methods/translation.js';
import { fromUtf8 } from '../../src/base/bytes.js';
import { Code } from '../../src/base/errors.js';
import type { Client } from '../../src/client/client.js';
import type { Logins } from '../../src/host/host.js';
import { createNodeCrypto } from '../../src/host/node/node-crypto.js';
import { ClientCluster, ROOT_ACCOUNT } from '../../src/sim/client-cluster.js';
import { EXTENSION_SERVICES } from '../../src/wire/gen/services.js';
import {
  clientFinal,
  clientFirst,
  parseServerFirst,
  type ScramParameters,
} from '../../src/wire/sasl.js';
import { proxyClient, scenario } from './client-scenario.js';

scenario('an increment invalidates cached reads', 1, async (cluster) => {
  const { kv, rpc } = await proxyClient(cluster);
  for (const value of [1n, 2n, 3n]) {
    assert.equal((await rpc.counter.increment({ key: 'n', delta: 1n })).value, value);
    assert.equal((await kv.get('n', { serializable: true }))?.text, String(value));
    const { kvs } = await kv.list({ prefix: '' }, { serializable: true });
    assert.equal(kvs[0].text, String(value));
  }
});

scenario('increments and usage stay within --namespace', 1, async (cluster, direct) => {
  const { rpc } = await proxyClient(cluster, {}, 'team/');
  await direct.kv.put('dir/outside', 'v');
  await assert.rejects(rpc.traffic.top(), /not available through a proxy with --namespace/);
  await rpc.counter.increment({ key: 'dir/n', delta: 7n });
  assert.equal((await direct.kv.get('team/dir/n'))?.text, '7');
  await assert.rejects(rpc.counter.increment({ key: '', delta: 1n }), { reason: 'emptyKey' });
  const { total, prefixes, largestKeys } = await rpc.usage.keyUsage({ depth: 1, top: 5 });
  assert.deepEqual(
    [
      total?.prefix,
      total?.keys,
      prefixes.map(({ prefix }) => prefix),
      largestKeys.map(({ key }) => key),
    ],
    ['', 1, ['dir/'], ['dir/n']],
  );
});

test('--namespace translates every extension method that takes a key', () => {
  const keyed = EXTENSION_SERVICES.flatMap(({ methods }) => methods).filter(({ request }) =>
    request.fields.some(({ kind }) => kind === 'key'),
  );
  assert.ok(keyed.length >= 2);
  for (const { path } of keyed) assert.ok(translationsOf(new Namespace('team/')).has(path), path);
});

function keyOf(password: string, { salt, iterations }: ScramParameters): Uint8Array {
  return pbkdf2Sync(password, salt, iterations, 32, 'sha256');
}

/** Returns the token. The client's own login derives its key on a thread, outside virtual time. */
async function scramLogin({ rpc: { sasl } }: Client, user: string, password: string) {
  const first = clientFirst(user, 'nonce');
  const { session, data } = await sasl.step({ mechanism: 'SCRAM-SHA-256', data: first });
  const challenge = fromUtf8(data);
  const key = keyOf(password, parseServerFirst(challenge, 'nonce') ?? assert.fail(challenge));
  const { message } = clientFinal(createNodeCrypto(), key, first, challenge);
  return (await sasl.step({ session, data: message })).token;
}

test('both steps of a SASL login reach one member, and users keep their own identity', () => {
  const cluster = new ClientCluster(1);
  cluster.memberOptions = { hasScram: true, bcryptCost: 4 };
  cluster.extendHost = (host) => {
    const logins: Logins = {
      deriveKey: (password, parameters, done) =>
        host.timers.endOfTurn(() => done(keyOf(password, parameters))),
      idTokenVerifier: () => assert.fail('OIDC is off'),
    };
    return Object.assign(host, { logins });
  };
  return cluster.run(async () => {
    await cluster.start(3);
    const anonymous = await proxyClient(cluster);
    const admin = cluster.newClient('admin');
    await admin.kv.put('k', 'v');
    await admin.rpc.auth.userAdd({ name: 'guest', password: 'guest' });
    await cluster.enableAuth(admin);
    const logIn = async (user: string, password: string): Promise<Client> => {
      const account = { token: await scramLogin(anonymous, user, password) };
      return cluster.newClient(user, { endpoints: 'proxy:2379', account });
    };
    const root = await logIn(ROOT_ACCOUNT.user, ROOT_ACCOUNT.password);
    const guest = await logIn('guest', 'guest');
    await assert.rejects(logIn('guest', 'wrong'), { reason: 'authFailed' });

    const cached = { serializable: true };
    assert.equal((await root.kv.get('k', cached))?.text, 'v');
    await assert.rejects(guest.kv.get('k', cached), { reason: 'permissionDenied' });
    await assert.rejects(anonymous.kv.get('k', cached), { reason: 'userEmpty' });
    await assert.rejects(guest.kv.increment('n'), { reason: 'permissionDenied' });
    assert.equal((await root.rpc.usage.keyUsage()).total?.keys, 1);

    const { sasl } = anonymous.rpc;
    assert.deepEqual((await sasl.mechanisms()).mechanisms, ['SCRAM-SHA-256']);
    await assert.rejects(sasl.step({ mechanism: 'PLAIN', data: '\0guest\0guest' }), {
      code: Code.failedPrecondition,
      message: /TLS from the client to the proxy/,
    });
  });
});
