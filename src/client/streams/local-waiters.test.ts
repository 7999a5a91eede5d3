// Which of a client's waiters for a semaphore watches the holders.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { LocalWaiters } from './local-waiters.js';

test('a waiter is woken once, when it has become the oldest', () => {
  const waiters = new LocalWaiters();
  const woken = [];
  const join = (revision, name = 's') => {
    const place = waiters.join(name, revision);
    return { ...place, isParked: place.park(() => woken.push(revision)) };
  };
  const places = [join(2), join(5), join(4), join(1), join(9, 'other')];
  assert.deepEqual(
    places.map(({ isParked }) => isParked),
    [false, true, true, false, false],
  );
  const last = join(7);
  for (const [index, expected] of [
    [3, []],
    [0, [4]],
    [1, [4]],
  ]) {
    places[index].leave();
    assert.deepEqual(woken, expected);
  }
  places[2].leave();
  assert.deepEqual(woken, [4, 7]);
  last.leave();
  assert.equal(join(6).isParked, false);
});

test('a waiter wakes only as many successors as there are free permits', () => {
  const waiters = new LocalWaiters();
  const woken = [];
  const places = [0, 1, 2, 3, 4].map((revision) => waiters.join('s', revision));
  for (const [index, place] of places.entries()) place.park(() => woken.push(index));
  places[1].wakeNext(2);
  assert.deepEqual(woken, [2, 3]);
});
