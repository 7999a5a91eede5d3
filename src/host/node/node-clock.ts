// Clock and timers of Node.
//
// The end of a turn is the check phase (setImmediate), which libuv runs directly after the poll
// phase. One poll hands out everything that is ready (up to 48 times 1024 descriptors, and all
// finished calls of the thread pool at once), so what arrived together is handled together. A
// microtask or process.nextTick would run after each single event and batch nothing: 100 sockets
// that become readable together make 1.5 batches here and 100 there. Nothing is waited for in
// between, so a lone request pays nothing measurable (both ways 60-200 µs a round trip over
// loopback, within the noise of a run). Asked for from a timer, the poll that
// comes before the check phase does not block either.
//
// `after(0)` is an immediate too: it runs after the events that are ready now, and one asked for in
// the check phase runs in the next one, with a poll in between. That is what slices of Jobs want.
//
// Node's setTimeout counts from a time that it took when the turn began, and may fire up to a
// millisecond early besides; so each timer looks at the clock when it fires, and waits on if early.

import { performance } from 'node:perf_hooks';
import type { Border } from './border.js';
import type { Clock, TimerHandle, Timers } from '../host.js';
import { TurnQueue } from '../turn-queue.js';
import { clearImmediate, clearTimeout, setImmediate, setTimeout, wallMs } from './real-timers.js';

/** setTimeout takes 31 bits; longer waits are made of several. */
const NODE_DELAY_MS_MAX = 2_147_483_647;

/** A timer that fires early wakes the process twice. From this delay on, it waits 1 ms more instead. */
const MARGIN_FROM_MS = 50;

export const nodeClock: Clock = {
  monotonicUs: () => Math.floor(performance.now() * 1000),
  wallUs: () => wallMs() * 1000,
};

export interface NodeTimers extends Timers {
  /** Whether a timer that waits keeps the process alive; they do unless told otherwise. */
  keepAlive(isOn: boolean): void;
  /** No timer keeps the process alive any more. */
  close(): void;
}

/** What the timers of a host share. */
interface TimerGroup {
  readonly border: Border;
  /** Those that may still run. */
  readonly pending: Set<NodeTimer>;
  keepsAlive: boolean;
  isClosed: boolean;
}

export function createNodeTimers(border: Border): NodeTimers {
  return new TimersOfNode(border);
}

class TimersOfNode implements NodeTimers {
  private readonly group: TimerGroup;
  private readonly turnEnd = new TurnQueue();
  private readonly endTurn: () => void;

  constructor(border: Border) {
    this.group = { border, pending: new Set(), keepsAlive: true, isClosed: false };
    const drain = () => {
      if (this.turnEnd.drain()) setImmediate(this.endTurn);
    };
    this.endTurn = () => border.run(drain);
  }

  after(delayMs: number, run: () => void): TimerHandle {
    const timer = new NodeTimer(this.group, run, delayMs);
    // Who has not heard of the end may still ask for one.
    if (this.group.isClosed) return timer;
    this.group.pending.add(timer);
    timer.arm();
    return timer;
  }

  endOfTurn(run: () => void): void {
    if (this.turnEnd.add(run)) setImmediate(this.endTurn);
  }

  keepAlive(isOn: boolean): void {
    this.group.keepsAlive = isOn;
    for (const timer of this.group.pending) timer.heed();
  }

  close(): void {
    this.group.isClosed = true;
    for (const timer of this.group.pending) timer.cancel();
    this.turnEnd.clear();
  }
}

class NodeTimer implements TimerHandle {
  private readonly group: TimerGroup;
  private readonly run: () => void;
  private readonly delayMs: number;
  private readonly startMs: number;
  private timeout: NodeJS.Timeout | undefined;
  private immediate: NodeJS.Immediate | undefined;

  constructor(group: TimerGroup, run: () => void, delayMs: number) {
    this.group = group;
    this.run = run;
    this.delayMs = delayMs;
    this.startMs = delayMs > 0 ? performance.now() : 0;
  }

  arm(): void {
    if (this.delayMs <= 0) {
      this.immediate = setImmediate(() => this.fire());
      return;
    }
    const leftMs = this.startMs + this.delayMs - performance.now();
    // Newer versions of Node warn of a time that has passed.
    const marginMs = leftMs >= MARGIN_FROM_MS ? 1 : 0;
    const delayMs = Math.min(Math.max(0, Math.ceil(leftMs)) + marginMs, NODE_DELAY_MS_MAX);
    this.timeout = setTimeout(() => this.wakeUp(), delayMs);
    if (!this.group.keepsAlive) this.timeout.unref();
  }

  /** What the group says about processes may have changed. */
  heed(): void {
    if (this.group.keepsAlive) this.timeout?.ref();
    else this.timeout?.unref();
  }

  cancel(): void {
    this.group.pending.delete(this);
    clearTimeout(this.timeout);
    clearImmediate(this.immediate);
  }

  private wakeUp(): void {
    if (performance.now() < this.startMs + this.delayMs) this.arm();
    else this.fire();
  }

  private fire(): void {
    this.group.pending.delete(this);
    this.group.border.run(this.run);
  }
}
