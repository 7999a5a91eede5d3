// The promises about the time of leases under simulation, and the checker itself: a member whose
// clock is wrong in one way or another must be found out within a few seeds.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Clock, Host } from '../../src/host/host.js';
import {
  type LeaseHistory,
  type LeaseStory,
  judgeLeases,
} from '../../src/sim/checkers/lease-checker.js';
import { simulateClusterLeases } from '../../src/sim/suites/cluster-leases.js';
import { simulateLeases } from '../../src/sim/suites/lease-simulation.js';
import { assertDetected } from '../harness/virtual/detection.js';

/** A seed whose leases are long, and written down. */
const LONG_SEED = 20;

test('leases keep their time through kills, power losses and set clocks', () => {
  for (const seed of [11, LONG_SEED]) {
    const result = simulateLeases({ seed });
    assert.equal(result.failure, undefined);
    assert.ok(result.expired >= 15 && result.renewals >= 90 && result.boots >= 5);
    assert.deepEqual(simulateLeases({ seed }), result);
  }
});

test('leases keep their time while leaders are killed, cut off and replaced', () => {
  const result = simulateClusterLeases({ seed: 24 });
  assert.equal(result.failure, undefined);
  assert.ok(result.expired >= 15 && result.renewals >= 90);
  assert.deepEqual(simulateClusterLeases({ seed: 24 }), result);
});

function assertFound(
  expected: RegExp,
  host: (real: Host) => Host,
  simulate = simulateLeases,
): void {
  assertDetected(simulate, { sabotage: { host } }, expected);
}

function withClock(real: Host, clock: Partial<Clock>): Host {
  const { monotonicUs, wallUs } = real.clock;
  const bound = { monotonicUs: monotonicUs.bind(real.clock), wallUs: wallUs.bind(real.clock) };
  const { timers, jobs, random, disk, network, crypto, compression, passwords, limits } = real;
  const rest = { timers, jobs, random, disk, network, crypto, compression, passwords, limits };
  return { ...rest, clock: { ...bound, ...clock } };
}

test('a clock that runs fast ends leases early', () => {
  assertFound(/: early$/, (real) =>
    withClock(real, { monotonicUs: () => real.clock.monotonicUs() * 1.2 }),
  );
});

test('leaders whose clocks run fast end leases early', () => {
  assertFound(
    /: early$/,
    (real) => withClock(real, { monotonicUs: () => real.clock.monotonicUs() * 1.3 }),
    simulateClusterLeases,
  );
});

test('a clock that runs slowly ends them late', () => {
  assertFound(/: late$|is still there$/, (real) =>
    withClock(real, { monotonicUs: () => real.clock.monotonicUs() * 0.8 }),
  );
});

test('a member that measures by the wall clock is found when that is set', () => {
  assertFound(/: early$|: late$|is still there$/, (real) => {
    // The deadlines of the calls are on the true clock, and a write past its deadline is not proposed.
    const offsetUs = real.clock.wallUs() - real.clock.monotonicUs();
    return withClock(real, { monotonicUs: () => real.clock.wallUs() - offsetUs });
  });
});

const S = 1_000_000;

function story(changes: Partial<LeaseStory>): LeaseStory {
  const grant = { askedUs: 0, answeredUs: 1, isAlive: true };
  const rest = { isAttached: true, revokeAskedUs: undefined, goneUs: undefined };
  return { id: 7n, ttlUs: 10 * S, calls: [grant], ...rest, ...changes };
}

test('the judgement, case by case', () => {
  const renewed = { askedUs: 5 * S, answeredUs: 5 * S, isAlive: true };
  const unheard = { askedUs: 5 * S, answeredUs: undefined, isAlive: false };
  const grant = { askedUs: 0, answeredUs: 1, isAlive: true };
  const life = { startedUs: -5 * S, servedUs: -4 * S, endedUs: undefined };
  const second = { startedUs: 8 * S, servedUs: 8.1 * S, endedUs: undefined };
  const rows: [string, Partial<LeaseStory>, Partial<LeaseHistory>, RegExp | undefined][] = [
    ['in time', { goneUs: 10.4 * S }, {}, undefined],
    ['early', { goneUs: 9.9 * S }, {}, /early/],
    ['late', { goneUs: 11.1 * S }, {}, /late/],
    ['never', {}, {}, /still there/],
    ['not due before the end', {}, { endUs: 10 * S }, undefined],
    ['renewed', { calls: [grant, renewed], goneUs: 15.2 * S }, {}, undefined],
    ['renewed in vain', { calls: [grant, renewed], goneUs: 10.2 * S }, {}, /early/],
    ['a renewal that may have come', { calls: [grant, unheard], goneUs: 10.2 * S }, {}, undefined],
    ['or may not', { calls: [grant, unheard], goneUs: 15.2 * S }, {}, undefined],
    ['given back', { goneUs: 3 * S, revokeAskedUs: 2 * S }, {}, undefined],
    ['a new life', { goneUs: 10.2 * S }, { lives: [life, second] }, /early/],
    ['a new life, in time', { goneUs: 19.5 * S }, { lives: [life, second] }, undefined],
    ['alive after its end', { calls: [grant, renewed], goneUs: 4 * S }, {}, /was renewed/],
  ];
  for (const [name, changes, more, expected] of rows) {
    const leases = [story(changes)];
    const base = { leases, lives: [life], endUs: 100 * S, hasCheckpoints: false };
    const judge = (): void => judgeLeases({ ...base, ...more });
    if (expected === undefined) assert.doesNotThrow(judge, name);
    else assert.throws(judge, expected, name);
  }
});
