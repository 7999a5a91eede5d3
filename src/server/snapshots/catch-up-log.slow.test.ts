// The log that is kept for slow followers is bounded by --max-wals, as well as by its entries.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { startedCluster } from '../../../test/harness/virtual/cluster-on-virtual-time.js';
import {
  type MemberOnVirtualTime,
  startedMember,
} from '../../../test/harness/virtual/member-on-virtual-time.js';

/** A segment has about 64 entries, as with values of 1 MB. */
const OPTIONS = { snapshotCount: 20, walsMax: 1, walSegmentBytes: 65_536, purgeIntervalMs: 500 };

function write(member: MemberOnVirtualTime, count: number): void {
  for (let i = 0; i < count; i++) member.put(`key ${i}`, 'x'.repeat(950));
  member.time.advance(1000);
}

function segmentCount(member: MemberOnVirtualTime): number {
  return member.disk.list('/data/member/wal').filter((name) => name.endsWith('.wal')).length;
}

function awaitCatchUp(member: MemberOnVirtualTime, leader: MemberOnVirtualTime): void {
  member.runUntil(() => member.running().appliedIndex >= leader.running().committedIndex);
  member.time.advance(100);
  assert.equal(member.hash(), leader.hash());
}

test('a single member keeps --max-wals segments, and starts from them', () => {
  const member = startedMember(OPTIONS);
  write(member, 300);
  assert.equal(segmentCount(member), 1);
  const hash = member.hash();
  member.abandon();
  assert.equal(startedMember(OPTIONS, member).hash(), hash);
});

test('a follower catches up from the log after short absences, and by snapshot after a long one', () => {
  const cluster = startedCluster(['a', 'b', 'c'], OPTIONS);
  const [leader, follower] = [cluster.leader(), cluster.follower()];
  for (const count of [50, 50, 50, 50, 300]) {
    cluster.cut(follower);
    write(leader, count);
    assert.ok(segmentCount(leader) <= 2, `${segmentCount(leader)} segments`);
    cluster.mend();
    awaitCatchUp(follower, leader);
    assert.equal(cluster.snapshotsSent, count === 300 ? 1 : 0);
  }
});

test('a follower that is slow after its snapshot needs no second one', () => {
  const cluster = startedCluster(['a', 'b', 'c'], OPTIONS);
  const [leader, follower] = [cluster.leader(), cluster.follower()];
  cluster.cut(follower);
  write(leader, 300);
  cluster.loses = ({ to, entries }) => to === follower.running().localId && entries.length > 0;
  cluster.mend();
  for (let second = 0; second < 40; second++) write(leader, 15);
  assert.ok(follower.running().appliedIndex < leader.running().appliedIndex - 500);
  cluster.loses = () => false;
  awaitCatchUp(follower, leader);
  assert.equal(cluster.snapshotsSent, 1);
  cluster.time.advance(2000);
  assert.deepEqual([...cluster.members.values()].map(segmentCount), [2, 2, 2]);
});
