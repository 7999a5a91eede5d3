// The map keeps between one and two times its capacity.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { RecentMap } from './recent-map.js';

const keysOf = (map) => [...'abcdefg'].filter((key) => map.get(key) !== undefined).join('');

test('the oldest entries are forgotten, and setting an entry renews it', () => {
  const map = new RecentMap(2);
  for (const key of 'abcd') map.set(key, 1);
  assert.equal(keysOf(map), 'abcd');
  map.set('a', 2);
  assert.deepEqual([keysOf(map), map.get('a')], ['acd', 2]);
  map.delete('a');
  map.delete('c');
  assert.equal(keysOf(map), 'd');
});

test('deleteWhere covers both generations', () => {
  const map = new RecentMap(2);
  for (const [i, key] of [...'abcd'].entries()) map.set(key, i);
  map.deleteWhere((value) => value % 2 === 1);
  assert.equal(keysOf(map), 'ac');
});

test('a deleted or replaced entry returns its weight', () => {
  const map = new RecentMap(10, (_key, weight) => weight);
  map.set('a', 10);
  for (let i = 0; i < 5; i++) map.set('b', 6);
  map.set('c', 4);
  assert.equal(keysOf(map), 'abc');
  map.set('d', 1);
  assert.equal(keysOf(map), 'bcd');
});
