// `--network-threads`: a `Network` whose sockets and TLS run on worker threads.
//
// Peers and clients have a channel each, so that a flood of requests cannot delay heartbeats. With one
// thread, it serves both channels. A listener cannot be shared between threads on all supported versions of
// Node.js, so two are the most. Name lookups for the server's own use stay on the main thread.

import { Worker } from 'node:worker_threads';
import { CONNECTIONS_RESERVED, FILES_RESERVED } from '../../../base/limits.js';
import type { Address, Network } from '../../host.js';
import type { Border } from '../border.js';
import { resolverProcess } from '../dns/resolver-process.js';
import { networkWorkerScript } from '../inlined-files.js';
import { WRITE_HIGH_BYTES } from '../node-connection.js';
import { nodeLimits } from '../node-limits.js';
import { createChannel } from './channel.js';
import type { ThreadData } from './protocol.js';
import { SocketClient } from './socket-client.js';

/** How long an exiting process waits for the threads to pass its last writes to the kernel. */
const EXIT_WAIT_MS = 200;
/** Peers are few, and each wait for a drain costs their streams two wake-ups. */
const PEER_WRITE_HIGH_BYTES = 2_097_152;

export interface NetworkThreadsOptions {
  readonly count: number;
  readonly reusesPorts: boolean;
  /** Whether a listener is for peers. Dialed connections count as theirs too. */
  isPeerAddress(address: Address): boolean;
}

export class ThreadedNetwork implements Network {
  readonly resolve: Network['resolve'];
  readonly tlsComplaint: Network['tlsComplaint'];
  readonly workers: readonly Worker[];
  private readonly options: NetworkThreadsOptions;
  private readonly peers: SocketClient;
  private readonly clients: SocketClient;

  constructor(border: Border, local: Network, options: NetworkThreadsOptions) {
    this.options = options;
    this.resolve = local.resolve.bind(local);
    this.tlsComplaint = local.tlsComplaint.bind(local);
    const [peers, clients] = [createChannel(), createChannel()];
    this.peers = new SocketClient(peers[0], border, PEER_WRITE_HIGH_BYTES);
    this.clients = new SocketClient(clients[0], border, WRITE_HIGH_BYTES);
    const filesMax = nodeLimits.openFilesMax();
    // Both are above the levels of rpc/descriptor-budget.ts, which logs its rejections.
    const channels = [
      { end: peers[1], socketsMax: filesMax - FILES_RESERVED },
      { end: clients[1], socketsMax: filesMax - (FILES_RESERVED + CONNECTIONS_RESERVED) / 2 },
    ];
    const shared = {
      sockets: new SharedArrayBuffer(4),
      reusesPorts: options.reusesPorts,
      allowsResolverProcess: resolverProcess.isAllowed,
    };
    const groups = options.count === 1 ? [channels] : channels.map((channel) => [channel]);
    this.workers = groups.map((group) => startWorker({ ...shared, channels: group }, border));
    process.on('exit', this.onExit);
  }

  listen(...[address, accept, done]: Parameters<Network['listen']>): void {
    (this.options.isPeerAddress(address) ? this.peers : this.clients).listen(address, accept, done);
  }

  connect(...parameters: Parameters<Network['connect']>): void {
    this.peers.connect(...parameters);
  }

  /** Close the error boundary first. `done` is called when the ports are free. */
  close(done: () => void): void {
    this.onExit();
    process.off('exit', this.onExit);
    this.peers.close();
    this.clients.close();
    void Promise.all(this.workers.map((worker) => worker.terminate())).then(done);
  }

  private readonly onExit = (): void => {
    const pause = new Int32Array(new SharedArrayBuffer(4));
    const channels = [this.peers.channel, this.clients.channel];
    for (let waitedMs = 0; waitedMs < EXIT_WAIT_MS; waitedMs++) {
      for (const channel of channels) channel.flush();
      if (channels.every((channel) => channel.isDelivered())) return;
      Atomics.wait(pause, 0, 0, 1);
    }
  };
}

function startWorker(workerData: ThreadData, border: Border): Worker {
  const script = networkWorkerScript();
  const worker = new Worker(script ?? new URL('./network-worker.js', import.meta.url), {
    eval: script !== undefined,
    execArgv: [],
    workerData,
    transferList: workerData.channels.flatMap(({ end }) => [end.wakeUps, end.messages]),
  });
  worker.on('error', (cause) =>
    border.fatal(new Error(`a network thread failed: ${cause.stack ?? cause}`)),
  );
  worker.on('exit', (code) => border.fatal(new Error(`a network thread exited with code ${code}`)));
  return worker;
}
