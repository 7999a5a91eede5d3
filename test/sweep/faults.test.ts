// An I/O error, a full disk and a partial write at each disk operation of the script, or at a sample
// that SEED chooses.

import { test } from 'node:test';
import { assertFaultsSwept, sweepFaults } from './fault-sweep.js';
import { countFrom, SEED } from '../harness/run-settings.js';

const ONE_IN = countFrom('SWEPT_ONE_IN', 7, { deep: 1 });

for (const [i, fault] of (['EIO', 'ENOSPC', 'short write'] as const).entries()) {
  test(`${fault} at one in ${ONE_IN} disk operations`, () => {
    assertFaultsSwept(
      fault,
      sweepFaults(SEED, fault, (operation) => (operation + SEED + i) % ONE_IN === 0),
    );
  });
}
