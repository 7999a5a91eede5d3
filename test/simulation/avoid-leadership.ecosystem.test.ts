// The simulation of --avoid-leadership with members that run the code of release 1.0.0.

import assert from 'node:assert/strict';
import { join } from 'node:path';
import { test } from 'node:test';
import { pathToFileURL } from 'node:url';
import { DiskError, NetworkError } from '../../src/host/host.js';
import { simulateAvoidance } from '../../src/sim/suites/avoidance-simulation.js';
import { checkoutOf } from '../harness/release-checkout.js';
import { requireTool } from '../harness/required-tools.js';
import { countFrom, SEED } from '../harness/run-settings.js';

const RELEASE_1_0_0 = checkoutOf('03cd9d38');
const skip = requireTool('the git history', RELEASE_1_0_0 !== undefined);
const SEEDS = countFrom('AVOIDANCE_SEEDS', 12);

const load = (path: string) => import(pathToFileURL(join(RELEASE_1_0_0, 'dist/src', path)).href);

test('the leadership settles beside members of 1.0.0', { skip }, async () => {
  const [{ Member }, theirHost] = [await load('embed/member.js'), await load('host/host.js')];
  // The simulated disk and network throw the error classes of this build.
  for (const [name, ours] of Object.entries({ DiskError, NetworkError })) {
    const value = (error: unknown): boolean => error instanceof ours;
    Object.defineProperty(theirHost[name], Symbol.hasInstance, { value });
  }
  const failures = [];
  for (let seed = SEED; seed < SEED + SEEDS; seed++) {
    const { failure } = await simulateAvoidance({ seed, otherRelease: Member });
    if (failure !== undefined) failures.push(`seed ${seed}: ${failure}`);
  }
  assert.deepEqual(failures, []);
});
