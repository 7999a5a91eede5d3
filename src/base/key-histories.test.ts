// The keys with the most history are found in bounded memory.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { KeyHistories } from './key-histories.js';

function withSmallKeys(count, keyLength, histories = new KeyHistories()) {
  for (let n = 0; n < count; n++) histories.add(String(n).padStart(keyLength, '0'), 1, false);
  return histories;
}

test('a key has the sum of its history and the size of its live value', () => {
  const histories = new KeyHistories();
  histories.add('deleted', 5, false);
  histories.add('deleted', 2, false);
  histories.add('rewritten', 3, false);
  histories.add('rewritten', 4, true);
  histories.add('written once', 9, true);
  assert.deepEqual(histories.sizes(), [
    { key: 'deleted', liveBytes: 0, historyBytes: 7 },
    { key: 'rewritten', liveBytes: 4, historyBytes: 3 },
  ]);
});

for (const [limit, count, keyLength] of [
  ['4,096 keys', 4096, 8],
  ['4 MiB of keys', 64, 65_536],
]) {
  test(`up to ${limit} are kept, also after an eviction`, () => {
    assert.equal(withSmallKeys(count, keyLength).sizes().length, count);
    const evicted = withSmallKeys(count + 1, keyLength);
    assert.deepEqual(evicted.sizes(), []);
    assert.equal(withSmallKeys(count, keyLength, evicted).sizes().length, count);
  });
}

test('an eviction keeps the heavier half, with its whole sums', () => {
  const histories = new KeyHistories();
  for (let bytes = 1; bytes <= 4097; bytes++) histories.add(`key ${bytes}`, bytes, false);
  const sizes = histories.sizes();
  assert.equal(sizes.length, 2048);
  assert.deepEqual(sizes[0], { key: 'key 2050', liveBytes: 0, historyBytes: 2050 });
});
