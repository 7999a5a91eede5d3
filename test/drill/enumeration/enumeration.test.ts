// The procedures without a mistake, the runs that have found a fault, and a seeded sample of the rest.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { createPrng } from '../../../src/host/prng.js';
import { countFrom, SEED } from '../../harness/run-settings.js';
import { EXPECTED } from './expected.js';
import { runOne } from './run-one.js';
import { RUNS } from './runs.js';

const PERCENT = countFrom('ENUMERATION_PERCENT', 5, { deep: 100 });
const REGRESSIONS = [
  'replace: step 1 with the endpoint of x',
  'replace: step 1 on x',
  'recover: step 2 on all hosts at once',
  'recover: step 2 on all hosts, the stale one first',
  'recover: step 3 twice',
  'recover: step 2 with a mistyped peer URL',
  'force: step 2 on all hosts, the stale one first',
  'undo a delete: step 1 with a mistyped peer URL',
];
const random = createPrng(SEED);

test('every listed run exists', () => {
  const listed = [...REGRESSIONS, ...EXPECTED.flatMap(({ runs }) => runs)];
  assert.deepEqual(
    listed.filter((name) => !RUNS.some((run) => run.name === name)),
    [],
  );
});

for (const [index, { name }] of RUNS.entries()) {
  if (random.below(100) < PERCENT || name.endsWith('no mistake') || REGRESSIONS.includes(name))
    test(`run ${index}: ${name}`, async () =>
      assert.equal((await runOne(index)).failure, undefined));
}
