// The loop of `election.runWhileLeader`: campaign, work, give up the leadership, and start again.
//
// Each term has its own session, so nothing that an earlier term has sent can affect a later one. A
// stop aborts the work first, and keeps the leadership until the work has ended.

import type { Clock } from '../../host/host.js';
import { warnOnce } from '../../host/warnings.js';
import { newRangeRequest } from '../../wire/gen/etcdserverpb.js';
import { asCount, asFunction, REQUEST_CHECKS } from '../calls/arguments.js';
import type { Caller } from '../calls/calls.js';
import { EtcdError, hasReason } from '../calls/etcd-error.js';
import { newLifetime, whileLinked } from '../calls/signals.js';
import { isTransient } from '../calls/transient.js';
import { bounded, persistently, sleep } from '../calls/waits.js';
import { read } from '../keyspace/reads.js';
import { openSession, revokeLease, type Session } from '../keyspace/session.js';
import type { Place } from '../streams/line.js';
import type { Claim } from './claim.js';
import { CLOSED } from '../calls/statuses.js';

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

interface Run {
  readonly prefix: string;
  /** Resolves when the run has ended, or has proved that it still leads. */
  cleared(): Promise<unknown>;
}

/** Between two campaigns, so that work that returns at once does not flood the cluster. */
const PAUSE_MS = 1000;
/** Outlasts an election of the cluster, and delays a shutdown during an outage no longer than that. */
const REVOKE_TIMEOUT_MS = 5000;

/** The runs of all clients of a process, which share its clock. */
const processes = new WeakMap<Clock, Set<Run>>();

export class LeaderLoop {
  private readonly caller: Caller;
  private readonly options: LeaderOptions;
  private readonly candidate: Candidate;
  /** Until its lease is known to be gone. Its key would block the next term for a whole TTL. */
  private session: Session | undefined;

  constructor(caller: Caller, options: LeaderOptions, candidate: Candidate) {
    this.caller = caller;
    this.options = options;
    this.candidate = candidate;
  }

  async run(): Promise<void> {
    const { signal, onRetry = warnOfRetry } = this.options;
    while (!signal?.aborted) {
      try {
        await this.serveTerm();
      } catch (error) {
        if ((signal?.aborted && error === signal.reason) || isClientClosed(error)) return;
        if (!this.mayRetry(error)) throw error;
        onRetry(error);
      } finally {
        await this.endSession().catch(() => undefined);
      }
      await sleep(this.caller, PAUSE_MS, signal).catch(() => undefined);
    }
  }

  private async serveTerm(): Promise<void> {
    const { signal, ttlSeconds } = this.options;
    await this.endSession(signal);
    const session = await openSession(this.caller, { signal, ttlSeconds });
    this.session = session;
    const claim = this.candidate.claim(session);
    const place = await claim.acquire({ signal });
    const run = newLifetime(() => claim.signal.aborted);
    await whileLinked(run, [claim.signal, signal], async () => {
      try {
        await this.workAlone({ session, claim, place }, run.signal);
        run.signal.throwIfAborted();
      } catch (error) {
        // Each library reports an abort in its own way.
        throw run.signal.aborted ? run.signal.reason : error;
      } finally {
        // This aborts whatever the work has left running.
        session.leave();
      }
    });
  }

  /** An earlier run that still leads belongs to another cluster or tenant, and is not waited for. */
  private async workAlone(term: Term, signal: AbortSignal): Promise<void> {
    const { caller, candidate } = this;
    const { prefix } = candidate;
    const { clock } = caller.connection.host;
    const runs = processes.get(clock) ?? new Set();
    const earlier = [...runs].filter((run) => run.prefix === prefix).map((run) => run.cleared());
    const work = bounded(caller, Promise.all(earlier), { signal }).then(() => {
      signal.throwIfAborted();
      return candidate.work(term, signal);
    });
    const ended = work.catch(() => undefined);
    const own = { prefix, cleared: async () => (await this.isLeading(term)) || ended };
    processes.set(clock, runs.add(own));
    await work.finally(() => runs.delete(own));
  }

  private isLeading({ claim: { signal }, place }: Term): Promise<boolean> {
    const request = newRangeRequest({ key: place.key });
    return persistently(this.caller, { signal }, () => read(this.caller, request, { signal })).then(
      ({ count }) => count > 0,
      () => false,
    );
  }

  private async endSession(signal?: AbortSignal): Promise<void> {
    if (this.session === undefined) return;
    this.session.leave();
    try {
      await revokeLease(this.caller, this.session, { signal, timeoutMs: REVOKE_TIMEOUT_MS });
    } catch (error) {
      if (!hasReason(error, 'leaseNotFound')) throw error;
    }
    this.session = undefined;
  }

  private mayRetry(error: unknown): error is EtcdError {
    if (hasReason(error, 'leaseNotFound', 'lockLost', 'released', 'restored', 'noSpace'))
      return true;
    return error instanceof EtcdError && isTransient(this.caller.connection, error);
  }
}

/** A mistake such as a wrong endpoint would otherwise look like a standby that waits. */
function warnOfRetry({ reason, message, hint }: EtcdError): void {
  if (reason === 'released') return;
  warnOnce(`etcdclient: runWhileLeader campaigns again after an error: ${hint ?? message}`);
}

/** A closed cache has the same reason. */
function isClientClosed(error: unknown): boolean {
  return error instanceof EtcdError && error.message === CLOSED.message;
}
