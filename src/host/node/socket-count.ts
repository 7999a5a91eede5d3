// Counts open sockets. The descriptor limit applies to the process, so the count is shared by all
// hosts: embedded members, and the clients in the separately bundled client library.

import type { Socket } from 'node:net';

const KEY = Symbol.for('etcd-ts.openSockets');
const shared = globalThis as { [KEY]?: number };

export function socketsOpen(): number {
  return shared[KEY] ?? 0;
}

export function countSocket(socket: Socket): void {
  addSockets(1);
  socket.once('close', () => addSockets(-1));
}

/** For sockets that belong to a network thread. */
export function addSockets(count: number): void {
  shared[KEY] = socketsOpen() + count;
}
