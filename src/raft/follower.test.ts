// What a follower acknowledges.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { at, bytes, openCluster, settle } from '../../test/harness/raft/raft-member.js';
import { Kind } from './messages.js';

test('with skipsCommitAcks, a follower acknowledges a proposal once', () => {
  for (const skipsCommitAcks of [false, true]) {
    const members = openCluster(3, { skipsCommitAcks });
    let acks = 0;
    at(members, 0).raft.propose(bytes('a'));
    settle(members, ({ type, from }) => {
      if (type === Kind.appResp && from === 2n) acks++;
      return false;
    });
    assert.equal(acks, skipsCommitAcks ? 1 : 2);
    assert.deepEqual(at(members, 1).applied, ['a']);
  }
});

test('with skipsCommitAcks, the next heartbeat makes up for a lost acknowledgement', () => {
  const members = openCluster(3, { skipsCommitAcks: true });
  const { raft } = at(members, 0);
  raft.propose(bytes('a'));
  settle(members, ({ type, from }) => type === Kind.appResp && from === 2n);
  raft.transferLeadership(2n);
  raft.tick();
  settle(members);
  assert.equal(at(members, 1).raft.role, 'StateLeader');
});

test('a follower that applies ahead reports a gap before its disk completes a write', () => {
  for (const appliesAhead of [false, true]) {
    const [leader, follower] = openCluster(3).map(({ raft }) => raft);
    const appends = ['lost', 'next'].map((data) => {
      leader.propose(bytes(data));
      return leader.ready().messages.find(({ to }) => to === follower.id);
    });
    follower.allowApplyAhead(appliesAhead);
    follower.step(appends[1]);
    const rejections = follower.ready().messages.filter(({ reject }) => reject);
    assert.equal(rejections.length, Number(appliesAhead));
  }
});
