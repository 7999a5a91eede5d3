// Tells the requests of browsers from those of other HTTP clients, by what a page cannot hide.
//
// A browser sends Origin with every request except a same-origin GET or HEAD. With those, a page can
// replace User-Agent in Firefox and Safari, but it cannot remove Accept-Language or Connection, nor
// add a Sec-Fetch header. Source: the Fetch standard, "forbidden request-header".

import type { HttpExchange } from './http-exchange.js';
import { wantsWebSocket } from './websocket-connection.js';

/** PowerShell, WinHTTP and monitoring services also begin with `Mozilla/`. */
const BROWSER_AGENT = /^Mozilla\/(?!.*(PowerShell|compatible;))/;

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
export function isFromSecureContext(exchange: HttpExchange): boolean {
  const origin = exchange.header('origin');
  if (origin !== undefined) return origin.startsWith('https:');
  return exchange.header('sec-fetch-site') !== undefined;
}
