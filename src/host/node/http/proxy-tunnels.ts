// Connects through the HTTP proxy that HTTPS_PROXY names, with the CONNECT method.
//
// As in gRPC for Go, the variable applies to plaintext endpoints too, its uppercase name takes
// precedence, and loopback addresses never use the proxy.
// Source: grpc-go internal/transport/proxy.go; golang.org/x/net/http/httpproxy; RFC 9110 §9.3.6.

import { connect, isIP, Socket } from 'node:net';
import { unescape as percentDecode } from 'node:querystring';
import { NetworkError } from '../../host.js';
import { builtinModule } from '../builtin-module.js';
import { socketLookup } from '../dns/host-lookup.js';
import type { OpenTunnel, TunnelDone } from '../node-dial.js';
import { bypassesProxy, proxyOf } from './proxy-settings.js';

const LOOPBACK = 'localhost,127.0.0.0/8,::1';

/** Returns undefined if the environment names no proxy. */
export function proxyTunnels(environment: NodeJS.ProcessEnv): OpenTunnel | undefined {
  const { HTTPS_PROXY, NO_PROXY, no_proxy } = environment;
  const proxy = proxyOf('https', HTTPS_PROXY ? { HTTPS_PROXY } : environment);
  if (proxy === undefined) return undefined;
  const direct = { NO_PROXY: `${LOOPBACK},${NO_PROXY || no_proxy || ''}` };
  return (address, timeoutMs, done) => {
    if (address.kind !== 'tcp' || bypassesProxy(address.host, address.port, direct))
      return undefined;
    if (proxy instanceof Error) {
      setImmediate(() => done(new NetworkError('EPROXY', proxy.message)));
      return new Socket().destroy();
    }
    const host = isIP(address.host) === 6 ? `[${address.host}]` : address.host;
    return openTunnel(proxy, `${host}:${address.port}`, timeoutMs, done);
  };
}

function openTunnel(proxy: URL, target: string, timeoutMs: number, done: TunnelDone): Socket {
  const socket = dialProxy(proxy);
  // Loading this module takes milliseconds, which a command without a proxy does not spend.
  const request = builtinModule('node:http').request({
    method: 'CONNECT',
    path: target,
    headers: { Host: target, ...authorizationOf(proxy) },
    createConnection: () => socket,
  });
  const timer = setTimeout(() => request.destroy(new Error('timed out')), timeoutMs).unref();
  const fail = (cause: string): void => {
    clearTimeout(timer);
    socket.destroy();
    done(new NetworkError('EPROXY', `no tunnel through the proxy ${proxy.host}: ${cause}`));
  };
  request.once('error', (error) => fail(error.message.trim())).on('error', () => undefined);
  request.once('connect', ({ statusCode }, _socket, firstBytes) => {
    if (statusCode !== 200) return fail(`HTTP status ${statusCode}`);
    clearTimeout(timer);
    socket.pause().unshift(firstBytes);
    done(undefined);
  });
  request.end();
  return socket;
}

function dialProxy({ protocol, hostname, port }: URL): Socket {
  const host = hostname.replace(/^\[(.*)\]$/, '$1');
  const lookup = socketLookup();
  const servername = isIP(host) ? '' : host;
  const socket =
    protocol === 'https:'
      ? builtinModule('node:tls').connect({ host, port: Number(port || 443), servername, lookup })
      : connect({ host, port: Number(port || 80), allowHalfOpen: true, lookup });
  return socket.setNoDelay();
}

function authorizationOf({ username, password }: URL): Record<string, string> {
  if (username === '' && password === '') return {};
  const account = Buffer.from(percentDecode(`${username}:${password}`));
  return { 'Proxy-Authorization': `Basic ${account.toString('base64')}` };
}
