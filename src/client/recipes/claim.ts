// One attempt to hold a lock or a leadership, from queueing to release.
//
// The signal aborts before this client does anything that lets the next contender proceed, and as
// soon as the client learns that the session has ended or the key was deleted.

import { Code } from '../../base/errors.js';
import { CLIENT_CLEANUP_WAIT_MS } from '../../base/limits.js';
import { inCurrentContext } from '../../host/async-context.js';
import type { CallOptions, ClientCall, GrpcStatus } from '../../rpc/grpc/grpc-channel.js';
import { isAccessLoss } from '../calls/access-loss.js';
import type { Caller, RequestOptions } from '../calls/calls.js';
import { watchDeletion } from '../streams/deletion-watch.js';
import { processOf } from './client-process.js';
import { KeyQueue } from './key-queue.js';
import { keyOf, type LineOptions, type Place, PlaceInLine, releaseKey } from '../streams/line.js';
import { LocalWaiters } from '../streams/local-waiters.js';
import type { Session } from '../keyspace/session.js';
import { Shutdown } from '../keyspace/shutdown.js';
import { hasReason, rejection, type EtcdError, withHint } from '../calls/etcd-error.js';
import { bounded } from '../calls/waits.js';
import { onAbort, newLifetime } from '../calls/signals.js';
import type { ClientStatus } from '../calls/etcd-error.js';
import { type KeySpace, keyText, prefixRange } from '../calls/keys.js';
import { rejectArgument } from '../calls/arguments.js';
import { readRange } from '../streams/read-range.js';

const RELEASED: ClientStatus = {
  reason: 'released',
  code: Code.canceled,
  message: 'etcdclient: the lock or leadership was released',
};

const LOCKED: ClientStatus = {
  code: Code.failedPrecondition,
  message: 'mutex: Locked by another session',
  reason: 'locked',
};

const OVERTAKEN: ClientStatus = {
  code: Code.dataLoss,
  message: 'etcdclient: the cluster was restored from a backup in which another key holds the lock',
  reason: 'restored',
};

export const NO_RESPONSE_HINT =
  'the cluster did not respond before the call joined the wait queue; raise timeoutMs, or check the cluster with "etcdctl endpoint health"';

export interface ClaimOptions extends Omit<LineOptions, 'lease' | 'call' | 'localWaiters'> {
  /** Fails with `locked` instead of waiting. */
  readonly isTry?: boolean;
  readonly space: KeySpace;
}

export class Claim {
  private readonly caller: Caller;
  private readonly session: Session;
  private readonly options: LineOptions & ClaimOptions;
  readonly key: string;
  private readonly lost = newLifetime(() => this.session.signal.aborted);
  private call: CallOptions = {};
  /** Why it ended before its release, if it did. */
  loss: unknown = undefined;
  /** Its key has been in the wait queue. */
  hasJoined = false;
  private line: PlaceInLine | undefined = undefined;
  private place: Place | undefined = undefined;
  private watch: ClientCall | undefined = undefined;
  private verification: ClientCall | undefined = undefined;
  private unsubscribe: (() => void) | undefined = undefined;
  private removal: Promise<GrpcStatus | undefined> | undefined = undefined;
  private onWon: ((place: Place) => void) | undefined = undefined;

  constructor(caller: Caller, session: Session, line: ClaimOptions) {
    this.caller = caller;
    this.session = session;
    this.options = { ...line, lease: session.id, call: {} };
    this.key = keyOf(this.options);
  }

  get signal(): AbortSignal {
    return this.lost.signal;
  }

  /** Without the prefix of its scope. */
  get scopedKey(): string {
    return this.key.slice(this.options.space.prefix.length);
  }

  /** Resolves at the head of the wait queue. Deletes the key if it rejects. */
  async acquire(options: RequestOptions): Promise<Place> {
    const { caller, session, signal } = this;
    caller.expiries.check();
    session.signal.throwIfAborted();
    options.signal?.throwIfAborted();
    if (this.options.isTry && caller.part(KeyQueue).isContended(this.key)) {
      throw caller.connection.errorOf(LOCKED);
    }
    this.call = caller.optionsOf({ requireLeader: options.requireLeader }, false);
    let stopListening = (): void => undefined;
    const won = new Promise<Place>((resolve, reject) => {
      this.onWon = resolve;
      stopListening = onAbort(signal, () => reject(signal.reason));
    });
    this.unsubscribe = onAbort(session.signal, () => {
      this.abort(session.signal.reason);
      // A holder's key ends with the lease.
      if (this.place !== undefined) this.leaveQueue();
    });
    caller.part(KeyQueue).enter(this.key, this.start);
    try {
      const place = await bounded(caller, won, options);
      signal.throwIfAborted();
      return place;
    } catch (error) {
      // A signal's reason reaches the caller unchanged.
      const isAborted = error === options.signal?.reason || error === signal.reason;
      const isTimeout = !isAborted && hasReason(error, 'deadlineExceeded');
      const failure = isTimeout ? withHint(error, this.timeoutHint()) : error;
      await this.release({ timeoutMs: CLIENT_CLEANUP_WAIT_MS }).catch(() => undefined);
      return rejection(failure);
    } finally {
      stopListening();
    }
  }

  private timeoutHint(): string {
    const { prefix, space } = this.options;
    const queue = JSON.stringify(keyText(prefix.slice(space.prefix.length)));
    if (this.line === undefined)
      return `an earlier call with the same session still holds or waits for ${queue}, which is not reentrant; release that first, or raise timeoutMs`;
    if (!this.hasJoined) return NO_RESPONSE_HINT;
    return `another holder did not release ${queue} in time; raise timeoutMs, or omit it to wait without a limit. The oldest key with that prefix counts as the holder, so an ordinary key there blocks it for good`;
  }

  /** Deletes the key. If the wait ends first, the deletion continues in the background. */
  async release(options: RequestOptions): Promise<void> {
    const { caller } = this;
    const wasHeld = !this.signal.aborted;
    if (!wasHeld && !hasReason(this.signal.reason, 'released')) this.loss = this.signal.reason;
    this.abort(caller.connection.errorOf(RELEASED));
    const status = await bounded(caller, this.remove(wasHeld), releaseLimits(caller, options));
    if (status !== undefined && status.code !== Code.ok) throw caller.connection.errorOf(status);
  }

  /** The client's disposal keeps the key until `work` has ended. */
  protect<Result>(work: Promise<Result>): Promise<Result> {
    return this.caller.part(Shutdown).protect(this.session, work);
  }

  /** Waits for a release at the end of an `await using` block. */
  dispose(release: Promise<void>): Promise<void> {
    return this.caller.part(Shutdown).dispose('a lock or leadership', release);
  }

  /** The release of an earlier contender may call this, in the context of another request. */
  private readonly start = inCurrentContext((): void => {
    const { connection } = this.caller;
    if (this.session.signal.aborted) return;
    this.line = new PlaceInLine(
      connection,
      { ...this.options, call: this.call, localWaiters: this.caller.part(LocalWaiters) },
      {
        onWait: () => {
          this.hasJoined = true;
          if (this.options.isTry) this.abort(connection.errorOf(LOCKED));
        },
        onUncertain: () => this.caller.part(KeyQueue).sweepUntil(this.key, this.session.signal),
        onEnd: (status, place) => {
          if (place === undefined) this.abort(connection.errorOf(status));
          else this.hold(place);
        },
      },
    );
  });

  private hold(place: Place): void {
    const { connection } = this.caller;
    const { key, revision: createRevision, won } = place;
    this.place = place;
    this.hasJoined = true;
    if (this.signal.aborted) return;
    processOf(this.caller).claims.add(this);
    const onResumed = (): void => this.verify(place);
    const watched = { key, createRevision, seenAt: won?.revision ?? createRevision, onResumed };
    this.watch = watchDeletion(connection, watched, {}, (failure) => {
      this.abort(failure === undefined ? this.deletionError() : connection.errorOf(failure));
      if (failure === undefined) this.leaveQueue();
      else void this.remove();
    });
    this.onWon?.(place);
  }

  /** A restore can bring back the keys that were ahead of this one. */
  private verify({ revision }: Place): void {
    const { connection } = this.caller;
    const { prefix, capacity: limit = 1 } = this.options;
    const ahead = { ...prefixRange(prefix), maxCreateRevision: revision - 1, limit };
    this.verification?.cancel();
    this.verification = readRange(connection, ahead, {}, (status, response) => {
      if (response !== undefined && response.kvs.length < limit) return;
      this.abort(connection.errorOf(response === undefined ? status : OVERTAKEN));
      void this.remove();
    });
  }

  private deletionError(): EtcdError {
    const message = `etcdclient: the key ${JSON.stringify(this.key)} was deleted, or its lease expired or was revoked`;
    return this.caller.connection.errorOf({ code: Code.notFound, message, reason: 'lockLost' });
  }

  private abort(reason: unknown): void {
    processOf(this.caller).claims.delete(this);
    this.watch?.cancel();
    this.verification?.cancel();
    this.unsubscribe?.();
    this.lost.abort(reason);
  }

  /** Concurrent releases share one deletion, so that neither mistakes the other for a loss. */
  private remove(wasHeld = false): Promise<GrpcStatus | undefined> {
    this.removal ??= new Promise<GrpcStatus | undefined>((resolve) => {
      const done = (status?: GrpcStatus, wasGone = false): void => {
        if (wasHeld && wasGone) this.loss = this.deletionError();
        const outcome = status ?? this.line?.removalStatus;
        if (outcome !== undefined && isAccessLoss(outcome))
          this.caller.part(KeyQueue).sweepWhenAllowed(this.key, this.session.signal);
        this.leaveQueue();
        resolve(status);
      };
      if (this.place !== undefined) releaseKey(this.caller.connection, this.place, done);
      else if (this.line !== undefined) this.line.leave(done);
      else done();
    }).finally(() => {
      this.removal = undefined;
    });
    return this.removal;
  }

  private leaveQueue(): void {
    this.caller.part(KeyQueue).leave(this.key, this.start);
  }
}

/** Unlock and Resign succeed for any key, so one that lacks its namespace would release nothing. */
export function checkRawRelease(caller: Caller, path: string, request: object): void {
  if (path !== '/v3lockpb.Lock/Unlock' && path !== '/v3electionpb.Election/Resign') return;
  const { leader, key = leader?.key } = request as { key?: string; leader?: { key: string } };
  const held = [...processOf(caller).claims];
  if (held.some((claim) => claim.key === key) || !held.some((claim) => claim.scopedKey === key))
    return;
  const name = leader === undefined ? 'request.key' : 'request.leader.key';
  rejectArgument(name, 'the fullKey of a lock or leadership that was acquired under within()', key);
}

/** Ignores a signal that has aborted already: it is that of the work, or derived from the lock's. */
export function releaseLimits(caller: Caller, options: RequestOptions): RequestOptions {
  const { timeoutMs, signal } = caller.withTimeout(options);
  return { timeoutMs, signal: signal?.aborted ? undefined : signal };
}
