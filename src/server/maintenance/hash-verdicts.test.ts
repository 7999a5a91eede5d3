// Who is accused of holding something else, case by case.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { accusedByLeader, differsFromPeers, judgeCompaction } from './hash-verdicts.js';
import type { PeerAnswered } from './peer-hashes.js';

const LEADER = 1n;

function peer(id: bigint, hash: number, compactRevision = 5, currentRevision = 9): PeerAnswered {
  return { id, answer: { hash, compactRevision, currentRevision } };
}

const SILENT: PeerAnswered = { id: 9n, answer: 'no response' };

function own(hash: number, more: { compactRevision?: number; revision?: number } = {}) {
  const { compactRevision = 5, revision = 9 } = more;
  const revisions = { compactRevision, hashRevision: revision, currentRevision: revision };
  return { hash, ...revisions, isAnyLive: true };
}

test('a start: only a difference with one compact revision counts', () => {
  assert.equal(differsFromPeers(own(7), [peer(2n, 7), peer(3n, 7)]), false);
  assert.equal(differsFromPeers(own(7), [peer(2n, 7), peer(3n, 8)]), true);
  assert.equal(differsFromPeers(own(7), [peer(2n, 8, 6), SILENT]), false);
  const ofNothing = { ...own(7), isAnyLive: false };
  assert.equal(differsFromPeers(ofNothing, [peer(2n, 8)]), false, 'without a key it tells nothing');
});

test('the leader: who is ahead of it, or differs from it, is accused; or it accuses itself', () => {
  const leader = { id: LEADER, before: own(7), after: own(7) };
  assert.equal(accusedByLeader(leader, [peer(2n, 7), SILENT]), undefined);
  assert.equal(accusedByLeader(leader, [peer(2n, 7), peer(3n, 8), peer(4n, 9), peer(5n, 7)]), 3n);
  assert.equal(accusedByLeader(leader, [peer(2n, 8, 4)]), undefined, 'it has compacted less');
  assert.equal(accusedByLeader(leader, [peer(2n, 7, 6), peer(3n, 7)]), 2n, 'it has compacted more');
  assert.equal(
    accusedByLeader(leader, [peer(2n, 7, 5, 10), peer(3n, 7)]),
    2n,
    'it has written more',
  );
  const empty = { ...leader, before: { ...own(7), isAnyLive: false } };
  assert.equal(accusedByLeader(empty, [peer(2n, 8)]), undefined, 'no key was left');
  const changed = { ...leader, after: own(8) };
  assert.equal(accusedByLeader(changed, [peer(2n, 8)]), LEADER);
  const moved = { ...leader, after: own(8, { revision: 12 }) };
  assert.equal(accusedByLeader(moved, [peer(2n, 7, 5, 11)]), undefined, 'writes came meanwhile');
});

test('a compaction: the majority is right; without one it may be anybody', () => {
  const leader = { id: LEADER, hash: 7, compactRevision: 5 };
  const judge = (...peers: PeerAnswered[]) => judgeCompaction(leader, peers);
  const different = (among: 'all' | 'some', ...accused: bigint[]) => ({
    ...{ kind: 'different', accused, among },
  });
  assert.deepEqual(judge(peer(2n, 7), peer(3n, 7)), { kind: 'equal', among: 'all' });
  assert.deepEqual(judge(peer(2n, 7), SILENT), { kind: 'equal', among: 'some' });
  assert.deepEqual(judge(peer(2n, 8, 4), peer(3n, 7)), { kind: 'equal', among: 'some' });
  assert.deepEqual(judge(peer(2n, 8), peer(3n, 7)), different('all', 2n));
  assert.deepEqual(judge(peer(2n, 8), peer(3n, 8)), different('all', LEADER));
  assert.deepEqual(judge(peer(2n, 8), peer(3n, 9)), different('all'));
  assert.deepEqual(judge(peer(2n, 8)), different('all'));
  assert.deepEqual(judge(peer(2n, 8), SILENT), different('some'));
});

test('the leader accuses itself if it is the minority, and no member without a majority', () => {
  const accused = (...peers) =>
    accusedByLeader({ id: LEADER, before: own(7), after: own(7) }, peers);
  const learner = (id, hash) => ({ ...peer(id, hash), isLearner: true });
  assert.equal(accused(peer(2n, 8), peer(3n, 8)), LEADER);
  assert.equal(accused(peer(2n, 7, 5, 10), peer(3n, 7, 5, 10)), LEADER, 'it has lost writes');
  assert.equal(accused(peer(2n, 8), peer(3n, 8), learner(4n, 7), learner(5n, 7)), LEADER);
  assert.equal(accused(peer(2n, 7), SILENT, learner(4n, 8)), 4n);
  assert.equal(accused(peer(2n, 8)), 0n);
  assert.equal(accused(learner(2n, 8)), 0n);
  assert.equal(accused(peer(2n, 8), SILENT), 0n);
  assert.equal(accused(peer(2n, 8), peer(3n, 9)), 0n);
});
