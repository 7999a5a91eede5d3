// What the main thread and a network thread send each other over a channel.
//
// The main thread chooses odd IDs, for listeners and for dialed or upgraded connections. The network thread
// chooses even ones, for accepted connections. Frames for an unknown ID are ignored: it has been closed.

import {
  type Address,
  type ConnectOptions,
  NetworkError,
  type PeerCertificate,
  type TlsClientOptions,
  type TlsServerOptions,
  UnverifiedClientError,
} from '../../host.js';
import type { ChannelEnd } from './channel.js';

/** The kinds of frames without a payload. A data frame to the main thread has `receivedBytes` as its value. */
export const Signal = {
  /** Either way: no more data follows. */
  end: 1,
  /** To the network thread: it may read `value` more bytes. */
  credit: 2,
  /** To the network thread: the owner waits for `written`, so it must not be lazy. */
  awaitsDrain: 3,
  reset: 4,
  /** Either way: the request to stop reading before TLS takes over, and its confirmation. */
  stopReading: 5,
  /** Either way: the request for `receivedBytes`, and its value. */
  received: 6,
  /** To the main thread: `value` more bytes have left. */
  written: 7,
} as const;

/** What a new connection may receive before its owner has consumed anything. */
export const FIRST_CREDIT_BYTES = 32_768;

export interface ThreadData {
  readonly channels: readonly { readonly end: ChannelEnd; readonly socketsMax: number }[];
  /** The number of sockets of all network threads, as one int32. */
  readonly sockets: SharedArrayBuffer;
  readonly reusesPorts: boolean;
  readonly allowsResolverProcess: boolean;
}

/** TLS options without their functions. Equal keys mean equal options, whose context is reused. */
export interface SentTls<Options> {
  readonly key: number;
  readonly options: Omit<Options, 'sessions' | 'judgeServer'>;
  /** The main thread checks the server's name, or writes the notice for a rejected client. */
  readonly hasCallback: boolean;
}

export type Request = { readonly id: number } & (
  | { readonly kind: 'listen'; readonly address: Address }
  | { readonly kind: 'close-listener' }
  | {
      readonly kind: 'connect';
      readonly address: Address;
      readonly options: Omit<ConnectOptions, 'tls'>;
      readonly tls: SentTls<TlsClientOptions> | undefined;
    }
  | {
      readonly kind: 'upgrade';
      readonly secureId: number;
      readonly tls: SentTls<TlsServerOptions>;
      readonly firstBytes: Uint8Array;
    }
  | { readonly kind: 'notice'; readonly bytes: Uint8Array }
);

export interface Ends {
  readonly local: Address;
  readonly remote: Address;
}

export interface Negotiated {
  readonly alpn: string | undefined;
  readonly peerCertificate: PeerCertificate | undefined;
}

export type Report = { readonly id: number } & (
  | { readonly kind: 'listening'; readonly address: Address }
  | ({ readonly kind: 'accepted'; readonly listenerId: number } & Ends)
  | ({ readonly kind: 'connected' } & Ends & Negotiated)
  | ({ readonly kind: 'secured' } & Negotiated)
  | { readonly kind: 'rejected'; readonly error: SentError }
  /** Ends a listener, a connection or an attempt to open one. */
  | { readonly kind: 'closed'; readonly error: SentError | undefined }
);

/** A cloned error would lose its class and fields. */
export interface SentError {
  readonly code: string;
  readonly message: string;
  readonly commonName?: string;
}

export function sentError(error: NetworkError): SentError {
  const { code, message } = error;
  return {
    code,
    message,
    ...(error instanceof UnverifiedClientError && { commonName: error.commonName }),
  };
}

export function receivedError({ code, message, commonName }: SentError): NetworkError {
  return commonName === undefined
    ? new NetworkError(code, message)
    : new UnverifiedClientError(message, commonName);
}

/** IDs wrap around after two billion connections, when early ones may still be open. */
export function nextId(last: number, used: { has(id: number): boolean }): number {
  let id = (last + 2) | 0;
  while (used.has(id)) id = (id + 2) | 0;
  return id;
}
