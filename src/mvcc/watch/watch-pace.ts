// Measures the rate of watch event messages on one connection. A client spends about five times as
// long on a message as on a further event in it, so above WATCH_MESSAGES_PER_MS the feed batches.

import { WATCH_DEFER_MS } from '../../base/limits.js';
import type { Revision } from '../../base/units.js';
import type { Clock } from '../../host/host.js';

/** Event messages on one connection above which its watchers get batches. */
const WATCH_MESSAGES_PER_MS = 20;

const BURST = WATCH_MESSAGES_PER_MS * WATCH_DEFER_MS;

/** A leaky bucket. */
export class WatchPace {
  private readonly clock: Pick<Clock, 'monotonicUs'>;
  private level = 0;
  private checkedUs = 0;
  private revision: Revision = 0;
  private isOver = false;

  constructor(clock: Pick<Clock, 'monotonicUs'>) {
    this.clock = clock;
  }

  count(): void {
    if (this.level < 2 * BURST) this.level++;
  }

  /** Decided once per revision, so that a single write reaches any number of watchers at once. */
  isBusy(revision: Revision): boolean {
    if (revision === this.revision) return this.isOver;
    const nowUs = this.clock.monotonicUs();
    const leaked = ((nowUs - this.checkedUs) / 1000) * WATCH_MESSAGES_PER_MS;
    this.level = Math.max(0, this.level - leaked);
    this.checkedUs = nowUs;
    this.revision = revision;
    this.isOver = this.level > BURST;
    return this.isOver;
  }
}
