// Everything about leases that is a matter of time, and so of who leads: the keeper revokes those
// that have ended, questions are answered here or by the leader. Both follow the lessor's role.

import type { LeaseId, Index } from '../../base/units.js';
import type { TimerHandle } from '../../host/host.js';
import { LeaseKeeper, type LeaseKeeperPorts } from './lease-keeper.js';
import { LeaseRequests, type LeaseRequestsPorts } from './lease-requests.js';

/** The lessor is used this often, so the rest of a longer gap is time that the process did not run. */
const PULSE_US = 100_000;
const STALL_US_MIN = 600_000;

export class LeaseTime {
  readonly requests: LeaseRequests;
  private readonly keeper: LeaseKeeper;
  private readonly pulse: () => void;
  private timer: TimerHandle | undefined;

  constructor(ports: LeaseKeeperPorts & LeaseRequestsPorts) {
    let usedUs = ports.nowUs();
    // Either a renewal or the keeper's timer can come first after a stall.
    const lessor: typeof ports.lessor = () => {
      const nowUs = ports.nowUs();
      if (nowUs - usedUs > STALL_US_MIN) ports.lessor().postpone(nowUs - usedUs - PULSE_US);
      usedUs = nowUs;
      return ports.lessor();
    };
    this.pulse = () => {
      this.timer?.cancel();
      if (lessor().isPrimary) this.timer = ports.host.timers.after(PULSE_US / 1000, this.pulse);
    };
    this.keeper = new LeaseKeeper({ ...ports, lessor });
    this.requests = new LeaseRequests({ ...ports, lessor });
  }

  start(): void {
    this.keeper.start();
    this.pulse();
  }

  /** Before this turn's proposals go to raft. */
  flush(): void {
    this.keeper.flush();
  }

  /** Nothing is revoked any more; those who ask are told by `requests`. */
  stop(): void {
    this.keeper.stop();
    this.timer?.cancel();
  }

  /** This member leads, and has applied all that was committed before. */
  promote(extraGraceUs?: number): void {
    this.keeper.promote(extraGraceUs);
    this.pulse();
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

  expire(nowUs: number): void {
    this.requests.expire(nowUs);
  }
}
