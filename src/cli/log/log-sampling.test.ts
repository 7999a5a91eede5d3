// Which lines of many equal ones are written.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { logSampler } from './log-sampling.js';

test('of equal lines in a second the first hundred, then every hundredth', () => {
  let nowUs = 0;
  const isTold = logSampler(() => nowUs);
  const count = (level: string, times: number): number =>
    Array.from({ length: times }, () => isTold(level, 'again')).filter((told) => told).length;
  assert.equal(count('info', 1000), 100 + 9);
  assert.equal(count('warn', 1000), 100 + 9, 'another level is another line');
  nowUs = 1_000_000;
  assert.equal(count('info', 50), 50);
});
