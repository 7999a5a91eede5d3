// Our engine and Go's bbolt on the same files, both ways: what we write Go checks, reads and
// changes; what Go writes (freelist stored or not, other page sizes, an overflowing freelist) we
// check, read and change. SEED chooses the random part.

import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { fromLatin1, latin1 } from '../../../../src/base/bytes.js';
import { crc32c } from '../../../../src/base/crc32c.js';
import { createPrng, type Prng } from '../../../../src/host/prng.js';
import type { SortedBatch } from '../../../../src/storage/bolt/batch.js';
import { batchOf } from '../../../doubles/sorted-batch.js';
import { checkFile } from '../../../../src/storage/bolt/check.js';
import { type Database, Opening } from '../../../../src/storage/bolt/database.js';
import { readMeta } from '../../../../src/storage/bolt/meta.js';
import { newFileImage } from '../../../../src/storage/bolt/page.js';
import { RecordingFile } from '../../../doubles/recording-file.js';
import { Cursor } from '../../../../src/storage/bolt/tree.js';
import { findInteropProgram, skipWithout } from '../../../harness/oracles.js';
import { outputOf } from '../../../harness/program-output.js';
import { SEED } from '../../../harness/run-settings.js';

const BUCKETS = ['alpha', 'key', 'tiny', 'zeta'];

const program = findInteropProgram('boltcheck');
const skip = skipWithout(program);

function go(...args: string[]): string {
  return outputOf(program as string, args, { timeout: 120_000 });
}

function inFolder(run: (path: string) => void): void {
  const folder = mkdtempSync(join(tmpdir(), 'bolt-interop-'));
  try {
    run(join(folder, 'db'));
  } finally {
    rmSync(folder, { recursive: true });
  }
}

const TURNS = { endOfTurn: (run: () => void): void => queueMicrotask(run) };

function open(file: RecordingFile): Database {
  const clock = { monotonicUs: () => 0 };
  const options = { file, timers: TURNS, clock, cacheBytes: 256 * 4096, unsafeNoSync: false };
  const opening = new Opening(options, new Map());
  while (!opening.advance(() => false)) continue;
  return opening.finish();
}

function commit(database: Database, file: RecordingFile, batches: SortedBatch[]): void {
  let isDone = false;
  database.commit(batches, (error) => {
    isDone = error === undefined;
  });
  file.pump();
  assert.ok(isDone);
}

/** The same lines as `boltcheck sum`. */
function sums(database: Database): string {
  let text = '';
  const topLevel = { root: database.root().page, inlineBase: -1 };
  const top = new Cursor(database.cache);
  for (top.seek(topLevel, new Uint8Array(), 0); top.isValid; top.next()) {
    const name = latin1(top.bytes, top.keyAt, top.valueAt);
    const place = database.place(name);
    assert.ok(place !== undefined);
    let count = 0;
    let crc = 0;
    const cursor = new Cursor(database.cache);
    for (cursor.seek(place, new Uint8Array(), 0); cursor.isValid; cursor.next()) {
      count++;
      const size = Buffer.alloc(8);
      const valueBytes = cursor.isBucket ? 0 : cursor.valueBytes;
      size.writeUInt32BE(cursor.keyBytes, 0);
      size.writeUInt32BE(valueBytes, 4);
      crc = crc32c(crc, size);
      crc = crc32c(crc, cursor.bytes.subarray(cursor.keyAt, cursor.valueAt));
      const value = cursor.bytes.subarray(cursor.valueAt, cursor.valueAt + valueBytes);
      crc = crc32c(crc, value);
    }
    text += `${name} ${count} ${crc.toString(16).padStart(8, '0')}\n`;
  }
  return text;
}

function randomBatch(random: Prng, bucket: string): SortedBatch {
  const pairs = new Map<string, Uint8Array | undefined>();
  const count = bucket === 'tiny' ? random.below(3) : random.below(200);
  for (let i = 0; i < count; i++) {
    const key = String(random.below(4000)).padStart(6, '0');
    const large = random.below(50) === 0;
    const value = new Uint8Array(random.below(large ? 20_000 : 300)).fill(random.below(256));
    pairs.set(key, random.below(5) < 2 ? undefined : value);
  }
  const sorted = [...pairs].sort((a, b) => (a[0] < b[0] ? -1 : 1));
  const flat = sorted.map(([key, value]) => ({ key: fromLatin1(key), value }));
  return batchOf(fromLatin1(bucket), flat, bucket === 'key' ? 0.9 : 0.5);
}

function churn(database: Database, file: RecordingFile, random: Prng, rounds: number): void {
  for (let i = 0; i < rounds; i++) {
    commit(
      database,
      file,
      BUCKETS.map((bucket) => randomBatch(random, bucket)),
    );
  }
}

/** Go checks a file of ours and finds what we find in it. */
function assertGoAgrees(path: string, file: RecordingFile, database: Database): void {
  writeFileSync(path, file.contents());
  assert.equal(go('check', path), 'OK\n');
  assert.equal(go('sum', path), sums(database));
}

test('what we write passes bbolt’s check and reads the same, every round', { skip }, () => {
  inFolder((path) => {
    const random = createPrng(SEED).stream('ours');
    const file = RecordingFile.of(newFileImage(4096));
    const database = open(file);
    for (let round = 0; round < 12; round++) {
      churn(database, file, random, 5);
      assertGoAgrees(path, file, database);
    }
  });
});

for (const mode of ['etcd', 'plain']) {
  test(`both engines take turns on one file (Go as ${mode})`, { skip }, () => {
    inFolder((path) => {
      const random = createPrng(SEED).stream(mode);
      writeFileSync(path, newFileImage(4096));
      for (let round = 0; round < 8; round++) {
        go('churn', path, String(SEED + round), '10', mode);
        const file = RecordingFile.of(readFileSync(path));
        assert.deepEqual(checkFile(file).findings, []);
        const isStored = readMeta(file, 4096).freelistPage !== undefined;
        assert.equal(isStored, mode === 'plain');
        const database = open(file);
        assert.equal(sums(database), go('sum', path));
        churn(database, file, random, 10);
        assertGoAgrees(path, file, database);
      }
    });
  });
}

for (const pageSizeBytes of [4096, 16384, 65536]) {
  for (const mode of ['etcd', 'plain']) {
    test(`Go’s file with pages of ${pageSizeBytes}, ${mode}: read, changed, checked`, {
      skip,
    }, () => {
      inFolder((path) => {
        go('create', path, String(pageSizeBytes), mode);
        const file = RecordingFile.of(readFileSync(path));
        assert.deepEqual(checkFile(file).findings, []);
        const database = open(file);
        assert.equal(database.pageSizeBytes, pageSizeBytes);
        assert.equal(sums(database), go('sum', path));
        churn(database, file, createPrng(SEED).stream(mode), 5);
        assertGoAgrees(path, file, database);
      });
    });
  }
}

test('a stored freelist of more than 65534 pages is read, and its pages are used', { skip }, () => {
  inFolder((path) => {
    go('manyfree', path, '70000');
    const file = RecordingFile.of(readFileSync(path));
    const check = checkFile(file);
    assert.deepEqual(check.findings, []);
    assert.ok(check.freePages >= 70_000);
    const database = open(file);
    assert.ok(database.freelist.freePages() >= 70_000);
    const pagesEnd = database.root().pagesEnd;
    const pairs = [];
    for (let i = 0; i < 100; i++) {
      pairs.push({ key: fromLatin1(`${1000 + i}`), value: new Uint8Array(1_500_000).fill(i) });
    }
    commit(database, file, [batchOf(fromLatin1('keep'), pairs, 0.5)]);
    assert.equal(database.root().pagesEnd, pagesEnd);
    assertGoAgrees(path, file, database);
  });
});

/** Changes one stored file so that `bbolt check` has something to say. */
const DAMAGES: readonly (readonly [string, (bytes: Uint8Array, place: Places) => void])[] = [
  ['nothing', () => undefined],
  [
    'a free page named twice',
    (bytes, { view, freeAt }) => {
      bytes.copyWithin(freeAt + 8, freeAt, freeAt + 8);
      view.setUint32(freeAt, view.getUint32(freeAt, true), true);
    },
  ],
  [
    'a page in use named free',
    (_bytes, { view, freeAt, leafPage }) => {
      view.setUint32(freeAt, leafPage, true);
    },
  ],
  [
    'two keys in the wrong order',
    (bytes, { keyAt }) => {
      bytes[keyAt(1)] = 0x7a;
    },
  ],
  ['equal keys', (bytes, { keyAt }) => bytes.copyWithin(keyAt(1), keyAt(0), keyAt(0) + 8)],
  [
    'a first key below its branch',
    (bytes, { keyAt }) => {
      bytes[keyAt(0)] = 0x20;
    },
  ],
  [
    'a child named twice',
    (_bytes, { view, branchAt }) => {
      view.setUint32(branchAt + 16 + 16 + 8, view.getUint32(branchAt + 16 + 8, true), true);
    },
  ],
];

interface Places {
  readonly view: DataView;
  /** First id of the stored freelist. */
  readonly freeAt: number;
  readonly branchAt: number;
  /** A leaf in the middle of bucket `key`. */
  readonly leafPage: number;
  keyAt(index: number): number;
}

function placesIn(bytes: Uint8Array): Places {
  const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength);
  const file = RecordingFile.of(bytes);
  const meta = readMeta(file, 4096);
  const rootAt = (open(file).place('key')?.root ?? 0) * 4096;
  const branchAt = view.getUint32(rootAt + 16 + 8, true) * 4096;
  const leafPage = view.getUint32(branchAt + 16 + 16 * 5 + 8, true);
  const leafAt = leafPage * 4096;
  const keyAt = (index: number): number => {
    const elementAt = leafAt + 16 + index * 16;
    return elementAt + view.getUint32(elementAt + 4, true);
  };
  const freeAt = (meta.freelistPage ?? 0) * 4096 + 16;
  return { view, freeAt, branchAt, leafPage, keyAt };
}

test('our check says what bbolt’s check says', { skip }, () => {
  inFolder((path) => {
    go('create', path, '4096', 'plain');
    const good = new Uint8Array(readFileSync(path));
    for (const [name, damage] of DAMAGES) {
      const bytes = good.slice();
      damage(bytes, placesIn(bytes));
      writeFileSync(path, bytes);
      const result = spawnSync(program as string, ['check', path], { encoding: 'utf8' });
      const theirs = result.stdout.trim().split('\n').sort();
      const { findings } = checkFile(RecordingFile.of(bytes));
      const ours = findings.length === 0 ? ['OK'] : [...findings].sort();
      assert.deepEqual(ours, theirs, name);
      assert.equal(ours[0] === 'OK', name === 'nothing', name);
    }
  });
});
