// The loop of `election.runWhileLeader`: campaign, work, give up the leadership, and start again.
//
// Each term has its own session, so nothing that an earlier term has sent can affect a later one. A
// stop aborts the work first, and keeps the leadership until the work has ended.
//
// Runs of one election never overlap in a process. A candidate waits for an earlier run outside the
// wait queue, so that another process can lead meanwhile.

import { Code, type StatusCode } from '../../base/errors.js';
import type { TimerHandle } from '../../host/host.js';
import { warnOnce } from '../../host/warnings.js';
import {
  newPutRequest,
  newRangeRequest,
  newRequestOp,
  newTxnRequest,
  type RangeRequest,
  type RangeResponse,
} from '../../wire/gen/etcdserverpb.js';
import { kvMethods } from '../../wire/gen/methods.js';
import { isAccessLoss } from '../calls/access-loss.js';
import { asCount, asFunction, REQUEST_CHECKS } from '../calls/arguments.js';
import type { Caller } from '../calls/calls.js';
import { EtcdError, exceedsQuota, hasReason, type Reason } from '../calls/etcd-error.js';
import { keyText } from '../calls/keys.js';
import { newLifetime, onAbort, whileLinked } from '../calls/signals.js';
import { isTransient } from '../calls/transient.js';
import { bounded, persistently, sleep } from '../calls/waits.js';
import { openSession, Session } from '../keyspace/session.js';
import { Shutdown } from '../keyspace/shutdown.js';
import type { Place } from '../streams/line.js';
import type { Claim } from './claim.js';
import { type LeaderRun, processOf } from './client-process.js';

/** The options of `election.runWhileLeader()`. */
export interface LeaderOptions {
  /** Stops campaigning, and aborts the signal of the current run. */
  readonly signal?: AbortSignal | undefined;
  /** How long a leader that has crashed blocks its successor; 60 by default. */
  readonly ttlSeconds?: number | undefined;
  /** Receives each error after which the call campaigns again, such as a lost leadership. */
  readonly onRetry?: ((error: EtcdError) => void) | undefined;
}

export const LEADER_CHECKS = {
  signal: REQUEST_CHECKS.signal,
  ttlSeconds: asCount,
  onRetry: asFunction,
};

interface Term {
  readonly session: Session;
  readonly claim: Claim;
  readonly place: Place;
}

interface Candidate {
  readonly prefix: string;
  claim(session: Session): Claim;
  work(term: Term, signal: AbortSignal): unknown;
}

/** Between two campaigns, so that work that returns at once does not flood the cluster. */
const PAUSE_MS = 1000;
/** Outlasts an election of the cluster, and delays a shutdown during an outage no longer than that. */
const REVOKE_TIMEOUT_MS = 5000;
/** Work that outlasts its signal by this time probably ignores it. */
const ABORT_WARNING_MS = 3000;

/** The errors that a new term may fix, in addition to those that every handle retries. */
const RETRIED: Readonly<Record<StatusCode, boolean | readonly Reason[]>> = {
  [Code.ok]: true,
  [Code.canceled]: ['released', 'canceled'],
  [Code.unknown]: ['lockLost'],
  [Code.invalidArgument]: false,
  [Code.deadlineExceeded]: true,
  [Code.notFound]: ['leaseNotFound', 'lockLost'],
  [Code.alreadyExists]: false,
  [Code.permissionDenied]: false,
  [Code.resourceExhausted]: ['noSpace'],
  [Code.failedPrecondition]: false,
  [Code.aborted]: true,
  [Code.outOfRange]: ['compacted'],
  [Code.unimplemented]: false,
  [Code.internal]: true,
  [Code.unavailable]: true,
  [Code.dataLoss]: ['restored'],
  [Code.unauthenticated]: ['accountFailed'],
};

export class LeaderLoop {
  private readonly caller: Caller;
  private readonly options: LeaderOptions;
  private readonly candidate: Candidate;
  /** Of all clients of the process. */
  private readonly runs: Set<LeaderRun>;
  /** Until its lease is known to be gone. Its key would block the next term for a whole TTL. */
  private session: Session | undefined;
  /** Once a campaign has joined the wait queue, a denial is no longer a mistake in the setup. */
  private retriesDenial = false;

  constructor(caller: Caller, options: LeaderOptions, candidate: Candidate) {
    this.caller = caller;
    this.options = options;
    this.candidate = candidate;
    this.runs = processOf(caller).leaderRuns;
  }

  async run(): Promise<void> {
    const { signal, onRetry = warnOfRetry } = this.options;
    while (!signal?.aborted) {
      try {
        await this.serveTerm();
      } catch (error) {
        if (signal?.aborted || this.caller.isClosed()) return;
        if (!this.mayRetry(error)) throw error;
        onRetry(error);
      } finally {
        // The next term repeats a failed revocation. The last one is part of the program's shutdown.
        const ended = this.endSession();
        if (!signal?.aborted) await bounded(this.caller, ended, { signal }).catch(() => undefined);
        if (signal?.aborted) await this.caller.part(Shutdown).dispose('a leadership', ended);
      }
      await sleep(this.caller, PAUSE_MS, signal).catch(() => undefined);
    }
  }

  private async serveTerm(): Promise<void> {
    const { signal, ttlSeconds } = this.options;
    await this.endSession(signal);
    const session = await openSession(this.caller, { signal, ttlSeconds });
    this.session = session;
    await whileLinked(new AbortController(), [session.signal, signal], async (either) => {
      for (const run of this.runs) {
        if (run.claim.signal.aborted && (await this.isBlockedBy(run, either)))
          await bounded(this.caller, run.ended, { signal: either });
      }
    });
    const claim = this.candidate.claim(session);
    const place = await claim.acquire({ signal }).finally(() => {
      this.retriesDenial ||= claim.hasJoined;
    });
    const run = newLifetime(() => claim.signal.aborted);
    await whileLinked(run, [claim.signal, signal], async () => {
      try {
        const work = this.workAlone({ session, claim, place }, run.signal);
        await this.caller.part(Shutdown).protect(session, work);
        run.signal.throwIfAborted();
      } catch (error) {
        // The work's own denial is a mistake in the setup, unless the election is denied too.
        if (error instanceof EtcdError && isAccessLoss(error))
          this.retriesDenial = !(await this.isWritable(place, run.signal));
        // Each library reports an abort in its own way.
        throw run.signal.aborted ? run.signal.reason : error;
      } finally {
        // This aborts whatever the work has left running.
        Session.retire(session);
      }
    });
  }

  /** The server authorizes both branches of a transaction, but runs only the first of this one. */
  private isWritable({ key }: Place, signal: AbortSignal): Promise<boolean> {
    const { caller } = this;
    const requestPut = newPutRequest({ key, prevKv: true });
    const request = newTxnRequest({ failure: [newRequestOp({ requestPut })] });
    const send = (): Promise<unknown> => caller.unary(kvMethods.txn, request, { signal });
    return persistently(caller, { signal }, send).then(
      () => !signal.aborted,
      () => false,
    );
  }

  /** Returns without working if an earlier run has not ended. The next term waits for that one. */
  private async workAlone(term: Term, signal: AbortSignal): Promise<void> {
    const { caller, candidate, runs } = this;
    const checks = Promise.all([...runs].map((run) => this.isBlockedBy(run, signal)));
    const work = bounded(caller, checks, { signal }).then((blocked) =>
      blocked.includes(true) ? undefined : this.work(term, signal),
    );
    const own = { ...term, caller, prefix: candidate.prefix, ended: work.catch(() => undefined) };
    runs.add(own);
    await work.finally(() => runs.delete(own));
  }

  private async work(term: Term, signal: AbortSignal): Promise<void> {
    signal.throwIfAborted();
    const name = JSON.stringify(keyText(this.candidate.prefix.slice(0, -1)));
    const subject = `etcdclient: the function of runWhileLeader for the election ${name}`;
    const late = `${subject} is still running ${ABORT_WARNING_MS / 1000} s after its signal aborted, which delays the next run; pass the signal to its waits`;
    const early = `${subject} returned while it was the leader, so its timers continue beside the next leader; wait until its signal aborts, or call resign() first`;
    let timer: TimerHandle | undefined;
    const unsubscribe = onAbort(signal, () => {
      timer = this.caller.connection.host.timers.after(ABORT_WARNING_MS, () => warnOnce(late));
    });
    try {
      await this.candidate.work(term, signal);
      if (!signal.aborted) warnOnce(early);
    } finally {
      unsubscribe();
      timer?.cancel();
    }
  }

  /** Tenants and test servers can share a cluster ID, so this looks for the run's key in the history. */
  private async isBlockedBy(run: LeaderRun, signal: AbortSignal): Promise<boolean> {
    if (run.prefix !== this.candidate.prefix) return false;
    if (run.caller === this.caller) return true;
    const { key, revision, joined } = run.place;
    try {
      return (await read(this.caller, { key, revision }, signal)).count > 0;
    } catch (error) {
      if (hasReason(error, 'futureRev')) return false;
      if (!hasReason(error, 'compacted')) throw error;
    }
    const { header } = await read(this.caller, { key }, signal);
    if (header?.clusterId !== joined?.clusterId) return false;
    // A run that still leads belongs to another tenant.
    const current = await read(run.caller, { key }, run.claim.signal).catch(() => undefined);
    return !current?.count;
  }

  private async endSession(signal?: AbortSignal): Promise<void> {
    if (this.session === undefined) return;
    Session.retire(this.session);
    await this.session.close({ signal, timeoutMs: REVOKE_TIMEOUT_MS });
    this.session = undefined;
  }

  private mayRetry(error: unknown): error is EtcdError {
    if (!(error instanceof EtcdError)) return false;
    if (this.retriesDenial && isAccessLoss(error)) return true;
    const rule = RETRIED[error.code];
    if (isTransient(this.caller.connection, error) || exceedsQuota(error)) return true;
    return typeof rule === 'object' ? hasReason(error, ...rule) : rule;
  }
}

/** A mistake such as a wrong endpoint would otherwise look like a standby that waits. */
function warnOfRetry({ reason, message, hint }: EtcdError): void {
  if (reason === 'released') return;
  warnOnce(`etcdclient: runWhileLeader campaigns again after an error: ${hint ?? message}`);
}

function read(
  caller: Caller,
  range: Partial<RangeRequest>,
  signal: AbortSignal,
): Promise<RangeResponse> {
  const request = newRangeRequest(range);
  return persistently(caller, { signal }, () => caller.unary(kvMethods.range, request, { signal }));
}
