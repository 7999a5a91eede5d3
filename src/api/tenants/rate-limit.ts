// A token bucket. The rate is passed with each call, so that a changed limit applies at once.
// A rate of 0 means unlimited.

import type { Clock } from '../../host/host.js';

export class RateLimit {
  private readonly clock: Clock;
  private readonly capacityOf: (perSecond: number) => number;
  private tokens = Number.POSITIVE_INFINITY;
  private refilledUs = 0;
  /** The rate since `refilledUs`. */
  private perSecond = 0;

  /** By default the bucket holds one second of requests. */
  constructor(clock: Clock, capacityOf = (perSecond: number): number => perSecond) {
    this.capacityOf = capacityOf;
    this.clock = clock;
  }

  /** Takes a token if there is one. */
  tryTake(perSecond: number): boolean {
    if (perSecond === 0) return true;
    this.refill(perSecond);
    if (this.tokens < 1) return false;
    this.tokens--;
    return true;
  }

  /** Takes a token on credit, and returns the milliseconds until it is due. */
  borrow(perSecond: number): number {
    if (this.tryTake(perSecond)) return 0;
    this.tokens--;
    return Math.ceil((-this.tokens * 1000) / perSecond);
  }

  private refill(perSecond: number): void {
    const nowUs = this.clock.monotonicUs();
    const earned = ((nowUs - this.refilledUs) * Math.max(this.perSecond, perSecond)) / 1e6;
    this.tokens = Math.min(this.capacityOf(perSecond), this.tokens + earned);
    this.perSecond = perSecond;
    this.refilledUs = nowUs;
  }
}
