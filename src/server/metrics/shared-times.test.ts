// How requests that were timed together are observed.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { SharedTimes } from './shared-times.js';

test('neighbours of one kind and result are observed together, with equal shares', () => {
  const observed = [];
  const times = new SharedTimes({
    of: (kind, success) => ({
      observeUs: (shareUs, count) => observed.push([kind, success, shareUs, count]),
    }),
  });
  times.add(1, true);
  times.add(2, true);
  times.add(2, true);
  times.add(2, false);
  times.settle(40);
  assert.deepEqual(observed, [
    [1, true, 10, 1],
    [2, true, 10, 2],
    [2, false, 10, 1],
  ]);
});
