// An open loop: requests come by the clock, however many are still without an answer, as from many
// clients that know nothing of each other. That is what overload is: a closed loop (generator.ts)
// slows down with its server.
//
// Each millisecond one part of the connections sends what has become due since its last turn,
// since a system call costs more than ten requests.

import { performance } from 'node:perf_hooks';
import { LoadConnection, type OpenTally, type RequestShape } from './connection.js';

/** Connections send in turns of so many milliseconds. */
const TURN_MS = 10;

export interface OpenShape {
  readonly connections: number;
  readonly perSecond: number;
  readonly request: RequestShape;
  readonly tally: OpenTally;
}

export class OpenLoad {
  private readonly connections: LoadConnection[] = [];
  private readonly timer: NodeJS.Timeout;
  private lastMs = performance.now();
  private owed = 0;
  private turn = 0;
  /** May be changed at any time. */
  perSecond: number;

  constructor(port: number, { connections, perSecond, request, tally }: OpenShape) {
    this.perSecond = perSecond;
    for (let i = 0; i < connections; i++) {
      this.connections.push(new LoadConnection(port, request, tally));
    }
    this.timer = setInterval(() => this.tick(), 1);
  }

  get open(): number {
    return this.connections.reduce((sum, one) => sum + one.open, 0);
  }

  sendOne(): void {
    this.connections[0]?.add(1, performance.now());
  }

  close(): void {
    clearInterval(this.timer);
    for (const one of this.connections) one.close();
  }

  private tick(): void {
    const nowMs = performance.now();
    this.owed += ((nowMs - this.lastMs) * this.perSecond) / 1000;
    this.lastMs = nowMs;
    const senders = Math.ceil(this.connections.length / TURN_MS);
    const each = Math.floor(this.owed / senders);
    if (each === 0) return;
    this.owed -= each * senders;
    for (let i = 0; i < senders; i++) {
      this.connections[this.turn++ % this.connections.length]?.add(each, nowMs);
    }
  }
}
