// What every plain HTTP request of a client passes before anything else: is this member called by a
// name that it knows, and may the page that asks read the answer?
//
// The first keeps foreign web pages out whose own name was made to lead here (DNS rebinding); with
// TLS a certificate does that. The second is CORS. A browser sends WebSockets and simple POSTs
// without a preflight, so the member itself refuses those of an unlisted origin, unlike Go etcd.
// Source: etcd server/embed/serve.go (accessController), as seen on the wire of 3.7.

import { EMPTY_BYTES } from '../../base/bytes.js';
import { Code } from '../../base/errors.js';
import type { Logger } from '../../base/log.js';
import type { ProcessView } from './debug-pages.js';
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
  /** undefined: all. */
  private readonly origins: ReadonlySet<string> | undefined;
  private readonly hosts: ReadonlySet<string> | undefined;

  constructor(
    { corsOrigins = [], hostWhitelist = [] }: HttpOptions,
    log: Logger,
    onRejected?: OnRejected,
  ) {
    this.onRejected = onRejected;
    this.log = log;
    this.origins = setOrAll(corsOrigins.map(withPort));
    this.hosts = setOrAll(hostWhitelist);
  }

  /** False: it was answered here. */
  letsIn(exchange: HttpExchange): boolean {
    const host = withoutPort(exchange.host);
    if (!exchange.peer.secure && this.hosts?.has(host) === false) {
      this.log.warn('rejecting HTTP request to prevent DNS rebinding attacks', { host });
      this.onRejected?.(exchange, UNLISTED_HOST);
      plainError(exchange, 421, `${unknownHost(host)}\n`);
      return false;
    }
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

  private allowedOrigin(origin: string): string | undefined {
    if (this.origins === undefined) return '*';
    const exact = withPort(origin);
    const anyPort = exact.replace(/:\d+$/, ':*');
    return this.origins.has(exact) || this.origins.has(anyPort) ? origin : undefined;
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

function setOrAll(list: readonly string[]): ReadonlySet<string> | undefined {
  return list.length === 0 || list.includes('*') ? undefined : new Set(list);
}

/** Browsers leave a standard port out, flags name it. */
function withPort(origin: string): string {
  const port = DEFAULT_PORTS[/^(https?):\/\/(\[[^\]]*\]|[^:/]+)$/.exec(origin)?.[1] ?? ''];
  return port === undefined ? origin : `${origin}:${port}`;
}

/** Brackets of an IPv6 address only go with the port, as in Go's SplitHostPort. */
function withoutPort(host: string): string {
  const match = /^(?:\[([^\]]*)\]|([^:]*)):[^:]*$/.exec(host);
  return match === null ? host : (match[1] ?? match[2] ?? '');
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
