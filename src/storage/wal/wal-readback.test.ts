// Entries that left memory come back from the log, whatever happens to it meanwhile.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  append,
  entries,
  fill,
  snapshotAt,
  state,
  WalWorld,
} from '../../../test/doubles/wal-world.js';
import type { Wal } from './wal.js';

const FIRST = '0000000000000000-0000000000000000.wal';

test('older entries are read back: in their last version, from all segments, within bounds', () => {
  const world = new WalWorld({ segmentBytes: 8192 });
  const wal = world.create();
  fill(world, wal, { from: 1, to: 21, size: 1000 });
  const second = entries({ from: 15, to: 40, term: 2, size: 300 });
  append(wal, { entries: second, hardState: state(2, 1n, 14) });
  world.time.settle();
  const expected = [...entries({ from: 1, to: 15, term: 1, size: 1000 }), ...second];
  const rows = [
    { from: 1, to: 40, bytesMax: 1e9, end: 40 },
    { from: 3, to: 9, bytesMax: 1e9, end: 9 },
    { from: 14, to: 16, bytesMax: 1e9, end: 16 },
    { from: 1, to: 40, bytesMax: 1, end: 2 },
    { from: 1, to: 40, bytesMax: 3000, end: 4 },
    { from: 39, to: 40, bytesMax: 1e9, end: 40 },
  ];
  for (const { end, ...range } of rows) {
    let answered = false;
    wal.readEntries(range, (error, found) => {
      answered = true;
      assert.equal(error, undefined);
      assert.deepEqual(found, expected.slice(range.from - 1, end - 1));
    });
    assert.ok(!answered);
    world.time.settle();
    assert.ok(answered);
  }
});

test('what goes while it is read back is no damage', () => {
  const goings: readonly ((wal: Wal) => void)[] = [
    (wal) => {
      wal.release(60);
      wal.purge(1);
    },
    (wal) => append(wal, { snapshot: snapshotAt(100, 3), hardState: state(4, 2n, 100) }),
  ];
  for (const go of goings) {
    const world = new WalWorld({ segmentBytes: 8192 });
    const wal = world.create();
    fill(world, wal, { from: 1, to: 61, size: 1000 });
    const counts: number[] = [];
    for (const from of [1, 2]) {
      wal.readEntries({ from, to: 61, bytesMax: 1e9 }, (error, found) => {
        assert.equal(error, undefined);
        assert.deepEqual(found, entries({ from, to: from + found.length, term: 1, size: 1000 }));
        counts.push(found.length);
      });
    }
    go(wal);
    world.time.settle();
    assert.equal(counts.length, 2);
    assert.ok(
      counts.every((count) => count < 30),
      counts.join(),
    );
  }
});

test('reading back works on after a start, and notices damage', () => {
  const world = new WalWorld({ segmentBytes: 64 * 1024 * 1024 });
  fill(world, world.create(), { from: 1, to: 50, size: 30_000 });
  const small = world.replayed(400_000);
  assert.ok(small.entries.length < 15 && small.entries.length > 5);
  assert.deepEqual(small.olderTerms, [{ from: 1, term: 1 }]);
  const wal = world.open();
  let found: unknown;
  wal.readEntries({ from: 2, to: 49, bytesMax: 1e9 }, (error, list) => {
    found = error ?? list;
  });
  world.time.settle();
  assert.deepEqual(found, entries({ from: 2, to: 49, term: 1, size: 30_000 }));
  world.poke(FIRST, 40_000, new Uint8Array([1]));
  wal.readEntries({ from: 2, to: 49, bytesMax: 1e9 }, (error, list) => {
    found = error ?? list;
  });
  world.time.settle();
  assert.match(String((found as unknown as { message: string }).message), /cannot be read back/);
});

test('entries that are read back keep little more than their own bytes in memory', () => {
  const world = new WalWorld({ segmentBytes: 4 * 1024 * 1024 });
  const wal = world.create();
  fill(world, wal, { from: 1, to: 101, size: 10_000 });
  let buffers = [];
  wal.readEntries({ from: 1, to: 101, bytesMax: 1e9 }, (_, found) => {
    buffers = [...new Set(found.map(({ data }) => data.buffer))];
  });
  world.time.settle();
  const heldBytes = buffers.reduce((sum, { byteLength }) => sum + byteLength, 0);
  assert.ok(heldBytes > 1_000_000 && heldBytes < 1_300_000, `${heldBytes} bytes`);
});
