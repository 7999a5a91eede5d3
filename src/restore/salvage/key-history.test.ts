// The records that a tree with holes still has, the gaps between them, and the leaves that may fill them.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  bucketOf,
  checksumsOf,
  fileOf,
  recordAt,
  revisionKey,
  sourceOf,
} from '../../../test/doubles/bolt-pages.js';
import { PAGE } from '../../../test/doubles/salvage-world.js';
import { KeyHistory } from './key-history.js';
import { RootSurvey } from './root-survey.js';

/** A negative position is an invalid record. A leaf that is a number is lost, and started there. */
function pagesOf(leaves, orphans = [], compacted = 0) {
  const leafOf = (positions) =>
    positions.map((each) => (each < 0 ? [revisionKey(-each), 'x'] : recordAt(each)));
  const meta = bucketOf('meta', [['scheduledCompactRev', revisionKey(compacted)]]);
  const pages = {
    3: [bucketOf('key', 4), meta],
    4: leaves.map((leaf, i) => [revisionKey(Math.abs(leaf[0] ?? leaf)), 5 + i]),
  };
  for (const [i, leaf] of leaves.entries()) if (Array.isArray(leaf)) pages[5 + i] = leafOf(leaf);
  for (const [i, leaf] of orphans.entries()) pages[[2, 11, 12, 15][i]] = leafOf(leaf);
  return pages;
}

const surveyOf = (bytes, more = {}) =>
  new RootSurvey({ source: sourceOf(bytes), page: 3, ...more });

function summaryOf(survey, usesOrphans = true) {
  const history = new KeyHistory(survey, { usesOrphans });
  const records = [...history.records('')].map(({ main, sub }) => main + sub / 10);
  const gaps = history.gaps.map(({ from, to }) => `${from}-${to}`);
  return `${records}; gaps ${gaps}; last ${history.lastRevision}; orphans ${history.orphanRevision}`;
}

for (const [title, leaves, orphans, compacted, expected] of [
  [
    'no hole',
    [
      [2, 3],
      [3.1, 4],
    ],
    [[5]],
    0,
    '2,3,3.1,4; gaps ; last 4; orphans 0',
  ],
  ['a record at revision 1', [[1, 2]], [], 0, '1,2; gaps ; last 2; orphans 0'],
  ['a missing first revision', [[3, 4]], [], 0, '3,4; gaps 1-2; last 4; orphans 0'],
  ['a missing revision', [[2, 4]], [], 0, '2,4; gaps 2-3; last 4; orphans 0'],
  ['a missing first change', [[2, 3.1]], [], 0, '2,3.1; gaps 2-3; last 3; orphans 0'],
  ['a missing later change', [[2, 2.2, 3]], [], 0, '2,2.2,3; gaps 2-2; last 3; orphans 0'],
  ['gaps that touch', [[2, 3.1, 3.3, 5]], [], 0, '2,3.1,3.3,5; gaps 2-4; last 5; orphans 0'],
  ['gaps apart', [[2, 4, 5, 7]], [], 0, '2,4,5,7; gaps 2-3,5-6; last 7; orphans 0'],
  ['revisions up to the compaction', [[2, 5, 6]], [], 4, '2,5,6; gaps ; last 6; orphans 0'],
  ['a revision after the compaction', [[2, 6]], [], 4, '2,6; gaps 2-5; last 6; orphans 0'],
  ['a lost leaf', [[2, 3], 4, [6]], [], 0, '2,3,6; gaps 4-5; last 6; orphans 0'],
  ['two lost leaves', [[2, 3], 4, 6, [8]], [], 0, '2,3,8; gaps 4-7; last 8; orphans 0'],
  ['a lost compacted leaf', [[2], 5, [8, 12]], [], 11, '2,8,12; gaps 5-7; last 12; orphans 0'],
  ['a lost end of a revision', [[2, 3], 3.1, [4]], [], 0, '2,3,4; gaps 3-3; last 4; orphans 0'],
  ['a lost last leaf', [[2, 3], 4], [], 0, '2,3; gaps 4-Infinity; last 3; orphans 0'],
  ['an invalid record', [[2, -3, 4], [5]], [[3, 4, 5]], 0, '2,3,4,5; gaps ; last 5; orphans 3'],
  ['an invalid end of a leaf', [[2, -3], [4]], [[3, 4]], 0, '2,3,4; gaps ; last 4; orphans 3'],
  ['an invalid last record', [[2, -3]], [[3, 4]], 0, '2; gaps 2-Infinity; last 2; orphans 0'],
  ['a copy of the lost leaf', [[2, 3], 4, [6]], [[4, 5]], 0, '2,3,4,5,6; gaps ; last 6; orphans 5'],
  [
    'copies that overlap',
    [[2], 3, [8]],
    [[5, 6, 7, 8], [2, 3, 4], [4, 5], [9]],
    0,
    '2,3,4,5,6,7,8; gaps ; last 8; orphans 7',
  ],
  [
    'a copy inside another',
    [[2], 3, [7]],
    [
      [3, 6],
      [4, 5],
    ],
    0,
    '2,3,4,5,6,7; gaps ; last 7; orphans 6',
  ],
  ['a copy out of order', [[2], 3, [6]], [[5, 3], [4]], 0, '2,3,4,5,6; gaps ; last 6; orphans 5'],
  ['a copy of the middle', [[2], 3, [8]], [[5]], 0, '2,5,8; gaps 3-4,5-7; last 8; orphans 5'],
  ['a copy of the start', [[2], 3, [8]], [[3, 4], [-5]], 0, '2,3,4,8; gaps 4-7; last 8; orphans 4'],
  [
    'a copy below the compaction',
    [[2], 3, [9]],
    [[4, 6]],
    6,
    '2,4,6,9; gaps 3-8; last 9; orphans 6',
  ],
  [
    'a copy across the compaction',
    [[2], 3, [9]],
    [[4, 6]],
    5,
    '2,4,6,9; gaps 3-5,6-8; last 9; orphans 6',
  ],
  ['a copy of the last leaf', [[2], 3], [[3, 4]], 0, '2,3,4; gaps 4-Infinity; last 4; orphans 4'],
]) {
  test(title, () =>
    assert.equal(summaryOf(surveyOf(fileOf(pagesOf(leaves, orphans, compacted)))), expected),
  );
}

test('orphans are searched on request, and by the revisions that they span', () => {
  const survey = surveyOf(fileOf(pagesOf([[2], 3, [9]], [[4, 5], [20]])));
  assert.match(summaryOf(survey, false), /^2,9;/);
  const history = new KeyHistory(survey, { usesOrphans: true });
  const spans = [
    [2, 3],
    [2, 4],
    [5, 8],
    [6, 8],
  ];
  assert.deepEqual(
    spans.map(([from, to]) => history.hasOrphansIn({ from, to })),
    [false, true, true, false],
  );
});

test('an absent bucket is a gap only if the list of buckets is damaged', () => {
  assert.equal(
    summaryOf(surveyOf(fileOf({ 3: [bucketOf('meta', [])] }))),
    '; gaps ; last 1; orphans 0',
  );
  assert.equal(summaryOf(surveyOf(fileOf({}))), '; gaps 1-Infinity; last 1; orphans 0');
  const renamed = { 3: [bucketOf('kez', []), bucketOf('meta', [])], 4: [recordAt(2)] };
  assert.equal(summaryOf(surveyOf(fileOf(renamed))), '2; gaps 2-Infinity; last 2; orphans 2');
});

test('an orphan is left out if its overflow page was reused, or believed checksums contradict it', () => {
  const pages = pagesOf([[2], 3]);
  const isUsed = (bytes, more) => summaryOf(surveyOf(bytes, more)).startsWith('2,3;');
  const large = [recordAt(3, '.'.repeat(PAGE))];
  const bytes = fileOf({ ...pages, 12: large });
  assert.equal(isUsed(bytes), true);
  assert.equal(
    isUsed(
      Buffer.from(bytes)
        .fill(0, 13 * PAGE, 13 * PAGE + 8)
        .fill(13, 13 * PAGE, 13 * PAGE + 1),
    ),
    false,
  );
  const [zeroed, wrong] = [0, 1].map((sum) => checksumsOf(bytes).fill(sum, 13, 14));
  assert.equal(isUsed(bytes, { digest: 1, checksums: zeroed }), true);
  assert.equal(isUsed(bytes, { digest: 1, checksums: wrong }), false);
  assert.equal(isUsed(bytes, { digest: 1, checksums: wrong.map(() => 1) }), true);
});
