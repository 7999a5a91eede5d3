// Which reads run on the main thread, on a clock that only the reads advance.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { CachedReads } from './cached-reads.js';

/** A read that takes `diskMs` or more counts a block. */
function open(diskMs = 0.5) {
  let blocks = 0;
  const clock = { nowMs: 0 };
  const reads = new CachedReads(
    () => clock.nowMs,
    () => blocks,
  );
  const read = (costMs, sizeBytes = 8192) => {
    const startMs = clock.nowMs;
    clock.nowMs += costMs;
    if (costMs >= diskMs) blocks++;
    reads.record(sizeBytes, startMs);
  };
  /** The other reads take as long, in the thread pool. */
  const countBlocking = (count, costMs) => {
    let blocking = 0;
    for (let i = 0; i < count; i++) {
      if (reads.isCached()) {
        blocking++;
        read(costMs);
      } else clock.nowMs += costMs;
    }
    return blocking;
  };
  return { clock, reads, read, countBlocking };
}

test('a slow disk blocks the event loop for a twentieth of the time, after the first 2 ms', () => {
  assert.equal(open().countBlocking(1000, 10), 51);
  assert.equal(open().countBlocking(1000, 0.5), 54);
});

test('cached reads, large ones and an isolated slow one cause no backoff', () => {
  const { clock, reads, read, countBlocking } = open();
  assert.equal(countBlocking(1000, 0.125), 1000);
  read(100, 65_537);
  assert.ok(reads.isCached());
  read(2);
  assert.ok(reads.isCached());
  read(2, 65_536);
  assert.ok(!reads.isCached());
  clock.nowMs += 40;
  assert.ok(reads.isCached());
});

test('the backoff follows the last slow read, however many came before it', () => {
  const { clock, reads, read } = open();
  for (let i = 0; i < 10_000; i++) read(10);
  clock.nowMs += 189;
  assert.ok(!reads.isCached());
  clock.nowMs += 1;
  assert.ok(reads.isCached());
});

test('a fast SSD is recognized by its blocks', () => {
  assert.ok(open(0.125).countBlocking(1000, 0.125) < 100);
});

test('without blocks, preemptions cause no backoff, but a series of slow reads does', () => {
  const { reads, read, countBlocking } = open(Infinity);
  for (const gap of [4, 4, 3]) {
    read(10);
    assert.equal(countBlocking(gap, 0.01), gap);
  }
  read(10);
  assert.ok(!reads.isCached());
});

test('a read of exactly the limit is cached, whatever else the process has read', () => {
  for (const [limitMs, blocksPerRead] of [
    [0.05, 1],
    [0.2, 0],
  ]) {
    const samples = [];
    const reads = new CachedReads(
      () => 0,
      () => blocksPerRead * samples.push(0),
    );
    for (let i = 0; i < 1000; i++) reads.record(4096, -limitMs);
    reads.record(4096, blocksPerRead === 0 ? -10 : 0);
    assert.ok(reads.isCached());
    assert.equal(samples.length, blocksPerRead === 0 ? 1001 : 0);
  }
});

test('the first block that the process reads counts', () => {
  const { reads, read } = open();
  read(10);
  assert.ok(!reads.isCached());
});
