// What the page cache accepts from a file without checksums, and which values it shares.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { RecordingFile } from '../../../test/doubles/recording-file.js';
import { FLAG_LEAF, viewOf, writePageHeader } from './page.js';
import { PageCache } from './page-cache.js';

const PAGE = 4096;
const PAGES_END = 32;

/** Empty leaves, with the given header fields by page. */
function cacheOf(headers = {}) {
  const image = new Uint8Array(PAGES_END * PAGE);
  for (let id = 2; id < PAGES_END; id++) {
    const header = { id, flags: FLAG_LEAF, count: 0, overflow: 0, ...headers[id] };
    writePageHeader(viewOf(image), id * PAGE, header);
  }
  const cache = new PageCache({
    file: RecordingFile.of(image),
    timers: { endOfTurn: () => undefined },
    pageSizeBytes: PAGE,
    cacheBytes: 16 * PAGE,
    pagesEnd: PAGES_END,
  });
  /** Offers `page` from a bulk read of the pages [first, end). */
  const accept = (page, first, end) => {
    const read = image.subarray(first * PAGE, end * PAGE);
    return cache.accept(page, read, viewOf(read), (page - first) * PAGE);
  };
  return { cache, accept };
}

test('a malformed page is refused, however it is read', () => {
  for (const overflow of [0, 1]) {
    for (const read of [
      ({ cache }) => cache.locate(5),
      ({ cache }) => cache.locateOnce(5),
      ({ accept }) => accept(5, 3, 9),
    ]) {
      const world = cacheOf({ 5: { count: 600, overflow } });
      assert.throws(() => read(world), /page 5: 600 elements do not fit/);
      assert.equal(world.cache.isHere(5), false);
    }
  }
});

test('read-ahead keeps only valid pages', () => {
  const { cache } = cacheOf({ 7: { count: 600 } });
  for (const page of [4, 5]) cache.locate(page);
  assert.deepEqual(
    [6, 7, 8].map((page) => cache.isHere(page)),
    [true, false, true],
  );
});

test('a bulk read that ends too early returns the pages needed, and caches nothing', () => {
  for (const [page, first, end, needed] of [
    [5, 3, 5, 1],
    [5, 3, 7, 3],
    [5, 3, 8, 0],
    [5, 5, 8, 0],
    [4, 3, 8, 0],
    [30, 28, 32, 3],
  ]) {
    const { cache, accept } = cacheOf({ 5: { overflow: 2 }, 30: { overflow: 2 } });
    assert.deepEqual([accept(page, first, end), cache.isHere(page)], [needed, needed === 0]);
    if (needed > 0) continue;
    cache.locate(page);
    assert.deepEqual([cache.view.getUint32(cache.base, true), cache.misses], [page, 0]);
    assert.equal(cache.bytes.length, (page === 5 ? 3 : 16) * PAGE);
  }
});

test('a value is in a page with overflow only if that page has its own buffer', () => {
  const { cache } = cacheOf({ 5: { overflow: 4 } });
  const valueIn = (page) => {
    cache.locate(page);
    return cache.bytes.subarray(cache.base + 100, cache.base + 200);
  };
  assert.equal(cache.isInOverflowPage(valueIn(5)), true);
  assert.equal(cache.isInOverflowPage(valueIn(3)), false);
});
