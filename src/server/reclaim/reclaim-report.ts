// The metrics and warnings of --auto-reclaim.

import type { LogFields, Logger } from '../../base/log.js';
import type { Scalar } from '../../base/metrics.js';
import { RECLAIM_OBSTACLES, type ReclaimObstacle } from '../../base/reclaim-obstacles.js';
import type { Clock } from '../../host/host.js';
import type { ServerMetrics } from '../metrics/metrics.js';

/** An obstacle stays in the metric this long, so that a scrape sees a short one. */
const SHOWN_US = 30_000_000;
const WARNING_INTERVAL_US = 600_000_000;

export class ReclaimReport {
  readonly compactions: Scalar;
  readonly defragmentations: Scalar;
  readonly delayedWrites: Scalar;
  private readonly log: Logger;
  private readonly clock: Clock;
  private readonly metrics: ServerMetrics;
  private readonly shownUntilUs = new Map<string, number>();
  private readonly quietUntilUs = new Map<string, number>();

  constructor(log: Logger, clock: Clock, metrics: ServerMetrics) {
    this.log = log;
    this.clock = clock;
    this.metrics = metrics;
    this.compactions = metrics.reclaimActions.of('compaction');
    this.defragmentations = metrics.reclaimActions.of('defragmentation');
    this.delayedWrites = metrics.reclaimActions.of('write-delay');
  }

  update(present: Record<ReclaimObstacle, boolean>, evidence: () => LogFields): void {
    const nowUs = this.clock.monotonicUs();
    for (const [reason, { cause, remedy }] of Object.entries(RECLAIM_OBSTACLES)) {
      const isPresent = present[reason as ReclaimObstacle];
      if (isPresent) this.shownUntilUs.set(reason, nowUs + SHOWN_US);
      const isShown = nowUs < (this.shownUntilUs.get(reason) ?? 0);
      this.metrics.reclaimObstacle.of(reason).value = Number(isShown);
      if (!isPresent || nowUs < (this.quietUntilUs.get(reason) ?? 0)) continue;
      this.quietUntilUs.set(reason, nowUs + WARNING_INTERVAL_US);
      const fields = { reason, hint: remedy, ...evidence() };
      this.log.warn(`--auto-reclaim cannot free enough space: ${cause}`, fields);
    }
  }
}
