// EIO at each disk operation of the script, one run for each.

import { test } from 'node:test';
import { assertFaultsSwept, sweepFaults } from './fault-sweep.js';
import { SEED } from '../harness/run-settings.js';

test('EIO at each disk operation', () => {
  assertFaultsSwept(
    'EIO',
    sweepFaults(SEED, 'EIO', () => true),
  );
});
