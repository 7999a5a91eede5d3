// Measures the rate of watch event messages of a member. A client spends about five times as
// long on a message as on a further event in it, so above WATCH_MESSAGES_PER_MS the feed batches.
// A quiet connection would gain little, and still gets each event at once.

import { WATCH_DEFER_MS } from '../../base/limits.js';
import type { Revision } from '../../base/units.js';
import type { Clock } from '../../host/host.js';

const WATCH_MESSAGES_PER_MS = 20;
const QUIET_MESSAGES_PER_MS = 1;

export class ConnectionPace {
  private readonly member: WatchPace;
  private readonly own: WatchPace;

  constructor(clock: Pick<Clock, 'monotonicUs'>, member: WatchPace) {
    this.member = member;
    this.own = new WatchPace(clock, QUIET_MESSAGES_PER_MS);
  }

  count(): void {
    this.member.count();
    this.own.count();
  }

  isBusy(revision: Revision): boolean {
    const isMemberBusy = this.member.isBusy(revision);
    return this.own.isBusy(revision) && isMemberBusy;
  }
}

/** A leaky bucket. */
export class WatchPace {
  private readonly clock: Pick<Clock, 'monotonicUs'>;
  private readonly perMs: number;
  private level = 0;
  private checkedUs = 0;
  private revision: Revision = 0;
  private isOver = false;

  constructor(clock: Pick<Clock, 'monotonicUs'>, perMs: number = WATCH_MESSAGES_PER_MS) {
    this.clock = clock;
    this.perMs = perMs;
  }

  count(): void {
    if (this.level < 2 * this.perMs * WATCH_DEFER_MS) this.level++;
  }

  /** Decided once per revision, so that a single write reaches any number of watchers at once. */
  isBusy(revision: Revision): boolean {
    if (revision === this.revision) return this.isOver;
    const nowUs = this.clock.monotonicUs();
    const leaked = ((nowUs - this.checkedUs) / 1000) * this.perMs;
    this.level = Math.max(0, this.level - leaked);
    this.checkedUs = nowUs;
    this.revision = revision;
    this.isOver = this.level > this.perMs * WATCH_DEFER_MS;
    return this.isOver;
  }
}
