// --auto-defrag-ratio on virtual time: when it runs, when it must not, and the NOSPACE alarm.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Errors } from '../../../src/base/errors.js';
import { AlarmAction, AlarmType, encodeAlarmRequest } from '../../../src/wire/gen/etcdserverpb.js';
import { RequestKind } from '../../../src/wire/internal-raft-request.js';
import { startedCluster } from '../../harness/virtual/cluster-on-virtual-time.js';
import { startedMember } from '../../harness/virtual/member-on-virtual-time.js';

const ON = { autoDefragRatio: 0.5, autoDefragMinBytes: 100_000 };
const VALUE = 'x'.repeat(50_000);
const stateOf = (member) => member.running().state;
const sizeOf = (member) => stateOf(member).backend.sizeBytes();
const logged = (member, text) => member.lines.filter((line) => line.includes(text)).length;
const compact = (member) => member.compact(stateOf(member).store.currentRevision);

/** Three quarters of its 1 MB are history. */
function written(options) {
  const member = startedMember(options);
  for (let i = 0; i < 20; i++) member.put(`k${i % 5}`, VALUE);
  return member;
}

test('an idle member keeps its history, and shrinks once after a compaction', () => {
  const member = written(ON);
  member.time.advance(30_000);
  assert.equal(stateOf(member).store.compactRevision, -1);
  assert.ok(sizeOf(member) > 1e6);
  compact(member);
  const hash = member.hash();
  member.time.advance(90_000);
  assert.ok(sizeOf(member) < 400_000);
  assert.equal(member.hash(), hash);
  assert.equal(logged(member, 'starting automatic defragmentation'), 1);
});

test('nothing happens by default, or below either threshold', () => {
  for (const options of [
    { autoDefragMinBytes: 0 },
    { ...ON, autoDefragRatio: 0.95 },
    { ...ON, autoDefragMinBytes: 5e6 },
  ]) {
    const member = written(options);
    compact(member);
    member.time.advance(30_000);
    assert.ok(sizeOf(member) > 1e6, JSON.stringify(options));
  }
});

test('it waits for enough disk space, with one warning a minute', () => {
  const member = written(ON);
  member.disk.freeBytes = () => 400_000;
  compact(member);
  member.time.advance(90_000);
  assert.equal(logged(member, 'automatic defragmentation failed'), 2);
  assert.ok(sizeOf(member) > 1e6);
  member.disk.freeBytes = () => 1e9;
  member.time.advance(60_000);
  assert.ok(sizeOf(member) < 400_000);
});

test('a failure on a database that a snapshot has replaced delays no run', () => {
  const options = { ...ON, snapshotCount: 10, snapshotCatchupEntries: 2 };
  const cluster = startedCluster(['a', 'b', 'c'], options);
  const [leader, behind] = [cluster.leader(), cluster.follower()];
  const write = () => {
    for (let i = 0; i < 30; i++) leader.put('k', VALUE);
    leader.time.advance(1000);
  };
  behind.disk.freeBytes = () => 1000;
  write();
  compact(leader);
  leader.time.advance(5000);
  assert.equal(logged(behind, 'automatic defragmentation failed'), 1);
  behind.disk.freeBytes = () => 1e9;
  cluster.cut(behind);
  write();
  cluster.mend();
  leader.time.advance(5000);
  assert.ok(logged(behind, 'applied snapshot') > 0);
  compact(leader);
  leader.time.advance(5000);
  assert.ok(sizeOf(behind) < 400_000);
});

test('a full cluster recovers after a compaction, whatever the thresholds', () => {
  const options = { autoDefragRatio: 0.99, quotaBackendBytes: 1e6 };
  const cluster = startedCluster(['a', 'b', 'c'], options);
  const member = cluster.follower();
  while (member.put('k', VALUE) !== Errors.noSpace) member.time.advance(200);
  member.time.advance(20_000);
  assert.ok(stateOf(member).alarms.isRaised(AlarmType.nospace));
  compact(member);
  member.time.advance(5000);
  for (const name of ['a', 'b', 'c']) assert.equal(cluster.member(name).put('k', name).kind, 'put');
});

test('a quorum with space takes writes while the member that raised the alarm is down', () => {
  for (const quotaBackendBytes of [1e6, 1e8]) {
    const cluster = startedCluster(['a', 'b', 'c'], { ...ON, quotaBackendBytes });
    const old = cluster.follower();
    const { options } = old.running();
    old.stop();
    const full = cluster.add(options.name, { ...options, quotaBackendBytes: 9e5 }, old.disk);
    full.start();
    const leader = cluster.leader();
    while (full.put('k', VALUE) !== Errors.noSpace) full.time.advance(200);
    leader.time.advance(20_000);
    assert.equal(leader.put('k', 'v'), Errors.noSpace);
    full.stop();
    compact(leader);
    leader.time.advance(5000);
    assert.equal(leader.put('k', 'v').kind, 'put');
  }
});

test("an operator's alarms stay, whichever member they name and whether it runs", () => {
  for (const options of [ON, { autoReclaim: true }]) {
    const cluster = startedCluster(['a', 'b', 'c'], options);
    const [leader, follower] = [cluster.leader(), cluster.follower()];
    const ids = [0n, 7n, ...['a', 'b', 'c'].map((name) => cluster.member(name).running().localId)];
    for (const memberId of ids) {
      const alarm = { action: AlarmAction.activate, memberId, alarm: AlarmType.nospace };
      leader.write(RequestKind.alarm, encodeAlarmRequest(alarm));
    }
    assert.equal(follower.put('k', 'v'), Errors.noSpace);
    leader.time.advance(5000);
    follower.stop();
    leader.time.advance(30_000);
    assert.equal(stateOf(leader).alarms.list(AlarmType.nospace).length, ids.length);
  }
});

test("an operator's alarm outlasts the restart of the other members", () => {
  const cluster = startedCluster(['a', 'b', 'c'], ON);
  const named = cluster.member('a');
  const alarm = {
    action: AlarmAction.activate,
    memberId: named.running().localId,
    alarm: AlarmType.nospace,
  };
  cluster.leader().write(RequestKind.alarm, encodeAlarmRequest(alarm));
  for (const name of ['b', 'c']) {
    cluster.member(name).stop();
    cluster.renew(name, cluster.member(name).disk).start();
    named.time.advance(5000);
  }
  named.stop();
  named.time.advance(30_000);
  assert.equal(cluster.leader().put('k', 'v'), Errors.noSpace);
});

test('a CORRUPT alarm outlasts the NOSPACE alarm of its member', () => {
  const member = startedMember({ ...ON, quotaBackendBytes: 1e6 });
  while (member.put('k', VALUE) !== Errors.noSpace) member.time.advance(200);
  compact(member);
  const kept = { memberId: member.running().localId, alarm: AlarmType.corrupt };
  member.write(RequestKind.alarm, encodeAlarmRequest({ action: AlarmAction.activate, ...kept }));
  member.time.advance(5000);
  assert.deepEqual(stateOf(member).alarms.list(AlarmType.none), [kept]);
});
