// Ends the sessions of a client whose TTL has passed while the event loop was blocked. A call checks
// this before it reads its signal, which may be derived from that of a session.

import type { Clock } from '../../host/host.js';

export interface Expiring {
  /** Never decreases. */
  readonly safeUntilUs: number;
  checkExpiry(): void;
}

export class Expiries {
  private readonly clock: Clock;
  private readonly leases = new Set<Expiring>();
  /** No lease expires earlier, so most checks visit none. */
  private earliestUs = Number.POSITIVE_INFINITY;

  constructor(clock: Clock) {
    this.clock = clock;
  }

  add(lease: Expiring): void {
    this.leases.add(lease);
    this.earliestUs = Math.min(this.earliestUs, lease.safeUntilUs);
  }

  delete(lease: Expiring): void {
    this.leases.delete(lease);
  }

  check(): void {
    if (this.clock.monotonicUs() < this.earliestUs) return;
    this.earliestUs = Number.POSITIVE_INFINITY;
    for (const lease of this.leases) lease.checkExpiry();
    for (const lease of this.leases) this.add(lease);
  }
}
