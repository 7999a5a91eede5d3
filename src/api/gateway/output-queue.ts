// Encodes the large JSON responses of all clients round-robin, a few pieces in each event-loop
// iteration. A limit for each response would not do, because one write can wake thousands of watchers.

import { JSON_PIECE_CHARACTERS } from '../../base/limits.js';
import type { Timers } from '../../host/host.js';

/** A shorter message is encoded at once. */
export const UNQUEUED_BYTES_MAX = 4096;
const BYTES_PER_ITERATION = 8 * JSON_PIECE_CHARACTERS;

/** Encodes one piece, and returns its size. */
type Step = () => number;

export class OutputQueue {
  private readonly timers: Timers;
  private readonly steps = new Set<Step>();
  private isScheduled = false;

  constructor(timers: Timers) {
    this.timers = timers;
  }

  /** Adding a step that is already queued has no effect. */
  add(step: Step): void {
    this.steps.add(step);
    this.schedule();
  }

  private schedule(): void {
    if (this.isScheduled || this.steps.size === 0) return;
    this.isScheduled = true;
    this.timers.after(0, () => this.run());
  }

  private run(): void {
    let bytesLeft = BYTES_PER_ITERATION;
    for (const step of this.steps) {
      if (bytesLeft <= 0) break;
      this.steps.delete(step);
      bytesLeft -= Math.max(UNQUEUED_BYTES_MAX, step());
    }
    this.isScheduled = false;
    this.schedule();
  }
}
