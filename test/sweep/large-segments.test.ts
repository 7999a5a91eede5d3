// The same script with segments of the size that members really have, stopped here and there: what
// is written ahead, scanned and cut is then a thousand times as long.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { WAL_SEGMENT_BYTES } from '../../src/base/limits.js';
import { assertSwept, sweepCrashes } from '../harness/crashes/crash-sweep.js';

const STOPS = 50;
/** Of some 1200 operations. */
const ONE_IN = 20;

test('crashes at fifty disk operations of a log with segments of 64 MB', () => {
  const stopped = new Set<number>();
  const result = sweepCrashes({
    seed: 1,
    member: { walSegmentBytes: WAL_SEGMENT_BYTES },
    valueFactor: 350,
    isStop: (operation, way) => {
      const isChosen = operation % ONE_IN === 0 && way === (operation / ONE_IN) % 9;
      if (!isChosen || stopped.size === STOPS) return false;
      stopped.add(operation);
      return true;
    },
    sweptStartsOneIn: 0,
  });
  assert.ok(stopped.size >= STOPS, `${stopped.size} stops`);
  assertSwept(result);
});
