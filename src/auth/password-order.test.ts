// The order's bookkeeping. password-queue.test.ts covers the pauses and the fairness between hosts.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { VirtualTime } from '../../test/doubles/virtual-time.js';
import { PasswordOrder } from './password-order.js';

function newOrder() {
  const time = new VirtualTime();
  const order = new PasswordOrder({ clock: time, timers: time }, () => undefined);
  const removed = [];
  const add = (name) => order.add(name, { from: 'host', key: name[0] }, () => removed.push(name));
  return { time, order, add, removed };
}

test('a removed request is reported once, and leaves no source, candidate or timer', () => {
  const { time, order, add, removed } = newOrder();
  const guess = add('a0');
  for (let i = 0; i < 5; i++) order.countGuess(guess);
  const requests = [guess, add('a1'), add('b0')];
  for (const request of [...requests, ...requests]) order.remove(request);
  assert.deepEqual(
    [removed.join(), order.next, order.takeCandidate()],
    ['a0,a1,b0', undefined, undefined],
  );
  time.runUntil(() => false);
  assert.equal(time.monotonicUs(), 0);
  assert.notEqual(add('a2').source, guess.source);
});

test('a request is a candidate once, when it has become the first of its source', () => {
  const { order, add } = newOrder();
  const [first] = [add('a0'), add('a1')];
  order.remove(first);
  assert.deepEqual([order.takeCandidate().work, order.takeCandidate()], ['a1', undefined]);
  order.remove(add('a2'));
  assert.equal(order.takeCandidate(), undefined);
});

test('a source has one request in flight, also if its queue was empty', () => {
  const { order, add } = newOrder();
  const first = add('a0');
  order.start(first);
  add('a1');
  assert.deepEqual([order.next, order.takeCandidate()], [undefined, undefined]);
  order.finish(first);
  assert.equal(order.next.work, 'a1');
});

test('a rotation passes the turn to the next source of the host', () => {
  const { order, add } = newOrder();
  for (const name of ['a0', 'a1', 'b0']) add(name);
  order.rotate();
  assert.equal(order.next.work, 'b0');
});

test('a round covers the requests that had arrived when it began', () => {
  const { order, add } = newOrder();
  const requests = ['a0', 'a1', 'a2'].map(add);
  order.remove(requests[0]);
  add('a3');
  for (let i = 0; i < 5; i++) order.countGuess(requests[1]);
  order.remove(requests[1]);
  assert.equal(order.next.work, 'a2');
  order.remove(requests[2]);
  assert.equal(order.next, undefined);
});
