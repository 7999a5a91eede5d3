// Everything about leases that is a matter of time, and so of who leads: the keeper revokes those
// that have ended, questions are answered here or by the leader. Both follow the lessor's role.

import type { LeaseId, Index } from '../../base/units.js';
import { LeaseKeeper, type LeaseKeeperPorts } from './lease-keeper.js';
import { LeaseRequests, type LeaseRequestsPorts } from './lease-requests.js';

export class LeaseTime {
  readonly requests: LeaseRequests;
  private readonly keeper: LeaseKeeper;

  constructor(ports: LeaseKeeperPorts & LeaseRequestsPorts) {
    this.keeper = new LeaseKeeper(ports);
    this.requests = new LeaseRequests(ports);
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
}
