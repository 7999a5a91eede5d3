// The first election after a start need not wait for an election timeout.
//
// The only voter campaigns as soon as its log is applied. That is also who stays when the leader of
// two has removed itself: with its vote it writes down that this is committed, without which it
// would wait for the other one for ever after a crash. Where several start together (a new
// cluster, or all of them after a power failure), the one with the lowest id does, once it is
// connected to a majority and nobody leads; the others wait as usual, and follow on if it fails. A
// member that comes back to a cluster with a leader hears of it before its time has come. With
// pre-votes only: without them a mistaken candidate would unseat the leader. etcd shortens the
// first timeout to between 0.2 and 1.1 s instead (--initial-election-tick-advance).

import { FIRST_ELECTION_LOOK_MS, FIRST_ELECTION_MS } from '../../base/limits.js';
import type { MemberId } from '../../base/units.js';
import type { Clock, TimerHandle, Timers } from '../../host/host.js';
import type { Raft } from '../../raft/raft.js';
import type { ConfState } from '../../wire/gen/raftpb.js';
import type { MemberOptions } from '../../config/member-options.js';

export interface FirstElectionPorts {
  readonly host: { readonly clock: Clock; readonly timers: Timers };
  readonly options: MemberOptions;
  readonly raft: Raft;
  /** Since when a member answers; undefined: it does not. */
  readonly activeSinceUs: (id: MemberId) => number | undefined;
  readonly scheduleTurn: () => void;
}

const NOBODY: MemberId = 0n;
/** Heartbeats of a leader that we would have heard. */
const QUIET_HEARTBEATS = 3;

export class FirstElection {
  private readonly ports: FirstElectionPorts;
  private timer: TimerHandle | undefined;
  private isStopped = false;

  constructor(ports: FirstElectionPorts) {
    this.ports = ports;
  }

  start(): void {
    const { options, host } = this.ports;
    this.campaignIfAlone();
    if (!options.preVote || !options.initialElectionTickAdvance) return;
    this.look(host.clock.monotonicUs() + FIRST_ELECTION_MS * 1000);
  }

  stop(): void {
    this.isStopped = true;
    this.timer?.cancel();
  }

  /** The last entry of the log may be what it waited for. */
  onApplied(): void {
    this.campaignIfAlone();
  }

  private campaignIfAlone(): void {
    const { raft } = this.ports;
    if (!this.isFollowing() || !isOnlyVoter(raft.confState(), raft.id)) return;
    // A change in there may make this member one of several.
    if (raft.appliedIndex < raft.committedIndex) return;
    // At the end of the turn: what was applied in it has been answered.
    this.ports.host.timers.endOfTurn(() => this.campaign());
  }

  private look(untilUs: number): void {
    const { clock, timers } = this.ports.host;
    this.timer = timers.after(FIRST_ELECTION_LOOK_MS, () => {
      const nowUs = clock.monotonicUs();
      if (!this.isFollowing() || this.ports.raft.lead !== NOBODY || nowUs > untilUs) return;
      const connected = this.connectedVoters(nowUs);
      const isMajority = 2 * connected.length > this.ports.raft.confState().voters.length;
      if (!isMajority) this.look(untilUs);
      else if (connected.every((id) => id >= this.ports.raft.id)) this.campaign();
    });
  }

  /** With ourselves; none if we are no voter. */
  private connectedVoters(nowUs: number): readonly MemberId[] {
    const { raft, options, activeSinceUs } = this.ports;
    const { voters } = raft.confState();
    // In the first term nobody can lead yet.
    const quietMs = raft.term <= 1 ? 0 : QUIET_HEARTBEATS * options.heartbeatIntervalMs;
    if (!voters.includes(raft.id)) return [];
    return voters.filter((id) => {
      const sinceUs = id === raft.id ? 0 : activeSinceUs(id);
      return sinceUs !== undefined && nowUs - sinceUs >= quietMs * 1000;
    });
  }

  private isFollowing(): boolean {
    return !this.isStopped && this.ports.raft.role === 'StateFollower';
  }

  private campaign(): void {
    if (!this.isFollowing()) return;
    this.ports.raft.campaign();
    this.ports.scheduleTurn();
  }
}

/** Whether this member is the only voter, and no change of that is under way. */
function isOnlyVoter(configuration: ConfState, localId: MemberId): boolean {
  const { voters, votersOutgoing } = configuration;
  return voters.length === 1 && voters[0] === localId && votersOutgoing.length === 0;
}
