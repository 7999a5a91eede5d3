// The key of one registration, and the sessions that it is stored under.
//
// Writes run one at a time, so the last update wins and a withdrawal sees every lease. A key that
// another process has overwritten under its own lease is left alone, so that the two do not compete
// forever.

import { CLIENT_REOPEN_PAUSE_MS_MAX } from '../../base/limits.js';
import type { Caller, RequestOptions } from '../calls/calls.js';
import { hasReason } from '../calls/etcd-error.js';
import type { KeySpace } from '../calls/keys.js';
import { del, put } from '../calls/operations.js';
import { whileLinked } from '../calls/signals.js';
import { bounded, persistently, sleep } from '../calls/waits.js';
import { openSession, Session } from '../keyspace/session.js';
import { type Condition, compare, exists } from '../keyspace/txn.js';
import { Recipe } from './recipe.js';

interface EntryFields {
  readonly key: string;
  readonly value: string;
  readonly ttlSeconds: number | undefined;
}

export class ServiceEntry extends Recipe {
  private readonly ttlSeconds: number | undefined;
  private value: string;
  private session: Session | undefined;
  /** The leases that may hold the key. A session that was lost in an outage can outlive it. */
  private readonly leases = new Set<Session>();
  private isWanted = false;
  private wasStored = false;
  private lastWrite: Promise<unknown> = Promise.resolve();

  constructor(caller: Caller, space: KeySpace, { key, value, ttlSeconds }: EntryFields) {
    super(caller, space, key);
    this.value = value;
    this.ttlSeconds = ttlSeconds;
  }

  publish(limits: RequestOptions): Promise<void> {
    this.isWanted = true;
    return this.write(limits, () => this.store(this.value, limits));
  }

  /** A withdrawn entry keeps the value for its return. A rejected value is not kept. */
  update(value: string, limits: RequestOptions): Promise<void> {
    return this.write(limits, async () => {
      if (this.isWanted) await this.store(value, limits);
      this.value = value;
    });
  }

  /** Keeps the key stored under a live session, until the signal aborts. */
  async maintain(signal: AbortSignal): Promise<never> {
    for (;;) {
      signal.throwIfAborted();
      const { session } = this;
      try {
        await this.repair(session, signal);
      } catch (error) {
        const isReplaced = session !== this.session && hasReason(error, 'sessionClosed');
        if (hasReason(error, 'leaseNotFound', 'restored')) {
          if (session === this.session) this.leaveSession();
        } else if (hasReason(error, 'noSpace')) {
          await sleep(this.caller, CLIENT_REOPEN_PAUSE_MS_MAX, signal);
        } else if (!isReplaced) throw error;
      }
    }
  }

  /** Stops renewing. The key stays until `withdraw`, the client's disposal or the end of its lease. */
  abandon(): void {
    this.isWanted = false;
    this.leaveSession();
  }

  /** Revokes the leases, and deletes the key if a plain `put` has left it without one. */
  withdraw(limits: RequestOptions): Promise<void> {
    this.abandon();
    return this.write(limits, async () => {
      // An earlier write may have opened a session meanwhile.
      this.leaveSession();
      for (const lease of this.leases) await this.revoke(lease, limits);
      if (this.wasStored) await this.writeIf(this.hasNoLease(), [del(this.name)], limits);
    });
  }

  /** Runs `work` after the earlier writes, and repeats it while members fail. */
  private write(limits: RequestOptions, work: () => Promise<unknown>): Promise<void> {
    return persistently(this.caller, limits, async () => {
      const earlier = this.lastWrite;
      const result = bounded(this.caller, earlier, limits).then(() => {
        limits.signal?.throwIfAborted();
        return work();
      });
      this.lastWrite = result.catch(() => earlier);
      await result;
    });
  }

  private async store(value: string, limits: RequestOptions): Promise<void> {
    for (;;) {
      const lease = await this.liveSession(limits);
      try {
        await this.kv.put(this.name, value, { lease, ...limits });
        this.leases.clear();
        this.leases.add(lease);
        this.wasStored = true;
        return;
      } catch (error) {
        if (!hasReason(error, 'leaseNotFound')) throw error;
        this.leaveSession();
      }
    }
  }

  private async liveSession(limits: RequestOptions): Promise<Session> {
    if (this.session?.signal.aborted === false) return this.session;
    this.session = await openSession(this.caller, { ttlSeconds: this.ttlSeconds, ...limits });
    this.leases.add(this.session);
    return this.session;
  }

  private leaveSession(): void {
    const { session } = this;
    this.session = undefined;
    if (session) Session.retire(session);
  }

  /** Waits until the key is deleted or has no lease, and corrects that. */
  private async repair(session: Session | undefined, signal: AbortSignal): Promise<void> {
    if (session?.signal.aborted !== false) return this.publish({ signal });
    const { count } = await whileLinked(new AbortController(), [signal, session.signal], (either) =>
      this.readUntil(this.name, { signal: either }, ({ kvs }) => (kvs[0]?.lease ?? 0n) === 0n),
    );
    signal.throwIfAborted();
    return count === 0 ? this.publish({ signal }) : this.attach(session, signal);
  }

  /** After a plain `put`, the key would outlive a crash of this process. */
  private attach(lease: Session, signal: AbortSignal): Promise<void> {
    const steps = {
      if: [exists(this.name), this.hasNoLease()],
      // biome-ignore lint/suspicious/noThenProperty: The name of a transaction's branch.
      then: [put(this.name, '', { lease, ignoreValue: true })],
    };
    return this.write({ signal }, () => this.kv.txn(steps, { signal }));
  }

  private hasNoLease(): Condition {
    return compare(this.name, 'lease', '=', 0n);
  }

  private async revoke(session: Session, limits: RequestOptions): Promise<void> {
    // `close` alone would skip the lease of a session that was lost.
    Session.retire(session);
    await session.close(limits);
    this.leases.delete(session);
  }
}
