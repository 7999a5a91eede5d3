// Each proof of two histories, next to the nearest pair that one history can produce.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { assertOutcome, standingOf } from '../../../test/doubles/scripted-peers.js';
import { conflictOf, continues } from './comparison.js';

test('both sides draw the same conclusion', () => {
  for (const [one, other, expected] of [
    ['', 'origin:0 2@5', undefined],
    ['origin:0', 'origin:0 2@5 3@9', undefined],
    ['origin:10#1', 'origin:10#1 2@5', undefined],
    ['origin:0 2@5', 'origin:10', /only one of them was restored, at revision 10/],
    ['origin:9', 'origin:10', /restored at revisions 9 and 10/],
    ['origin:10#1', 'origin:10#2', /other keys.*at revision 10/],
    ['origin:10#1', 'origin:10#0', undefined],
    ['2@5 2@8', '2@5 2@20', undefined],
    ['2@5#1 2@8', '2@5#2 2@20', /term 2 begins with different entries/],
    ['2@5 3@9 3@10', '2@5 3@12', /term 3 begins with different entries/],
    ['2@5 2@8#1', '2@5 2@8#2', /entry 8 differs/],
    ['2@5 2@8#1', '2@5 2@8#1', undefined],
    ['2@5 2@8', '2@5 3@9', undefined],
    ['2@5 2@9', '2@5 3@9 3@12', /entry 9 in term 2, and the other entry 9 in term 3/],
    ['2@5 2@20', '4@9 5@30', /entry 20 in term 2, and the other entry 9 in term 4/],
    ['7@90', '2@5 2@8', undefined],
  ])
    for (const pair of [
      [one, other],
      [other, one],
    ])
      assertOutcome(conflictOf(standingOf(pair[0]), standingOf(pair[1])), expected, pair);
});

test('a forced restore may have more entries of term 1 than another member', () => {
  const forced = standingOf('', { commit: { index: 9, term: 1 } });
  assert.equal(conflictOf(forced, standingOf('2@5')), undefined);
});

test('only a shared term or an unused origin proves that one history continues another', () => {
  for (const [later, earlier, expected] of [
    ['2@5 3@20', '2@5 2@9', true],
    ['2@5 2@9', '2@5 2@9', true],
    ['2@5 2@8', '2@5 2@9', false],
    ['2@5#1 3@20', '2@5 2@9', false],
    ['3@20', '2@5 2@9', false],
    ['origin:10#1 2@5', 'origin:10#1', true],
    ['origin:0 2@5', 'origin:0', true],
    ['origin:10#2 2@5', 'origin:10#1', false],
    ['origin:10#0 2@5', 'origin:10#1', false],
    ['origin:10#1 2@5', 'origin:10#0', false],
    ['origin:10#0 2@5', 'origin:10#0', false],
    ['origin:9#1 2@5', 'origin:10#1', false],
    ['2@5', 'origin:10', false],
    ['2@5', 'origin:10#1', false],
    ['origin:10 2@5', '', false],
  ])
    assert.equal(
      continues(standingOf(later).history, standingOf(earlier).history),
      expected,
      `${later} | ${earlier}`,
    );
});
