// The shrinker keeps only what a failure needs.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Plan } from './plan.js';
import { shrink } from './shrink.js';

test('drops steps, mistakes, options and members', async () => {
  const force = { procedure: 'force-new-cluster', mistake: 'flag-left', seed: 2 } as const;
  const plan: Plan = {
    seed: 1,
    size: 5,
    options: ['backup', 'wal-dir', 'grown'],
    steps: [
      { procedure: 'add', seed: 1 },
      force,
      { procedure: 'restart', mistake: 'twice', seed: 3 },
      { procedure: 'remove', seed: 4 },
    ],
  };
  const fails = async ({ size, options, steps }: Plan) =>
    size >= 2 &&
    options.includes('wal-dir') &&
    steps.some(({ mistake }) => mistake === 'flag-left') &&
    steps.some(({ procedure }) => procedure === 'restart');
  assert.deepEqual(await shrink(plan, fails), {
    seed: 1,
    size: 2,
    options: ['wal-dir'],
    steps: [force, { procedure: 'restart', seed: 3 }],
  });
});
