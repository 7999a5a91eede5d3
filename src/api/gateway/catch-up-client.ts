// The client of /v3/watch/catchup: a watch whose response ends once it has reached the current
// revision. It passes through proxies that buffer responses and do not forward WebSockets.
//
// The Watch service responds to a progress request only when its watchers are synced.

import { utf8 } from '../../base/bytes.js';
import type { Timers } from '../../host/host.js';
import type { HttpExchange } from '../../rpc/http/http-exchange.js';
import type { GatewayClientEvents } from './client.js';
import { PlainClient } from './plain-client.js';

/** A catch-up watch checks its progress this often, and ends after 10 s at the latest. */
const WATCH_CATCH_UP_POLL_MS = 50;
const WATCH_CATCH_UP_POLLS_MAX = 200;

const PROGRESS_REQUEST = utf8('{"progress_request":{}}');
/** Keys and values are base64, so they cannot match. */
const LAST_RESPONSE = /"watch_id":"-1"|"canceled":true/;

export class CatchUpClient extends PlainClient {
  private readonly timers: Timers;
  private readonly isOver: () => boolean;
  private isCaughtUp = false;
  private isInMessage = false;

  constructor(exchange: HttpExchange, timers: Timers) {
    super(exchange, true);
    this.timers = timers;
    this.isOver = () => exchange.isOver();
  }

  override receive(events: GatewayClientEvents): void {
    let hasBody = false;
    super.receive({
      onBody: (bytes) => {
        hasBody ||= bytes.length > 0;
        events.onBody(bytes);
      },
      onBodyEnd: () => (hasBody ? this.poll(events, WATCH_CATCH_UP_POLLS_MAX) : events.onBodyEnd()),
      onDrain: () => events.onDrain(),
      onGone: () => events.onGone(),
    });
  }

  override write(text: string, isLast: boolean): boolean {
    if (!this.isInMessage) this.isCaughtUp ||= LAST_RESPONSE.test(text);
    this.isInMessage = !isLast;
    return super.write(text, isLast);
  }

  private poll(events: GatewayClientEvents, pollsLeft: number): void {
    if (this.isOver()) return;
    const isDone = this.isCaughtUp || pollsLeft <= 0;
    if (isDone && !this.isInMessage) {
      events.onGone();
      this.end();
      return;
    }
    if (!isDone) events.onBody(PROGRESS_REQUEST);
    this.timers.after(WATCH_CATCH_UP_POLL_MS, () => this.poll(events, pollsLeft - 1));
  }
}
