// OIDC as clusters have it: the service-account tokens of a real kube-apiserver, Google's two
// issuers, and the log of rejected tokens. No test leaves loopback.

import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { generateKeyPairSync, sign } from 'node:crypto';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { tell } from '../../doubles/told-server.js';
import { startServer } from '../../harness/built-server.js';
import { freePort } from '../../harness/member-process.js';
import { Authority } from '../../harness/authority.js';
import { temporaryFolder } from '../../harness/folders.js';
import { newMember } from '../../harness/installed-package.js';
import { ApiServer, findApiServer } from '../../harness/kube-apiserver.js';
import { OUR_ETCD, ROOT } from '../../harness/oracles.js';
import { until } from '../../harness/eventually.js';
import { openClient } from '../../harness/open-client.js';

const INVALID = { reason: 'invalidAuthToken' };

/** A member with authentication on, where `user` may write. */
async function startMember(t, user, flags, env = {}) {
  const member = await newMember(t, OUR_ETCD, env);
  await member.start(['--oidc-audience=etcd', ...flags]);
  const connect = (account) =>
    openClient(t, { endpoints: member.clientUrl, timeoutMs: 60_000, account });
  const add = ['user', 'add', user, '--no-password', '--command-timeout=60s'];
  execFileSync(join(ROOT, 'bin', 'etcdctl'), [`--endpoints=${member.clientUrl}`, ...add]);
  const { auth } = connect().rpc;
  await auth.roleAdd({ name: 'app' });
  await auth.roleGrantPermission({ name: 'app', perm: { permType: 2, key: 'a' } });
  await auth.userGrantRole({ user, role: 'app' });
  await auth.userAdd({ name: 'root', options: { noPassword: true } });
  await auth.userGrantRole({ user: 'root', role: 'root' });
  await auth.authEnable();
  return {
    member,
    write: (token, saslMechanism) => connect({ token, saslMechanism }).kv.put('a', '1'),
    logged: (pattern) => until(() => pattern.test(member.logText)),
  };
}

const skip =
  findApiServer() === undefined && process.env.TEST_STRICT !== 'true' && 'no kube-apiserver';

test('service-account tokens of kube-apiserver', { skip }, async (t) => {
  const folder = temporaryFolder(t, 'service-accounts');
  const ca = new Authority(join(folder, 'ca'));
  const { cert, key } = ca.issue('api', {
    subject: '/CN=api',
    extensions: ['subjectAltName=IP:127.0.0.1,DNS:localhost'],
  });
  const port = await freePort();
  const issuer = `https://127.0.0.1:${port}`;
  const storage = await startServer(t);
  const api = await ApiServer.start(t, folder, storage.clientUrl, {
    'secure-port': port,
    'service-account-issuer': issuer,
    // As in a cluster, the keys are at another origin than the issuer.
    'service-account-jwks-uri': `https://localhost:${port}/openid/v1/jwks`,
    'authorization-mode': 'RBAC',
    'tls-cert-file': cert,
    'tls-private-key-file': key,
  });
  const accounts = '/api/v1/namespaces/default/serviceaccounts';
  await api.call('POST', accounts, { metadata: { name: 'app' } });
  const tokenFor = async (audiences) => {
    const { text } = await api.call('POST', `${accounts}/app/token`, { spec: { audiences } });
    return JSON.parse(text).status.token;
  };
  const [token, podToken] = [await tokenFor(['etcd']), await tokenFor([])];
  const start = (t, flags, env) =>
    startMember(t, 'system:serviceaccount:default:app', [`--oidc-issuer=${issuer}`, ...flags], env);

  await t.test('anonymous discovery fails, and the log names the flags', async (t) => {
    const { write, logged } = await start(t, [], { SSL_CERT_FILE: ca.cert });
    await assert.rejects(write(token), /cannot fetch the signing keys/);
    await logged(/HTTP 403; set --oidc-token-file/);
  });
  await t.test('discovery with a token file, which is read again', async (t) => {
    const path = join(folder, 'token');
    writeFileSync(path, 'expired\n');
    const flags = [`--oidc-token-file=${path}`];
    const untrusting = await start(t, flags);
    await assert.rejects(untrusting.write(token), /cannot fetch the signing keys/);
    await untrusting.logged(/unable to verify the first certificate/);
    const { write, member } = await start(t, flags, { NODE_EXTRA_CA_CERTS: ca.cert });
    await assert.rejects(write(token), /cannot fetch the signing keys/);
    writeFileSync(path, `${podToken}\n`);
    await write(token);
    await assert.rejects(write(podToken), INVALID);
    assert.ok(!member.logText.includes(podToken.split('.')[2]));
  });
  writeFileSync(join(folder, 'jwks.json'), (await api.call('GET', '/openid/v1/jwks')).text);
  await api.kill();
  for (const name of ['public.pem', 'jwks.json']) {
    await t.test(`--oidc-keys-file ${name}`, async (t) => {
      await (await start(t, [`--oidc-keys-file=${join(folder, name)}`])).write(token);
    });
  }
  await t.test('a private key is not a keys file, and is not printed', async () => {
    const path = join(folder, 'private.pem');
    const flags = ['--oidc-issuer=a', '--oidc-audience=a', `--oidc-keys-file=${path}`];
    const { words } = await tell(flags);
    assert.match(words, /private\.pem must contain a JSON Web Key Set or PEM public keys/);
    assert.ok(!words.includes(readFileSync(path, 'utf8').split('\n')[1]));
  });
});

test("Google's issuers, and the reason for each rejection", async (t) => {
  const { publicKey, privateKey } = generateKeyPairSync('rsa', { modulusLength: 2048 });
  const keys = join(temporaryFolder(t, 'keys'), 'jwks.json');
  writeFileSync(keys, JSON.stringify({ keys: [publicKey.export({ format: 'jwk' })] }));
  const iss = 'https://accounts.google.com';
  const nowSeconds = Math.floor(Date.now() / 1000);
  const tokenWith = (claims, header?) => {
    const body = { iss, aud: 'etcd', sub: 'ada', exp: nowSeconds + 3600, ...claims };
    const text = [{ alg: 'RS256', ...header }, body]
      .map((part) => Buffer.from(JSON.stringify(part)).toString('base64url'))
      .join('.');
    return `${text}.${sign('sha256', Buffer.from(text), privateKey).toString('base64url')}`;
  };
  for (const [issuer, mechanism] of [[iss], ['accounts.google.com', 'OAUTHBEARER']]) {
    const flags = [`--oidc-issuer=${issuer}`, `--oidc-keys-file=${keys}`];
    const { member, write, logged } = await startMember(t, 'ada', flags);
    await write(tokenWith({}), mechanism);
    await write(tokenWith({ iss: 'accounts.google.com' }), mechanism);
    const rejected = [
      [
        { exp: Math.floor(Date.now() / 1000) - 1 },
        /"ada","error":"the token has expired: .*Z","server-time":"2/,
      ],
      [{ exp: 86_400 }, /has expired: .*exp.* is 1970-01-02T00:00:00Z","server-time":"2/],
      [{ nbf: 4_102_444_800 }, /nbf.* is 2100-01-01T00:00:00Z, more than 30 s.*"server-time":"2/],
      [{ nbf: 1e300 }, /nbf.* is 1e\+300, more/],
      [{}, /--oidc-signing-algs is RS256, but .*alg.* is ..RS512/, { alg: 'RS512' }],
      [{}, /--oidc-keys-file has no key with the ID ..mine/, { kid: 'mine' }],
      [{ iss: `${iss}/` }, /claim is \\"https:\/\/accounts\.google\.com\/\\"/],
      [{ groups: 'g'.repeat(12_500) }, /the token is longer than 16384 bytes/],
      [{ aud: 'other' }, /--oidc-audience is ..etcd.., but the ..aud.. claim is ..other/],
      [{ sub: 'bob' }, /"user":"bob","error":"the user does not exist"/],
    ];
    for (const [claims, reason, header] of rejected) {
      const token = tokenWith(claims, header);
      await assert.rejects(write(token, mechanism), INVALID);
      await logged(reason);
      for (const part of token.split('.')) assert.ok(!member.logText.includes(part));
    }
  }
});

test('wrong OIDC files are rejected at startup', async () => {
  const provider = '--oidc-issuer=https://127.0.0.1 --oidc-audience=a';
  for (const [flags, message] of [
    ['--oidc-keys-file=a', /require --oidc-issuer/],
    [`${provider} --oidc-keys-file=a --oidc-token-file=b`, /only one of/],
    [`${provider} --oidc-keys-file=missing`, /--oidc-keys-file: ENOENT.*missing/],
    [`${provider} --oidc-token-file=/dev/null`, /must contain one bearer token/],
  ]) {
    assert.match((await tell(flags.split(' '))).words, message);
  }
});
