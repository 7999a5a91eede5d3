// Barriers, with the key layouts of Go's `recipe.Barrier` and `recipe.DoubleBarrier`.

import { Code } from '../../base/errors.js';
import { CLIENT_CLEANUP_WAIT_MS } from '../../base/limits.js';
import { asCount, asReference, checkOptions, REQUEST_CHECKS } from '../calls/arguments.js';
import type { Caller, RequestOptions } from '../calls/calls.js';
import { clientError } from '../calls/etcd-error.js';
import type { KeySpace } from '../calls/keys.js';
import { type Lock, tryLock } from './lock.js';
import { checkPutOptions, del, type LeaseLike, type Operation, put } from '../calls/operations.js';
import { Recipe } from './recipe.js';
import { missing } from '../keyspace/txn.js';
import { bounded, persistently, remaining, withDeadline } from '../calls/waits.js';

/** Blocks its waiters for as long as one key exists. */
export class Barrier extends Recipe {
  /** Fails with `keyExists` if the barrier is held. A lease releases it when it expires. */
  async hold(options?: RequestOptions & { readonly lease?: LeaseLike | undefined }): Promise<void> {
    const { name } = this;
    const { lease, ...rest } = checkPutOptions(options, { lease: asReference, ...REQUEST_CHECKS });
    if (await this.writeIf(missing(name), [put(name, '', { lease })], rest)) return;
    throw clientError(
      Code.alreadyExists,
      'keyExists',
      `the barrier ${JSON.stringify(name)} is already held`,
    );
  }

  async release(options?: RequestOptions): Promise<void> {
    await this.kv.delete(this.name, options);
  }

  /** Resolves once the barrier has been released, even if it is held again by then. */
  async wait(options?: RequestOptions): Promise<void> {
    let heldAt: number | undefined;
    await withDeadline(this.caller, checkOptions(options), undefined, (limits) =>
      this.readUntil(this.name, limits, ({ kvs: [held] }) => {
        heldAt ??= held?.createRevision;
        return held === undefined || held.createRevision !== heldAt;
      }),
    );
  }
}

export interface BarrierParticipant {
  /** Aborts when the others may no longer wait for this participant. */
  readonly signal: AbortSignal;
  /** Resolves when every participant has called `leave` or lost its session. */
  leave(options?: RequestOptions): Promise<void>;
  [Symbol.asyncDispose](): Promise<void>;
}

/** Lets a fixed number of participants start together and finish together. */
export class DoubleBarrier extends Recipe {
  private readonly count: number;
  private readonly waiters = { prefix: `${this.name}/waiters/` };
  private readonly readyKey = `${this.name}/ready`;

  constructor(caller: Caller, space: KeySpace, name: string, count: number) {
    super(caller, space, name);
    this.count = asCount(count, 'count');
  }

  /** Resolves when `count` participants have entered. One more fails with `tooManyClients`. */
  async enter(
    given?: RequestOptions & { readonly ttlSeconds?: number | undefined },
  ): Promise<BarrierParticipant> {
    const { caller, space, count } = this;
    // The session is never shared: its end keeps a delayed write from joining the next round.
    const options = checkOptions(given, { ttlSeconds: asCount, ...REQUEST_CHECKS });
    const startUs = caller.connection.host.clock.monotonicUs();
    const queue = {
      key: space.key(this.uniqueKey('waiters/')),
      prefix: space.key(this.waiters.prefix),
      capacity: count,
      space,
    };
    const own = await tryLock(caller, queue, { timeoutMs: Number.POSITIVE_INFINITY, ...options });
    if (own === undefined) {
      const message = `the barrier ${JSON.stringify(this.name)} already has ${count} participants`;
      throw clientError(Code.resourceExhausted, 'tooManyClients', message);
    }
    const rest = remaining(caller, options, startUs);
    const readyAt = await withDeadline(caller, rest, own.signal, (limits) =>
      this.untilReady(own, limits),
    ).catch((error) => withdraw(own, error));
    const leave = async (leaveOptions?: RequestOptions): Promise<void> =>
      withDeadline(caller, checkOptions(leaveOptions), undefined, (limits) =>
        this.leave(own, readyAt, limits),
      ).catch((error) => withdraw(own, error));
    return { signal: own.signal, leave, [Symbol.asyncDispose]: leave };
  }

  /** The last participant writes the ready key. Resolves with the revision of that write. */
  private async untilReady(own: Lock, limits: RequestOptions): Promise<number> {
    const entered = await this.read(this.waiters, { maxCreateRevision: own.revision, ...limits });
    if (entered.kvs.length === this.count) await this.writeAs(own, put(this.readyKey, ''), limits);
    const query = { minModRevision: own.revision, ...limits };
    const ready = await this.readUntil(this.readyKey, query, ({ kvs }) => kvs.length > 0);
    return ready.kvs[0].modRevision;
  }

  /** The oldest participant leaves last. Keys created after `readyAt` belong to the next round. */
  private async leave(own: Lock, readyAt: number, limits: RequestOptions): Promise<void> {
    const query = {
      sortBy: 'createRevision',
      maxCreateRevision: readyAt,
      limit: 2,
      ...limits,
    } as const;
    const {
      kvs: [oldest],
    } = await this.readUntil(
      this.waiters,
      query,
      ({ kvs }) => kvs.length < 2 || kvs[0].createRevision !== own.revision,
    );
    if (oldest?.createRevision === own.revision)
      await this.writeAs(own, del(this.readyKey), limits);
    await bounded(this.caller, own.unlock({ timeoutMs: Number.POSITIVE_INFINITY }), limits);
    for (;;) {
      const [last] = (await this.read(this.waiters, query)).kvs;
      if (last === undefined) return;
      // Watching the whole range would wake every participant for each one that leaves.
      await this.readUntil(last.keyBytes, query, ({ kvs }) => kvs.length === 0);
    }
  }

  /** Guarded, so that a delayed attempt cannot affect the next round. */
  private async writeAs(
    own: Lock,
    operation: Operation<unknown>,
    limits: RequestOptions,
  ): Promise<void> {
    await persistently(this.caller, limits, () => this.writeIf(own.isHeld, [operation], limits));
  }
}

async function withdraw(own: Lock, error: unknown): Promise<never> {
  await own.unlock({ timeoutMs: CLIENT_CLEANUP_WAIT_MS }).catch(() => undefined);
  throw error;
}
