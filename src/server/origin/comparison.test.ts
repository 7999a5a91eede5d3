// What follows from the report of peer 2 for the restored member 1.

import { test } from 'node:test';
import { assertOutcome, membersOf, originOf } from '../../../test/doubles/scripted-peers.js';
import { compareOrigins } from './comparison.js';

const UNUSED = originOf({ 2: 'blocked', 3: 'blocked' });
const USED = originOf({ 2: 'blocked', 3: 'accepted' });
const NOT_RESTORED = /^it has the data from before this restore$/;

function compare(origin, members, report, hash) {
  const result = compareOrigins(
    { origin, localId: 1n, peerId: 2n },
    { members: membersOf(members), ...report },
    hash,
  );
  return result.state ?? result.reason ?? result.kind;
}

test('restored peers need the same revision and digest, and must not continue an earlier restore', () => {
  const EARLIER = 'earlier-restore';
  for (const [own, members, seen, fields, expected] of [
    [UNUSED, '1r 2r', 'blocked', {}, 'theirs'],
    [UNUSED, '1r 2r', 'blocked', { hash: 5, compactRevision: 5 }, 'theirs'],
    [UNUSED, '1r 2r', 'blocked', { revision: 11 }, /revision 11, and this member at 10/],
    [UNUSED, '1r 2r', 'blocked', { revision: 9 }, /revision 9, and/],
    [UNUSED, '1r 2r', 'blocked', { digest: 'e' }, /other keys/],
    [UNUSED, '1r 2 3', 'blocked', {}, 'theirs'],
    [UNUSED, '1r 2 3', 'earlier', {}, 'theirs'],
    [UNUSED, '1 2 3', 'own', {}, 'theirs'],
    [UNUSED, '1 2 3', 'earlier', {}, EARLIER],
    [UNUSED, '1 2 3', 'accepted', {}, EARLIER],
    [UNUSED, '1 2 3', 'blocked', {}, EARLIER],
    [USED, '1 2 3', 'earlier', {}, EARLIER],
    [UNUSED, '2 3', 'earlier', {}, EARLIER],
    [UNUSED, '2 3', 'accepted', {}, 'theirs'],
    ...['own', 'blocked', 'provisional', 'accepted', undefined].map((state) => [
      USED,
      '1 2 3',
      state,
      {},
      'theirs',
    ]),
  ]) {
    const origin = originOf({ 1: seen }, { nonce: 'theirs', ...fields });
    assertOutcome(compare(own, members, { origin, hasLog: true }), expected, [
      members,
      seen,
      own === USED,
    ]);
  }
});

test('peers that know different restores of one member are compared through the log', () => {
  for (const [peers, inherited, members, third, expected] of [
    [{ 3: 'x' }, undefined, '1r 2 3', 'x', 'theirs'],
    [{ 3: 'x' }, undefined, '1r 2 3', 'y', 'needs-log'],
    [{ 3: 'x' }, undefined, '1r 2r 3r', 'y', 'theirs'],
    [{ 3: 'accepted' }, undefined, '1r 2 3', 'y', 'theirs'],
    [{ 3: 'x' }, { 2: 'earlier' }, '1r 2r 3r', 'blocked', 'needs-log'],
    [{ 3: 'x' }, { 2: 'theirs' }, '1r 2r 3r', 'blocked', 'theirs'],
  ]) {
    const origin = originOf({ 3: third }, { nonce: 'theirs' });
    const own = originOf(peers, { inherited });
    assertOutcome(compare(own, members, { origin, hasLog: true }), expected, [members, third]);
  }
});

test('without an origin, the member list shows whether the peer has served with this member', () => {
  for (const [own, members, hasLog, expected] of [
    [UNUSED, '1 2 3', false, 'accepted'],
    [UNUSED, '1 2 3', true, NOT_RESTORED],
    [UNUSED, '1 2 3r', undefined, NOT_RESTORED],
    [USED, '1 2 3', undefined, 'has-served'],
    [UNUSED, '2 3', undefined, NOT_RESTORED],
    [UNUSED, '1r 3', undefined, NOT_RESTORED],
    [UNUSED, '1r 2 3', undefined, 'needs-hash'],
    [UNUSED, '1 2r 3', undefined, 'needs-hash'],
    [UNUSED, '1r 2r 3r', undefined, 'needs-hash'],
    [UNUSED, '1r 3r', undefined, 'needs-hash'],
    [UNUSED, '', undefined, 'needs-hash'],
  ])
    assertOutcome(compare(own, members, { hasLog }), expected, members);
});

test('a hash decides by its revision, and by its value where that is comparable', () => {
  const [FRESH, LED] = ['1r 2r 3r', '1r 2 3r'];
  for (const [members, currentRevision, fields, expected] of [
    [FRESH, 10, {}, 'accepted'],
    [FRESH, 10, { hash: 78 }, /other keys/],
    [LED, 10, { hash: 78 }, /other keys/],
    [FRESH, 10, { hash: 78, compactRevision: 5 }, 'accepted'],
    [FRESH, 10, { hash: 78, own: { hash: undefined } }, 'accepted'],
    [FRESH, 11, {}, /revision 11/],
    [LED, 11, {}, 'provisional'],
    [LED, 9, {}, /revision 9/],
    [FRESH, 2, {}, /revision 2/],
    [FRESH, 1, {}, 'accepted'],
    [FRESH, 1, { hasLog: true }, /revision 1,/],
  ]) {
    const { own, hasLog, hash = 77, compactRevision = 4 } = fields;
    const result = compare(
      { ...UNUSED, ...own },
      members,
      { hasLog },
      { currentRevision, hash, compactRevision },
    );
    assertOutcome(result, expected, `${members} ${currentRevision} ${JSON.stringify(fields)}`);
  }
});
