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

test("another member's alarm and a CORRUPT alarm stay", () => {
  const member = written(ON);
  const { localId } = member.running();
  const kept = [
    { memberId: 7n, alarm: AlarmType.nospace },
    { memberId: localId, alarm: AlarmType.corrupt },
  ];
  for (const alarm of [...kept, { memberId: localId, alarm: AlarmType.nospace }]) {
    member.write(RequestKind.alarm, encodeAlarmRequest({ action: AlarmAction.activate, ...alarm }));
  }
  member.time.advance(5000);
  assert.deepEqual(stateOf(member).alarms.list(AlarmType.none), kept);
});
