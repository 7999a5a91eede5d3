// How long committed requests take to be applied, by their kind.
//
// The apply loop looks at the clock when it begins, every so many entries, and when it ends; what
// was applied in between shares the time. An entry that takes several turns has its own.
// Source: etcd server/etcdserver/apply/uber_applier.go (dispatch), txn/{metrics,util}.go.

import type { Logger } from '../../base/log.js';
import { durationText } from '../../base/quantities.js';
import type { ServerMetrics } from './metrics.js';
import { HistogramsByKind } from './request-names.js';
import { SharedTimes } from './shared-times.js';

export interface ApplyTimesPorts {
  readonly log: Logger;
  readonly metrics: ServerMetrics;
  readonly slowMs: number;
}

export class ApplyTimes {
  private readonly ports: ApplyTimesPorts;
  private readonly times: SharedTimes;
  private sinceUs = 0;

  constructor(ports: ApplyTimesPorts) {
    const labelsOf = (kind: string, success: string) => [kind, success, 'v3'];
    this.ports = ports;
    this.times = new SharedTimes(new HistogramsByKind(ports.metrics.applySeconds, labelsOf));
  }

  /** Nothing was applied for a while. */
  begin(nowUs: number): void {
    this.sinceUs = nowUs;
  }

  /** HOT: bench/load put. */
  add(kind: number, success: boolean): void {
    this.times.add(kind, success);
  }

  /** Whether something was applied since the last look at the clock. */
  isDue(): boolean {
    return this.times.count > 0;
  }

  settle(nowUs: number): void {
    const { count } = this.times;
    if (count === 0) return;
    const tookUs = nowUs - this.sinceUs;
    this.sinceUs = nowUs;
    this.times.settle(tookUs);
    const { slowMs, metrics, log } = this.ports;
    if (tookUs <= slowMs * 1000) return;
    // One held up the others.
    metrics.slowApplies.value += 1;
    log.warn('apply request took too long', {
      took: durationText(tookUs),
      'expected-duration': durationText(slowMs * 1000),
      prefix: '',
      'request-count': count,
    });
  }
}
