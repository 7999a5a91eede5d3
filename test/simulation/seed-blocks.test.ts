// Blocks of seeds of the backup, disaster, reclaim, scaling and tenant simulations. SEED sets the first one.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { simulateBackup } from '../../src/sim/suites/backup-simulation.js';
import { simulateDisasters } from '../../src/sim/suites/disaster-simulation.js';
import { simulateReclaim } from '../../src/sim/suites/reclaim-simulation.js';
import { simulateScaling } from '../../src/sim/suites/scaling-simulation.js';
import { simulateTenants } from '../../src/sim/suites/tenant-simulation.js';
import { SEED } from '../harness/run-settings.js';

const first = SEED;

test('restores equal the recorded state under leader and target faults', async () => {
  for (let seed = first; seed < first + 2; seed++) {
    assert.equal((await simulateBackup({ seed })).failure, undefined, `seed ${seed}`);
  }
});

test('restores and retention are right under operator and environment faults', async () => {
  for (let seed = first; seed < first + 8; seed++) {
    assert.equal((await simulateDisasters({ seed })).failure, undefined, `seed ${seed}`);
  }
});

test('joins and read replicas pass the checkers under faults', async () => {
  for (let seed = first; seed < first + 25; seed++) {
    const { failure, operations } = await simulateScaling({ seed });
    assert.equal(failure, undefined, `${failure}: npm run sim -- --scaling --seed ${seed} --trace`);
    assert.ok(operations > 0);
  }
});

test('seeds of the tenant simulation pass and repeat', async () => {
  const results = [];
  for (const seed of [first + 2, first, first + 2]) results.push(await simulateTenants({ seed }));
  for (const { seed, failure } of results) assert.equal(failure, undefined, `seed ${seed}`);
  assert.equal(results.at(-1)?.traceHash, results[0].traceHash);
});

test('--auto-reclaim fails no write, keeps its floor and comes to rest', async () => {
  for (let seed = first; seed < first + 3; seed++)
    assert.equal((await simulateReclaim({ seed })).failure, undefined, `seed ${seed}`);
});
