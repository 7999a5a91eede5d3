// The time that leases are credited with when the leader does not run.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { LeaseTime } from './lease-time.js';

function creditedMs({ runMs, pauseMs, cycles, tickMs }) {
  let [nowMs, sumUs] = [0, 0];
  const pending = new Set();
  const after = (delayMs, run) => {
    const timer = { atMs: nowMs + delayMs, run, cancel: () => pending.delete(timer) };
    pending.add(timer);
    return timer;
  };
  const nowUs = () => nowMs * 1000;
  const lessor = { isPrimary: true, takeExpired: () => [], postpone: (us) => (sumUs += us) };
  const host = { timers: { after }, clock: { monotonicUs: nowUs } };
  const scheduleTurn = () => undefined;
  const time = new LeaseTime({ host, nowUs, tickMs, lessor: () => lessor, scheduleTurn });
  const tick = () => {
    after(tickMs, tick);
    time.tick(nowUs());
  };
  time.start();
  tick();
  for (let cycle = 0; cycle < cycles; cycle++) {
    nowMs += pauseMs;
    for (const endMs = nowMs + runMs; nowMs < endMs; nowMs++)
      for (const timer of pending) if (timer.atMs <= nowMs && timer.cancel()) timer.run();
  }
  return sumUs / 1000 / cycles;
}

test('only the pauses are credited', () => {
  for (const runMs of [30, 400, 499, 2000]) {
    assert.equal(creditedMs({ runMs, pauseMs: 200, cycles: 30, tickMs: 100 }), 0);
    for (const pauseMs of [700, 5000]) {
      const credit = creditedMs({ runMs, pauseMs, cycles: 30, tickMs: 100 });
      assert.ok(credit <= pauseMs && credit >= pauseMs - 100, `${credit} of ${runMs} + ${pauseMs}`);
    }
  }
});

test('a long heartbeat interval is not taken for a pause', () => {
  assert.equal(creditedMs({ runMs: 2000, pauseMs: 400, cycles: 30, tickMs: 1000 }), 0);
  const credit = creditedMs({ runMs: 2000, pauseMs: 5000, cycles: 30, tickMs: 1000 });
  assert.ok(credit <= 5000 && credit >= 4500, `${credit}`);
});
