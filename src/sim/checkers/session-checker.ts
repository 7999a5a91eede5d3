// The guarantees of locks and watches, as the users of the client library observe them.
//
// Safety always holds: one holder at a time, increasing fencing tokens, and every acknowledged write
// delivered once and in order. The progress bounds hold while a healthy quorum is reachable.

import { demand } from '../violation.js';

/** From the acknowledgement of a write to its event. */
export const WATCH_DELAY_MS_MAX = 10_000;
/** From one acquisition of a contended lock to the next, apart from the time that it is held. */
export const HANDOVER_MS_MAX = 15_000;

interface Holder {
  readonly revision: number;
  readonly signal: AbortSignal;
}

export class LockChecker {
  private holder: Holder | undefined = undefined;
  private freeSinceMs: number;

  constructor(nowMs: number) {
    this.freeSinceMs = nowMs;
  }

  acquired(next: Holder, releaseMs: number): void {
    const { revision = 0, signal } = this.holder ?? {};
    demand(
      signal?.aborted !== false,
      `two holders: revision ${next.revision} acquired the lock while ${revision} held it`,
    );
    demand(next.revision > revision, `fencing token ${next.revision} follows ${revision}`);
    this.holder = next;
    this.blockedUntil(releaseMs);
  }

  /** A holder, or the lease of an unreachable client, may keep the lock until then. */
  blockedUntil(timeMs: number): void {
    this.freeSinceMs = Math.max(this.freeSinceMs, timeMs);
  }

  checkProgress(nowMs: number): void {
    demand(
      nowMs - this.freeSinceMs <= HANDOVER_MS_MAX,
      `lock stuck: no waiter acquired it within ${HANDOVER_MS_MAX} ms`,
    );
  }
}

export class DeliveryChecker {
  private readonly delivered = new Set<number>();
  private newest = 0;
  /** The acknowledgement times of the revisions that are not delivered yet. */
  private readonly due = new Map<number, number>();

  get isComplete(): boolean {
    return this.due.size === 0;
  }

  acknowledged(revision: number, nowMs: number): void {
    if (!this.delivered.has(revision)) this.due.set(revision, nowMs);
  }

  received(revision: number): void {
    demand(revision > this.newest, `watch order: revision ${revision} follows ${this.newest}`);
    this.newest = revision;
    this.delivered.add(revision);
    this.due.delete(revision);
  }

  checkProgress(nowMs: number): void {
    for (const [revision, sinceMs] of this.due) {
      demand(revision > this.newest, `watch order: revision ${revision} was skipped`);
      demand(
        nowMs - sinceMs <= WATCH_DELAY_MS_MAX,
        `watch stuck: revision ${revision} was not delivered within ${WATCH_DELAY_MS_MAX} ms`,
      );
    }
  }
}
