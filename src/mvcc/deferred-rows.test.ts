// Lists that read their records in file order, compared with lists that read them in key order.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { boltBackends } from '../../test/doubles/bolt-backends.js';
import { MvccWorld } from '../../test/doubles/mvcc-world.js';
import { SEED } from '../../test/harness/run-settings.js';
import { fromLatin1, latin1 } from '../base/bytes.js';
import { createPrng } from '../host/prng.js';
import {
  newPutRequest,
  newRangeRequest,
  newRequestOp,
  newTxnRequest,
} from '../wire/gen/etcdserverpb.js';
import { decodeKeyValue, encodeKeyValue } from '../wire/gen/mvccpb.js';
import { keyValuesOf } from './response.js';

const COUNT = 1000;

/** Its page cache has 256 KiB. `between` writes after each key. */
function worldOf({ count = COUNT, sizeBytes = 1000, lookUs = 500, between = () => {} } = {}) {
  const world = new MvccWorld(boltBackends(), { lookUs });
  for (let i = 0; i < count; i++) {
    world.put(`k${(i * 7919) % count}`, ''.padEnd(sizeBytes, `${i} `));
    between(world);
  }
  world.commit();
  world.restart();
  return world;
}

/** Counts the backend's calls. `isCached` gets the counts so far. */
function observe({ backend }, isCached = (_counts) => true) {
  const counts = { lookups: 0, scans: 0, scanned: 0, longestScan: 0, fetched: 0, coldReads: 0 };
  const prototype = Object.getPrototypeOf(backend);
  backend.isFileCached = () => isCached(counts);
  backend.getRevision = (main, sub, ...rest) => {
    if (!isCached(counts) && !backend.isResident(main, sub)) counts.coldReads++;
    counts.lookups++;
    return prototype.getRevision.call(backend, main, sub, ...rest);
  };
  backend.scanRevisions = (from, end, visit, isOnePass) => {
    counts.scans++;
    const scannedBefore = counts.scanned;
    const counted = (...record) => {
      if (!isCached(counts)) counts.coldReads++;
      counts.scanned++;
      counts.longestScan = Math.max(counts.longestScan, counts.scanned - scannedBefore);
      return visit(...record);
    };
    prototype.scanRevisions.call(backend, from, end, counted, isOnePass);
  };
  backend.prefetchRevisions = (mains, subs, count, ...rest) => {
    counts.fetched += count;
    prototype.prefetchRevisions.call(backend, mains, subs, count, ...rest);
  };
  return counts;
}

test('a first list scans nearby revisions, and the third reads nothing', () => {
  const expected = worldOf().texts('k', 'l');
  const world = worldOf();
  const counts = observe(world);
  const misses = world.backend.pageMisses();
  assert.deepEqual(world.texts('k', 'l'), expected);
  assert.ok(counts.lookups < 20 && counts.scanned <= COUNT, JSON.stringify(counts));
  assert.ok(counts.scans > 1 && counts.scans < COUNT / 8, 'it runs in slices');
  assert.ok(world.backend.pageMisses() - misses < 20, 'the page cache keeps its pages');
  assert.equal(world.metrics.valueCacheBytes.value, 0);
  for (let i = 0; i < 2; i++) assert.deepEqual(world.texts('k', 'l'), expected);
  const before = { ...counts };
  assert.deepEqual(world.texts('k', 'l'), expected);
  assert.ok(counts.lookups + counts.scanned - before.lookups - before.scanned < 20);
});

/** Lists the keys once, so that the next read admits them, and records the offers to the value cache. */
function offersAfterFirstList(world) {
  const { values, index } = world.store.source;
  const { offerSmall } = values;
  const offered = [];
  world.texts('k', 'l');
  values.offerSmall = (id, ...rest) => {
    offered.push(index.key(id));
    offerSmall.call(values, id, ...rest);
  };
  return offered;
}

test('the value cache gets the records in key order, in slices', () => {
  const world = worldOf();
  const offered = offersAfterFirstList(world);
  // A list asks for the state of the disk at the start of each slice.
  const countsAtSlices = new Set();
  observe(world, () => Boolean(countsAtSlices.add(offered.length)));
  world.texts('k', 'l');
  const slices = countsAtSlices.size;
  assert.ok(slices > COUNT / 64 && slices < COUNT / 8, `${slices}`);
  assert.equal(offered.length, COUNT);
  assert.deepEqual(offered, [...offered].sort());
});

test('a record that is replaced during a list does not enter the value cache', () => {
  const world = worldOf();
  const offered = offersAfterFirstList(world);
  let isReplaced = false;
  observe(world, ({ scanned }) => {
    if (scanned > 0 && !isReplaced) isReplaced = Boolean(world.put('k999'));
    return true;
  });
  world.texts('k', 'l');
  assert.deepEqual([isReplaced, offered.at(-1)], [true, 'k998']);
});

test('overlapping lists add each record to the value cache once', () => {
  const world = worldOf();
  const { valueCacheBytes, valueCacheHits, valueCacheMisses } = world.metrics;
  const single = worldOf();
  single.texts('k', 'l');
  const expected = single.texts('k', 'l');
  world.texts('k', 'l');
  // A list that waits for the disk lets the others run.
  let looks = 0;
  observe(world, () => ++looks % 200 > 0);
  const responses = [];
  for (let i = 0; i < 3; i++)
    world.store.range(newRangeRequest({ key: 'k', rangeEnd: 'l' }), (one) => responses.push(one));
  world.time.runUntil(() => responses.length === 3);
  assert.equal(valueCacheBytes.value, single.metrics.valueCacheBytes.value);
  // Rows before a list's first miss of the page cache are not counted.
  assert.ok(valueCacheHits.value + valueCacheMisses.value > 4 * COUNT - 20);
  for (const response of responses) {
    const texts = keyValuesOf(response).map(({ key, value }) => `${key}=${latin1(value)}`);
    assert.deepEqual(texts, expected);
  }
  assert.deepEqual(world.texts('k', 'l'), expected);
});

test('a list looks up distant revisions, and stops scanning over large records of other keys', () => {
  const distant = worldOf({
    between: (world) => {
      for (let i = 0; i < 3; i++) world.put('other');
    },
  });
  const distantCounts = observe(distant);
  assert.equal(distant.texts('k', 'l').length, COUNT);
  assert.equal(distantCounts.scans, 0);

  const large = 'x'.repeat(100_000);
  const mixed = worldOf({ count: 200, between: (world) => world.put('other', large) });
  const counts = observe(mixed);
  assert.equal(mixed.texts('k', 'l').length, 200);
  assert.ok(counts.scanned > 0 && counts.scanned < 20, JSON.stringify(counts));
});

test('one scan reads the keys of large transactions, and passes over small records of others', () => {
  const world = new MvccWorld(boltBackends());
  const value = new Uint8Array(1000);
  for (let txn = 0; txn < 10; txn++) {
    const success = Array.from({ length: 120 }, (_, i) => {
      const key = i % 6 === 0 ? `other${i}` : `k${((120 * txn + i) * 7919) % 1200}`;
      return newRequestOp({ requestPut: newPutRequest({ key, value }) });
    });
    world.txn(newTxnRequest({ success }));
  }
  world.commit();
  world.restart();
  const counts = observe(world);
  assert.equal(world.texts('k', 'l').length, 1000);
  assert.ok(counts.scans === 1 && counts.lookups < 20, JSON.stringify(counts));
});

test('a scan ends with its slice, among the rows of the list and among other records', () => {
  const others = Array.from({ length: 100 }, (_, i) =>
    newRequestOp({ requestPut: newPutRequest({ key: `o${i}` }) }),
  );
  for (const between of [() => {}, (world) => world.txn(newTxnRequest({ success: others }))]) {
    const world = worldOf({ count: 200, sizeBytes: 2000, between });
    const counts = observe(world);
    assert.equal(world.texts('k', 'l').length, 200);
    assert.ok(counts.scans > 0 && counts.longestScan <= 64, JSON.stringify(counts));
  }
});

test('a scan ends where the revisions become distant', () => {
  let written = 0;
  const between = (world) => {
    if (++written === COUNT / 2) for (let i = 0; i < 500; i++) world.put('other');
  };
  const world = worldOf({ lookUs: 0, between });
  const counts = observe(world);
  assert.equal(world.texts('k', 'l').length, COUNT);
  assert.ok(counts.scans === 2 && counts.scanned <= COUNT, JSON.stringify(counts));
});

test('a short list, and one that the value cache cannot keep, use the page cache', () => {
  const world = worldOf();
  const counts = observe(world);
  assert.equal(world.texts('k', 'l', { limit: 63 }).length, 63);
  world.store.source.values.close();
  assert.equal(world.texts('k', 'l').length, COUNT);
  assert.equal(counts.scans, 0);
});

test('a list reads nothing synchronously once the disk turns out to be cold', () => {
  const expected = worldOf().texts('k', 'l');
  for (const cachedReads of [0, 100]) {
    const world = worldOf({ lookUs: 0 });
    const counts = observe(world, ({ lookups, scanned }) => lookups + scanned < cachedReads);
    assert.deepEqual(world.texts('k', 'l', { limit: 120 }), expected.slice(0, 120));
    assert.ok(counts.fetched >= 20, JSON.stringify(counts));
    if (cachedReads > 0) assert.equal(counts.coldReads, 0);
    else assert.equal(counts.scans, 0);
  }
});

const withOtherKey = (record) => Uint8Array.from(record).fill(0x7a, 2, 3);
const withOtherSize = (record) => Uint8Array.of(...record, 0x30, 0);
const withOtherRevision = (record) => {
  const kv = decodeKeyValue(record);
  return encodeKeyValue({ ...kv, modRevision: kv.modRevision ^ 1 });
};

for (const [title, damage, prepare] of [
  ['of another key', withOtherKey],
  ['of another size', withOtherSize],
  ['of another size, after its key has changed', withOtherSize, (world, key) => world.put(key)],
  [
    'of another revision, while the index is unverified',
    withOtherRevision,
    (world) => {
      world.store.source.isUnverified = true;
    },
  ],
]) {
  test(`a record ${title} is reported as a mismatch`, () => {
    const world = worldOf();
    observe(world);
    const { scanRevisions } = world.backend;
    world.backend.scanRevisions = (from, end, visit) =>
      scanRevisions(from, end, (main, sub, isTombstone, record) => {
        if (main !== 500) return visit(main, sub, isTombstone, record);
        const damaged = damage(record);
        prepare?.(world, decodeKeyValue(record).key);
        return visit(main, sub, isTombstone, damaged);
      });
    assert.throws(() => world.texts('k', 'l'), /revision 500/);
  });
}

test('lists keep their revision while keys are written, deleted and compacted', () => {
  const random = createPrng(SEED);
  const world = worldOf({ count: 9000, sizeBytes: 50 });
  const counts = observe(world, () => random.below(50) > 0);
  const model = new Map(world.texts('k', 'l').map((text) => text.split('=')));
  const write = () => {
    const keys = new Set(Array.from({ length: random.below(200) }, () => `k${random.below(9000)}`));
    const success = [...keys].map((key) => {
      model.set(key, ''.padEnd(random.below(50) === 0 ? 5000 : random.below(300), key));
      return newRequestOp({
        requestPut: newPutRequest({ key, value: fromLatin1(model.get(key)) }),
      });
    });
    world.txn(newTxnRequest({ success }));
    const deleted = `k${random.below(9000)}`;
    model.delete(deleted);
    return world.delete(deleted).revision;
  };
  let writes = 0;
  for (let round = 0; round < 6; round++) {
    if (round % 3 === 0) {
      world.commit();
      world.restart();
      observe(world, () => random.below(50) > 0);
      const { prefetchRevisions } = world.backend;
      world.backend.prefetchRevisions = (mains, subs, count, done, options) => {
        const writeAndContinue = () => {
          writes++;
          world.store.compact(write(), () => undefined);
          done();
        };
        prefetchRevisions(mains, subs, count, writeAndContinue, options);
      };
    }
    const expected = [...model].sort(([a], [b]) => (a < b ? -1 : 1));
    assert.deepEqual(
      world.texts('k', 'l'),
      expected.map((pair) => pair.join('=')),
    );
  }
  assert.ok(counts.scanned > 0 && writes > 10);
});
