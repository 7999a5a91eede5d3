// The decisions of --auto-reclaim for given sizes, with a quota of 1,000 bytes. test/scenarios/space
// runs it on whole members.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Errors } from '../../base/errors.js';
import { loggerTo } from '../../base/log.js';
import { Registry } from '../../base/metrics.js';
import { VirtualTime } from '../../host/memory/virtual-time.js';
import { RequestKind } from '../../wire/internal-raft-request.js';
import { serverMetrics } from '../metrics/metrics.js';
import { AutoReclaim } from './auto-reclaim.js';

const FILE_MAX = 1000 + 2 ** 28;

/** `live` and `history` count records. `waste` is the unused rest of their pages. */
function fixture(given) {
  const time = new VirtualTime();
  const metrics = serverMetrics(new Registry());
  const f = {
    ...{ live: 100, history: 0, waste: 0, free: 0, pending: 0, pins: 0, hasDisk: true },
    ...{ isComplete: true, isCompacting: false, isCompactionPinned: false, currentRevision: 500 },
    ...{ time, metrics, compactions: [], warnings: [], proposed: 0, isScanned: false },
    ...given,
    completeHistorySizes: () => Object.assign(f, { isScanned: true }),
    historySizes: () => ({
      liveBytes: f.live,
      isComplete: f.isComplete,
      stepsAfter: () =>
        Array.from({ length: f.history / 10 }, (_, i) => ({ revision: i + 1, sizeBytes: 10 })),
    }),
  };
  const backend = {
    openBatchBytes: () => 10,
    sizeInUseBytes: () => f.live + f.history + f.waste + f.pending - 10,
    sizeBytes: () => backend.sizeInUseBytes() + f.free,
    pendingBytes: () => f.pending,
    pinCount: () => f.pins,
  };
  const rest = { alarms: { isRaised: () => f.hasAlarm }, membership: { members: () => [1, 2, 3] } };
  f.reclaim = new AutoReclaim({
    ...{ host: { clock: time, timers: time }, metrics, quotaBytes: 1000 },
    log: loggerTo((level, _, { reason }) => level === 'warn' && f.warnings.push(reason)),
    state: () => ({ backend, store: f, ...rest }),
    hasGoMember: () => false,
    isLeader: () => true,
    compact: (_, done) => f.compactions.push(done),
    propose: () => f.proposed++,
    isDefragmenting: () => f.isDefragmenting,
    hasDiskSpace: () => f.hasDisk,
  });
  f.put = () => f.reclaim.pacer.submit({ kind: RequestKind.put, bytes: new Uint8Array(50) });
  f.reclaim.start();
  return f;
}

test('whether a write of 100 bytes fits', () => {
  for (const [given, fits] of [
    [{ live: 899, history: 900, hasAlarm: true }, true],
    [{ live: 900, isComplete: false }, false],
    [{ live: 890, waste: 10 }, false],
    [{ live: 500, waste: 600 }, true],
    [{ live: 500, waste: 600, hasAlarm: true }, false],
    [{ history: 900, isComplete: false }, true],
    [{ history: 900, isComplete: false, hasAlarm: true }, false],
    [{ history: 900, isCompacting: true, hasAlarm: true }, false],
    [{ free: 900, isComplete: false, hasAlarm: true }, true],
    [{ history: 800, free: 109, hasDisk: false }, false],
    [{ history: 800, free: 110, hasDisk: false }, true],
    [{ free: FILE_MAX - 191 }, true],
    [{ free: FILE_MAX - 190 }, false],
  ])
    assert.equal(fixture(given).reclaim.willFit(100), fits, JSON.stringify(given));
});

test('whether a defragmentation helps', () => {
  for (const [given, need] of [
    [{ free: 860 }, 'none'],
    [{ free: 861 }, 'useful'],
    [{ live: 950, free: 49 }, 'none'],
    [{ live: 950, free: 50 }, 'useful'],
    [{ live: 1000, free: 500 }, 'none'],
    [{ free: 2 ** 27 + 910 }, 'useful'],
    [{ free: 2 ** 27 + 911 }, 'urgent'],
    [{ live: 500, waste: 240 }, 'none'],
    [{ live: 500, waste: 260 }, 'useful'],
    [{ live: 500, waste: 500 }, 'urgent'],
    [{ live: 980, waste: 40 }, 'none'],
    [{ live: 500, waste: 500, isComplete: false }, 'none'],
  ])
    assert.equal(fixture(given).reclaim.defragmentationNeed(), need, JSON.stringify(given));
});

test('a defragmentation that gained nothing is repeated only for another database', () => {
  const { reclaim, time, metrics } = fixture({ live: 500, waste: 500 });
  const needs = [];
  for (const event of ['onDefragmented', 'onSnapshot']) {
    reclaim[event]();
    needs.push(reclaim.defragmentationNeed());
    time.advance(100);
    needs.push(reclaim.defragmentationNeed());
  }
  assert.deepEqual(needs, ['none', 'none', 'none', 'urgent']);
  assert.equal(metrics.reclaimActions.of('defragmentation').value, 1);
});

test('pages that have emptied since a defragmentation need the next one', () => {
  for (const waste of [0, 300]) {
    const f = fixture({ live: 100, waste });
    f.reclaim.onDefragmented();
    f.time.advance(100);
    Object.assign(f, { live: 500, waste: 300 });
    f.time.advance(100);
    assert.equal(f.reclaim.defragmentationNeed(), 'useful');
  }
});

test('older history is read from half the quota on', () => {
  assert.deepEqual(
    [499, 500].map((live) => fixture({ live }).isScanned),
    [false, true],
  );
});

test('compactions wait for the floor, for each other, and after a failure', () => {
  const f = fixture({ history: 700 });
  for (const [waitMs, refusal] of [
    [1000],
    [100, Errors.timeout],
    [1100, Errors.compacted],
    [100],
  ]) {
    f.time.advance(waitMs - 1);
    assert.equal(f.compactions.length, 0);
    f.time.advance(1);
    const done = f.compactions.pop();
    f.time.advance(5000);
    done(refusal);
  }
  f.reclaim.stop();
  f.time.advance(5000);
  assert.deepEqual([f.compactions, f.metrics.reclaimActions.of('compaction').value], [[], 2]);
});

test("writes pass up to this member's share of the space, and again as soon as there is more", () => {
  const f = fixture({ history: 450, pending: 900 });
  for (let i = 0; i < 9; i++) f.put();
  f.time.advance(100);
  assert.deepEqual([f.proposed, f.metrics.reclaimActions.of('write-delay').value], [2, 7]);
  f.history = 0;
  f.time.advance(10);
  assert.deepEqual([f.proposed, f.warnings], [5, []]);
  const full = fixture({ live: 950, history: 100 });
  full.put();
  assert.equal(full.proposed, 1);
});

test('which obstacle is reported', () => {
  for (const [given, warnings] of [
    [{ live: 800 }, ''],
    [{ live: 790, waste: 20 }, 'live-data'],
    [{ live: 500, waste: 330 }, ''],
    [{ live: 510, hasDisk: false }, ''],
    [{ live: 511, hasDisk: false }, 'disk-full'],
    [{ history: 750 }, 'write-rate'],
    [{ history: 750, isCompactionPinned: true }, 'pinned'],
    [{ history: 710, isCompactionPinned: true }, ''],
    [{ live: 700, pins: 1, pending: 151 }, 'pinned'],
    [{ live: 700, pins: 1, pending: 150 }, ''],
    [{ live: 700, pending: 200 }, ''],
    [{ live: 700, pins: 1, pending: 200, isDefragmenting: true }, ''],
  ]) {
    const f = fixture(given);
    f.put();
    f.time.advance(900);
    assert.ok(!f.warnings.includes('pinned'));
    f.time.advance(100);
    assert.equal(f.warnings.join(), warnings, JSON.stringify(given));
  }
});

test('an obstacle is logged every ten minutes, and shown for 30 s after its end', () => {
  const f = fixture({ live: 900 });
  f.time.advance(600_000);
  f.live = 100;
  const shown = [29_900, 100].map((ms) => {
    f.time.advance(ms);
    return f.metrics.reclaimObstacle.of('live-data').value;
  });
  assert.deepEqual([f.warnings.length, shown], [2, [1, 0]]);
});
