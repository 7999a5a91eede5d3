// Questions about the time of a lease: "renew it" and "how long does it live". They do not go
// through raft; the primary lessor answers them, and that is the leader's.
//
// A question may have to wait, in this order: for a primary; until everything committed is applied,
// as the grant of a lease may be among it; for the end of a lease that has expired, whose
// revocation is on its way (it must not be renewed, and is not gone yet). A member that does not
// lead passes the question on to the leader while it waits for a primary; one that comes from
// another member is not passed on again. Each place is a set, so that a client that gives up
// leaves nothing behind.
// Source: etcd server/etcdserver/v3_server.go (LeaseRenew, LeaseTimeToLive).

import { Code, type EtcdError, Errors, etcdError, isEtcdError } from '../../base/errors.js';
import { APPLY_WAIT_MS } from '../../base/limits.js';
import type { Index, LeaseId } from '../../base/units.js';
import type { Lessor } from '../../lease/lessor.js';
import {
  encodeLeaseCheckpointRequest,
  newLeaseCheckpoint,
  newLeaseCheckpointRequest,
} from '../../wire/gen/etcdserverpb.js';
import { RequestKind } from '../../wire/internal-raft-request.js';
import type { AskLeader } from '../consensus/ask-leader.js';
import { LeaseForwarder } from './lease-forwarder.js';
import type { ForwardedKind, LeaseView } from './lease-of-leader.js';
import type { Proposals } from '../requests/propose.js';
import { type Lease, Logged } from '../../lease/lease-table.js';

/** The other members match on the words, and ask the next. */
const NOT_PRIMARY = etcdError(Code.unknown, 'not a primary lessor');
/** The response to a batched renewal, which must not hold up the others until the revocation. */
export const EXPIRING = etcdError(Code.unavailable, 'the lease is about to be revoked');

/** undefined: there is no such lease. */
export type LeaseAnswer = (answer: LeaseView | undefined | EtcdError) => void;

export interface LeaseRequestsPorts {
  /** The running clock, which leases follow too. */
  readonly nowUs: () => number;
  readonly timeoutMs: number;
  readonly lessor: () => Lessor;
  readonly proposals: Proposals;
  readonly hasLeader: () => boolean;
  readonly otherLeads: () => boolean;
  readonly committedIndex: () => Index;
  readonly appliedIndex: () => Index;
  readonly askLeader: AskLeader;
  /** Whether this member leads, also in the eyes of the others. */
  readonly confirmLeadership: (done: (leads: boolean) => void) => void;
  /** Renewals of known leases do not wait for apply (feature gate FastLeaseKeepAlive). */
  readonly renewsFast: boolean;
}

export interface LeaseQuestion {
  readonly id: LeaseId;
  readonly isRenewal: boolean;
  /** Another member asks, because it thinks that this one leads. */
  readonly isFromPeer: boolean;
  /** Which keys hang on it. */
  readonly wantsKeys?: boolean;
  readonly isBatched?: boolean;
}

/** A question under way. */
class Question {
  readonly id: LeaseId;
  readonly isRenewal: boolean;
  readonly isFromPeer: boolean;
  readonly wantsKeys: boolean;
  readonly isBatched: boolean;
  /** When it gives up waiting for a primary. */
  readonly latestUs: number;
  private readonly answer: LeaseAnswer;
  isOver = false;
  /** Where it waits, and until when at most. */
  place: Set<Question> | undefined = undefined;
  deadlineUs = Number.POSITIVE_INFINITY;
  /** What must be applied before it goes on. */
  index: Index = 0;
  /** The same question, on its way to the leader. */
  atLeader: { cancel(): void } | undefined = undefined;

  constructor(asked: LeaseQuestion, latestUs: number, answer: LeaseAnswer) {
    this.id = asked.id;
    this.isRenewal = asked.isRenewal;
    this.isFromPeer = asked.isFromPeer;
    this.wantsKeys = asked.wantsKeys === true;
    this.isBatched = asked.isBatched === true;
    this.latestUs = latestUs;
    this.answer = answer;
  }

  /** Nobody wants to know any more. */
  cancel(): void {
    this.isOver = true;
    this.leave();
  }

  /** It waits no longer where it is. */
  leave(): void {
    this.place?.delete(this);
    this.place = undefined;
    this.atLeader?.cancel();
    this.atLeader = undefined;
  }

  finish(answer: LeaseView | undefined | EtcdError): void {
    if (this.isOver) return;
    this.cancel();
    this.answer(answer);
  }
}

export class LeaseRequests {
  private readonly ports: LeaseRequestsPorts;
  private readonly forPrimary = new Set<Question>();
  private readonly forApply = new Set<Question>();
  private readonly forRevocation = new Map<LeaseId, Set<Question>>();
  /** Separate, so that no other request delays a renewal. */
  private readonly forwarders: Readonly<Record<ForwardedKind, LeaseForwarder>>;

  constructor(ports: LeaseRequestsPorts) {
    this.ports = ports;
    this.forwarders = {
      renewal: new LeaseForwarder(ports, 'renewal'),
      ttl: new LeaseForwarder(ports, 'ttl'),
      keys: new LeaseForwarder(ports, 'keys'),
    };
  }

  /**
   * `answer` gets the lease as it is, or as it was if it has expired a moment ago; a renewed one lives
   * its whole time from now on.
   */
  ask(asked: LeaseQuestion, answer: LeaseAnswer): { cancel(): void } {
    const latestUs = this.ports.nowUs() + this.ports.timeoutMs * 1000;
    const question = new Question(asked, latestUs, answer);
    this.begin(question);
    return question;
  }

  /** This member's lessor has become primary. */
  onPromoted(): void {
    this.resume(this.forPrimary);
  }

  /** Whoever was asked may be gone, and never answer. */
  onLeaderChanged(): void {
    for (const forwarder of Object.values(this.forwarders)) forwarder.reset();
    this.resume(this.forPrimary);
  }

  /** The lessor is not primary any more: expired leases are the next one's business. */
  onDemoted(): void {
    this.resume(this.forApply);
    const places = [...this.forRevocation.values()];
    this.forRevocation.clear();
    for (const place of places) this.resume(place);
  }

  onRevoked(id: LeaseId): void {
    const place = this.forRevocation.get(id);
    if (place === undefined) return;
    this.forRevocation.delete(id);
    for (const question of [...place]) question.finish(undefined);
  }

  onApplied(index: Index): void {
    if (this.forApply.size === 0) return;
    for (const question of [...this.forApply]) {
      if (question.index > index) continue;
      question.leave();
      this.decide(question);
    }
  }

  /** Called by the member's ticker. */
  expire(nowUs: number): void {
    for (const question of [...this.forPrimary]) {
      if (question.deadlineUs > nowUs) continue;
      question.finish(this.ports.hasLeader() ? Errors.timeout : Errors.noLeader);
    }
    for (const question of [...this.forApply]) {
      if (question.deadlineUs <= nowUs) question.finish(Errors.timeoutWaitAppliedIndex);
    }
    for (const forwarder of Object.values(this.forwarders)) forwarder.tick(nowUs);
  }

  /** The member stops: everyone is told. */
  stop(): void {
    for (const forwarder of Object.values(this.forwarders)) forwarder.reset();
    for (const place of [this.forPrimary, this.forApply, ...this.forRevocation.values()]) {
      for (const question of [...place]) question.finish(Errors.stopped);
    }
  }

  // ------------------------------------------------------------------------------------ inside

  private begin(question: Question): void {
    const { lessor, confirmLeadership } = this.ports;
    if (!lessor().isPrimary) this.awaitPrimary(question);
    else if (!question.isRenewal) this.afterApply(question);
    else {
      // A leader that hangs may have been replaced: a renewal would promise what it cannot keep.
      confirmLeadership((leads) => {
        if (leads) this.afterApply(question);
        else if (lessor().isPrimary) question.finish(NOT_PRIMARY);
        else this.awaitPrimary(question);
      });
    }
  }

  private awaitPrimary(question: Question): void {
    if (question.isFromPeer) {
      question.finish(NOT_PRIMARY);
      return;
    }
    if (question.isOver) return;
    const { id, latestUs } = question;
    this.wait(question, this.forPrimary, latestUs);
    if (!this.ports.otherLeads()) return;
    const kind = this.kindOf(question);
    question.atLeader = this.forwarders[kind].forward(id, (lease) => question.finish(lease));
  }

  private kindOf({ isRenewal, wantsKeys }: Question): ForwardedKind {
    if (isRenewal) return 'renewal';
    return wantsKeys ? 'keys' : 'ttl';
  }

  private afterApply(question: Question): void {
    const { lessor, renewsFast, committedIndex, appliedIndex, nowUs } = this.ports;
    const isKnown = question.isRenewal && renewsFast && lessor().exists(question.id);
    question.index = committedIndex();
    if (isKnown || appliedIndex() >= question.index) this.decide(question);
    else this.wait(question, this.forApply, nowUs() + APPLY_WAIT_MS * 1000);
  }

  private decide(question: Question): void {
    const { nowUs } = this.ports;
    const lessor = this.ports.lessor();
    const lease = lessor.find(question.id);
    if (question.isOver) return;
    if (!lessor.isPrimary) {
      this.awaitPrimary(question);
      return;
    }
    // Reckoned now, if the promotion has not come to this lease yet.
    const isExpired = lease !== undefined && lessor.expiryUs(lease) <= nowUs();
    if (lease === undefined || !question.isRenewal) question.finish(lease);
    else if (isExpired && question.isBatched) question.finish(EXPIRING);
    else if (isExpired) {
      const place = this.forRevocation.get(lease.id) ?? new Set();
      this.forRevocation.set(lease.id, place);
      this.wait(question, place, Number.POSITIVE_INFINITY);
    } else if (lease.logged !== Logged.whole) this.takeBackCheckpoint(question, lease);
    else {
      lessor.renew(lease, nowUs());
      question.finish(lease);
    }
  }

  /**
   * The next leader would let the lease live for what the checkpoint left of it, which is less than
   * its holder is about to hear.
   */
  private takeBackCheckpoint(question: Question, lease: Lease): void {
    const whole = newLeaseCheckpoint({ id: lease.id, remainingTtl: 0 });
    const bytes = encodeLeaseCheckpointRequest(newLeaseCheckpointRequest({ checkpoints: [whole] }));
    lease.logged = Logged.restoring;
    this.ports.proposals.submit({ kind: RequestKind.leaseCheckpoint, bytes }, (outcome) => {
      if (!isEtcdError(outcome)) {
        this.decide(question);
        return;
      }
      lease.logged = Logged.part;
      question.finish(outcome);
    });
  }

  private wait(question: Question, place: Set<Question>, deadlineUs: number): void {
    if (question.isOver) return;
    question.place = place;
    question.deadlineUs = deadlineUs;
    place.add(question);
  }

  private resume(place: Set<Question>): void {
    for (const question of [...place]) {
      question.leave();
      this.begin(question);
    }
  }
}
