// Over HTTP/1.1, each message of a stream is one chunk, whatever its size.

import assert from 'node:assert/strict';
import { once } from 'node:events';
import { connect } from 'node:net';
import { test } from 'node:test';
import { startServer } from '../../harness/built-server.js';
import { eventually } from '../../harness/eventually.js';

const EVERYTHING = { key: btoa('\0'), range_end: btoa('\0') };

async function post(member, path, request) {
  const body = JSON.stringify(request);
  const response = await fetch(`${member.clientUrl}/v3/${path}`, { method: 'POST', body });
  assert.equal(response.status, 200, await response.text());
}

/** The request's body stays open. `text` is the raw response so far. */
function openWatch(t, member) {
  const socket = connect(member.clientPort, '127.0.0.1').setEncoding('latin1');
  t.after(() => socket.destroy());
  const send = (text) => socket.write(`${text.length.toString(16)}\r\n${text}\r\n`);
  const watch = { socket, send, text: '' };
  socket.on('error', () => undefined);
  socket.on('data', (text) => {
    watch.text += text;
  });
  socket.write('POST /v3/watch HTTP/1.1\r\nHost: a\r\nTransfer-Encoding: chunked\r\n\r\n');
  send(JSON.stringify({ create_request: { ...EVERYTHING, start_revision: 1 } }));
  return watch;
}

function completeChunks(response) {
  const chunks = [];
  for (let at = response.indexOf('\r\n\r\n') + 4; ; ) {
    const start = response.indexOf('\r\n', at) + 2;
    const end = start + Number.parseInt(response.slice(at, start), 16);
    if (start < at || !(end + 2 <= response.length)) return chunks;
    assert.equal(response.slice(end, end + 2), '\r\n');
    chunks.push(response.slice(start, end));
    at = end + 2;
  }
}

const eventsOf = ({ text }) =>
  completeChunks(text).flatMap((chunk) => JSON.parse(chunk).result.events ?? []);

test('large values and many small events arrive as one chunk per message', async (t) => {
  const member = await startServer(t);
  const sizes = [0, 4000, 4097, 49_100, 49_152, 49_153, 1_000_000];
  for (const size of sizes)
    await post(member, 'kv/put', { key: btoa('a'), value: btoa('v'.repeat(size)) });
  for (let txn = 0; txn < 30; txn++) {
    const success = Array.from({ length: 100 }, (_, i) => ({
      request_put: { key: btoa(`${txn}/${i}`) },
    }));
    await post(member, 'kv/txn', { success });
  }
  const watch = openWatch(t, member);
  await post(member, 'kv/deleterange', EVERYTHING);
  await eventually(() => assert.equal(eventsOf(watch).length, sizes.length + 3000 + 3001));
  const values = eventsOf(watch).map(({ kv }) => atob(kv.value ?? '').length);
  assert.deepEqual(values.slice(0, sizes.length), sizes);
});

test('an error during a message closes the connection, and does not enter the message', async (t) => {
  const member = await startServer(t);
  const value = btoa('v'.repeat(1_000_000));
  for (let i = 0; i < 3; i++) await post(member, 'kv/put', { key: btoa(`${i}`), value });
  const watch = openWatch(t, member);
  const closed = new Promise((resolve) => watch.socket.once('close', resolve));
  while (!watch.text.includes('"events"')) await once(watch.socket, 'data');
  watch.send('not JSON');
  watch.socket.end('0\r\n\r\n');
  await closed;
  // The member may have finished the message before it read the invalid request.
  for (const chunk of completeChunks(watch.text)) if (chunk !== '') JSON.parse(chunk);
  assert.doesNotMatch(watch.text, /[^\n]\{"error"/);
  await post(member, 'kv/range', { key: btoa('a') });
});
