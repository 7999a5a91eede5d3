// Leases: `client.grantLease`, and `client.openSession` for one that is kept alive.
//
// A session lives as long as this program and some member can talk to each other. Everything that
// stands on it (keys, locks, leaderships) ends with it; `signal` tells when that is so, before the
// server gives those to others. Hand the signal to whatever may only run under the session.

import { Code } from '../../base/errors.js';
import type { LeaseKeepAliveResponse } from '../../wire/gen/etcdserverpb.js';
import type { Caller, RequestOptions } from '../calls/calls.js';
import { EtcdError, rejection } from '../calls/etcd-error.js';
import { Inbox } from '../calls/inbox.js';
import { leaseMethods } from '../../wire/gen/methods.js';
import { type LeaseLike, leaseIdOf } from '../calls/operations.js';
import { Renewal } from '../streams/renewal.js';
import { bounded, outlastingOutage, remaining } from '../calls/waits.js';
import {
  asReference,
  asSeconds,
  checkOptions,
  objectWith,
  REQUEST_CHECKS,
} from '../calls/arguments.js';
import { Printable, withJson } from '../calls/printable.js';
import { newLifetime } from '../calls/signals.js';
import { CLOSED } from '../calls/statuses.js';
import { Shutdown } from './shutdown.js';
import type { Unchecked } from '../calls/unchecked.js';

export interface Lease {
  readonly id: bigint;
  /** What the server granted: at least its minimum of some seconds. */
  readonly ttlSeconds: number;
}

export interface LeaseLife {
  /** Seconds until it ends; undefined: there is no such lease. */
  readonly leftSeconds: number | undefined;
  readonly ttlSeconds: number;
}

export interface SessionOptions<LeaseOption = Unchecked> extends RequestOptions {
  /** How long the session outlives this program, or the connection; 60 s if not given. */
  readonly ttlSeconds?: number | undefined;
  /** Keeps a lease alive that exists already. */
  readonly lease?: LeaseOption | undefined;
}

const SESSION_TTL_SECONDS = 60;

export const SESSION_CHECKS = { ttlSeconds: asSeconds, lease: asReference, ...REQUEST_CHECKS };
export const asSession = objectWith('leave', 'a session from openSession()');

export async function grantLease(
  caller: Caller,
  ttlSeconds: number,
  options: RequestOptions,
): Promise<Lease> {
  const request = { ttl: ttlSeconds, id: 0n };
  const { id, ttl } = await caller.unary(leaseMethods.leaseGrant, request, options);
  return withJson({ id, ttlSeconds: ttl });
}

export async function revokeLease(
  caller: Caller,
  lease: LeaseLike,
  options: RequestOptions,
): Promise<void> {
  await caller.unary(leaseMethods.leaseRevoke, { id: leaseIdOf(lease) }, options);
}

export async function lookUpLease(
  caller: Caller,
  lease: LeaseLike,
  options: RequestOptions,
): Promise<LeaseLife> {
  const request = { id: leaseIdOf(lease), keys: false };
  const answer = await caller.unary(leaseMethods.leaseTimeToLive, request, options);
  const leftSeconds = answer.ttl === -1 && answer.grantedTtl === 0 ? undefined : answer.ttl;
  return { leftSeconds, ttlSeconds: answer.grantedTtl };
}

/** Renewal continues while the reader is behind; responses are dropped meanwhile. */
export function keepAliveResponses(
  { connection }: Caller,
  lease: LeaseLike,
): AsyncIterableIterator<LeaseKeepAliveResponse> {
  let isPaused = false;
  const source = {
    pause: () => {
      isPaused = true;
    },
    resume: () => {
      isPaused = false;
    },
    cancel: () => renewal.stop(),
  };
  const inbox = new Inbox<LeaseKeepAliveResponse>(source, undefined);
  const renewal = new Renewal(
    connection,
    { id: leaseIdOf(lease), ttlSeconds: 0, grantedUs: 0 },
    {
      onRenewed: (response) => {
        if (!isPaused) inbox.put(response);
      },
      onLost: (status) => inbox.finish(connection.errorOf(status)),
    },
  );
  return inbox;
}

export class Session extends Printable implements Lease {
  readonly id: bigint;
  readonly ttlSeconds: number;
  /** Aborted when the lease has ended or may have; its reason is an EtcdError. */
  readonly signal: AbortSignal;
  private readonly caller: Caller;
  private readonly renewal: Renewal;
  private readonly lost = newLifetime(() => this.renewal.checkExpiry());
  /** `close` was called, and no revocation has succeeded yet. */
  private isRevocationDue = false;
  /** Undefined if the lease existed before the session, and so may have other users. */
  private readonly shutdown: Shutdown | undefined;

  constructor(caller: Caller, lease: Lease, grantedUs: number, isOwn: boolean) {
    super();
    this.caller = caller;
    this.shutdown = isOwn ? caller.part(Shutdown) : undefined;
    this.id = lease.id;
    this.ttlSeconds = lease.ttlSeconds;
    const { lost } = this;
    this.signal = lost.signal;
    const { connection } = caller;
    this.renewal = new Renewal(
      connection,
      { ...lease, grantedUs },
      {
        onLost: (status) => {
          caller.expiries.delete(this.renewal);
          this.shutdown?.onLeft(this);
          lost.abort(connection.errorOf(status));
        },
      },
    );
    caller.expiries.add(this.renewal);
    this.shutdown?.onOpened(this, () => this.renewal.lose(CLOSED));
  }

  /** Like `leave`, for a lease that is no longer needed: `close` and the client's disposal revoke it. */
  static retire(session: Session): void {
    session.isRevocationDue = true;
    session.shutdown?.onRevocationDue(session);
    session.leave();
  }

  toJSON(): object {
    return { id: String(this.id), ttlSeconds: this.ttlSeconds };
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.caller.part(Shutdown).dispose('a session', this.close());
  }

  /** No longer kept alive; the lease ends by itself, and what stands on it. */
  leave(): void {
    this.renewal.stop();
    this.caller.expiries.delete(this.renewal);
    this.shutdown?.onLeft(this);
    const message = 'etcdclient: the session was closed';
    this.lost.abort(
      this.caller.connection.errorOf({ code: Code.canceled, message, reason: 'sessionClosed' }),
    );
  }

  /** Ends the lease now, and with it what stands on it. */
  async close(given?: RequestOptions): Promise<void> {
    const options = checkOptions(given);
    if (!this.renewal.isStopped) Session.retire(this);
    if (!this.isRevocationDue) return;
    const { signal, ...rest } = options;
    try {
      // The session's own signal has just aborted, and must not cancel the revocation.
      await revokeLease(this.caller, this.id, signal === this.signal ? rest : options);
    } catch (error) {
      // A revocation that was resent to another member may have been applied already.
      if (!(error instanceof EtcdError && error.reason === 'leaseNotFound')) throw error;
    }
    this.isRevocationDue = false;
    this.shutdown?.onRevoked(this);
  }
}

/** Resolves with the time at which a successful renewal was sent; undefined if the lease is gone. */
function renewOnce(
  caller: Caller,
  id: bigint,
  options: RequestOptions,
): Promise<number | undefined> {
  const { connection } = caller;
  let renewal: Renewal;
  const sent = new Promise<number | undefined>((resolve) => {
    renewal = new Renewal(
      connection,
      { id, ttlSeconds: 0, grantedUs: 0 },
      {
        onRenewed: (_response, sentUs) => resolve(sentUs),
        onLost: (status) =>
          resolve(
            status.code === Code.notFound ? undefined : rejection(connection.errorOf(status)),
          ),
      },
    );
  });
  return bounded(caller, sent, options).finally(() => renewal.stop());
}

export async function openSession(caller: Caller, options: SessionOptions): Promise<Session> {
  const { clock } = caller.connection.host;
  const startUs = clock.monotonicUs();
  const limits = { ...options, ...caller.optionsOf(options, true) };
  const rest = (): RequestOptions => remaining(caller, limits, startUs);
  for (;;) {
    throwIfShuttingDown(caller);
    const { lease, grantedUs } = await obtainLease(caller, { ...options, ...rest() });
    // After a failover little of the TTL may be certain, and the session would abort at once.
    const isFresh = clock.monotonicUs() - grantedUs < (lease.ttlSeconds * 1e6) / 3;
    const renewedUs = isFresh ? grantedUs : await renewOnce(caller, lease.id, rest());
    // Nothing stands on a new lease yet, so it may expire by itself.
    throwIfShuttingDown(caller);
    if (renewedUs !== undefined)
      return new Session(caller, lease, renewedUs, options.lease === undefined);
  }
}

/** Like `openSession`, but retries through an outage, and has no deadline by default. */
export function awaitSession(
  caller: Caller,
  subject: string,
  options: SessionOptions,
): Promise<Session> {
  return outlastingOutage(caller, subject, options, (limits) =>
    openSession(caller, { ...options, ...limits }),
  );
}

function throwIfShuttingDown(caller: Caller): void {
  if (caller.part(Shutdown).hasBegun) throw caller.connection.errorOf(CLOSED);
}

async function obtainLease(
  caller: Caller,
  options: SessionOptions,
): Promise<{ readonly lease: Lease; readonly grantedUs: number }> {
  const grantedUs = caller.connection.host.clock.monotonicUs();
  if (options.lease === undefined) {
    const lease = await grantLease(caller, options.ttlSeconds ?? SESSION_TTL_SECONDS, options);
    return { lease, grantedUs };
  }
  const id = leaseIdOf(options.lease);
  const { leftSeconds, ttlSeconds } = await lookUpLease(caller, id, options);
  if (leftSeconds === undefined || leftSeconds <= 0) {
    const message = 'etcdserver: requested lease not found';
    throw caller.connection.errorOf({ code: Code.notFound, message });
  }
  return { lease: { id, ttlSeconds }, grantedUs: grantedUs - (ttlSeconds - leftSeconds) * 1e6 };
}
