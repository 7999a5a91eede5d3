// Encodes the large JSON responses of all clients round-robin, a few pieces in each event-loop
// iteration. A limit for each response would not do, because one write can wake thousands of watchers.

import type { Timers } from '../../host/host.js';

/** A shorter message is encoded at once. */
export const UNQUEUED_BYTES_MAX = 4096;
const STEPS_PER_ITERATION = 8;

export class OutputQueue {
  private readonly timers: Timers;
  private readonly steps = new Set<() => void>();
  private isScheduled = false;

  constructor(timers: Timers) {
    this.timers = timers;
  }

  /** `step` encodes one piece. Adding a step that is already queued has no effect. */
  add(step: () => void): void {
    this.steps.add(step);
    this.schedule();
  }

  private schedule(): void {
    if (this.isScheduled || this.steps.size === 0) return;
    this.isScheduled = true;
    this.timers.after(0, () => this.run());
  }

  private run(): void {
    let count = 0;
    for (const step of this.steps) {
      if (count++ === STEPS_PER_ITERATION) break;
      this.steps.delete(step);
      step();
    }
    this.isScheduled = false;
    this.schedule();
  }
}
