// Recognizes the requests of browsers by what a page cannot hide, and the host names under which
// they may come from another web site.
//
// A browser sends Origin with every request except a same-origin GET or HEAD. With those, a page can
// replace User-Agent in Firefox and Safari, but it cannot remove Accept-Language or Connection, nor
// add a Sec-Fetch header. Source: the Fetch standard, "forbidden request-header".

import type { HttpExchange } from './http-exchange.js';
import { wantsWebSocket } from './websocket-connection.js';

/** PowerShell, WinHTTP and monitoring services also begin with `Mozilla/`. */
const BROWSER_AGENT = /^Mozilla\/(?!.*(PowerShell|compatible;))/;
/** No DNS server decides where these lead: localhost, and IPv4 and IPv6 addresses. */
const FIXED_HOST = /(^|\.)localhost$|^[\d.]+$|:/;

/** Whether a browser uses a name that any web site could have pointed at this server (DNS rebinding). */
export function mayBeRebound(exchange: HttpExchange, ownHosts: readonly string[]): boolean {
  if (exchange.peer.secure || !isBrowser(exchange) || isFromSecureContext(exchange)) return false;
  const host = withoutPort(exchange.host).toLowerCase();
  return !FIXED_HOST.test(host) && !ownHosts.includes(host);
}

export function isBrowser(exchange: HttpExchange): boolean {
  const has = (name: string): boolean => exchange.header(name) !== undefined;
  if (BROWSER_AGENT.test(exchange.header('user-agent') ?? '')) return true;
  // WebSocket libraries send Origin too, and a page cannot change the headers of a WebSocket.
  if (has('origin')) return !wantsWebSocket(exchange);
  // The fetch of Node.js sends Sec-Fetch-Mode alone, and that of Deno sends no Connection.
  const isNode = has('sec-fetch-mode') && !has('sec-fetch-site');
  return has('accept-language') && has('connection') && !isNode;
}

/** Whether a browser has used HTTPS or localhost, possibly to a proxy that ends TLS. */
function isFromSecureContext(exchange: HttpExchange): boolean {
  const origin = exchange.header('origin');
  if (origin !== undefined) return origin.startsWith('https:');
  return exchange.header('sec-fetch-site') !== undefined;
}

/** Brackets of an IPv6 address only go with the port, as in Go's SplitHostPort. */
export function withoutPort(host: string): string {
  const match = /^(?:\[([^\]]*)\]|([^:]*)):[^:]*$/.exec(host);
  return match === null ? host : (match[1] ?? match[2] ?? '');
}
