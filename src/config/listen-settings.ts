// Where a member listens, and whom it lets in: what the flags `--listen-…`, `--cors`,
// `--host-whitelist` and `--grpc-keepalive-…` come to.
//
// `--listen-client-http-urls` splits the traffic of clients: with it `--listen-client-urls` speaks
// gRPC only. Source: etcd server/embed/etcd.go (configureClientListeners).

import { listenAddresses } from './listen-addresses.js';
import type { OptionReader } from './option-reader.js';
import { peerTls } from './peer-tls-settings.js';
import { clientTls } from './tls-settings.js';
import type { ListenOptions, PeerTlsOptions } from './listen-options.js';

export interface ListenSettings {
  readonly listener: ListenOptions;
  readonly peerTls: PeerTlsOptions;
  /** The same addresses as they were given, for the log. */
  readonly urls: Readonly<Record<'peer' | 'client' | 'http' | 'metrics', readonly string[]>>;
}

export function listenSettings(read: OptionReader, dataDir: string): ListenSettings {
  const urls = {
    peer: read.urls('listen-peer-urls'),
    client: read.urls('listen-client-urls'),
    http: read.urls('listen-client-http-urls'),
    metrics: read.urls('listen-metrics-urls'),
  };
  const listener = {
    peerAddresses: listenAddresses(urls.peer),
    clientAddresses: listenAddresses(urls.client),
    httpAddresses: listenAddresses(urls.http),
    metricsAddresses: listenAddresses(urls.metrics),
    clientTls: clientTls(read, dataDir),
    http: {
      corsOrigins: read.urls('cors'),
      hostWhitelist: read.set('host-whitelist').filter((name) => name !== ''),
      advertisedHosts: listenAddresses(read.urls('advertise-client-urls')).flatMap((address) =>
        address.kind === 'unix' ? [] : address.host.toLowerCase(),
      ),
      hasGateway: read.boolean('enable-grpc-gateway'),
      hasV2: read.boolean('enable-v2'),
    },
    concurrentStreamsMax: read.integer('max-concurrent-streams'),
    keepalive: {
      minTimeMs: read.durationMs('grpc-keepalive-min-time'),
      intervalMs: read.durationMs('grpc-keepalive-interval'),
      timeoutMs: read.durationMs('grpc-keepalive-timeout'),
    },
  };
  return { listener, peerTls: peerTls(read, dataDir), urls };
}

/** One port cannot do both. */
export function splitComplaint(read: OptionReader): string | undefined {
  const both = read.urls('listen-client-urls');
  const shared = read.urls('listen-client-http-urls').find((url) => both.includes(url));
  if (shared === undefined) return undefined;
  return `cannot bind both --listen-client-urls and --listen-client-http-urls on the same url ${shared}`;
}
