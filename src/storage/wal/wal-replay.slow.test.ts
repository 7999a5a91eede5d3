// What a start finds in a log: whole, torn, damaged, by other versions; and that a refusal changes
// nothing. Crashes at random moments are in test/fuzz.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  append,
  entries,
  entry,
  IDENTITY,
  segmentNames,
  snapshotAt,
  state,
  WAL_DIR,
  WalWorld,
} from '../../../test/doubles/wal-world.js';
import { silentLogger } from '../../base/log.js';
import { type Entry, newEntry } from '../../wire/gen/raftpb.js';
import { encodeMetadata } from '../../wire/gen/etcdserverpb.js';
import { createWal } from './wal.js';
import { replayWal } from './wal-replay.js';
import { RecordEncoder } from './wal-record.js';
import type { WalErrorReason } from './wal-segments.js';

const FIRST = '0000000000000000-0000000000000000.wal';

/** A log of `count` groups, each one entry and a state; returns where each group begins. */
function grown(world: WalWorld, options: { count: number; size: number }): number[] {
  const wal = world.create();
  const starts: number[] = [];
  for (let index = 1; index <= options.count; index++) {
    starts.push(world.content(FIRST).length);
    append(wal, {
      entries: [entry(index, 1, options.size)],
      hardState: state(1, 1n, index - 1),
    });
    world.time.settle();
  }
  return starts.map((start) => Math.ceil(start / 8) * 8);
}

/** Bytes of the record whose frame begins at `at`. */
function frameBytes(bytes: Uint8Array, at: number): number {
  return bytes[at] + 256 * bytes[at + 1];
}

function refused(world: WalWorld, reason: WalErrorReason, words: RegExp): void {
  const before = world.image();
  const replay = world.replay();
  assert.equal(replay.kind, 'wal-error');
  if (replay.kind !== 'wal-error') return;
  assert.match(replay.message, words);
  assert.equal(replay.reason, reason);
  assert.ok(!replay.message.includes('\n'));
  assert.deepEqual(world.image(), before, 'a refused directory stays as it was');
}

/** Writes a log by hand: what other versions, or nobody, would write. */
function handMade(write: (encoder: RecordEncoder) => void): WalWorld {
  const world = new WalWorld();
  world.disk.makeDirectory(WAL_DIR);
  const encoder = new RecordEncoder({ crc: 0, capacityBytes: 64 });
  encoder.crcHead();
  encoder.metadata(encodeMetadata(IDENTITY));
  encoder.snapshot({ index: 0, term: 0, confState: undefined });
  write(encoder);
  const file = world.disk.open(`${WAL_DIR}/${FIRST}`, { mode: 'create-new' });
  file.writeNow(encoder.bytes.subarray(0, encoder.end), 0);
  file.close();
  return world;
}

test('a file that ends anywhere inside its last group is torn there, and only there', () => {
  const world = new WalWorld();
  const starts = grown(world, { count: 4, size: 700 });
  const content = world.content(FIRST);
  const end = world.replayed().end.positionBytes;
  const lastStart = starts[3];
  // Behind each record of the last group (an entry, then a state) a good log ends.
  for (let size = end; size >= lastStart; size--) {
    world.truncate(FIRST, 0);
    world.poke(FIRST, 0, content.subarray(0, Math.min(size, content.length)));
    world.truncate(FIRST, size);
    const replay = world.replayed();
    const lastIndex = size >= end - 24 ? 4 : 3;
    assert.equal(replay.lastIndex, lastIndex, `cut at ${size}`);
    assert.equal(replay.hardState.commit, size === end ? 3 : 2);
    assert.equal(replay.end.torn, size !== end && size !== end - 24 && size !== lastStart);
  }
});

test('a torn tail is cut when the log is opened, a copy stays, and appending goes on', () => {
  const world = new WalWorld();
  const starts = grown(world, { count: 4, size: 700 });
  world.truncate(FIRST, starts[3] + 100);
  const torn = world.content(FIRST);
  assert.equal(world.replayed().end.torn, true);
  const wal = world.open();
  assert.deepEqual(world.names(), [FIRST, `${FIRST}.broken`]);
  assert.deepEqual(world.content(`${FIRST}.broken`), torn);
  assert.equal(world.disk.stat(`${WAL_DIR}/${FIRST}.broken`)?.sizeBytes, starts[3] + 100);
  append(wal, { entries: [entry(4, 2)], hardState: state(2, 1n, 3) });
  world.time.settle();
  const replay = world.replayed();
  assert.equal(replay.lastIndex, 4);
  assert.equal(replay.lastTerm, 2);
  assert.equal(replay.end.torn, false);
  assert.ok(world.logged.includes('info repairing') && world.logged.includes('info repaired WAL'));
});

test('a missing sector in the last record is a torn write; one byte less is damage', () => {
  for (const [zeros, torn] of [
    [512, true],
    [511, false],
  ] as const) {
    const world = new WalWorld();
    const [start] = grown(world, { count: 1, size: 3000 });
    const sector = Math.ceil((start + 100) / 512) * 512;
    world.poke(FIRST, sector, new Uint8Array(zeros));
    if (torn) {
      assert.equal(world.replayed().end.torn, true);
      assert.equal(world.replayed().lastIndex, 0);
    } else refused(world, 'corrupt', /^walpb: crc mismatch: expected: [0-9a-f]+ computed: /);
  }
});

test('a flipped bit is refused, wherever it is in a record', () => {
  const world = new WalWorld();
  grown(world, { count: 3, size: 40 });
  const content = world.content(FIRST);
  const end = world.replayed().end.positionBytes;
  let refusals = 0;
  for (let at = 0; at < end; at++) {
    const flipped = content[at] ^ (1 << (at % 8));
    world.poke(FIRST, at, new Uint8Array([flipped]));
    const replay = world.replay();
    if (replay.kind === 'wal-error') refusals++;
    else {
      // Nothing guards the zeros between records, and nothing is lost by a change to them.
      assert.equal(content[at] ?? 0, 0, `byte ${at} was changed unnoticed`);
      assert.deepEqual(replay.entries, entries({ from: 1, to: 4, term: 1, size: 40 }));
    }
    world.poke(FIRST, at, new Uint8Array([content[at]]));
  }
  assert.ok(refusals > end * 0.9, `${refusals} of ${end}`);
});

test('a flipped bit in a length or type is refused in the last write too, whatever its size', () => {
  for (let size = 0; size <= 130; size++) {
    const world = new WalWorld();
    const starts = grown(world, { count: 3, size });
    const bytes = world.content(FIRST);
    const lastWrite = starts[2] ?? 0;
    const whole = world.replayed();
    const behindEntry = lastWrite + 8 + Math.ceil(bytes[lastWrite] / 8) * 8;
    for (const frameAt of [lastWrite, behindEntry]) {
      // Alone at the end of its sector a length of 0 is what a write leaves that was interrupted.
      if ((frameAt + 8) % 512 === 0) continue;
      for (let bit = 0; bit < 80; bit++) {
        const at = frameAt + (bit >> 3);
        world.poke(FIRST, at, Uint8Array.of(bytes[at] ^ (1 << (bit & 7))));
        const replay = world.replay();
        if (replay.kind === 'wal-replay') {
          const seen = `size ${size}, byte ${at - frameAt}, bit ${bit & 7}`;
          assert.deepEqual([replay.lastIndex, replay.hardState], [3, whole.hardState], seen);
        }
        world.poke(FIRST, at, bytes.subarray(at, at + 1));
      }
    }
  }
});

test('a flipped bit that leaves the end of a record zero is no torn write', () => {
  // The last byte of the second entry lies alone in its sector, and the state behind it.
  const sizes = Array.from({ length: 512 }, (_, size) => size);
  let checked = 0;
  for (const size of sizes) {
    const world = new WalWorld();
    const starts = grown(world, { count: 2, size });
    const bytes = world.content(FIRST);
    const entryEnd = (starts[1] ?? 0) + 8 + frameBytes(bytes, starts[1] ?? 0);
    const last = entryEnd - 1;
    if (last % 512 !== 0) continue;
    checked++;
    world.poke(FIRST, last, Uint8Array.of(0));
    refused(world, 'corrupt', /crc mismatch/);
  }
  assert.ok(checked > 0);
});

test('a damaged length field in the middle is refused, not cut off with all that follows', () => {
  const world = new WalWorld();
  const starts = grown(world, { count: 5, size: 700 });
  const content = world.content(FIRST);
  for (const byte of [2, 3, 4, 6]) {
    world.poke(FIRST, starts[1] + byte, new Uint8Array([0x77]));
    refused(world, 'corrupt', /corrupt at position \d+ .*corrupt length field.*cannot be repaired/);
    world.poke(FIRST, starts[1] + byte, content.subarray(starts[1] + byte, starts[1] + byte + 1));
  }
  // The head of the record gone too: the records behind it tell.
  world.poke(FIRST, starts[1], new Uint8Array(40).fill(0x55));
  refused(world, 'corrupt', /(a later write follows it|complete records follow)/);
});

test('a frame that leads nowhere, at the very end, is cut off as etcd does', () => {
  const world = new WalWorld();
  grown(world, { count: 3, size: 700 });
  const end = world.replayed().end.positionBytes;
  // A frame that claims more than the file holds, with nothing of a record behind.
  world.poke(FIRST, end, new Uint8Array([0, 0, 0, 0x10, 0, 0, 0, 0x80]));
  const replay = world.replayed();
  assert.equal(replay.end.torn, true);
  assert.equal(replay.lastIndex, 3);
});

test('a zeroed sector in the middle is refused when a later write follows it', () => {
  const world = new WalWorld();
  const starts = grown(world, { count: 8, size: 700 });
  const sector = Math.ceil(starts[2] / 512) * 512;
  world.poke(FIRST, sector, new Uint8Array(512));
  refused(world, 'corrupt', /a later write follows it/);
  // The same when the zeros begin with a frame, so that the log seems to end there.
  const other = new WalWorld();
  const places = grown(other, { count: 8, size: 700 });
  other.poke(FIRST, places[3], new Uint8Array(16));
  refused(other, 'corrupt', /\(zeros\), and a later write follows it/);
});

test('a group of which only later sectors arrived is cut, for nobody was promised it', () => {
  const world = new WalWorld();
  const wal = world.create();
  append(wal, { entries: entries({ from: 1, to: 4, term: 1 }), hardState: state(1, 1n, 0) });
  world.time.settle();
  const start = world.replayed().end.positionBytes;
  append(wal, {
    entries: entries({ from: 4, to: 40, term: 1, size: 300 }),
    hardState: state(1, 1n, 3),
  });
  world.time.settle();
  const sector = Math.ceil(start / 512) * 512;
  const whole = world.content(FIRST);
  for (let lost = 0; lost < 12; lost++) {
    world.poke(FIRST, 0, whole);
    world.poke(FIRST, sector + lost * 512, new Uint8Array(512));
    const replay = world.replayed();
    assert.ok(replay.lastIndex >= 3 && replay.lastIndex < 39, `${replay.lastIndex}`);
    assert.equal(replay.hardState.commit, 0);
  }
});

test('of a torn snapshot group nothing is taken for a later write', () => {
  // A state, torn at a sector's end, and the snapshot record behind it, whole.
  for (let size = 300; size < 520; size += 8) {
    const world = new WalWorld();
    const wal = world.create();
    append(wal, { entries: [entry(1, 1, size)], hardState: state(1, 1n, 0) });
    append(wal, { hardState: state(1, 1n, 1) });
    world.time.settle();
    const start = world.replayed().end.positionBytes;
    wal.saveSnapshot(snapshotAt(1, 1), () => undefined);
    append(wal, { entries: [entry(2, 1, 30)], hardState: state(1, 1n, 1) });
    // The first of the two writes only: the power fails before the second.
    const whole = world.content(FIRST);
    world.poke(FIRST, start, new Uint8Array(Math.ceil(start / 512) * 512 - start));
    assert.equal(world.replayed().lastIndex, 1, `entry of ${size} bytes`);
    assert.ok(whole.length > start);
  }
});

test('damage in a segment that others follow is refused', () => {
  const make = () => {
    const world = new WalWorld({ segmentBytes: 4096 });
    const wal = world.create();
    for (let index = 1; index <= 20; index++) {
      append(wal, { entries: [entry(index, 1, 600)], hardState: state(1, 1n, index - 1) });
      world.time.settle();
    }
    return { world, names: segmentNames(wal) };
  };
  const cut = make();
  cut.world.truncate(cut.names[1], 3000);
  refused(
    cut.world,
    'corrupt',
    /is corrupt at position \d+, and later segments follow: unexpected EOF/,
  );
  const missing = make();
  missing.world.disk.removeNow(`${WAL_DIR}/${missing.names[1]}`);
  refused(
    missing.world,
    'gap',
    /file sequence numbers \(starting from 0\) do not increase continuously/,
  );
  const headless = make();
  headless.world.disk.removeNow(`${WAL_DIR}/${headless.names[0]}`);
  refused(
    headless.world,
    'not-found',
    /^wal: file not found which matches the snapshot index '0'$/,
  );
  const swapped = make();
  swapped.world.truncate(swapped.names[0], 2000);
  refused(swapped.world, 'corrupt', /later segments follow/);
});

test('records that contradict each other are refused in etcd`s words', () => {
  const rows: [string, WalErrorReason, RegExp, (encoder: RecordEncoder) => void][] = [
    [
      'a gap between entries',
      'conflict',
      /^wal: slice bounds .*\[Index: 0, Term: 0\], .* entry\[Index: 3, Term: 1\], len\(ents\): 1$/,
      (encoder) => {
        encoder.entry(newEntry({ term: 1, index: 1 }));
        encoder.entry(newEntry({ term: 1, index: 3 }));
      },
    ],
    [
      'two identities',
      'conflict',
      /^wal: conflicting metadata found$/,
      (encoder) => encoder.metadata(encodeMetadata({ ...IDENTITY, clusterId: 1n })),
    ],
    [
      'a snapshot of another term',
      'conflict',
      /^wal: snapshot mismatch$/,
      (encoder) => encoder.snapshot({ index: 0, term: 1, confState: undefined }),
    ],
  ];
  for (const [, reason, words, write] of rows) {
    const world = handMade(write);
    const before = world.image();
    const replay = replayWal(world.disk, {
      directory: WAL_DIR,
      logger: silentLogger,
      snapshot: { index: 0, term: 0 },
    });
    assert.ok(replay.kind === 'wal-error' && replay.reason === reason);
    assert.match(replay.message, words);
    assert.deepEqual(world.image(), before);
  }
});

test('a snapshot that no record names is refused', () => {
  const world = handMade((encoder) => encoder.entry(newEntry({ term: 1, index: 1 })));
  const options = { directory: WAL_DIR, logger: silentLogger, snapshot: { index: 1, term: 1 } };
  const replay = replayWal(world.disk, options);
  assert.ok(replay.kind === 'wal-error' && replay.message === 'wal: snapshot not found');
});

test('entries of 3.5 and 3.6 keep their explicit type, and a state without fields is zero', () => {
  const old: Entry = { type: 0, term: 1, index: 1, data: new Uint8Array([1]) };
  const world = handMade((encoder) => {
    encoder.entry(old);
    encoder.state({ term: 1, vote: 0n, commit: 1 });
  });
  const replay = world.replayed();
  assert.deepEqual(replay.entries, [old]);
  assert.deepEqual(replay.hardState, state(1, 0n, 1));
});

test('the snapshot to begin from is the highest one that is not above the commit', () => {
  const world = handMade((encoder) => {
    for (const one of entries({ from: 1, to: 30, term: 1 })) encoder.entry(one);
    encoder.state(state(1, 1n, 12));
    encoder.snapshot(snapshotAt(10, 1));
    encoder.snapshot(snapshotAt(20, 1));
  });
  assert.equal(world.replayed().snapshot.index, 10);
  // Were there no commit, only the record of index 0 would count.
  const other = handMade((encoder) => {
    for (const one of entries({ from: 1, to: 3, term: 1 })) encoder.entry(one);
    encoder.snapshot(snapshotAt(1, 1));
  });
  assert.equal(other.replayed().snapshot.index, 0);
});

test('entries that were overridden do not come back behind a snapshot', () => {
  const world = handMade((encoder) => {
    for (const one of entries({ from: 1, to: 5, term: 1 })) encoder.entry(one);
    for (const one of entries({ from: 2, to: 4, term: 2 })) encoder.entry(one);
    encoder.state(state(2, 1n, 3));
    encoder.snapshot(snapshotAt(3, 2));
  });
  const replay = world.replayed();
  assert.deepEqual([replay.snapshot.index, replay.entries, replay.lastTerm], [3, [], 2]);
  // Nor behind a received snapshot, whose entry the log has in another version, or not at all.
  const received = handMade((encoder) => {
    for (const one of entries({ from: 1, to: 9, term: 1 })) encoder.entry(one);
    encoder.snapshot(snapshotAt(5, 3));
    encoder.state(state(3, 1n, 5));
  });
  assert.deepEqual([received.replayed().lastIndex, received.replayed().lastTerm], [5, 3]);
  // An own snapshot leaves what is behind it.
  const own = handMade((encoder) => {
    for (const one of entries({ from: 1, to: 9, term: 1 })) encoder.entry(one);
    encoder.state(state(1, 1n, 5));
    encoder.snapshot(snapshotAt(5, 1));
  });
  assert.equal(own.replayed().lastIndex, 8);
});

test('the snapshot is found across segments, and older segments may be gone', () => {
  const world = new WalWorld({ segmentBytes: 4096 });
  const wal = world.create();
  for (let index = 1; index <= 40; index++) {
    append(wal, { entries: [entry(index, 1, 600)], hardState: state(1, 1n, index - 1) });
    world.time.settle();
    if (index === 20) wal.saveSnapshot(snapshotAt(15, 1), () => wal.release(15));
    world.time.settle();
  }
  assert.equal(world.replayed().snapshot.index, 15);
  wal.purge(2);
  world.time.advance(10_000);
  const replay = world.replayed();
  assert.equal(replay.snapshot.index, 15);
  assert.deepEqual(replay.entries, entries({ from: 16, to: 41, term: 1, size: 600 }));
  assert.notEqual(replay.segments[0].sequence, 0);
});

test('memory is bounded: the oldest entries stay on disk, with their terms', () => {
  const world = new WalWorld({ segmentBytes: 1 << 20 });
  const wal = world.create();
  append(wal, { entries: entries({ from: 1, to: 50, term: 1, size: 1000 }) });
  append(wal, { entries: entries({ from: 50, to: 100, term: 2, size: 1000 }) });
  append(wal, { entries: entries({ from: 60, to: 100, term: 4, size: 1000 }) });
  world.time.settle();
  const replay = world.replayed(20_000);
  assert.deepEqual(replay.entries, entries({ from: 83, to: 100, term: 4, size: 1000 }));
  const runs = [
    { from: 1, term: 1 },
    { from: 50, term: 2 },
    { from: 60, term: 4 },
  ];
  assert.deepEqual(replay.olderTerms, runs);
  assert.equal(replay.lastIndex, 99);
});

test('files that are no segments are named and left alone', () => {
  const world = new WalWorld();
  createWal(world.options(), IDENTITY);
  world.disk.open(`${WAL_DIR}/notes.txt`, { mode: 'create-new' }).close();
  world.disk.open(`${WAL_DIR}/0.tmp`, { mode: 'create-new' }).close();
  world.open();
  assert.deepEqual(world.names(), ['0.tmp', FIRST, 'notes.txt']);
  assert.deepEqual(world.logged, ['warn ignored file in WAL directory']);
});
