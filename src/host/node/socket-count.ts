// Counts open sockets. The descriptor limit applies to the process, so the count is shared by all
// hosts: embedded members, and the clients in the separately bundled client library.

import type { Socket } from 'node:net';

const KEY = Symbol.for('etcd-ts.openSockets');
const shared = globalThis as { [KEY]?: number };

export function socketsOpen(): number {
  return shared[KEY] ?? 0;
}

export function countSocket(socket: Socket): void {
  shared[KEY] = socketsOpen() + 1;
  socket.once('close', () => {
    shared[KEY] = socketsOpen() - 1;
  });
}
