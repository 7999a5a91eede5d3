// The index file: exact after replay, whatever changes while it is written, and no damage goes unseen.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { concatBytes, fromLatin1 } from '../../base/bytes.js';
import type { DiskFile } from '../../host/host.js';
import { createPrng } from '../../host/prng.js';
import { describeKeys } from '../../sim/checkers/checkpoint-checker.js';
import { DamagedIndexFile, IndexDecoder, IndexEncoder } from './index-file.js';
import { KeyIndex } from './key-index.js';
import { TreeCursor } from './key-tree.js';

/** Makes random changes, and remembers them as the database would. */
class History {
  readonly index = new KeyIndex(1);
  readonly records = [];
  private readonly random;
  private readonly keys: string[];
  main: number;

  constructor(seed: number, keyCount: number, main: number) {
    const random = createPrng(seed);
    this.random = random;
    this.main = main;
    // The hash reads only the ends of a long key, so these overflow one chain.
    const colliding = Array.from(
      { length: seed === 0 ? 80 : 0 },
      (_, i) => `${'c'.repeat(200)}${i + 10}${'c'.repeat(200)}`,
    );
    const short = () => `/k${'\0\xff/'[random.below(3)]}${random.below(keyCount)}`;
    this.keys = [
      'hot',
      ...colliding,
      'x'.repeat(keyCount * 30),
      ...Array.from({ length: keyCount }, short),
    ];
  }

  change(count: number): void {
    const { index } = this;
    const [random, keys] = [this.random, this.keys];
    for (let i = 0; i < count; i++) {
      const main = ++this.main;
      for (let sub = 0; sub < 3; sub++) {
        const key = random.below(8) === 0 ? 'hot' : keys[random.below(keys.length)];
        let id = index.find(key);
        const isTombstone = id !== 0 && index.isLive(id) && random.below(4) === 0;
        if (isTombstone) index.tombstone(id, main, sub);
        else id = index.put(id, main, sub);
        const lease = isTombstone ? 0n : [0n, 7n, -(2n ** 63n)][random.below(3)];
        index.leased.set(id, lease);
        index.setStoredBytes(id, i + 1);
        const change = { main, sub, isTombstone, created: main, version: 1 };
        this.records.push({ key, change, lease, sizeBytes: i + 1 });
      }
    }
  }

  compact(revision: number): void {
    const { index } = this;
    for (let id = 1; id < index.recordsEnd(); id++) {
      if (index.isKey(id)) index.compactKey(id, revision);
    }
  }
}

function encode(history: History, compactRevision: number, between = () => {}): Uint8Array {
  const position = { revision: history.main, compactRevision };
  const encoder = new IndexEncoder(history.index, 'id', position);
  const blocks = [];
  for (let block = encoder.nextBlock(); block !== undefined; block = encoder.nextBlock()) {
    blocks.push(block.slice());
    between();
  }
  return concatBytes(blocks);
}

function decode(bytes: Uint8Array, id = 'id') {
  const file = {
    sizeBytes: () => bytes.length,
    readAt: (target, at) => {
      const part = bytes.subarray(at, at + target.length);
      target.set(part);
      return part.length;
    },
  } as DiskFile;
  const index = new KeyIndex(2);
  index.beginRestore();
  const decoder = new IndexDecoder(index, id, file);
  while (!decoder.advance(() => true));
  return { index, ...decoder.position };
}

for (const [seed, first] of [1, 2 ** 31 - 9000, 2 ** 53 - 100_000].entries()) {
  test(`an index that changes while it is written is exact after replay, from revision ${first}`, () => {
    const history = new History(seed, 4000, first);
    history.index.raise(first);
    history.change(8000);
    history.compact(first + 2000);
    const bytes = encode(history, first + 2000, () => history.change(300));
    assert.ok(bytes.length > 3 * 65_536);
    const { index, revision, compactRevision } = decode(bytes);
    assert.deepEqual([revision, compactRevision], [first + 8000, first + 2000]);
    for (const { key, change, lease, sizeBytes } of history.records) {
      if (change.main <= revision) continue;
      const id = index.restore(fromLatin1(key), 0, key.length, change);
      index.setStoredBytes(id, sizeBytes);
      index.leased.set(id, lease);
    }
    index.finishRestore(() => false);
    const cursor = new TreeCursor();
    const keys = [];
    for (let has = index.seek(cursor, ''); has; has = index.tree.step(cursor)) {
      keys.push(index.key(index.tree.current(cursor)));
    }
    assert.deepEqual(keys, [...new Set(keys)].sort());
    assert.equal(keys.length, history.index.keysCount());
    const oldest = compactRevision;
    assert.deepEqual(describeKeys(index, oldest), describeKeys(history.index, oldest));
    assert.equal(index.tree.liveCount(), history.index.liveCount);
    assert.equal(index.raisedAt(revision), first);
  });
}

test('any changed byte, any truncation and another ID are detected', () => {
  const history = new History(1, 5, 1);
  history.change(10);
  const bytes = encode(history, 0);
  assert.equal(decode(bytes).index.keysCount(), history.index.keysCount());
  assert.throws(() => decode(bytes, 'other'), DamagedIndexFile);
  for (let at = 0; at < bytes.length; at++) {
    assert.throws(() => decode(bytes.subarray(0, at)), DamagedIndexFile);
    assert.throws(() => decode(bytes.with(at, bytes[at] ^ (1 << (at % 8)))), DamagedIndexFile);
  }
});
