// The TLS handshake in a proxy tunnel.

import assert from 'node:assert/strict';
import { once } from 'node:events';
import { get } from 'node:https';
import { createServer } from 'node:net';
import { test } from 'node:test';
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
