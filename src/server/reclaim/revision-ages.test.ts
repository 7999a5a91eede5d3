// The ages of revisions, on virtual time.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { VirtualTime } from '../../../test/doubles/virtual-time.js';
import { RevisionAges } from './revision-ages.js';

test('it keeps the first sighting of each revision, back to the highest age', () => {
  const time = new VirtualTime();
  time.advance(1000);
  const ages = new RevisionAges(time, 30);
  for (const [i, revision] of [1, 2, 3, 3, 4].entries())
    ages.note({ revision, ageMs: 40 - 10 * i });
  assert.deepEqual(
    [0, 1, 20, 21, 30, 31].map((ms) => ages.revisionAt(ms)),
    [4, 3, 3, 2, 2, undefined],
  );
  time.advance(5);
  assert.deepEqual(
    ages.list(10).map(({ ageMs }) => ageMs),
    [35, 25, 5],
  );
  assert.deepEqual(
    ages.list(11).map(({ ageMs }) => ageMs),
    [35, 24, 5],
  );
});

test('the list has the last revision of a burst, once that is far enough from the first', () => {
  const time = new VirtualTime();
  const ages = new RevisionAges(time, 1000);
  for (const revision of [1, 2, 3]) {
    ages.note({ revision, ageMs: 0 });
    time.advance(1);
  }
  assert.deepEqual(ages.list(10), [{ ageMs: 3, revision: 1 }]);
  time.advance(7);
  assert.deepEqual(ages.list(10), [
    { ageMs: 10, revision: 1 },
    { ageMs: 0, revision: 3 },
  ]);
});
