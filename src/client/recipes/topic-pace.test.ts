// The batch sizes of a burst, with a round trip of 10 ms.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { TopicPace } from './topic-pace.js';

for (const [name, burst, expected] of [
  ['for an unnamed subscriber', {}, { 16: 50, 200: 1 }],
  ['for a named subscriber', { isNamed: true }, { 1: 800, 200: 1 }],
  ['with a small retention', { retention: 20 }, { 3: 330, 10: 1 }],
  ['that just fits half of its timeout', { timeoutMs: 1000 }, { 16: 50, 200: 1 }],
  ['that does not fit', { timeoutMs: 998 }, { 16: 8, 400: 2, 72: 1 }],
  ['whose time ends before an estimate', { timeoutMs: 20 }, { 16: 2, 400: 2, 168: 1 }],
  ['that would take over 10 seconds', { isNamed: true, count: 1208 }, { 1: 8, 400: 3 }],
]) {
  test(`a burst ${name}`, () => {
    const { count = 1000, retention = 400, isNamed = false, timeoutMs } = burst;
    let nowMs = 5000;
    const pace = new TopicPace(() => nowMs);
    pace.addWrite(timeoutMs);
    pace.addWrite();
    assert.equal(pace.isStarted, false);
    pace.start(retention, isNamed);
    assert.equal(pace.isStarted, true);
    const batches = {};
    for (let queued = count; queued > 0; nowMs += 10) {
      const size = Math.min(queued, pace.nextBatchMax({ queued, retention }));
      batches[size] = (batches[size] ?? 0) + 1;
      queued -= size;
    }
    assert.deepEqual(batches, expected);
  });
}
