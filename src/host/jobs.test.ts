// The length of a slice. The rest of the Jobs contract is in test/contract/timers.ts.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { createJobs } from './jobs.js';
import { VirtualTime } from '../../test/doubles/virtual-time.js';

test('a slice is as long as the pause before it, from 1 to 4 ms', () => {
  let nowUs = 0;
  const time = new VirtualTime();
  const jobs = createJobs({ monotonicUs: () => nowUs, wallUs: () => 0 }, time);
  const pausesUs = [0, 300, 2500, 20_000, 0];
  const slicesUs = [];
  jobs.start('normal', (pastBudget) => {
    const startUs = nowUs;
    while (!pastBudget()) nowUs += 100;
    slicesUs.push(nowUs - startUs);
    const pauseUs = pausesUs.shift();
    if (pauseUs === undefined) return 'done';
    time.after(0, () => {
      nowUs += pauseUs;
    });
    return 'again';
  });
  time.settle();
  assert.deepEqual(slicesUs, [4000, 1000, 1000, 2500, 4000, 1000]);
});

test('a brief job gets 0.2 ms, or as long as other work has delayed it', () => {
  let nowUs = 0;
  const time = new VirtualTime();
  const jobs = createJobs({ monotonicUs: () => nowUs, wallUs: () => 0 }, time);
  const pausesUs = [100, 2500, 20_000, 0];
  const slicesUs = [];
  const slice = (pastBudget) => {
    const startUs = nowUs;
    while (!pastBudget()) nowUs += 100;
    slicesUs.push(nowUs - startUs);
    const pauseUs = pausesUs.shift();
    if (pauseUs === undefined) return 'done';
    time.after(0, () => {
      nowUs += pauseUs;
    });
    return 'again';
  };
  jobs.start('normal', slice, true);
  time.settle();
  assert.deepEqual(slicesUs, [200, 200, 2500, 4000, 200]);
});
