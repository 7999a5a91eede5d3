// What the parts of fast failover (--fast-failover) share.

import type { Host } from '../../host/host.js';
import type { Candidacy } from '../../peer/link-report.js';
import type { PeerTransport } from '../../peer/ports.js';
import type { Raft } from '../../raft/raft.js';
import type { FailoverActions } from '../metrics/failover-actions.js';

export interface FailoverContext {
  readonly host: Pick<Host, 'clock' | 'timers' | 'random'>;
  readonly raft: Raft;
  readonly transport: PeerTransport;
  readonly actions: FailoverActions;
  readonly heartbeatMs: number;
  readonly electionTicks: number;
  readonly avoidsLeadership: boolean;
  /** Whether this member fails its readiness checks because of its disk. */
  readonly isUnready: () => boolean;
  readonly scheduleTurn: () => void;
}

export function electionTimeoutUs({ electionTicks, heartbeatMs }: FailoverContext): number {
  return electionTicks * heartbeatMs * 1000;
}

export function ownCandidacy(context: FailoverContext): Candidacy {
  const { avoidsLeadership, electionTicks, heartbeatMs } = context;
  return { avoidsLeadership, electionTimeoutMs: electionTicks * heartbeatMs };
}

/** How many other voters a voter needs for a quorum. */
export function peersForQuorum(raft: Raft): number {
  return Math.floor(raft.configuration.incoming.length / 2);
}

export function otherVoters(raft: Raft): bigint[] {
  return raft.configuration.incoming.filter((id) => id !== raft.id);
}
