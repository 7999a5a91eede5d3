// A crash at each disk operation of the script, or at a sample that SEED chooses.

import { test } from 'node:test';
import { assertSwept, sweepCrashes } from '../harness/crashes/crash-sweep.js';
import { completeSeed } from '../harness/crashes/script.js';
import { countFrom, SEED } from '../harness/run-settings.js';

const ONE_IN = countFrom('SWEPT_ONE_IN', 3, { deep: 1 });

test(`a crash at one in ${ONE_IN} disk operations, and within some of the starts`, () => {
  const isStop = (operation: number): boolean => (operation + SEED) % ONE_IN === 0;
  const sweptStartsOneIn = countFrom('SWEPT_STARTS_ONE_IN', 100, { deep: 20 });
  assertSwept(sweepCrashes({ seed: completeSeed(SEED + 1), isStop, sweptStartsOneIn }));
});
