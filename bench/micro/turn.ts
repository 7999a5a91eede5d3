// What the end of a turn costs and what it saves: N clients write one request each at the same
// time, the server answers. Compared: answering at the end of the turn (check phase), in a
// microtask after each event, and in the event itself. Prints batches per round and round-trip
// time.
//
//   npm run bench -- micro/turn

import { createServer, connect, type Socket } from 'node:net';
import { performance } from 'node:perf_hooks';
import type { AddressInfo } from 'node:net';
import { createBorder } from '../../src/host/node/border.js';
import { createNodeTimers } from '../../src/host/node/node-clock.js';

const ROUNDS = 2000;
const CLIENT_COUNTS = [1, 10, 100];
const timers = createNodeTimers(
  createBorder((error) => {
    throw error;
  }),
);

const SCHEDULERS: Readonly<Record<string, (run: () => void) => void>> = {
  'end of turn': (run) => timers.endOfTurn(run),
  microtask: (run) => queueMicrotask(run),
  'at once': (run) => run(),
};

/** Answers each request; those that came since the last answer leave together. */
function serve(schedule: (run: () => void) => void) {
  let waiting: Socket[] = [];
  const count = { batches: 0 };
  function flush(): void {
    count.batches++;
    const sockets = waiting;
    waiting = [];
    for (const socket of sockets) socket.write('r');
  }
  const server = createServer({ noDelay: true }, (socket) => {
    socket.on('data', () => {
      if (waiting.push(socket) === 1) schedule(flush);
    });
    socket.on('error', () => undefined);
  });
  return { server, count };
}

async function measure(name: string, clients: number): Promise<void> {
  const { server, count } = serve(SCHEDULERS[name] ?? queueMicrotask);
  await new Promise<void>((ready) => server.listen(0, '127.0.0.1', ready));
  const { port } = server.address() as AddressInfo;
  const sockets = await Promise.all(
    Array.from({ length: clients }, () => {
      return new Promise<Socket>((ready) => {
        const socket = connect({ port, host: '127.0.0.1', noDelay: true }, () => ready(socket));
      });
    }),
  );
  const rounds = Math.ceil(ROUNDS / Math.sqrt(clients));
  const startMs = performance.now();
  for (let round = 0; round < rounds; round++) await oneRound(sockets);
  const perRoundUs = ((performance.now() - startMs) * 1000) / rounds;
  const batches = (count.batches / rounds).toFixed(1);
  console.log(
    `${name.padEnd(12)} ${String(clients).padStart(3)} clients  ` +
      `${perRoundUs.toFixed(0).padStart(6)} µs a round  ${batches.padStart(6)} batches a round`,
  );
  for (const socket of sockets) socket.destroy();
  await new Promise((closed) => server.close(closed));
}

function oneRound(sockets: readonly Socket[]): Promise<void> {
  return new Promise((done) => {
    let left = sockets.length;
    for (const socket of sockets) {
      socket.once('data', () => {
        if (--left === 0) done();
      });
      socket.write('q');
    }
  });
}

for (let repeat = 0; repeat < 2; repeat++) {
  for (const clients of CLIENT_COUNTS) {
    for (const name of Object.keys(SCHEDULERS)) await measure(name, clients);
  }
}
