// Which snapshot record a replay begins from, in WALs that a crash or Go etcd has left.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  entries,
  IDENTITY,
  snapshotAt,
  state,
  WAL_DIR,
  WalWorld,
} from '../../../test/doubles/wal-world.js';
import { silentLogger } from '../../base/log.js';
import { encodeMetadata } from '../../wire/gen/etcdserverpb.js';
import { RecordEncoder } from './wal-record.js';
import { replayWal, selectEntries } from './wal-replay.js';
import { segmentName } from './wal-segments.js';

/** `@9` begins a segment with that index in its name, `1-8` are entries, `s5` is a snapshot and `c3` a commit. */
function worldOf(text) {
  const world = new WalWorld();
  world.disk.makeDirectory(WAL_DIR);
  let crc = 0;
  for (const [sequence, segment] of text.split('@').slice(1).entries()) {
    const [index, ...records] = segment.trim().split(' ');
    const encoder = new RecordEncoder({ crc, capacityBytes: 4096 });
    encoder.crcHead();
    encoder.metadata(encodeMetadata(IDENTITY));
    for (const record of records) {
      const [from, to] = record.match(/\d+/g).map(Number);
      if (record[0] === 's') encoder.snapshot(snapshotAt(from, from && 1));
      else if (record[0] === 'c') encoder.state(state(1, 1n, from));
      else for (const entry of entries({ from, to: to + 1, term: 1 })) encoder.entry(entry);
    }
    crc = encoder.crc;
    const path = `${WAL_DIR}/${segmentName(sequence, Number(index)).name}`;
    const file = world.disk.open(path, { mode: 'create-new' });
    file.writeNow(encoder.bytes.subarray(0, encoder.end), 0);
    file.close();
  }
  return world;
}

for (const [title, text, start, last] of [
  ['an own snapshot', '@0 s0 1-8 c6 s5 9-9 c9', 5, 9],
  ['an own snapshot of an earlier segment', '@0 s0 1-8 c6 @9 c6 s5 9-9 c9', 5, 9],
  ['a received snapshot', '@0 s0 1-3 c3 s5 c5 6-7 c7', 5, 7],
  ['an interrupted snapshot', '@0 s0 1-3 c3 s5', 0, 3],
  ['entries that reach an interrupted snapshot', '@0 s0 1-3 c3 s5 4-7 c6', 0, 7],
  ['only the entry of that snapshot', '@0 s0 1-4 c3 s5 5-7 c6', 0, 7],
  ['those entries in a later segment', '@0 s0 1-3 c3 s2 s5 @4 c3 4-7 c6', 2, 7],
  ['those entries two segments later', '@0 s0 1-3 c3 s5 @4 c3 4-7 c6 @8 c6 8-8', 0, 8],
  ['those entries after an own snapshot', '@0 s0 1-3 c3 s5 s2 4-7 c6', 2, 7],
  ['a snapshot that arrives again', '@0 s0 1-3 c3 s5 4-4 @5 c3 s5 c5 6-6', 5, 6],
  ['a void record without an earlier one', '@3 c2 3-3 s5 @4 c3 4-7 c6', 5, 7],
  ['a void record after one whose entries are gone', '@3 c2 s1 3-3 s5 4-7 c6', 5, 7],
  ['a segment named below a received snapshot', '@0 s0 1-3 c3 s9 c9 @4 c9 10-11', 9, 11],
  ['two such segments', '@0 s0 1-3 c3 s9 c9 @4 c9 @1 c9', 9, 9],
  ['an own snapshot after a newer received one', '@0 s0 1-3 c3 s9 c9 s3 10-10', 9, 10],
  ['that snapshot in the next segment', '@0 s0 1-3 c3 s9 c9 @10 c9 s3', 9, 9],
])
  test(`a replay of ${title} begins at ${start}`, () => {
    const world = worldOf(text);
    const replay = world.replayed(0);
    assert.deepEqual([replay.snapshot.index, replay.lastIndex], [start, last]);
    assert.equal(selectEntries(world.disk, replay, 0, () => true).length, last - start);
  });

test('a segment before the start is not read', () => {
  const world = worldOf('@0 s0 1-4 c4 @5 c4 5-6 c6 s5');
  world.poke(segmentName(0, 0).name, 20, Uint8Array.of(1, 2, 3));
  assert.equal(world.replayed().snapshot.index, 5);
});

test('a purge keeps the segment of the record, although the next one is named below it', () => {
  const world = worldOf('@0 s0 1-2 c2 @3 c2 3-3 s9 c9 @4 c9 10-11');
  const wal = world.open();
  wal.release(9);
  wal.purge(1);
  world.time.settle();
  const { snapshot, segments } = world.replayed();
  assert.deepEqual([snapshot.index, segments.map(({ sequence }) => sequence)], [9, [1, 2]]);
});

test('a replay lists the snapshots that are recorded but not installed', () => {
  const world = worldOf('@0 s0 1-3 c3 s2 s5 @4 c3 4-7 c6 s9');
  assert.deepEqual(world.replayed().uninstalledIndexes, [9, 5]);
});

test('only the last segment may end in a torn write', () => {
  for (const [name, expected] of [
    [segmentName(1, 5).name, 'wal-replay'],
    [segmentName(0, 0).name, 'wal-error'],
  ]) {
    const world = worldOf('@0 s0 1-4 c4 @5 c4 5-6');
    world.truncate(name, world.content(name).length - 9);
    assert.equal(world.replay().kind, expected);
  }
});

test("a replay from the caller's snapshot reads the segment of its record", () => {
  const { disk } = worldOf('@0 s0 1-3 c3 s9 c9 @4 c9 10-12 c12 s11');
  const snapshot = { index: 9, term: 1 };
  const replay = replayWal(disk, { directory: WAL_DIR, logger: silentLogger, snapshot });
  assert.deepEqual([replay.snapshot?.index, replay.entries?.length], [9, 3]);
});
