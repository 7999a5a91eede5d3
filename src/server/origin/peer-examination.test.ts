// One examination of peer 2 by the restored member 1: which evidence accepts it, and which does not.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  assertOutcome,
  goPeer,
  membershipOf,
  originOf,
  restoredPeer,
  ScriptedPeers,
} from '../../../test/doubles/scripted-peers.js';
import { Errors } from '../../base/errors.js';
import { PeerExamination } from './peer-examination.js';

const SAME = 'same accepted';
const NOT_RESTORED = /^different it has the data from before/;
const NO_QUORUM = /^unknown .*no quorum confirms/;
const theirs = (fields = {}) => originOf({}, { nonce: 'theirs', ...fields });

/** `caughtUp`: the members after a linearizable read, or its error. Without it, the member boots. */
function start({
  peers = {},
  states = { 2: 'blocked', 3: 'blocked' },
  members = '1r 2r 3r',
  ...more
}) {
  const { removed = [], caughtUp, store = {} } = more;
  const world = new ScriptedPeers(peers);
  let membership = membershipOf(members, removed);
  const hashed = [];
  const hashKv = (revision, done) => {
    hashed.push(revision);
    return world.time.after(1, () => done(store.own ?? { hash: 77, compactRevision: 4 }));
  };
  const running = {
    state: () => ({ membership, store: { currentRevision: 12, keysCount: 1, hashKv, ...store } }),
    read: (done) =>
      world.time.after(1, () => {
        if (typeof caughtUp === 'string') membership = membershipOf(caughtUp);
        done(typeof caughtUp === 'string' ? undefined : caughtUp);
      }),
  };
  const ports = {
    ...{
      ...world.ports,
      timeoutMs: 100,
      surveyMs: 50,
      announcedUrls: () => [],
      origin: originOf(states),
    },
    ...{ membership: () => membership, running: () => caughtUp && running },
  };
  const examination = new PeerExamination(ports, 2n, ({ kind, state, reason }) =>
    world.done(`${kind} ${state ?? reason}`),
  );
  examination.start();
  return { world, examination, hashed };
}

function assertResults(rows) {
  for (const [name, situation, expected] of rows)
    assertOutcome(start(situation).world.result(), expected, name);
}

test('the own log or the report of the peer decides', () => {
  const go = goPeer('1r 2r 3r');
  assertResults([
    ['it has served in this log', { members: '1 2 3' }, SAME],
    [
      'in a log from a provisional peer',
      { members: '1 2 3', states: { 2: 'blocked', 3: 'provisional' } },
      'unknown refused',
    ],
    ['removed', { members: '1 3', removed: [2n], states: { 3: 'provisional' } }, SAME],
    ['unreachable', {}, 'unknown refused'],
    ['same origin', { peers: { 2: restoredPeer('1r 2r', theirs()) } }, 'same theirs'],
    ['other data', { peers: { 2: restoredPeer('1r 2r', theirs({ digest: 'e' })) } }, /^different/],
    [
      'other cluster',
      { peers: { 2: restoredPeer('1r 2r', theirs(), { clusterId: 7n }) } },
      /^unknown it belongs to cluster 7/,
    ],
    ['same hash', { peers: { 2: go } }, SAME],
    ['other hash', { peers: { 2: goPeer('1r 2r 3r', { hash: 1 }) } }, /^different .*other keys/],
    ['no hash', { peers: { 2: { ...go, '/members/hashkv': undefined } } }, 'unknown no response'],
    [
      'slow hash',
      { peers: { 2: { ...go, '/members/hashkv': { ...go['/members/hashkv'], delayMs: 50_000 } } } },
      SAME,
    ],
  ]);
});

test('the member list is requested again after the hash of the current revision', () => {
  const peer = goPeer('1r 2r 3r');
  const hashKv = ({ body }) => {
    assert.equal(Buffer.from(body).toString(), '{"revision":0}');
    Object.assign(peer, goPeer('1r 2 3', { revision: 11 }));
    return peer['/members/hashkv'];
  };
  peer['/members/hashkv'] = hashKv;
  assert.equal(start({ peers: { 2: peer } }).world.result(), 'same provisional');
});

test('an accepted peer with its original directory can confirm that the peer has served', () => {
  const witness = (state, peer) => ({ states: { 2: 'blocked', 3: state }, peers: { 3: peer } });
  const UNKNOWN = 'unknown refused';
  assertResults([
    ['restored witness', witness('theirs', restoredPeer('2 3', theirs())), SAME],
    ['Go witness', witness('accepted', goPeer('2 3')), SAME],
    ['it has not served', witness('theirs', restoredPeer('2r 3', theirs())), UNKNOWN],
    ['restored again', witness('earlier', restoredPeer('2 3', theirs())), UNKNOWN],
    ['put back to old data', witness('theirs', goPeer('2 3')), UNKNOWN],
    ['unreachable witness', witness('accepted', undefined), UNKNOWN],
    ...['blocked', 'provisional', undefined].map((state) => [
      state,
      witness(state, goPeer('2 3')),
      UNKNOWN,
    ]),
    [
      'the second witness',
      {
        members: '1r 2r 3r 4r',
        states: { 2: 'blocked', 3: 'accepted', 4: 'accepted' },
        peers: { 3: goPeer('2') },
      },
      SAME,
    ],
  ]);
  const { world } = start({ states: { 2: 'blocked', 3: 'provisional' } });
  world.result();
  assert.deepEqual(world.asked, ['2 /members/origin']);
});

test('a peer that has served, or is no member, must appear in the log after a linearizable read', () => {
  const served = { peers: { 2: goPeer('1 2 3') }, states: { 2: 'blocked', 3: 'accepted' } };
  const outsider = { members: '1 3', states: { 3: 'accepted' } };
  assertResults([
    ['during boot', served, NO_QUORUM],
    ['no quorum', { ...served, caughtUp: Errors.timeout }, NO_QUORUM],
    ['served since the restore', { ...served, caughtUp: '1 2 3' }, SAME],
    ['served only before', { ...served, caughtUp: '1 2r 3' }, NOT_RESTORED],
    ['added since', { ...outsider, caughtUp: '1 2u 3' }, SAME],
    ['never added', { ...outsider, caughtUp: '1 3' }, NOT_RESTORED],
    [
      'provisional, but no member',
      { ...outsider, states: { 2: 'provisional' }, caughtUp: '1 3' },
      NOT_RESTORED,
    ],
  ]);
});

const provisional = (hash = {}, store = {}) => ({
  ...{ states: { 2: 'provisional' }, members: '1 2 3', caughtUp: '1 2 3', store },
  peers: { 2: goPeer('1 2 3', { revision: 12, ...hash }) },
});

test('a provisional peer must have the same hash after the same entries', () => {
  const OTHER = /^different it has other data after/;
  assertResults([
    ['same', provisional(), SAME],
    ['behind', provisional({ revision: 11 }), SAME],
    ['ahead', provisional({ revision: 13 }), OTHER],
    ['other hash', provisional({ hash: 1 }), OTHER],
    ['other hash without keys', provisional({ hash: 1 }, { keysCount: 0 }), SAME],
    ['other compaction', provisional({ compactRevision: 5 }), /^unknown .*compactions/],
    ['compacted', provisional({}, { own: Errors.compacted }), /^unknown .*compactions/],
    ['during boot', { ...provisional(), caughtUp: undefined }, NO_QUORUM],
  ]);
  for (const [revision, expected] of [
    [12, 0],
    [11, 11],
  ]) {
    const { world, hashed } = start(provisional({ revision }));
    world.result();
    assert.deepEqual(hashed, [expected]);
  }
});

test('a cancelled examination has no result, and starts no more work', () => {
  for (const [situation, delayMs] of [
    [{}, 0],
    [provisional(), 0],
    [provisional(), 2],
  ]) {
    const { world, examination } = start(situation);
    world.assertCancels(examination, delayMs);
  }
  for (const caughtUp of ['1 2 3', Errors.timeout]) {
    const { world, examination, hashed } = start({ ...provisional(), caughtUp });
    world.time.advance(1);
    examination.cancel();
    world.time.advance(10);
    assert.deepEqual([world.results, hashed], [[], []]);
  }
});
