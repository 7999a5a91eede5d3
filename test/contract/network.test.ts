// Runs the network contract against every implementation of the port.

import { linkSync, mkdtempSync, rmSync } from 'node:fs';
import { createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { createBorder } from '../../src/host/node/border.js';
import { MemoryNetwork } from '../doubles/memory-network.js';
import { createNodeNetwork } from '../../src/host/node/node-network.js';
import { VirtualTime } from '../doubles/virtual-time.js';
import { type NetworkUnderTest, networkContract } from './network.js';
import { simulatedHost } from './simulated-host.js';

/** Only a failing test waits so long. */
const PATIENCE_MS = 15_000;

function nodeNetwork(): NetworkUnderTest {
  let thrown: unknown;
  const border = createBorder((error) => {
    thrown = error;
  });
  const network = createNodeNetwork(border);
  const folder = mkdtempSync(join(tmpdir(), 'etcd-ts-network-'));
  const socketPath = join(folder, 'listen.sock');
  leaveSocket(folder, socketPath);
  return {
    network,
    hasOneLoopbackAddress: process.platform === 'darwin',
    socketPath,
    async until(isDone) {
      const endMs = performance.now() + PATIENCE_MS;
      while (!isDone() && thrown === undefined) {
        if (performance.now() > endMs) throw new Error('it never came');
        await nextTurn();
      }
      if (thrown !== undefined) throw thrown;
    },
    dispose() {
      network.close();
      rmSync(folder, { recursive: true, force: true });
    },
  };
}

/** A socket that nobody listens on, as a crash leaves it: its first name goes with its server. */
function leaveSocket(folder: string, socketPath: string): void {
  const firstName = join(folder, 'first.sock');
  const server = createServer();
  server.listen(firstName);
  linkSync(firstName, socketPath);
  server.close();
}

function memoryNetwork(): NetworkUnderTest {
  const time = new VirtualTime();
  return {
    network: new MemoryNetwork(time),
    socketPath: '/run/etcd.sock',
    async until(isDone) {
      if (!time.runUntil(isDone)) throw new Error('nothing is left to run');
    },
    dispose: () => undefined,
  };
}

function simNetwork(): NetworkUnderTest {
  const { host, until } = simulatedHost(3);
  return { network: host.network, socketPath: '/run/etcd.sock', until, dispose: () => undefined };
}

networkContract('Node', nodeNetwork);
networkContract('simulated', simNetwork, { hasTls: false });
networkContract('memory', memoryNetwork);
