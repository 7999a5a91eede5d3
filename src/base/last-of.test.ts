// The last element of an array.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { lastOf } from './last-of.js';

test('lastOf returns the last element, if there is one', () => {
  assert.deepEqual([[], ['a'], ['a', 'b', 'c']].map(lastOf), [undefined, 'a', 'c']);
});
