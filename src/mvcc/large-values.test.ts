// Lists of large values, which are cached and shared with the response instead of copied.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { boltBackends } from '../../test/doubles/bolt-backends.js';
import { put, txn } from '../../test/doubles/mvcc-requests.js';
import { MvccWorld } from '../../test/doubles/mvcc-world.js';
import { WatchClient } from '../../test/doubles/watch-client.js';
import { SEED } from '../../test/harness/run-settings.js';
import { concatBytes, fromLatin1, latin1 } from '../base/bytes.js';
import { createPrng } from '../host/prng.js';
import { decodeRangeResponse } from '../wire/gen/etcdserverpb.js';
import { encodeRangeResponse } from './response.js';
import { crc32c } from '../base/crc32c.js';
import { encodeRevision } from '../storage/revision-key.js';
import { RecordHash } from './hash.js';
import { KeyValueFields } from './key-value.js';
import { WatchFeed } from './watch/watch.js';
import { WatchVariant } from './watch/watchers.js';

test('an unsent response keeps its bytes while the pages are freed and reused', () => {
  const random = createPrng(1);
  const world = new MvccWorld(boltBackends());
  const model = new Map();
  const unsent = [];
  for (let round = 0; round < 12; round++) {
    for (let i = 0; i < 25; i++) {
      const [key, size] = [`k${10 + random.below(40)}`, [10, 1500, 5000, 30_000][random.below(4)]];
      model.set(key, ''.padEnd(size, `${round}.${i} `));
      world.put(key, model.get(key));
    }
    world.wait((done) => world.store.compact(world.store.currentRevision, () => done(true)));
    world.commit();
    const chunks = encodeRangeResponse(world.range('k', 'l'), new Uint8Array(0));
    unsent.push({ chunks, expected: [...model].sort() });
  }
  for (const { chunks, expected } of unsent) {
    const { kvs } = decodeRangeResponse(concatBytes(chunks));
    assert.deepEqual(
      kvs.map(({ key, value }) => [key, latin1(value)]),
      expected,
    );
  }
});

test('a walk through small and large changes reads their previous values', () => {
  const random = createPrng(SEED);
  const world = new MvccWorld(boltBackends());
  const feed = new WatchFeed({ timers: world.time, jobs: world.jobs }, world.store);
  const client = new WatchClient(feed);
  const model = new Map();
  const expected = [];
  for (let revision = 2; revision < 600; revision++) {
    const isLarge = revision % 20 === 0;
    const key = isLarge ? `large${random.below(5)}` : `k${random.below(20)}`;
    const value = ''.padEnd(isLarge ? 5000 : 100, `${revision}.`);
    const previous = model.has(key) ? ` (was ${model.get(key)})` : '';
    expected.push(`${revision} put ${key}=${value}${previous}`);
    model.set(key, value);
    world.put(key, value);
  }
  world.commit();
  const watcher = client.watch('k', { rangeEnd: 'm', start: 1, variant: WatchVariant.prevKv });
  world.time.settle();
  assert.deepEqual(client.of(watcher).events, expected);
});

test('a repeated list neither reads nor copies the values again', () => {
  const world = new MvccWorld(boltBackends());
  for (let i = 0; i < 700; i++) world.put(`k${i}`, 'v'.repeat(5000));
  world.commit();
  const records = () => world.range('k', 'l').kvs.filter((chunk) => chunk.length > 5000);
  const buffers = new Set(records().map(({ buffer }) => buffer));
  assert.equal(records().filter(({ buffer }) => buffers.has(buffer)).length, 700);
});

test('cached values belong to their revisions, through transactions, compactions and evictions', () => {
  const random = createPrng(SEED);
  const world = new MvccWorld(boltBackends());
  const model = new Map();
  let previous = { revision: 1, texts: [] };
  const request = (key, label) => {
    model.set(key, ''.padEnd([900, 4200, 9000, 60_000][random.below(4)], `${label} `));
    return put(key, model.get(key));
  };
  for (let round = 0; round < 8; round++) {
    for (let i = 0; i < 150; i++) {
      const keys = new Set(Array.from({ length: 1 + random.below(3) }, () => random.below(600)));
      const puts = [...keys].map((key) => request(`k${key}`, `${round}.${i}.${key}`));
      world.txn(txn(puts));
    }
    world.commit();
    const revision = world.store.currentRevision;
    const texts = [...model.keys()].sort().map((key) => `${key}=${model.get(key)}`);
    const current = { revision, texts };
    for (const list of [current, previous, current, current]) {
      const listed = world.texts('k', 'l', { revision: list.revision });
      assert.ok(listed.join() === list.texts.join(), `round ${round}, revision ${list.revision}`);
    }
    world.wait((done) => world.store.compact(revision, () => done(true)));
    previous = current;
  }
});

test('a one-pass scan reads the current pages without caching them', () => {
  const random = createPrng(2);
  const world = new MvccWorld(boltBackends());
  const scan = (visit, isOnePass) =>
    world.backend.scanRevisions(
      { main: 0, sub: 0 },
      undefined,
      (...record) => visit(...record) !== false,
      isOnePass,
    );
  for (let round = 0; round < 60; round++) {
    const sizes = round < 40 ? [5000, 9000] : [10, 5000, 30_000, 70_000, 140_000];
    for (let i = 0; i < 3; i++)
      world.put(
        `k${random.below(1 + (round >> 2))}`,
        ''.padEnd(sizes[random.below(sizes.length)], `${round}.${i} `),
      );
    world.wait((done) => world.store.compact(world.store.currentRevision, () => done(true)));
    const [hash, misses] = [new RecordHash(0), world.backend.pageMisses()];
    scan((...record) => hash.add(...record, true), true);
    if (round < 40) assert.equal(world.backend.pageMisses(), misses);
    const parts = [fromLatin1('key')];
    scan((main, _sub, _isTombstone, value) => parts.push(encodeRevision(main), value), false);
    assert.equal(hash.digest(), crc32c(0, concatBytes(parts)), `round ${round}`);
  }
});

test('two values of 8 KiB take five pages, as in bbolt', () => {
  const world = new MvccWorld(boltBackends());
  for (let i = 0; i < 400; i++) world.put(`k${i}`, 'v'.repeat(8192));
  world.commit();
  assert.equal(Math.round(world.backend.sizeInUseBytes() / 4096 / 200), 5);
});

test('an unknown length-delimited field of a record is skipped with its length', () => {
  const fields = new KeyValueFields();
  fields.parse(Uint8Array.of(0x3a, 2, 9, 9, 0x20, 7));
  assert.equal(fields.version, 7);
});
