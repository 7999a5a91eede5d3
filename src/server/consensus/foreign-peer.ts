// Reports a candidate of another history that keeps asking this member for its vote.
//
// It is unknown which of the two is right, so this member continues. The metric lets
// `etcdctl doctor` see the other one, which is not in the member list.

import type { Logger } from '../../base/log.js';
import { hex, type MemberId } from '../../base/units.js';
import type { TimerHandle, Timers } from '../../host/host.js';
import type { MemberMetrics } from '../metrics/metrics.js';

/** Election timeouts without a vote request after which a foreign peer counts as gone. */
const FOREIGN_PEER_ELECTIONS = 5;

export interface ForeignPeerPorts {
  readonly timers: Timers;
  readonly log: Logger;
  readonly gauge: MemberMetrics['server']['foreignPeer'];
  readonly electionTimeoutMs: number;
}

export class ForeignPeer {
  private readonly ports: ForeignPeerPorts;
  private expiry: TimerHandle | undefined;

  constructor(ports: ForeignPeerPorts) {
    this.ports = ports;
  }

  onContact(id: MemberId): void {
    const { timers, log, gauge, electionTimeoutMs } = this.ports;
    if (this.expiry === undefined) {
      log.warn(
        'a member of another history with this cluster ID requests votes; if this member was started on an empty data directory, stop it, and otherwise stop that member',
        { 'remote-peer-id': hex(id) },
      );
    }
    this.stop();
    gauge.of(hex(id)).value = 1;
    this.expiry = timers.after(FOREIGN_PEER_ELECTIONS * electionTimeoutMs, () => this.stop());
  }

  stop(): void {
    this.expiry?.cancel();
    this.expiry = undefined;
    this.ports.gauge.clear();
  }
}
