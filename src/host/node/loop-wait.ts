// Estimates how long the finished calls of one file have waited for a busy event loop.
//
// Node does not report when the thread pool finished a call. But the call was still running at the
// last poll that did not deliver it, so only the loop's work since then counts as waiting. That is
// at most two iterations per call: a slow disk stays visible however busy the loop is.
//
// Watching each iteration costs a lightly loaded member a few percent, so it begins only when the loop
// was busy during the previous call. Otherwise all of a long stretch of work counts, unless polls have
// shown that the disk is slow.

import { performance } from 'node:perf_hooks';
import { setImmediate } from './real-timers.js';

/** Milliseconds that the event loop has spent blocked in a poll, and outside of that. */
interface LoopTimes {
  readonly idle: number;
  readonly active: number;
}

export interface EventLoop {
  times(): LoopTimes;
  /** Runs at the end of an iteration, without causing one. */
  afterPoll(run: () => void): void;
}

const UNKNOWN_TIMES: LoopTimes = { idle: 0, active: 0 };
/** The first bucket of the disk metrics. */
const BUSY_MS = 1;
const SLOW_DISK_MS = 10;

export const nodeEventLoop: EventLoop = {
  // Other runtimes lack the function or return zeros. Nothing counts as waiting there.
  times: () => performance.eventLoopUtilization?.() ?? UNKNOWN_TIMES,
  afterPoll: (run) => setImmediate(run).unref?.(),
};

export class LoopWait {
  totalUs = 0;
  private readonly loop: EventLoop;
  private calls = 0;
  /** The active time before this was either counted, or spent while the disk worked. */
  private settledMs = 0;
  /** The times before the latest poll. */
  private beforePoll = UNKNOWN_TIMES;
  private isWatching = false;
  private wasBusy = false;
  /** When the oldest call in flight began. */
  private atStart = UNKNOWN_TIMES;

  constructor(loop: EventLoop) {
    this.loop = loop;
  }

  begin(): void {
    if (this.calls++ > 0) return;
    this.beforePoll = this.loop.times();
    this.atStart = this.beforePoll;
    this.settledMs = this.beforePoll.active;
    if (this.isWatching || !this.wasBusy) return;
    this.isWatching = true;
    this.loop.afterPoll(this.onPolled);
  }

  end(): void {
    const { idle, active } = this.loop.times();
    // A poll blocks only if it finds nothing finished.
    if (idle > this.beforePoll.idle) this.settle();
    this.wasBusy = active - this.atStart.active > BUSY_MS;
    if (this.isWatching || (this.wasBusy && idle - this.atStart.idle < SLOW_DISK_MS))
      this.totalUs += Math.round((active - this.settledMs) * 1000);
    this.settledMs = active;
    this.calls--;
  }

  private readonly onPolled = (): void => {
    this.isWatching = this.calls > 0;
    if (!this.isWatching) return;
    this.settle();
    this.beforePoll = this.loop.times();
    this.loop.afterPoll(this.onPolled);
  };

  private settle(): void {
    this.settledMs = Math.max(this.settledMs, this.beforePoll.active);
  }
}
