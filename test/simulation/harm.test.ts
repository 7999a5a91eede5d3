// The reaction to a fault does no more harm than none. `npm run sim -- --harm` runs further cells.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { simulateHarm } from '../../src/sim/suites/harm-simulation.js';
import { SEED } from '../harness/run-settings.js';

const USUAL = { role: 'follower', change: 'nothing', hasLogin: false, timeoutMs: 10_000 };

for (const cell of [
  { fault: 'hung disk', durationMs: 6000 },
  { fault: 'hung disk', durationMs: 9500, change: 'move-leader', hasLogin: true },
  { fault: 'hung WAL', durationMs: 9500, role: 'leader', timeoutMs: 2000 },
])
  test(`no client notices ${JSON.stringify(cell)}`, async () => {
    const { failure, failedRequests } = await simulateHarm({
      seed: 1,
      cell: { ...USUAL, ...cell },
    });
    assert.deepEqual([failure, failedRequests], [undefined, [0, 0, 0]]);
  });

test('a membership change during a stall does no more harm', async () => {
  const cell = { ...USUAL, fault: 'hung disk', durationMs: 9500, change: 'member add' };
  assert.equal((await simulateHarm({ seed: 1, cell })).failure, undefined);
});

test('a cell that the seed chooses does no more harm', async () => {
  assert.equal((await simulateHarm({ seed: SEED })).failure, undefined);
});
