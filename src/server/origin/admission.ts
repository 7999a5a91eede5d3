// Decides with which peers this member exchanges Raft messages, and whether it takes part in an election.
//
// Two members send each other their standing when they connect. A conflict that either one finds keeps the
// two apart, and ends when the peer returns with the right directory. No majority decides which is right. A
// member stops, and stores a verdict, only if its own data is proven unsafe or it would be a second leader.

import { PEER_REMOTES_MAX } from '../../base/limits.js';
import { hex, type MemberId } from '../../base/units.js';
import type { Raft } from '../../raft/raft.js';
import type { History } from '../../storage/bolt/history-stamp.js';
import type { DataDirPaths } from '../../storage/datadir.js';
import { storeVerdict } from '../../storage/verdict-file.js';
import { type Message, MessageType } from '../../wire/gen/raftpb.js';
import type { MemberMetrics } from '../metrics/metrics.js';
import { conflictOf, hasHadLeader, type Standing } from './comparison.js';
import { checkMessage, checkStanding, isFromLeader, isOnlyVoter } from './message-checks.js';
import * as texts from './messages.js';
import { parseStanding, standingText } from './peer-report.js';
import { Survey, type SurveyPorts } from './survey.js';

/** A refused peer dials ten times per second, and a candidate campaigns within two election timeouts. */
const GONE_ELECTIONS = 3;

export interface AdmissionPorts
  extends Omit<SurveyPorts, 'own' | 'lead' | 'standingOf' | 'onDifferent'> {
  readonly raft: Raft;
  readonly paths: DataDirPaths;
  readonly metrics: Pick<MemberMetrics['server'], 'foreignPeer' | 'foreignPeerRevision'>;
  /** Closes the streams, so that the peer draws its conclusion too. */
  readonly reconnect: (id: MemberId) => void;
  readonly onFatal: (error: Error) => void;
}

interface Conflict {
  readonly reason: string;
  readonly revision: number | undefined;
  /** A message has proven it, so standings that look compatible do not end it. */
  readonly isFromMessage: boolean;
  seenUs: number;
}

export class Admission {
  private readonly ports: AdmissionPorts;
  /** Undefined with --restore-check=false. */
  private readonly survey: Survey | undefined;
  /** As of each peer's last connection. Undefined for one that reports none. */
  private readonly standings = new Map<MemberId, Standing | undefined>();
  private readonly conflicts = new Map<MemberId, Conflict>();
  private comparedTerms: History['terms'] | undefined;
  private wasWaiting = false;

  constructor(ports: AdmissionPorts) {
    this.ports = ports;
    if (!ports.options.checksRestore) return;
    this.survey = new Survey({
      ...ports,
      own: () => this.standing(),
      lead: () => ports.raft.lead,
      standingOf: (id) => (this.standings.has(id) ? (this.standings.get(id) ?? 'none') : undefined),
      onDifferent: (id, reason, revision) => this.record(id, reason, revision, false),
    });
  }

  /** For HISTORY_HEADER. */
  greeting(): string | undefined {
    return this.survey && standingText(this.standing());
  }

  /** Call it before anything else is read from a connection. Returns false to refuse the connection. */
  onGreeting(id: MemberId, greeting: string | undefined, isStream: boolean, url = '?'): boolean {
    const theirs = this.survey && parseStanding(greeting);
    const isMember = this.ports.state().membership.member(id) !== undefined;
    const reason = theirs && checkStanding(this.ports.raft, this.standing(), theirs);
    // A second process with the ID, such as a test of a restore, says nothing about the connected member.
    if (reason && !isStream && this.ports.isConnected(id) && !this.conflicts.has(id)) return false;
    const isKnown = isMember || this.standings.has(id);
    if (isKnown || this.standings.size < PEER_REMOTES_MAX) this.standings.set(id, theirs);
    if (theirs === undefined || reason === undefined) {
      const isOver = this.conflicts.get(id)?.isFromMessage ? isStream : !this.survey?.blocks(id);
      if (isOver) this.forget(id);
      return true;
    }
    this.record(id, isMember ? reason : `${reason} (peer URL ${url})`, theirs.revision, false);
    if (theirs.role === 'leader') this.onForeignLeader(id);
    return false;
  }

  /** HOT: bench/load. */
  blocks(id: MemberId): boolean {
    return (this.conflicts.size > 0 && this.conflicts.has(id)) || this.survey?.blocks(id) === true;
  }

  /** HOT: bench/load. */
  admits(message: Message): boolean {
    const { raft, state } = this.ports;
    const { from } = message;
    const check = checkMessage(raft, state().membership, message);
    if (typeof check === 'object') {
      this.record(from, check.conflict, this.standings.get(from)?.revision, true);
      if (isFromLeader(message)) this.onForeignLeader(from);
    }
    if (this.blocks(from)) return false;
    if (check === 'lost')
      this.stopMember(texts.lostEntriesText(hex(from), message.commit, raft.lastIndex));
    return check === 'accept' && !this.isPremature(message);
  }

  onOlderSnapshot(id: MemberId, revision: number): void {
    this.record(id, "the leader's snapshot has a lower revision", revision, true);
  }

  /** An old member without a quorum may have removed a predecessor with this member's ID. */
  acceptsRemovalBy(id: MemberId): boolean {
    return !this.conflicts.has(id) || this.standings.get(id)?.role !== 'leaderless';
  }

  /** Whether a member that has never had a leader waits for a peer that may have more. */
  isWaiting(): boolean {
    return this.survey !== undefined && !hasHadLeader(this.standing()) && this.awaitsPeer(true);
  }

  /** Whether a conflict is why this member has no leader, or may be. */
  isCutOff(): boolean {
    const { lead } = this.ports.raft;
    return this.conflicts.size > 0 && (lead === 0n || this.conflicts.has(lead));
  }

  /** Whether a peer that is kept apart has a leader. For Go etcd, only a leader's message proves that. */
  hasLedConflict(): boolean {
    return [...this.conflicts].some(([id, { isFromMessage }]) => {
      const role = this.standings.get(id)?.role;
      return role === undefined ? isFromMessage : role !== 'leaderless';
    });
  }

  /** One line for each peer that is kept apart. */
  obstacles(): string[] {
    return [...this.conflicts.keys()].map((id) => `member ${hex(id)}: ${this.evidence(id)}`);
  }

  /** Calls `done`, possibly at once, when the member may serve clients. */
  whenConfirmed(done: () => void): void {
    const confirmed = (different?: MemberId): void =>
      different === undefined ? done() : this.stopMember(texts.misappliedText(hex(different)));
    if (this.survey === undefined) done();
    else this.survey.confirm(confirmed);
  }

  /** HOT: bench/load. A new term may show that this member has left the history of a connected peer. */
  onApplied(): void {
    const { terms } = this.ports.state().backend.history();
    if (terms === this.comparedTerms) return;
    this.comparedTerms = terms;
    for (const [id, theirs] of this.standings) {
      const reason = theirs && !this.conflicts.has(id) && conflictOf(this.standing(), theirs);
      if (!reason || !this.ports.isConnected(id)) continue;
      this.record(id, reason, theirs.revision, false);
      this.ports.reconnect(id);
    }
  }

  tick(): void {
    const { host, options, log, isConnected, state } = this.ports;
    const nowUs = host.clock.monotonicUs();
    this.survey?.tick();
    for (const [id, conflict] of this.conflicts) {
      if (conflict.isFromMessage && isConnected(id)) conflict.seenUs = nowUs;
      const isGone = nowUs - conflict.seenUs > GONE_ELECTIONS * options.electionTimeoutMs * 1000;
      if (isGone || state().membership.isRemoved(id)) this.forget(id);
    }
    const isWaiting = this.conflicts.size > 0 && this.isWaiting() && this.awaitsPeer(false);
    if (isWaiting && !this.wasWaiting)
      log.warn(texts.WAITING, { reason: this.obstacles().join('; '), hint: texts.WAITING_HINT });
    this.wasWaiting = isWaiting;
  }

  stop(): void {
    this.survey?.stop();
  }

  private standing(): Standing {
    const { raft, state } = this.ports;
    const { backend, store } = state();
    const history = backend.history();
    const { committedIndex: index, lead } = raft;
    // The WAL records a commit only with its next entries.
    const isAhead = history.last !== undefined && history.last.index >= index;
    const commit = isAhead ? history.last : { index, term: raft.termAt(index) ?? 0 };
    const role = lead === 0n ? 'leaderless' : lead === raft.id ? 'leader' : 'follower';
    return { history, commit, revision: store.currentRevision, role };
  }

  /** Members that have lost entries could elect one of themselves, although a peer still has those. */
  private isPremature({ type, index, logTerm }: Message): boolean {
    if (type === MessageType.vote || type === MessageType.preVote)
      return this.isBehindVoter(index) || (logTerm <= 1 && this.awaitsPeer(false));
    if (type !== MessageType.voteResp && type !== MessageType.preVoteResp) return false;
    return this.isBehindVoter(this.ports.raft.lastIndex) || this.isWaiting();
  }

  /** Never true of a log that could win an election in a cluster that has lost nothing. */
  private isBehindVoter(lastIndex: number): boolean {
    const { raft, isConnected } = this.ports;
    return [...this.standings].some(
      ([id, theirs]) =>
        theirs !== undefined &&
        theirs.commit.index > lastIndex &&
        raft.isVoter(id) &&
        isConnected(id) &&
        !this.blocks(id),
    );
  }

  /** `orUnknown`: also for a voter that may be starting at the same time. */
  private awaitsPeer(orUnknown: boolean): boolean {
    const isEmpty = this.standing().revision <= 1;
    const hasMore = [...this.standings].some(
      ([id, theirs]) =>
        theirs !== undefined &&
        this.conflicts.has(id) &&
        (hasHadLeader(theirs) || (isEmpty && theirs.revision > 1)),
    );
    return hasMore || this.survey?.awaitsPeer(orUnknown) === true;
  }

  private record(
    id: MemberId,
    reason: string,
    revision: number | undefined,
    isFromMessage: boolean,
  ): void {
    const { host, log, metrics, state } = this.ports;
    const isNew = !this.conflicts.has(id);
    if (isNew && this.conflicts.size >= PEER_REMOTES_MAX) return;
    this.conflicts.set(id, { reason, revision, isFromMessage, seenUs: host.clock.monotonicUs() });
    metrics.foreignPeer.of(hex(id)).value = 1;
    metrics.foreignPeerRevision.of(hex(id)).value = revision ?? 0;
    if (!isNew) return;
    log.error(texts.CONFLICT, {
      'remote-peer-id': hex(id),
      'remote-peer-name': state().membership.member(id)?.name ?? '',
      reason: this.evidence(id),
      hint: texts.CONFLICT_HINT,
    });
  }

  private forget(id: MemberId): void {
    const { metrics, log } = this.ports;
    if (!this.conflicts.delete(id)) return;
    metrics.foreignPeer.of(hex(id)).value = 0;
    metrics.foreignPeerRevision.of(hex(id)).value = 0;
    log.info('a peer of another history has stopped or changed', { 'remote-peer-id': hex(id) });
  }

  private evidence(id: MemberId): string {
    const { reason, revision } = this.conflicts.get(id) ?? {};
    return `${reason}; ${texts.revisionsText(this.ports.state().store.currentRevision, revision)}`;
  }

  /** An only voter is a quorum by itself, so keeping it apart would leave two histories serving. */
  private onForeignLeader(id: MemberId): void {
    const { raft, state } = this.ports;
    if (isOnlyVoter(raft) && raft.role === 'StateLeader' && !state().membership.isRemoved(id))
      this.stopMember(texts.secondLeaderText(hex(id), this.evidence(id)));
  }

  /** The verdict keeps a restart from serving or voting again. */
  private stopMember(reason: string): void {
    const { host, paths, onFatal } = this.ports;
    onFatal(storeVerdict(host.disk, paths, reason));
  }
}
