// One run of a job, as its handler sees it.

import { rejectArgument } from '../../calls/arguments.js';
import { Printable } from '../../calls/printable.js';
import { type Lifetime, newLifetime, onAbort } from '../../calls/signals.js';
import type { Unchecked } from '../../calls/unchecked.js';
import { checkSteps } from '../../keyspace/txn.js';
import type { AckSteps, JobClaim, JobClaims } from './job-claims.js';

/** What the handler of `jobQueue.work()` receives. */
export interface Job<Data = Unchecked> {
  readonly id: string;
  readonly data: Data;
  /** One more than the number of runs that threw. */
  readonly attempt: number;
  /** A fencing token: it grows with each claim of this job. */
  readonly token: number;
  /** Aborts when the claim may be lost. */
  readonly signal: AbortSignal;
  /**
   * Finishes the job in one transaction with the operations of `then`. Rejects with `lockLost` if the
   * claim is lost, and with `conflict` if a condition of `if` is false.
   */
  ack(steps?: AckSteps): Promise<void>;
}

export class JobRun<Data> extends Printable implements Job<Data> {
  readonly id: string;
  readonly data: Data;
  readonly attempt: number;
  readonly token: number;
  isAcknowledged = false;
  private readonly claims: JobClaims;
  private readonly claim: JobClaim;
  private lifetime: Lifetime | undefined;
  private unlink: (() => void) | undefined;
  private pendingAck: Promise<void> | undefined;
  private hasEnded = false;

  constructor(claims: JobClaims, claim: JobClaim, attempt: number, data: Data) {
    super();
    this.id = claim.id;
    this.data = data;
    this.attempt = attempt;
    this.token = claim.entry.modRevision;
    this.claims = claims;
    this.claim = claim;
  }

  /** Each job has its own, because Node warns of a signal with more than ten listeners. */
  get signal(): AbortSignal {
    const { signal } = this.claims;
    if (this.lifetime !== undefined) return this.lifetime.signal;
    if (this.hasEnded || signal.aborted) return signal;
    const lifetime = newLifetime(() => signal.aborted);
    this.unlink = onAbort(signal, () => lifetime.abort(signal.reason));
    this.lifetime = lifetime;
    return lifetime.signal;
  }

  readonly ack = async (given?: AckSteps): Promise<void> => {
    const steps = checkSteps(given ?? {});
    if ('else' in steps) rejectArgument('steps', 'an object with the arrays if and then', given);
    if (this.hasEnded || this.isAcknowledged || this.pendingAck !== undefined)
      throw new TypeError(
        `etcdclient: call ack() of the job ${JSON.stringify(this.id)} only once, and before its handler returns`,
      );
    this.pendingAck = this.claims.finishWith(this.claim, steps);
    try {
      await this.pendingAck;
      this.isAcknowledged = true;
    } finally {
      this.pendingAck = undefined;
    }
  };

  toJSON(): object {
    return { id: this.id, data: this.data, attempt: this.attempt, token: this.token };
  }

  /** Rejects if the handler throws, or if an `ack()` fails that the handler did not wait for. */
  async run(handler: (job: Job<Data>) => unknown): Promise<void> {
    try {
      this.claims.signal.throwIfAborted();
      await handler(this);
    } finally {
      this.hasEnded = true;
      this.unlink?.();
      if (this.pendingAck !== undefined) await this.pendingAck;
    }
  }
}
