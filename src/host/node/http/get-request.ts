// One GET request. Unlike `fetch`, it uses the system's CAs, HTTPS_PROXY, and a DNS lookup that can
// be abandoned.

import { once } from 'node:events';
import type { IncomingMessage, OutgoingHttpHeaders } from 'node:http';
import { isIP, type Socket } from 'node:net';
import type { SecureContext } from 'node:tls';
import { socketLookup } from '../dns/host-lookup.js';
import { readCas } from '../x509/system-cas.js';
import { proxyTunnels } from './proxy-tunnels.js';

/** Parsing the system's CAs blocks the event loop for over 100 ms, so a caller keeps them between requests. */
export interface TrustCache {
  context?: SecureContext | undefined;
}

/** The timeout includes the response's body, which the caller must read or destroy. */
export async function get(
  url: URL,
  headers: OutgoingHttpHeaders,
  timeoutMs: number,
  trust: TrustCache,
): Promise<IncomingMessage> {
  const { request } = await import('node:http');
  const signal = AbortSignal.timeout(timeoutMs);
  const socket =
    url.protocol === 'https:' ? await dialTls(url, timeoutMs, signal, trust) : undefined;
  const options = {
    headers: {
      host: url.host,
      accept: '*/*',
      'user-agent': 'etcd-ts',
      connection: 'close',
      ...headers,
    },
    protocol: 'http:',
    signal,
    ...(socket ? { createConnection: () => socket } : { lookup: socketLookup() }),
  };
  return new Promise((resolve, reject) => {
    request(url, options, resolve).on('error', reject).end();
  });
}

async function dialTls(
  url: URL,
  timeoutMs: number,
  signal: AbortSignal,
  trust: TrustCache,
): Promise<Socket> {
  const { connect, createSecureContext } = await import('node:tls');
  trust.context ??= createSecureContext({ ca: readCas().filter((pem) => pem !== '') });
  const host = url.hostname.replace(/^\[(.*)\]$/, '$1');
  const port = Number(url.port || 443);
  const socket = connect({
    host,
    port,
    servername: isIP(host) ? '' : host,
    secureContext: trust.context,
    lookup: socketLookup(),
    socket: await openTunnel({ host, port }, timeoutMs),
  });
  // An error may arrive while neither `once` nor the request listens.
  socket.on('error', () => undefined);
  try {
    await once(socket, 'secureConnect', { signal });
    return socket;
  } catch (error) {
    // The operator may add the missing CA without a restart.
    if (socket.authorizationError) trust.context = undefined;
    socket.destroy();
    throw error;
  }
}

/** Resolves with undefined if the host is reached directly. */
function openTunnel(
  address: { readonly host: string; readonly port: number },
  timeoutMs: number,
): Promise<Socket | undefined> {
  return new Promise((resolve, reject) => {
    const tunnel = proxyTunnels(process.env)?.({ kind: 'tcp', ...address }, timeoutMs, (error) => {
      if (error === undefined) resolve(tunnel);
      else
        reject(
          new Error(`${error.message}; check HTTPS_PROXY, or list ${address.host} in NO_PROXY`),
        );
    });
    if (tunnel === undefined) resolve(undefined);
  });
}
