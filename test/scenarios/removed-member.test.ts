// The end of a member that the others have removed, read aloud.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { isEtcdError } from '../../src/base/errors.js';
import type { MemberOnVirtualTime } from '../harness/virtual/member-on-virtual-time.js';
import { healthyCluster } from './member-changes.js';

const REMOVED = 'the member has been permanently removed from the cluster';

function remove(asked: MemberOnVirtualTime, member: MemberOnVirtualTime): void {
  const { localId } = member.running();
  const outcome = asked.awaited(({ administration }, answer) =>
    administration.members.remove(localId, answer),
  );
  assert.ok(!isEtcdError(outcome), 'removed');
}

test('a removed member says so, ends, and does not start again', () => {
  const cluster = healthyCluster('a', 'b', 'c');
  const removed = cluster.follower();
  const leader = cluster.leader();
  remove(leader, removed);
  assert.ok(!removed.isRemoved, 'the others may still need to hear from it');
  removed.runUntil(() => removed.isRemoved);
  const said = removed.lines.filter((line) => line.startsWith('warn'));
  assert.ok(said.some((line) => line.includes(REMOVED)));
  assert.ok(said.some((line) => line.includes('data-dir used by this member must be removed')));
  removed.stop();
  removed.start();
  assert.equal(removed.refusal, REMOVED);
  assert.equal(leader.put('k', 'goes on').kind, 'put');
});

test('a leader that is removed leaves the cluster to the others', () => {
  const cluster = healthyCluster('a', 'b', 'c');
  const removed = cluster.leader();
  const other = cluster.follower();
  remove(other, removed);
  removed.runUntil(() => removed.isRemoved);
  removed.stop();
  assert.equal(other.put('k', 'goes on').kind, 'put');
  assert.notEqual(other.running().lead, removed.running().localId);
});

test('who stays of two leads at once', () => {
  const cluster = healthyCluster('a', 'b');
  const removed = cluster.leader();
  const staying = cluster.follower();
  remove(removed, removed);
  // Long before it would miss the leader: until then nothing says on its disk that it is alone.
  cluster.time.advance(20);
  assert.ok(staying.running().isLeader());
  assert.equal(staying.put('k', 'goes on').kind, 'put');
});

test('a removed leader is there for who could not hear of it', () => {
  const cluster = healthyCluster('a', 'b');
  const removed = cluster.leader();
  const staying = cluster.follower();
  remove(removed, removed);
  cluster.cut(staying);
  cluster.time.advance(10_000);
  assert.ok(!removed.isRemoved);
  cluster.mend();
  assert.equal(staying.put('k', 'goes on').kind, 'put');
});

test('who leads alone after a removal knows that at its next start', () => {
  const cluster = healthyCluster('a', 'b');
  const staying = cluster.leader();
  const removed = cluster.follower();
  remove(staying, removed);
  // Nothing was written since.
  staying.abandon();
  removed.runUntil(() => removed.isRemoved);
  removed.stop();
  staying.start();
  assert.equal(staying.put('k', 'goes on').kind, 'put');
});

test('a member that was away when it was removed is told by the others', () => {
  const cluster = healthyCluster('a', 'b', 'c');
  const removed = cluster.follower();
  cluster.cut(removed);
  remove(cluster.leader(), removed);
  cluster.mend();
  removed.runUntil(() => removed.isRemoved);
});
