// Which stored puts are anchors, which no entry has, and when the WAL should have had them.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { put } from '../../../test/doubles/mvcc-requests.js';
import { entriesOf, putOf, SalvageWorld, txnOf } from '../../../test/doubles/salvage-world.js';
import { encodeKeyValue, newKeyValue } from '../../wire/gen/mvccpb.js';
import { LISTED_MAX } from './damage.js';
import { align } from './log-alignment.js';
import { patched } from './log-patches.js';

/** Each letter of `stored` is a put from revision 2 on; `-` is a deletion, and `_` a raised revision. */
function alignmentOf(stored, logged, { index, lost = [], isRestored } = {}) {
  const requests = [...logged].map((key) =>
    key < 'a' ? txnOf(put(key.toLowerCase())) : putOf(key),
  );
  const world = new SalvageWorld();
  const entries = entriesOf(requests).filter((entry) => !lost.includes(entry.index));
  world.writeLog(isRestored ? entries.toSpliced(1, 0, { snapshot: 1 }) : entries);
  const records = [...stored].map((key, i) => ({
    main: i + 2,
    sub: 0,
    isTombstone: key === '-',
    bytes: key === '_' ? new Uint8Array(0) : encodeKeyValue(newKeyValue({ key })),
  }));
  return align({ survey: { index }, records: () => records }, world.survey().log);
}

// The first request is entry 3. A capital is a put in a Txn.
for (const [title, stored, logged, options, expected] of [
  [
    'the keys of a restored snapshot',
    'xab',
    'ab',
    { isRestored: true },
    '3@3,4@4; unlogged x; contradicted ; false',
  ],
  ['a raised revision', 'a_', 'a', {}, '2@3; unlogged ; contradicted ; true'],
  ['all puts are logged', 'ab-_c', 'aBc', {}, '2@3,3@4,6@5; unlogged ; contradicted ; true'],
  ['a put that is logged twice', 'ab', 'aab', {}, '3@5; unlogged ; contradicted ; true'],
  ['a put that is stored three times', 'aaab', 'ab', {}, '5@4; unlogged ; contradicted ; true'],
  ['a put after the stored index', 'ab', 'ab', { index: 3 }, '2@3; unlogged ; contradicted ; true'],
  ['the only put is wrong', 'x', 'a', {}, '; unlogged x; contradicted x; true'],
  ['one more put is wrong than right', 'axy', 'abc', {}, '2@3; unlogged xy; contradicted xy; true'],
  [
    'two more are wrong than right',
    'axyz',
    'abcd',
    {},
    '2@3; unlogged xyz; contradicted xyz; false',
  ],
  [
    'a wrong put before the first anchor of a purged WAL',
    'xb',
    'ab',
    { lost: [1] },
    '3@4; unlogged x; contradicted ; false',
  ],
  [
    'a wrong put after a Put',
    'axc',
    'abc',
    { lost: [1] },
    '2@3,4@5; unlogged x; contradicted x; false',
  ],
  [
    'a wrong put after a Txn',
    'axc',
    'Abc',
    { lost: [1] },
    '2@3,4@5; unlogged x; contradicted ; false',
  ],
  [
    'a wrong put whose entry is lost',
    'axc',
    'abc',
    { lost: [4] },
    '2@3,4@5; unlogged x; contradicted ; false',
  ],
  [
    'wrong puts around a lost entry',
    'axcdey',
    'abcdef',
    { lost: [6] },
    '2@3,4@5,6@7; unlogged xdy; contradicted xy; false',
  ],
  [
    'a wrong put after the end of the WAL',
    'ax',
    'a',
    { index: 4 },
    '2@3; unlogged x; contradicted ; false',
  ],
  [
    'a WAL that is too long to compare',
    'a',
    'a',
    { index: 1_000_002 },
    '2@3; unlogged ; contradicted ; false',
  ],
]) {
  test(title, () => {
    const { anchors, unlogged, contradicted, isLogComplete } = alignmentOf(stored, logged, options);
    const keys = (records) => records.map(({ key }) => key).join('');
    const pairs = anchors.map(({ revision, index }) => `${revision}@${index}`);
    assert.equal(
      `${pairs}; unlogged ${keys(unlogged)}; contradicted ${keys(contradicted)}; ${isLogComplete}`,
      expected,
    );
  });
}

test('only the newest unlogged puts are kept', () => {
  const { unlogged } = alignmentOf('x'.repeat(2 * LISTED_MAX), 'a');
  assert.deepEqual([unlogged.length, unlogged[0].main], [LISTED_MAX, LISTED_MAX + 2]);
});

test('a patch replaces the records of its revisions, and no others', () => {
  const stored = [2, 3, 4, 5, 9].map((main) => ({ main, name: `${main}` }));
  const patches = [
    [3, 4],
    [6, 6],
    [7, 8],
    [10, Number.POSITIVE_INFINITY],
  ].map(([from, to]) => ({ from, to, records: [{ name: `from ${from}` }] }));
  assert.equal(
    [...patched(stored, patches)].map(({ name }) => name).join(),
    '2,from 3,5,from 6,from 7,9,from 10',
  );
});
