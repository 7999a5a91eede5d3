// How long one turn of the event loop may take in what sockets have received.
//
// One poll of libuv hands out every socket that is readable, and timers run only after the last of
// them: a thousand clients that speak at once would hold up heartbeats and lease renewals for as
// long as their requests take. So after READING_MS what arrives is kept, its socket paused, and
// handed out in the next turns, with timers in between. Where 100,000 watchers are created in a
// burst, the longest turn takes 55-76 ms of CPU instead of 102-156 (bench/suites/watch idle).
//
// libuv accepts one connection per loop iteration, so under load the last of 100 new clients would
// wait for 100 long iterations. Reading therefore pauses while connections arrive back to back, for
// at most ACCEPTING_MS at a time.
//
// What always holds
// - First come, first served: while anybody waits, nobody overtakes.
// - A socket has at most one piece here, so memory does not grow with what clients send.

import { performance } from 'node:perf_hooks';
import { setImmediate } from './real-timers.js';
import { READING_MS } from '../../base/limits.js';

/** How long a listener's sockets stay unread while it accepts a backlog of connections. */
export const ACCEPTING_MS = 32;

export interface Reader {
  /** Its turn has come. */
  readOn(): void;
}

export class ReadingTurns {
  private readonly endOfTurn: (run: () => void) => void;
  private waiting: Reader[] = [];
  private at = 0;
  private isUnderWay = false;
  private endMs = 0;
  /** A connection was accepted since `goOn` last ran. */
  private hasAccepted = false;
  private acceptEndMs = 0;

  /** An immediate of its own would cost more than the host's, which nearly every read needs anyway. */
  constructor(endOfTurn: (run: () => void) => void = setImmediate) {
    this.endOfTurn = endOfTurn;
  }

  accepted(): void {
    this.hasAccepted = true;
    this.acceptEndMs ||= performance.now() + ACCEPTING_MS;
    if (!this.isUnderWay) this.begin(0);
    this.endMs = 0;
  }

  /** HOT: bench/load. False: keep what was read and `wait`. */
  mayRead(): boolean {
    if (this.waiting.length > 0) return false;
    const nowMs = performance.now();
    if (this.isUnderWay) return nowMs < this.endMs;
    this.begin(nowMs);
    return true;
  }

  wait(reader: Reader): void {
    this.waiting.push(reader);
    if (!this.isUnderWay) this.begin(0);
  }

  private begin(nowMs: number): void {
    this.isUnderWay = true;
    this.endMs = nowMs + READING_MS;
    this.endOfTurn(this.turnIsOver);
  }

  /** An immediate of an immediate: timers and a poll come first. */
  private readonly turnIsOver = (): void => {
    if (this.waiting.length > 0 || this.hasAccepted) setImmediate(this.goOn);
    else this.isUnderWay = false;
  };

  private readonly goOn = (): void => {
    const nowMs = performance.now();
    const isAccepting = this.hasAccepted && nowMs < this.acceptEndMs;
    this.hasAccepted = false;
    if (isAccepting) {
      setImmediate(this.goOn);
      return;
    }
    this.acceptEndMs = 0;
    const endMs = nowMs + READING_MS;
    while (this.at < this.waiting.length) {
      this.waiting[this.at++]?.readOn();
      if (performance.now() >= endMs) break;
    }
    this.waiting = this.waiting.slice(this.at);
    this.at = 0;
    this.turnIsOver();
  };
}
