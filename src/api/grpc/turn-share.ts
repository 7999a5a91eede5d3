// Shares each turn of the event loop among streams whose requests are so small that what one has
// sent could fill it: 64 KiB hold 13,000 empty ones. A stream's first request of a turn is always
// heard; the others of all streams together are limited. Who is over the limit is heard in a later
// turn, first come, first served; its call must pause until then.

import type { Timers } from '../../host/host.js';

export interface SharingStream {
  /** Turn of the first request that was heard last; 0 in the beginning. Only TurnShare uses it. */
  heardTurn: number;
  /** It may go on; called once for each false `mayHear`. */
  hearOn(): void;
}

export class TurnShare {
  private readonly timers: Pick<Timers, 'after'>;
  private readonly requestsPerTurn: number;
  private requestsLeft: number;
  private turn = 1;
  private isTurnOpen = false;
  private waiting: SharingStream[] = [];

  constructor(timers: Pick<Timers, 'after'>, requestsPerTurn: number) {
    this.timers = timers;
    this.requestsPerTurn = requestsPerTurn;
    this.requestsLeft = requestsPerTurn;
  }

  /** Counts a request that was heard. False: enough for this turn; the stream is told to go on. */
  mayHear(stream: SharingStream): boolean {
    if (!this.isTurnOpen) {
      this.isTurnOpen = true;
      this.timers.after(0, () => this.nextTurn());
    }
    if (stream.heardTurn !== this.turn) {
      stream.heardTurn = this.turn;
      return true;
    }
    this.requestsLeft--;
    if (this.requestsLeft > 0) return true;
    this.waiting.push(stream);
    return false;
  }

  private nextTurn(): void {
    this.turn++;
    this.isTurnOpen = false;
    this.requestsLeft = this.requestsPerTurn;
    const { waiting } = this;
    this.waiting = [];
    for (const stream of waiting) {
      if (this.requestsLeft > 0) stream.hearOn();
      else this.waiting.push(stream);
    }
  }
}
