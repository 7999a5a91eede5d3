// Describes a failed connection for people: the endpoint, the cause, and the setting to change.

import { hasUnprintable, printableJson } from '../../base/unprintable.js';
import type { Endpoint } from './endpoint.js';

export interface ConnectionFailure {
  readonly endpoint: Endpoint;
  /** Undefined if the connection closed or timed out before the server's first frame. */
  readonly error: (Error & { readonly code?: string }) | undefined;
}

/** The connection of each client, for etcdctl. It is not part of the library's API. */
export const CONNECTIONS = new WeakMap<
  object,
  { readonly hasConnected: boolean; failures(): ConnectionFailure[] }
>();

/** What the caller's user calls each setting. */
export interface SettingNames {
  readonly endpoints: string;
  readonly ca: string;
  readonly pair: string;
}

export const OPTION_NAMES: SettingNames = {
  endpoints: 'options.endpoints',
  ca: 'options.tls.caPem',
  pair: 'options.tls.certificatePem and keyPem',
};

export function connectionHint(failure: ConnectionFailure, names: SettingNames): string {
  const cause = failure.error?.message ?? 'the server did not respond';
  // The cause may quote names from the server's certificate.
  const shown = hasUnprintable(cause) ? printableJson(cause) : cause;
  const starting = failure.error
    ? ''
    : 'it may be starting or waiting for a quorum, see its /readyz; ';
  return `cannot connect to ${failure.endpoint.text}: ${shown}; ${starting}${adviceOf(failure, names)}`;
}

function adviceOf({ endpoint, error }: ConnectionFailure, names: SettingNames): string {
  const { endpoints, ca, pair } = names;
  const message = error?.message ?? '';
  const isDropped = error === undefined || error.code === 'ECONNRESET' || error.code === 'EPIPE';
  if (!isDropped && error.code !== 'EPROTO')
    return `check that etcd runs there, or set ${endpoints}`;
  if (endpoint.tls === undefined) return `if the server uses TLS, use https:// and set ${ca}`;
  if (message.includes('failed to verify certificate')) {
    if (message.includes('unknown authority')) return `set ${ca} to the CA of the server`;
    if (message.includes('expired'))
      return "check the server's certificate and this machine's clock";
    return `check ${ca}, and use a host in ${endpoints} that the certificate names`;
  }
  const checkPair =
    endpoint.tls.certificatePem === undefined
      ? `if the server requires a client certificate, set ${pair}`
      : `check ${pair}; the server logs why it rejects a certificate`;
  if (message.startsWith('remote error: ')) return checkPair;
  const checkScheme = `if the server does not use TLS, use http:// in ${endpoints}`;
  return isDropped ? `${checkScheme}; ${checkPair}` : checkScheme;
}
