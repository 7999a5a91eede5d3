// SASL and OIDC logins with independent parties: Go etcd and its etcdctl, scramp and oidc-provider.

import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { pbkdf2Sync } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { promisify } from 'node:util';
import { hashSync } from 'bcryptjs';
import { fromUtf8, utf8 } from '../../../src/base/bytes.js';
import type { Account, Client } from '../../../src/client/client.js';
import { createNodeCrypto } from '../../../src/host/node/node-crypto.js';
import { clientFinal, clientFirst, parseServerFirst, scramKeys } from '../../../src/wire/sasl.js';
import { tell } from '../../doubles/told-server.js';
import { startServer } from '../../harness/built-server.js';
import { foundersIn } from '../../harness/cluster-processes.js';
import { EtcdctlProcess } from '../../harness/etcdctl-process.js';
import { freePort, type MemberProcess } from '../../harness/member-process.js';
import { startSecurely } from '../../harness/secure-server.js';
import { temporaryFolder } from '../../harness/folders.js';
import { IdentityProvider } from '../../harness/identity-provider.js';
import { OUR_ETCD, ROOT, skipWithout } from '../../harness/oracles.js';
import { findPythonPackages } from './python-packages.js';
import { until } from '../../harness/eventually.js';
import { GO_ETCD, GO_ETCDCTL, skip } from '../../harness/go-etcd.js';
import { openClient } from '../../harness/open-client.js';

const scramp = findPythonPackages('scramp');
const CHEAP = '--bcrypt-cost=4';
const ADMIN = { user: 'root', password: 'p' };
const FAILED = { reason: 'authFailed' };
const INVALID = { reason: 'invalidAuthToken' };
const scram = (user: string, password: string): Account => ({
  user,
  password,
  saslMechanism: 'SCRAM-SHA-256',
});

function connect(t: TestContext, member: MemberProcess, account?: Account): Client {
  return openClient(t, {
    endpoints: member.clientUrl,
    timeoutMs: 60_000,
    connectTimeoutMs: 30_000,
    ...(account && { account }),
  });
}

/** The users may access the keys from `a` to `b`. An empty password means none. */
async function enableAuth({ rpc: { auth } }: Client, users: Record<string, string>): Promise<void> {
  await auth.roleAdd({ name: 'app' });
  await auth.roleGrantPermission({ name: 'app', perm: { permType: 2, key: 'a', rangeEnd: 'b' } });
  for (const [name, password] of Object.entries({ root: 'p', ...users })) {
    await auth.userAdd({ name, password, options: { noPassword: password === '' } });
    await auth.userGrantRole({ user: name, role: name === 'root' ? 'root' : 'app' });
  }
  await auth.authEnable();
}

test('a Go member accepts SCRAM users and tokens, and its password change removes the verifier', {
  skip,
}, async (t) => {
  const cluster = await foundersIn(temporaryFolder(t, 'scram'), {
    binaries: [OUR_ETCD, GO_ETCD],
    flags: [CHEAP, '--election-timeout=5000'],
  });
  t.after(() => cluster.kill9());
  const [ours, go] = cluster.members;
  ours.spawn(['--auth-scram']);
  go.spawn();
  await Promise.all([ours.untilServing(60_000), go.untilServing(60_000)]);
  const [user, password] = ['a,=é', 'p\u2168\u00ad'];
  await enableAuth(connect(t, ours), { [user]: password });
  const write = (member: MemberProcess, account: Account) =>
    connect(t, member, account).kv.put('a', '1');
  await write(ours, scram(user, password));
  await assert.rejects(connect(t, ours, scram(user, password)).kv.get('z'), {
    reason: 'permissionDenied',
  });
  await write(ours, { user, password });
  await write(go, { user, password });
  await assert.rejects(write(go, { user, password: 'wrong' }), FAILED);
  await assert.rejects(write(ours, scram(user, 'wrong')), FAILED);
  await assert.rejects(write(go, scram(user, password)), /does not support SASL/);
  await t.test('scramp', { skip: skipWithout(scramp) }, async () => {
    const args = [join(ROOT, 'interop/scramp/login.py'), ours.clientUrl, user, password];
    const { stdout } = await promisify(execFile)('python3', args, {
      env: { ...process.env, PYTHONPATH: scramp, PYTHONUTF8: '1' },
    });
    // The Go member must have applied the login.
    await connect(t, go, ADMIN).kv.get('a');
    await write(go, { token: stdout.trim() });
  });
  await connect(t, go, ADMIN).rpc.auth.userChangePassword({ name: user, password: 'new' });
  for (const guess of [password, 'new'])
    await assert.rejects(write(ours, scram(user, guess)), FAILED);
  const { auth } = connect(t, ours, scram('root', 'p')).rpc;
  await auth.userChangePassword({ name: user, password: 'new' });
  await write(ours, scram(user, 'new'));
  await ours.kill9();
  ours.useBinary(GO_ETCD);
  await ours.start();
  await write(ours, { user, password: 'new' });
});

test('SCRAM rejects replays, stale proofs and a wrong server; PLAIN needs TLS', async (t) => {
  const { member, url, folder } = await startSecurely(t, () => [CHEAP, '--auth-scram']);
  const anonymous = connect(t, member);
  await enableAuth(anonymous, { ada: 'p' });
  const { sasl } = anonymous.rpc;
  const crypto = createNodeCrypto();
  const begin = async (user: string) => {
    const first = clientFirst(user, 'nonce');
    const { session, data } = await sasl.step({ mechanism: 'SCRAM-SHA-256', data: utf8(first) });
    const { salt, iterations } = parseServerFirst(fromUtf8(data), 'nonce') ?? assert.fail();
    const key = pbkdf2Sync('p', salt, iterations, 32, 'sha256');
    return {
      salt,
      iterations,
      key,
      final: { session, data: utf8(clientFinal(crypto, key, first, fromUtf8(data)).message) },
    };
  };
  const used = await begin('ada');
  assert.match((await sasl.step(used.final)).token, /^\w+\.\d+$/);
  await assert.rejects(sasl.step(used.final), /SASL session/);
  await assert.rejects(sasl.step({ ...(await begin('ada')).final, data: used.final.data }), FAILED);
  const unknown = await begin('nobody');
  assert.deepEqual(
    [unknown.salt, unknown.iterations],
    [(await begin('nobody')).salt, used.iterations],
  );
  await assert.rejects(sasl.step(unknown.final), FAILED);

  const stale = await begin('ada');
  const [salt, stored] = [used.salt, scramKeys(crypto, used.key).storedKey].map((bytes) =>
    Buffer.from(bytes).toString('base64'),
  );
  const wrongServerKey = `${hashSync('p', 4)}$SCRAM-SHA-256$${used.iterations}:${salt}$${stored}:${stored}`;
  await connect(t, member, ADMIN).rpc.auth.userChangePassword({
    name: 'ada',
    hashedPassword: btoa(wrongServerKey),
  });
  await assert.rejects(sasl.step(stale.final), FAILED);
  await assert.rejects(connect(t, member, scram('ada', 'p')).kv.get('a'), /signature is wrong/);

  assert.deepEqual((await sasl.mechanisms()).mechanisms, ['SCRAM-SHA-256']);
  await assert.rejects(sasl.step({ mechanism: 'GSSAPI' }), /one of the mechanisms/);
  await assert.rejects(
    sasl.step({ mechanism: 'SCRAM-SHA-256', data: utf8('n,a=root,n=ada,r=a') }),
    /authorization identity/,
  );
  await assert.rejects(sasl.step({ mechanism: 'PLAIN', data: utf8('\0ada\0p') }), /requires a TLS/);
  const plain = `put a 1 --cacert=${folder}/ca.pem --sasl-mechanism=plain --user=ada`;
  assert.equal(await new EtcdctlProcess(url, `${plain}:p`).output(), 'OK\n');
  await new EtcdctlProcess(url, `${plain}:wrong`).fails(/authentication failed/);
});

test('ID tokens of an OIDC provider', { skip }, async (t) => {
  const provider = new IdentityProvider(await freePort());
  t.after(() => provider.stop());
  const audit = join(temporaryFolder(t, 'oidc'), 'audit.log');
  const flags = [
    CHEAP,
    `--oidc-issuer=${provider.issuer}`,
    '--oidc-audience=etcd',
    '--oidc-username-claim=email',
    `--audit-log=${audit}`,
  ];
  const member = await startServer(t, { flags });
  await enableAuth(connect(t, member), { ada: 'p', sso: '' });
  const { auth } = connect(t, member, ADMIN).rpc;
  const write = (token: string) => connect(t, member, { token }).kv.put('a', '1');
  const read = (token: string) => connect(t, member, { token }).kv.get('a');
  const bearer = (token: string) =>
    connect(t, member, { token, saslMechanism: 'OAUTHBEARER' }).kv.put('a', '1');
  const [ada, sso] = [await provider.tokenFor('ada'), await provider.tokenFor('sso')];

  await assert.rejects(write(ada), /cannot fetch the signing keys/);
  await provider.start();
  await read(ada);
  await connect(t, member, { token: sso }).watch('a').begun;
  assert.equal(
    await new EtcdctlProcess(
      member.clientUrl,
      `put a 1 --auth-jwt-token=${sso}`,
      '',
      GO_ETCDCTL,
    ).output(),
    'OK\n',
  );
  await assert.rejects(connect(t, member, { token: ada }).kv.get('z'), {
    reason: 'permissionDenied',
  });
  await bearer(ada);
  await bearer(sso);
  const [header, payload] = ada.split('.');
  const invalid = await Promise.all([
    provider.tokenFor('ada', { lifetimeSeconds: -1 }),
    provider.tokenFor('ada', { lifetimeSeconds: -3600 }),
    provider.tokenFor('ada', { audience: 'other' }),
    provider.tokenFor('ada', { algorithm: 'PS256' }),
    provider.tokenFor('ada', { algorithm: 'HS256' }),
    provider.tokenFor('ada', { claims: { email_verified: false } }),
    provider.tokenFor('nobody'),
    provider.tokenFor('root'),
    `${Buffer.from('{"alg":"none"}').toString('base64url')}.${payload}.`,
    `${header}.${payload}.${sso.split('.')[2]}`,
  ]);
  for (const token of invalid) {
    await assert.rejects(read(token), INVALID);
    await assert.rejects(bearer(token), INVALID);
  }
  await auth.userGrantRole({ user: 'sso', role: 'root' });
  await assert.rejects(write(sso), INVALID);

  const withdrawn = await provider.tokenFor('ada', { lifetimeSeconds: 9000 });
  provider.rotateKey();
  await read(await provider.tokenFor('ada'));
  await assert.rejects(read(withdrawn), INVALID);
  provider.stop();
  await write(await provider.tokenFor('ada', { lifetimeSeconds: 9000 }));
  await until(() => /"user":"sso".*Watch","key":"a"/.test(readFileSync(audit, 'utf8')));
  assert.ok(!(member.logText + readFileSync(audit, 'utf8')).includes(payload));

  await member.kill9();
  await provider.start();
  await member.start(['--oidc-allow-root', '--oidc-username-prefix=ro']);
  assert.equal(
    (await connect(t, member, { token: await provider.tokenFor('ot') }).rpc.auth.userList()).users
      .length,
    3,
  );
});

test('unsafe OIDC settings are rejected at startup', async () => {
  for (const [flags, message] of [
    ['--oidc-issuer=https://127.0.0.1', /set together/],
    ['--oidc-issuer=http://id.invalid --oidc-audience=a', /https URL/],
    ['--oidc-issuer=https://127.0.0.1 --oidc-audience=a --oidc-signing-algs=HS256', /accepts only/],
  ] as const) {
    assert.match((await tell(flags.split(' '))).words, message);
  }
});
