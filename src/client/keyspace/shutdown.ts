// What `await using` does for a client and for its handles that stand on a lease.
//
// A disposal never rejects, because its error would replace that of the block. Whatever it cannot
// release ends with its lease. Disposals run one after another, so they share one wait for the cluster:
// a program that leaves several blocks in an outage still ends within the 10 s that Docker allows.

import { Code } from '../../base/errors.js';
import { warnOnce } from '../../host/warnings.js';
import { leaseMethods } from '../../wire/gen/methods.js';
import type { Caller } from '../calls/calls.js';
import { EtcdError, hasReason } from '../calls/etcd-error.js';
import { isTransient } from '../calls/transient.js';
import { bounded, persistently } from '../calls/waits.js';

/** Outlasts the failure of a member and the following election. */
const WAIT_MS = 5000;
/** For this long after a wait that was in vain, disposals use the two shorter waits. */
const OUTAGE_MS = 10_000;
const OUTAGE_HANDLE_WAIT_MS = 100;
const OUTAGE_CLIENT_WAIT_MS = 1000;
/** A proposal that a failed leader has dropped gets no response for longer than `WAIT_MS`. */
const REVOKE_ATTEMPT_MS = 1500;
const STILL_RUNNING = 'a function of withLock or runWhileLeader is still running';

interface OwnLease {
  readonly id: bigint;
  readonly ttlSeconds: number;
}

export class Shutdown {
  private readonly caller: Caller;
  /** The leases that this client has granted and renews, each with the function that ends its session. */
  private readonly renewed = new Map<OwnLease, () => void>();
  /** Those whose revocation has not succeeded yet, each with the time at which it should have expired. */
  private readonly due = new Map<OwnLease, number>();
  private readonly works = new Map<OwnLease, Set<Promise<unknown>>>();
  /** The waits in progress, oldest first. */
  private readonly waits = new Set<{ readonly untilUs: number }>();
  private outageUntilUs = Number.NEGATIVE_INFINITY;
  private released: Promise<void> | undefined;
  /** No session may be opened any more. */
  hasBegun = false;

  constructor(caller: Caller) {
    this.caller = caller;
  }

  onOpened(lease: OwnLease, end: () => void): void {
    this.renewed.set(lease, end);
  }

  onLeft(lease: OwnLease): void {
    this.renewed.delete(lease);
  }

  onRevocationDue(lease: OwnLease): void {
    const { nowUs } = this;
    for (const [oldest, expiryUs] of this.due) {
      if (expiryUs > nowUs) break;
      this.due.delete(oldest);
    }
    this.due.set(lease, nowUs + lease.ttlSeconds * 1e6);
  }

  onRevoked(lease: OwnLease): void {
    this.due.delete(lease);
  }

  /** Settles like `work`. Until then the shutdown keeps the lease, so that no successor overlaps with it. */
  protect<Result>(lease: OwnLease, work: Promise<Result>): Promise<Result> {
    const works = this.works.get(lease) ?? new Set();
    this.works.set(lease, works.add(work));
    return work.finally(() => {
      works.delete(work);
      if (works.size === 0) this.works.delete(lease);
    });
  }

  /** Waits for the release of one handle, which continues in the background if it takes too long. */
  dispose(subject: string, release: Promise<unknown>): Promise<void> {
    return this.wait(subject, release, OUTAGE_HANDLE_WAIT_MS);
  }

  /** Aborts the client's own sessions and revokes their leases. Then calls `close`. */
  disposeClient(close: () => void): Promise<void> {
    this.hasBegun = true;
    this.released ??= this.releaseAll(close);
    return this.released;
  }

  private async releaseAll(close: () => void): Promise<void> {
    const leases = [...this.renewed.keys(), ...this.due.keys()];
    for (const end of this.renewed.values()) end();
    if (leases.length > 0) {
      const revoked = Promise.allSettled(leases.map((lease) => this.revokeAfterWork(lease)));
      await this.wait("the client's sessions", revoked.then(throwFirst), OUTAGE_CLIENT_WAIT_MS);
    }
    close();
  }

  private async revokeAfterWork(lease: OwnLease): Promise<void> {
    const { caller } = this;
    await Promise.allSettled(this.works.get(lease) ?? []);
    try {
      await persistently(caller, {}, () =>
        caller.unary(leaseMethods.leaseRevoke, { id: lease.id }, { timeoutMs: REVOKE_ATTEMPT_MS }),
      );
    } catch (error) {
      if (!hasReason(error, 'leaseNotFound')) throw error;
    }
  }

  private async wait(subject: string, release: Promise<unknown>, outageMs: number): Promise<void> {
    const { nowUs } = this;
    const [oldest] = this.waits;
    // A wait ends with the oldest one in progress, which has met the same outage.
    const sharedMs = oldest === undefined ? WAIT_MS : Math.ceil((oldest.untilUs - nowUs) / 1000);
    const timeoutMs = nowUs < this.outageUntilUs ? outageMs : Math.max(outageMs, sharedMs);
    const own = { untilUs: nowUs + timeoutMs * 1000 };
    this.waits.add(own);
    try {
      await bounded(this.caller, release, { timeoutMs });
    } catch (error) {
      if (!(error instanceof EtcdError)) throw error;
      // The program has closed the client, or stopped its embedded server.
      if (error.code === Code.canceled) return;
      const isOutage = isTransient(this.caller.connection, error);
      if (isOutage && timeoutMs === WAIT_MS) this.outageUntilUs = this.nowUs + OUTAGE_MS * 1000;
      const cause = this.hasBegun && this.works.size > 0 ? STILL_RUNNING : error.message;
      warnOnce(
        `etcdclient: could not release ${subject} (${cause}); the keys may stay until the lease's TTL has passed`,
      );
    } finally {
      this.waits.delete(own);
    }
  }

  private get nowUs(): number {
    return this.caller.connection.host.clock.monotonicUs();
  }
}

function throwFirst(outcomes: readonly PromiseSettledResult<void>[]): void {
  for (const outcome of outcomes) if (outcome.status === 'rejected') throw outcome.reason;
}
