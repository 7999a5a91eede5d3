// The types that describe a member's listeners: addresses, TLS, HTTP access rules and gRPC limits.

import type { Address } from '../host/host.js';
import type { TlsFileOptions } from '../rpc/tls/tls-credentials.js';

/** `traffic` defaults to plain. A port with `both` detects TLS from the first bytes. */
export type ListenAddress = Address & { readonly traffic?: 'plain' | 'secure' | 'both' };

export interface ListenOptions {
  readonly clientAddresses: readonly ListenAddress[];
  /** Client HTTP traffic. If there are any, `clientAddresses` serve gRPC only. */
  readonly httpAddresses?: readonly ListenAddress[];
  readonly metricsAddresses?: readonly ListenAddress[];
  readonly peerAddresses: readonly ListenAddress[];
  /** Applies to the secure client, HTTP and metrics addresses. */
  readonly clientTls?: TlsFileOptions | undefined;
  readonly http?: HttpSettings;
  readonly concurrentStreamsMax: number;
  readonly keepalive: {
    readonly minTimeMs: number;
    readonly intervalMs: number;
    readonly timeoutMs: number;
  };
}

export interface HttpSettings {
  /** Origins that may read responses. `*` allows all, and an empty list the loopback ones. */
  readonly corsOrigins?: readonly string[];
  /** Accepted Host headers, without port. `*` allows all, and an empty list restricts only browsers. */
  readonly hostWhitelist?: readonly string[];
  /** The hosts of --advertise-client-urls, in lower case. */
  readonly advertisedHosts?: readonly string[];
  /** Whether to serve the JSON gateway under /v3/. Defaults to true. */
  readonly hasGateway?: boolean;
  readonly hasV2?: boolean;
  /** The web console's file contents by name. Without them, the console is not served. */
  readonly consoleFiles?: Readonly<Record<string, string>>;
  /** Called at the first request for the console's manual. */
  readonly readManualPack?: () => Uint8Array | Error;
}

export interface PeerTlsOptions extends TlsFileOptions {
  /** Requires a peer to connect from an address that its certificate names. */
  readonly checksAddress: boolean;
}
