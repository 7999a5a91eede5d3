// Clock and timers for unit tests: time stands still until the test moves it, and everything that
// is due runs inside `settle` and `advance`, in an order that never changes.
//
// A turn is: all events that are due now, then the end of the turn. Exceptions come out of `settle`
// and `advance`, so a failed assertion fails the test.

import { fail } from '../../src/base/assert.js';
import { EventQueue } from '../../src/sim/world/event-queue.js';
import type { Clock, TimerHandle, Timers } from '../../src/host/host.js';
import { TurnQueue } from '../../src/host/turn-queue.js';

/** 2024-01-01T00:00:00Z, so that files and answers written in tests look like real ones. */
const WALL_START_US = 1_704_067_200_000_000;
/** A loop of events that never comes to rest is a bug of the test or of the room. */
const TURNS_PER_SETTLE_MAX = 10_000_000;

export class VirtualTime implements Clock, Timers {
  private nowUs = 0;
  private readonly events = new EventQueue();
  private readonly turnEnd = new TurnQueue();

  monotonicUs(): number {
    return this.nowUs;
  }

  wallUs(): number {
    return WALL_START_US + this.nowUs;
  }

  after(delayMs: number, run: () => void): TimerHandle {
    const event = this.events.add(this.nowUs + Math.max(0, Math.ceil(delayMs * 1000)), run);
    return {
      cancel: () => {
        event.isCancelled = true;
      },
    };
  }

  endOfTurn(run: () => void): void {
    this.turnEnd.add(run);
  }

  /** Runs everything that is due, without moving the time. */
  settle(): void {
    for (let count = 0; count < TURNS_PER_SETTLE_MAX; count++) {
      const ranEvent = this.runTurnEvents();
      if (this.turnEnd.isEmpty()) {
        if (!ranEvent) return;
      } else this.turnEnd.drain();
    }
    fail('virtual time does not come to rest');
  }

  /** Moves the time by `ms`, running each event at its time. */
  advance(ms: number): void {
    const endUs = this.nowUs + ms * 1000;
    this.settle();
    for (;;) {
      const nextUs = this.events.nextTimeUs();
      if (nextUs === undefined || nextUs > endUs) break;
      this.nowUs = nextUs;
      this.settle();
    }
    this.nowUs = endUs;
  }

  /** Runs until `isDone` says true, moving the time as needed; false: nothing is left to run. */
  runUntil(isDone: () => boolean): boolean {
    this.settle();
    while (!isDone()) {
      const nextUs = this.events.nextTimeUs();
      if (nextUs === undefined) return false;
      this.nowUs = nextUs;
      this.settle();
    }
    return true;
  }

  /**
   * The events that are due when the turn begins; what they ask for with no delay comes next turn.
   */
  private runTurnEvents(): boolean {
    const turnStart = this.events.sequenceNow;
    let ranEvent = false;
    for (;;) {
      const event = this.events.takeDue(this.nowUs, turnStart);
      if (event === undefined) return ranEvent;
      ranEvent = true;
      event.run();
    }
  }
}
