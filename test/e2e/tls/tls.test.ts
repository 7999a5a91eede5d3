// TLS on the port of clients, as they meet it: the library, etcdctl, and whoever speaks HTTP; with
// a certificate as a user's name; certificates that are replaced; and clients that mean no good.

import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { request } from 'node:https';
import { once } from 'node:events';
import http2 from 'node:http2';
import net from 'node:net';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { connect } from 'node:tls';
import type { Client } from '../../../src/client/client.js';
import {
  addressKeyPem,
  addressPem,
  caPem,
  clientKeyPem,
  clientPem,
} from '../../harness/certificates.js';
import { eventually } from '../../harness/eventually.js';
import { ROOT } from '../../harness/oracles.js';
import { assertServes } from '../../harness/built-server.js';
import { type SecureServer, startSecurely, writeFiles } from '../../harness/secure-server.js';
import { openClient } from '../../harness/open-client.js';

const CREDENTIALS = { ca: caPem, cert: clientPem, key: clientKeyPem };

interface Answer {
  readonly status: number;
  readonly body: string;
}

function ask(url: string, options: { readonly body?: string } = {}): Promise<Answer> {
  const { body } = options;
  return new Promise((resolve, reject) => {
    const method = body === undefined ? 'GET' : 'POST';
    const call = request(url, { method, agent: false, ...CREDENTIALS }, (response) => {
      let text = '';
      response.setEncoding('utf8');
      response.on('data', (part: string) => {
        text += part;
      });
      response.on('end', () => resolve({ status: response.statusCode ?? 0, body: text }));
    });
    call.on('error', reject);
    call.end(body);
  });
}

function newClient(t: TestContext, { url }: SecureServer, more: object = {}): Client {
  const tls = { caPem, certificatePem: clientPem, keyPem: clientKeyPem, ...more };
  return openClient(t, { endpoints: url, tls });
}

function etcdctl(args: readonly string[]): Promise<string> {
  return new Promise((resolve) => {
    execFile(join(ROOT, 'bin', 'etcdctl'), args, (_error, stdout, stderr) => {
      resolve(`${stdout}${stderr}`.trim());
    });
  });
}

test('a certificate is asked for, and is a user', async (t) => {
  const server = await startSecurely(t, (folder) => [
    `--trusted-ca-file=${folder}/ca.pem`,
    '--client-cert-auth',
  ]);
  const { url, folder, member } = server;
  const client = newClient(t, server);
  await client.kv.put('a', '1');
  const mistaken = newClient(t, server, { serverName: 'elsewhere' });
  // The deadline can pass before the handshake fails.
  await eventually(() =>
    assert.rejects(mistaken.kv.get('a', { timeoutMs: 500 }), ({ cause }: Error) => {
      return /x509: certificate is valid for localhost, not elsewhere/.test(String(cause));
    }),
  );
  const trusting = newClient(t, server, { serverName: 'elsewhere', skipVerification: true });
  assert.equal((await trusting.kv.get('a'))?.text, '1');
  writeFiles(folder, { 'client.pem': clientPem, 'client.key': clientKeyPem });
  const files = [`--cert=${folder}/client.pem`, `--key=${folder}/client.key`];
  const flags = [`--endpoints=${url}`, `--cacert=${folder}/ca.pem`, ...files];
  assert.equal(await etcdctl([...flags, 'get', 'a']), 'a\n1');
  assert.match(await etcdctl([...flags, 'endpoint', 'health']), /is healthy/);
  assert.equal((await ask(`${url}/version`)).status, 200);
  assert.equal(await webOverHttp2(`${url}/health`), '200 {"health":"true","reason":""}');

  for (const step of [
    ...['role add r', 'role grant-permission r readwrite a'],
    ...['user add test-client --no-password', 'user grant-role test-client r'],
    ...['user add root --no-password', 'user grant-role root root', 'auth enable'],
  ]) {
    await etcdctl([`--endpoints=${member.clientUrl}`, ...step.split(' ')]);
  }
  await client.kv.put('a', '2');
  await assert.rejects(client.kv.put('b', '2'), /permission denied/);
  const range = await ask(`${url}/v3/kv/range`, { body: '{"key":"YQ=="}' });
  assert.deepEqual(range, {
    status: 400,
    body: 'CommonName of client sending a request against gateway will be ignored and not used as expected\n',
  });
});

function webOverHttp2(url: string): Promise<string> {
  const { origin, pathname } = new URL(url);
  return new Promise((resolve, reject) => {
    const session = http2.connect(origin, CREDENTIALS);
    session.on('error', reject);
    const stream = session.request({ ':path': pathname });
    let text = '';
    stream.setEncoding('utf8');
    stream.on('response', (headers) => {
      text = `${headers[':status']} `;
    });
    stream.on('data', (part: string) => {
      text += part;
    });
    stream.on('end', () => session.close(() => resolve(text.trim())));
  });
}

test('a POST over HTTP/2 that expects 100-continue gets it', async (t) => {
  const { url } = await startSecurely(t, () => []);
  const session = http2.connect(url, CREDENTIALS);
  t.after(() => session.destroy());
  const headers = { ':method': 'POST', ':path': '/v3/kv/put', expect: '100-Continue' };
  const stream = session.request(headers);
  await once(stream, 'continue', { signal: AbortSignal.timeout(20_000) });
  stream.end('{"key":"YQ=="}');
  const [response] = await once(stream, 'response');
  assert.equal(response[':status'], 200);
});

test('certificates are replaced without a restart', async (t) => {
  const server = await startSecurely(t);
  const before = newClient(t, server);
  await before.kv.put('a', '1');
  writeFiles(server.folder, { 'server.pem': addressPem });
  await newClient(t, server).kv.put('a', '2');
  writeFiles(server.folder, { 'server.key': addressKeyPem });
  await newClient(t, server, { caPem: addressPem }).kv.put('a', '3');
  await before.kv.put('a', '4');
  assert.match(server.member.logText, /keeping the previous certificates/);
});

test('garbage, half a hello, silence and renegotiation harm nobody', async (t) => {
  const server = await startSecurely(t);
  const port = server.member.clientPort;
  const pieces = ['\x16', '\x16\x03\x01\x02\x00\x01\x00\x01\xfc\x03\x03', '', '\x16garbage\r\n'];
  const sockets = pieces.flatMap((piece) =>
    Array.from({ length: 50 }, () => {
      const socket = net.connect(port, '127.0.0.1');
      socket.on('error', () => undefined);
      socket.write(piece, 'latin1');
      t.after(() => socket.destroy());
      return socket;
    }),
  );
  assert.equal(sockets.length, 200);
  await newClient(t, server).kv.put('a', '1');
  const secure = connect({ port, host: '127.0.0.1', ca: caPem, maxVersion: 'TLSv1.2' });
  await new Promise((resolve) => secure.once('secureConnect', resolve));
  const refused = new Promise((resolve) => secure.once('error', resolve));
  secure.renegotiate({}, () => undefined);
  assert.match(String(await refused), /no renegotiation/);
  await assertServes(server.member, 'strange clients');
});
