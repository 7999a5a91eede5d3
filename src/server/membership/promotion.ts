// A learner becomes a voter: when it has nearly all of the leader's log, which only the leader can
// tell. A member that does not lead asks it over HTTP, as etcd's members do.
//
// The leader's "not found", "no learner" and "not ready" are final; anything else is asked again,
// at each of its URLs in turn, until the time of a request is over.
// Source: etcd server/etcdserver/server.go (PromoteMember, isLearnerReady), cluster_util.go
// (promoteMemberHTTP).

import { fromUtf8 } from '../../base/bytes.js';
import { Code, type EtcdError, Errors, etcdError, isEtcdError } from '../../base/errors.js';
import { APPLY_POLL_MS, APPLY_WAIT_MS } from '../../base/limits.js';
import type { Index, MemberId } from '../../base/units.js';
import { parseMembers } from '../../cluster/member-record.js';
import type { Membership } from '../../cluster/membership.js';
import type { Host } from '../../host/host.js';
import { runningClock } from '../../host/running-clock.js';
import type { PeerAnswer } from '../../peer/ports.js';
import type { Raft } from '../../raft/raft.js';
import type { Answer, Outcome } from '../state/applied.js';
import type { AskLeader } from '../consensus/ask-leader.js';
import type { ServerMetrics } from '../metrics/metrics.js';
import type { Reconfiguration } from './reconfigure.js';

/** Part of the leader's log that a learner must have. */
const READY_SHARE = 0.9;

/** The leader responds with status 500 to a caller that it cannot authenticate. */
const FORWARDING_FAILURES_MAX = 5;
const NOT_FORWARDED = etcdError(
  Code.failedPrecondition,
  'etcdserver: the leader refused the forwarded promotion, as it does without an auth token; send the request to the leader',
);

export interface PromotionPorts {
  readonly host: Pick<Host, 'clock' | 'timers'>;
  readonly metrics: Pick<ServerMetrics, 'promotions' | 'failedPromotions'>;
  readonly timeoutMs: number;
  readonly raft: Pick<Raft, 'role' | 'lead' | 'members' | 'committedIndex'>;
  readonly membership: () => Membership;
  readonly appliedIndex: () => Index;
  readonly reconfiguration: Reconfiguration;
  readonly askLeader: AskLeader;
  readonly activeSinceUs: (id: MemberId) => number | undefined;
  readonly isAuthEnabled: () => boolean;
}

/** One request, from its arrival to its answer. */
export class Promotion {
  private readonly ports: PromotionPorts;
  private readonly id: MemberId;
  private readonly token: string | undefined;
  private readonly answer: Answer;
  private readonly latestUs: number;
  private isOver = false;
  /** What it waits for now. */
  private step: { cancel(): void } | undefined;

  constructor(
    ports: PromotionPorts,
    asked: { readonly id: MemberId; readonly token: string | undefined },
    answer: Answer,
  ) {
    this.ports = ports;
    this.id = asked.id;
    this.token = asked.token;
    this.answer = answer;
    this.latestUs = this.nowUs() + ports.timeoutMs * 1000;
  }

  start(): void {
    const index = this.ports.raft.committedIndex;
    this.awaitApplied(index, this.nowUs() + APPLY_WAIT_MS * 1000);
  }

  cancel(): void {
    this.isOver = true;
    this.step?.cancel();
  }

  private finish(outcome: Outcome): void {
    if (this.isOver) return;
    this.isOver = true;
    this.answer(outcome);
  }

  private awaitApplied(index: Index, deadlineUs: number): void {
    if (this.ports.appliedIndex() >= index) this.decide();
    else if (this.nowUs() >= deadlineUs) this.finish(Errors.timeoutWaitAppliedIndex);
    else this.later(APPLY_POLL_MS, () => this.awaitApplied(index, deadlineUs));
  }

  private decide(): void {
    const { raft, reconfiguration } = this.ports;
    if (raft.role !== 'StateLeader') {
      this.askLeader();
      return;
    }
    const refusal = this.readinessRefusal();
    if (refusal !== undefined) this.finishHere(refusal);
    else this.step = reconfiguration.promote(this.id, (outcome) => this.finishHere(outcome));
  }

  /** This member leads, and has decided. */
  private finishHere(outcome: Outcome): void {
    const { promotions, failedPromotions } = this.ports.metrics;
    if (isEtcdError(outcome)) failedPromotions.of(outcome.message).value += 1;
    else promotions.value += 1;
    this.finish(outcome);
  }

  private readinessRefusal(): EtcdError | undefined {
    const { raft, membership } = this.ports;
    const matchOf = (id: MemberId): Index | undefined =>
      raft.members.find((member) => member.id === id)?.match;
    const match = matchOf(this.id);
    if (match === undefined) return Errors.memberNotFound;
    // A learner that went down in an idle cluster still has the whole log.
    const isLearner = membership().member(this.id)?.isLearner;
    if (isLearner && this.ports.activeSinceUs(this.id) === undefined) return Errors.learnerNotReady;
    const own = matchOf(membership().localId) ?? 0;
    return match < READY_SHARE * own ? Errors.learnerNotReady : undefined;
  }

  private askLeader(): void {
    const { raft, askLeader } = this.ports;
    const path = `/members/promote/${this.id}`;
    const headers = this.token === undefined ? [] : [['Authorization', this.token] as const];
    const question = { method: 'POST', path, headers, latestUs: this.latestUs } as const;
    let failures = 0;
    this.step = askLeader(question, (answer) => {
      const late = raft.lead === 0n ? Errors.noLeader : Errors.timeout;
      if (answer?.status === 500 && this.ports.isAuthEnabled()) failures++;
      const refused = failures < FORWARDING_FAILURES_MAX ? undefined : NOT_FORWARDED;
      const outcome = answer === undefined ? late : (outcomeOf(answer) ?? refused);
      if (outcome === undefined) return false;
      this.finish(outcome);
      return true;
    });
  }

  private later(delayMs: number, run: () => void): void {
    this.step = this.ports.host.timers.after(delayMs, () => {
      if (!this.isOver) run();
    });
  }

  private nowUs(): number {
    return runningClock(this.ports.host).monotonicUs();
  }
}

/** undefined: nothing that ends the question. */
function outcomeOf({ status, body }: PeerAnswer): Outcome | undefined {
  const text = fromUtf8(body);
  if (status === 200) {
    const members = parseMembers(text);
    return members === undefined ? undefined : { kind: 'members', members };
  }
  if (status === 404) return Errors.memberNotFound;
  if (status !== 412) return undefined;
  // Both in one status: the words tell. The longer ones begin like the shorter ones end.
  if (text.includes(Errors.learnerNotReady.message)) return Errors.learnerNotReady;
  return text.includes('can only promote a learner member') ? Errors.memberNotLearner : undefined;
}
