// Changes of the membership: checked here, then proposed as a ConfChange, answered when raft counts
// it as applied.
//
// Raft takes one change at a time and makes an empty entry of a second one, whose client would wait
// for nothing. So the changes of this member queue: the next is proposed (and checked again) when
// the one before it is applied. One that got no answer may have met the change of another member,
// or a leader that is gone: it is checked and proposed again, under the same id, since a second
// application has no effect. What may not be repeated waits for the time of a request: an update
// (an old URL must not come back behind a newer one), and what has become a risk meanwhile.
// The others wait for as long as their clients do, as with etcd.
// Source: etcd server/etcdserver/server.go (AddMember to UpdateMember, configure).

import { utf8 } from '../../base/bytes.js';
import { Code, type EtcdError, Errors, etcdError, isEtcdError } from '../../base/errors.js';
import {
  MEMBER_CHANGE_REPEAT_MS,
  MEMBER_CHANGES_WAITING_MAX,
  MEMBER_HEALTHY_AFTER_MS,
} from '../../base/limits.js';
import type { Logger } from '../../base/log.js';
import { hex, type MemberId } from '../../base/units.js';
import { addedMemberId, type Sha1 } from '../../cluster/identity.js';
import { type MemberRecord, memberJson, promotionJson } from '../../cluster/member-record.js';
import type { Membership } from '../../cluster/membership.js';
import { canonicalUrls, hasUnescapedZone } from '../../cluster/peer-urls.js';
import type { Raft } from '../../raft/raft.js';
import { ConfChangeType, newConfChange } from '../../wire/gen/raftpb.js';
import type { Answer, Outcome } from '../state/applied.js';
import {
  additionRefusal,
  type ClusterHealth,
  promotionRefusal,
  removalRefusal,
} from './quorum-safety.js';
import type { RequestIds } from '../state/request-ids.js';

export interface ReconfigurationPorts {
  readonly nowUs: () => number;
  readonly wallUs: () => number;
  readonly sha1: Sha1;
  readonly log: Logger;
  /** For what may not be proposed again. */
  readonly timeoutMs: number;
  /** `--strict-reconfig-check` */
  readonly isStrict: boolean;
  readonly ids: RequestIds;
  readonly membership: () => Membership;
  readonly raft: Pick<
    Raft,
    | 'lead'
    | 'isVoter'
    | 'pendingConfIndex'
    | 'appliedIndex'
    | 'proposeConfChange'
    | 'leadTransferee'
  >;
  /** As the transport's. */
  readonly activeSinceUs: (id: MemberId) => number | undefined;
  /** Why a new member could not connect to this one. */
  readonly peerUrlProblem?: () => string | undefined;
  readonly scheduleTurn: () => void;
}

interface Wanted {
  readonly type: number;
  readonly id: MemberId;
  /** JSON for those who apply it. */
  readonly context?: string | undefined;
  /** Why it may not be proposed now. */
  readonly refusal: () => EtcdError | undefined;
  /** Whether the members are as it wants them. */
  readonly isDone: () => boolean;
}

interface Change extends Wanted {
  readonly answer: Answer;
  /** Its name while it is under way; the same at each attempt. */
  readonly counter: number;
  proposedAtUs: number | undefined;
  /** An answer may be that of a second application, whose first was not seen here. */
  isRepeated: boolean;
}

export class Reconfiguration {
  private readonly ports: ReconfigurationPorts;
  private readonly queue: Change[] = [];
  private underWay: Change | undefined;
  private isStopped = false;

  constructor(ports: ReconfigurationPorts) {
    this.ports = ports;
  }

  /** A member to be, named by its URLs and the time. undefined: the URLs are no good. */
  newMember(urls: readonly string[], isLearner: boolean): MemberRecord | undefined {
    const peerUrls = canonicalUrls(urls);
    if (peerUrls === undefined || peerUrls.some(hasUnescapedZone)) return undefined;
    const { sha1, wallUs } = this.ports;
    const id = addedMemberId(sha1, { peerUrls, wallUs: wallUs() });
    return { id, peerUrls, isLearner, name: '', clientUrls: [] };
  }

  add(member: MemberRecord, answer: Answer): { cancel(): void } {
    const { isLearner, id } = member;
    return this.submit(
      {
        type: isLearner ? ConfChangeType.addLearnerNode : ConfChangeType.addNode,
        id,
        context: memberJson(member),
        refusal: () =>
          this.ifStrict((health) => additionRefusal(health, isLearner) ?? this.isolation(member)),
        isDone: () => this.ports.membership().member(id) !== undefined,
      },
      answer,
    );
  }

  remove(id: MemberId, answer: Answer, context?: string): { cancel(): void } {
    // Without a voter raft has no configuration: the member would die of the entry at each start.
    const refusal = (): EtcdError | undefined =>
      this.isOnlyVoter(id)
        ? Errors.memberNotEnoughStarted
        : this.ifStrict((health) => removalRefusal(health, id));
    const isDone = (): boolean => this.ports.membership().isRemoved(id);
    return this.submit({ type: ConfChangeType.removeNode, id, context, refusal, isDone }, answer);
  }

  /** etcd lets any text into the log here, and dies of it. */
  update(id: MemberId, peerUrls: readonly string[], answer: Answer): { cancel(): void } {
    const areGood = canonicalUrls(peerUrls) !== undefined && !peerUrls.some(hasUnescapedZone);
    const context = memberJson({ id, peerUrls, isLearner: false, name: '', clientUrls: [] });
    const refusal = (): EtcdError | undefined => (areGood ? undefined : Errors.memberBadURLs);
    const isDone = (): boolean => false;
    return this.submit({ type: ConfChangeType.updateNode, id, context, refusal, isDone }, answer);
  }

  /** Only the leader knows whether the learner is ready: see promotion.ts. */
  promote(id: MemberId, answer: Answer): { cancel(): void } {
    const refusal = (): EtcdError | undefined => this.ifStrict(promotionRefusal);
    const context = promotionJson(id);
    const isDone = (): boolean => this.ports.membership().member(id)?.isLearner === false;
    return this.submit({ type: ConfChangeType.addNode, id, context, refusal, isDone }, answer);
  }

  /** End of turn: the next change, if raft would take it. */
  flush(): void {
    if (this.underWay === undefined && this.queue.length === 0) return;
    const { raft } = this.ports;
    // A leader that has just been elected may have one in its log that it does not know of.
    const isBusy = raft.pendingConfIndex > raft.appliedIndex || raft.leadTransferee !== 0n;
    if (!raft.isVoter(raft.lead) || isBusy) return;
    const change = this.underWay ?? this.takeNext();
    if (change?.proposedAtUs === undefined) {
      if (change !== undefined) this.propose(change);
      return;
    }
    const waitedMs = (this.ports.nowUs() - change.proposedAtUs) / 1000;
    if (waitedMs >= MEMBER_CHANGE_REPEAT_MS) this.repeat(change, waitedMs);
  }

  private repeat(change: Change, waitedMs: number): void {
    change.isRepeated = true;
    const mayRepeat = change.type !== ConfChangeType.updateNode && change.refusal() === undefined;
    if (mayRepeat) this.propose(change);
    else if (change.isDone() || waitedMs >= this.ports.timeoutMs) {
      this.resolve(change.counter, Errors.timeout);
    }
  }

  /** The change of this name is applied, or committed without effect. */
  resolve(counter: number, outcome: Outcome): void {
    const change = this.underWay;
    if (change?.counter !== counter) return;
    this.underWay = undefined;
    this.ports.scheduleTurn();
    // A snapshot may have brought the effect, and then a repetition was refused.
    if (!isEtcdError(outcome) || !change.isRepeated || !change.isDone()) change.answer(outcome);
    else change.answer({ kind: 'members', members: this.ports.membership().members() });
  }

  /** The member stops: everyone is told. */
  stop(): void {
    this.isStopped = true;
    const changes = this.queue.splice(0);
    if (this.underWay !== undefined) changes.push(this.underWay);
    this.underWay = undefined;
    for (const change of changes) change.answer(Errors.stopped);
  }

  private submit(wanted: Wanted, answer: Answer): { cancel(): void } {
    const refusal = this.isStopped ? Errors.stopped : this.refusalOf(wanted);
    if (refusal !== undefined || this.queue.length >= MEMBER_CHANGES_WAITING_MAX) {
      answer(refusal ?? Errors.tooManyRequests);
      return { cancel: () => undefined };
    }
    const counter = this.ports.ids.next();
    const change = { ...wanted, answer, counter, proposedAtUs: undefined, isRepeated: false };
    this.queue.push(change);
    this.ports.scheduleTurn();
    return { cancel: () => this.forget(change) };
  }

  private refusalOf(wanted: Wanted): EtcdError | undefined {
    const refusal = wanted.refusal();
    if (refusal !== undefined) {
      this.ports.log.warn('rejecting a membership change', {
        'local-member-id': hex(this.ports.membership().localId),
        'raft-conf-change': CHANGE_NAMES[wanted.type],
        'raft-conf-change-node-id': hex(wanted.id),
        error: refusal.message,
      });
    }
    return refusal;
  }

  /** The change before it may have made it a risk. */
  private takeNext(): Change | undefined {
    for (let change = this.queue.shift(); change !== undefined; change = this.queue.shift()) {
      const refusal = this.refusalOf(change);
      if (refusal === undefined) return change;
      change.answer(refusal);
    }
    return undefined;
  }

  private propose(change: Change): void {
    const { ids, raft, nowUs } = this.ports;
    this.underWay = change;
    const { type, id: nodeId } = change;
    const context = change.context === undefined ? undefined : utf8(change.context);
    const id = ids.whole(change.counter);
    const isTaken = raft.proposeConfChange(newConfChange({ id, type, nodeId, context }));
    if (isTaken) change.proposedAtUs = nowUs();
  }

  private forget(change: Change): void {
    if (this.underWay === change) {
      this.underWay = undefined;
      this.ports.scheduleTurn();
      return;
    }
    const at = this.queue.indexOf(change);
    if (at >= 0) this.queue.splice(at, 1);
  }

  /** A second voter that cannot reach the first ends the quorum, which the correction needs. */
  private isolation({ isLearner }: MemberRecord): EtcdError | undefined {
    const problem = this.ports.peerUrlProblem?.();
    if (isLearner || problem === undefined || !this.isOnlyVoter(this.ports.membership().localId))
      return undefined;
    return etcdError(Code.failedPrecondition, `etcdserver: cannot add a voter: ${problem}`);
  }

  private isOnlyVoter(id: MemberId): boolean {
    const { voters } = this.ports.membership().configuration();
    return voters.length === 1 && voters[0] === id;
  }

  private ifStrict(check: (health: ClusterHealth) => EtcdError | undefined): EtcdError | undefined {
    return this.ports.isStrict ? check(this.health()) : undefined;
  }

  private health(): ClusterHealth {
    const { membership, activeSinceUs, nowUs } = this.ports;
    const { localId } = membership();
    const healthySinceUs = nowUs() - MEMBER_HEALTHY_AFTER_MS * 1000;
    return {
      members: membership().members(),
      isActive: (id) => id === localId || activeSinceUs(id) !== undefined,
      isConnected: (id) => id === localId || (activeSinceUs(id) ?? Infinity) < healthySinceUs,
    };
  }
}

/** As Go prints them. */
const CHANGE_NAMES: Readonly<Record<number, string>> = {
  [ConfChangeType.addNode]: 'ConfChangeAddNode',
  [ConfChangeType.removeNode]: 'ConfChangeRemoveNode',
  [ConfChangeType.updateNode]: 'ConfChangeUpdateNode',
  [ConfChangeType.addLearnerNode]: 'ConfChangeAddLearnerNode',
};
