// Logs with a broken tail at the start of a member: reading one never throws and never changes it,
// takes entries without a gap or refuses in one line, and what was taken can be written on.
//
// Inputs are logs that a member wrote. Either their records are taken apart, wounded, left out,
// doubled, exchanged or mixed with another log's, and chained again with good checksums, so that
// the readers behind the checksum see them; or the bytes of the tail are broken as a disk would.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { crc32c } from '../../../src/base/crc32c.js';
import { createPrng, type Prng } from '../../../src/host/prng.js';
import { openWal } from '../../../src/storage/wal/wal.js';
import type { WalReplay } from '../../../src/storage/wal/wal-replay.js';
import {
  frameRecordBytes,
  framePadBytes,
  newParsedRecord,
  parseRecord,
  RecordType,
} from '../../../src/storage/wal/wal-record.js';
import { sizeVarint, writeVarint } from '../../../src/wire/varint.js';
import { append, entries, entry, snapshotAt, WAL_DIR, WalWorld } from '../../doubles/wal-world.js';
import { fuzz, joined, pick, shuffle, wound } from '../../harness/inputs/inputs.js';
import { SEED } from '../../harness/run-settings.js';

const LOGS = 24;
/** Head, metadata and first snapshot: wounded now and then only, or nothing else would be seen. */
const HEAD_RECORDS = 3;
const FILE_BYTES = 16_384;

/** Refusals of frames and checksums; the others judge what the records say. */
const BEFORE_CONTENT =
  /crc mismatch|malformed length|invalid wire-format|is corrupt at position|missing its header records/;

interface Piece {
  readonly type: number;
  readonly data: Uint8Array;
}

/** The records of a small log with overridden entries, states and snapshots. */
function writtenLog(seed: number): Piece[] {
  const random = createPrng(seed);
  const world = new WalWorld();
  const wal = world.create();
  let last = 0;
  for (let step = 2 + random.below(8), term = 1; step > 0; step--) {
    if (last > 2 && random.chance(1, 4)) {
      last -= random.below(3);
      term++;
    }
    const count = random.below(4);
    const size = random.below(200);
    append(wal, {
      entries: entries({ from: last + 1, to: last + 1 + count, term, size }),
      hardState: { term, vote: 1n, commit: Math.max(0, last - 3) },
    });
    last += count;
    world.time.settle();
    if (last > 6 && random.chance(1, 4)) wal.saveSnapshot(snapshotAt(1, 1), () => undefined);
    world.time.settle();
  }
  return piecesOf(world.content(world.names()[0] ?? ''));
}

function piecesOf(file: Uint8Array): Piece[] {
  const pieces: Piece[] = [];
  const bytes = joined(file, new Uint8Array(16));
  const record = newParsedRecord();
  for (let at = 0; frameRecordBytes(bytes, at) > 0; ) {
    const end = at + 8 + frameRecordBytes(bytes, at);
    assert.ok(parseRecord(bytes, at + 8, end, record));
    pieces.push({ type: record.type, data: bytes.slice(record.dataStart, record.dataEnd) });
    at = end + framePadBytes(bytes, at);
  }
  return pieces;
}

/** The log of these records, every checksum right. */
function chained(pieces: readonly Piece[]): Uint8Array {
  let crc = 0;
  const frames = pieces.map(({ type, data }) => {
    if (type !== RecordType.crc) crc = crc32c(crc, data, 0, data.length);
    const head = 3 + sizeVarint(crc);
    const hasData = data.length > 0;
    const recordBytes = head + (hasData ? 1 + sizeVarint(data.length) + data.length : 0);
    const padBytes = -recordBytes & 7;
    const frame = new Uint8Array(8 + recordBytes + padBytes);
    new DataView(frame.buffer).setUint32(0, recordBytes, true);
    frame[7] = padBytes === 0 ? 0 : 0x80 | padBytes;
    frame.set([0x08, type, 0x10], 8);
    const at = writeVarint(frame, 11, crc);
    if (!hasData) return frame;
    frame[at] = 0x1a;
    frame.set(data, writeVarint(frame, at + 1, data.length));
    return frame;
  });
  return joined(...frames);
}

function broken(logs: readonly Piece[][], random: Prng): Uint8Array {
  const pieces = [...pick(logs, random)];
  const from = random.chance(1, 10) ? 0 : Math.min(HEAD_RECORDS, pieces.length);
  if (random.chance(1, 2)) {
    const head = chained(pieces.slice(0, from));
    return joined(head, damagedTail(chained(pieces).subarray(head.length), random));
  }
  const tail = pieces.splice(from);
  if (random.chance(1, 4)) tail.push(...pick(logs, random).slice(HEAD_RECORDS));
  const kind = random.below(3);
  if (kind !== 0) shuffle(tail, random);
  if (kind !== 1 && tail.length > 0) {
    const at = random.below(tail.length);
    const { type, data } = tail[at] as Piece;
    if (random.chance(1, 8)) tail[at] = { type: random.below(8), data };
    else tail[at] = { type, data: wound(data, random) };
  }
  return chained([...pieces, ...tail]);
}

/** As a power failure or a disk leaves it: cut off, with sectors of zeros, or with other bytes. */
function damagedTail(tail: Uint8Array, random: Prng): Uint8Array {
  const kind = random.below(4);
  if (kind === 0) return wound(tail, random);
  const at = random.below(tail.length + 1);
  if (kind === 1) return tail.slice(0, at);
  const bytes = tail.slice();
  bytes.fill(0, at, kind === 2 ? bytes.length : at + random.below(600));
  return bytes;
}

function assertWhole(replay: WalReplay, sizeBytes: number): void {
  const { lastIndex } = replay;
  assert.ok(replay.entries.length * 8 <= sizeBytes, 'more entries than bytes');
  const first = lastIndex - replay.entries.length + 1;
  replay.entries.forEach((each, i) => assert.equal(each.index, first + i));
}

test(`WAL: broken tails (SEED=${SEED})`, () => {
  const logs = Array.from({ length: LOGS }, (_, i) => writtenLog(i));
  const world = new WalWorld();
  world.create();
  world.time.settle();
  const [name = ''] = world.names();
  const file = world.disk.open(`${WAL_DIR}/${name}`, { mode: 'read-write' });
  fuzz('WAL', 'have sound records', (random) => {
    const bytes = broken(logs, random);
    file.truncateNow(0);
    file.writeNow(bytes, 0);
    file.truncateNow(Math.max(bytes.length, FILE_BYTES));
    const replay = world.replay();
    const after = new Uint8Array(bytes.length);
    file.readAt(after, 0);
    assert.equal(Buffer.compare(after, bytes), 0, 'reading changed something');
    if (replay.kind === 'wal-error') {
      assert.ok(!replay.message.includes('\n'));
      return !BEFORE_CONTENT.test(replay.message);
    }
    assertWhole(replay, bytes.length);
    if (random.chance(1, 16)) goOn(world, replay);
    return true;
  });
});

function goOn(world: WalWorld, replay: WalReplay): void {
  const wal = openWal(world.options(), replay);
  append(wal, { entries: [entry(replay.lastIndex + 1, replay.lastTerm + 1)] });
  world.time.settle();
  assert.equal(world.replayed().lastIndex, replay.lastIndex + 1);
  wal.close(() => undefined);
  world.time.settle();
  for (const other of world.names().slice(1)) world.disk.removeNow(`${WAL_DIR}/${other}`);
}
