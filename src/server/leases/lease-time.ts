// Everything about leases that is a matter of time, and so of who leads: the keeper revokes those
// that have ended, questions are answered here or by the leader. Both follow the lessor's role.

import { LEASE_ROUND_MS } from '../../base/limits.js';
import type { LeaseId, Index } from '../../base/units.js';
import { LeaseKeeper, type LeaseKeeperPorts } from './lease-keeper.js';
import { LeaseRequests, type LeaseRequestsPorts } from './lease-requests.js';

/** Shorter delays come from load. */
const STALL_US_MIN = 500_000;

export class LeaseTime {
  readonly requests: LeaseRequests;
  private readonly keeper: LeaseKeeper;
  private readonly lessor: LeaseKeeperPorts['lessor'];

  constructor(ports: LeaseKeeperPorts & LeaseRequestsPorts & { readonly tickMs: number }) {
    // The lessor is used this often, so the rest of a longer gap is time that the process did not run.
    const gapUs = Math.min(ports.tickMs, LEASE_ROUND_MS) * 1000;
    let usedUs = ports.nowUs();
    // A renewal, a tick or the keeper's timer can come first after a stall.
    const lessor: typeof ports.lessor = () => {
      const nowUs = ports.nowUs();
      const stallUs = nowUs - usedUs - gapUs;
      if (stallUs > STALL_US_MIN) ports.lessor().postpone(stallUs);
      usedUs = nowUs;
      return ports.lessor();
    };
    this.lessor = lessor;
    this.keeper = new LeaseKeeper({ ...ports, lessor });
    this.requests = new LeaseRequests({ ...ports, lessor });
  }

  start(): void {
    this.keeper.start();
  }

  /** Before this turn's proposals go to raft. */
  flush(): void {
    this.keeper.flush();
  }

  /** Nothing is revoked any more; those who ask are told by `requests`. */
  stop(): void {
    this.keeper.stop();
  }

  /** This member leads, and has applied all that was committed before. */
  promote(extraGraceUs?: number): void {
    this.keeper.promote(extraGraceUs);
    this.requests.onPromoted();
  }

  /** Somebody else leads now, or this member, or nobody. */
  onLeaderChanged(leads: boolean): void {
    if (!leads) {
      this.keeper.demote();
      this.requests.onDemoted();
    }
    this.requests.onLeaderChanged();
  }

  onApplied(index: Index): void {
    this.requests.onApplied(index);
  }

  onRevoked(id: LeaseId): void {
    this.requests.onRevoked(id);
  }

  tick(nowUs: number): void {
    this.lessor();
    this.requests.expire(nowUs);
  }
}
