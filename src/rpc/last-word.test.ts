// When a connection is cut after the last word: on virtual time, by how the client reads.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Connection } from '../host/host.js';
import { MemoryNetwork } from '../../test/doubles/memory-network.js';
import { VirtualTime } from '../../test/doubles/virtual-time.js';
import { endConnection } from './last-word.js';

/** The time until a server's last word cuts a client that never hangs up. */
function cutAfterMs(time: VirtualTime, readsAfterMs: number): number {
  const address = { kind: 'tcp', host: '127.0.0.1', port: 1 } as const;
  const network = new MemoryNetwork(time);
  network.listen(
    address,
    (connection) => {
      connection.start({ onData() {}, onEnd() {}, onDrain() {}, onClose() {} });
      connection.write([new Uint8Array(1000)]);
      endConnection(connection, time);
    },
    () => undefined,
  );
  let client: Connection | undefined;
  let closedMs = 0;
  const sinceMs = time.monotonicUs() / 1000;
  network.connect(address, { timeoutMs: 1000 }, (_error, connection) => {
    client = connection;
    connection?.pause();
    const onClose = () => (closedMs = time.monotonicUs() / 1000 - sinceMs);
    connection?.start({ onData() {}, onEnd() {}, onDrain() {}, onClose });
  });
  time.advance(readsAfterMs);
  client?.resume();
  time.advance(60_000);
  return Math.floor(closedMs);
}

test('who reads slowly has time for what the system still holds, others a second', () => {
  const time = new VirtualTime();
  assert.equal(cutAfterMs(time, 0), 1000);
  // Seen at the second look to have read all; ten more looks, and the one that cuts.
  assert.equal(cutAfterMs(time, 1900), 13_000);
  assert.equal(cutAfterMs(time, 50_000), 11_000);
});
