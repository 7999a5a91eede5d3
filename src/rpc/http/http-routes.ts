// Which handler answers a path of plain HTTP: a port's table, filled with one line an endpoint.
//
// A path is looked for as it is, then by its longest beginning. What finds nothing, is written in a
// roundabout way (`//version`, `/v3` for `/v3/`) or has the wrong method is answered here, in the
// words of Go's net/http: scripts and probes compare them.

import { EMPTY_BYTES, fromLatin1 } from '../../base/bytes.js';
import { cleanPath, decodeParts } from '../../wire/http-target.js';
import type { HttpExchange, HttpHeader } from './http-exchange.js';
import { plainError } from './plain-error.js';

export type HttpHandler = (exchange: HttpExchange) => void;

const HTML_TYPE: HttpHeader = ['Content-Type', 'text/html; charset=utf-8'];
const ESCAPED: Readonly<Record<string, string>> = {
  '&': '&amp;',
  '<': '&lt;',
  '>': '&gt;',
  '"': '&#34;',
  "'": '&#39;',
};

export class HttpRoutes {
  private readonly exact = new Map<string, HttpHandler>();
  /** Longest first. */
  private readonly beginnings: { readonly prefix: string; readonly handle: HttpHandler }[] = [];

  /** One path, to be asked with GET only. */
  get(path: string, handle: HttpHandler): void {
    this.any(path, (exchange) => {
      if (exchange.method === 'GET') handle(exchange);
      else plainError(exchange, 405, 'Method Not Allowed\n', [['Allow', 'GET']]);
    });
  }

  /** One path, whatever the method. */
  any(path: string, handle: HttpHandler): void {
    this.exact.set(path, handle);
  }

  /** Every path that begins with `prefix`, which ends with a slash. */
  below(prefix: string, handle: HttpHandler): void {
    this.beginnings.push({ prefix, handle });
    this.beginnings.sort((a, b) => b.prefix.length - a.prefix.length);
  }

  /** Every path that is known; one that ends with a slash stands for all below it. */
  paths(): readonly string[] {
    return [...this.exact.keys(), ...this.beginnings.map(({ prefix }) => prefix)];
  }

  answer(exchange: HttpExchange): void {
    if (!this.answerKnown(exchange)) plainError(exchange, 404, '404 page not found\n');
  }

  /** False: there is no such path, and nothing was answered. */
  answerKnown(exchange: HttpExchange): boolean {
    const { encodedPath, method } = exchange;
    if (encodedPath === '*') {
      exchange.respond(400, [['Connection', 'close']], EMPTY_BYTES);
      return true;
    }
    const straight = this.straighten(encodedPath);
    // Who wants to be connected names a host, not a path.
    if (straight !== encodedPath && method !== 'CONNECT') {
      redirect(exchange, straight);
      return true;
    }
    const path = decodeParts(encodedPath);
    const handle =
      this.exact.get(path) ?? this.beginnings.find(({ prefix }) => path.startsWith(prefix))?.handle;
    handle?.(exchange);
    return handle !== undefined;
  }

  /** The path without detours, and with the slash at its end where only that is known. */
  private straighten(path: string): string {
    if (path === '') return '/';
    const straight = /\/(\/|\.\.?(\/|$))/.test(path) ? withoutDetours(path) : path;
    const isKnown = this.exact.has(straight) || straight.endsWith('/');
    const isBeginning = this.beginnings.some(({ prefix }) => prefix === `${straight}/`);
    return !isKnown && isBeginning ? `${straight}/` : straight;
  }
}

function withoutDetours(path: string): string {
  const clean = cleanPath(path);
  return clean !== '/' && path.endsWith('/') ? `${clean}/` : clean;
}

/** What Go writes as a code wherever a path is made, and in any header. */
const ODD_IN_PATH = /[^\w\-.~$&+,/:;=@%]/g;
const ODD_IN_HEADER = /[\x80-\xff]/g;

function codeOf(character: string): string {
  return `%${character.charCodeAt(0).toString(16).padStart(2, '0').toUpperCase()}`;
}

function redirect(exchange: HttpExchange, straight: string): void {
  const query = exchange.query.replace(ODD_IN_HEADER, (odd) => codeOf(odd).toLowerCase());
  const path = straight.replace(ODD_IN_PATH, codeOf);
  const location = query === '' ? path : `${path}?${query}`;
  const shown = location.replace(/[&<>"']/g, (character) => ESCAPED[character]);
  const headers: HttpHeader[] = [['Location', location]];
  const isRead = exchange.method === 'GET' || exchange.method === 'HEAD';
  if (isRead) headers.push(HTML_TYPE);
  const body = isRead ? `<a href="${shown}">Temporary Redirect</a>.\n\n` : '';
  exchange.respond(307, headers, fromLatin1(body));
}
