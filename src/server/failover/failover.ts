// Fast failover: replaces a leader that is gone or badly connected. It only starts
// ordinary Raft elections and transfers, so a wrong decision costs a leader change and never safety.

import { EMPTY_BYTES } from '../../base/bytes.js';
import { hex, type MemberId, type Term } from '../../base/units.js';
import { decodeCandidacy, decodeLinkReport, LINK_REPORT, STALLED } from '../../peer/link-report.js';
import { type Message, MessageType, newMessage } from '../../wire/gen/raftpb.js';
import { Avoidance } from './avoidance.js';
import { type FailoverContext, otherVoters } from './context.js';
import { LeaderExit } from './leader-exit.js';
import { LeaderSilence } from './leader-silence.js';
import { Links } from './links.js';
import { Placement, type Reason } from './placement.js';

/** With fewer voters, no quorum exists without the leader. */
const VOTERS_MIN = 3;
const REPORT_INTERVAL_MS_MAX = 500;
/** Each transfer doubles this member's patience, so that a fault that follows the leader dies down. */
const BACKOFF_MAX = 256;
/** Election timeouts after which the backoff ends, and a member whose appends were blocked may lead. */
const CALM_TIMEOUTS = 600;
/** A candidate with --avoid-leadership waits this many more reports for a candidate without it. */
const YIELD_REPORTS = 2;

export class Failover {
  private readonly context: FailoverContext;
  private readonly isStorageBehind: () => boolean;
  private readonly links: Links;
  private readonly exit: LeaderExit;
  private readonly silence: LeaderSilence;
  /** Undefined without --avoid-leadership. */
  private readonly avoidance: Avoidance | undefined;
  private readonly reportTicks: number;
  private leading: { readonly term: Term; readonly placement: Placement } | undefined;
  /** The last operator's choice that this member has passed on. */
  private choice = { id: 0n, term: 0 };
  /** The last term that a leader has asked this member to campaign for. */
  private handedTerm: Term = 0;
  /** The last other leader since this member led, or 0n. */
  private followed: MemberId = 0n;
  private ticks = 0;
  private tickedUs: number;
  /** How late the ticks of the last election timeout were. */
  private readonly lagsUs: number[] = [];
  private backoff = 1;
  private backoffUntilTick = 0;
  private impairedUntilTick = 0;

  constructor(context: FailoverContext, isStorageBehind: () => boolean) {
    const { electionTicks, heartbeatMs, host } = context;
    this.context = context;
    this.isStorageBehind = isStorageBehind;
    this.links = new Links(context);
    this.exit = new LeaderExit(context, this.links);
    this.silence = new LeaderSilence(context, this.links, (sinceUs) => this.onLeaderLost(sinceUs));
    if (context.avoidsLeadership) this.avoidance = new Avoidance(context, this.links);
    const ticks = Math.min(electionTicks / 2, REPORT_INTERVAL_MS_MAX / heartbeatMs);
    this.reportTicks = Math.max(1, Math.floor(ticks));
    this.tickedUs = host.clock.monotonicUs();
  }

  /** A leader that only seemed to have exited may renew leases this much longer than usual. */
  get earlyUs(): number {
    return this.exit.earlyUs;
  }

  /** For a voter that sends no reports, such as Go etcd, the connection is all that is known. */
  canServe(id: MemberId): boolean {
    if (this.context.transport.activeSinceUs(id) === undefined) return false;
    if (!this.isReporting()) return true;
    return this.links.lastReport(id) === undefined || this.links.working(id)?.report.impaired === 0;
  }

  isStalled(id: MemberId): boolean {
    return this.links.working(id)?.report.impaired === STALLED;
  }

  avoidsLeadership(id: MemberId): boolean {
    return this.links.avoids(id);
  }

  /** Whether the voter responds to this leader, and lacks at most the latest entries. */
  keepsUp(id: MemberId): boolean {
    return this.placement()?.keepsUp(id) === true;
  }

  tick(): void {
    const { host, electionTicks, heartbeatMs } = this.context;
    const nowUs = host.clock.monotonicUs();
    this.lagsUs[this.ticks++ % electionTicks] = nowUs - this.tickedUs - heartbeatMs * 1000;
    this.tickedUs = nowUs;
    this.placement()?.tick();
    this.avoidance?.tick(this.placement());
    if (this.isActive()) this.silence.tick();
    this.reportTakeover();
    if (this.ticks === this.backoffUntilTick) this.backoff = 1;
    if (this.ticks % this.reportTicks === 0) this.report();
  }

  /** HOT. Sees each message from a peer before Raft does. */
  observe(message: Message): void {
    const { type, from, term } = message;
    this.avoidance?.observe(message);
    if (type === MessageType.heartbeatResp) this.placement()?.onResponse(from);
    else if (type === MessageType.heartbeat) this.exit.onLeaderMessage();
    else if (type === MessageType.timeoutNow) this.handedTerm = term + 1;
    else if (type === LINK_REPORT) this.onReport(message);
  }

  onPeerExit(peer: MemberId): void {
    if (peer === this.context.raft.lead) this.onLeaderLost();
  }

  /** An operator has asked this leader to make `id` the leader. */
  onChosen(id: MemberId): void {
    const { raft } = this.context;
    this.choice = { id, term: raft.term + 1 };
    // Starts anew, so that no automatic transfer is about to happen.
    this.leading = undefined;
    const placement = this.placement();
    if (placement !== undefined) placement.isChosen = id === raft.id;
    if (id === raft.id) this.avoidance?.keep();
    this.report();
  }

  stop(): void {
    this.exit.stop();
    this.silence.stop();
  }

  private onLeaderLost(silentSinceUs?: number): void {
    const { id, term, lastIndex } = this.context.raft;
    if (!this.isActive()) return;
    this.report(term);
    this.exit.onNotice({ id, term, lastIndex, silentSinceUs });
  }

  /** An ordinary election is hidden from clients too, so the operator has to learn of it. */
  private reportTakeover(): void {
    const { raft, actions } = this.context;
    const followed = this.followed;
    if (raft.lead === 0n) return;
    this.followed = raft.lead === raft.id ? 0n : raft.lead;
    const wasTimeout = raft.term !== this.handedTerm && this.earlyUs === 0;
    if (raft.lead === raft.id && raft.isVoter(followed) && wasTimeout)
      actions.record('leader-timed-out', { 'leader-member-id': hex(followed) });
  }

  private isActive(): boolean {
    const { raft } = this.context;
    return raft.configuration.incoming.length >= VOTERS_MIN && raft.isVoter(raft.id);
  }

  /** Two voters exchange reports only for --avoid-leadership. */
  private isReporting(): boolean {
    const { raft, avoidsLeadership } = this.context;
    const hasFlag = avoidsLeadership || otherVoters(raft).some((id) => this.links.avoids(id));
    return this.isActive() || (hasFlag && raft.isVoter(raft.id));
  }

  private placement(): Placement | undefined {
    const { role, term } = this.context.raft;
    if (role !== 'StateLeader') return undefined;
    if (this.leading?.term !== term)
      this.leading = {
        term,
        placement: new Placement(this.context, this.links, term === this.handedTerm),
      };
    return this.leading.placement;
  }

  private report(lostTerm: Term = 0): void {
    if (!this.isReporting()) return;
    const hasFault = this.ticks < this.impairedUntilTick || this.isStorageBehind();
    const impaired = this.context.isUnready() ? STALLED : Number(hasFault);
    const { id, term } = this.choice;
    this.links.broadcast((to) => ({ lostTerm, impaired, chosenTerm: to === id ? term : 0 }));
  }

  private onReport(message: Message): void {
    const { raft } = this.context;
    const id = message.from;
    const report = decodeLinkReport(message.context ?? EMPTY_BYTES);
    if (report === undefined || !raft.isVoter(raft.id) || !raft.isVoter(id)) return;
    const isResponse = this.links.receive(id, report, decodeCandidacy(message));
    const { lostTerm, lastIndex, chosenTerm } = report;
    this.avoidance?.onChosen(chosenTerm);
    if (!this.isActive()) return;
    if (lostTerm === raft.term) this.exit.onNotice({ id, term: lostTerm, lastIndex });
    const placement = this.placement();
    if (placement === undefined) return;
    if (isResponse) placement.onResponse(id);
    placement.isChosen ||= chosenTerm === raft.term;
    const reason = placement.judge(id, Math.max(0, ...this.lagsUs));
    if (reason === undefined || raft.leadTransferee !== 0n) return;
    this.backoffUntilTick = this.calmTick();
    const backoff = reason.action === 'appends-blocked' ? 1 : this.backoff;
    if (reason.heldFor < reason.patience * backoff + this.yieldTimeouts(id, placement)) return;
    placement.restartPatience();
    this.transfer(id, reason);
  }

  private yieldTimeouts(id: MemberId, placement: Placement): number {
    const { raft, electionTicks } = this.context;
    const isPreferred = (other: MemberId): boolean =>
      placement.isBetter(other) && !this.links.avoids(other);
    const yields = this.links.avoids(id) && otherVoters(raft).some(isPreferred);
    return yields ? (YIELD_REPORTS * this.reportTicks) / electionTicks : 0;
  }

  private transfer(to: MemberId, { action, evidence }: Reason): void {
    const { raft, transport, actions, scheduleTurn } = this.context;
    actions.record(action, { 'transferee-member-id': hex(to), ...evidence });
    this.backoff = Math.min(2 * this.backoff, BACKOFF_MAX);
    if (action !== 'appends-blocked') {
      raft.transferLeadership(to);
      scheduleTurn();
      return;
    }
    this.impairedUntilTick = this.calmTick();
    this.report();
    // Raft would wait for the transferee to catch up. The election still protects committed entries.
    const { id: from, term } = raft;
    transport.send([newMessage({ type: MessageType.timeoutNow, from, to, term })]);
  }

  private calmTick(): number {
    return this.ticks + CALM_TIMEOUTS * this.context.electionTicks;
  }
}
