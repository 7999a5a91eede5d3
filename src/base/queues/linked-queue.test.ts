// The queue keeps its order through removals at every position.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { LinkedQueue } from './linked-queue.js';

function itemsOf({ head }) {
  const items = [];
  for (let link = head; link !== undefined; link = link.next) items.push(link.item);
  return items;
}

test('any item can be removed, also twice', () => {
  for (const removed of 'abc') {
    const queue = new LinkedQueue();
    const links = Object.fromEntries([...'abc'].map((item) => [item, queue.push(item)]));
    assert.ok(queue.has(links[removed]));
    queue.remove(links[removed]);
    assert.ok(!queue.has(links[removed]) && !queue.has(undefined));
    queue.remove(links[removed]);
    queue.push('d');
    assert.equal(itemsOf(queue).join(''), 'abcd'.replace(removed, ''));
    for (const link of Object.values(links).reverse()) queue.remove(link);
    assert.deepEqual([queue.first, queue.shift(), queue.shift()], ['d', 'd', undefined]);
  }
});

test('a rotation moves the first item to the end, and keeps its link', () => {
  const queue = new LinkedQueue();
  queue.rotate();
  const link = queue.push('a');
  queue.rotate();
  queue.push('b');
  queue.rotate();
  assert.deepEqual(itemsOf(queue), ['b', 'a']);
  queue.remove(link);
  assert.deepEqual(itemsOf(queue), ['b']);
});
