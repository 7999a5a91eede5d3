// Ports for servers that a test starts later, or restarts. Until then nothing listens on them, so
// each test process reserves blocks of ports by listening on their first one, and hands out each
// even port once. The odd port after it is the caller's too, as `npm run cluster` needs.

import net from 'node:net';

/**
 * Above 10080, which fetch and browsers refuse to connect to, and below the ephemeral range, whose
 * ports any outgoing connection may take.
 */
const PORT_MIN = 10_100;
const BLOCK_PORTS = 50;
const BLOCKS = 440;

const unused: number[] = [];

function listen(port: number): Promise<net.Server | undefined> {
  return new Promise((resolve) => {
    const server = net.createServer((socket) => socket.destroy());
    server.once('error', () => resolve(undefined));
    server.listen(port, '127.0.0.1', () => resolve(server));
  });
}

async function reserveBlock(): Promise<void> {
  const first = PORT_MIN + BLOCK_PORTS * Math.floor(Math.random() * BLOCKS);
  const reservation = await listen(first);
  if (reservation === undefined) return;
  reservation.unref();
  for (let port = first + 2; port < first + BLOCK_PORTS; port += 2) unused.push(port);
}

export async function freePort(): Promise<number> {
  for (;;) {
    const port = unused.shift();
    if (port === undefined) {
      await reserveBlock();
      continue;
    }
    const server = await listen(port);
    if (server !== undefined) return new Promise((resolve) => server.close(() => resolve(port)));
  }
}
