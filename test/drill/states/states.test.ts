// A seeded sample of the state search. `npm run drill -- --states` runs all cases.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { createPrng } from '../../../src/host/prng.js';
import { SEED } from '../../harness/run-settings.js';
import { CASES, describeCase } from './cases.js';
import { runCase } from './run-case.js';

const SAMPLE_SIZE = 30;
const random = createPrng(SEED);

for (const index of Array.from({ length: SAMPLE_SIZE }, () => random.below(CASES.length))) {
  test(`case ${index}: ${describeCase(CASES[index])}`, async () => {
    assert.equal((await runCase(index)).failure, undefined);
  });
}
