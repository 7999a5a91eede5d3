// Describes a failed connection for people: the endpoint, the cause, and the setting to change.

import { hasUnprintable, printableJson } from '../../base/unprintable.js';
import { certificatesIn } from '../../base/pem.js';
import { wallMs } from '../../host/node/real-timers.js';
import { effectiveChain } from '../../host/node/x509/effective-chain.js';
import { jsonTime } from '../../wire/http-text.js';
import type { Endpoint } from './endpoint.js';

export interface ConnectionFailure {
  readonly endpoint: Endpoint;
  /** Undefined if the connection closed or timed out before the server's first frame. */
  readonly error: (Error & { readonly code?: string }) | undefined;
  /** The server closed the connection after it was established, including any TLS handshake. */
  readonly isCut?: boolean;
}

interface ConnectionState {
  readonly hasConnected: boolean;
  readonly token: string | undefined;
  failures(): ConnectionFailure[];
}

/** The property in which a client keeps its connection for etcdctl. It is not part of the library's API. */
export const CONNECTION = Symbol('connection');

/** Undefined for the client of an embedded server. */
export function connectionStateOf(client: object): ConnectionState | undefined {
  return Reflect.get(client, CONNECTION);
}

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
  const isRejected = failure.isCut === true && failure.endpoint.tls !== undefined;
  const silence = isRejected ? 'closed the connection after the TLS handshake' : 'did not respond';
  const cause = failure.error?.message ?? `the server ${silence}`;
  // The cause may quote names from the server's certificate.
  const shown = hasUnprintable(cause) ? printableJson(cause) : cause;
  const invalid = validityAdvice(failure);
  if (invalid !== undefined)
    return `cannot connect to ${failure.endpoint.text}: ${failure.error ? `${shown}; ` : ''}${invalid}`;
  const starting =
    failure.error || isRejected
      ? ''
      : 'it may be starting or waiting for a quorum, see its /readyz; ';
  return `cannot connect to ${failure.endpoint.text}: ${shown}; ${starting}${adviceOf(failure, names)}`;
}

/** A server may close the connection without an alert, so the client checks its own certificate. */
function validityAdvice({ endpoint, error }: ConnectionFailure): string | undefined {
  const { tls } = endpoint;
  const mayBeRejected = isDrop(error) || /^remote error: |expired/.test(error?.message ?? '');
  if (tls?.certificatePem === undefined || !mayBeRejected) return undefined;
  const presented = certificatesIn(tls.certificatePem);
  const nowSeconds = wallMs() / 1000;
  const link = effectiveChain({ presented, trusted: certificatesIn(tls.caPem) }).find(
    ({ startSeconds, endSeconds }) => nowSeconds < startSeconds || nowSeconds > endSeconds,
  );
  if (link === undefined) return undefined;
  const subject = `${link.kind === 'leaf' ? '' : 'a CA of '}the client certificate`;
  return nowSeconds > link.endSeconds
    ? `${subject} has expired (at ${jsonTime(link.endSeconds * 1e6)}); renew it, or correct this machine's clock`
    : `${subject} is not yet valid; wait until ${jsonTime(link.startSeconds * 1e6)}, or correct the clock here or at its issuer`;
}

function isDrop(error: ConnectionFailure['error']): boolean {
  return error === undefined || error.code === 'ECONNRESET' || error.code === 'EPIPE';
}

function adviceOf({ endpoint, error, isCut }: ConnectionFailure, names: SettingNames): string {
  const { endpoints, ca, pair } = names;
  const message = error?.message ?? '';
  if (error?.code === 'EPROXY') return 'check HTTPS_PROXY, or list the host in NO_PROXY';
  const isDropped = isDrop(error);
  if (!isDropped && error?.code !== 'EPROTO')
    return `check that etcd runs there, or set ${endpoints}`;
  if (endpoint.tls === undefined) return `if the server uses TLS, use https:// and set ${ca}`;
  if (message.includes('private key')) return `check ${pair}`;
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
  if (isCut && isDropped)
    return endpoint.tls.certificatePem === undefined
      ? checkPair
      : `the client certificate may be revoked or from another CA; ${checkPair}`;
  const checkScheme = `if the server does not use TLS, use http:// in ${endpoints}`;
  return isDropped ? `${checkScheme}; ${checkPair}` : checkScheme;
}
