// Which rows a full table keeps.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { emptyRow, NO_SUBJECT } from '../../wire/traffic-rows.js';
import { largest, TrafficTable } from './table.js';

const row = (key, counts) => ({ ...emptyRow({ ...NO_SUBJECT, key }), ...counts });

test('a table drops its smaller half for row 401', () => {
  const table = new TrafficTable();
  const add = (i) => table.add(`${i}`, NO_SUBJECT, row('', { requests: i }));
  for (let i = 1; i <= 400; i++) add(i);
  add(400);
  table.shrinkTo(400);
  assert.deepEqual(
    [table.rows.size, table.hasDropped, table.rows.get('400').requests],
    [400, false, 800],
  );
  add(401);
  assert.deepEqual(
    [table.rows.size, table.hasDropped, [...table.rows.keys()][0]],
    [201, true, '201'],
  );
});

for (const [count, keys] of [
  [1, 'a'],
  [2, 'ac'],
  [3, 'acd'],
  [4, 'acdb'],
  [9, 'acdb'],
]) {
  test(`the ${count} largest rows take the leaders of all measures first, and no empty row`, () => {
    const rows = [
      row('b', { requests: 2 }),
      row('a', { requests: 3 }),
      row('c', { sentBytes: 1 }),
      row('d', { errors: 1 }),
      row('e'),
    ];
    assert.equal(
      largest(rows, count)
        .map(({ subject }) => subject.key)
        .join(''),
      keys,
    );
  });
}
