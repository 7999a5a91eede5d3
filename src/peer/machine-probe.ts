// Asks a peer's kernel for a sign of life, with a TCP handshake and nothing else.
//
// It dials the IP address of an open stream, so it needs neither DNS nor TLS, nor the peer's process.
// An etcd-ts member does not log a connection that ends before its first byte.

import type { Address } from '../host/host.js';
import type { HttpClientOptions } from '../rpc/http/http-client.js';
import type { MachineProbe } from './ports.js';

/** Any other error is a response, or a local failure that proves nothing. */
const SILENCES: readonly unknown[] = ['ETIMEDOUT', 'EHOSTUNREACH', 'EHOSTDOWN'];
/**
 * A full accept queue drops SYNs, but a port without a listener still refuses them. So one attempt in this
 * many goes to the port from which the peer has dialed this member.
 */
const CLOSED_PORT_EVERY = 4;

/** The peer's ends of the streams that this member and the peer have dialed. */
export interface PeerEnds {
  readonly listener: Address | undefined;
  readonly dialer: Address | undefined;
}

export function machineProbe(
  { network, localHost }: Pick<HttpClientOptions, 'network' | 'localHost'>,
  { listener, dialer }: PeerEnds,
): MachineProbe | undefined {
  if (listener?.kind !== 'tcp') return undefined;
  // With a proxy or NAT between the members, the dialer is another machine.
  const closedPort = dialer?.kind === 'tcp' && dialer.host === listener.host ? dialer : listener;
  let attempts = 0;
  return (timeoutMs, onResponse) => {
    const address = ++attempts % CLOSED_PORT_EVERY === 0 ? closedPort : listener;
    network.connect(address, { timeoutMs, localHost }, (error, connection) => {
      connection?.reset();
      if (!SILENCES.includes(error?.code)) onResponse(connection !== undefined);
    });
  };
}
