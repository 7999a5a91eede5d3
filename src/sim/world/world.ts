// The simulated world: one queue of events on virtual time, one seed, one trace. Members, their
// disks and the network between them put their events here; nothing in this room knows real time.
//
// Determinism: every choice is drawn from one of seven streams of the seed, events of equal time
// run in the order in which they were put, and the trace hash takes in each event that runs. So a
// seed that failed fails again, in the same event.

import { assert } from '../../base/assert.js';
import { EventQueue, type QueuedEvent } from './event-queue.js';
import { createPrng, type Prng } from '../../host/prng.js';
import { TraceHash } from './trace-hash.js';

/** What is drawn for one purpose does not shift what is drawn for another. */
export interface WorldStreams {
  readonly workload: Prng;
  readonly network: Prng;
  readonly disk: Prng;
  readonly clock: Prng;
  readonly process: Prng;
  readonly membership: Prng;
  readonly config: Prng;
}

/** What kinds of event the trace tells apart. */
export const EventKind = {
  world: 0,
  timer: 1,
  turnEnd: 2,
  disk: 3,
  network: 4,
  boot: 5,
} as const;
export type EventKindCode = (typeof EventKind)[keyof typeof EventKind];

export class World {
  readonly seed: number;
  readonly streams: WorldStreams;
  readonly trace = new TraceHash();
  private readonly queue = new EventQueue();
  private timeUs = 0;
  private events = 0;

  constructor(seed: number) {
    this.seed = seed;
    const root = createPrng(seed);
    this.streams = {
      workload: root.stream('workload'),
      network: root.stream('network'),
      disk: root.stream('disk'),
      clock: root.stream('clock'),
      process: root.stream('process'),
      membership: root.stream('membership'),
      config: root.stream('config'),
    };
  }

  /** Virtual microseconds since the world began. */
  get nowUs(): number {
    return this.timeUs;
  }

  /** Events that have run. */
  get eventCount(): number {
    return this.events;
  }

  /** Runs once, after virtual time; nobody's crash cancels it. */
  after(delayUs: number, run: () => void): QueuedEvent {
    assert(delayUs >= 0, 'the past is over');
    return this.queue.add(this.timeUs + Math.ceil(delayUs), run);
  }

  /** Runs one event; false: none is left. */
  step(): boolean {
    const event = this.queue.takeDue(Number.POSITIVE_INFINITY);
    if (event === undefined) return false;
    this.timeUs = event.timeUs;
    this.events++;
    event.run();
    return true;
  }

  /** Runs everything that is due within `durationUs`, and moves the time to its end. */
  run(durationUs: number): void {
    const endUs = this.timeUs + durationUs;
    for (;;) {
      const nextUs = this.queue.nextTimeUs();
      if (nextUs === undefined || nextUs > endUs) break;
      this.step();
    }
    this.timeUs = endUs;
  }

  /**
   * Runs until `isDone` says true; false: it did not within `limitUs`, or nothing is left to run.
   */
  runUntil(isDone: () => boolean, limitUs: number): boolean {
    const endUs = this.timeUs + limitUs;
    while (!isDone()) {
      const nextUs = this.queue.nextTimeUs();
      if (nextUs === undefined || nextUs > endUs) return false;
      this.step();
    }
    return true;
  }

  /** Takes an event of a member into the trace. */
  traceEvent(kind: EventKindCode, hostNumber: number): void {
    this.trace.mix(this.timeUs);
    this.trace.mix(kind + 16 * hostNumber);
  }
}
