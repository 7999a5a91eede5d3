// The order in which a fair queue serves its groups.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { FairQueue, sizeClassOf } from './fair-queue.js';

/** Each letter of a name but the last selects a group. */
function queueOf(names) {
  const queue = new FairQueue();
  const places = names.map((name) =>
    [...name.slice(0, -1)].reduce((group, key) => group.group(key), queue).enter(name),
  );
  const drain = (sizeOf?, condition?) => {
    const taken = [];
    for (let name = queue.take(sizeOf, condition); name; name = queue.take(sizeOf, condition))
      taken.push(name);
    return taken.join(' ');
  };
  return { queue, places, drain };
}

test('each level is served round-robin, and a line in order', () => {
  const { queue, drain } = queueOf(['ax1', 'ax2', 'ax3', 'ay1', 'bx1', 'bx2']);
  assert.deepEqual([queue.size, queue.find('a').size, queue.lines().length], [6, 4, 3]);
  assert.equal(drain(), 'ax1 bx1 ay1 bx2 ax2 ax3');
  assert.deepEqual([queue.size, queue.find('a'), queue.lines()], [0, undefined, []]);
});

test('a run has 64 KiB, and only a line makes up for its excess', () => {
  const sizeOf = (name) => (name.includes('L') ? 3 * 65_536 : 32_768) - 2048;
  const lines = queueOf(['L1', 'L2', ...[...'1234567'].map((i) => `s${i}`)]);
  assert.equal(lines.drain(sizeOf), 'L1 s1 s2 s3 s4 s5 s6 L2 s7');
  const groups = queueOf(['Lx1', 'Lx2', 'sx1', 'sx2', 'sx3']);
  assert.equal(groups.drain(sizeOf), 'Lx1 sx1 sx2 Lx2 sx3');
});

test('a condition passes over a whole group, or over one line', () => {
  const { drain } = queueOf(['ax1', 'ay1', 'bx1', 'bx2', 'by1']);
  const mayPass = (first, isLine) => (isLine ? first !== 'bx1' : first !== 'ax1');
  assert.equal(drain(undefined, mayPass), 'by1');
  assert.equal(drain(), 'ax1 bx1 ay1 bx2');
});

test('canceling an item twice, or after it was taken, removes no other', () => {
  const { queue, places, drain } = queueOf(['a1', 'a2', 'a3', 'b1']);
  queue.take();
  for (const at of [0, 1, 1, 3, 3]) places[at].cancel();
  assert.deepEqual([queue.size, queue.find('b'), drain()], [1, undefined, 'a3']);
});

test('a rotation passes the turn at every level', () => {
  const { queue, drain } = queueOf(['a1', 'a2', 'b1']);
  queue.rotate();
  assert.equal(drain(), 'b1 a2 a1');
});

test('size classes grow by a factor of four from 4 KiB', () => {
  assert.deepEqual([0, 4096, 4097, 16_384, 16_385, 1_048_576].map(sizeClassOf), [0, 0, 1, 1, 2, 4]);
});
