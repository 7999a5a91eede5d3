// Whether a browser's request comes from a page of the origin that it is sent to.
//
// A browser sends Origin with every POST and WebSocket, and Sec-Fetch-Site with most requests over
// HTTPS. A proxy may rewrite Host. A page of another origin can set neither X-Forwarded-Host nor
// X-Etcd-Console, because no response to a CORS preflight allows them.

import type { HttpExchange } from './http-exchange.js';

/** Also true for a client that is not a browser. */
export function isSameOrigin(exchange: HttpExchange): boolean {
  const site = exchange.header('sec-fetch-site');
  if (site !== undefined) return site === 'same-origin';
  const origin = exchange.header('origin');
  if (origin === undefined || exchange.header('x-etcd-console') !== undefined) return true;
  const host = origin.replace(/^https?:\/\//, '');
  return host === exchange.host || host === exchange.header('x-forwarded-host')?.split(',')[0];
}
