// What a worker does with the claims of one session: read their data, and finish or move their jobs.
//
// A claim is valid while both its entry and the worker's key exist. Every write compares the worker's
// key. While that exists, only the worker itself removes the entry.
// biome-ignore-all lint/suspicious/noThenProperty: the name of a transaction's branch

import { Code } from '../../../base/errors.js';
import type { TimerHandle } from '../../../host/host.js';
import { clientError, hasReason } from '../../calls/etcd-error.js';
import type { KeyValue } from '../../calls/key-value.js';
import { del, get, type Operation, put } from '../../calls/operations.js';
import { type Lifetime, onAbort } from '../../calls/signals.js';
import { TIMED_OUT } from '../../calls/statuses.js';
import { grantLease, type Lease } from '../../keyspace/session.js';
import { type Condition, compare, type Operations, txn } from '../../keyspace/txn.js';
import { type BatchWrite, type JobBatches, readBatches, writeBatches } from './job-batches.js';
import { type JobHistory, type JobKeys, timedKey } from './job-keys.js';
import { LAST_WRITES_MS, repeatPromptly, repeatTxn, type Store } from './repeatable-txn.js';

/** The ID of a finished job is kept for between one and two times this. */
const ID_RETENTION_SECONDS = 300;
/** The expiry of a lease deletes all its keys in one revision. */
const IDS_PER_LEASE_MAX = 10_000;

export interface JobClaim {
  readonly id: string;
  readonly entry: KeyValue;
}

/** The job's own part of the transaction that finishes it. */
export interface AckSteps {
  readonly if?: readonly Condition[] | undefined;
  readonly then?: Operations | undefined;
}

interface WorkerSession {
  readonly isWorking: Condition;
  readonly lifetime: Lifetime;
  /** Aborts when the worker begins to stop. */
  readonly stopping: AbortSignal;
}

interface IdLease {
  readonly granted: Promise<Lease>;
  readonly untilUs: number;
  uses: number;
}

export class JobClaims {
  /** Aborts when the session may have ended, or the worker has given it up. */
  readonly signal: AbortSignal;
  private readonly store: Store;
  private readonly keys: JobKeys;
  private readonly session: WorkerSession;
  private readonly reads: JobBatches<string, KeyValue | undefined>;
  private readonly writes: JobBatches<BatchWrite, void>;
  private idLease: IdLease | undefined;

  constructor(store: Store, keys: JobKeys, session: WorkerSession) {
    this.store = store;
    this.keys = keys;
    this.session = session;
    this.signal = session.lifetime.signal;
    this.reads = readBatches(store);
    this.writes = writeBatches(store, [session.isWorking]);
  }

  /** Undefined if the data was deleted, or another worker has finished the job. */
  async read({ id }: JobClaim): Promise<KeyValue | undefined> {
    const jobKey = this.keys.job(id);
    const item = { jobKey, step: jobKey, sizeBytes: jobKey.length };
    const data = await this.reads.add(item, { signal: this.signal });
    return data?.lease === 0n ? data : undefined;
  }

  finish(claim: JobClaim): Promise<unknown> {
    return this.withIdLease((lease) => this.write(claim, [this.finished(claim, lease)], true));
  }

  move(claim: JobClaim, key: string, history: JobHistory): Promise<unknown> {
    return this.write(claim, [put(key, JSON.stringify(history))]);
  }

  /** Returns a job that has not started to its place in the queue. */
  release(claim: JobClaim, history: JobHistory): Promise<unknown> {
    return this.move(claim, timedKey(this.keys.waiting, history.timeUs, claim.id), history);
  }

  /** Counts a loss in advance, which stays if the session ends during the run. Returns the changed claim. */
  async countLoss({ id, entry }: JobClaim): Promise<JobClaim> {
    const history = entry.json<JobHistory>();
    const counted = JSON.stringify({ ...history, losses: history.losses + 1 });
    const count = txn({ if: [isUnchanged(entry)], then: [put(entry.key, counted)] });
    const steps = { if: [this.session.isWorking], then: [count, get(entry.key)] as const };
    const result = await repeatTxn(this.store, steps, { signal: this.signal });
    const changed = result.succeeded ? result.results[1] : undefined;
    if (changed !== undefined) return { id, entry: changed };
    throw clientError(Code.notFound, 'lockLost', 'the worker has lost its claims');
  }

  drop(claim: JobClaim): Promise<unknown> {
    return this.write(claim, []);
  }

  /** Not batched, because the steps of two jobs may conflict. */
  async finishWith(claim: JobClaim, steps: AckSteps): Promise<void> {
    const { entry, id } = claim;
    const isClaimed = [this.session.isWorking, isUnchanged(entry)];
    const write = this.withIdLease((lease) => {
      const all = {
        if: [...isClaimed, ...(steps.if ?? [])],
        then: [del(entry.key), this.finished(claim, lease), ...(steps.then ?? [])],
        else: [get(this.keys.job(id)), txn({ if: isClaimed })] as const,
      };
      return repeatTxn(this.store, all, { signal: this.signal });
    });
    const result = await this.unlessStopOutlasted(write);
    if (result.succeeded) return;
    const [job, check] = result.results;
    // An earlier copy of the transaction was applied.
    if (job !== undefined && job.lease !== 0n && job.text === String(entry.modRevision)) return;
    const subject = `the job ${JSON.stringify(id)} was not acknowledged`;
    throw check.succeeded
      ? clientError(Code.aborted, 'conflict', `${subject}, because a condition of ack() is false`)
      : clientError(
          Code.notFound,
          'lockLost',
          `${subject}, because this worker has lost its claim`,
        );
  }

  /** A stop waits for the handlers, so one that waits for etcd in an outage makes it give up the session. */
  private unlessStopOutlasted<Result>(write: Promise<Result>): Promise<Result> {
    const { lifetime, stopping } = this.session;
    const { connection } = this.store.caller;
    let timer: TimerHandle | undefined;
    const startTimer = (): void => {
      const giveUp = (): void => lifetime.abort(connection.errorOf(TIMED_OUT));
      timer = connection.host.timers.after(LAST_WRITES_MS, giveUp);
    };
    if (stopping.aborted) startTimer();
    const unsubscribe = onAbort(stopping, startTimer);
    return write.finally(() => {
      unsubscribe();
      timer?.cancel();
    });
  }

  private finished({ id, entry }: JobClaim, lease: Lease): Operation<unknown> {
    return put(this.keys.job(id), String(entry.modRevision), { lease });
  }

  private write({ id, entry }: JobClaim, puts: Operations, isCertain = false): Promise<unknown> {
    const step = {
      condition: isUnchanged(entry),
      operations: [del(entry.key), ...puts],
      isCertain,
    };
    const item = { jobKey: id, step, sizeBytes: 3 * entry.key.length };
    return this.writes.add(item, { signal: this.signal });
  }

  /** Repeats `write` once with a new lease, if the shared one was revoked or expired in an outage. */
  private async withIdLease<Result>(write: (lease: Lease) => Promise<Result>): Promise<Result> {
    const shared = this.useIdLease();
    try {
      return await write(await shared.granted);
    } catch (error) {
      if (!hasReason(error, 'leaseNotFound')) throw error;
      if (this.idLease === shared) this.idLease = undefined;
      return write(await this.useIdLease().granted);
    }
  }

  private useIdLease(): IdLease {
    const { caller } = this.store;
    const nowUs = caller.connection.host.clock.monotonicUs();
    const { idLease, signal } = this;
    if (idLease && nowUs < idLease.untilUs && idLease.uses++ < IDS_PER_LEASE_MAX) return idLease;
    const granted = repeatPromptly(caller, { signal }, (timeoutMs) =>
      grantLease(caller, 2 * ID_RETENTION_SECONDS, { signal, timeoutMs }),
    );
    granted.catch(() => {
      this.idLease = undefined;
    });
    this.idLease = { granted, untilUs: nowUs + ID_RETENTION_SECONDS * 1e6, uses: 1 };
    return this.idLease;
  }
}

function isUnchanged(entry: KeyValue): Condition {
  return compare(entry.key, 'modRevision', '=', entry.modRevision);
}
