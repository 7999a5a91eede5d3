// Handing over the leadership: because somebody asks for it, or because this member stops.
//
// Raft does it (the successor gets what it lacks, then it stands for election at once) and gives up
// after an election timeout; meanwhile proposals are dropped. Here it is decided who may lead, and
// waited until that member does. Source: etcd server/etcdserver/server.go (MoveLeader,
// TryTransferLeadershipOnShutdown).

import { type EtcdError, Errors, isEtcdError } from '../../base/errors.js';
import type { Logger } from '../../base/log.js';
import { hex, type MemberId } from '../../base/units.js';
import type { Membership } from '../../cluster/membership.js';
import type { Clock, TimerHandle, Timers } from '../../host/host.js';
import { runningClock } from '../../host/running-clock.js';
import type { Raft } from '../../raft/raft.js';
import { type Answer, DONE } from '../state/applied.js';
import { chooseSuccessor, type SuccessorPorts } from './successor.js';

export interface LeadershipPorts extends SuccessorPorts {
  readonly clock: Clock;
  readonly timers: Timers;
  readonly log: Logger;
  /** How long a member that stops waits for its successor. */
  readonly timeoutMs: number;
  /** So soon everybody has heard of a new leader. */
  readonly heartbeatMs: number;
  readonly membership: () => Membership;
  readonly raft: Pick<Raft, 'transferLeadership'> & SuccessorPorts['raft'];
  /** 0n: nobody is known to lead. */
  readonly lead: () => MemberId;
  /** An operator wants this member to lead. */
  readonly onChosen: (id: MemberId) => void;
  readonly scheduleTurn: () => void;
}

interface Transfer {
  readonly to: MemberId;
  readonly answer: Answer;
}

export class Leadership {
  private readonly ports: LeadershipPorts;
  private readonly transfers = new Set<Transfer>();

  constructor(ports: LeadershipPorts) {
    this.ports = ports;
  }

  /** Like `moveTo`, for an operator, whose choice automatic transfers respect. */
  choose(to: MemberId, answer: Answer): { cancel(): void } {
    if (this.refusal(to) === undefined) this.ports.onChosen(to);
    return this.moveTo(to, answer);
  }

  /** `answer` comes when the other leads. Whoever asks says how long that may take. */
  moveTo(to: MemberId, answer: Answer): { cancel(): void } {
    const refusal = this.refusal(to);
    if (refusal !== undefined) answer(refusal);
    else if (to === this.ports.lead()) answer(DONE);
    else return this.transfer(to, answer);
    return { cancel: () => undefined };
  }

  /** This member stops: another one goes on. `done` in any case. */
  handOver(done: () => void): void {
    const { membership, lead, log } = this.ports;
    const { localId } = membership();
    if (lead() === localId && membership().configuration().voters.length > 1) {
      new Handover(this.ports, this, done).askNext();
      return;
    }
    if (lead() === localId) {
      log.info('skipped leadership transfer for single voting member cluster', {
        'local-member-id': hex(localId),
        'current-leader-member-id': hex(localId),
      });
    }
    done();
  }

  /** Somebody else leads now, or nobody. */
  onLead(lead: MemberId): void {
    for (const transfer of [...this.transfers]) {
      if (transfer.to !== lead) continue;
      this.transfers.delete(transfer);
      // Who waits may be about to close the log, which this turn still writes to.
      this.ports.timers.endOfTurn(() => transfer.answer(DONE));
    }
  }

  stop(): void {
    for (const transfer of [...this.transfers]) transfer.answer(Errors.stopped);
    this.transfers.clear();
  }

  private refusal(to: MemberId) {
    const { membership, lead } = this.ports;
    if (lead() !== membership().localId) return Errors.notLeader;
    const member = membership().member(to);
    return member === undefined || member.isLearner ? Errors.badLeaderTransferee : undefined;
  }

  private transfer(to: MemberId, answer: Answer): { cancel(): void } {
    const { membership, raft, log, scheduleTurn } = this.ports;
    const transfer = { to, answer };
    this.transfers.add(transfer);
    log.info('leadership transfer starting', {
      'local-member-id': hex(membership().localId),
      'current-leader-member-id': hex(membership().localId),
      'transferee-member-id': hex(to),
    });
    raft.transferLeadership(to);
    scheduleTurn();
    return { cancel: () => this.transfers.delete(transfer) };
  }
}

/**
 * The search for a successor.
 *
 * The others may be stopping as well. So it is looked every heartbeat whether the successor is
 * still there; if not, the next one is asked, and when nobody is left there is nothing to wait for.
 */
class Handover {
  private readonly ports: LeadershipPorts;
  private readonly leadership: Leadership;
  private readonly done: () => void;
  private readonly deadline: TimerHandle;
  private look: TimerHandle | undefined = undefined;
  private transfer: { cancel(): void } | undefined = undefined;
  private isOver = false;

  constructor(ports: LeadershipPorts, leadership: Leadership, done: () => void) {
    this.ports = ports;
    this.leadership = leadership;
    this.done = done;
    this.deadline = runningClock(ports).after(ports.timeoutMs, () => {
      this.end(Errors.leaderTransferTimeout);
    });
  }

  askNext(): void {
    const { membership, lead } = this.ports;
    const leader = lead();
    const successor = chooseSuccessor(this.ports);
    // The last one asked may have stood, and gone: then nobody leads, or a third one does.
    if (leader !== membership().localId) this.end(leader === 0n ? Errors.unhealthy : undefined);
    else if (successor === undefined) this.end(Errors.unhealthy);
    else {
      this.lookAfter(successor);
      this.transfer = this.leadership.moveTo(successor, (outcome) => {
        this.end(isEtcdError(outcome) ? outcome : undefined);
      });
    }
  }

  private lookAfter(successor: MemberId): void {
    const { timers, heartbeatMs, activeSinceUs, lead, membership } = this.ports;
    this.look = timers.after(heartbeatMs, () => {
      const isSettled = lead() !== 0n && lead() !== membership().localId;
      if (activeSinceUs(successor) !== undefined && !isSettled) {
        this.lookAfter(successor);
        return;
      }
      this.transfer?.cancel();
      this.askNext();
    });
  }

  /** Not before the others know of the successor: what they send here is passed on to it. */
  private end(error: EtcdError | undefined): void {
    if (this.isOver) return;
    this.isOver = true;
    this.deadline.cancel();
    this.look?.cancel();
    this.transfer?.cancel();
    const { timers, heartbeatMs, log, membership } = this.ports;
    if (error === undefined) {
      timers.after(heartbeatMs, this.done);
      return;
    }
    const id = hex(membership().localId);
    log.warn('leadership transfer failed', { 'local-member-id': id, error: error.message });
    this.done();
  }
}
