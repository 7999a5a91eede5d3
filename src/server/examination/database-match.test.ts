// When a database is proven not to belong to the WAL beside it.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { assertOutcome, membersOf } from '../../../test/doubles/scripted-peers.js';
import { memberJson } from '../../cluster/member-record.js';
import { entryCrc } from '../../storage/bolt/history-stamp.js';
import { checkRestoredDatabase, isJustRestored, LogSample } from './database-match.js';

/** By default, as a restore of three members leaves it. */
function database({ index = 3, term = 1, revision = 9, version, origin } = {}) {
  const backend = {
    consistentIndex: () => index,
    consistentTerm: () => term,
    history: () => ({ origin, terms: [] }),
    get: () => version && Buffer.from(version),
    scan(_bucket, _from, _to, visit) {
      for (const member of membersOf('1 2 3')) visit('', Buffer.from(memberJson(member)));
    },
  };
  return { backend, records: { newestMain: revision } };
}

test('a restored database has data, although it has applied only its members', () => {
  for (const [fields, expected] of [
    [{}, true],
    [{ revision: 2 }, true],
    [{ revision: 1, version: '3.7.0' }, true],
    [{ revision: 1 }, false],
    [{ index: 4 }, false],
    [{ term: 2 }, false],
  ])
    assert.equal(isJustRestored(database(fields)), expected, JSON.stringify(fields));
});

test('a restored database is accepted only beside the WAL of a restore that it has accompanied', () => {
  for (const [name, fields, [snapshotTerm, lastTerm, commit], trusts, expected] of [
    ['a fresh restore', {}, [1, 1, 3], false, undefined],
    ['has served', { index: 50, term: 2 }, [2, 2, 90], false, undefined],
    ['a bootstrapped WAL', {}, [0, 2, 90], true, /the WAL is not/],
    ['a compacted WAL', {}, [2, 2, 90], true, /the WAL is not/],
    ['the WAL of an earlier restore', {}, [1, 2, 4], false, /has never started/],
    ["on the operator's word", {}, [1, 2, 4], true, undefined],
    ['killed in its first start', { origin: { revision: 9 } }, [1, 2, 4], false, undefined],
    ['nothing more committed', {}, [1, 2, 3], false, undefined],
    ['no leader yet', {}, [1, 1, 4], false, undefined],
  ]) {
    const replay = { snapshot: { term: snapshotTerm }, hardState: { commit }, lastTerm };
    assertOutcome(checkRestoredDatabase(database(fields), replay, trusts), expected, name);
  }
});

test('an entry differs if its term is equal or it is committed', () => {
  const [own, other] = ['own', 'other'].map((text) => Buffer.from(text));
  const mark = (index) => ({ index, term: 2, crc: entryCrc(own) });
  const isDifferent = (entries, snapshotIndex, commit) => {
    const sample = new LogSample({ terms: [mark(5)], last: mark(8) });
    for (const [index, term, data] of entries) sample.add({ index, term, data });
    const replay = { snapshot: { index: snapshotIndex }, hardState: { commit } };
    return sample.difference(replay) !== undefined;
  };
  for (const [name, entries, snapshotIndex, commit, expected] of [
    ['equal', [[5, 2, own]], 0, 9, false],
    ['not named by the database', [[6, 3, other]], 0, 9, false],
    ['the first of a term', [[5, 2, other]], 0, 0, true],
    ['the last', [[8, 2, other]], 0, 0, true],
    ['empty', [[8, 2, undefined]], 0, 0, true],
    ['another term, committed', [[8, 3, own]], 7, 8, true],
    ['another term, not committed', [[8, 1, other]], 0, 7, false],
    ['replaced by a snapshot', [[8, 1, other]], 8, 9, false],
    [
      'replaced by a later record',
      [
        [8, 1, other],
        [8, 2, own],
      ],
      0,
      9,
      false,
    ],
  ])
    assert.equal(isDifferent(entries, snapshotIndex, commit), expected, name);
});
