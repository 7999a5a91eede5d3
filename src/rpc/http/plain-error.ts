// An error of plain HTTP as Go's http.Error writes it: scripts and other members compare the bytes.

import { utf8 } from '../../base/bytes.js';
import type { HttpExchange, HttpHeader } from './http-exchange.js';

export const TEXT_TYPE: HttpHeader = ['Content-Type', 'text/plain; charset=utf-8'];
export const NO_SNIFF: HttpHeader = ['X-Content-Type-Options', 'nosniff'];

export type Answerable = Pick<HttpExchange, 'respond'>;

/** `text` with its line end; `headers` beside those of every error. */
export function plainError(
  exchange: Answerable,
  status: number,
  text: string,
  headers: readonly HttpHeader[] = [],
): void {
  exchange.respond(status, [...headers, TEXT_TYPE, NO_SNIFF], utf8(text));
}
