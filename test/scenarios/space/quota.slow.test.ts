// The quota on virtual time: --auto-reclaim, the end of a NOSPACE alarm, and the retention.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Errors } from '../../../src/base/errors.js';
import { IMPLEMENTATION_PATH } from '../../../src/server/membership/implementations.js';
import * as pb from '../../../src/wire/gen/etcdserverpb.js';
import { RequestKind } from '../../../src/wire/internal-raft-request.js';
import {
  ClusterOnVirtualTime,
  startedCluster,
  urlOf,
} from '../../harness/virtual/cluster-on-virtual-time.js';
import { startedMember } from '../../harness/virtual/member-on-virtual-time.js';

const QUOTA = { quotaBackendBytes: 1e6 };
const ON = { ...QUOTA, autoReclaim: true };
const VALUE = 'x'.repeat(20_000);
const stateOf = (member) => member.running().state;
const sizeOf = (member) => stateOf(member).backend.sizeBytes();
const compactedOf = (member) => stateOf(member).store.compactRevision;
const keptOf = (member) => stateOf(member).store.currentRevision - compactedOf(member);
const hasAlarm = (member) => stateOf(member).alarms.isRaised(pb.AlarmType.nospace);
const logged = (member, text) => member.lines.filter((line) => line.includes(text)).length;

function rewrite(member, count, keys = 25, pauseMs = 300) {
  for (let i = 0; i < count; i++) {
    assert.equal(member.put(`k${i % keys}`, VALUE).kind, 'put', `put ${i}`);
    member.time.advance(pauseMs);
  }
}

function fill(member, keys = Infinity) {
  for (let i = 0; member.put(`k${i % keys}`, VALUE) !== Errors.noSpace; i++) {
    assert.ok(i < 100);
    member.time.advance(200);
  }
  return member;
}

function restarted(member, options, waitMs = 5000) {
  member.stop();
  const next = startedMember(options, member);
  next.time.advance(waitMs);
  return next;
}

function alarm(member, action, memberId = member.running().localId) {
  const request = { action: pb.AlarmAction[action], memberId, alarm: pb.AlarmType.nospace };
  return member.write(RequestKind.alarm, pb.encodeAlarmRequest(request));
}

function deleteRange(member, key, rangeEnd) {
  const bytes = pb.encodeDeleteRangeRequest(pb.newDeleteRangeRequest({ key, rangeEnd }));
  member.write(RequestKind.deleteRange, bytes);
}

test('--auto-reclaim keeps all history that fits, and then nearly all that fits', () => {
  const member = startedMember(ON);
  rewrite(member, 44, 1);
  assert.equal(compactedOf(member), -1);
  for (let i = 0; i < 60; i++) {
    rewrite(member, 1, 1);
    assert.ok(keptOf(member) >= 40 && sizeOf(member) < 1.2e6, `${keptOf(member)} revisions`);
  }
  assert.equal(logged(member, 'cannot free') + logged(member, 'automatic defrag'), 0);
});

test('a mistaken delete can be undone until a write needs its space', () => {
  const retention = { kind: 'periodic', periodMs: 86_400_000 };
  for (const keys of [30, 38]) {
    let member = startedMember({ ...ON, autoDefragRatio: 0.5, retention });
    rewrite(member, 6, 1);
    rewrite(member, keys, keys);
    const before = stateOf(member).store.currentRevision;
    deleteRange(member, 'k', 'l');
    member.time.advance(60_000);
    member = restarted(member, ON);
    member.put('other', 'write');
    member.time.advance(60_000);
    assert.ok(sizeOf(member) > 7.5e5);
    assert.equal(compactedOf(member), -1);
    // The older history goes first, although it is far less than a usual compaction.
    while (compactedOf(member) < 0) rewrite(member, 1, 1);
    assert.ok(compactedOf(member) < before);
    rewrite(member, 30, 1);
    assert.ok(compactedOf(member) > before);
  }
});

test('a database over its quota keeps its history until a write arrives', () => {
  const first = startedMember();
  rewrite(first, 60, 5);
  const member = restarted(first, ON);
  deleteRange(member, 'k', 'l');
  member.time.advance(60_000);
  assert.equal(compactedOf(member), -1);
  rewrite(member, 2);
  assert.ok(compactedOf(member) > 0 && keptOf(member) > 35);
});

test('--auto-reclaim recovers a full member, and keeps what fits of its history', () => {
  const full = fill(startedMember(QUOTA), 5);
  assert.match(full.lines.join(), /raising alarm.*--auto-reclaim keeps/);
  const member = restarted(full, ON);
  assert.ok(!hasAlarm(member) && keptOf(member) > 35);
  rewrite(member, 50, 5);
});

test('history has the same size, whether it is counted or read after a restart', () => {
  const first = startedMember(ON);
  rewrite(first, 32, 12);
  deleteRange(first, 'k2', 'k5');
  rewrite(first, 3);
  first.compact(16);
  const sizesOf = (member) => {
    const sizes = stateOf(member).store.historySizes(0);
    return [sizes.liveBytes, sizes.stepsAfter(16)];
  };
  const counted = sizesOf(first);
  assert.equal(Math.round(counted[0] / 20_050), 10);
  assert.equal(counted[1].length, 20);
  assert.deepEqual(sizesOf(restarted(first, ON)), counted);
});

test('live data is reported early, raises one alarm, and a delete ends that', () => {
  const member = fill(startedMember(ON));
  assert.match(member.lines.join(), /live-data.*raising alarm/);
  assert.ok(sizeOf(member) < 1.2e6);
  member.time.advance(200_000);
  assert.ok(hasAlarm(member) && logged(member, 'starting automatic defrag') <= 2);
  deleteRange(member, 'k1', 'k3');
  member.time.advance(5000);
  rewrite(member, 40, 5);
  assert.equal(logged(member, 'raising alarm'), 1);
});

for (const [title, valueBytes, isFull] of [
  ['its half-empty pages raise no alarm', 700, false],
  ['values that each take a page still raise the alarm', 2100, true],
]) {
  test(`a defragmentation beside a compaction is repeated once, and ${title}`, () => {
    const first = startedMember();
    rewrite(first, 60, 1, 0);
    first.put('k0', '');
    for (let i = 0; i < (isFull ? 300 : 700); i++) {
      first.put(`live${i}`, 'x'.repeat(valueBytes));
      first.put('rewritten', 'x'.repeat(700));
    }
    const member = restarted(first, ON);
    const defragmentations = () => logged(member, 'starting automatic defragmentation');
    const before = defragmentations();
    member.compact(62);
    member.runUntil(() => defragmentations() > before);
    member.compact(stateOf(member).store.currentRevision);
    member.time.advance(500);
    assert.equal(member.put('new', 'value').kind, 'put');
    assert.equal(member.put('new', 'value') === Errors.noSpace, isFull);
    assert.equal(defragmentations() - before, 2);
    member.time.advance(60_000);
    assert.deepEqual([hasAlarm(member), defragmentations() - before], [isFull, 2]);
  });
}

test('half-empty pages are defragmented before the file reaches the quota', () => {
  const member = startedMember(ON);
  for (let i = 0; logged(member, 'starting automatic defragmentation') === 0; i++) {
    assert.ok(sizeOf(member) < 0.9e6, `${sizeOf(member)} bytes after ${i} keys`);
    member.put(`live${i}`, 'x'.repeat(700));
    member.put('rewritten', 'x'.repeat(700));
    if (i % 20 === 0) member.compact(stateOf(member).store.currentRevision);
    member.time.advance(200);
  }
  member.time.advance(1000);
  assert.ok(sizeOf(member) < 0.6e6, `${sizeOf(member)} bytes`);
});

test('a quota below the live data discards no history', () => {
  const first = startedMember(ON);
  rewrite(first, 30, 10);
  const member = restarted(first, { ...ON, quotaBackendBytes: 1e5 });
  assert.equal(member.put('k', 'v').kind, 'put');
  assert.equal(member.put('k', 'v'), Errors.noSpace);
  member.time.advance(20_000);
  assert.equal(compactedOf(member), -1);
});

test('a stalled snapshot is reported, fails no write, and the file shrinks after it', () => {
  const member = startedMember(ON);
  rewrite(member, 35);
  const pin = member.awaited(({ state }, answer) => state.backend.pinRoot(answer));
  rewrite(member, 100);
  assert.equal(logged(member, '"pinned"'), 1);
  pin.release();
  member.time.advance(15_000);
  assert.ok(sizeOf(member) < 1.1e6);
});

test('without disk space for a defragmentation, the quota bounds the file', () => {
  const member = startedMember(ON);
  member.disk.freeBytes = () => 1e6;
  const pin = stateOf(member).store.pin(1);
  fill(member, 5);
  assert.match(member.lines.join(), /disk-full.*"pinned".*raising alarm/);
  member.disk.freeBytes = () => 1e9;
  pin.release();
  member.time.advance(5000);
  rewrite(member, 5);
});

test('without disk space for a defragmentation, history goes before a write fails', () => {
  const member = startedMember(ON);
  member.disk.freeBytes = () => 1e6;
  rewrite(member, 150, 5);
  assert.ok(sizeOf(member) < 1e6 && keptOf(member) > 25);
});

test('a write succeeds as soon as the disk has space again', () => {
  const member = startedMember(ON);
  const pin = stateOf(member).store.pin(1);
  rewrite(member, 55, 5);
  member.disk.freeBytes = () => 1e6;
  member.time.advance(1500);
  assert.ok(sizeOf(member) > 1e6 && !member.running().hasRoomFor(VALUE.length));
  member.disk.freeBytes = () => 1e9;
  assert.ok(member.running().hasRoomFor(VALUE.length));
  pin.release();
});

test('a follower with a lower quota neither discards history nor delays writes, and says why', () => {
  for (const autoReclaim of [false, true]) {
    const cluster = new ClusterOnVirtualTime(['a', 'b', 'c'], {
      quotaBackendBytes: 1e7,
      autoReclaim,
    });
    cluster.start();
    const old = cluster.follower();
    const { options } = old.running();
    old.stop();
    const member = cluster.add(options.name, { ...options, ...ON }, old.disk);
    member.start();
    rewrite(member, 120, 5);
    assert.deepEqual([member.running().isLeader(), compactedOf(member)], [false, -1]);
    assert.equal(member.running().metrics.server.reclaimActions.of('write-delay').value, 0);
    assert.equal(logged(member, 'the leader keeps more history'), 1);
  }
});

test('a follower without disk space for a defragmentation neither fails nor delays writes', () => {
  for (const spareBytes of [1e6, 0]) {
    const member = startedCluster(undefined, ON).follower();
    const { options, metrics } = member.running();
    member.disk.freeBytes = () => options.walSegmentBytes + spareBytes;
    rewrite(member, 80, 5);
    assert.match(member.lines.join(), /disk-full/);
    assert.equal(metrics.server.reclaimActions.of('write-delay').value, 0);
    assert.equal(logged(member, 'compacted the oldest') > 0, spareBytes === 0);
  }
});

/** Member `a` has no --auto-reclaim, and leads. The others take it for Go etcd once `isGo` returns true. */
function goLeader(quotaBackendBytes, isGo = () => true) {
  const cluster = new ClusterOnVirtualTime(['a', 'b', 'c'], ON);
  const initialCluster = new Map(['a', 'b', 'c'].map((name) => [name, [urlOf(name)]]));
  const go = cluster.add('a', { initialCluster, quotaBackendBytes });
  for (const member of cluster.members.values()) {
    const { askPeer } = member;
    member.askPeer = (question, done) =>
      askPeer(question, (answer) => {
        const isAsked = question.path === IMPLEMENTATION_PATH && question.url === urlOf('a');
        done(isAsked ? { ...answer, status: isGo() ? 404 : 503, body: new Uint8Array() } : answer);
      });
  }
  cluster.start();
  const { leadership } = cluster.leader().running().administration;
  leadership.choose(go.running().localId, () => undefined);
  go.time.advance(5000);
  return go;
}

test('the followers of a Go etcd leader discard history in its place', () => {
  const go = goLeader(2e6);
  rewrite(go, 120, 5);
  assert.ok(go.running().isLeader() && keptOf(go) > 35 && keptOf(go) < 50, `${keptOf(go)}`);
});

test('a follower of Go etcd discards nothing if the cluster keeps over twice its quota', () => {
  for (const count of [80, 105]) {
    let isKnown = false;
    const go = goLeader(1e7, () => isKnown);
    rewrite(go, count, 5, 100);
    isKnown = true;
    rewrite(go, 10, 5);
    assert.equal(compactedOf(go) > 0, count === 80);
  }
});

/** Starts three members with --auto-reclaim and these quotas. The first one is returned, and follows. */
function withQuotas(...quotas) {
  const names = ['a', 'b', 'c'];
  const cluster = new ClusterOnVirtualTime(names, ON);
  const initialCluster = new Map(names.map((name) => [name, [urlOf(name)]]));
  const [first, second] = names.map((name, i) =>
    cluster.add(name, { ...ON, initialCluster, quotaBackendBytes: quotas[i] }),
  );
  cluster.start();
  makeLeader(cluster, second);
  return { cluster, member: first };
}

function makeLeader(cluster, member) {
  const { leadership } = cluster.leader().running().administration;
  leadership.choose(member.running().localId, () => undefined);
  member.time.advance(5000);
  assert.ok(member.running().isLeader());
}

test('a leader with a lower quota keeps the history that fits the others, and says why', () => {
  for (const quota of [1e7, -1]) {
    const { cluster, member } = withQuotas(1e6, quota, quota);
    rewrite(member, 60, 5);
    makeLeader(cluster, member);
    rewrite(member, 60, 5);
    assert.equal(compactedOf(member), -1);
    assert.equal(member.running().metrics.server.reclaimActions.of('write-delay').value, 0);
    assert.match(
      member.lines.findLast((line) => line.includes('--auto-reclaim')),
      /"leader"/,
    );
  }
});

test('the leader compacts at the quota of most voters, or at its own if that is higher', () => {
  for (const [quotas, keptMax] of [
    [[1e6, 2e6, 2e6], 100],
    [[1e6, 1e6, 1e7], 50],
    [[2e6, 1e6, 1e6], 100],
  ]) {
    const { cluster, member } = withQuotas(...quotas);
    makeLeader(cluster, member);
    rewrite(member, 120, 5);
    assert.ok(keptOf(member) > 0.7 * keptMax && keptOf(member) < keptMax, `${keptOf(member)}`);
  }
});

test('a follower with a lower quota and a full disk keeps the history that fits the others', () => {
  const { member } = withQuotas(1e6, 1e7, 1e7);
  member.disk.freeBytes = () => member.running().options.walSegmentBytes;
  fill(member, 5);
  member.time.advance(5000);
  assert.equal(compactedOf(member), -1);
});

test('a leader of Go etcd members discards nothing if they kept over twice its quota', () => {
  const [GO, EARLIER_RELEASE] = [{ status: 404 }, { header: () => undefined }];
  for (const [peer, count, compacts] of [
    [GO, 60, true],
    [GO, 105, false],
    // A burst can exceed twice the quota that all members have.
    [EARLIER_RELEASE, 105, true],
  ]) {
    const { cluster, member } = withQuotas(1e6, 1e7, 1e7);
    rewrite(member, count, 5, 100);
    const { askPeer } = member;
    member.stop();
    member.askPeer = (question, done) =>
      askPeer(question, (answer) => done(answer && { ...answer, ...peer }));
    member.start();
    makeLeader(cluster, member);
    rewrite(member, 3, 5);
    assert.equal(compactedOf(member) > 0, compacts);
  }
});

test('an alarm ends with a higher quota or none, and can still be disarmed', () => {
  for (const quotaBackendBytes of [1e7, -1]) {
    const same = restarted(fill(startedMember(QUOTA)), QUOTA);
    assert.ok(hasAlarm(same));
    const member = restarted(same, { quotaBackendBytes }, 0);
    rewrite(member, 1);
    assert.equal(alarm(member, 'deactivate').code, undefined);
  }
});

test('an alarm ends after a defragmentation that frees enough', () => {
  const member = fill(startedMember(QUOTA), 1);
  for (const revision of [2, 30]) {
    assert.ok(hasAlarm(member));
    member.compact(revision);
    member.time.advance(2000);
    member.running().housekeeping.defragmentations.run(() => undefined);
    member.time.advance(9000);
    assert.ok(hasAlarm(member), 'the operator has time for "alarm disarm"');
    member.time.advance(3000);
    if (revision === 2 && !hasAlarm(member)) fill(member, 1);
  }
  assert.ok(!hasAlarm(member));
  alarm(member, 'activate');
  member.time.advance(5000);
  assert.ok(hasAlarm(member), "an operator's alarm stays");
});

test('the stored alarm of an unknown member ends at the next start', () => {
  const member = startedMember();
  alarm(member, 'activate', 7n);
  member.time.advance(5000);
  assert.ok(hasAlarm(member));
  assert.ok(!hasAlarm(restarted(member, {}, 200)));
});

test('the retention is applied under pressure, exactly, and not before', () => {
  const member = startedMember({ ...QUOTA, retention: { kind: 'revision', revisions: 10 } });
  rewrite(member, 15, 1);
  assert.equal(compactedOf(member), -1);
  for (let i = 0; i < 150; i++) {
    rewrite(member, 1, 1, 0);
    assert.ok(keptOf(member) >= 10);
  }
  assert.ok(logged(member, 'completed auto revision') < 30);
  rewrite(startedMember({ ...QUOTA, retention: { kind: 'periodic', periodMs: 7500 } }), 150, 1);
});

test('a retention with automatic defragmentation recovers a full member', () => {
  const options = { ...QUOTA, autoDefragRatio: 0.5, retention: { kind: 'revision', revisions: 5 } };
  rewrite(restarted(fill(startedMember(QUOTA), 1), options, 15_000), 1);
});

const PERIODIC = { retention: { kind: 'periodic', periodMs: 60_000 } };

test('a period continues across restarts, whatever the clock says', () => {
  let member = startedMember(PERIODIC);
  for (let run = 1; run <= 25; run++) {
    member.wallUs = (run % 3) * 1e15;
    rewrite(member, 1, 1, 4000);
    assert.ok(compactedOf(member) < 0 || keptOf(member) >= 15, `run ${run}`);
    member = restarted(member, PERIODIC, 0);
  }
  assert.ok(keptOf(member) <= 20, `${keptOf(member)}`);
});

test('a damaged or unusable retention file only postpones the compaction', () => {
  const path = '/data/member/retention';
  for (const isDirectory of [false, true]) {
    const first = startedMember(PERIODIC);
    rewrite(first, 10, 1, 5000);
    first.stop();
    const { disk } = first;
    if (isDirectory) {
      disk.removeNow(path);
      disk.makeDirectory(path);
    } else disk.open(path, { mode: 'read-write' }).writeNow(Uint8Array.of(0x50), 16);
    const member = startedMember(PERIODIC, first);
    member.time.advance(55_000);
    assert.equal(compactedOf(member), -1);
    member.time.advance(10_000);
    assert.equal(compactedOf(member), 11);
    assert.equal(logged(member, 'retention file'), Number(isDirectory));
  }
});
