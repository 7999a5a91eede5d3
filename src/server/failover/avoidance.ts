// What a member with --avoid-leadership does itself: it lets the others time out first, and hands
// over a leadership that it has won or was given, unless an operator chose it.
//
// Handovers cannot loop. The successor has no flag, and links for which it would not transfer the
// leadership back. If it loses the role anyway, the wait before the next attempt doubles, without a limit.

import { hex, type MemberId, type Term } from '../../base/units.js';
import { type Message, MessageType } from '../../wire/gen/raftpb.js';
import { electionTimeoutUs, type FailoverContext, otherVoters } from './context.js';
import type { Links } from './links.js';
import type { Placement } from './placement.js';

/**
 * In election timeouts. Before the first attempt, the voters respond and report, and an old leader that
 * only seemed to have exited stops renewing leases, for which a Go etcd successor would not allow.
 */
const WAIT = { first: 1, retry: 10 };
/** Election timeouts as a follower after which the earlier attempts are forgotten. */
const CALM_TIMEOUTS = 600;
/** Go etcd hands over for an operator or because it stops. It disconnects within this many timeouts then. */
const STOP_TIMEOUTS = 5;
/** After more than `terms` terms in a row that lasted less than `timeouts`, the others have had their chance. */
const UNREST = { terms: 3, timeouts: 10 };

interface Transfer {
  readonly from: MemberId;
  /** The term that this member was asked to campaign for. */
  readonly term: Term;
  readonly atUs: number;
}

export class Avoidance {
  private readonly context: FailoverContext;
  private readonly links: Links;
  private term: Term = 0;
  private termTicks = 0;
  private shortTerms = 0;
  /** The random part of the election timeout in this term. */
  private jitterTicks = 0;
  private lastLeader: MemberId = 0n;
  /** The voters that have campaigned with an older log since the last heartbeat. */
  private readonly outdated = new Set<MemberId>();
  private received: Transfer | undefined;
  /** The last term for which a leader has reported that an operator wants this member to lead. */
  private chosenTerm: Term = 0;
  /** The last term in which this member keeps the leadership, whatever follows. */
  private keptTerm: Term = 0;
  private readonly attempts = new Map<MemberId, number>();
  /** As the leader, since the election or the last attempt. */
  private waitedTicks = 0;
  private followedTicks = 0;

  constructor(context: FailoverContext, links: Links) {
    this.context = context;
    this.links = links;
  }

  /** `placement` is undefined unless this member leads. */
  tick(placement: Placement | undefined): void {
    const { raft, host, electionTicks } = this.context;
    if (raft.term !== this.term) {
      this.term = raft.term;
      this.jitterTicks = host.random.below(electionTicks);
      this.waitedTicks = 0;
      this.termTicks = 0;
      this.shortTerms++;
    }
    if (++this.termTicks === UNREST.timeouts * electionTicks) this.shortTerms = 0;
    if (raft.lead !== 0n) this.lastLeader = raft.lead;
    if (placement === undefined) this.follow();
    else this.lead(placement);
  }

  /** HOT. */
  observe(message: Message): void {
    const { type } = message;
    if (type === MessageType.heartbeat && this.outdated.size > 0) this.outdated.clear();
    else if (type === MessageType.preVote || type === MessageType.vote) this.onCandidate(message);
    else if (type === MessageType.timeoutNow) this.onTransfer(message);
  }

  onChosen(term: Term): void {
    this.chosenTerm = Math.max(this.chosenTerm, term);
  }

  /** An operator wants this leader to stay. */
  keep(): void {
    this.keptTerm = this.context.raft.term;
  }

  private onCandidate({ from, logTerm, index }: Message): void {
    const { raft } = this.context;
    const ownTerm = raft.termAt(raft.lastIndex) ?? 0;
    if (logTerm === ownTerm ? index < raft.lastIndex : logTerm < ownTerm) this.outdated.add(from);
  }

  private onTransfer({ from, term }: Message): void {
    this.received = { from, term: term + 1, atUs: this.context.host.clock.monotonicUs() };
    // The sender had a reason, so it does not get the leadership back at once.
    if (!this.attempts.has(from)) this.attempts.set(from, 1);
  }

  private follow(): void {
    const { raft, electionTicks } = this.context;
    if (++this.followedTicks === CALM_TIMEOUTS * electionTicks) this.attempts.clear();
    const yields =
      this.shortTerms <= UNREST.terms && otherVoters(raft).some((id) => this.mayWin(id));
    // The others draw a timeout below twice the election timeout.
    raft.setElectionTimeout((yields ? 2 : 1) * electionTicks + this.jitterTicks);
  }

  private mayWin(id: MemberId): boolean {
    if (id === this.lastLeader || this.outdated.has(id)) return false;
    return this.context.transport.activeSinceUs(id) !== undefined && !this.links.avoids(id);
  }

  private lead(placement: Placement): void {
    const { raft, actions, scheduleTurn } = this.context;
    this.followedTicks = 0;
    this.waitedTicks++;
    // A voter cannot campaign before it has applied a membership change.
    const isBusy = raft.leadTransferee !== 0n || raft.pendingConfIndex > raft.appliedIndex;
    if (this.mayBeChosen() || isBusy) return;
    const [to] = otherVoters(raft)
      .filter((id) => this.isDue(id) && this.isSuitable(id, placement))
      .sort((a, b) => this.attemptsOf(a) - this.attemptsOf(b));
    if (to === undefined) return;
    this.attempts.set(to, this.attemptsOf(to) + 1);
    this.waitedTicks = 0;
    actions.record('leadership-avoided', { 'transferee-member-id': hex(to) });
    raft.transferLeadership(to);
    scheduleTurn();
  }

  private mayBeChosen(): boolean {
    const { raft, transport, host } = this.context;
    if (this.keptTerm === raft.term) return true;
    if (this.received?.term !== raft.term) return false;
    if (this.chosenTerm === raft.term) return true;
    const { from, atUs } = this.received;
    const hasStayed = (transport.activeSinceUs(from) ?? Infinity) <= atUs;
    if (!hasStayed || this.links.isReporting(from)) return false;
    const stopUs = STOP_TIMEOUTS * electionTimeoutUs(this.context);
    if (host.clock.monotonicUs() - atUs >= stopUs) this.keep();
    return true;
  }

  private isDue(id: MemberId): boolean {
    const attempts = this.attemptsOf(id);
    const timeouts = attempts === 0 ? WAIT.first : WAIT.retry * 2 ** (attempts - 1);
    return this.waitedTicks > timeouts * this.context.electionTicks;
  }

  private isSuitable(id: MemberId, placement: Placement): boolean {
    if (!placement.keepsUp(id) || this.links.avoids(id)) return false;
    return this.links.sendsNoReports(id) || placement.wouldStay(id);
  }

  private attemptsOf(id: MemberId): number {
    return this.attempts.get(id) ?? 0;
  }
}
