// The drill with members of the previous release, which is built from the git history.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { previousRelease } from '../harness/release-checkout.js';
import { requireTool } from '../harness/required-tools.js';
import type { Plan } from './plan.js';
import { runPlan } from './run.js';
import { virtualSite } from './sites/virtual/virtual-site.js';

test('an upgrade from the previous release and a rollback keep the rules', {
  skip: requireTool('the git history', previousRelease() !== undefined),
}, async () => {
  const plan: Plan = {
    seed: 1,
    size: 3,
    options: ['previous-members'],
    steps: [
      { procedure: 'upgrade', seed: 1 },
      { procedure: 'roll-back', seed: 1 },
    ],
  };
  const { violation, transcript, counts } = await runPlan(await virtualSite(plan.seed), plan);
  assert.equal(violation, undefined, transcript.join('\n'));
  assert.equal(counts.get('procedure: upgrade'), 1);
  assert.equal(counts.get('procedure: roll-back'), 1);
});
