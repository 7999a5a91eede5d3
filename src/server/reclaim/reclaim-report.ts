// The metrics and warnings of --auto-reclaim.

import type { LogFields, Logger } from '../../base/log.js';
import type { Scalar } from '../../base/metrics.js';
import { RECLAIM_OBSTACLES, type ReclaimObstacle } from '../../base/reclaim-obstacles.js';
import type { ServerMetrics } from '../metrics/metrics.js';

/** An obstacle stays in the metric this long, so that a scrape sees a short one. */
const SHOWN_MS = 30_000;
const WARNING_INTERVAL_MS = 600_000;
/** These are normal for a moment: during a snapshot, and while a follower catches up. */
const TOLERATED_MS: Readonly<Record<string, number>> = { pinned: 1000, leader: 10_000 };

export class ReclaimReport {
  readonly compactions: Scalar;
  readonly defragmentations: Scalar;
  readonly delayedWrites: Scalar;
  private readonly log: Logger;
  private readonly metrics: ServerMetrics;
  private readonly times = Object.keys(RECLAIM_OBSTACLES).map((reason) => ({
    reason: reason as ReclaimObstacle,
    sinceMs: Infinity,
    shownUntilMs: 0,
    quietUntilMs: 0,
  }));

  constructor(log: Logger, metrics: ServerMetrics) {
    this.log = log;
    this.metrics = metrics;
    this.compactions = metrics.reclaimActions.of('compaction');
    this.defragmentations = metrics.reclaimActions.of('defragmentation');
    this.delayedWrites = metrics.reclaimActions.of('write-delay');
  }

  update(present: readonly ReclaimObstacle[], nowMs: number, evidence: () => LogFields): void {
    for (const times of this.times) {
      const { reason } = times;
      times.sinceMs = present.includes(reason) ? Math.min(times.sinceMs, nowMs) : Infinity;
      const counts = nowMs - times.sinceMs >= (TOLERATED_MS[reason] ?? 0);
      if (counts) times.shownUntilMs = nowMs + SHOWN_MS;
      this.metrics.reclaimObstacle.of(reason).value = Number(nowMs < times.shownUntilMs);
      if (!counts || nowMs < times.quietUntilMs) continue;
      times.quietUntilMs = nowMs + WARNING_INTERVAL_MS;
      const { cause, remedy } = RECLAIM_OBSTACLES[reason];
      const fields = { reason, hint: remedy, ...evidence() };
      this.log.warn(`--auto-reclaim cannot free enough space: ${cause}`, fields);
    }
  }
}
