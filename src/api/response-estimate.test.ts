// The size that a write's response is expected to have, and the part of a place that it takes.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { boltBackends } from '../../test/doubles/bolt-backends.js';
import { MvccWorld } from '../../test/doubles/mvcc-world.js';
import { placePartOf, txnRecordsBytes } from './response-estimate.js';

test('a write takes a part of a place for each 128 KiB of its request and its records', () => {
  const sizes = [0, 1024, 1025, 64_512, 64_513, 1e6, Infinity];
  assert.deepEqual(
    sizes.map((recordsBytes) => 1 / placePartOf(recordsBytes, 1024)),
    [64, 64, 32, 2, 1, 1, 1],
  );
});

test('a Txn is estimated by the current records of its larger branch', () => {
  const world = new MvccWorld(boltBackends());
  for (let i = 0; i < 9; i++) world.put(`k${i}`, 'v'.repeat(1000));
  const kilobytes = (success, failure = []) =>
    Math.floor(txnRecordsBytes({ success, failure }, world.store) / 1000);
  const get = (key, more = {}) => ({ requestRange: { key, rangeEnd: '', limit: 0, ...more } });
  const put = (prevKv) => ({ requestPut: { key: 'k0', prevKv } });
  const remove = (prevKv) => ({ requestDeleteRange: { key: 'k0', rangeEnd: 'k3', prevKv } });
  assert.equal(kilobytes([put(false), remove(false)], [get('absent')]), 0);
  assert.equal(kilobytes([put(true), remove(true)], [get('k0')]), 4);
  assert.equal(
    kilobytes([], [{ requestTxn: { success: [get('k0'), get('k1')], failure: [] } }]),
    2,
  );
  assert.equal(kilobytes([get('k', { rangeEnd: 'l', limit: 1 })]), 1);
  assert.equal(kilobytes([get('k', { rangeEnd: 'l', countOnly: true })]), 0);
  assert.equal(kilobytes([get('k1', { rangeEnd: 'l' })]), 8);
  assert.equal(kilobytes([get('k', { rangeEnd: 'l' })]), Infinity);
  assert.equal(kilobytes([get('k0', { revision: 1 })]), Infinity);
});

test('a range with many deleted keys is not searched', () => {
  const world = new MvccWorld(boltBackends());
  for (let i = 0; i < 1000; i++) world.put(`k${i}`);
  world.delete('k', 'l');
  assert.equal(world.store.sampleBytes('k', 'l'), Infinity);
});
