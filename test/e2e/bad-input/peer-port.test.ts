// What the peer port says to requests that are wrong; the server goes on. The same table is asked
// of the real server in test/interop/etcd/peer-port.test.ts.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { assertServes, residentBytes, startServer } from '../../harness/built-server.js';
import { assertDocumented } from '../../harness/documented.js';
import { askPeerPort, PEER_REQUESTS, prepareIds } from '../../harness/protocols/peer-requests.js';

test('wrong requests on the peer port', async (t) => {
  const server = await startServer(t);
  const ids = await prepareIds(server);
  for (const row of PEER_REQUESTS) {
    const { says } = await askPeerPort(server.peerPort, row.request(ids));
    assert.equal(says, row.says, row.name);
  }
  await assertServes(server, 'all of them');
});

test('a raft message in two million chunks takes no more room than its bytes', async (t) => {
  const server = await startServer(t);
  const { cluster, learner } = await prepareIds(server);
  const head =
    `POST /raft HTTP/1.1\r\nHost: a\r\nX-Server-From: ${learner}\r\nX-Server-Version: 3.7.3\r\n` +
    `X-Min-Cluster-Version: 3.0.0\r\nX-Etcd-Cluster-ID: ${cluster}\r\nTransfer-Encoding: chunked\r\n\r\n`;
  const beforeBytes = residentBytes(server.pid ?? 0);
  const request = Buffer.from(`${head}${'1\r\na\r\n'.repeat(2_000_000)}0\r\n\r\n`);
  const { says } = await askPeerPort(server.peerPort, request);
  assert.equal(says, '400 error unmarshalling raft message');
  const grownBytes = residentBytes(server.pid ?? 0) - beforeBytes;
  assert.ok(grownBytes < 160 * 1_048_576, `it grew by ${Math.round(grownBytes / 1e6)} MB`);
});

test('the cases are counted in test/e2e/BAD_INPUT.md', () => {
  assertDocumented(import.meta.url, PEER_REQUESTS);
});
