// A disk without room, and writes that are done in part, at each disk operation of the script.

import { test } from 'node:test';
import { assertFaultsSwept, sweepFaults } from './fault-sweep.js';
import { SEED } from '../harness/run-settings.js';

for (const fault of ['ENOSPC', 'short write'] as const) {
  test(`${fault} at each disk operation`, () => {
    assertFaultsSwept(
      fault,
      sweepFaults(SEED, fault, () => true),
    );
  });
}
