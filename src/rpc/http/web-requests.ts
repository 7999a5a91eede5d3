// Requests of an HTTP/2 connection that are not gRPC: one is answered in a turn.
//
// Thousands of them fit into one piece of what a client sends, and an answer like `/metrics` takes
// milliseconds: everybody else has his turn in between. Who does not read his answers gets no more
// of them made, as over HTTP/1.

import type { Timers } from '../../host/host.js';
import type { AnswerGate, GateCall } from '../answer-gate.js';
import type { HttpExchange } from './http-exchange.js';

export interface WebRequestsPorts {
  readonly timers: Timers;
  /** Of the connection: what waits in the streams counts there. */
  readonly answers: AnswerGate;
  readonly handle: (exchange: HttpExchange) => void;
}

export class WebRequests implements GateCall {
  private readonly ports: WebRequestsPorts;
  /** In the order in which they came. While there are any, somebody will call `goOn`. */
  private readonly waiting = new Set<HttpExchange>();

  constructor(ports: WebRequestsPorts) {
    this.ports = ports;
  }

  add(exchange: HttpExchange): void {
    this.waiting.add(exchange);
    if (this.waiting.size === 1) this.arrange();
  }

  /** The connection is gone. */
  close(): void {
    this.waiting.clear();
    this.ports.answers.forget('now', this);
  }

  goOn(): void {
    const { answers, handle } = this.ports;
    for (const next of this.waiting) {
      if (!answers.hasRoom(undefined)) {
        answers.wait('now', this);
        return;
      }
      const isWanted = !next.isOver();
      if (isWanted) handle(next);
      this.waiting.delete(next);
      if (isWanted) break;
    }
    if (this.waiting.size > 0) this.arrange();
  }

  private arrange(): void {
    this.ports.timers.after(0, () => this.goOn());
  }
}
