// The history survives in a meta page, and a damaged stamp counts as unknown.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { SEED } from '../../../test/harness/run-settings.js';
import { createPrng } from '../../host/prng.js';
import { entryCrc, readHistoryStamp, withTerm, writeHistoryStamp } from './history-stamp.js';

const META = { txid: 2, pageSizeBytes: 1024 };
const read = (page) =>
  readHistoryStamp({ readAt: (into) => into.set(page.subarray(0, into.length)) }, META);

test('any history reads back from the smallest page, and no flipped bit gives another', () => {
  const random = createPrng(SEED);
  for (let count = 0; count < 60; count++) {
    const mark = (term) => ({ index: random.u32() * 1000, term, crc: random.u32() });
    let terms = [];
    for (let term = 2; term < 2 + count; term++) terms = withTerm(terms, mark(term));
    const origin = count % 2 ? undefined : { revision: count, digest: random.u32() };
    const history = { origin, terms, last: count > 0 ? mark(count + 1) : undefined };
    const page = new Uint8Array(1024);
    writeHistoryStamp(page, history);
    assert.deepEqual(read(page), history);
    assert.ok(page.subarray(0, 224).every((byte) => byte === 0));
    if (count > 0)
      assert.deepEqual(
        [terms.length, terms[0].term, terms.at(-1).term],
        [Math.min(count, 47), 2, count + 1],
      );
    page[224 + random.below(796)] ^= 1 << random.below(8);
    assert.deepEqual(read(page), { terms: [] });
  }
});

test('the CRC of an entry covers both of its ends', () => {
  const crcWith = (at) => entryCrc(new Uint8Array(1000).fill(1, at, at + 1));
  assert.equal(new Set([0, 63, 500, 936, 999].map(crcWith)).size, 5);
  assert.equal(crcWith(64), crcWith(935));
});
