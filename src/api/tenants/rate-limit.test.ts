// The token bucket, and the credit that it gives to a burst.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { RateLimit } from './rate-limit.js';

function open() {
  const clock = { nowMs: 7000, monotonicUs: () => 1000 * clock.nowMs };
  const limit = new RateLimit(clock);
  /** The waits of the requests that are admitted before one is rejected. */
  const drain = (perSecond, waitMsMax) =>
    Array.from({ length: 4000 }).flatMap(() => limit.borrowWithin(perSecond, waitMsMax) ?? []);
  return { clock, drain };
}

test('a burst waits within the time and the count that are allowed', () => {
  assert.deepEqual(open().drain(2, 1500), [0, 0, 500, 1000, 1500]);
  assert.equal(open().drain(2000, 5000).length, 2250);
  assert.deepEqual(open().drain(0, 0), Array(4000).fill(0));
});

test('the credit shrinks from 10 to 30 seconds, and returns with a full bucket', () => {
  const { clock, drain } = open();
  const longest = Array.from({ length: 71 }, () => {
    clock.nowMs += 500;
    return drain(20, 4000).at(-1);
  });
  assert.deepEqual(
    [0, 10, 20, 30, 35].map((second) => longest[2 * second]),
    [4000, 4000, 2000, 0, 0],
  );
  clock.nowMs += 1000;
  assert.equal(drain(20, 4000).at(-1), 4000);
});

test('a lower limit keeps the tokens that the higher one has earned', () => {
  const { clock, drain } = open();
  drain(100, 0);
  clock.nowMs += 50;
  assert.equal(drain(10, 0).length, 5);
});
