// Decides, for one term of this member as leader, whether another voter is clearly better connected.
//
// A candidate is judged with each of its link reports, and the same reason must hold in all of them
// for a while. Time is counted in ticks, which a starved process does not receive. A member that
// sends no reports (Go etcd) counts as unreachable for every candidate, which prevents a transfer.

import type { LogFields } from '../../base/log.js';
import { durationText } from '../../base/quantities.js';
import { hex, type Index, type MemberId } from '../../base/units.js';
import type { LinkReport } from '../../peer/link-report.js';
import { electionTimeoutUs, type FailoverContext, otherVoters, peersForQuorum } from './context.js';
import { ECHO_AGE_MAX, type Links } from './links.js';
import { PacketLoss } from './packet-loss.js';

/** In election timeouts. By then no candidate with these settings still reports a link to a dead member. */
const SILENCE_MIN = ECHO_AGE_MAX + 0.1;
/** An append stream has a keepalive every 1.7 s, and is dialed again after 5 s of silence. */
const APPEND_SILENCE_US_MIN = 2_500_000;
/** Slow links: this many times the candidate's round trip, and half a heartbeat interval more. */
const SLOW_FACTOR = 5;
/**
 * How long a reason must hold, in election timeouts. A returning member's links recover one by one, and
 * those of a member that loses packets stall one by one.
 */
const PATIENCE = { broken: 0.3, returning: 10, unsteady: 60, slow: 8 };
/** The evidence for blocked appends ends with each redial, whatever the election timeout is. */
const BLOCKED_PATIENCE_US = 300_000;
/** With reports this far apart, that evidence may appear in only one of them. */
const RARE_REPORTS_MS = 1000;
/** A member that the successor loses as well within this many election timeouts is itself at fault. */
const PROBATION = 15;
/** A voter keeps up if its last response and its log are at most this many ticks old. */
const KEEP_UP_TICKS = 3;

export interface Reason {
  readonly action: 'link-broken' | 'appends-blocked' | 'links-slow';
  readonly patience: number;
  readonly evidence: LogFields;
}

interface Voter {
  respondedTick: number;
  /** Since its last response, there was a time when no voter reached it. */
  wasDown: boolean;
  /** The commit index when its last report arrived. */
  committedIndex: Index;
  /** Why it would be a better leader, and since when. */
  action: Reason['action'] | undefined;
  sinceTick: number;
}

export class Placement {
  /** An operator has chosen this leader, and so accepted its links as they were then. */
  isChosen = false;
  private readonly context: FailoverContext;
  private readonly links: Links;
  private readonly loss: PacketLoss;
  private readonly voters = new Map<MemberId, Voter>();
  private ticks = 0;
  private probationUntilTick: number;
  private initialRoundTripUs = 0;
  /** The commit index at each of the last ticks. */
  private readonly recentCommits: Index[];

  constructor(context: FailoverContext, links: Links, isSuccessor: boolean) {
    this.probationUntilTick = isSuccessor ? PROBATION * context.electionTicks : 0;
    this.context = context;
    this.links = links;
    this.loss = new PacketLoss(context);
    this.recentCommits = new Array<Index>(KEEP_UP_TICKS).fill(context.raft.committedIndex);
  }

  tick(): void {
    this.recentCommits[this.ticks % KEEP_UP_TICKS] = this.context.raft.committedIndex;
    if (++this.ticks > this.context.electionTicks) return;
    const roundTripUs = this.quorumRoundTripUs(this.links.roundTripsUs()) ?? 0;
    this.initialRoundTripUs = Math.max(this.initialRoundTripUs, roundTripUs);
  }

  /** HOT. The member has responded to something that this one sent. */
  onResponse(id: MemberId): void {
    const voter = this.voter(id);
    voter.respondedTick = this.ticks;
    voter.wasDown = false;
  }

  /**
   * Returns why `id` would be a better leader, and for how many election timeouts that has been so.
   * `lagUs` is the recent delay of this member's event loop, which would move with the leadership.
   */
  judge(id: MemberId, lagUs: number): (Reason & { readonly heldFor: number }) | undefined {
    const { raft, electionTicks } = this.context;
    const voter = this.voter(id);
    const report = this.links.working(id)?.report;
    this.markDown();
    const reason = report?.impaired === 0 ? this.reasonFor(id, report, lagUs) : undefined;
    voter.committedIndex = raft.committedIndex;
    if (reason?.action !== voter.action) voter.sinceTick = this.ticks;
    voter.action = reason?.action;
    return reason && { ...reason, heldFor: (this.ticks - voter.sinceTick) / electionTicks };
  }

  /** Under load, a healthy voter outside the fastest quorum always lacks the latest commit. */
  keepsUp(id: MemberId): boolean {
    const isResponding = this.ticks - this.voter(id).respondedTick <= KEEP_UP_TICKS;
    return isResponding && this.matchOf(id) >= Math.min(...this.recentCommits);
  }

  /** Whether the voter is healthy, and as the leader would not find this member better connected. */
  wouldStay(id: MemberId): boolean {
    const report = this.links.working(id)?.report;
    if (report?.impaired !== 0) return false;
    const ownTripsUs = this.links.roundTripsUs();
    if ([...ownTripsUs.keys()].some((peer) => peer !== id && !report.roundTripsUs.has(peer)))
      return false;
    const ownUs = this.quorumRoundTripUs(ownTripsUs) ?? Infinity;
    return (this.quorumRoundTripUs(report.roundTripsUs) ?? 0) < this.slowLimitUs(ownUs);
  }

  /** Whether the voter's last report showed it to be a better leader. */
  isBetter(id: MemberId): boolean {
    return this.voter(id).action !== undefined;
  }

  /** A transfer has begun. If it fails, the next one needs new evidence. */
  restartPatience(): void {
    for (const voter of this.voters.values()) voter.action = undefined;
  }

  private reasonFor(id: MemberId, report: LinkReport, lagUs: number): Reason | undefined {
    const { raft } = this.context;
    const peers = otherVoters(raft);
    const served = peers.filter((peer) => !this.isSilent(peer) && !this.isStarved(peer));
    if (served.length < peersForQuorum(raft)) return this.blockedAppends(report);
    if (!served.includes(id) || this.matchOf(id) < this.voter(id).committedIndex) return undefined;
    const reaches = (peer: MemberId): boolean => peer === id || report.roundTripsUs.has(peer);
    if (!served.every(reaches)) return undefined;
    const gained = peers.filter((peer) => !served.includes(peer) && reaches(peer));
    return this.brokenLink(id, gained) ?? this.slowLinks(report, lagUs);
  }

  private brokenLink(candidate: MemberId, gained: readonly MemberId[]): Reason | undefined {
    const cutOff = gained.filter((id) => {
      const isAccepted = this.isChosen && this.voter(id).respondedTick === 0;
      return !isAccepted && !this.links.lastReport(id)?.impaired;
    });
    if (cutOff.length === 0) return undefined;
    const isRelapse = !this.isChosen && this.ticks < this.probationUntilTick;
    if (isRelapse) this.probationUntilTick = this.ticks + PROBATION * this.context.electionTicks;
    const isReturning = isRelapse || cutOff.every((id) => this.voter(id).wasDown);
    const isSteady = cutOff.some(
      (id) => !this.loss.hasJustBegun(id) && this.links.isSteady(candidate, id),
    );
    const usual = isReturning ? PATIENCE.returning : PATIENCE.broken;
    const patience = isSteady ? usual : PATIENCE.unsteady;
    return { action: 'link-broken', patience, evidence: { unreachable: cutOff.map(hex) } };
  }

  /** The candidate cannot catch up, so it must be able to win without this member's vote. */
  private blockedAppends({ roundTripsUs, lastIndex }: LinkReport): Reason | undefined {
    const { raft } = this.context;
    const starved = otherVoters(raft).filter((id) => this.isStarved(id));
    const electors = otherVoters(raft).filter(
      (id) => roundTripsUs.has(id) && (this.links.lastReport(id)?.lastIndex ?? 0) <= lastIndex,
    );
    if (starved.length === 0 || electors.length < peersForQuorum(raft)) return undefined;
    const evidence = { 'not-receiving': starved.map(hex) };
    const isLastChance = this.context.heartbeatMs >= RARE_REPORTS_MS;
    const patience = isLastChance ? 0 : BLOCKED_PATIENCE_US / electionTimeoutUs(this.context);
    return { action: 'appends-blocked', patience, evidence };
  }

  private slowLinks(report: LinkReport, lagUs: number): Reason | undefined {
    const { raft } = this.context;
    const ownUs = this.quorumRoundTripUs(this.links.roundTripsUs());
    const theirsUs = this.quorumRoundTripUs(report.roundTripsUs);
    if (ownUs === undefined || theirsUs === undefined) return undefined;
    // A snapshot can fill the leader's uplink, and a transfer would restart it.
    if (raft.members.some(({ state }) => state === 'StateSnapshot')) return undefined;
    const baseUs = Math.max(theirsUs, this.isChosen ? this.initialRoundTripUs : 0);
    // The event loop delays both the report and its echo.
    if (ownUs - 2 * lagUs < this.slowLimitUs(baseUs)) return undefined;
    const evidence = {
      'quorum-round-trip': durationText(ownUs),
      'transferee-quorum-round-trip': durationText(theirsUs),
    };
    return { action: 'links-slow', patience: PATIENCE.slow, evidence };
  }

  private slowLimitUs(baseUs: number): number {
    return Math.max(SLOW_FACTOR * baseUs, baseUs + (this.context.heartbeatMs * 1000) / 2);
  }

  private matchOf(id: MemberId): Index {
    return this.context.raft.members.find((member) => member.id === id)?.match ?? 0;
  }

  private markDown(): void {
    const peers = otherVoters(this.context.raft);
    for (const id of peers) {
      if (!this.isSilent(id)) continue;
      const isReached = peers.some((peer) => this.links.working(peer)?.report.roundTripsUs.has(id));
      if (!isReached) this.voter(id).wasDown = true;
    }
  }

  private isSilent(id: MemberId): boolean {
    const { electionTicks, transport, host } = this.context;
    if (this.ticks - this.voter(id).respondedTick < SILENCE_MIN * electionTicks) return false;
    // On a slow link, responses wait behind large forwarded proposals.
    const quietUs = host.clock.monotonicUs() - (transport.bulkReceivedUs?.(id) ?? -Infinity);
    return quietUs > electionTimeoutUs(this.context) / 2;
  }

  /** Small messages reach it, but no byte of the entries that it lacks: a wrong MTU does that. */
  private isStarved(id: MemberId): boolean {
    const report = this.links.working(id)?.report;
    if (report === undefined || report.lastIndex >= this.context.raft.lastIndex) return false;
    return report.appendSilenceUs >= APPEND_SILENCE_US_MIN;
  }

  private quorumRoundTripUs(roundTripsUs: LinkReport['roundTripsUs']): number | undefined {
    return [...roundTripsUs.values()].sort((a, b) => a - b)[peersForQuorum(this.context.raft) - 1];
  }

  private voter(id: MemberId): Voter {
    let voter = this.voters.get(id);
    if (voter === undefined) {
      const { committedIndex } = this.context.raft;
      // A member that joins during the term has yet to connect.
      const wasDown = this.ticks > this.context.electionTicks;
      voter = { respondedTick: 0, wasDown, committedIndex, action: undefined, sinceTick: 0 };
      this.voters.set(id, voter);
    }
    return voter;
  }
}
