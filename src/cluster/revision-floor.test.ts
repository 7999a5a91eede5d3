// The revisions at which recovered and restored clusters continue.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { RESTORE_STEP } from '../base/limits.js';
import {
  CLOCK_MS_MIN,
  isAheadOfRaised,
  recoveredRevision,
  restoredRevision,
} from './revision-floor.js';

const NOW_MS = Date.UTC(2027, 0);
const FLOOR = (NOW_MS / 1000) * 25_000;

const restored = (memberCount, revision, { highestRevision = 0, nowMs = NOW_MS } = {}) =>
  restoredRevision({ memberCount, revision, highestRevision }, nowMs);

test('a later recovery has a higher revision, with at most 14 digits', () => {
  assert.equal(recoveredRevision(5, NOW_MS), FLOOR);
  assert.equal(recoveredRevision(FLOOR + 24_999, NOW_MS + 1000), FLOOR + 25_000);
  assert.equal(recoveredRevision(FLOOR, NOW_MS), FLOOR + NOW_MS);
  assert.ok(recoveredRevision(5, Date.UTC(2096, 0)) < 1e14);
});

test('a single member takes its revision from a clock that is set', () => {
  assert.equal(restored(1, 5), FLOOR);
  assert.equal(restored(1, 5, { highestRevision: FLOOR + 1 }), FLOOR + 1 + NOW_MS);
  assert.equal(restored(1, 5, { nowMs: CLOCK_MS_MIN }), CLOCK_MS_MIN * 25);
  assert.equal(restored(1, 5, { nowMs: CLOCK_MS_MIN - 1 }), 5 + RESTORE_STEP);
});

test('several members agree, whatever their clocks and the latest uploads', () => {
  for (const highestRevision of [0, 5, 1e9]) {
    for (const nowMs of [0, NOW_MS])
      assert.equal(restored(2, 5, { highestRevision, nowMs }), 100_000_000_005);
  }
  assert.equal(restored(3, FLOOR), FLOOR + RESTORE_STEP);
});

test('several members pass every later timeline of an archive by half a step', () => {
  for (const highestRevision of [RESTORE_STEP - 9, RESTORE_STEP + 9, 1.49 * RESTORE_STEP, FLOOR])
    assert.ok(restored(3, 5, { highestRevision }) >= highestRevision + RESTORE_STEP / 2);
});

test('a daily restore of the restored cluster stays exact for a century', () => {
  let revision = FLOOR;
  for (let day = 0; day < 36_500; day++) revision = restored(3, revision);
  assert.ok(Number.isSafeInteger(revision));
});

test('only a raised cluster refuses a watch from beyond its next revision', () => {
  const raised = RESTORE_STEP / 2;
  assert.equal(isAheadOfRaised(raised + 2, raised), true);
  assert.equal(isAheadOfRaised(raised + 1, raised), false);
  assert.equal(isAheadOfRaised(raised + 2, raised - 1), false);
});
