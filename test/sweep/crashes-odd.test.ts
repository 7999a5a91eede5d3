// Every second disk operation of the script, the odd ones, in a process of its own; the even ones
// are beside it.

import { test } from 'node:test';
import { assertSwept, sweepCrashes } from '../harness/crashes/crash-sweep.js';
import { completeSeed } from '../harness/crashes/script.js';
import { countFrom, SEED } from '../harness/run-settings.js';

test('a crash at each odd disk operation, and within some of the starts', () => {
  const isStop = (operation: number): boolean => operation % 2 === 1;
  const sweptStartsOneIn = countFrom('SWEPT_STARTS_ONE_IN', 20);
  assertSwept(sweepCrashes({ seed: completeSeed(SEED + 1), isStop, sweptStartsOneIn }));
});
