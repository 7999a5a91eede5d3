// The shape of what is written, where the content alone would not show a mistake: inline buckets,
// trees that shrink, page tails, sequences, memory that views point into, and the first commit
// after a crash of the process alone.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { fromLatin1, latin1 } from '../../base/bytes.js';
import { createPrng } from '../../host/prng.js';
import { batchOf } from '../../../test/doubles/sorted-batch.js';
import { checkFile } from './check.js';
import { type Database, Opening } from './database.js';
import { newFileImage, pageCount, viewOf } from './page.js';
import { RecordingFile } from '../../../test/doubles/recording-file.js';
import { Cursor } from './tree.js';

const NAME = fromLatin1('b');

/** Turns end when a test's `put` is over. */
let turnEnds: (() => void)[] = [];

function endTurn(): void {
  const ends = turnEnds;
  turnEnds = [];
  for (const end of ends) end();
}

function open(file: RecordingFile): Database {
  const opening = new Opening(
    {
      file,
      timers: { endOfTurn: (run) => turnEnds.push(run) },
      clock: { monotonicUs: () => 0 },
      cacheBytes: 64 * 4096,
      unsafeNoSync: false,
    },
    new Map(),
  );
  while (!opening.advance(() => false)) continue;
  return opening.finish();
}

function put(
  database: Database,
  file: RecordingFile,
  pairs: [string, Uint8Array | undefined][],
): void {
  start(database, pairs);
  file.pump();
  endTurn();
}

function start(database: Database, pairs: [string, Uint8Array | undefined][]): void {
  const flat = pairs.map(([key, value]) => ({ key: fromLatin1(key), value }));
  database.commit([batchOf(NAME, flat, 0.5)], (error) => assert.equal(error, undefined));
}

function numbered(
  from: number,
  end: number,
  value: Uint8Array | undefined,
): [string, typeof value][] {
  const pairs: [string, typeof value][] = [];
  for (let i = from; i < end; i++) pairs.push([String(i).padStart(6, '0'), value]);
  return pairs;
}

function depth(database: Database): number {
  const place = database.place('b');
  assert.ok(place !== undefined);
  return place.inlineBase >= 0 ? 0 : new Cursor(database.cache).depthOf(place);
}

function assertAccounted(database: Database, file: RecordingFile): void {
  const isFree = (page: number): boolean => database.freelist.isFree(page);
  assert.deepEqual(checkFile(file, { isFree }).findings, []);
}

test('a bucket is inline up to a quarter of a page, and again when it shrinks', () => {
  const file = RecordingFile.of(newFileImage(4096));
  const database = open(file);
  const rest = 1024 - 16 - 16 - 1;
  put(database, file, [['k', new Uint8Array(rest)]]);
  assert.equal(depth(database), 0);
  put(database, file, [['k', new Uint8Array(rest + 1)]]);
  assert.equal(depth(database), 1);
  put(database, file, [['k', new Uint8Array(rest)]]);
  assert.equal(depth(database), 0);
  put(database, file, [['k', undefined]]);
  assert.equal(depth(database), 0);
  assert.deepEqual(checkFile(file).findings, []);
});

test('a tree that loses its keys loses its pages and levels', () => {
  const file = RecordingFile.of(newFileImage(4096));
  const database = open(file);
  put(database, file, numbered(0, 30_000, new Uint8Array(60)));
  assert.equal(depth(database), 3);
  const before = checkFile(file).reachedPages;
  const most = numbered(0, 30_000, undefined).filter((_pair, i) => i % 20 !== 0);
  put(database, file, most);
  const thinned = checkFile(file).reachedPages;
  assert.ok(thinned < before / 8, `merged: ${before} → ${thinned}`);
  put(database, file, numbered(100, 30_000, undefined));
  assert.equal(depth(database), 1, 'a root of one child collapses, however deep');
  put(database, file, numbered(80, 81, undefined));
  assert.equal(depth(database), 0);
  put(database, file, numbered(0, 30_000, new Uint8Array(60)));
  put(database, file, numbered(20, 30_000, undefined));
  assert.equal(depth(database), 1);
  assertAccounted(database, file);
});

test('ascending puts fill pages to nine tenths', () => {
  const file = RecordingFile.of(newFileImage(4096));
  const database = open(file);
  for (let i = 0; i < 40; i++) {
    const flat = numbered(i * 100, i * 100 + 100, new Uint8Array(78)).map(([key, value]) => ({
      key: fromLatin1(key),
      value,
    }));
    database.commit([batchOf(NAME, flat, 0.9)], () => undefined);
    file.pump();
  }
  const pages = checkFile(file).reachedPages;
  const full = (4000 * 100) / (4096 - 16);
  assert.ok(pages < full / 0.85, `${pages} pages for ${full} full ones`);
});

test('a value of 1 MB does not drag its neighbours along', () => {
  const file = RecordingFile.of(newFileImage(4096));
  const database = open(file);
  put(database, file, numbered(0, 10, new Uint8Array(1_000_000)));
  const { pagesEnd } = database.root();
  put(database, file, [['000004x', new Uint8Array(10)]]);
  put(database, file, [['000005', new Uint8Array(10)]]);
  assert.ok(database.root().pagesEnd < pagesEnd + 255, 'one large value is copied at most');
});

test('the rest of a page is zero', () => {
  const file = RecordingFile.of(newFileImage(4096));
  const database = open(file);
  put(database, file, numbered(0, 200, new Uint8Array(90).fill(255)));
  for (let i = 0; i < 5; i++) {
    put(database, file, numbered(i, 200 - i, undefined));
    put(database, file, numbered(0, 10 + i, new Uint8Array(100).fill(255)));
  }
  const root = database.place('b')?.root ?? 0;
  const page = file.contents().subarray(root * 4096, root * 4096 + 4096);
  const count = pageCount(viewOf(page), 0);
  const end = 16 + count * (16 + 6 + 100);
  assert.equal(count, 14);
  assert.ok(page.subarray(end).every((byte) => byte === 0));
});

test('a bucket keeps its sequence', () => {
  const file = RecordingFile.of(newFileImage(4096));
  const first = open(file);
  put(first, file, [['k', fromLatin1('v')]]);
  const bytes = file.contents();
  const root = first.root().page * 4096;
  const valueAt = root + 32 + 1;
  assert.equal(latin1(bytes, valueAt - 1, valueAt), 'b');
  bytes[valueAt + 8] = 77;
  const changed = RecordingFile.of(bytes);
  const database = open(changed);
  for (const count of [5, 500]) {
    put(database, changed, numbered(0, count, new Uint8Array(20)));
    const after = changed.contents();
    const header = database.root().page * 4096 + 32 + 1;
    assert.equal(after[header + 8], 77);
  }
});

test('a view into a commit’s pages outlives that commit, within the turn', () => {
  const file = RecordingFile.of(newFileImage(4096));
  const database = open(file);
  put(database, file, numbered(0, 500, new Uint8Array(100).fill(1)));
  start(database, numbered(0, 500, new Uint8Array(100).fill(2)));
  const place = database.place('b');
  assert.ok(place !== undefined);
  const cursor = new Cursor(database.cache);
  assert.ok(cursor.find(place, fromLatin1('000077'), 6));
  const view = cursor.bytes.subarray(cursor.valueAt, cursor.valueAt + 100);
  file.pump();
  start(database, numbered(0, 500, new Uint8Array(100).fill(3)));
  assert.ok(view.every((byte) => byte === 2));
  file.pump();
  assert.ok(view.every((byte) => byte === 2));
});

test('what a dead process left unsynced is synced before its successor overwrites anything', () => {
  const random = createPrng(3);
  for (let round = 0; round < 150; round++) {
    const file = RecordingFile.of(newFileImage(4096));
    const first = open(file);
    put(first, file, numbered(0, 100, fromLatin1('A')));
    const end = file.completed + 100;
    start(first, numbered(0, 100, fromLatin1('B')));
    while (first.isCommitting() && file.unsyncedWrites() < 1 && file.completed < end)
      file.pumpOne();
    for (let i = random.below(6); i > 0; i--) file.pumpOne();
    file.forgetWaiting();
    const second = open(file);
    const secondTxid = second.root().txid;
    start(second, numbered(0, 100, fromLatin1('C')));
    for (let i = random.below(8); i > 0; i--) file.pumpOne();
    const metasLast = random.below(2) === 0;
    const crashed = file.crash((positionBytes) =>
      metasLast ? positionBytes >= 8192 : random.below(2) === 0,
    );
    const database = open(crashed);
    const place = database.place('b');
    assert.ok(place !== undefined, `round ${round}`);
    const cursor = new Cursor(database.cache);
    const seen = new Set<string>();
    for (cursor.seek(place, new Uint8Array(), 0); cursor.isValid; cursor.next()) {
      seen.add(latin1(cursor.bytes, cursor.valueAt, cursor.valueAt + 1));
    }
    const { txid } = database.root();
    const expected = txid === 2 ? 'A' : txid === 3 && secondTxid === 3 ? 'B' : 'C';
    assert.deepEqual([...seen], [expected], `round ${round}, transaction ${txid}`);
  }
});
