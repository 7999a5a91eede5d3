// The measured delays, tick by tick.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { StorageDelays } from './storage-delays.js';

const NAMES = [
  'writeTicks',
  'pausedTicks',
  'lagTicks',
  'blockedTicks',
  'unsavedTicks',
  'quorumTicks',
];

function fixture(isFull) {
  const raft = {};
  const delays = new StorageDelays({
    raft,
    electionTicks: 10,
    isBackendFull: () => isFull,
    savedIndex: () => 0,
  });
  const values = () => NAMES.map((name) => delays[name]);
  const tick = (indexes) => {
    [raft.lastIndex, raft.committedIndex, raft.stableIndex, raft.appliedIndex] = indexes;
    delays.tick();
    return values();
  };
  return { delays, values, tick };
}

test('a new member has no delay, and counts from its first tick', () => {
  const { delays, values, tick } = fixture(true);
  assert.deepEqual([values(), delays.isBackendFull], [[0, 0, 0, 0, 0, 0], false]);
  assert.deepEqual(tick([1, 1, 0, 0]), [1, 1, 0, 0, 0, 0]);
  assert.deepEqual(tick([1, 1, 0, 0]), [2, 2, 1, 1, 0, 0]);
  assert.deepEqual(tick([1, 1, 1, 1]), [0, 0, 0, 0, 0, 0]);
  assert.deepEqual(tick([1, 1, 1, 1]), [0, 0, 0, 0, 1, 0]);
});

test('it keeps the oldest 1,000 samples of a long stall', () => {
  for (const [stableIndex, lagTicks] of [
    [999, 1001],
    [1000, 0],
  ]) {
    const { delays, tick } = fixture(false);
    for (let index = 1; index <= 2000; index++) tick([index, index, 0, 0]);
    assert.equal(delays.lagTicks, 1999);
    tick([2000, 2000, stableIndex, 0]);
    assert.equal(delays.lagTicks, lagTicks);
  }
});
