// Locks among programs: `client.lock`.
//
//   const lock = await client.lock('jobs/nightly');
//   try { await work(lock.signal); } finally { await lock.unlock(); }
//
// No lock over a network excludes for sure: a program may sleep through the end of its lease. So
// hand `signal` to the work, and let what it changes check the fence: in etcd by `lock.isHeld` as a
// condition of the transaction, elsewhere by refusing a `revision` lower than one seen before.

import { newCompare } from '../../wire/gen/etcdserverpb.js';
import { EMPTY_BYTES, fromLatin1 } from '../../base/bytes.js';
import { CLIENT_CLEANUP_WAIT_MS } from '../../base/limits.js';
import type { Caller, RequestOptions } from '../calls/calls.js';
import { Claim, type ClaimOptions, NO_RESPONSE_HINT, releaseLimits } from './claim.js';
import { type Place } from '../streams/line.js';
import {
  asSession,
  awaitSession,
  SESSION_CHECKS,
  Session,
  type SessionOptions,
} from '../keyspace/session.js';
import type { Condition } from '../keyspace/txn.js';
import { remaining } from '../calls/waits.js';
import { checkOptions, asReference, type Checks } from '../calls/arguments.js';
import { Printable } from '../calls/printable.js';
import { hasReason, withHint } from '../calls/etcd-error.js';
import type { Bytes } from '../calls/ownership.js';
import type { Unchecked } from '../calls/unchecked.js';

export interface LockOptions<LeaseOption = Unchecked> extends SessionOptions<LeaseOption> {
  /** The lock stands on this session; one of its own if not given. */
  readonly session?: Session | undefined;
  /** An existing lease, which is renewed until the release, and never revoked. */
  readonly lease?: LeaseOption | undefined;
}

export const LOCK_CHECKS: Checks = {
  session: asSession,
  ...SESSION_CHECKS,
  lease: (value, name) => (isOpenSession(value) ? value : asReference(value, name)),
};

function isOpenSession(lease: unknown): lease is Session {
  return lease instanceof Session && !lease.signal.aborted;
}

type Release = (options: RequestOptions) => Promise<void>;

export class Lock extends Printable {
  /** The key that stands for the lock while it is held; one character a byte. */
  readonly key: string;
  /** `key` with the prefix of `within()`, for `client.rpc`. */
  readonly fullKey: string;
  /** Grows with each new holder. */
  readonly revision: number;
  /** Revision of the store at which the lock was ours. */
  readonly heldFrom: number;
  /** Aborted when the lock may be lost. */
  readonly signal: AbortSignal;
  /** For transactions that may only happen under the lock. */
  readonly isHeld: Condition;
  private readonly claim: Claim;
  private readonly release: Release;

  constructor(claim: Claim, place: Place, release: Release) {
    super();
    this.claim = claim;
    this.release = release;
    this.key = claim.scopedKey;
    this.fullKey = claim.key;
    this.revision = place.revision;
    this.heldFrom = place.won?.revision ?? place.revision;
    this.signal = claim.signal;
    this.isHeld = isStanding(place);
  }

  /** Rejects if the lock was lost before `work` finished. */
  static async runAndRelease<Result>(
    lock: Lock,
    work: (lock: Lock) => Result | Promise<Result>,
  ): Promise<Result> {
    const { claim } = lock;
    const run = async (): Promise<Result> => work(lock);
    let result: Result;
    try {
      result = await claim.protect(run());
    } finally {
      await lock[Symbol.asyncDispose]();
    }
    if (claim.loss !== undefined) throw claim.loss;
    return result;
  }

  /** The key in a form that `kv` accepts, also if it is not ASCII. */
  get keyBytes(): Bytes {
    return fromLatin1(this.key);
  }

  toJSON(): object {
    return { key: this.key, revision: this.revision };
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.claim.dispose(this.unlock());
  }

  /** The next one may go on. Harmless when the lock was lost. */
  async unlock(given?: RequestOptions): Promise<void> {
    await this.release(checkOptions(given));
  }
}

/** The key exists as it was made: nobody has come after. */
export function isStanding({ key, revision: createRevision }: Place): Condition {
  return () => newCompare({ key, target: 1, createRevision });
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

async function openOwnSession(caller: Caller, options: LockOptions): Promise<Session> {
  try {
    return await awaitSession(caller, 'a lock', options);
  } catch (error) {
    const isTimeout = error !== options.signal?.reason && hasReason(error, 'deadlineExceeded');
    throw isTimeout ? withHint(error, NO_RESPONSE_HINT) : error;
  }
}

export async function acquireLock(
  caller: Caller,
  queue: LockQueue,
  options: LockOptions,
): Promise<Lock> {
  const line = { ...queue, value: EMPTY_BYTES, replacesValue: false };
  const startUs = caller.connection.host.clock.monotonicUs();
  const shared = options.session ?? (isOpenSession(options.lease) ? options.lease : undefined);
  const session = shared ?? (await openOwnSession(caller, options));
  const endSession: Release = async (limits) => {
    if (shared !== undefined) return;
    // The caller's lease may have other keys.
    if (options.lease !== undefined) session.leave();
    // A lease that cannot be revoked expires by itself.
    else await session.close(limits).catch(() => undefined);
  };
  const claim = new Claim(caller, session, line);
  const release: Release = async (limits) => {
    const releaseUs = caller.connection.host.clock.monotonicUs();
    try {
      await claim.release(limits);
    } catch (error) {
      if (shared === undefined && options.lease === undefined) Session.retire(session);
      else if (shared === undefined) session.leave();
      throw error;
    }
    await endSession(remaining(caller, releaseLimits(caller, limits), releaseUs));
  };
  try {
    return new Lock(claim, await claim.acquire(remaining(caller, options, startUs)), release);
  } catch (error) {
    await endSession({ timeoutMs: CLIENT_CLEANUP_WAIT_MS });
    throw error;
  }
}
