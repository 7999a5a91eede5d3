// Limits the bytes that rejected requests add to the audit log, so that a flood of them does not
// rotate the records of accepted ones away. Requests over the limit are counted in summary lines.

import type { Host, TimerHandle } from '../../../host/host.js';

const AUDIT_REJECTED_BURST_BYTES = 256 * 1024;
const AUDIT_REJECTED_BYTES_PER_SECOND = 512;
const AUDIT_SUMMARY_MS = 10_000;
const AUDIT_SUMMARY_GROUPS_MAX = 16;

/** A token bucket of bytes. The line that empties it is written whole. */
export class RejectionLimit {
  private readonly host: Pick<Host, 'clock' | 'timers'>;
  private readonly writeSummary: (members: string) => number;
  private readonly dropped = new Map<string, number>();
  private bytesLeft = AUDIT_REJECTED_BURST_BYTES;
  private refilledUs: number;
  private timer: TimerHandle | undefined;

  /** `writeSummary` writes a line of these JSON members and returns its size. */
  constructor(host: Pick<Host, 'clock' | 'timers'>, writeSummary: (members: string) => number) {
    this.host = host;
    this.writeSummary = writeSummary;
    this.refilledUs = host.clock.monotonicUs();
  }

  hasCapacity(): boolean {
    const nowUs = this.host.clock.monotonicUs();
    const earnedBytes = ((nowUs - this.refilledUs) / 1e6) * AUDIT_REJECTED_BYTES_PER_SECOND;
    this.bytesLeft = Math.min(AUDIT_REJECTED_BURST_BYTES, this.bytesLeft + earnedBytes);
    this.refilledUs = nowUs;
    return this.bytesLeft > 0;
  }

  charge(sizeBytes: number): void {
    // The debt is bounded, so that lines resume soon after a flood of summaries.
    this.bytesLeft = Math.max(-AUDIT_REJECTED_BURST_BYTES, this.bytesLeft - sizeBytes);
  }

  /** `group` is the JSON members that describe the request in a summary. */
  drop(group: string): void {
    const { dropped } = this;
    const key = dropped.has(group) || dropped.size < AUDIT_SUMMARY_GROUPS_MAX ? group : '';
    dropped.set(key, (dropped.get(key) ?? 0) + 1);
    this.timer ??= this.host.timers.after(AUDIT_SUMMARY_MS, () => this.flush());
  }

  flush(): void {
    this.timer?.cancel();
    this.timer = undefined;
    for (const [group, count] of this.dropped) {
      this.charge(this.writeSummary(`${group},"dropped":${count}`));
    }
    this.dropped.clear();
  }
}
