// Changes of the membership, read aloud: who may be added and removed when, and what a quorum is
// protected from.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Errors } from '../../src/base/errors.js';
import type { Outcome } from '../../src/server/state/applied.js';
import { urlOf } from '../harness/virtual/cluster-on-virtual-time.js';
import { add, healthyCluster, join, membersOf, promote, remove } from './member-changes.js';
import { startedMember } from '../harness/virtual/member-on-virtual-time.js';

function urls(outcome: Outcome): string[] {
  return membersOf(outcome)
    .flatMap((member) => member.peerUrls)
    .sort();
}

test('a member alone adds a learner, and lets it go again', () => {
  const member = startedMember();
  const added = membersOf(add(member, 'b', true));
  const learner = added.find((one) => one.isLearner) ?? assert.fail('no learner');
  assert.deepEqual(learner.peerUrls, [urlOf('b')]);
  assert.equal(add(member, 'c', true), Errors.tooManyLearners);
  // The id is made of the URL and the second.
  assert.equal(add(member, 'b', true), Errors.memberExist);
  member.time.advance(1000);
  assert.equal(add(member, 'b'), Errors.peerURLExist);
  assert.equal(promote(member, learner.id), Errors.learnerNotReady);
  assert.equal(promote(member, 77n), Errors.memberNotFound);
  assert.equal(promote(member, member.running().localId), Errors.memberNotLearner);
  assert.equal(member.put('k', 'v').kind, 'put');
  assert.equal(membersOf(remove(member, learner.id)).length, 1);
  assert.equal(remove(member, learner.id), Errors.memberNotFound);
});

test('a member that is alone with a voter to come adds no further one', () => {
  const member = startedMember();
  assert.equal(urls(add(member, 'b')).length, 2);
  assert.equal(add(member, 'c'), Errors.memberNotEnoughStarted);
});

test('peer URLs are judged before they reach the log', () => {
  const member = startedMember();
  const { localId } = member.running();
  const update = (peerUrls: string[]): Outcome =>
    member.awaited((server, answer) =>
      server.administration.members.update(localId, peerUrls, answer),
    );
  for (const bad of [[], ['bad'], ['http://a:1', 'http://a:1/x']]) {
    assert.equal(update(bad), Errors.memberBadURLs);
  }
  assert.deepEqual(urls(update(['http://a:1'])), ['http://a:1']);
});

test('a follower takes changes, too; all members hear of them', () => {
  const cluster = healthyCluster('a', 'b', 'c');
  const follower = cluster.follower();
  assert.deepEqual(urls(add(follower, 'd', true)), ['a', 'b', 'c', 'd'].map(urlOf));
  cluster.time.advance(200);
  for (const member of cluster.members.values()) {
    assert.equal(member.running().state.membership.members().length, 4);
  }
});

test('changes that come together are made one after the other', () => {
  const cluster = healthyCluster('a', 'b', 'c');
  const outcomes: Outcome[] = [];
  for (const [member, names] of [
    [cluster.leader(), ['d', 'e']],
    [cluster.follower(), ['f']],
  ] as const) {
    const server = member.running();
    for (const name of names) {
      const { members } = server.administration;
      const record = members.newMember([urlOf(name)], name === 'd') ?? assert.fail('a good URL');
      members.add(record, (outcome) => outcomes.push(outcome));
    }
  }
  cluster.leader().runUntil(() => outcomes.length === 3);
  // Raft would have taken one of them, and left the others without an answer.
  for (const outcome of outcomes) assert.ok(membersOf(outcome).length > 3);
  cluster.time.advance(200);
  const members = cluster.leader().running().state.membership.members();
  assert.equal(members.length, 6);
});

test('no voter is added or removed while the quorum hangs by a thread', () => {
  const cluster = healthyCluster('a', 'b', 'c');
  const leader = cluster.leader();
  const [down, other] = [...cluster.members.values()].filter((member) => member !== leader);
  assert.ok(down !== undefined && other !== undefined);
  cluster.cut(down);
  assert.equal(add(leader, 'd'), Errors.unhealthy);
  assert.equal(remove(leader, other.running().localId), Errors.unhealthy);
  assert.equal(membersOf(remove(leader, down.running().localId)).length, 2);
});

test('the leader is removed: the others go on, and it ends', () => {
  const cluster = healthyCluster('a', 'b', 'c');
  const leader = cluster.leader();
  const others = [...cluster.members.values()].filter((member) => member !== leader);
  const [one, other] = others;
  assert.ok(one !== undefined && other !== undefined);
  const { localId } = leader.running();
  assert.equal(membersOf(remove(one, localId)).length, 2);
  // What is asked now waits for the next leader; the old one would drop it.
  assert.equal(one.running().lead, localId);
  assert.equal(one.put('k', 'v').kind, 'put');
  assert.equal(other.get('k'), 'v');
  leader.runUntil(() => leader.isRemoved);
});

test('all members are asked to leave at once: one stays', () => {
  const cluster = healthyCluster('a', 'b', 'c');
  const outcomes: Outcome[] = [];
  for (const member of cluster.members.values()) {
    const { administration, localId } = member.running();
    administration.members.remove(localId, (outcome) => outcomes.push(outcome));
  }
  const all = [...cluster.members.values()];
  for (let seconds = 0; seconds < 20; seconds++) {
    cluster.time.advance(1000);
    for (const member of all) {
      if (!member.isRemoved || member.running().isRunning() === false) continue;
      member.stop();
    }
  }
  const left = all.filter((member) => !member.isRemoved);
  assert.equal(left.length, 1);
  assert.equal(outcomes.length, 3);
  assert.equal(outcomes.filter((outcome) => outcome.kind === 'members').length, 2);
  assert.equal(left[0]?.put('k', 'v').kind, 'put');
});

test('members come and go until nobody of the founders is left', () => {
  const cluster = healthyCluster('a', 'b', 'c');
  const leader = cluster.leader();
  leader.put('k', 'v');
  for (const [gone, come] of [
    ['a', 'd'],
    ['b', 'e'],
    ['c', 'f'],
  ] as const) {
    join(cluster, come, false);
    cluster.time.advance(5100);
    const member = cluster.member(gone);
    membersOf(remove(cluster.leader(), member.running().localId));
    member.runUntil(() => member.isRemoved);
    member.stop();
    cluster.members.delete(gone);
    const next = cluster.member(come);
    next.runUntil(() => [...cluster.members.values()].some((one) => one.running().isLeader()));
    assert.equal(next.get('k'), 'v');
  }
});
