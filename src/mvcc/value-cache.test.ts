// What the value cache admits, drops and counts.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { boltBackends } from '../../test/doubles/bolt-backends.js';
import { MvccWorld } from '../../test/doubles/mvcc-world.js';
import { SEED } from '../../test/harness/run-settings.js';
import { Registry } from '../base/metrics.js';
import { createPrng } from '../host/prng.js';
import { storeMetrics } from './metrics.js';
import { isLargeRecord, ValueCache } from './value-cache.js';

/** Its page cache has 256 KiB. The keys are written in scattered order. */
function worldOf(count, sizeBytes) {
  const world = new MvccWorld(boltBackends());
  for (let i = 0; i < count; i++)
    world.put(`k${(i * 7919) % count}`, ''.padEnd(sizeBytes, `${i} `));
  world.commit();
  return world;
}

function cacheOf(bytesMax) {
  const metrics = storeMetrics(new Registry());
  return { cache: new ValueCache(bytesMax, metrics, { keepPage: () => undefined }), metrics };
}

const at = (foundMain, foundSub = 0) => ({ foundMain, foundSub });

/** Reads as a range does, and returns the record if that was a hit. */
function read(cache, id, record, found = at(id)) {
  const cached = cache.get(id, found);
  if (cached !== undefined) return cached;
  if (isLargeRecord(record)) cache.offerLarge(id, found, new Uint8Array(record));
  else cache.offerSmall(id, found, record);
  return undefined;
}

for (const [count, sizeBytes] of [
  [3000, 200],
  [600, 2048],
  [300, 5000],
]) {
  test(`a repeated list of ${sizeBytes}-byte values beyond the page cache reads no page`, () => {
    const world = worldOf(count, sizeBytes);
    const { valueCacheBytes, valueCacheHits, valueCacheMisses } = world.metrics;
    const first = world.texts('k', 'l');
    assert.equal(valueCacheBytes.value > 0, sizeBytes > 4096);
    for (let i = 0; i < 5; i++) world.texts('k', 'l');
    const counts = () => [world.backend.pageMisses(), valueCacheMisses.value];
    const [before, hits] = [counts(), valueCacheHits.value];
    assert.deepEqual(world.texts('k', 'l'), first);
    assert.deepEqual(counts(), before);
    assert.ok(valueCacheHits.value - hits > 0.9 * count);
    assert.ok(valueCacheBytes.value > 0.9 * count * sizeBytes);
  });
}

test('two large values of one page share it in the cache, however far apart their keys are', () => {
  const world = new MvccWorld(boltBackends());
  for (let i = 0; i < 700; i++) world.put(`k${i % 2}-${i}`, 'v'.repeat(8192));
  world.commit();
  world.texts('k', 'l');
  assert.ok(world.metrics.valueCacheBytes.value <= world.backend.sizeInUseBytes());
  world.store.close();
  const misses = world.backend.pageMisses();
  world.backend.getRevision(2, 0);
  assert.ok(world.backend.pageMisses() > misses);
});

test('a large value that is a small part of its page is cached as a copy', () => {
  const world = new MvccWorld(boltBackends());
  for (let i = 0; i < 20; i++) {
    world.put(`big${i}`, 'v'.repeat(36_000));
    world.put(`k${i}`, ''.padEnd(4200, `${i} `));
  }
  world.commit();
  assert.deepEqual(world.texts('k', 'l'), world.texts('k', 'l'));
  assert.ok(world.metrics.valueCacheHits.value >= 20);
  assert.ok(world.metrics.valueCacheBytes.value < 20 * 2 * 4200);
});

test('small values that the page cache holds are not copied', () => {
  const world = worldOf(200, 200);
  for (let i = 0; i < 4; i++) world.texts('k', 'l');
  assert.equal(world.metrics.valueCacheBytes.value, 0);
});

test('values that are overwritten or deleted leave the cache without a compaction', () => {
  for (const sizeBytes of [2048, 5000]) {
    const world = worldOf(600, sizeBytes);
    for (let i = 0; i < 3; i++) world.texts('k', 'l');
    assert.ok(world.metrics.valueCacheBytes.value > 1_000_000);
    for (let i = 0; i < 600; i++) {
      if (i % 2 === 0) world.put(`k${i}`, 'new');
      else world.delete(`k${i}`);
    }
    // The block that is being filled may stay.
    assert.ok(world.metrics.valueCacheBytes.value <= 262_144);
  }
});

test('a list that is twice as large as the cache still hits', () => {
  for (const sizeBytes of [1000, 5000]) {
    const { cache, metrics } = cacheOf(500 * sizeBytes);
    const record = new Uint8Array(sizeBytes);
    for (let round = 0; round < 10; round++) {
      metrics.valueCacheHits.value = 0;
      for (let id = 1; id <= 1000; id++) read(cache, id, record);
    }
    assert.ok(metrics.valueCacheHits.value > 350, `${metrics.valueCacheHits.value} hits`);
  }
});

test('a full cache comes to hold a new working set', () => {
  const { cache } = cacheOf(1_000_000);
  const record = new Uint8Array(1000);
  const list = (first, count) => {
    const ids = Array.from({ length: count }, (_, i) => first + i);
    return ids.filter((id) => read(cache, id, record)).length;
  };
  for (let round = 0; round < 3; round++) list(1, 2000);
  for (let round = 0; round < 100; round++) list(5000, 200);
  assert.equal(list(5000, 200), 200);
});

test('a record is returned only for its revision, and the cache stays within its limit', () => {
  const random = createPrng(SEED);
  for (const bytesMax of [-1, 0, 3000, 100_000, 4_000_000]) {
    const { cache, metrics } = cacheOf(bytesMax);
    const model = new Map();
    for (let step = 1; step < 4000; step++) {
      const id = 1 + random.below(60);
      if (!model.has(id) || random.chance(1, 8)) {
        const sizeBytes = [1, 700, 4096, 4097, 20_000][random.below(5)];
        model.set(id, { found: at(step, id), record: Buffer.alloc(sizeBytes, `${step} `) });
        cache.drop(id);
      }
      const { found, record } = model.get(id);
      assert.equal(cache.get(id, at(found.foundMain + 1, id)), undefined);
      assert.equal(cache.get(id, at(found.foundMain, id + 1)), undefined);
      read(cache, id, record, found);
      const copy = cache.get(id, found);
      assert.equal(cache.has(id), copy !== undefined);
      assert.ok(record.equals(copy ?? record));
      assert.ok(metrics.valueCacheBytes.value <= Math.max(0, bytesMax));
    }
    assert.equal(metrics.valueCacheHits.value > 0, bytesMax > 0);
    assert.equal(metrics.valueCacheMisses.value > 0, bytesMax > 0);
    cache.close();
    assert.equal(metrics.valueCacheBytes.value, 0);
  }
});

/** Reads each key twice, and returns whether the second read cached it. A record takes 16 bytes more. */
function admit(cache, ids, sizeBytes) {
  const offer = (id) => read(cache, id, new Uint8Array(sizeBytes)) ?? cache.has(id);
  return ids.every((id) => !offer(id) && offer(id));
}

test('small records share a block, until half of it is outdated', () => {
  const { cache, metrics } = cacheOf(8003);
  assert.ok(admit(cache, [1, 2, 3, 4], 234));
  assert.deepEqual([metrics.valueCacheBytes.value, metrics.valueCacheMisses.value], [1000, 8]);
  assert.ok(admit(cache, [5], 234));
  cache.drop(1);
  assert.deepEqual([metrics.valueCacheBytes.value, cache.has(3)], [2000, true]);
  cache.drop(2);
  assert.deepEqual([metrics.valueCacheBytes.value, cache.has(3)], [1000, false]);
  assert.ok(admit(cache, [1], 234));
  assert.equal(metrics.valueCacheBytes.value, 1000);
  cache.close();
  assert.equal(admit(cache, [6], 234), false);
});

test('a small record must fit in a block, which is an eighth of a small cache', () => {
  assert.deepEqual(
    [984, 985].map((size) => admit(cacheOf(8000).cache, [1], size)),
    [true, false],
  );
  assert.ok(admit(cacheOf(4_000_000).cache, [1], 4096));
});

test('large records are not copied, and their page counts once until both are dropped', () => {
  const { cache, metrics } = cacheOf(12_288);
  const page = new Uint8Array(12_288);
  const records = [page.subarray(0, 5000), page.subarray(5000, 10_000)];
  for (const id of [0, 1]) cache.offerLarge(id, at(id), records[id]);
  assert.equal(metrics.valueCacheMisses.value, 2);
  for (const id of [0, 1]) {
    assert.equal(cache.get(id, at(id)), records[id]);
    assert.equal(metrics.valueCacheBytes.value, 12_288);
    cache.drop(id);
  }
  assert.equal(metrics.valueCacheBytes.value, 0);
  cache.offerLarge(0, at(0), records[0]);
  assert.equal(metrics.valueCacheBytes.value, 12_288);
});

test('a full cache admits every 16th record, in place of the oldest', () => {
  const { cache } = cacheOf(10_000);
  const isAdmitted = (id) => read(cache, id, new Uint8Array(5000)) ?? cache.has(id);
  const ids = Array.from({ length: 33 }, (_, i) => 1 + i);
  assert.deepEqual(ids.filter(isAdmitted), [1, 2, 18]);
  assert.deepEqual([cache.has(1), cache.has(2), isAdmitted(34)], [false, true, true]);
});

test('single gets cache a small value only if its page has overflow, which the page cache does not hold', () => {
  for (const [neighbourBytes, hits] of [
    [36_000, 20],
    [100, 0],
  ]) {
    const world = new MvccWorld(boltBackends());
    for (let i = 0; i < 20; i++) {
      world.put(`neighbour${i}`, 'v'.repeat(neighbourBytes));
      world.put(`k${i}`, ''.padEnd(600, `${i} `));
    }
    world.commit();
    const gets = () => Array.from({ length: 20 }, (_, i) => world.texts(`k${i}`));
    const [first] = [gets(), gets()];
    assert.deepEqual(gets(), first);
    assert.equal(world.metrics.valueCacheHits.value, hits);
  }
});

test('a large value that is a good part of its page is cached as a view of it', () => {
  const world = worldOf(10, 5000);
  const record = world.range('k3').kvs.find((chunk) => chunk.length > 5000);
  assert.equal(record.buffer.byteLength % 4096, 0);
});

test('values of earlier revisions are not offered to the cache', () => {
  const world = new MvccWorld(boltBackends());
  world.put('large', 'v'.repeat(36_000));
  world.put('small', 'v'.repeat(600));
  const revision = world.store.currentRevision;
  for (const key of ['large', 'small']) world.put(key, 'new');
  world.commit();
  assert.equal(world.texts('a', 'z', { revision }).length, 2);
  assert.equal(world.metrics.valueCacheMisses.value, 0);
});
