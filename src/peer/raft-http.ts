// The real way between members, as whoever builds one needs it: etcd's rafthttp, both directions.
//
// It exists before the server does, because a member that joins asks the others first; the server
// then makes the transport by handing over its side, and requests on the peer port are looked at
// from that moment on.

import type { Logger } from '../base/log.js';
import { HTTP1_IDLE_CONNECTIONS_MAX } from '../base/limits.js';
import { ThrottledLog } from '../base/throttled-log.js';
import { hex } from '../base/units.js';
import type { Host } from '../host/host.js';
import { HttpClient, type HttpClientOptions } from '../rpc/http/http-client.js';
import type { HttpExchange } from '../rpc/http/http-exchange.js';
import { askThrough, tryingTls } from './ask.js';
import type { StreamSilence } from './local-member.js';
import type { PeerMetrics } from './metrics.js';
import type { AskPeer, PeerHost, PeerTransport } from './ports.js';
import { RaftHandler } from './raft-handler.js';
import { Transport } from './transport.js';

export interface RaftHttpOptions {
  readonly host: Pick<Host, 'clock' | 'timers' | 'network'>;
  readonly log: Logger;
  readonly metrics: PeerMetrics;
  readonly advertisePeerUrls: readonly string[];
  readonly connectTimeoutMs: number;
  readonly silence: StreamSilence;
  readonly queueBytesMax: number;
  readonly localHost: string | undefined;
  /** For members with `https` URLs. */
  readonly tls?: HttpClientOptions['tls'];
  /** See `withTlsForms`. */
  readonly triesTls?: boolean | undefined;
}

export class RaftHttp {
  /** Works before there is a server. */
  readonly ask: AskPeer;
  private readonly options: RaftHttpOptions;
  private readonly client: HttpClient;
  private transport: Transport | undefined = undefined;
  private handler: RaftHandler | undefined = undefined;

  constructor(options: RaftHttpOptions) {
    this.options = options;
    const { host, connectTimeoutMs, localHost, tls } = options;
    this.client = new HttpClient({
      network: host.network,
      clock: host.clock,
      timers: host.timers,
      connectTimeoutMs,
      localHost,
      tls,
      idleConnectionsMax: HTTP1_IDLE_CONNECTIONS_MAX,
    });
    const ask = askThrough(this.client, host.timers);
    this.ask = options.triesTls ? tryingTls(ask, host.clock) : ask;
  }

  connect(host: PeerHost): PeerTransport {
    const { log, metrics, silence, queueBytesMax, advertisePeerUrls: peerUrls } = this.options;
    const { clock, timers } = this.options.host;
    const { client } = this;
    const throttledLog = new ThrottledLog(log, clock);
    const local = {
      host,
      processName: `${hex(host.localId)} ${clock.wallUs()}`,
      log,
      throttledLog,
      metrics,
      clock,
      timers,
      client,
      silence,
      queueBytesMax,
      peerUrls,
    };
    const transport = new Transport({ ...local, triesTls: this.options.triesTls });
    this.handler = new RaftHandler(local, transport);
    this.transport = transport;
    return transport;
  }

  hasPeerWithoutTls(): boolean {
    return this.transport?.hasPeerWithoutTls() ?? false;
  }

  /** A request on the peer port; false: it is about something else. */
  handle(exchange: HttpExchange): boolean {
    return this.handler?.handle(exchange) ?? false;
  }

  close(): void {
    this.client.close();
  }
}
