// An HTTP agent that sends each request through the configured proxy, or directly if NO_PROXY
// names its host. The choice is made per request, because a target and its identity service differ.

import { setMaxListeners } from 'node:events';
import { type ClientRequest, Agent as HttpAgent } from 'node:http';
import { Agent as HttpsAgent, type RequestOptions } from 'node:https';
import type { Socket } from 'node:net';
import { checkServerIdentity } from 'node:tls';
import { HttpProxyAgent } from 'http-proxy-agent';
import { HttpsProxyAgent } from 'https-proxy-agent';
import { isError } from '../../../base/is-error.js';
import { socketLookup } from '../dns/host-lookup.js';
import { bypassesProxy, proxyOf, type Scheme } from '../http/proxy-settings.js';

export const CONNECT_TIMEOUT_MS = 10_000;
export const IDLE_TIMEOUT_MS = 30_000;

/** What `http.request` and the SDKs use of an agent. */
export interface AgentLike {
  readonly protocol: string;
  readonly defaultPort: number;
  readonly keepAlive: boolean;
  addRequest(request: ClientRequest, options: RequestOptions & { secureEndpoint?: boolean }): void;
  destroy(): void;
}

/** Returns undefined if the environment names no proxy for the scheme. */
export function proxyAgent(scheme: Scheme, env: NodeJS.ProcessEnv): AgentLike | undefined {
  const proxy = proxyOf(scheme, env);
  if (proxy === undefined) return undefined;
  const secureEndpoint = scheme === 'https';
  // An agent does not own a socket until the proxy has responded to CONNECT.
  const closing = new AbortController();
  setMaxListeners(0, closing.signal);
  const direct = directAgent(scheme);
  const proxied = asAgentLike(agentVia(proxy, scheme, closing.signal));
  return {
    protocol: `${scheme}:`,
    defaultPort: secureEndpoint ? 443 : 80,
    keepAlive: true,
    addRequest(request, options) {
      if (bypassesProxy(options.host ?? '', Number(options.port), env)) {
        return direct.addRequest(request, options);
      }
      if (secureEndpoint && proxy instanceof URL) {
        failIfRefused(request, proxy);
        delayHandshake(request);
      }
      proxied.addRequest(request, {
        ...options,
        secureEndpoint,
        // An IP address is no server name, so TLS in a tunnel would check the name of the proxy.
        checkServerIdentity: (_, certificate) =>
          checkServerIdentity(options.host ?? '', certificate),
      });
    },
    destroy() {
      direct.destroy();
      proxied.destroy();
      closing.abort();
    },
  };
}

export function directAgent(scheme: Scheme): AgentLike {
  const Agent = scheme === 'https' ? HttpsAgent : HttpAgent;
  return asAgentLike(new Agent({ keepAlive: true, lookup: socketLookup() }));
}

/** An invalid proxy fails only the requests that need it: the variable may be meant for others. */
function agentVia(proxy: URL | Error, scheme: Scheme, signal: AbortSignal): HttpAgent {
  if (isError(proxy)) {
    const createConnection = (_: unknown, done: (error: Error) => void): void => done(proxy);
    return Object.assign(new HttpAgent(), { createConnection });
  }
  const settings = { keepAlive: true, signal, lookup: socketLookup() };
  return scheme === 'https'
    ? new HttpsProxyAgent(proxy, settings)
    : new HttpProxyAgent(proxy, settings);
}

/** The type declarations of Node.js omit `addRequest`. */
function asAgentLike(agent: HttpAgent): AgentLike {
  return agent as unknown as AgentLike;
}

/** Otherwise the proxy's response would be taken for the target's, and a 403 for a missing permission. */
function failIfRefused(request: ClientRequest, proxy: URL): void {
  request.once('proxyConnect', ({ statusCode }: { statusCode: number }) => {
    if (statusCode === 200) return;
    const cause = `the proxy ${proxy.host} refused a tunnel to ${request.host} (HTTP ${statusCode})`;
    request.destroy(new Error(`${cause}; check HTTPS_PROXY and NO_PROXY`));
  });
}

/**
 * Node.js 22 and 24 reset a socket that has unread data when a request receives it, such as a fast
 * server's TLS response. TLS sends nothing while the underlying socket is still connecting.
 */
function delayHandshake(request: ClientRequest): void {
  request.once('proxy', ({ socket }: { socket: Socket }) => {
    Object.assign(socket, { connecting: true });
    setImmediate(() => Object.assign(socket, { connecting: false }).emit('connect'));
  });
}
