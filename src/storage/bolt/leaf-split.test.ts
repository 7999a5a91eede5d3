// The elements per leaf. test/interop/etcd/files/file-size compares whole files with Go etcd's.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { batchOf } from '../../../test/doubles/sorted-batch.js';
import { Gathering } from './gather.js';
import { isWasteful, LeafSplit } from './leaf-split.js';

/** Sizes include the element header. Nested arrays are the leaves of a file that is copied. */
function split(sizes: number[] | number[][]): number[] {
  const key = new Uint8Array(1);
  const pairs = sizes.flat().map((bytes) => ({ key, value: new Uint8Array(bytes - 17) }));
  const sharesLeaf = sizes.flatMap((leaf) => [leaf].flat().map((_, i) => i > 0));
  const copy = Array.isArray(sizes[0]) && { fill: 1, sharesLeaf };
  const batch = { ...batchOf(key, pairs, 0.9), ...copy };
  const gathering = new Gathering();
  gathering.addOps({ batch, from: 0, to: batch.count });
  const ends = [0];
  const leaves = new LeafSplit(gathering, 4096);
  while (ends[0] < batch.count) ends.unshift(leaves.leafEnd(ends[0], batch));
  return ends.reverse().flatMap((end, i) => (i === 0 ? [] : end - ends[i - 1]));
}

function times(count: number, bytes: number): number[] {
  return Array(count).fill(bytes);
}

test('written elements share a leaf if they fit, or save enough pages', () => {
  assert.deepEqual(split(times(7, 1020)), [3, 4]);
  assert.deepEqual(split(times(5, 2040)), [2, 2, 1]);
  assert.deepEqual(split(times(2, 2041)), [1, 1]);
  assert.deepEqual(split(times(3, 22_000)), [2, 1]);
  assert.deepEqual(split(times(2, 45_048)), [2]);
  assert.deepEqual(split([100, 46_000]), [1, 1]);
});

test('a copy keeps a leaf unless a split saves something', () => {
  assert.deepEqual(split([times(3, 2100), times(2, 100_000), [100_000]]), [3, 2, 1]);
  assert.deepEqual(split([times(4, 3000), times(2, 3000), [3000]]), [4, 2, 1]);
  assert.deepEqual(split([[1000], [1000]]), [2]);
  assert.deepEqual(split([times(3, 2100), [100]]), [3, 1]);
  assert.deepEqual(split([times(5, 2100)]), [4, 1]);
  assert.deepEqual(split([times(3, 1900), times(3, 1900)]), [2, 2, 2]);
  assert.deepEqual(split([times(2, 3000), [5000]]), [1, 2]);
});

test('a leaf with one element is merged if two of its size save a quarter', () => {
  const wasteful = [2056, 2057, 4096, 4097, 6152, 6153, 9000].filter((n) => isWasteful(n, 4096));
  assert.deepEqual(wasteful, [2056, 4097, 6152]);
});
