// Damaged bolt files: whatever a file holds, opening it says so in one line or works; what was
// opened is read in order within as many steps as the file has elements, and some are changed and
// checked from end to end. Nothing loops, asserts, or reads beyond its buffers.
//
// Inputs are small files with every shape of page, whose fields are wounded, whose pages are
// exchanged (and renumbered, so that they look right), and whose metas say something else under a
// good checksum.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { fromLatin1, latin1 } from '../../../src/base/bytes.js';
import { createPrng, type Prng } from '../../../src/host/prng.js';
import { batchOf } from '../../doubles/sorted-batch.js';
import { checkFile } from '../../../src/storage/bolt/check.js';
import { type Database, Opening } from '../../../src/storage/bolt/database.js';
import {
  DamagedFile,
  decodeMeta,
  encodeMetaPage,
  newFileImage,
  viewOf,
  writeU64,
} from '../../../src/storage/bolt/page.js';
import { Cursor } from '../../../src/storage/bolt/tree.js';
import { RecordingFile } from '../../doubles/recording-file.js';
import { fuzz, pick } from '../../harness/inputs/inputs.js';
import { SEED } from '../../harness/run-settings.js';

const PAGE_BYTES = 1024;
const ELEMENT_BYTES = 16;
const BUCKETS = ['flat', 'key'];
const FILES = 8;
const CHANGED_ONE_IN = 16;

function open(file: RecordingFile): Database {
  const opening = new Opening(
    {
      file,
      timers: { endOfTurn: () => undefined },
      clock: { monotonicUs: () => 0 },
      cacheBytes: 32 * PAGE_BYTES,
      unsafeNoSync: true,
      flatBuckets: new Set(BUCKETS),
    },
    new Map([['key', () => undefined]]),
  );
  while (!opening.advance(() => true)) continue;
  return opening.finish();
}

function commit(database: Database, file: RecordingFile, bucket: string, keys: number[]): void {
  const sorted = [...new Set(keys)].sort((a, b) => a - b);
  const pairs = sorted.map((key) => ({
    key: fromLatin1(String(key).padStart(5, '0')),
    value: key % 5 === 0 ? undefined : new Uint8Array(key % 200),
  }));
  database.commit([batchOf(fromLatin1(bucket), pairs, 0.5)], (error) => {
    assert.equal(error, undefined);
  });
  file.pump();
}

/** Branches, an inline bucket, pages with overflow, pages that are free again. */
function goodFile(seed: number): Uint8Array {
  const random = createPrng(seed);
  const file = RecordingFile.of(newFileImage(PAGE_BYTES));
  const database = open(file);
  for (let i = 0; i < 3; i++) {
    const keys = Array.from({ length: 8 + random.below(30) }, () => random.below(4000));
    commit(database, file, 'key', keys);
    commit(database, file, 'flat', [i]);
  }
  const place = (1 + random.below(9)) * 1000;
  database.commit(
    [batchOf(fromLatin1('big'), [{ key: fromLatin1('b'), value: new Uint8Array(place) }], 0.5)],
    () => undefined,
  );
  file.pump();
  return file.contents();
}

function damage(random: Prng, good: Uint8Array): Uint8Array {
  const bytes = good.slice();
  const view = viewOf(bytes);
  const pages = bytes.length / PAGE_BYTES;
  for (let count = 1 + random.below(2); count > 0; count--) {
    const page = random.below(pages) * PAGE_BYTES;
    const kind = random.below(8);
    if (kind < 2) {
      const at = page + random.below(PAGE_BYTES);
      bytes[at] = (bytes[at] as number) ^ (1 << random.below(8));
    } else if (kind < 4) {
      // A field of the header or of one of the first elements.
      const at = page + 4 * random.below((4 * ELEMENT_BYTES) / 4);
      view.setUint32(at, pick([0, 1, pages, PAGE_BYTES, 0xffff, random.u32()], random), true);
    } else if (kind < 6) {
      const from = random.below(pages) * PAGE_BYTES;
      bytes.copyWithin(page, from, from + PAGE_BYTES);
      if (page >= 2 * PAGE_BYTES) writeU64(view, page, page / PAGE_BYTES);
    } else if (kind === 6) changeMeta(random, bytes);
    else if (random.chance(1, 4)) return bytes.slice(0, random.below(bytes.length));
  }
  return bytes;
}

/** A meta with a good checksum that says something else. */
function changeMeta(random: Prng, bytes: Uint8Array): void {
  const page = random.below(2);
  const meta = decodeMeta(viewOf(bytes), page * PAGE_BYTES);
  if (typeof meta === 'string') return;
  const anyPage = random.below(bytes.length / PAGE_BYTES + 5);
  const changed = pick(
    [
      { ...meta, rootPage: anyPage },
      { ...meta, pagesEnd: anyPage },
      { ...meta, txid: random.below(1000) },
      { ...meta, freelistPage: anyPage },
    ],
    random,
  );
  bytes.set(encodeMetaPage(changed, page), page * PAGE_BYTES);
}

/** Reads all of an opened file, with no more steps than it can have elements. */
function readAll(database: Database, fileBytes: number): void {
  for (const bucket of database.bucketsAtOpen) {
    const place = database.place(bucket);
    assert.ok(place !== undefined, bucket);
    const cursor = new Cursor(database.cache);
    let before = '';
    let steps = 0;
    for (cursor.seek(place, new Uint8Array(), 0); cursor.isValid; cursor.next()) {
      const key = latin1(cursor.bytes, cursor.keyAt, cursor.valueAt);
      assert.ok(before === '' || key > before, 'ascending');
      before = key;
      assert.ok(steps++ * ELEMENT_BYTES < fileBytes, 'more elements than the file has room for');
    }
  }
}

function change(database: Database, file: RecordingFile, random: Prng): void {
  for (let i = 0; i < 3; i++) {
    const keys = Array.from({ length: 20 }, () => random.below(4000));
    commit(database, file, pick(BUCKETS, random), keys);
  }
  readAll(database, file.sizeBytes());
  assert.deepEqual(checkFile(file).findings, []);
}

test(`bolt: damaged pages (SEED=${SEED})`, () => {
  const files = Array.from({ length: FILES }, (_, i) => goodFile(i));
  fuzz('bolt', 'are opened', (random) => {
    const bytes = damage(random, pick(files, random));
    const file = RecordingFile.of(bytes);
    let isOpen = false;
    try {
      const database = open(file);
      isOpen = true;
      readAll(database, bytes.length);
      if (random.chance(1, CHANGED_ONE_IN)) change(database, file, random);
    } catch (error) {
      if (!(error instanceof DamagedFile)) throw error;
      assert.ok(!error.message.includes('\n'));
    }
    assert.ok(file.reads <= 1000 + bytes.length / ELEMENT_BYTES, `${file.reads} reads`);
    return isOpen;
  });
});
