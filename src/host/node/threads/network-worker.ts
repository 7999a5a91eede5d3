// The entry point of a network thread. An exception ends the thread, and the main thread stops the member.

import { workerData } from 'node:worker_threads';
import { createBorder } from '../border.js';
import { resolverProcess } from '../dns/resolver-process.js';
import { createNodeNetwork } from '../node-network.js';
import type { ThreadData } from './protocol.js';
import { SocketService } from './socket-service.js';

const { channels, sockets, reusesPorts, allowsResolverProcess } = workerData as ThreadData;
resolverProcess.isAllowed = allowsResolverProcess;
const border = createBorder((error) => {
  throw error;
});
for (const channel of channels) {
  const network = createNodeNetwork(border, { reusesPorts });
  new SocketService({ ...channel, network, sockets: new Int32Array(sockets) });
}
