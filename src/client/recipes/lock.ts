// Locks among programs: `client.lock`.
//
//   const lock = await client.lock('jobs/nightly');
//   try { await work(lock.signal); } finally { await lock.unlock(); }
//
// No lock over a network excludes for sure: a program may sleep through the end of its lease. So
// hand `signal` to the work, and let what it changes check the fence: in etcd by `lock.isHeld` as a
// condition of the transaction, elsewhere by refusing a `revision` lower than one seen before.

import { newCompare, type RequestOp } from '../../wire/gen/etcdserverpb.js';
import { EMPTY_BYTES } from '../../base/bytes.js';
import { CLIENT_CLEANUP_WAIT_MS } from '../../base/limits.js';
import type { Caller, RequestOptions } from '../calls/calls.js';
import { Claim, type ClaimOptions } from './claim.js';
import { guarded, type Place } from '../streams/line.js';
import {
  asSession,
  openSession,
  SESSION_CHECKS,
  type Session,
  type SessionOptions,
} from '../keyspace/session.js';
import type { Condition } from '../keyspace/txn.js';
import { remaining } from '../calls/waits.js';
import { checkOptions } from '../calls/arguments.js';
import { Printable } from '../calls/printable.js';
import { hasReason, rejection } from '../calls/etcd-error.js';

export interface LockOptions extends SessionOptions {
  /** The lock stands on this session; one of its own if not given. */
  readonly session?: Session | undefined;
}

export const LOCK_CHECKS = { session: asSession, ...SESSION_CHECKS };

export class Lock extends Printable {
  /** The key that stands for the lock while it is held; one character a byte. */
  readonly key: string;
  /** Grows with each new holder. */
  readonly revision: number;
  /** Revision of the store at which the lock was ours. */
  readonly heldFrom: number;
  /** Aborted when the lock may be lost. */
  readonly signal: AbortSignal;
  /** For transactions that may only happen under the lock. */
  readonly isHeld: Condition;
  private readonly claim: Claim;
  private readonly ownSession: Session | undefined;

  constructor(claim: Claim, place: Place, ownSession: Session | undefined) {
    super();
    this.claim = claim;
    this.ownSession = ownSession;
    this.key = place.key;
    this.revision = place.revision;
    this.heldFrom = place.won?.revision ?? place.revision;
    this.signal = claim.signal;
    this.isHeld = isStanding(place);
  }

  toJSON(): object {
    return { key: this.key, revision: this.revision };
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.unlock();
  }

  /** The next one may go on. Harmless when the lock was lost. */
  async unlock(given?: RequestOptions): Promise<void> {
    const options = checkOptions(given);
    try {
      await this.claim.release(options);
    } catch (error) {
      this.ownSession?.leave();
      throw error;
    }
    await endQuietly(this.ownSession, {});
  }
}

/** The key exists as it was made: nobody has come after. */
export function isStanding({ key, revision: createRevision }: Place): Condition {
  return () => newCompare({ key, target: 1, createRevision });
}

/** Resolves with whether the key was still the one of this place. */
export function changePlace(
  caller: Caller,
  place: Place,
  operation: RequestOp,
  options: RequestOptions,
): Promise<boolean> {
  return new Promise((resolve) => {
    const { connection } = caller;
    const settled = caller.optionsOf(options, true);
    guarded(connection, place, operation, settled, (status, answer) => {
      if (answer === undefined) resolve(rejection(connection.errorOf(status)));
      else resolve(answer.succeeded);
    });
  });
}

export type LockQueue = Omit<ClaimOptions, 'value' | 'replacesValue'>;

/** Resolves with undefined instead of waiting for another contender. */
export async function tryLock(
  caller: Caller,
  queue: LockQueue,
  options: LockOptions,
): Promise<Lock | undefined> {
  try {
    return await acquireLock(caller, { ...queue, isTry: true }, caller.withTimeout(options));
  } catch (error) {
    if (hasReason(error, 'locked')) return undefined;
    throw error;
  }
}

export async function acquireLock(
  caller: Caller,
  queue: LockQueue,
  options: LockOptions,
): Promise<Lock> {
  const line = { ...queue, value: EMPTY_BYTES, replacesValue: false };
  const startUs = caller.connection.host.clock.monotonicUs();
  const session = options.session ?? (await openSession(caller, options));
  const ownSession = options.session === undefined ? session : undefined;
  try {
    const claim = new Claim(caller, session, line);
    return new Lock(claim, await claim.acquire(remaining(caller, options, startUs)), ownSession);
  } catch (error) {
    // The caller's own lease may hold other keys.
    if (options.lease !== undefined) ownSession?.leave();
    else await endQuietly(ownSession, { timeoutMs: CLIENT_CLEANUP_WAIT_MS });
    throw error;
  }
}

/** A session that was lost has ended already, or will by itself. */
async function endQuietly(session: Session | undefined, options: RequestOptions): Promise<void> {
  await session?.close(options).catch(() => undefined);
}
