// Runs the network contract against every implementation of the port.

import { linkSync, mkdtempSync, rmSync } from 'node:fs';
import { createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { createBorder } from '../../src/host/node/border.js';
import { MemoryNetwork } from '../../src/host/memory/memory-network.js';
import { createNodeNetwork } from '../../src/host/node/node-network.js';
import { ThreadedNetwork } from '../../src/host/node/threads/threaded-network.js';
import { VirtualTime } from '../../src/host/memory/virtual-time.js';
import { type NetworkUnderTest, networkContract } from './network.js';
import { simulatedHost } from './simulated-host.js';

/** Only a failing test waits so long. */
const PATIENCE_MS = 15_000;

function nodeNetwork(threads = 0): NetworkUnderTest {
  let thrown: unknown;
  const border = createBorder((error) => {
    thrown = error;
  });
  const local = createNodeNetwork(border);
  const options = { count: threads, reusesPorts: false, isPeerAddress: () => false };
  const threaded = threads === 0 ? undefined : new ThreadedNetwork(border, local, options);
  const folder = mkdtempSync(join(tmpdir(), 'etcd-ts-network-'));
  const socketPath = join(folder, 'listen.sock');
  leaveSocket(folder, socketPath);
  return {
    network: threaded ?? local,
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
      border.close();
      local.close();
      threaded?.close(() => undefined);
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
networkContract('one network thread', () => nodeNetwork(1));
networkContract('two network threads', () => nodeNetwork(2));
networkContract('simulated', simNetwork, { hasTls: false });
networkContract('memory', memoryNetwork);
