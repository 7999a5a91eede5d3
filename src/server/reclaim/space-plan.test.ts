// The thresholds of --auto-reclaim, with a quota of 1,000 bytes.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { planSpace, revisionToCompact } from './space-plan.js';

/** Each revision from 1 on takes 10 bytes of pages, which are half full. */
const use = (liveBytes, revisions) => ({
  quotaBytes: 1000,
  usedBytes: liveBytes + 10 * revisions,
  liveRecordBytes: liveBytes / 2,
  history: Array.from({ length: revisions }, (_, i) => ({ revision: i + 1, sizeBytes: 5 })),
});

test('the thresholds rise with the live data', () => {
  assert.deepEqual(Object.values(planSpace(use(100, 10))), [2, 100, 750, 787.5, 850]);
  assert.deepEqual(Object.values(planSpace(use(800, 10))), [2, 800, 900, 915, 940]);
  assert.deepEqual(
    Object.values(planSpace({ ...use(500, 1), hasGoMember: true })),
    [2, 500, 600, 615, 640],
  );
  assert.equal(planSpace({ ...use(0, 1), usedBytes: 900 }).liveBytes, 880);
});

test('a compaction discards the oldest part of the history, if that helps', () => {
  for (const [live, revisions, isLeader, floorRevision, expected] of [
    [250, 49, true, 99, undefined],
    [250, 50, true, 99, 15],
    [250, 53, false, 99, undefined],
    [250, 54, false, 99, 19],
    [250, 90, true, 99, 55],
    [250, 90, true, 15, 15],
    [250, 90, true, 14, undefined],
    [900, 0, true, 99, undefined],
    [990, 9, true, 99, 9],
    [1000, 9, true, 99, undefined],
  ])
    assert.equal(revisionToCompact(use(live, revisions), { isLeader, floorRevision }), expected);
});
