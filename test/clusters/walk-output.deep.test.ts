// The part of the walk that multiplies output: values that grow when escaped, and many waiters for one
// write. Each row bounds the member's memory and the longest block of its main thread.

import assert from 'node:assert/strict';
import { once } from 'node:events';
import { readFileSync, writeFileSync } from 'node:fs';
import http from 'node:http';
import { join } from 'node:path';
import { test } from 'node:test';
import { METHODS } from '../../src/wire/gen/services.js';
import { assertServes, startServer } from '../harness/built-server.js';
import { temporaryFolder } from '../harness/folders.js';
import { openClient } from '../harness/open-client.js';
import { WEBSOCKET_HEADERS, webSocketMessage } from './described-calls.js';

/** Half of the default election timeout. */
const BLOCK_MS_MAX = 500;
const RESIDENT_MIB_MAX = 700;
const LARGE = '<'.repeat(1_400_000);
const XML = '<>&\x01'.repeat(25_000);
const WATCH = JSON.stringify({ create_request: { key: btoa('w') } });

/** Reads the stream, and resolves once that many bytes have arrived. */
function receive(stream, bytesMin: number): Promise<void> {
  let sizeBytes = 0;
  return new Promise((resolve, reject) => {
    stream.on('close', () => reject(new Error(`closed after ${sizeBytes} bytes`)));
    stream.resume().on('data', ({ length }) => {
      sizeBytes += length;
      if (sizeBytes >= bytesMin) resolve();
    });
  });
}

const times = (count: number, run) => Promise.all(Array.from({ length: count }, (_, i) => run(i)));

test('output of every JSON route', { timeout: 600_000 }, async (t) => {
  const blocks = join(temporaryFolder(t, 'blocks'), 'blocks');
  const meter = new URL('./block-meter.js', import.meta.url);
  const member = await startServer(t, {
    flags: ['--enable-v2', '--unsafe-no-fsync'],
    env: { NODE_OPTIONS: `--max-old-space-size=256 --import=${meter}`, BLOCK_METER_FILE: blocks },
  });
  assert.match(readFileSync(blocks, 'utf8'), /^\d+\n/, 'the block meter is not running');
  const { kv, rpc } = openClient(t, { endpoints: member.clientUrl, timeoutMs: 60_000 });
  const opened = [];
  const open = async (path: string, body?: string, method = body ? 'POST' : 'GET') => {
    const headers = { 'content-type': 'application/x-www-form-urlencoded' };
    const request = http.request(member.clientUrl + path, { method, headers, agent: false });
    opened.push(request.on('error', () => undefined));
    return (await once(request.end(body), 'response'))[0];
  };
  const ask = async (...args) => JSON.parse(Buffer.concat(await (await open(...args)).toArray()));
  const openSocket = async () => {
    const request = http.get(`${member.clientUrl}/v3/watch`, { headers: WEBSOCKET_HEADERS });
    const [, socket] = await once(request, 'upgrade');
    opened.push(socket.on('error', () => undefined));
    socket.write(webSocketMessage(WATCH));
    await once(socket, 'data');
    return socket.pause();
  };
  const row = (name: string, run: () => Promise<unknown>) =>
    t.test(name, async (step) => {
      writeFileSync(blocks, '');
      await run();
      for (const one of opened.splice(0)) one.destroy();
      await assertServes(member, name);
      const blockMs = Math.max(...readFileSync(blocks, 'utf8').split('\n').map(Number));
      const status = readFileSync(`/proc/${member.pid}/status`, 'utf8');
      const peakMib = Number(/^VmHWM:\s+(\d+)/m.exec(status)[1]) >> 10;
      const measured = `longest block: ${blockMs} ms, peak: ${peakMib} MiB`;
      step.diagnostic(measured);
      assert.ok(blockMs < BLOCK_MS_MAX && peakMib < RESIDENT_MIB_MAX, measured);
    });

  await row('a v2 listing', async () => {
    await ask('/v2/keys/xml', 'dir=true', 'PUT');
    for (let i = 0; i < 150; i++) await kv.put(`/_etcd/v2/xml/${i}`, XML);
    await receive(await open('/v2/keys/xml'), 150 * 6 * XML.length);
  });

  await row('v2 waiters', async () => {
    const waiters = await times(100, (i) => open(`/v2/keys/xml/0?wait=true&stream=${i % 2}`));
    await ask('/v2/keys/xml/0', `value=${encodeURIComponent(XML)}`, 'PUT');
    await times(100, (i) => receive(waiters[i], 2 * 6 * XML.length));
  });

  await row('a v2 write, read and error', async () => {
    assert.ok((await ask('/v2/keys/large', `value=${LARGE}`, 'PUT')).node.value === LARGE);
    assert.ok((await ask('/v2/keys/large')).node.value === LARGE);
    const { cause } = await ask('/v2/keys/large', `prevValue=${LARGE}!`, 'PUT');
    assert.ok(cause === `[${LARGE}! != ${LARGE}]`);
  });

  await row('each gateway method, with a field name that an error quotes', async () => {
    for (const [path] of METHODS.map(({ rest }) => rest).filter(({ length }) => length > 0))
      assert.equal((await ask(path, `{"${LARGE.slice(0, 100_000)}":<}`)).code, 3, path);
  });

  await row('election observers', async () => {
    const { id: lease } = await rpc.lease.leaseGrant({ ttl: 600 });
    const { leader } = await rpc.election.campaign({ name: 'e', lease, value: 'first' });
    const observers = await times(50, () => open('/v3/election/observe', '{"name":"ZQ=="}'));
    await rpc.election.proclaim({ leader, value: LARGE });
    await times(50, (i) => receive(observers[i], (LARGE.length * 4) / 3));
  });

  await row('500 gateway and WebSocket watchers that read late', async () => {
    const watchers = await times(500, (i) => (i % 5 ? open('/v3/watch', WATCH) : openSocket()));
    await kv.put('w', LARGE);
    // By then the member has sent the others as much as they accept.
    await receive(watchers.pop(), (LARGE.length * 4) / 3);
    await times(499, (i) => receive(watchers[i], (LARGE.length * 4) / 3));
  });
});
