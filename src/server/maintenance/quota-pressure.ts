// Decides when the configured retention cannot wait for its timer. A compaction reads all live data, so
// the next one needs new writes first, unless an alarm blocks those.

import type { Clock } from '../../host/host.js';
import { AlarmType } from '../../wire/gen/etcdserverpb.js';
import type { State } from '../state/state.js';

/** In shares of the quota. */
const PRESSURE_SHARE = 0.5;
const GROWTH_SHARE_MIN = 0.01;
/** Of the space that the last compaction has left. */
const GROWTH_SHARE = 0.25;
const ALARM_INTERVAL_US = 10_000_000;

export class QuotaPressure {
  private readonly clock: Clock;
  private readonly quotaBytes: number;
  /** The lowest use since a compaction was last due. */
  private lowestBytes = 0;
  private alarmDueUs = 0;

  constructor(clock: Clock, quotaBytes: number) {
    this.clock = clock;
    this.quotaBytes = quotaBytes;
  }

  /** Returns true once for each compaction. */
  isCompactionDue({ backend, store, alarms }: State): boolean {
    const quotaBytes = this.quotaBytes;
    const usedBytes = backend.sizeInUseBytes() + backend.openBatchBytes();
    this.lowestBytes = Math.min(this.lowestBytes, usedBytes);
    if (store.isCompacting) return false;
    if (alarms.isRaised(AlarmType.nospace) && this.clock.monotonicUs() >= this.alarmDueUs) {
      this.alarmDueUs = this.clock.monotonicUs() + ALARM_INTERVAL_US;
      return true;
    }
    const leftBytes = quotaBytes - this.lowestBytes;
    const growthBytes = Math.max(GROWTH_SHARE_MIN * quotaBytes, GROWTH_SHARE * leftBytes);
    if (usedBytes < Math.max(PRESSURE_SHARE * quotaBytes, this.lowestBytes + growthBytes))
      return false;
    this.lowestBytes = usedBytes;
    return true;
  }
}
