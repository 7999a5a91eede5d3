// The entries that --force-new-cluster adds to a log, and the logs that it refuses.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { assertOutcome, membersOf, urlOf } from '../../../test/doubles/scripted-peers.js';
import { fromUtf8, utf8 } from '../../base/bytes.js';
import { silentLogger } from '../../base/log.js';
import { memberJson, promotionJson } from '../../cluster/member-record.js';
import {
  ConfChangeType,
  decodeConfChange,
  EntryType,
  encodeConfChange,
  newConfChange,
} from '../../wire/gen/raftpb.js';
import { forceNewCluster, membersAfter } from './force-new-cluster.js';

const { addNode, addLearnerNode, removeNode, updateNode } = ConfChangeType;
const CONSISTENT_INDEX = 10;
const UNKNOWN = { ...membersOf('1u')[0], peerUrls: ['http://localhost:2380'] };

const backendOf = (members) => ({
  consistentIndex: () => CONSISTENT_INDEX,
  scan(_bucket, _from, _to, visit) {
    for (const member of membersOf(members)) visit('', utf8(memberJson(member)));
  },
});

function change(type, nodeId, context = '', index = CONSISTENT_INDEX + 1) {
  const data = encodeConfChange(newConfChange({ type, nodeId, context: utf8(context) }));
  return { type: EntryType.confChange, term: 4, index, data };
}

function force(members, entries, lastIndex = entries.at(-1).index) {
  const hardState = { term: 5, vote: 2n, commit: 9 };
  const replay = { hardState, entries, lastIndex, nodeId: 1n, clusterId: 7n };
  return forceNewCluster(backendOf(members), replay, silentLogger);
}

const entriesAt = (...indexes) =>
  indexes.map((index) => ({ type: EntryType.normal, term: 4, index }));

test('the log must reach the consistent index, and have every later entry', () => {
  for (const [indexes, lastIndex, expected] of [
    [[11, 12], 12, 'forced'],
    [[9, 10], 10, 'forced'],
    [[], 10, 'forced'],
    [[12, 13], 13, /from index 11; the WAL contains 12 to 13/],
    [[8, 9], 9, /contains 8 to 9/],
    [[], 11, /contains 12 to 11/],
    [[], 9, /contains 10 to 9/],
  ]) {
    const result = force('1 2', entriesAt(...indexes), lastIndex);
    assertOutcome(typeof result === 'string' ? result : 'forced', expected, [indexes, lastIndex]);
  }
});

test('uncommitted entries stay, and are committed with the removals in the current term', () => {
  const { entries, added, hardState } = force('1 2 3', entriesAt(10, 11));
  assert.deepEqual(entries, [...entriesAt(10, 11), ...added]);
  assert.deepEqual(
    added.map(({ type, term, index }) => [type, term, index]),
    [12, 13].map((index) => [EntryType.confChange, 5, index]),
  );
  assert.deepEqual(hardState, { term: 5, vote: 2n, commit: 13 });
});

test('this member becomes a voter before the others are removed, in the order of their IDs', () => {
  const removal = (id) => [removeNode, id, ''];
  for (const [members, entries, expected] of [
    ['1', entriesAt(10), []],
    ['10 1 3l 2', entriesAt(10), [2n, 3n, 10n].map(removal)],
    ['2 1l', entriesAt(10), [[addNode, 1n, promotionJson(1n)], removal(2n)]],
    ['2', entriesAt(10), [[addNode, 1n, memberJson(UNKNOWN)], removal(2n)]],
    ['1', [change(addNode, 4n)], [removal(4n)]],
    ['1 2', [change(removeNode, 1n)], [[addNode, 1n, memberJson(UNKNOWN)], removal(2n)]],
  ]) {
    const changes = force(members, entries).added.map(({ data }) => decodeConfChange(data));
    const found = changes.map(({ type, nodeId, context }) => [
      type,
      nodeId,
      context ? fromUtf8(context) : '',
    ]);
    assert.deepEqual(found, expected, members);
  }
});

test('configuration changes after the consistent index count', () => {
  const json = (text, fields = {}) => memberJson({ ...membersOf(text)[0], ...fields });
  const moved = { peerUrls: [urlOf(9)] };
  const [two, three] = membersOf('2 3l');
  for (const [name, entry, expected] of [
    ['applied removal', change(removeNode, 2n, '', CONSISTENT_INDEX), [two, three]],
    ['removal', change(removeNode, 2n), [three]],
    ['normal entry', { ...change(removeNode, 2n), type: EntryType.normal }, [two, three]],
    ['no data', { ...change(removeNode, 2n), data: undefined }, [two, three]],
    ['new voter', change(addNode, 4n, json('4u')), membersOf('2 3l 4u')],
    ['new learner', change(addLearnerNode, 4n, json('4ul')), membersOf('2 3l 4ul')],
    ['no context', change(addNode, 1n), [two, three, UNKNOWN]],
    ['promotion', change(addNode, 3n, promotionJson(3n)), membersOf('2 3')],
    ['update', change(updateNode, 3n, json('3u', moved)), [two, { ...three, ...moved }]],
    ['update of no member', change(updateNode, 4n, json('4u')), [two, three]],
  ])
    assert.deepEqual(membersAfter(backendOf('2 3l'), { entries: [entry] }), expected, name);
});
