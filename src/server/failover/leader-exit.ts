// Starts an election without the election timeout when the leader's process or machine is gone.
//
// A follower whose connections with the leader have all closed, and whose next dial is refused,
// notifies the other voters. So does one that finds its machine unreachable (leader-silence.ts).
// Only when a quorum has seen the same do they forget the leader, so one member's view changes
// nothing. They campaign one after another, in the order of `campaign-order.ts`.
//
// A notice is sent once and never queued. A proxy that restarts between all members therefore causes
// no election: while it is down no notice arrives, and afterwards none is sent.

import { hex, type Index, type MemberId, type Term } from '../../base/units.js';
import type { TimerHandle } from '../../host/host.js';
import { campaignOrder } from './campaign-order.js';
import {
  electionTimeoutUs,
  type FailoverContext,
  ownCandidacy,
  peersForQuorum,
} from './context.js';
import type { Links } from './links.js';

/** With a round trip, the time for the remaining notices, so that all members find the same order. */
const SETTLE_MS = 5;
/** What a candidate needs for its pre-vote, its vote and its first append, with a margin. */
const ELECTION_ROUND_TRIPS = 4;

interface Notice {
  readonly id: MemberId;
  readonly term: Term;
  readonly lastIndex: Index;
  /** In this member's own notice of an unreachable leader: when it last heard from the leader. */
  readonly silentSinceUs?: number | undefined;
}

export class LeaderExit {
  private readonly context: FailoverContext;
  private readonly links: Links;
  private readonly notices = new Map<MemberId, Notice & { readonly receivedUs: number }>();
  private timeoutUs = 0;
  private timer: TimerHandle | undefined;

  constructor(context: FailoverContext, links: Links) {
    this.context = context;
    this.links = links;
  }

  /** How much earlier an election that ends now has ended than the election timeout allows. */
  get earlyUs(): number {
    return Math.max(0, this.timeoutUs - this.context.host.clock.monotonicUs());
  }

  /** HOT. The leader is alive. */
  onLeaderMessage(): void {
    if (this.notices.size > 0) this.notices.delete(this.context.raft.id);
  }

  /** Records this member's own notice, or that of another voter. */
  onNotice(notice: Notice): void {
    const { raft, host, transport, actions, scheduleTurn } = this.context;
    const nowUs = host.clock.monotonicUs();
    this.timeoutUs = nowUs + electionTimeoutUs(this.context);
    this.notices.set(notice.id, { ...notice, receivedUs: nowUs });
    const oldestUs = notice.silentSinceUs ?? nowUs - electionTimeoutUs(this.context);
    for (const [id, { term, receivedUs }] of this.notices)
      if (term !== raft.term || receivedUs < oldestUs) this.notices.delete(id);
    const silentSinceUs = this.notices.get(raft.id)?.silentSinceUs;
    const isSilence = silentSinceUs !== undefined;
    if (isSilence && transport.heardUs?.(raft.lead) !== silentSinceUs) return;
    const isAgreed = this.notices.has(raft.id) && this.notices.size > peersForQuorum(raft);
    if (!isAgreed || raft.lead === 0n) return;
    actions.record(isSilence ? 'leader-unreachable' : 'leader-exited', {
      'leader-member-id': hex(raft.lead),
      'observed-by': [...this.notices.keys()].map(hex),
    });
    raft.forgetLeader();
    scheduleTurn();
    this.campaignInOrder();
  }

  stop(): void {
    this.timer?.cancel();
  }

  private campaignInOrder(): void {
    const { raft, heartbeatMs, scheduleTurn } = this.context;
    const tripsUs = [...this.notices.keys()].map((id) => this.links.working(id)?.roundTripUs ?? 0);
    const roundTripMs = Math.max(...tripsUs) / 1000;
    this.whileLeaderless(SETTLE_MS + roundTripMs, () => {
      const voters = [...this.notices.values()].map(({ id, lastIndex }) => ({
        id,
        lastIndex,
        candidacy: id === raft.id ? ownCandidacy(this.context) : this.links.candidacy(id),
      }));
      const rank = campaignOrder(voters, peersForQuorum(raft) + 1).indexOf(raft.id);
      if (rank < 0) return;
      this.whileLeaderless(rank * (heartbeatMs + ELECTION_ROUND_TRIPS * roundTripMs), () => {
        raft.campaign();
        scheduleTurn();
      });
    });
  }

  private whileLeaderless(delayMs: number, run: () => void): void {
    const { raft, host } = this.context;
    const { term } = raft;
    this.timer?.cancel();
    this.timer = host.timers.after(Math.round(delayMs), () => {
      if (raft.term === term && raft.lead === 0n) run();
    });
  }
}
