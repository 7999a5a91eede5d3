// One attempt to hold a lock or a leadership, from queueing to release.
//
// The signal aborts before this client does anything that lets the next contender proceed, and as
// soon as the client learns that the session has ended or the key was deleted.

import { Code } from '../../base/errors.js';
import { CLIENT_CLEANUP_WAIT_MS } from '../../base/limits.js';
import type { ClientCall, GrpcStatus } from '../../rpc/grpc/grpc-channel.js';
import type { Caller, RequestOptions } from '../calls/calls.js';
import { watchDeletion } from '../streams/deletion-watch.js';
import { keyQueueOf } from './key-queue.js';
import { keyOf, type LineOptions, type Place, PlaceInLine, removeKey } from '../streams/line.js';
import type { Session } from '../keyspace/session.js';
import { rejection } from '../calls/etcd-error.js';
import { bounded, onAbort } from '../calls/waits.js';
import type { ClientStatus } from '../calls/etcd-error.js';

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

export interface ClaimOptions extends Omit<LineOptions, 'lease' | 'call'> {
  /** Fails with `locked` instead of waiting. */
  readonly isTry?: boolean;
}

export class Claim {
  private readonly caller: Caller;
  private readonly session: Session;
  private readonly options: LineOptions & ClaimOptions;
  private readonly key: string;
  private readonly lost = new AbortController();
  private line: PlaceInLine | undefined = undefined;
  private place: Place | undefined = undefined;
  private watch: ClientCall | undefined = undefined;
  private unsubscribe: (() => void) | undefined = undefined;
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

  /** Resolves at the head of the wait queue. Deletes the key if it rejects. */
  async acquire(options: RequestOptions): Promise<Place> {
    const { caller, session, signal } = this;
    session.signal.throwIfAborted();
    options.signal?.throwIfAborted();
    if (this.options.isTry && keyQueueOf(caller.connection).isContended(this.key)) {
      throw caller.connection.errorOf(LOCKED);
    }
    const won = new Promise<Place>((resolve, reject) => {
      this.onWon = resolve;
      signal.addEventListener('abort', () => reject(signal.reason));
    });
    this.unsubscribe = onAbort(session.signal, () => {
      this.abort(session.signal.reason);
      // A holder's key ends with the lease.
      if (this.place !== undefined) this.leaveQueue();
    });
    keyQueueOf(caller.connection).enter(this.key, this.start);
    try {
      const place = await bounded(caller, won, options);
      signal.throwIfAborted();
      return place;
    } catch (error) {
      await this.release({ timeoutMs: CLIENT_CLEANUP_WAIT_MS }).catch(() => undefined);
      return rejection(error);
    }
  }

  /** Deletes the key. If the wait ends first, the deletion continues in the background. */
  async release(options: RequestOptions): Promise<void> {
    const { caller } = this;
    this.abort(caller.connection.errorOf(RELEASED));
    // Only the timeout applies: the caller's signal may be the one that was just aborted.
    const limits = caller.optionsOf(options, true);
    const status = await bounded(caller, this.remove(), limits);
    if (status !== undefined && status.code !== Code.ok) throw caller.connection.errorOf(status);
  }

  private readonly start = (): void => {
    const { connection } = this.caller;
    if (this.session.signal.aborted) return;
    this.line = new PlaceInLine(connection, this.options, {
      onWait: () => {
        if (this.options.isTry) this.abort(connection.errorOf(LOCKED));
      },
      onUncertain: () => keyQueueOf(connection).sweepUntil(this.key, this.session.signal),
      onEnd: (status, place) => {
        if (place === undefined) this.abort(connection.errorOf(status));
        else this.hold(place);
      },
    });
  };

  private hold(place: Place): void {
    const { connection } = this.caller;
    const { key, revision: createRevision, won } = place;
    this.place = place;
    if (this.signal.aborted) return;
    const watched = { key, createRevision, seenAt: won?.revision ?? createRevision };
    this.watch = watchDeletion(connection, watched, {}, (failure) => {
      const message = `etcdclient: the key ${JSON.stringify(key)} was deleted, or its lease expired or was revoked`;
      this.abort(
        connection.errorOf(failure ?? { code: Code.notFound, message, reason: 'lockLost' }),
      );
      if (failure === undefined) this.leaveQueue();
      else void this.remove();
    });
    this.onWon?.(place);
  }

  private abort(reason: unknown): void {
    this.watch?.cancel();
    this.unsubscribe?.();
    this.lost.abort(reason);
  }

  private remove(): Promise<GrpcStatus | undefined> {
    return new Promise((resolve) => {
      const done = (status?: GrpcStatus): void => {
        this.leaveQueue();
        resolve(status);
      };
      if (this.place !== undefined) removeKey(this.caller.connection, this.place, done);
      else if (this.line !== undefined) this.line.leave(done);
      else done();
    });
  }

  private leaveQueue(): void {
    keyQueueOf(this.caller.connection).leave(this.key, this.start);
  }
}
