// The sums of each tenant's history, in steps of 10 bytes.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { TenantHistory } from './tenant-history.js';

function open() {
  const state = { nowMs: 0, freed: 0, scans: [] };
  const store = {
    currentRevision: 5,
    hasFreed: (revision) => revision <= state.freed,
    scanHistory: (...scan) => state.scans.push(scan),
  };
  const history = new TenantHistory({
    store,
    tenants: { ownerOf: (key) => (key.endsWith('gone') ? undefined : { dataPrefix: key.at(-1) }) },
    clock: { monotonicUs: () => 1000 * state.nowMs },
    quotaBytes: 2560,
  });
  const add = (name, ...change) => store.historyObserver.onHistory(`__tenants/${name}`, ...change);
  const sizes = (ageMsMax = Infinity, oldRevision = 0) =>
    Object.values(history.sizesOf('a', { ageMsMax, oldRevision }));
  return { state, history, add, sizes };
}

test('a step is forgotten once its last revision is freed, or too old', () => {
  const { state, history, add, sizes } = open();
  add('a', 6, 4);
  add('b', 7, 6);
  add('gone', 8, 100);
  history.onHistory('/a', 9, 100);
  state.nowMs = 50;
  add('a', 10, 1);
  state.freed = 6;
  assert.deepEqual(sizes(), [5, 11]);
  state.freed = 7;
  assert.deepEqual(sizes(), [1, 1]);
  state.nowMs = 80;
  assert.deepEqual(sizes(30), [1, 1]);
  assert.deepEqual(sizes(29), [0, 0]);
});

test('older history is scanned once, and forgotten before the newer', () => {
  const { state, history, add, sizes } = open();
  add('a', 6, 20);
  assert.deepEqual([history.measureOlder(5), state.scans], [true, []]);
  assert.deepEqual([history.measureOlder(4), history.measureOlder(4)], [false, false]);
  const [[upTo, observer, done]] = state.scans;
  observer.onHistory('__tenants/a', 3, 7);
  done();
  assert.deepEqual([upTo, history.measureOlder(4), state.scans.length], [5, true, 1]);
  assert.deepEqual(sizes(Infinity, 2), [27, 27]);
  state.freed = 5;
  assert.deepEqual(sizes(Infinity, 5), [20, 20]);
  assert.deepEqual(sizes(Infinity, 6), [0, 0]);
});
