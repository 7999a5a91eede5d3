// Who leads, as this member sees it: what it knows from raft, whether it may be sure of it, and
// what it can say about a proposed request that was not applied in its time.
// Source: etcd server/etcdserver/server.go (ensureLeadership), v3_server.go (parseProposeCtxErr),
// cluster_util.go (isConnectedToQuorumSince).

import { type EtcdError, Errors } from '../../base/errors.js';
import type { Logger } from '../../base/log.js';
import { durationText } from '../../base/quantities.js';
import { hex, type MemberId, type Term } from '../../base/units.js';
import type { ServerMetrics } from '../metrics/metrics.js';
import type { ReadAnswer } from '../requests/read.js';

const NOBODY: MemberId = 0n;
/** Heartbeats without a tick after which a leader is not sure of itself any more. */
const QUIET_HEARTBEATS_MAX = 3;
/** Those after which the next one is late (etcd: the same). */
const LATE_HEARTBEATS = 2;

export interface LeaderViewPorts {
  readonly localId: MemberId;
  readonly log: Logger;
  readonly metrics: Pick<ServerMetrics, 'leaderChanges' | 'lateHeartbeats'>;
  readonly nowUs: () => number;
  readonly heartbeatMs: number;
  readonly electionTimeoutMs: number;
  readonly preVote: boolean;
  /** Whether a quorum has just seen the leader's process exit. */
  readonly hasLeaderExited: () => boolean;
  /** A linearizable read: behind it this member knows who leads. */
  readonly read: (answer: ReadAnswer) => void;
  /** Learners too, and this member. */
  readonly memberIds: () => readonly MemberId[];
  readonly activeSinceUs: (id: MemberId) => number | undefined;
}

export class LeaderView {
  /** 0n while nobody is known to lead. */
  lead: MemberId = NOBODY;
  private readonly ports: LeaderViewPorts;
  private tickedAtUs = Number.NEGATIVE_INFINITY;
  /** When this member became the leader, the last time. */
  private electedAtUs = Number.NEGATIVE_INFINITY;
  /** After a pause, the time by which Raft's quorum check has noticed a new leader. */
  private doubtfulUntilUs = Number.NEGATIVE_INFINITY;
  private leadTerm: Term = 0;
  private electingUntilUs = Number.NEGATIVE_INFINITY;

  constructor(ports: LeaderViewPorts) {
    this.ports = ports;
  }

  isLocal(): boolean {
    return this.lead === this.ports.localId;
  }

  /**
   * Whether to tell clients that there is no leader. An election that is expected to succeed gets one
   * election timeout, for which Go etcd still believes in a leader that has exited.
   */
  isLeaderless(): boolean {
    return this.lead === NOBODY && this.ports.nowUs() >= this.electingUntilUs;
  }

  onLead(lead: MemberId, term: Term): void {
    const { log, localId } = this.ports;
    log.info(leaderWords({ localId, before: this.lead, lead, term }), { logger: 'raft' });
    this.lead = lead;
    if (lead !== NOBODY) this.ports.metrics.leaderChanges.value += 1;
    else this.onLeaderLost(term);
    if (this.isLocal()) this.electedAtUs = this.ports.nowUs();
    this.leadTerm = term;
  }

  private onLeaderLost(term: Term): void {
    const { preVote, hasLeaderExited, nowUs, electionTimeoutMs } = this.ports;
    // With pre-votes, only a quorum or a leadership transfer starts a new term.
    if (hasLeaderExited() || (preVote && term > this.leadTerm))
      this.electingUntilUs = nowUs() + electionTimeoutMs * 1000;
  }

  /** Raft's clock has gone on: a leader sends its heartbeats. */
  onTick(nowUs: number): void {
    const { tickedAtUs } = this;
    const quietMs = (nowUs - tickedAtUs) / 1000;
    const hasLed = this.isLocal() && this.electedAtUs <= tickedAtUs;
    this.tickedAtUs = nowUs;
    const { electionTimeoutMs, heartbeatMs, memberIds } = this.ports;
    if (hasLed && quietMs > electionTimeoutMs - heartbeatMs && memberIds().length > 1) {
      this.doubtfulUntilUs = nowUs + 2 * electionTimeoutMs * 1000;
    }
    if (hasLed && quietMs > LATE_HEARTBEATS * this.ports.heartbeatMs) this.tellOfLate(quietMs);
  }

  private tellOfLate(quietMs: number): void {
    const { localId, memberIds, heartbeatMs, metrics, log } = this.ports;
    const others = memberIds().filter((id) => id !== localId);
    if (others.length === 0) return;
    metrics.lateHeartbeats.value += others.length;
    log.warn(
      'leader failed to send out heartbeat on time; took too long, leader is overloaded likely from slow disk',
      {
        to: others.map(hex),
        'heartbeat-interval': `${heartbeatMs}ms`,
        'expected-duration': `${LATE_HEARTBEATS * heartbeatMs}ms`,
        'exceeded-duration': durationText((quietMs - LATE_HEARTBEATS * heartbeatMs) * 1000),
      },
    );
  }

  /**
   * Whether this member leads. One that has not ticked for a while may have been replaced without
   * having noticed: it asks the others.
   */
  confirm(done: (leads: boolean) => void): void {
    const { nowUs, heartbeatMs, read } = this.ports;
    const timeUs = nowUs();
    const isTicking = timeUs - this.tickedAtUs < QUIET_HEARTBEATS_MAX * heartbeatMs * 1000;
    if (isTicking && timeUs >= this.doubtfulUntilUs) done(this.isLocal());
    else read((refusal) => done(refusal === undefined && this.isLocal()));
  }

  /** The refusal of a request that came at `sinceUs`; it may still be applied later. */
  timeoutError(sinceUs: number): EtcdError {
    const { electedAtUs } = this;
    const doubtfulUs = 2 * this.ports.electionTimeoutMs * 1000;
    if (sinceUs > electedAtUs - doubtfulUs && sinceUs < electedAtUs) {
      return Errors.timeoutDueToLeaderFail;
    }
    return this.isConnectedSince(sinceUs) ? Errors.timeout : Errors.timeoutDueToConnectionLost;
  }

  /** The leader with a quorum, the others with the leader. */
  private isConnectedSince(sinceUs: number): boolean {
    const { localId, memberIds, activeSinceUs } = this.ports;
    const isConnected = (id: MemberId): boolean =>
      id === localId || (activeSinceUs(id) ?? Number.POSITIVE_INFINITY) < sinceUs;
    if (this.lead === NOBODY) return true;
    if (!this.isLocal()) return isConnected(this.lead);
    const ids = memberIds();
    return ids.filter(isConnected).length > ids.length / 2;
  }
}

interface LeaderChange {
  readonly localId: MemberId;
  readonly before: MemberId;
  readonly lead: MemberId;
  readonly term: Term;
}

/** What alerts look for. */
function leaderWords({ localId, before, lead, term }: LeaderChange): string {
  const node = `raft.node: ${hex(localId)}`;
  if (lead === NOBODY) return `${node} lost leader ${hex(before)} at term ${term}`;
  if (before === NOBODY) return `${node} elected leader ${hex(lead)} at term ${term}`;
  return `${node} changed leader from ${hex(before)} to ${hex(lead)} at term ${term}`;
}
