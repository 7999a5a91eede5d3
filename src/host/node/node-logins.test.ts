// ID tokens of a provider that redirects, is behind a proxy, or publishes ambiguous keys.

import assert from 'node:assert/strict';
import { generateKeyPairSync, sign } from 'node:crypto';
import { once } from 'node:events';
import { readFileSync, writeFileSync } from 'node:fs';
import http from 'node:http';
import https from 'node:https';
import { join } from 'node:path';
import { test } from 'node:test';
import { Authority } from '../../../test/harness/authority.js';
import { startProxy } from '../../../test/harness/protocols/connect-proxy.js';
import { temporaryFolder } from '../../../test/harness/folders.js';
import { createNodeLogins } from './node-logins.js';
import { loadKeys } from './oidc-keys.js';

const DISCOVERY = '/.well-known/openid-configuration';
const [A, B, C] = [0, 1, 2].map(() =>
  generateKeyPairSync('ec', {
    namedCurve: 'P-256',
    publicKeyEncoding: { format: 'jwk' },
    privateKeyEncoding: { format: 'pem', type: 'pkcs8' },
  }),
);

/** Returns `valid`, or the kind and the reason. */
async function verify(rules, { privateKey, alg = 'ES256' } = A, kid = undefined, aud = 'etcd') {
  const text = [
    { alg, kid },
    { iss: rules.issuer, aud, exp: 2 ** 32 },
  ]
    .map((part) => Buffer.from(JSON.stringify(part)).toString('base64url'))
    .join('.');
  const signature = sign('sha256', Buffer.from(text), {
    key: privateKey,
    dsaEncoding: 'ieee-p1363',
  });
  const logins = createNodeLogins((run) => run());
  const verifier = logins.idTokenVerifier({ audience: 'etcd', algorithms: [alg], ...rules });
  const { kind, reason } = await new Promise((resolve) =>
    verifier(`${text}.${signature.toString('base64url')}`, resolve),
  );
  return kind === 'valid' ? kind : `${kind}: ${reason}`;
}

/** Serves the keys at every path but that of discovery. 0.0.0.0 reaches it, and is not loopback. */
async function startProvider(t, tls = undefined) {
  const provider = { issuer: '', keys: [A.publicKey], redirects: {}, requests: [] };
  const server = (tls ? https : http).createServer({ ...tls }, ({ url, headers }, response) => {
    const { issuer, keys, redirects, requests } = provider;
    requests.push(`${url} ${headers.authorization}`);
    const [status, location] = redirects[url] ?? [200];
    const body = url.endsWith(DISCOVERY) ? { issuer, jwks_uri: `${issuer}/keys` } : { keys };
    response.writeHead(status, location && { location }).end(JSON.stringify(body));
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  t.after(() => server.close());
  provider.issuer = `${tls ? 'https://0.0.0.0' : 'http://127.0.0.1'}:${server.address().port}`;
  return provider;
}

test('each key that matches a token is tried', async (t) => {
  const provider = await startProvider(t);
  for (const kid of [undefined, 'same']) {
    provider.keys = [A, A, B].map(({ publicKey }) => ({ ...publicKey, kid }));
    assert.equal(await verify(provider, A, kid), 'valid');
    assert.equal(await verify(provider, B, kid), 'valid');
    assert.match(await verify(provider, C, kid), /^invalid: no key of the provider verifies/);
    assert.match(await verify(provider, B, kid, 'other'), /^invalid: --oidc-audience/);
  }
  provider.keys = [A, B].map(({ publicKey }, at) => ({ ...publicKey, kid: `${at}` }));
  assert.equal(await verify(provider, B), 'valid');
  assert.match(await verify(provider, B, '0'), /^invalid: no key of the provider verifies/);
});

test('a key that jose rejects does not hide the next one', async (t) => {
  const provider = await startProvider(t);
  const pairs = [1024, 2048].map((modulusLength) =>
    generateKeyPairSync('rsa', { modulusLength, publicKeyEncoding: { format: 'jwk' } }),
  );
  provider.keys = pairs.map(({ publicKey }) => publicKey);
  assert.match(await verify(provider, { ...pairs[0], alg: 'RS256' }), /^invalid/);
  assert.equal(await verify(provider, { ...pairs[1], alg: 'RS256' }), 'valid');
});

test('redirects are followed, and the bearer token stays at its origin', async (t) => {
  const [provider, other] = [await startProvider(t), await startProvider(t)];
  const tokenFile = join(temporaryFolder(t, 'oidc'), 'token');
  writeFileSync(tokenFile, 'pod');
  other.redirects['/moved'] = [302, 'again'];
  for (const status of [301, 302, 303, 307, 308]) {
    provider.redirects[DISCOVERY] = [status, `/v2${DISCOVERY}`];
    provider.redirects['/keys'] = [status, `${other.issuer}/moved`];
    assert.equal(await verify({ ...provider, tokenFile }), 'valid');
    assert.equal(provider.requests.at(-2), `/v2${DISCOVERY} Bearer pod`);
    assert.deepEqual(other.requests.splice(0), ['/moved undefined', '/again undefined']);
  }
  for (const [location, cause] of [
    ['/keys', /keys redirects more than 10 times/],
    [other.issuer.replace('127.0.0.1', '0.0.0.0'), /redirects to .* not an https URL/],
    ['http://[', /returned HTTP 302/],
    [undefined, /returned HTTP 302/],
  ]) {
    provider.redirects['/keys'] = [302, location];
    assert.match(await verify(provider), cause);
  }
});

test('keys are fetched through HTTPS_PROXY, with TLS up to the provider', async (t) => {
  const ca = new Authority(join(temporaryFolder(t, 'oidc'), 'ca'));
  const tlsOf = (name, names) => {
    const extensions = [`subjectAltName=${names}`];
    const { cert, key } = ca.issue(name, { subject: `/CN=${name}`, extensions });
    return { cert: readFileSync(cert), key: readFileSync(key) };
  };
  const provider = await startProvider(t, tlsOf('provider', 'IP:0.0.0.0'));
  const misnamed = await startProvider(t, tlsOf('proxy', 'IP:127.0.0.1,DNS:localhost'));
  const [local, proxy] = [await startProvider(t), await startProxy(t)];
  const { env } = process;
  t.after(() => Object.assign(process, { env }));
  process.env = { HTTPS_PROXY: proxy.host, SSL_CERT_FILE: ca.cert, SSL_CERT_DIR: '/nonexistent' };

  assert.equal(await verify(provider), 'valid');
  assert.equal(await verify(local), 'valid');
  const { host } = new URL(provider.issuer);
  assert.deepEqual(proxy.targets, [host, host]);
  assert.match(await verify(misnamed), /^unavailable: .*does not match certificate/);
  proxy.refuse = (client) => client.end('HTTP/1.1 403 Forbidden\r\n\r\n');
  assert.match(await verify(provider), /^unavailable: .*proxy.*403.*NO_PROXY/);
  proxy.refuse = (client) => client.end('HTTP/1.1 200 OK\r\n\r\n');
  assert.match(await verify(provider), /^unavailable: /);
  process.env.NO_PROXY = '0.0.0.0';
  assert.equal(await verify(provider), 'valid');
  provider.redirects['/keys'] = [302, `${local.issuer}/keys`];
  assert.match(await verify(provider), /redirects to .* not an https URL/);
});

test("the system's CAs are read again only after they have rejected the provider", async (t) => {
  const folder = temporaryFolder(t, 'oidc');
  const [ca, other] = ['ca', 'other'].map((name) => new Authority(join(folder, name)));
  const extensions = ['subjectAltName=IP:0.0.0.0'];
  const { cert, key } = ca.issue('provider', { subject: '/CN=provider', extensions });
  const { issuer } = await startProvider(t, { cert: readFileSync(cert), key: readFileSync(key) });
  const { env } = process;
  t.after(() => Object.assign(process, { env }));
  const trust = {};
  const load = (trusted) => {
    process.env = { SSL_CERT_FILE: trusted.cert, SSL_CERT_DIR: '/nonexistent' };
    return loadKeys({ issuer }, trust);
  };
  await assert.rejects(load(other), /certificate/);
  assert.deepEqual(await load(ca), await load(other));
});
