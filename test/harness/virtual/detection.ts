// Checks that a simulation detects a planted bug, without relying on a particular seed.

import assert from 'node:assert/strict';
import { SEED } from '../run-settings.js';

/** A bug that fewer than a third of the seeds reveal needs a scripted fault, and not more seeds. */
const SEEDS_MAX = 32;

/** In some seeds the bug does no harm, or another check reports it first. */
export function assertDetected(simulate, options, expected: RegExp): void {
  const others = [];
  for (let seed = SEED; seed < SEED + SEEDS_MAX; seed++) {
    const { failure = 'none' } = simulate({ ...options, seed });
    if (expected.test(failure)) return;
    others.push(failure);
  }
  assert.fail(`no failure matches ${expected}:\n${others.join('\n')}`);
}
