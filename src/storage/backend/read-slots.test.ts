// The order in which waiting reads get a slot.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ReadSlots } from './read-slots.js';

test('urgent reads go first, and the other two kinds alternate', () => {
  const kinds = { n: 'new', c: 'continued', u: 'urgent' };
  for (const [arrivals, expected] of [
    ['nnnnccu', 'nucncnn'],
    ['ncccn', 'ncncc'],
  ]) {
    const slots = new ReadSlots(1);
    const started = [];
    const take = (letter) => slots.take(() => started.push(letter) > 0, kinds[letter]);
    for (const letter of arrivals) take(letter);
    for (let count = 1; count <= arrivals.length; count++) {
      assert.equal(started.length, count);
      slots.release();
    }
    for (const letter of 'nn') take(letter);
    assert.equal(started.join(''), `${expected}n`);
  }
});
