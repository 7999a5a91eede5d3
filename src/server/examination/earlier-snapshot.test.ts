// When the WAL can bring a database up to the last snapshot, which is at index 6.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { RepairWorld } from '../../../test/doubles/repair-world.js';
import { PATHS, segmentOf, segmentPath } from '../../../test/doubles/salvage-world.js';
import { snapFileName } from '../../storage/datadir.js';
import { replayWal } from '../../storage/wal/wal-replay.js';
import { replayForOutdated } from './earlier-snapshot.js';

const entries = (from, to, term = 1) =>
  Array.from({ length: to - from + 1 }, (_, i) => ({ type: 0, index: from + i, term }));
const LOG = [
  ...entries(1, 2),
  { snapshot: 2 },
  ...entries(3, 4),
  { snapshot: 4 },
  ...entries(5, 7),
  { snapshot: 6 },
];

/** Returns the index at which the replay starts. */
function startOf({ log = LOG, snapshots = [2, 4, 6], applied = [3, 1], version = '3.7.0' }) {
  const world = new RepairWorld();
  world.write(segmentPath(), segmentOf([{ snapshot: 0, term: 0 }, ...log, { commit: 6 }]));
  const { backend } = world.openDatabase();
  backend.setConsistentIndex(...applied);
  backend.put('cluster', 'clusterVersion', Buffer.from(version));
  const options = { directory: PATHS.walDir, logger: world.log };
  const newest = replayWal(world.disk, options);
  assert.equal(newest.snapshot?.index, 6);
  const snapNames = snapshots.map((index) => snapFileName({ term: 1, index }));
  return replayForOutdated(world.disk, { backend, snapNames }, { newest, options })?.snapshot.index;
}

test('the replay starts at the last snapshot that the database has applied', () => {
  for (const [state, expected] of [
    [{ applied: [1, 1] }, 0],
    [{ applied: [3, 1] }, 2],
    [{ applied: [4, 1] }, 4],
    [{ applied: [5, 1] }, 4],
    [{ snapshots: [6] }, 0],
  ])
    assert.equal(startOf(state), expected, JSON.stringify(state));
});

test('another version, another term or a gap in the log rules it out', () => {
  for (const state of [
    { version: '3.6.0' },
    { version: '' },
    { applied: [3, 2] },
    { applied: [4, 2] },
    { snapshots: [], log: [...entries(1, 4), { snapshot: 6 }] },
    { snapshots: [], log: [...entries(1, 4), { snapshot: 6 }, ...entries(7, 7)] },
    { snapshots: [], log: [...entries(1, 6), { snapshot: 6, term: 2 }] },
  ])
    assert.equal(startOf(state), undefined, JSON.stringify(state));
});
