// The boundaries of the proposal window.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ProposalWindow } from './proposal-window.js';

const MIB = 1_048_576;

function start(applyBacklog = 0, walBacklogBytes = 0) {
  const window = new ProposalWindow({
    requestsBytesMax: 512 * MIB,
    applyBacklog: () => applyBacklog,
    walBacklogBytes: () => walBacklogBytes,
  });
  let lastId = 0;
  const add = (count, sizeBytes = 0, sinceUs = 0) => {
    lastId += count;
    window.add({ lastId, count, sizeBytes, sinceUs });
  };
  /** The size of the largest batch of empty entries. */
  const space = (nowUs = 0) => {
    let count = 0;
    while (window.hasRoom(count, 0, nowUs)) count++;
    return count;
  };
  return { window, add, space };
}

test('beyond the first backlog, 512 entries pass in 10 ms', () => {
  const { add, space } = start();
  assert.equal(space(), 512);
  add(512);
  assert.equal(space(), 512);
  add(500);
  assert.deepEqual([0, 9999, 10_000].map(space), [12, 12, 512]);
});

test('bytes count until they are applied or cleared', () => {
  const { window, add } = start(1e6);
  const fits = () => [MIB - 1, MIB].map((sizeBytes) => window.hasRoom(0, sizeBytes, 0));
  add(1, 5 * MIB);
  add(1, MIB);
  assert.deepEqual(fits(), [false, false]);
  assert.equal(window.onApplied(1, 0), true);
  assert.deepEqual(fits(), [true, false]);
  window.clear();
  assert.equal(window.onApplied(2, 0), false);
  add(1, MIB);
  assert.deepEqual(fits(), [true, false]);
});

test("a batch may fill the WAL's backlog, and the window's 16 MiB", () => {
  for (const [inFlightMib, walMib] of [
    [15, 0],
    [5, 1],
  ]) {
    const { window, add } = start(0, walMib * MIB);
    add(1, inFlightMib * MIB);
    assert.deepEqual([window.hasRoom(0, MIB - 1, 0), window.hasRoom(0, MIB, 0)], [true, false]);
  }
});

test('a request of an earlier run frees nothing', () => {
  const { window, add, space } = start(1e6);
  add(500);
  assert.deepEqual([window.onApplied(2 ** 47, 0), space()], [false, 12]);
});

test('the backlog follows the rate between two ticks', () => {
  const { window, add, space } = start(1e6);
  window.tick(1_000_000);
  add(4000);
  for (let id = 1; id <= 4000; id++) window.onApplied(id, 0);
  window.tick(1_200_000);
  assert.equal(space(), 1000);
});

test('the latency is the lower of the last two batches that did not overlap', () => {
  const { window, add } = start();
  add(1, 0, 0);
  add(1, 0, 999);
  window.onApplied(2, 1000);
  assert.equal(window.latencyUs, 0);
  add(1, 0, 1000);
  window.onApplied(3, 4000);
  assert.equal(window.latencyUs, 1000);
});
