// The pairs do not depend on where the pages end. SEED selects other inputs.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import fc from 'fast-check';
import { SEED } from '../../../test/harness/run-settings.js';
import { mergeKeys } from './key-merge.js';

const MERGE = { keyOf: ({ key }) => key, pairOf: ({ key }, a, b) => [key, a?.side, b?.side] };
const keys = fc.uniqueArray(
  fc.uint8Array({ maxLength: 1 }).map((bytes) => String.fromCharCode(...bytes)),
  { size: 'medium' },
);
const side = fc.tuple(keys, fc.array(fc.nat(9)));

function pagesOf([all, sizes], name) {
  const rest = all.toSorted().map((key) => ({ key, side: name }));
  return [...sizes.map((size) => rest.splice(0, size)), rest];
}

test('each key of either side gives one pair, in order', () =>
  fc.assert(
    fc.asyncProperty(side, side, async (a, b) => {
      const pairs = [];
      for await (const page of mergeKeys([pagesOf(a, 'a'), pagesOf(b, 'b')], MERGE))
        pairs.push(...page);
      const expected = [...new Set([...a[0], ...b[0]])]
        .sort()
        .map((key) => [
          key,
          a[0].includes(key) ? 'a' : undefined,
          b[0].includes(key) ? 'b' : undefined,
        ]);
      assert.deepEqual(pairs, expected);
    }),
    { seed: SEED },
  ));

test('a consumer that stops ends both sides, without another read', async () => {
  const events = [];
  async function* pages(name) {
    try {
      for (const key of 'xy') {
        events.push(`${name} reads ${key}`);
        yield [{ key }];
      }
    } finally {
      events.push(`${name} ends`);
    }
  }
  for await (const _ of mergeKeys([pages('a'), pages('b')], MERGE)) break;
  assert.deepEqual(events, ['a reads x', 'b reads x', 'a ends', 'b ends']);
});
