// What a scan reads from the file for leaves with overflow pages.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { FLAG_LEAF, viewOf, writePageHeader } from './page.js';
import { ScanWindow } from './scan-window.js';

const PAGE_BYTES = 512;

/** A file of 400 pages with leaves of `span` pages. `reads` has the pages of each read. */
function leavesOf(span) {
  const bytes = Uint8Array.from({ length: 400 * PAGE_BYTES }, (_, at) => at % 251);
  for (let id = 0; id < 400; id += span) {
    const header = { id, flags: FLAG_LEAF, count: 1, overflow: span - 1 };
    writePageHeader(viewOf(bytes), id * PAGE_BYTES, header);
  }
  const reads = [];
  const readAt = (target, position) => {
    const part = bytes.subarray(position, position + target.length);
    target.set(part);
    reads.push(target.length / PAGE_BYTES);
    return part.length;
  };
  const window = new ScanWindow({ readAt }, PAGE_BYTES);
  const check = (page) => {
    const base = window.load(page);
    const leaf = bytes.subarray(page * PAGE_BYTES, (page + span) * PAGE_BYTES);
    assert.deepEqual(window.bytes.subarray(base, base + leaf.length), leaf);
  };
  return { window, reads, check };
}

test('no page of a scattered leaf is read twice', () => {
  const { reads, check } = leavesOf(5);
  for (const page of [100, 50, 50]) check(page);
  assert.deepEqual(reads, [4, 1, 4, 1]);
});

test('the read-ahead doubles along a run, and starts again after a jump or a commit', () => {
  const { window, reads, check } = leavesOf(2);
  for (let page = 100; page < 192; page += 2) check(page);
  check(10);
  window.invalidate();
  check(10);
  assert.deepEqual(reads, [4, 8, 16, 32, 32, 4, 4]);
});

test('leaves of every span are whole, unless they exceed the window or the file', () => {
  for (let span = 1; span <= 32; span++) {
    const { window, check } = leavesOf(span);
    let page = 0;
    for (; page + span <= 400; page += span) check(page);
    assert.equal(window.load(page), -1);
  }
  assert.equal(leavesOf(33).window.load(33), -1);
});

test('scattered lookups read one page each, and consecutive ones read ahead', () => {
  const sizes = [];
  const readAt = ({ length }) => {
    sizes.push(length / 4096);
    return length;
  };
  const window = new ScanWindow({ readAt }, 4096);
  for (const page of [100, 300, 200, 201, 202, 203]) window.load(page, true);
  window.load(900);
  assert.deepEqual(sizes, [1, 1, 1, 2, 4, 4]);
});
