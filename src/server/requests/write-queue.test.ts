// What the write queue knows about its connections.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Errors } from '../../base/errors.js';
import { WriteQueue } from './write-queue.js';

function start(counts, sweepBytes = Infinity) {
  const failed = [];
  const queue = new WriteQueue({
    failureOf: ({ hasLeft }) => (hasLeft ? Errors.stopped : undefined),
    fail: ({ name }) => failed.push(name),
    sweepBytes,
  });
  const sources = counts.map((count, name) => {
    const writes = Array.from({ length: count }, () => ({ name, sizeBytes: 0, hasLeft: false }));
    for (const write of writes) queue.add(writes, write);
    return writes;
  });
  return { queue, sources, failed };
}

test('a write waits for as many rounds as its connection has writes, and for no more than all', () => {
  const { queue, sources } = start([100, 3, 1]);
  queue.take();
  assert.deepEqual(
    [...sources, {}].map((source) => queue.countOf(source)),
    [99, 3, 1, 0],
  );
  assert.deepEqual(
    [0, 3, 99].map((count) => queue.countAhead(count)),
    [3, 12, 103],
  );
});

test('a run has 32 empty writes, and a connection without writes is forgotten', () => {
  const { queue, sources } = start([40, 1, 1]);
  const names = Array.from({ length: 33 }, () => queue.take().name);
  assert.deepEqual([names.indexOf(1), queue.countAhead(0)], [32, 2]);
  sources[2][0].hasLeft = true;
  queue.dropAll(({ hasLeft }) => (hasLeft ? Errors.stopped : undefined));
  assert.deepEqual([queue.size, queue.countAhead(0)], [8, 1]);
});

test('a sweep happens once its bytes have been added', () => {
  const sweeps = (sweepBytes) => {
    const { queue, sources, failed } = start([2], sweepBytes);
    sources[0][1].hasLeft = true;
    queue.expire();
    return failed.length;
  };
  assert.deepEqual([4096, 4097].map(sweeps), [1, 0]);
});

test('a queue that is never empty does not grow', () => {
  const { queue, sources } = start([10]);
  for (let i = 0; i < 1000; i++) queue.add(sources[0], queue.take());
  assert.ok(queue.lines.get(sources[0]).writes.length <= 21);
});
