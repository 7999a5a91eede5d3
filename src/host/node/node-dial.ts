// Creates the socket of an outgoing connection, plain or with TLS.

import { connect, isIP, type NetConnectOpts, type Socket } from 'node:net';
import type { Duplex } from 'node:stream';
import { type ConnectionOptions, connect as connectTls, type TLSSocket } from 'node:tls';
import type { Address, ConnectOptions, NetworkError, TlsClientOptions } from '../host.js';
import { withZoneName } from './address-zone.js';
import { socketLookup } from './dns/host-lookup.js';
import { reusedReads } from './reused-reads.js';
import type { TlsContext } from './tls/tls-contexts.js';
import {
  type Handshake,
  mustRecord,
  nativeHandshake,
  startHandshake,
} from './tls/tls-intermediates.js';

export const KEEP_ALIVE_MS = 30_000;

export interface SecureCall {
  readonly address: Address;
  readonly tls: TlsClientOptions;
  readonly context: TlsContext;
}

export type TunnelDone = (error: NetworkError | undefined) => void;

/**
 * Returns a socket that leads to `address` through a proxy once `done` reports success, or
 * undefined if the address is dialed directly.
 */
export type OpenTunnel = (
  address: Address,
  timeoutMs: number,
  done: TunnelDone,
) => Socket | undefined;

/** There is a handshake if the caller has to verify the server. `tunnel` is already connected. */
export function dial(
  address: Address,
  { localHost, isBulk }: ConnectOptions,
  call: SecureCall | undefined,
  tunnel?: Socket,
): { socket: Socket; handshake?: Handshake } {
  const isVerified = call?.tls.skipVerification !== true;
  const onread =
    isBulk && !tunnel && !mustRecord() ? reusedReads(() => socket, call === undefined) : undefined;
  const open = (options: NetConnectOpts): Socket => {
    if (onread === undefined) return connect(options).pause();
    // Node honours `onread` only if TLS dials by itself. A pause would then stop the handshake.
    const bulk = { ...options, onread };
    if (call === undefined) return connect(bulk).pause();
    return connectTls({ ...bulk, ...tlsOptions(call) }).setNoDelay();
  };
  const socket: Socket = tunnel ?? openSocket(address, localHost, open);
  if (call === undefined) return { socket };
  if (onread !== undefined)
    return isVerified ? { socket, handshake: nativeHandshake(socket as TLSSocket) } : { socket };
  const start = (transport: Duplex): TLSSocket =>
    connectTls({ socket: transport, ...tlsOptions(call) }).pause();
  if (!isVerified) return { socket: start(socket) };
  const handshake = startHandshake(socket, start);
  return { socket: handshake.socket, handshake };
}

function openSocket(
  address: Address,
  localHost: string | undefined,
  open: (options: NetConnectOpts) => Socket,
): Socket {
  if (address.kind === 'unix') return open({ path: address.path, allowHalfOpen: true });
  const { host, port } = address;
  let cancelLookup: (() => void) | undefined;
  const socket = open({
    host: withZoneName(host),
    port,
    lookup: socketLookup((cancel) => {
      cancelLookup = cancel;
    }),
    ...(localHost !== undefined && { localAddress: localHost }),
    allowHalfOpen: true,
    noDelay: true,
    keepAlive: true,
    keepAliveInitialDelay: KEEP_ALIVE_MS,
  });
  if (isIP(host) === 0) socket.once('close', () => cancelLookup?.());
  return socket;
}

function tlsOptions({ address, tls, context }: SecureCall): ConnectionOptions {
  return {
    servername: tls.serverName,
    ...(address.kind === 'tcp' && { host: withZoneName(address.host) }),
    secureContext: context.secureContext,
    ALPNProtocols: [...tls.alpn],
    // The network checks the chain and the name before its caller gets the connection.
    rejectUnauthorized: false,
    checkServerIdentity: () => undefined,
  };
}
