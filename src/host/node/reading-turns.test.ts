// Turns that are too short for what sockets have received: timers come in between, the order stays,
// and nothing is lost. The work that uses up a turn is real time, but no time is asserted.

import assert from 'node:assert/strict';
import { once } from 'node:events';
import { connect } from 'node:net';
import { test } from 'node:test';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { fromLatin1, latin1 } from '../../base/bytes.js';
import { READING_MS } from '../../base/limits.js';
import { createBorder } from './border.js';
import type { Address, Connection, ConnectionEvents } from '../host.js';
import { createNodeNetwork, type NodeNetwork } from './node-network.js';
import { ACCEPTING_MS, type Reader, ReadingTurns } from './reading-turns.js';

/** Work on what was read that uses up a turn. */
function useUpTheTurn(): void {
  const endMs = performance.now() + READING_MS;
  while (performance.now() < endMs);
}

test('who comes too late in a turn is read after the timers, first come, first served', async () => {
  const turns = new ReadingTurns();
  const told: string[] = [];
  const reader = (name: string): Reader => ({
    readOn() {
      told.push(name);
      useUpTheTurn();
      setTimeout(() => told.push(`timer after ${name}`), 0);
    },
  });
  const startMs = performance.now();
  assert.ok(turns.mayRead());
  // On a busy machine the turn may be over before the second question.
  const isTimeLeft = turns.mayRead() || performance.now() - startMs >= READING_MS;
  assert.ok(isTimeLeft, 'there is time left');
  setTimeout(() => told.push('timer'), 0);
  useUpTheTurn();
  assert.ok(!turns.mayRead());
  turns.wait(reader('first'));
  turns.wait(reader('second'));
  while (!told.includes('second')) {
    assert.ok(!turns.mayRead(), 'nobody overtakes');
    await nextTurn();
  }
  assert.equal(told[0], 'timer');
  assert.ok(told.indexOf('first') < told.indexOf('second'));
  while (!turns.mayRead()) await nextTurn();
});

function openNetwork(): NodeNetwork {
  const border = createBorder((error) => {
    throw error;
  });
  return createNodeNetwork(border);
}

function listen(network: NodeNetwork, accept: (connection: Connection) => void): Promise<Address> {
  return new Promise((resolve, reject) => {
    network.listen({ kind: 'tcp', host: '127.0.0.1', port: 0 }, accept, (error, listener) => {
      if (listener === undefined) reject(error);
      else resolve(listener.address);
    });
  });
}

test('sockets that are readable together lose nothing when a turn is too short', async () => {
  const network = openNetwork();
  const heard: string[] = [];
  const listenTo = (connection: Connection): void => {
    let text = '';
    const events: ConnectionEvents = {
      onData(bytes) {
        text += latin1(bytes);
        connection.pause();
        useUpTheTurn();
        setImmediate(() => connection.resume());
      },
      onEnd: () => heard.push(text),
      onDrain: () => undefined,
      onClose: () => undefined,
    };
    connection.start(events);
  };
  const address = await listen(network, listenTo);
  const names = Array.from({ length: 8 }, (_, i) => `${i}`.repeat(100_000));
  for (const name of names) {
    network.connect(address, { timeoutMs: 10_000 }, (_, connection) => {
      connection?.write([fromLatin1(name)]);
      connection?.end();
    });
  }
  while (heard.length < names.length) await nextTurn();
  network.close();
  for (const [i, text] of heard.sort().entries()) {
    assert.ok(text === names[i], `client ${i}: ${text.length} bytes came`);
  }
});

/** Four accepted connections, which are not started yet, and their clients. */
async function connectFour(network: NodeNetwork) {
  const accepted: Connection[] = [];
  const address = await listen(network, (connection) => accepted.push(connection));
  assert.ok(address.kind === 'tcp');
  const clients = Array.from({ length: 4 }, () =>
    connect({ port: address.port, host: address.host, allowHalfOpen: true }).resume(),
  );
  while (accepted.length < clients.length) await nextTurn();
  return { accepted, clients };
}

test('disconnects that arrive together are spread over turns', async () => {
  const network = openNetwork();
  const { accepted, clients } = await connectFour(network);
  await Promise.all(clients.map((client) => once(client.end(), 'finish')));
  let turn = 0;
  const turnsOfEnds: number[] = [];
  for (const connection of accepted) {
    connection.start({
      onData: () => undefined,
      onEnd() {
        turnsOfEnds.push(turn);
        useUpTheTurn();
      },
      onDrain: () => undefined,
      onClose: () => undefined,
    });
  }
  for (; turnsOfEnds.length < 4; turn++) await nextTurn();
  network.close();
  assert.equal(new Set(turnsOfEnds).size, 4);
});

test('a socket that both sides have ended delivers its last piece before it closes', async () => {
  const network = openNetwork();
  const { accepted, clients } = await connectFour(network);
  for (const connection of accepted) connection.end();
  await Promise.all(clients.map((client) => once(client.end('last'), 'close')));
  const logs = accepted.map((connection) => {
    const log: string[] = [];
    connection.start({
      onData(bytes) {
        log.push(latin1(bytes));
        useUpTheTurn();
      },
      onEnd: () => log.push('end'),
      onDrain: () => undefined,
      onClose: () => log.push('close'),
    });
    return log;
  });
  while (!logs.every((log) => log.includes('close'))) await nextTurn();
  network.close();
  assert.deepEqual(logs, Array(4).fill(['last', 'end', 'close']));
});

test('who comes to another port does not wait for those of a busy one', async () => {
  const network = openNetwork();
  const heard: string[] = [];
  const accepted: Connection[] = [];
  const ports = [
    await listen(network, (connection) => accepted.push(connection)),
    await listen(network, (connection) => accepted.push(connection)),
  ] as const;
  const names = ['busy', 'busy', 'busy', 'busy', 'other'];
  for (const name of names) {
    const port = name === 'busy' ? ports[0] : ports[1];
    network.connect(port, { timeoutMs: 10_000 }, (_, connection) => {
      connection?.write([fromLatin1(name)]);
    });
    // Accepted in this order, so that the other one is the last to be read.
    const count = accepted.length;
    while (accepted.length === count) await nextTurn();
  }
  // Reading resumes a few iterations after the last accept.
  for (let i = 0; i < 5; i++) await nextTurn();
  for (const connection of accepted) {
    connection.start({
      onData(bytes) {
        heard.push(latin1(bytes));
        useUpTheTurn();
      },
      onEnd: () => undefined,
      onDrain: () => undefined,
      onClose: () => undefined,
    });
  }
  while (heard.length < names.length) await nextTurn();
  network.close();
  assert.deepEqual(heard, ['busy', 'other', 'busy', 'busy', 'busy']);
});

test('reading waits for a backlog of connections, but not for an endless one', async (t) => {
  let nowMs = 1;
  t.mock.method(performance, 'now', () => nowMs);
  const turns = new ReadingTurns();
  let readAtMs = 0;
  turns.accepted();
  assert.ok(!turns.mayRead());
  turns.wait({ readOn: () => (readAtMs = nowMs) });
  for (; nowMs < 2 * ACCEPTING_MS; nowMs++) {
    turns.accepted();
    await nextTurn();
  }
  assert.equal(readAtMs, 1 + ACCEPTING_MS);
});
