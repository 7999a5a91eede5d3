// Sharing and reuse of lookups, on virtual time.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { SharedLookups } from './shared-lookups.js';

test('a lookup outlives its callers, and its result serves until it fails or is old', () => {
  let nowMs = 0;
  const [timers, started, results] = [new Set(), [], []];
  const lookups = new SharedLookups({
    nowMs: () => nowMs,
    resolve: (_, done) => started.push(done),
    after: (delayMs, run) => {
      const timer = { atMs: nowMs + delayMs, run, cancel: () => timers.delete(timer) };
      timers.add(timer);
      return timer;
    },
  });
  const dial = (waitMs) => {
    const cancel = lookups.lookUp('a', (error, found) => results.push(error ?? found[0]));
    nowMs += waitMs;
    for (const timer of timers) if (timer.atMs <= nowMs && timer.cancel()) timer.run();
    cancel();
    assert.equal(timers.size, 0);
    return [results.pop(), started.length];
  };
  assert.deepEqual([...dial(1000), ...dial(1000)], [undefined, 1, undefined, 1]);
  started[0](null, ['first']);
  assert.deepEqual(dial(1000), ['first', 1]);
  assert.deepEqual(dial(100), [undefined, 2]);
  assert.deepEqual(dial(1000), ['first', 2]);
  started[1]('unknown', []);
  assert.deepEqual(dial(1000), ['unknown', 2]);
  assert.deepEqual(dial(1000), [undefined, 3]);
  started[2](null, ['second']);
  nowMs += 60_000;
  assert.deepEqual(dial(1000), [undefined, 4]);
});
