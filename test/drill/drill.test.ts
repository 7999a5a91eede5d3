// A few fixed seeds of the drill. `npm run drill` runs blocks of them, and compares with other releases.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { capabilitiesOf, drawPlan, type Plan } from './plan.js';
import { runPlan } from './run.js';
import { runSeed } from './seed.js';
import { realSite } from './sites/real/real-site.js';

/** Their plans need no other release, because a checkout may lack the git history. */
const VIRTUAL_SEEDS = [34, 48, 134];

for (const seed of VIRTUAL_SEEDS) {
  test(`seed ${seed} keeps the rules on virtual time`, async () => {
    assert.deepEqual(capabilitiesOf(drawPlan(seed)), []);
    const options = { site: 'virtual', isStrict: true, references: [], shrinkSeconds: 0 } as const;
    const { failure, reproduction, counts } = await runSeed(seed, options);
    assert.equal(failure, undefined, reproduction?.join('\n'));
    const groups = new Set([...counts.keys()].map((name) => name.split(':')[0]));
    assert.ok(groups.has('procedure') && groups.has('mistake') && !groups.has('exception'));
  });
}

test('the built programs keep the rules', {
  skip: process.platform !== 'linux' && 'needs Linux',
}, async () => {
  const plan: Plan = {
    seed: 1,
    size: 1,
    options: ['certs-dir', 'wal-dir'],
    steps: [{ procedure: 'snapshot-restore', mistake: 'twice', seed: 1 }],
  };
  const { violation, transcript, counts } = await runPlan(await realSite(['current']), plan);
  assert.equal(violation, undefined, transcript.join('\n'));
  assert.equal(counts.get('mistake: twice'), 1);
});
