// The clock that dates archived changes: the wall clock, without its brief excursions.
//
// When the wall clock jumps relative to the monotonic clock, nothing shows which side is right. The jump
// is reported at once, so that a restore refuses the times that it affects, and the previous offset
// stays in use. If the clock returns, the report is withdrawn. Otherwise the new offset is adopted.

import type { Clock } from '../host/host.js';

/** A jump of the wall clock that ends sooner than this does not affect the archive's times. */
const BACKUP_CLOCK_HOLD_MS = 60_000;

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
  onReturn: (step: ClockStep) => void = () => undefined;
  private readonly clock: Clock;
  /** Wall time minus monotonic time. */
  private offsetMs: number;
  /** Monotonic times: when the offset was adopted, and when the wall clock last agreed with it. */
  private adoptedMs: number;
  private agreedMs: number;
  private jump: { readonly step: ClockStep; readonly untilMs: number } | undefined;

  constructor(clock: Clock) {
    this.clock = clock;
    this.adoptedMs = this.monotonicMs();
    this.agreedMs = this.adoptedMs;
    this.offsetMs = clock.wallUs() / 1000 - this.adoptedMs;
  }

  get isJumping(): boolean {
    return this.jump !== undefined;
  }

  monotonicMs(): number {
    return this.clock.monotonicUs() / 1000;
  }

  /** HOT: bench/suites/backup. */
  wallMs(): number {
    const wallMs = this.clock.wallUs() / 1000;
    const nowMs = this.monotonicMs();
    const offsetMs = wallMs - nowMs;
    if (Math.abs(offsetMs - this.offsetMs) >= JUMP_MS_MIN) {
      const untilMs = nowMs + BACKUP_CLOCK_HOLD_MS;
      this.jump ??= { step: this.report(offsetMs, untilMs), untilMs };
      if (nowMs < this.jump.untilMs) return Math.floor(nowMs + this.offsetMs);
      // Retention removes the first report before the last change that the old offset has dated.
      this.report(offsetMs, nowMs);
      this.adoptedMs = nowMs;
    } else if (this.jump !== undefined) this.onReturn(this.jump.step);
    this.offsetMs = offsetMs;
    this.agreedMs = nowMs;
    this.jump = undefined;
    return Math.floor(wallMs);
  }

  private report(offsetMs: number, untilMs: number): ClockStep {
    const isYoung = this.agreedMs - this.adoptedMs < YOUNG_OFFSET_MS;
    const sinceMs = isYoung ? this.adoptedMs : this.agreedMs;
    const step = {
      fromMs: Math.max(0, Math.floor(sinceMs + Math.min(offsetMs, this.offsetMs))),
      toMs: Math.ceil(untilMs + Math.max(offsetMs, this.offsetMs)),
      byMs: Math.round(offsetMs - this.offsetMs),
    };
    this.onStep(step);
    return step;
  }
}
