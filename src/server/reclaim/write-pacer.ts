// Delays writes while a burst outruns the compactions, so that the file stays near the quota. It never
// fails a write: a delay ends early enough for the write's deadline.

import { copyBytes } from '../../base/bytes.js';
import { Errors } from '../../base/errors.js';
import type { Host, TimerHandle } from '../../host/host.js';
import { RequestKind } from '../../wire/internal-raft-request.js';
import type { Proposal, ProposalCaller } from '../requests/propose.js';
import { ABANDONED } from '../requests/write-admission.js';
import type { Answer } from '../state/applied.js';

const DELAY_US_MAX = 2_000_000;
const POLL_MS = 10;

export interface WritePacerPorts {
  readonly host: Pick<Host, 'clock' | 'timers'>;
  /** A write passes while this member has fewer bytes in flight. */
  readonly allowanceBytes: () => number;
  readonly propose: (request: Proposal, answer: Answer, caller?: ProposalCaller) => void;
  readonly onDelayed: () => void;
  /** Precedes each attempt to release the delayed writes. */
  readonly onPoll: () => void;
}

interface DelayedWrite {
  readonly request: Proposal;
  readonly answer: Answer;
  readonly caller: ProposalCaller | undefined;
  readonly untilUs: number;
}

export class WritePacer {
  private readonly ports: WritePacerPorts;
  /** In the order of arrival. */
  private readonly delayed = new Set<DelayedWrite>();
  private inFlightBytes = 0;
  private timer: TimerHandle | undefined;

  constructor(ports: WritePacerPorts) {
    this.ports = ports;
  }

  get isDelaying(): boolean {
    return this.delayed.size > 0;
  }

  submit(request: Proposal, answer: Answer, caller?: ProposalCaller): void {
    const { kind, bytes, deadlineUs = Infinity } = request;
    // A delete waits only so that it does not overtake a put.
    const adds = kind === RequestKind.put || kind === RequestKind.txn;
    const mustWait = this.isDelaying
      ? adds || kind === RequestKind.deleteRange
      : adds && !this.hasAllowance();
    if (!mustWait) {
      this.propose(request, answer, caller);
      return;
    }
    const nowUs = this.ports.host.clock.monotonicUs();
    const untilUs = nowUs + Math.min(DELAY_US_MAX, (deadlineUs - nowUs) / 3);
    this.delayed.add({ request: { ...request, bytes: copyBytes(bytes) }, answer, caller, untilUs });
    this.ports.onDelayed();
    this.timer ??= this.ports.host.timers.after(POLL_MS, () => this.release());
  }

  /** Nothing is proposed afterwards. A member that has failed does not respond either. */
  halt(): void {
    this.timer?.cancel();
  }

  stop(): void {
    this.halt();
    for (const write of this.delayed) write.answer(Errors.stopped);
    this.delayed.clear();
  }

  /** Proposes the writes that fit now, and those that cannot wait any longer. */
  private release(): void {
    this.ports.onPoll();
    const nowUs = this.ports.host.clock.monotonicUs();
    for (const write of [...this.delayed]) {
      if (write.untilUs > nowUs && !this.hasAllowance()) continue;
      this.delayed.delete(write);
      if (write.caller?.isAbandoned?.()) write.answer(ABANDONED);
      else this.propose(write.request, write.answer, write.caller);
    }
    const { timers } = this.ports.host;
    this.timer = this.isDelaying ? timers.after(POLL_MS, () => this.release()) : undefined;
  }

  private hasAllowance(): boolean {
    return this.inFlightBytes < this.ports.allowanceBytes();
  }

  private propose(request: Proposal, answer: Answer, caller: ProposalCaller | undefined): void {
    const sizeBytes = request.bytes.length;
    this.inFlightBytes += sizeBytes;
    const finish: Answer = (outcome) => {
      this.inFlightBytes -= sizeBytes;
      answer(outcome);
    };
    this.ports.propose(request, finish, caller);
  }
}
