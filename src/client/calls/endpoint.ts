// Where a member is reached: the text that people write, and what the network needs of it.
//
// `host:port`, `http://`, `https://`, `unix://` and `unixs://` as etcd's own client takes them.
// A text without scheme, or with `unix:`, speaks TLS exactly if TLS options are given.

import type { Address, TlsClientOptions } from '../../host/host.js';
import { serverComplaint } from '../../rpc/tls/server-name.js';
import { parseIpAddress, unescapeZone } from '../../wire/ip-address.js';

export interface Endpoint {
  /** As it was written. */
  readonly text: string;
  readonly address: Address;
  readonly authority: string;
  readonly tls: TlsClientOptions | undefined;
}

/** All optional: without any, `https://` endpoints are checked against the system's authorities. */
export interface TlsOptions {
  /** Authorities that are trusted, instead of the system's. */
  readonly caPem?: string | undefined;
  /** The client's own certificate and its key. */
  readonly certificatePem?: string | undefined;
  readonly keyPem?: string | undefined;
  /** Name that the server's certificate must have, instead of the endpoint's host. */
  readonly serverName?: string | undefined;
  readonly skipVerification?: boolean | undefined;
}

const DEFAULT_PORT = 2379;

/** undefined: not an endpoint. */
export function parseEndpoint(text: string, tls: TlsOptions | undefined): Endpoint | undefined {
  const written = text.trim();
  const lowered = written.replace(/^https?:\/\//i, (prefix) => prefix.toLowerCase());
  const match = /^(?:(https?|unixs?):(?:\/\/)?)?(.+)$/.exec(lowered);
  const scheme = match?.[1] ?? '';
  const place = match?.[2] ?? '';
  if (place === '') return undefined;
  const isFree = scheme === '' || scheme === 'unix';
  const isSecure = isFree ? tls !== undefined : scheme === 'https' || scheme === 'unixs';
  if (scheme.startsWith('unix')) {
    // The file's name stands for the server's: a socket `…/localhost:2379` passes as `localhost`.
    const authority = place.slice(place.lastIndexOf('/') + 1);
    return {
      text: written,
      address: { kind: 'unix', path: place },
      authority,
      tls: isSecure ? tlsOf(authority.replace(/:\d+$/, ''), tls) : undefined,
    };
  }
  // As in Go, only the host and port of a URL count, and an empty host is this machine.
  const hostPort = place.replace(scheme === '' ? /\/+$/ : /[/?#][^,;\s@]*$/, '');
  const address = parseTcp(hostPort.replace(/^:(?=\d+$)/, 'localhost:'));
  if (address === undefined) return undefined;
  const { host, port } = address;
  const name = host.includes(':') ? `[${host}]` : host;
  return {
    text: written,
    address: { kind: 'tcp', host, port },
    authority: `${name}:${port}`,
    tls: isSecure ? tlsOf(host, tls) : undefined,
  };
}

function parseTcp(place: string): { host: string; port: number } | undefined {
  const match = /^(?:\[([0-9a-fA-F:.]+(?:%[\w.~-]+)?)\]|([^:/\s[\]]+))(?::(\d{1,5}))?$/.exec(place);
  const host = match?.[1] ?? match?.[2];
  const port = match?.[3] === undefined ? DEFAULT_PORT : Number(match[3]);
  return host === undefined || port > 65_535 ? undefined : { host: unescapeZone(host), port };
}

function tlsOf(host: string, tls: TlsOptions | undefined): TlsClientOptions {
  const { caPem, certificatePem, keyPem, serverName = host, skipVerification } = tls ?? {};
  return {
    // An address is no name that a server could be told.
    serverName: parseIpAddress(serverName) === undefined ? serverName : '',
    judgeServer: (certificate) => serverComplaint(certificate, [serverName]),
    ...(caPem === undefined ? {} : { caPem }),
    ...(certificatePem === undefined ? {} : { certificatePem }),
    ...(keyPem === undefined ? {} : { keyPem }),
    skipVerification: skipVerification ?? false,
    alpn: ['h2'],
  };
}
