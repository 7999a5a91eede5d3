// The engine against a naive twin: random batches on several buckets, checked after each commit
// with the independent `checkFile`, read back through cursors, reopened, and crashed between any
// two disk operations. SEED chooses the inputs.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { fromLatin1, latin1 } from '../../base/bytes.js';
import { createPrng, type Prng } from '../../host/prng.js';
import type { SortedBatch } from './batch.js';
import { batchOf } from '../../../test/doubles/sorted-batch.js';
import { checkFile } from './check.js';
import { Database, type DatabaseOptions, Opening } from './database.js';
import { readMeta } from './meta.js';
import { encodeMetaPage, newFileImage } from './page.js';
import { RecordingFile } from '../../../test/doubles/recording-file.js';
import { Cursor } from './tree.js';
import { SEED } from '../../../test/harness/run-settings.js';

type Twin = Map<string, Map<string, Uint8Array>>;

/** Turns end when the test says so. */
class Turns {
  private ends: (() => void)[] = [];
  endOfTurn(run: () => void): void {
    this.ends.push(run);
  }
  end(): void {
    const ends = this.ends;
    this.ends = [];
    for (const run of ends) run();
  }
}

function optionsFor(file: RecordingFile, turns: Turns, cacheBytes = 64 * 4096): DatabaseOptions {
  const clock = { monotonicUs: () => 0 };
  return { file, timers: turns, clock, cacheBytes, unsafeNoSync: false };
}

function open(options: DatabaseOptions): Database {
  const opening = new Opening(options, new Map());
  while (!opening.advance(() => true)) continue;
  return opening.finish();
}

function newFile(pageSizeBytes = 4096): RecordingFile {
  return RecordingFile.of(newFileImage(pageSizeBytes));
}

function commit(database: Database, file: RecordingFile, batches: SortedBatch[]): void {
  let isDone = false;
  database.commit(batches, (error) => {
    assert.equal(error, undefined);
    isDone = true;
  });
  file.pump();
  assert.ok(isDone);
}

function contents(database: Database, bucket: string): Map<string, string> {
  const found = new Map<string, string>();
  const place = database.place(bucket);
  if (place === undefined) return found;
  const cursor = new Cursor(database.cache);
  for (cursor.seek(place, new Uint8Array(), 0); cursor.isValid; cursor.next()) {
    const { bytes, keyAt, valueAt, valueBytes } = cursor;
    found.set(latin1(bytes, keyAt, valueAt), latin1(bytes, valueAt, valueAt + valueBytes));
  }
  return found;
}

function assertSame(database: Database, twin: Twin): void {
  for (const [bucket, pairs] of twin) {
    const expected = [...pairs].sort((a, b) => (a[0] < b[0] ? -1 : 1));
    const found = [...contents(database, bucket)];
    assert.equal(found.length, expected.length, bucket);
    for (const [i, [key, value]] of expected.entries()) {
      assert.equal(found[i]?.[0], key);
      assert.equal(found[i]?.[1], latin1(value));
    }
  }
}

function assertSound(database: Database, file: RecordingFile): void {
  const isFree = (page: number): boolean => database.freelist.isFree(page);
  const isPending = (page: number): boolean =>
    !isFree(page) && database.freelist.pendingPages() > 0;
  const { findings, reachedPages, freePages } = checkFile(file, { isFree, isPending });
  assert.deepEqual(findings, []);
  assert.equal(freePages, database.freelist.freePages());
  if (readMeta(file, 4096).freelistPage !== undefined) return;
  const pages = reachedPages + freePages + database.freelist.pendingPages();
  assert.equal(pages, database.root().pagesEnd);
}

const BUCKET_NAMES = ['alpha', 'key', 'tiny', 'zeta'];

/** How keys and values of one test look. */
interface Shape {
  readonly keySpace: number;
  readonly keyBytesMax: number;
  readonly valueBytesMax: number;
  readonly opsMax: number;
  readonly deletesOf10: number;
}

function randomKey(random: Prng, shape: Shape): string {
  const stem = random.below(shape.keySpace).toString(36).padStart(6, '0');
  const hash = (Number.parseInt(stem, 36) * 7919) % 997;
  return stem + 'k'.repeat(hash % shape.keyBytesMax);
}

function randomBatch(random: Prng, shape: Shape, bucket: string, twin: Twin): SortedBatch {
  const pairs = new Map<string, Uint8Array | undefined>();
  const known = twin.get(bucket) ?? new Map<string, Uint8Array>();
  twin.set(bucket, known);
  const count = random.below(shape.opsMax + 1);
  const isSweep = random.below(8) === 0;
  if (isSweep) for (const key of known.keys()) if (random.below(10) < 9) pairs.set(key, undefined);
  for (let i = 0; i < count; i++) {
    const key = randomKey(random, shape);
    const isDelete = random.below(10) < shape.deletesOf10;
    const value = new Uint8Array(random.below(shape.valueBytesMax + 1)).fill(random.below(256));
    pairs.set(key, isDelete ? undefined : value);
  }
  const sorted = [...pairs].sort((a, b) => (a[0] < b[0] ? -1 : 1));
  for (const [key, value] of sorted) {
    if (value === undefined) known.delete(key);
    else known.set(key, value);
  }
  const flat = sorted.map(([key, value]) => ({ key: fromLatin1(key), value }));
  return batchOf(fromLatin1(bucket), flat, bucket === 'key' ? 0.9 : 0.5);
}

const SHAPES: readonly (Shape & { readonly name: string; readonly rounds: number })[] = [
  {
    name: 'small',
    keySpace: 300,
    keyBytesMax: 9,
    valueBytesMax: 40,
    opsMax: 60,
    deletesOf10: 4,
    rounds: 60,
  },
  {
    name: 'wide',
    keySpace: 20_000,
    keyBytesMax: 30,
    valueBytesMax: 120,
    opsMax: 900,
    deletesOf10: 5,
    rounds: 40,
  },
  {
    name: 'large values',
    keySpace: 60,
    keyBytesMax: 9,
    valueBytesMax: 30_000,
    opsMax: 12,
    deletesOf10: 4,
    rounds: 40,
  },
  {
    name: 'long keys',
    keySpace: 500,
    keyBytesMax: 996,
    valueBytesMax: 64,
    opsMax: 150,
    deletesOf10: 4,
    rounds: 40,
  },
];

for (const pageSizeBytes of [4096, 16384]) {
  for (const shape of SHAPES) {
    test(`random batches agree with a map: ${shape.name}, pages of ${pageSizeBytes}`, () => {
      const random = createPrng(SEED).stream(`${shape.name}${pageSizeBytes}`);
      const file = newFile(pageSizeBytes);
      const turns = new Turns();
      let database = open(optionsFor(file, turns));
      const twin: Twin = new Map();
      for (let round = 0; round < shape.rounds; round++) {
        const batches: SortedBatch[] = [];
        for (const bucket of BUCKET_NAMES) {
          const few = { ...shape, opsMax: bucket === 'tiny' ? 3 : shape.opsMax };
          if (random.below(3) > 0) batches.push(randomBatch(random, few, bucket, twin));
        }
        commit(database, file, batches);
        assertSame(database, twin);
        assertSound(database, file);
        turns.end();
        if (random.below(6) === 0) database = open(optionsFor(file, turns));
      }
      assertSame(open(optionsFor(file, turns)), twin);
    });
  }
}

test('a crash between any two disk operations leaves the old or the new root, whole', () => {
  const random = createPrng(SEED).stream('crash');
  const shape: Shape = { ...(SHAPES[1] as Shape), opsMax: 40 };
  let file = newFile();
  let turns = new Turns();
  let database = open(optionsFor(file, turns));
  let twin: Twin = new Map();
  for (let round = 0; round < 150; round++) {
    const before: Twin = structuredClone(twin);
    const batches = BUCKET_NAMES.map((bucket) => randomBatch(random, shape, bucket, twin));
    let isDurable = false;
    database.commit(batches, () => {
      isDurable = true;
    });
    let steps = random.below(10);
    while (steps > 0 && file.pumpOne()) steps--;
    file = file.crash(() => random.below(2) === 0);
    turns = new Turns();
    const oldTxid = database.root().txid - 1;
    database = open(optionsFor(file, turns));
    const txid = database.root().txid;
    assert.ok(txid === oldTxid + 1 || (txid === oldTxid && !isDurable), `${txid} ${oldTxid}`);
    if (txid === oldTxid) twin = before;
    assertSame(database, twin);
    assertSound(database, file);
  }
});

test('a failed write or sync ends the commit once, with its error', () => {
  for (let failAt = 0; failAt < 6; failAt++) {
    const file = newFile();
    const database = open(optionsFor(file, new Turns()));
    const pairs = [{ key: fromLatin1('a'), value: fromLatin1('1') }];
    const errors: string[] = [];
    let durable = 0;
    database.cache.locate(3);
    file.failAt = failAt;
    database.commit([batchOf(fromLatin1('key'), pairs, 0.5)], (error) => {
      if (error === undefined) durable++;
      else errors.push(error.code);
    });
    file.pump();
    assert.deepEqual([durable, errors], [0, ['EIO']], `failAt ${failAt}`);
  }
});

test('pages that a pin sees are not written while it lasts', () => {
  const random = createPrng(SEED).stream('pin');
  const shape: Shape = { ...(SHAPES[0] as Shape), opsMax: 100 };
  const file = newFile();
  const turns = new Turns();
  const database = open(optionsFor(file, turns));
  const twin: Twin = new Map();
  const change = (): void => {
    commit(database, file, [randomBatch(random, shape, 'key', twin)]);
    turns.end();
  };
  for (let i = 0; i < 20; i++) change();
  const { txid, pagesEnd, page } = database.root();
  const expected: Twin = structuredClone(twin);
  database.freelist.pin(txid);
  for (let i = 0; i < 200; i++) {
    change();
    assertSound(database, file);
  }
  const sizeAfter = database.root().pagesEnd;
  const image = file.contents().slice(0, pagesEnd * 4096);
  const meta = { pageSizeBytes: 4096, rootPage: page, freelistPage: undefined, pagesEnd, txid };
  image.set(encodeMetaPage(meta), (txid % 2) * 4096);
  image.set(encodeMetaPage({ ...meta, txid: txid - 1 }), ((txid + 1) % 2) * 4096);
  const pinned = open(optionsFor(RecordingFile.of(image), new Turns()));
  assertSame(pinned, expected);
  assert.ok(sizeAfter < pagesEnd * 4, `a pin holds only what it sees: ${pagesEnd} → ${sizeAfter}`);
  const held = database.freelist.pendingPages();
  database.freelist.unpin(txid);
  assert.ok(database.freelist.pendingPages() < held);
  for (let i = 0; i < 5; i++) change();
  assertSame(database, twin);
  assertSound(database, file);
});
