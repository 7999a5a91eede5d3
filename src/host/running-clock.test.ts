// The running clock in pauses, under overload and in an idle process.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { runningClock } from './running-clock.js';

/** Adding to `nowMs` pauses it. */
class Process {
  nowMs = 1000;
  pending = new Set();
  clock = { monotonicUs: () => this.nowMs * 1000 };
  timers = {
    after: (delayMs, run) => {
      const timer = { atMs: this.nowMs + delayMs, run, cancel: () => this.pending.delete(timer) };
      this.pending.add(timer);
      return timer;
    },
  };
  running = runningClock(this);

  get skippedMs() {
    return this.nowMs - this.running.monotonicUs() / 1000;
  }

  /** One event-loop iteration per millisecond. */
  run(ms) {
    for (const endMs = this.nowMs + ms; this.nowMs < endMs; this.nowMs++)
      for (const timer of [...this.pending])
        if (timer.atMs <= this.nowMs && timer.cancel()) timer.run();
  }

  timeout(delayMs) {
    const timeout = { fired: 0, ...this.running.after(delayMs, () => timeout.fired++) };
    return timeout;
  }
}

function skippedPerPauseMs({ runMs, pauseMs, tickMs }) {
  const process = new Process();
  const tick = () => {
    process.timers.after(tickMs, tick);
    process.running.monotonicUs();
  };
  process.running.hold(tickMs);
  tick();
  for (let cycle = 0; cycle < 10; cycle++) {
    process.nowMs += pauseMs;
    process.run(runMs);
  }
  return process.skippedMs / 10;
}

test('only the pauses are skipped', () => {
  for (const runMs of [30, 400, 499, 2000]) {
    assert.equal(skippedPerPauseMs({ runMs, pauseMs: 200, tickMs: 100 }), 0);
    for (const pauseMs of [700, 5000]) {
      const ms = skippedPerPauseMs({ runMs, pauseMs, tickMs: 100 });
      assert.ok(ms <= pauseMs && ms >= pauseMs - 100, `${ms} of ${runMs} + ${pauseMs}`);
    }
  }
});

test('a long heartbeat interval is not taken for a pause', () => {
  assert.equal(skippedPerPauseMs({ runMs: 2000, pauseMs: 500, tickMs: 1000 }), 0);
  const ms = skippedPerPauseMs({ runMs: 2000, pauseMs: 5000, tickMs: 1000 });
  assert.ok(ms <= 5000 && ms >= 4500, `${ms}`);
});

test('a timeout keeps its remaining time through several pauses', () => {
  const process = new Process();
  const timeout = process.timeout(10_000);
  for (const _ of [1, 2, 3]) {
    process.run(3000);
    process.nowMs += 60_000;
  }
  process.run(1001);
  assert.equal(timeout.fired, 0);
  process.run(1);
  assert.deepEqual([timeout.fired, process.pending.size], [1, 0]);
});

test('a response that arrived during a short delay can still cancel its timeout', () => {
  const process = new Process();
  const timeout = process.timeout(100);
  process.nowMs += 300;
  process.run(1);
  timeout.cancel();
  process.run(1000);
  assert.equal(timeout.fired, 0);
});

test('a timeout fires although every event-loop iteration looks like a pause', () => {
  const process = new Process();
  const timeout = process.timeout(5000);
  for (let iteration = 0; iteration < 15; iteration++) {
    process.nowMs += 2000;
    process.run(1);
  }
  assert.equal(timeout.fired, 1);
});

test('a long iteration that keeps reading the clock is not a pause', () => {
  const process = new Process();
  process.running.hold(100);
  for (; process.nowMs < 9000; process.nowMs += 300) assert.equal(process.skippedMs, 0);
});

test('a reading from before a pause does not turn the clock back', () => {
  const process = new Process();
  process.running.hold(100);
  const beforeUs = process.clock.monotonicUs();
  process.nowMs += 9000;
  assert.equal(process.running.monotonicUs(), beforeUs + 100_000);
  assert.equal(process.running.at(beforeUs), beforeUs + 100_000);
});

test('timeouts share one pulse, and an idle process has none', () => {
  const process = new Process();
  const [first, second] = [process.timeout(9000), process.timeout(9000)];
  assert.equal(process.pending.size, 3);
  first.cancel();
  first.cancel();
  assert.equal(process.pending.size, 2);
  second.cancel();
  assert.equal(process.pending.size, 0);
  process.nowMs += 60_000;
  process.timeout(1000);
  assert.equal(process.skippedMs, 0);
  assert.equal(runningClock({ ...process }), process.running);
});
