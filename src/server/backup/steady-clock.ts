// The clock that dates archived changes: the wall clock, without its brief excursions.
//
// When the wall clock jumps relative to the monotonic clock, the previous offset stays in use. If the
// jump lasts, it is adopted and reported as a step. Nothing shows which side of a step was right, so
// a restore refuses the times that it affects.

import { BACKUP_CLOCK_HOLD_MS } from '../../base/limits.js';
import type { Clock } from '../../host/host.js';

const JUMP_MS_MIN = 1000;
/** An offset that is replaced this soon, as after a boot, was probably wrong from its start. */
const YOUNG_OFFSET_MS = 3_600_000;

/** The wall times that a step makes unreliable. */
export interface ClockStep {
  readonly fromMs: number;
  readonly toMs: number;
  readonly byMs: number;
}

export class SteadyClock {
  onStep: (step: ClockStep) => void = () => undefined;
  private readonly clock: Clock;
  /** Wall time minus monotonic time. */
  private offsetMs: number;
  /** Monotonic times: when the offset was adopted, and when the wall clock last agreed with it. */
  private adoptedMs: number;
  private agreedMs: number;
  private jumpedMs: number | undefined;

  constructor(clock: Clock) {
    this.clock = clock;
    this.adoptedMs = this.monotonicMs();
    this.agreedMs = this.adoptedMs;
    this.offsetMs = clock.wallUs() / 1000 - this.adoptedMs;
  }

  monotonicMs(): number {
    return this.clock.monotonicUs() / 1000;
  }

  /** HOT: bench/load/backup. */
  wallMs(): number {
    const wallMs = this.clock.wallUs() / 1000;
    const nowMs = this.monotonicMs();
    const offsetMs = wallMs - nowMs;
    if (Math.abs(offsetMs - this.offsetMs) >= JUMP_MS_MIN) {
      this.jumpedMs ??= nowMs;
      if (nowMs - this.jumpedMs < BACKUP_CLOCK_HOLD_MS) return Math.floor(nowMs + this.offsetMs);
      this.reportStep(nowMs, offsetMs);
    }
    this.offsetMs = offsetMs;
    this.agreedMs = nowMs;
    this.jumpedMs = undefined;
    return Math.floor(wallMs);
  }

  private reportStep(nowMs: number, offsetMs: number): void {
    const isYoung = this.agreedMs - this.adoptedMs < YOUNG_OFFSET_MS;
    const sinceMs = isYoung ? this.adoptedMs : this.agreedMs;
    this.adoptedMs = nowMs;
    this.onStep({
      fromMs: Math.max(0, Math.floor(sinceMs + Math.min(offsetMs, this.offsetMs))),
      toMs: Math.ceil(nowMs + Math.max(offsetMs, this.offsetMs)),
      byMs: Math.round(offsetMs - this.offsetMs),
    });
  }
}
