// A sample of the sweeps in test/sweep: the scripted member dies at some of its disk operations, or
// one of them fails. Those of the first start, where nothing is there yet, are more closely looked
// at.

import { test } from 'node:test';
import { assertSwept, sweepCrashes } from '../harness/crashes/crash-sweep.js';
import { assertFaultsSwept, sweepFaults } from './fault-sweep.js';
import { completeSeed } from '../harness/crashes/script.js';
import { SEED } from '../harness/run-settings.js';

const FIRST_START_OPERATIONS = 48;

test('crashes at some disk operations', () => {
  const isStop = (operation: number, way: number): boolean => {
    const oneIn = operation <= FIRST_START_OPERATIONS ? 5 : 60;
    return (operation * 4 + way) % oneIn === 0;
  };
  assertSwept(sweepCrashes({ seed: completeSeed(SEED + 1), isStop, sweptStartsOneIn: 30 }));
});

test('failures of some disk operations', () => {
  const faults = ['EIO', 'ENOSPC', 'short write'] as const;
  for (const [i, fault] of faults.entries()) {
    const isStop = (operation: number): boolean => operation % 150 === 20 * i + 10;
    assertFaultsSwept(fault, sweepFaults(1, fault, isStop));
  }
});
