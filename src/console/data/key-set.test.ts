// The console's view of permissions agrees with the server's.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import fc from 'fast-check';
import { KeyRanges } from '../../auth/key-ranges.js';
import { type KeyRange, KeySet } from './key-set.js';
import { SEED } from '../../../test/harness/run-settings.js';

const KEYS = ['\0', 'a', 'a\0', 'a/', 'a0', 'b', 'c', '\xff'];

function onServer(ranges: readonly KeyRange[]): KeyRanges {
  return new KeyRanges(ranges.map(({ from, end = '' }) => ({ key: from, rangeEnd: end })));
}

test('a clipped range is permitted and has every permitted key', () => {
  const anyRange = fc
    .record({ from: fc.constantFrom(...KEYS), end: fc.constantFrom('', ...KEYS) })
    .filter(({ from, end }) => end <= '\0' || from < end);
  const property = fc.property(fc.array(anyRange, { maxLength: 4 }), anyRange, (granted, range) => {
    const set = new KeySet(granted);
    const server = onServer(granted);
    assert.equal(set.covers(range), server.covers(range.from, range.end));
    const parts = set.clip(range);
    for (const { from, end = '' } of parts) assert.ok(server.covers(from, end));
    for (const key of KEYS) {
      const isWanted = server.covers(key, '') && onServer([range]).covers(key, '');
      assert.equal(onServer(parts).covers(key, ''), isWanted);
    }
  });
  fc.assert(property, { seed: SEED, numRuns: 500 });
});
