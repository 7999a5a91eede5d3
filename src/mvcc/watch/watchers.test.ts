// The index finds the watchers of a key, whether it stores them in its map or in its tree.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Watcher, WatcherIndex } from './watchers.js';

for (const keyBytes of [16_383, 16_384]) {
  test(`a watcher of a key of ${keyBytes} bytes is found only for that key`, () => {
    const index = new WatcherIndex();
    const keyOf = (last: string) => last.padStart(keyBytes, 'k');
    const add = (key: string, { end = '', variant = 0 } = {}) => {
      const watcher = new Watcher({ key, end, variant }, 1);
      index.add(watcher);
      return watcher;
    };
    const countAt = (key: string) => index.around(key).reduce((sum, { count }) => sum + count, 0);
    const key = keyOf('c');
    for (const last of 'abdef') add(keyOf(last));
    const watchers = [add(key), add(key), add(key, { variant: 1 }), add(key, { end: `${key}\0` })];
    assert.equal(index.interests.length, 8);
    assert.deepEqual([key, `${key}\0`, key.slice(0, -1), keyOf('g')].map(countAt), [4, 0, 0, 0]);
    for (const last of 'abdef') assert.equal(countAt(`${keyOf(last)}\0`), 0);
    for (const watcher of watchers) index.remove(watcher);
    assert.deepEqual([...'abcdef'].map(keyOf).map(countAt), [1, 1, 0, 1, 1, 1]);
  });
}
