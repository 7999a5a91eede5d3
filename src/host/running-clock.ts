// The clock that stands still while the process is paused, for every timeout that waits for another process.
//
// While it is held, a timer reads it regularly. A much longer gap between two readings is a pause, and
// counts as one regular gap. So it never goes back, and advances however overloaded the process is.
// While nothing holds it, it has no timer and follows real time.
//
// A caller's deadline, a client's view of its lease and a leader's trust in its role need real time.

import type { Clock, TimerHandle, Timers } from './host.js';

/** Shorter delays come from load. */
const PAUSE_US_MIN = 500_000;
const PULSE_MS = 500;

export interface TimeSource {
  readonly clock: Pick<Clock, 'monotonicUs'>;
  readonly timers: Pick<Timers, 'after'>;
}

/** By timers, because an embedded member is frozen by wrapping those. */
const clocks = new WeakMap<TimeSource['timers'], RunningClock>();

/** The one running clock of a host. */
export function runningClock({ clock, timers }: TimeSource): RunningClock {
  let running = clocks.get(timers);
  if (running === undefined) {
    running = new RunningClock({ clock, timers });
    clocks.set(timers, running);
  }
  return running;
}

export class RunningClock {
  private readonly real: TimeSource;
  private readonly holds = new Set<TimerHandle>();
  private pulse: TimerHandle | undefined;
  private gapUs = PULSE_MS * 1000;
  private readAtUs = 0;
  private pausedUs = 0;

  constructor(real: TimeSource) {
    this.real = real;
  }

  monotonicUs(): number {
    return this.at(this.real.clock.monotonicUs());
  }

  /** The current time, for a caller that has read the real clock in this event-loop iteration. */
  at(realUs: number): number {
    const lateUs = realUs - this.readAtUs - this.gapUs;
    if (lateUs > PAUSE_US_MIN && this.holds.size > 0) this.pausedUs += lateUs;
    this.readAtUs = Math.max(this.readAtUs, realUs);
    return this.readAtUs - this.pausedUs;
  }

  /** Detects pauses until it is canceled. A holder that reads it every `intervalMs` makes it that exact. */
  hold(intervalMs = PULSE_MS): TimerHandle {
    this.gapUs = Math.min(this.gapUs, intervalMs * 1000);
    if (this.holds.size === 0) this.beat();
    const hold = {
      cancel: (): void => {
        this.holds.delete(hold);
        if (this.holds.size === 0) this.pulse?.cancel();
      },
    };
    this.holds.add(hold);
    return hold;
  }

  after(delayMs: number, run: () => void): TimerHandle {
    const { timers } = this.real;
    const hold = this.hold();
    const dueUs = this.monotonicUs() + delayMs * 1000;
    const fire = (): void => {
      run();
      hold.cancel();
    };
    const check = (): void => {
      const leftMs = Math.floor(dueUs - this.monotonicUs()) / 1000;
      // Overdue timers run before the sockets are read, where the awaited response may be.
      timer = leftMs > 0 ? timers.after(leftMs, check) : timers.after(0, fire);
    };
    let timer = timers.after(delayMs, check);
    return {
      cancel: () => {
        timer.cancel();
        hold.cancel();
      },
    };
  }

  private readonly beat = (): void => {
    this.monotonicUs();
    this.pulse = this.real.timers.after(PULSE_MS, this.beat);
  };
}
