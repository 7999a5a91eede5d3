// The log at work: order of writes and answers, cutting, recycling, snapshots.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  append,
  entries,
  entry,
  fill,
  segmentNames,
  snapshotAt,
  state,
  WAL_DIR,
  WalWorld,
} from '../../../test/doubles/wal-world.js';
import { WAL_FILL_AHEAD_BYTES, WAL_FILL_BYTES } from '../../base/limits.js';
import { type Disk, DiskError } from '../../host/host.js';
import { MemoryDisk } from '../../host/memory/memory-disk.js';
import type { VirtualTime } from '../../../test/doubles/virtual-time.js';

const FIRST = '0000000000000000-0000000000000000.wal';
const hex = (bytes: Uint8Array) => Buffer.from(bytes).toString('hex');

test('a new log is made whole in a temporary directory, and reads back empty', () => {
  const world = new WalWorld();
  world.disk.makeDirectory(`${WAL_DIR}.tmp/rest of an earlier try`);
  world.create();
  assert.deepEqual(world.names(), [FIRST]);
  assert.equal(world.disk.stat(`${WAL_DIR}.tmp`), undefined);
  assert.equal(world.disk.stat(`${WAL_DIR}/${FIRST}`)?.sizeBytes, 64 * 1024);
  const replay = world.replayed();
  assert.equal(replay.nodeId, 0xa1d0975d607c310cn);
  assert.equal(replay.clusterId, 0x3b4724535c52f6bbn);
  assert.equal(replay.lastIndex, 0);
  assert.equal(replay.snapshot.index, 0);
  assert.deepEqual(replay.hardState, state(0, 0n, 0));
});

test('the bytes of a founding append are etcd 3.7.3`s, at etcd`s positions', () => {
  const world = new WalWorld();
  const wal = world.create();
  const change = new TextEncoder().encode('a conf change');
  append(wal, {
    entries: [{ type: 1, term: 1, index: 1, data: change }],
    hardState: state(1, 0n, 1),
  });
  world.time.settle();
  const content = hex(world.content(FIRST));
  assert.ok(content.startsWith('0400000000000084080410000000000 01f'.replace(' ', '')));
  assert.match(content, /08031[0-9a-f]+1a060801100018010*$/);
});

test('what is appended comes back', () => {
  const world = new WalWorld();
  const wal = world.create();
  const first = entries({ from: 1, to: 6, term: 1 });
  append(wal, { entries: first, hardState: state(1, 7n, 3) });
  append(wal, { hardState: state(2, 7n, 4) });
  world.time.settle();
  const replay = world.replayed();
  assert.deepEqual(replay.entries, first);
  assert.deepEqual(replay.hardState, state(2, 7n, 4));
  assert.equal(replay.lastIndex, 5);
  assert.equal(replay.lastTerm, 1);
});

test('a later entry overrides its index and all behind it', () => {
  const world = new WalWorld();
  const wal = world.create();
  append(wal, { entries: entries({ from: 1, to: 10, term: 1 }), hardState: state(1, 0n, 0) });
  append(wal, { entries: entries({ from: 5, to: 7, term: 2 }), hardState: state(2, 0n, 0) });
  world.time.settle();
  const replay = world.replayed();
  assert.deepEqual(
    replay.entries.map((one) => [one.index, one.term]),
    [
      [1, 1],
      [2, 1],
      [3, 1],
      [4, 1],
      [5, 2],
      [6, 2],
    ],
  );
});

test('appends of one time become one write, and are acknowledged in order, never at once', () => {
  const world = new WalWorld();
  const wal = world.create();
  const acked: number[] = [];
  for (let index = 1; index <= 5; index++) {
    append(wal, { entries: [entry(index, 1)], hardState: state(1, 0n, index - 1) }, () => {
      acked.push(index);
    });
  }
  assert.deepEqual(acked, []);
  world.time.settle();
  assert.deepEqual(acked, [1, 2, 3, 4, 5]);
  // The first went alone, since the disk was idle; the other four together, with one state.
  assert.equal(world.syncs, 2);
  assert.deepEqual(world.replayed().hardState, state(1, 0n, 4));
});

test('a state that only raises commit waits for company, its answer for earlier ones', () => {
  const world = new WalWorld();
  const wal = world.create();
  const acked: string[] = [];
  append(wal, { entries: [entry(1, 1)], hardState: state(1, 0n, 0) }, () => acked.push('entry'));
  append(wal, { hardState: state(1, 0n, 1) }, () => acked.push('commit'));
  world.time.settle();
  assert.deepEqual(acked, ['entry', 'commit']);
  assert.equal(world.syncs, 1);
  assert.equal(world.replayed().hardState.commit, 0);
  append(wal, { entries: [entry(2, 1)] });
  world.time.settle();
  assert.equal(world.replayed().hardState.commit, 1);
});

test('a commit that somebody relies on is written at once', () => {
  const world = new WalWorld();
  const wal = world.create();
  append(wal, { entries: [entry(1, 1)], hardState: state(1, 0n, 0) });
  world.time.settle();
  let isDurable = false;
  append(wal, { hardState: state(1, 0n, 1), isCommitDue: true }, () => {
    isDurable = true;
  });
  world.time.settle();
  assert.ok(isDurable);
  assert.equal(world.replayed().hardState.commit, 1);
});

test('an idle log answers an append that needs no write at the end of the turn', () => {
  const world = new WalWorld();
  const wal = world.create();
  append(wal, { hardState: state(1, 3n, 0) });
  world.time.settle();
  const syncs = world.syncs;
  let acked = 0;
  append(wal, { hardState: state(1, 3n, 0) }, () => acked++);
  assert.equal(acked, 0);
  world.time.settle();
  assert.equal(acked, 1);
  assert.equal(world.syncs, syncs);
});

test('a vote is written at once, and close writes the commit that waited', () => {
  const world = new WalWorld();
  const wal = world.create();
  append(wal, { hardState: state(2, 9n, 0) });
  world.time.settle();
  assert.deepEqual(world.replayed().hardState, state(2, 9n, 0));
  append(wal, { entries: [entry(1, 2)] });
  append(wal, { hardState: state(2, 9n, 1) });
  let closed = false;
  wal.close(() => {
    closed = true;
  });
  world.time.advance(1000);
  assert.ok(closed);
  assert.deepEqual(world.replayed().hardState, state(2, 9n, 1));
});

test('a group holds about 1 MiB; larger appends take several writes', () => {
  const world = new WalWorld({ segmentBytes: 64 * 1024 * 1024 });
  const wal = world.create();
  const large = entries({ from: 1, to: 41, term: 1, size: 100_000 });
  append(wal, { entries: large, hardState: state(1, 0n, 0) });
  world.time.settle();
  assert.equal(world.syncs, 4);
  assert.deepEqual(world.replayed().entries, large);
  append(wal, { entries: [entry(41, 1, 3_000_000)] });
  world.time.settle();
  assert.equal(world.syncs, 5);
  assert.equal(world.replayed().lastIndex, 41);
});

test('a segment is cut behind the group that fills it, and the next carries on the chain', () => {
  const world = new WalWorld({ segmentBytes: 8192 });
  const wal = world.create();
  fill(world, wal, { from: 1, to: 31, size: 1000 });
  assert.deepEqual(segmentNames(wal), [
    FIRST,
    '0000000000000001-0000000000000009.wal',
    '0000000000000002-0000000000000011.wal',
    '0000000000000003-0000000000000019.wal',
  ]);
  const sizes = segmentNames(wal).map((name) => world.disk.stat(`${WAL_DIR}/${name}`)?.sizeBytes);
  // Full ones end at their last record, with no zeros behind.
  for (const size of sizes.slice(0, -1))
    assert.ok(size !== undefined && size > 8192 && size < 9300);
  assert.equal(sizes.at(-1), 8192);
  // Its head: chain value, then the metadata.
  const head = hex(world.content(segmentNames(wal)[1]));
  assert.match(head.slice(0, 64), /^0800000000000000080410[0-9a-f]{10}1f000000000000810801/);
  const replay = world.replayed();
  assert.equal(replay.entries.length, 30);
  assert.deepEqual(replay.hardState, state(1, 1n, 29));
  assert.ok(world.logged.includes('info created a new WAL segment'));
});

/** A disk without room for a spare, as long as `isFull` says so. */
function worldWithoutSpare(isFull: () => boolean): WalWorld {
  const disk = (time: VirtualTime): Disk => {
    const memory = new MemoryDisk(time);
    const open = memory.open.bind(memory);
    memory.open = (path, options) => {
      if (isFull() && path.endsWith('/spare.tmp')) throw new DiskError('ENOSPC', 'open', path);
      return open(path, options);
    };
    return memory;
  };
  return new WalWorld({ segmentBytes: 8192, disk });
}

test('a spare that cannot be made is one warning, and a failure when the log needs it', () => {
  for (const hasRoomInTime of [true, false]) {
    let isFull = true;
    const world = worldWithoutSpare(() => isFull);
    const wal = world.create();
    fill(world, wal, { from: 1, to: 8, size: 1000 });
    const warnings = world.logged.filter((line) => line.startsWith('warn no space'));
    assert.deepEqual([warnings.length, world.failures.length], [1, 0]);
    isFull = !hasRoomInTime;
    fill(world, wal, { from: 8, to: 12, size: 1000 });
    const expected = hasRoomInTime ? [2, 0] : [1, 1];
    assert.deepEqual([segmentNames(wal).length, world.failures.length], expected);
  }
});

// A full disk, and a quota that is used up.
for (const code of ['ENOSPC', 'EDQUOT']) {
  test(`a spare that is not finished leaves its room to the log (${code})`, () => {
    const disk = (time: VirtualTime): Disk => {
      const memory = new MemoryDisk(time);
      const open = memory.open.bind(memory);
      memory.open = (path, options) => {
        const file = open(path, options);
        const writeAt = file.writeAt.bind(file);
        file.writeAt = (bytes, positionBytes, done) => {
          if (!path.endsWith('/spare.tmp') || positionBytes < 4096)
            writeAt(bytes, positionBytes, done);
          else time.after(1, () => done(new DiskError(code, 'write', path)));
        };
        return file;
      };
      return memory;
    };
    const world = new WalWorld({ segmentBytes: 8192, disk });
    const wal = world.create();
    fill(world, wal, { from: 1, to: 8, size: 1000 });
    world.time.advance(1000);
    assert.equal(world.logged.filter((line) => line.startsWith('warn no space')).length, 1);
    assert.equal(world.disk.stat(`${WAL_DIR}/spare.tmp`)?.sizeBytes, 0);
    fill(world, wal, { from: 8, to: 12, size: 1000 });
    assert.deepEqual([segmentNames(wal).length, world.failures.length], [2, 0]);
    assert.deepEqual(world.replayed().entries.length, 11);
  });

  test(`a write that finds no room is done again in that of the next segment (${code})`, () => {
    let refusals = 0;
    const disk = (time: VirtualTime): Disk => {
      const memory = new MemoryDisk(time);
      const open = memory.open.bind(memory);
      const isSpareThere = (): boolean => (memory.stat(`${WAL_DIR}/spare.tmp`)?.sizeBytes ?? 0) > 0;
      memory.open = (path, options) => {
        const file = open(path, options);
        const writeAt = file.writeAt.bind(file);
        file.writeAt = (bytes, positionBytes, done) => {
          const isZeros = bytes.every((byte) => byte === 0);
          if (path.endsWith('.tmp') || isZeros || !isSpareThere())
            writeAt(bytes, positionBytes, done);
          else {
            refusals++;
            time.after(1, () => done(new DiskError(code, 'write', path)));
          }
        };
        return file;
      };
      return memory;
    };
    const world = new WalWorld({ segmentBytes: 8192, disk });
    const wal = world.create();
    for (let to = 2; to < 8; to++) {
      fill(world, wal, { from: to - 1, to, size: 1000 });
      world.time.advance(100);
    }
    assert.deepEqual([refusals > 0, world.failures.length], [true, 0]);
    assert.equal(world.replayed().entries.length, 6);
  });
}

test('a log goes on after it was opened again, also when the last write just filled it', () => {
  const world = new WalWorld({ segmentBytes: 8192 });
  let wal = world.create();
  for (let round = 0; round < 12; round++) {
    fill(world, wal, { from: round * 3 + 1, to: round * 3 + 4, size: 900 });
    wal.close(() => undefined);
    world.time.advance(1000);
    wal = world.open();
  }
  const replay = world.replayed();
  assert.deepEqual(replay.entries, entries({ from: 1, to: 37, term: 1, size: 900 }));
  assert.equal(world.failures.length, 0);
});

test('a segment that ends early, as a Go repair leaves it, is appended to', () => {
  const world = new WalWorld();
  const wal = world.create();
  fill(world, wal, { from: 1, to: 4, size: 100 });
  world.truncate(FIRST, world.replayed().end.positionBytes);
  const again = world.open();
  fill(world, again, { from: 4, to: 6, size: 100 });
  assert.equal(world.replayed().lastIndex, 5);
  assert.equal(world.disk.stat(`${WAL_DIR}/${FIRST}`)?.sizeBytes, 64 * 1024);
});

test('stray bytes behind the end are wiped when the log is opened', () => {
  const world = new WalWorld();
  fill(world, world.create(), { from: 1, to: 3, size: 100 });
  const end = world.replayed().end.positionBytes;
  world.poke(FIRST, end + 600, new Uint8Array(50).fill(0xaa));
  assert.equal(world.replayed().end.dirty, true);
  const wal = world.open();
  fill(world, wal, { from: 3, to: 5, size: 100 });
  assert.equal(world.replayed().lastIndex, 4);
  assert.ok(!hex(world.content(FIRST)).includes('aaaaaaaa'));
});

test('zeros follow every write, whatever lay there before', () => {
  for (let size = 1; size < 600; size += 7) {
    const world = new WalWorld();
    const wal = world.create();
    fill(world, wal, { from: 1, to: 2, size: 10 });
    const end = world.replayed().end.positionBytes;
    // Stray bytes that came while the log was open: from here to the end of the next sector but
    // one.
    world.poke(FIRST, end, new Uint8Array(1024).fill(0x77));
    fill(world, wal, { from: 2, to: 3, size });
    const { lastIndex, end: behind } = world.replayed();
    assert.deepEqual([lastIndex, behind.torn], [2, false], `after an entry of ${size} bytes`);
  }
});

test('zeros ahead of the log wait while large writes come', () => {
  const world = new WalWorld({ segmentBytes: 1024 * 1024 });
  const wal = world.create();
  // Where the fill comes by, these bytes disappear.
  world.poke(FIRST, 900_000, new Uint8Array(100).fill(0x77));
  for (let index = 1; index <= 4; index++) {
    append(wal, { entries: [entry(index, 1, 140_000)], hardState: state(1, 0n, index - 1) });
    world.time.advance(90);
  }
  assert.equal(world.content(FIRST).length, 900_100);
  world.time.advance(1000);
  assert.ok(world.content(FIRST).length < 900_000);
});

test('zeros ahead of the log come in whole pieces, not a few with each write', () => {
  const world = new WalWorld({ segmentBytes: 16 * 1_048_576 });
  const wal = world.create();
  fill(world, wal, { from: 1, to: 2, size: 1000 });
  world.time.advance(1000);
  // Where the fill comes by, these bytes disappear.
  const strayAt = WAL_FILL_AHEAD_BYTES + 2000;
  world.poke(FIRST, strayAt, new Uint8Array(100).fill(0x77));
  fill(world, wal, { from: 2, to: 12, size: 1000 });
  world.time.advance(1000);
  assert.equal(world.content(FIRST).length, strayAt + 100);
  fill(world, wal, { from: 12, to: 13, size: WAL_FILL_BYTES });
  world.time.advance(1000);
  assert.ok(world.content(FIRST).length < strayAt);
});

test('an own snapshot counts once written, with the commit that makes it count', () => {
  const world = new WalWorld();
  const wal = world.create();
  fill(world, wal, { from: 1, to: 11, size: 50 });
  append(wal, { hardState: state(1, 1n, 10) });
  world.time.settle();
  assert.equal(world.replayed().snapshot.index, 0);
  let saved = false;
  wal.saveSnapshot(snapshotAt(8, 1), () => {
    saved = true;
  });
  world.time.settle();
  assert.ok(saved);
  const replay = world.replayed();
  assert.equal(replay.snapshot.index, 8);
  assert.deepEqual(replay.snapshot.confState?.voters, [1n]);
  assert.deepEqual(replay.entries, entries({ from: 9, to: 11, term: 1, size: 50 }));
  assert.equal(replay.hardState.commit, 10);
});

test('a received snapshot replaces the log in one write', () => {
  const world = new WalWorld();
  const wal = world.create();
  fill(world, wal, { from: 1, to: 4, size: 50 });
  const syncs = world.syncs;
  append(wal, {
    snapshot: snapshotAt(100, 3),
    entries: entries({ from: 101, to: 104, term: 4 }),
    hardState: state(4, 2n, 102),
  });
  world.time.settle();
  assert.equal(world.syncs, syncs + 1);
  const replay = world.replayed();
  assert.equal(replay.snapshot.index, 100);
  assert.deepEqual(replay.entries, entries({ from: 101, to: 104, term: 4 }));
  assert.deepEqual(replay.hardState, state(4, 2n, 102));
  assert.equal(wal.firstReadableIndex(), 101);
});

test('a received snapshot with an entry larger than a group is written once', () => {
  const world = new WalWorld({ segmentBytes: 8 << 20 });
  const wal = world.create();
  const large = [entry(101, 4, 2_000_000), entry(102, 4, 2_000_000)];
  let acked = false;
  append(
    wal,
    { snapshot: snapshotAt(100, 3), entries: large, hardState: state(4, 2n, 100) },
    () => {
      acked = true;
    },
  );
  world.time.settle();
  assert.ok(acked);
  assert.equal(world.syncs, 3);
  assert.deepEqual(world.replayed().entries, large);
});

test('released segments go, oldest first, while there are too many', () => {
  const world = new WalWorld({ segmentBytes: 8192 });
  const wal = world.create();
  fill(world, wal, { from: 1, to: 61, size: 1000 });
  const before = segmentNames(wal);
  assert.equal(before.length, 8);
  wal.purge(5);
  world.time.advance(1000);
  assert.deepEqual(segmentNames(wal), before);
  wal.release(20);
  wal.purge(0);
  world.time.advance(1000);
  assert.deepEqual(segmentNames(wal), before);
  wal.purge(5);
  world.time.advance(10_000);
  // Names are 0, 9, 17, 25, ...: 25 is the first >= 20, and the one before it stays.
  assert.deepEqual(segmentNames(wal), before.slice(2));
  const files = world.names().filter((name) => name.endsWith('.wal'));
  assert.deepEqual(files, before.slice(2));
  wal.release(60);
  wal.purge(5);
  world.time.advance(10_000);
  assert.deepEqual(world.names(), [...before.slice(3), 'spare.tmp']);
});

test('a purged segment becomes the spare, then the next segment, without its old bytes', () => {
  const world = new WalWorld({ segmentBytes: 8192 });
  const wal = world.create();
  fill(world, wal, { from: 1, to: 200, size: 1000 });
  // Taken before, while and after it is filled with zeros.
  let from = 200;
  for (const pauseMs of [0, 1, 9.99, 10, 10.01, 30, 500]) {
    wal.saveSnapshot(snapshotAt(from - 2, 1), () => wal.release(from - 2));
    world.time.settle();
    wal.purge(2);
    world.time.advance(pauseMs);
    fill(world, wal, { from, to: from + 9, size: 1000 });
    from += 9;
  }
  const cleanUp = world.names().filter((name) => name.endsWith('.tmp'));
  world.time.advance(10_000);
  assert.equal(world.failures.length, 0);
  assert.deepEqual(cleanUp.length > 0, true);
  assert.equal(world.replayed().lastIndex, from - 1);
  assert.deepEqual(
    world.names().filter((name) => name.endsWith('.wal')),
    segmentNames(wal),
  );
});

test('a spare that an earlier run left behind is used without its bytes', () => {
  const world = new WalWorld({ segmentBytes: 8192 });
  const wal = world.create();
  const spare = world.disk.open(`${WAL_DIR}/spare.tmp`, { mode: 'create-new' });
  spare.writeNow(new Uint8Array(20_000).fill(0xab), 0);
  spare.close();
  fill(world, wal, { from: 1, to: 12, size: 1000 });
  world.time.advance(1000);
  fill(world, wal, { from: 12, to: 14, size: 1000 });
  assert.equal(segmentNames(wal).length, 2);
  assert.ok(!hex(world.content(segmentNames(wal)[1])).includes('abab'));
  assert.equal(world.replayed().lastIndex, 13);
});

test('a failed write stops everything, and nothing is acknowledged', () => {
  const world = new WalWorld();
  const wal = world.create();
  fill(world, wal, { from: 1, to: 3, size: 10 });
  const file = (wal as unknown as { tail: { file: { writeAt: unknown } } }).tail.file;
  file.writeAt = (_bytes: Uint8Array, _at: number, done: (error: DiskError) => void) => {
    world.time.after(1, () => done(new DiskError('EIO', 'write', FIRST)));
  };
  let acked = 0;
  append(wal, { entries: [entry(3, 1)] }, () => acked++);
  append(wal, { entries: [entry(4, 1)] }, () => acked++);
  world.time.advance(100);
  assert.equal(acked, 0);
  assert.deepEqual(
    world.failures.map((error) => error.code),
    ['EIO'],
  );
});

test('the log says when it has too much to write, and when there is room', () => {
  const world = new WalWorld({ segmentBytes: 128 * 1024 * 1024 });
  const wal = world.create();
  for (let index = 1; index <= 70; index++) append(wal, { entries: [entry(index, 1, 1 << 20)] });
  assert.ok(wal.isBacklogged());
  let roomAt = -1;
  wal.onRoom(() => {
    roomAt = wal.backlogBytes();
  });
  world.time.settle();
  assert.ok(roomAt >= 0 && roomAt <= 64 << 20);
  assert.equal(wal.backlogBytes(), 0);
});

test('every write covers whole blocks, across segments and a restart', () => {
  const unaligned: string[] = [];
  let writes = 0;
  const disk = (time: VirtualTime): Disk => {
    const memory = new MemoryDisk(time);
    const open = memory.open.bind(memory);
    memory.open = (path, options) => {
      const file = open(path, options);
      const writeAt = file.writeAt.bind(file);
      file.writeAt = (bytes, at, done) => {
        writes++;
        if (at % 4096 !== 0 || bytes.length % 4096 !== 0) unaligned.push(`${at}+${bytes.length}`);
        writeAt(bytes, at, done);
      };
      return file;
    };
    return memory;
  };
  const world = new WalWorld({ segmentBytes: 65_536, disk });
  const first = world.create();
  fill(world, first, { from: 1, to: 150, size: 1001 });
  first.close(() => undefined);
  world.time.advance(1000);
  const second = world.open();
  fill(world, second, { from: 150, to: 300, size: 1001 });
  assert.ok(writes >= 299 && segmentNames(second).length > 3);
  assert.deepEqual(unaligned, []);
  assert.deepEqual(world.replayed().entries, entries({ from: 1, to: 300, term: 1, size: 1001 }));
});

test('a log that always has appends waiting keeps none that it has written', () => {
  const world = new WalWorld();
  const wal = world.create();
  let index = 0;
  let longest = 0;
  const appendNext = () => {
    if (index === 20) return;
    const large = { type: 0, term: 1, index: ++index, data: new Uint8Array(600_000) };
    wal.append({ entries: [large], hardState: undefined, snapshot: undefined }, appendNext);
    longest = Math.max(longest, wal.queue.length);
  };
  for (let i = 0; i < 5; i++) appendNext();
  world.time.runUntil(() => wal.backlogBytes() === 0);
  assert.deepEqual([index, longest], [20, 5]);
});
