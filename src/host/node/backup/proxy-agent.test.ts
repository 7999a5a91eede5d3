// The TLS handshake in a proxy tunnel.

import assert from 'node:assert/strict';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { createServer as createHttpsServer, get } from 'node:https';
import { createServer } from 'node:net';
import { test } from 'node:test';
import { Authority } from '../../../../test/harness/authority.js';
import { temporaryFolder } from '../../../../test/harness/folders.js';
import { proxyAgent } from './proxy-agent.js';

const TLS_HANDSHAKE_RECORD = 22;

test('the handshake starts only after the request has its socket', async (t) => {
  const proxy = createServer().listen(0, '127.0.0.1');
  await once(proxy, 'listening');
  const { port } = proxy.address();
  const agent = proxyAgent('https', { HTTPS_PROXY: `127.0.0.1:${port}` });
  t.after(() => {
    agent.destroy();
    proxy.close();
  });
  const request = get({ host: '127.0.0.1', port, agent }).on('error', () => undefined);
  const sentBytes = new Promise((resolve) => {
    request.once('proxy', ({ socket }) =>
      request.once('socket', () => resolve(socket._handle.bytesWritten)),
    );
  });
  const [tunnel] = await once(proxy, 'connection');
  t.after(() => tunnel.destroy());
  const [connect] = await once(tunnel, 'data');
  tunnel.write('HTTP/1.1 200 OK\r\n\r\n');
  const [hello] = await once(tunnel, 'data');
  assert.equal(hello[0], TLS_HANDSHAKE_RECORD);
  assert.equal(await sentBytes, connect.length);
});

test('the certificate of an endpoint with an IP address must name that address', async (t) => {
  const authority = new Authority(temporaryFolder(t, 'ca'));
  const resultWith = async (name, san) => {
    const pair = authority.issue(name, {
      subject: '/CN=s3',
      extensions: [`subjectAltName=${san}`],
    });
    const files = { cert: readFileSync(pair.cert), key: readFileSync(pair.key) };
    const endpoint = createHttpsServer(files, (_, response) => response.end());
    const proxy = createServer((tunnel) =>
      tunnel.once('data', () =>
        tunnel.write('HTTP/1.1 200 OK\r\n\r\n', () => endpoint.emit('connection', tunnel)),
      ),
    ).listen(0, '127.0.0.1');
    await once(proxy, 'listening');
    const { port } = proxy.address();
    const agent = proxyAgent('https', { HTTPS_PROXY: `127.0.0.1:${port}` });
    t.after(() => {
      agent.destroy();
      proxy.close();
    });
    const request = get({ host: '127.0.0.1', port, agent, ca: readFileSync(authority.cert) });
    return once(request, 'response').then(
      ([response]) => response.resume().statusCode,
      ({ code }) => code,
    );
  };
  assert.equal(await resultWith('right', 'IP:127.0.0.1'), 200);
  assert.equal(await resultWith('wrong', 'DNS:localhost'), 'ERR_TLS_CERT_ALTNAME_INVALID');
});
