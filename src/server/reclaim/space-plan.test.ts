// The space plan for given facts, with a quota of 1,000 bytes. test/scenarios/space runs it on whole members.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  estimateLive,
  fits,
  hasLowerQuota,
  historyQuotaOf,
  lacksDisk,
  planSpace,
} from './space-plan.js';

const FILE_MAX = 1000 + 2 ** 28;

/** A leader with --auto-reclaim after a write. `history` takes 10 bytes per revision; `waste` is the unused rest of the pages. */
function factsOf({ live = 100, history = 0, waste = 0, free = 0, pendingBytes = 0, ...given }) {
  const steps = given.steps ?? Array.from({ length: history / 10 }, () => 10);
  const usedBytes = steps.reduce((sum, size) => sum + size, live + waste);
  const reclaim = {
    liveRecordBytes: live,
    history: steps.map((sizeBytes, i) => ({ revision: i + 1, sizeBytes })),
    denseOverhead: given.dense ?? 1,
    isDenseOverstated: given.overstated ?? false,
    hasDiskSpace: !given.noDisk,
    spareDiskBytes: given.noDisk ? (given.spare ?? -1) : Infinity,
  };
  if (!given.unmeasured) reclaim.estimate = estimateLive(usedBytes, reclaim);
  return {
    ...{ quotaBytes: 1000, pendingBytes, inUseBytes: usedBytes + pendingBytes },
    ...{ fileBytes: usedBytes + pendingBytes + free, reclaim: given.off ? undefined : reclaim },
    ...{ mayCompact: true, hasWrite: true, floorRevision: 999, defragmentation: 'ready' },
    ...{ lowestBytes: 0, sinceRetentionMs: 0, alarmedBytes: Infinity },
    historyQuotaBytes: given.quotaBytes ?? 1000,
    options: { autoDefragRatio: given.ratio ?? 0, autoDefragMinBytes: 200 },
    alarms: given.alarm ? [{ memberId: 1n, member: given.alarm }] : [],
    hasAlarm: given.alarm !== undefined,
    ...given,
  };
}

const DECISIONS = {
  compact: [
    [{ history: 890 }, undefined],
    [{ history: 900 }, 9],
    [{ history: 1000 }, 19],
    [{ history: 890, pendingBytes: 500 }, undefined],
    [{ history: 1000, hasWrite: false }, undefined],
    [{ history: 1000, hasWrite: false, hasAlarm: true }, undefined],
    [{ history: 1000, hasWrite: false, alarm: 'local' }, 19],
    [{ history: 890, alarm: 'connected' }, undefined],
    [{ history: 1000, mayCompact: false }, undefined],
    [{ history: 1000, off: true }, undefined],
    [{ history: 1890, historyQuotaBytes: 2000 }, undefined],
    [{ history: 1900, historyQuotaBytes: 2000 }, 19],
    [{ history: 1000, unmeasured: true }, undefined],
    [{ history: 1000, compactingMs: 0 }, undefined],
    [{ history: 1000, floorRevision: 10 }, 10],
    [{ history: 1000, floorRevision: 9 }, undefined],
    [{ history: 900, floorRevision: 1 }, 1],
    [{ steps: [10, 10, 885] }, 2],
    [{ steps: [10, 10, 900] }, 3],
    [{ live: 250, history: 250, waste: 500 }, 2],
    [{ live: 990, history: 90 }, 9],
    [{ live: 1000, history: 90 }, undefined],
    [{ history: 740, noDisk: true }, undefined],
    [{ history: 750, noDisk: true }, 7],
    [{ live: 800, history: 90, noDisk: true }, undefined],
    [{ live: 800, history: 100, noDisk: true }, 1],
  ],
  allowanceBytes: [
    [{ history: 900, pendingBytes: 300 }, 100],
    [{ history: 900, noDisk: true }, -90],
    [{ history: 900, noDisk: true, mayCompact: false, floorRevision: 80 }, 710],
    [{ history: 1900, mayCompact: false, floorRevision: 150 }, 600],
    [{ live: 250, history: 250, waste: 500, mayCompact: false }, 600],
    [{ live: 940, history: 200 }, -40],
    [{ live: 950, history: 200 }, Infinity],
    [{ history: 2000, unmeasured: true }, Infinity],
  ],
  appliesRetention: [
    [{ live: 499 }, false],
    [{ live: 500 }, true],
    [{ live: 500, compactingMs: 0 }, false],
    [{ live: 624, lowestBytes: 500 }, false],
    [{ live: 625, lowestBytes: 500 }, true],
    [{ live: 999, lowestBytes: 990 }, false],
    [{ live: 1000, lowestBytes: 990 }, true],
    [{ sinceRetentionMs: 10_000 }, false],
    [{ hasAlarm: true, sinceRetentionMs: 9999 }, false],
    [{ hasAlarm: true, sinceRetentionMs: 10_000 }, true],
    [{ live: 1e12, quotaBytes: Infinity, off: true }, false],
  ],
  defragments: [
    [{ free: 850 }, false],
    [{ free: 851 }, true],
    [{ free: 851, off: true }, false],
    [{ free: 851, unmeasured: true }, false],
    [{ free: 851, compactingMs: 59_999 }, false],
    [{ free: 851, compactingMs: 60_000 }, true],
    [{ history: 650, free: 249 }, false],
    [{ history: 650, free: 250 }, true],
    [{ live: 1000, free: 500 }, false],
    [{ free: 2 ** 27 + 900, defragmentation: 'resting' }, false],
    [{ free: 2 ** 27 + 901, defragmentation: 'resting', compactingMs: 0 }, true],
    [{ free: 2 ** 28, defragmentation: 'running' }, false],
    [{ free: 2 ** 28, defragmentation: 'failed' }, false],
    [{ live: 500, waste: 240 }, false],
    [{ live: 500, waste: 260 }, true],
    [{ live: 500, waste: 499, defragmentation: 'resting' }, false],
    [{ live: 500, waste: 500, defragmentation: 'resting' }, true],
    [{ live: 500, waste: 500, dense: 2 }, false],
    [{ live: 500, waste: 449, dense: 2, overstated: true }, false],
    [{ live: 500, waste: 450, dense: 2, overstated: true }, true],
    [{ live: 980, waste: 40, dense: 2, overstated: true }, false],
    [{ live: 980, waste: 40 }, false],
    [{ off: true, ratio: 0.5, free: 199 }, false],
    [{ off: true, ratio: 0.5, live: 201, free: 200 }, false],
    [{ off: true, ratio: 0.5, live: 200, free: 200 }, true],
    [
      { off: true, ratio: 0.5, live: 900, free: 1, hasAlarm: true, defragmentation: 'resting' },
      true,
    ],
    [{ off: true, ratio: 0.5, live: 901, free: 1, hasAlarm: true }, false],
    [{ off: true, ratio: 0.5, live: 899, free: 1, hasAlarm: true }, false],
    [{ off: true, live: 900, free: 1, hasAlarm: true }, false],
  ],
  disarm: [
    [{ hasAlarm: true }, []],
    [{ alarm: 'former', off: true, mayCompact: false, live: 2000 }, [1n]],
    [{ alarm: 'connected' }, []],
    [{ alarm: 'down' }, [1n]],
    [{ alarm: 'down', off: true, ratio: 0.5 }, [1n]],
    [{ alarm: 'down', off: true, ratio: 0.5, live: 900 }, []],
    [{ alarm: 'down', off: true }, []],
    [{ alarm: 'down', mayCompact: false }, []],
    [{ alarm: 'local', live: 969, mayCompact: false, alarmedBytes: 0 }, [1n]],
    [{ alarm: 'local', live: 970 }, []],
    [{ alarm: 'local', off: true, live: 899 }, [1n]],
    [{ alarm: 'local', off: true, live: 900 }, []],
    [{ alarm: 'local', off: true, alarmedBytes: 100 }, []],
    [{ alarm: 'local', off: true, live: 98e7, quotaBytes: 1e9 }, [1n]],
  ],
  obstacles: [
    [{ live: 900, off: true }, []],
    [{ live: 800 }, []],
    [{ live: 790, waste: 20 }, ['live-data']],
    [{ live: 500, waste: 330 }, []],
    [{ live: 500, noDisk: true }, []],
    [{ live: 501, noDisk: true }, ['disk-full']],
    [{ history: 990, isDelaying: true }, []],
    [{ history: 1000, isDelaying: true }, ['write-rate']],
    [{ history: 1000, isDelaying: true, isCompactionPinned: true }, ['pinned']],
    [{ history: 700, isCompactionPinned: true }, []],
    [{ live: 700, hasSnapshotPin: true, pendingBytes: 151 }, ['pinned']],
    [{ live: 700, hasSnapshotPin: true, pendingBytes: 150 }, []],
    [{ live: 700, pendingBytes: 200 }, []],
    [{ history: 1010 }, []],
    [{ history: 1000, mayCompact: false }, []],
    [{ history: 1010, mayCompact: false }, ['leader']],
    [{ history: 1010, mayCompact: false, historyQuotaBytes: 2000 }, ['leader']],
    [{ history: 1010, historyQuotaBytes: 2000 }, ['leader']],
    [{ history: 1000, historyQuotaBytes: 2000 }, []],
    [{ history: 1010, mayCompact: false, floorRevision: 0 }, []],
  ],
  hasLowerQuota: [
    [{ history: 1900 }, false],
    [{ live: 101, history: 1900 }, true],
  ],
  lacksDisk: [
    [{}, false],
    [{ noDisk: true, spare: 1250 }, false],
    [{ noDisk: true, spare: 1249 }, true],
  ],
  /** For a write of 100 bytes. */
  fits: [
    [{ live: 899, off: true }, true],
    [{ live: 100, free: 800, off: true }, false],
    [{ live: 899, history: 900, hasAlarm: true }, true],
    [{ live: 900, unmeasured: true }, false],
    [{ live: 890, waste: 10 }, false],
    [{ live: 500, waste: 600 }, true],
    [{ live: 500, waste: 600, hasAlarm: true }, false],
    [{ history: 900, unmeasured: true }, true],
    [{ history: 900, unmeasured: true, hasAlarm: true }, false],
    [{ history: 800, free: 99, noDisk: true }, false],
    [{ history: 800, free: 100, noDisk: true }, true],
    [{ history: 810, free: 500, noDisk: true }, false],
    [{ history: 900, noDisk: true, spare: 100 }, false],
    [{ history: 900, noDisk: true, spare: 101 }, true],
    [{ free: FILE_MAX - 201 }, true],
    [{ free: FILE_MAX - 200 }, false],
  ],
};

for (const [decision, rows] of Object.entries(DECISIONS))
  test(`the space plan: ${decision}`, () => {
    for (const [given, expected] of rows) {
      const facts = factsOf(given);
      const plan = {
        ...planSpace(facts),
        fits: fits(facts, 100),
        lacksDisk: lacksDisk(facts),
        hasLowerQuota: hasLowerQuota(facts),
      };
      assert.deepEqual(plan[decision], expected, JSON.stringify(given));
    }
  });

test('what leases and users take is not attributed to history', () => {
  const { estimate } = factsOf({ live: 0, history: 10, waste: 890 }).reclaim;
  assert.deepEqual(estimate, { liveBytes: 860, overhead: 4 });
});

test("the history quota is the median of the voters, and at least the member's own", () => {
  for (const [voterQuotas, history, wasCompacting, expected] of [
    [[], 5000, false, 1000],
    [[4000], 0, false, 4000],
    [[500], 0, false, 1000],
    [[10_000, 4000], 0, false, 4000],
    [[10_000, 1000], 5000, false, 1000],
    [[500, 500], 0, false, 1000],
    [[Infinity, Infinity], 0, false, Infinity],
    [[undefined, 4000], 5000, false, 4000],
    [[undefined, undefined], 1900, false, 1000],
    [[undefined, undefined], 1910, false, Infinity],
    [[0, undefined], 1910, false, 1000],
    [[0, 4000], 1910, false, 4000],
    [[undefined], 1910, false, Infinity],
    [[undefined, undefined], 1910, true, 1000],
  ]) {
    const quota = historyQuotaOf(factsOf({ history }), { voterQuotas, wasCompacting });
    assert.equal(quota, expected, `${voterQuotas} with ${history}`);
  }
});
