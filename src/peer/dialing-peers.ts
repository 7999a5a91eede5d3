// The members that have dialed this one, of any cluster. They expect a member at this address.

import type { HttpExchange } from '../rpc/http/http-exchange.js';
import { advertisedUrlsOf } from './peer-process.js';
import { placeOf } from './peer-url.js';

const URLS_MAX = 16;

export class DialingPeers {
  readonly urls = new Set<string>();

  onRequest(exchange: HttpExchange): void {
    for (const url of advertisedUrlsOf(exchange)) {
      if (this.urls.size < URLS_MAX && placeOf(url) !== undefined) this.urls.add(url);
    }
  }
}
