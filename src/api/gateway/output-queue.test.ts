// An event-loop iteration encodes a bounded number of bytes, not of messages.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { OutputQueue } from './output-queue.js';

test('an iteration encodes many short pieces or a few long ones', () => {
  for (const [sizeBytes, expected] of [
    [65_536, 8],
    [8192, 64],
    [0, 128],
  ]) {
    const iterations = [];
    const queue = new OutputQueue({ after: (_ms, run) => iterations.push(run) });
    let count = 0;
    for (let i = 0; i < 1000; i++)
      queue.add(() => {
        count++;
        return sizeBytes;
      });
    iterations.shift()();
    assert.equal(count, expected);
    for (const run of iterations) run();
    assert.equal(count, 1000);
  }
});
