// How the rounds of a metric become a row of the tables.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { cellsOf } from '../../bench/record/results.js';

const ratioCell = (...ours) => cellsOf({ ours, peer: ours.map(() => 100) })[2];

test('a row is level only near 1, and otherwise counts the rounds that agree', () => {
  assert.equal(ratioCell(95, 105, 109), 'level (1.05)');
  assert.equal(ratioCell(101, 105, 109), '1.05');
  assert.equal(ratioCell(67, 250, 273, 300, 366), '2.73 (4 of 5 rounds)');
  assert.equal(ratioCell(50, 80, 120), '0.80 (2 of 3 rounds)');
});

test('the values of a row have its ratio', () => {
  const cells = cellsOf({ ours: [1500, 400, 2400], peer: [1250, 1200, 2700] });
  assert.deepEqual(cells.slice(0, 3), ['2,400', '2,700', '0.89 (2 of 3 rounds)']);
  assert.deepEqual(cellsOf({ ours: [200, 600], peer: [100, 200] }).slice(0, 3), [
    '400',
    '150',
    '2.67',
  ]);
});
