// What every plain HTTP request of a client passes before anything else: is this member called by a
// name that it knows, and may the page that asks read the answer?
//
// The first keeps foreign web pages out whose own name was made to lead here (DNS rebinding); with
// TLS a certificate does that. Without --host-whitelist it applies only to browsers.
// The second is CORS. A browser sends WebSockets and simple POSTs
// without a preflight, so the member itself refuses those of an unlisted origin, unlike Go etcd.
// Source: etcd server/embed/serve.go (accessController), as seen on the wire of 3.7.

import { EMPTY_BYTES } from '../../base/bytes.js';
import { Code } from '../../base/errors.js';
import type { Logger } from '../../base/log.js';
import type { ProcessView } from './debug-pages.js';
import { mayBeRebound, withoutPort } from '../../rpc/http/browser-request.js';
import type { HttpExchange } from '../../rpc/http/http-exchange.js';
import { plainError } from '../../rpc/http/plain-error.js';
import { isSameOrigin } from '../../rpc/http/same-origin.js';
import { wantsWebSocket } from '../../rpc/http/websocket-connection.js';
import type { HttpSettings } from '../../config/listen-options.js';
import type { GrpcStatus } from '../../wire/grpc.js';

export interface HttpOptions extends HttpSettings {
  readonly process?: ProcessView;
}

const DEFAULT_PORTS: Readonly<Record<string, string>> = { http: '80', https: '443' };
const LOOPBACK_ORIGIN = /^https?:\/\/(([\w-]+\.)*localhost|127(\.\d+){3}|\[::1\])(:\d+)?$/;
const UNLISTED_HOST = {
  code: Code.permissionDenied,
  message: 'the Host header is not in --host-whitelist',
};
const UNLISTED_ORIGIN = {
  code: Code.permissionDenied,
  message:
    'the origin of this page is not in --cors; add it, or let the proxy set X-Forwarded-Host',
};

type OnRejected = (exchange: HttpExchange, status: GrpcStatus) => void;

export class FrontDoor {
  private readonly log: Logger;
  private readonly onRejected: OnRejected | undefined;
  /** Empty: the loopback origins. */
  private readonly origins: ReadonlySet<string>;
  private readonly hosts: ReadonlySet<string>;
  private readonly advertisedHosts: readonly string[];

  constructor(
    { corsOrigins = [], hostWhitelist = [], advertisedHosts = [] }: HttpOptions,
    log: Logger,
    onRejected?: OnRejected,
  ) {
    this.onRejected = onRejected;
    this.log = log;
    this.origins = new Set(corsOrigins.map(withPort));
    this.hosts = new Set(hostWhitelist);
    this.advertisedHosts = advertisedHosts;
  }

  /** False: it was answered here. `needsLogin`: authentication is enabled. */
  letsIn(exchange: HttpExchange, needsLogin: boolean): boolean {
    const host = withoutPort(exchange.host);
    if (!exchange.peer.secure && this.hosts.size > 0 && !this.isListedHost(host)) {
      this.rejectHost(exchange, host, unknownHost(host));
      return false;
    }
    if (!needsLogin && this.rejectsRebinding(exchange)) return false;
    const origin = this.allowedOrigin(exchange.header('origin') ?? '');
    if (origin !== undefined) {
      exchange.addHeaders([
        ['Access-Control-Allow-Headers', 'accept, content-type, authorization'],
        ['Access-Control-Allow-Methods', 'POST, GET, OPTIONS, PUT, DELETE'],
        ['Access-Control-Allow-Origin', origin],
      ]);
    } else if (isCrossOrigin(exchange) && callsApi(exchange)) {
      this.onRejected?.(exchange, UNLISTED_ORIGIN);
      plainError(exchange, 403, `${UNLISTED_ORIGIN.message}\n`);
      return false;
    }
    // A browser asks first whether it may ask, on whatever path.
    if (exchange.method !== 'OPTIONS') return true;
    exchange.respond(200, [], EMPTY_BYTES);
    return false;
  }

  /** Responds to a browser that uses a name which anyone could have pointed at this member. */
  rejectsRebinding(exchange: HttpExchange): boolean {
    if (!mayBeRebound(exchange, this.advertisedHosts)) return false;
    const host = withoutPort(exchange.host).toLowerCase();
    if (this.isListedHost(host) || this.isTrustedOrigin(exchange.header('origin') ?? ''))
      return false;
    const names = [host, ...this.hosts, ...this.advertisedHosts, 'localhost', '127.0.0.1'];
    this.rejectHost(exchange, host, unknownBrowserHost(host, new Set(names)));
    return true;
  }

  private rejectHost(exchange: HttpExchange, host: string, message: string): void {
    this.log.warn('rejecting HTTP request to prevent DNS rebinding attacks', { host });
    this.onRejected?.(exchange, UNLISTED_HOST);
    plainError(exchange, 421, `${message}\n`);
  }

  private isListedHost(host: string): boolean {
    return this.hosts.has(host) || this.hosts.has('*');
  }

  private allowedOrigin(origin: string): string | undefined {
    if (this.origins.has('*')) return '*';
    return this.isTrustedOrigin(origin) ? origin : undefined;
  }

  private isTrustedOrigin(origin: string): boolean {
    if (this.origins.size === 0) return LOOPBACK_ORIGIN.test(origin);
    const exact = withPort(origin);
    return this.origins.has(exact) || this.origins.has(exact.replace(/:\d+$/, ':*'));
  }
}

/** Whether --cors names this origin. A wildcard does not count. */
export function isListedOrigin({ corsOrigins = [] }: HttpOptions, origin: string): boolean {
  return origin !== '' && corsOrigins.map(withPort).includes(withPort(origin));
}

function isCrossOrigin(exchange: HttpExchange): boolean {
  return exchange.header('origin') !== undefined && !isSameOrigin(exchange);
}

/** False for preflights, probes and the console's files. The browser hides their responses. */
function callsApi(exchange: HttpExchange): boolean {
  const { method, path } = exchange;
  if (method === 'GET' || method === 'HEAD')
    return wantsWebSocket(exchange) || path.startsWith('/v2/');
  return method !== 'OPTIONS';
}

/** Browsers leave a standard port out, flags name it. */
function withPort(origin: string): string {
  const port = DEFAULT_PORTS[/^(https?):\/\/(\[[^\]]*\]|[^:/]+)$/.exec(origin)?.[1] ?? ''];
  return port === undefined ? origin : `${origin}:${port}`;
}

function unknownHost(host: string): string {
  return `
etcd received your request, but the Host header was unrecognized.

To fix this, choose one of the following options:
- Enable TLS, then any HTTPS request will be allowed.
- Add the hostname you want to use to the whitelist in settings.
  - e.g. etcd --host-whitelist ${JSON.stringify(host)}

This requirement has been added to help prevent "DNS Rebinding" attacks (CVE-2018-5702).
`;
}

function unknownBrowserHost(host: string, names: ReadonlySet<string>): string {
  return `etcd does not serve browsers under the name ${JSON.stringify(host)} without TLS, because another web site could point its own name at this member (DNS rebinding).

Use localhost, an IP address or a name from --advertise-client-urls. Or start the member with
  --host-whitelist=${[...names].join()}
and add every other name or address that its HTTP clients and probes use.`;
}
