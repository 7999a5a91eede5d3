// A token bucket. The rate is passed with each call, so that a changed limit applies at once.
// A rate of 0 means unlimited.

import type { Clock } from '../../host/host.js';

/** A burst may wait for tokens for this long after it has emptied the bucket. Beyond it, the excess is sustained. */
const BURST_MS_MAX = 30_000;
/** The credit shrinks over the last part of that time. Repaying it at once would reject every request for a while. */
const REPAYMENT_MS = 20_000;
/** Requests that wait for a token. More would lengthen the garbage collections, which delay other tenants. */
const WAITING_MAX = 250;

export class RateLimit {
  private readonly clock: Clock;
  private readonly capacityOf: (perSecond: number) => number;
  private tokens = Number.POSITIVE_INFINITY;
  private refilledUs = 0;
  /** The rate since `refilledUs`. */
  private perSecond = 0;
  /** When the first request found no token, since the bucket was last full. */
  private burstSinceUs: number | undefined;

  /** By default the bucket holds one second of requests. */
  constructor(clock: Clock, capacityOf = (perSecond: number): number => perSecond) {
    this.capacityOf = capacityOf;
    this.clock = clock;
  }

  /** Takes a token if there is one. */
  private tryTake(perSecond: number): boolean {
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

  /** Like `borrow`, but only for a burst. Returns undefined, and takes nothing, beyond its bounds. */
  borrowWithin(perSecond: number, waitMsMax: number): number | undefined {
    if (this.tryTake(perSecond)) return 0;
    this.burstSinceUs ??= this.refilledUs;
    const leftMs = BURST_MS_MAX - (this.refilledUs - this.burstSinceUs) / 1000;
    const creditMax = Math.min(WAITING_MAX, (perSecond * waitMsMax) / 1000);
    const credit = creditMax * Math.min(1, leftMs / REPAYMENT_MS);
    return 1 - this.tokens > credit ? undefined : this.borrow(perSecond);
  }

  private refill(perSecond: number): void {
    const nowUs = this.clock.monotonicUs();
    const earned = ((nowUs - this.refilledUs) * Math.max(this.perSecond, perSecond)) / 1e6;
    const capacity = this.capacityOf(perSecond);
    this.tokens = Math.min(capacity, this.tokens + earned);
    if (this.tokens === capacity) this.burstSinceUs = undefined;
    this.perSecond = perSecond;
    this.refilledUs = nowUs;
  }
}
