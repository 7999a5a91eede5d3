// A member that is too far behind for the log is sent a snapshot, read aloud.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { isEtcdError } from '../../src/base/errors.js';
import { DiskError } from '../../src/host/host.js';
import type { WatchSink } from '../../src/mvcc/watch/watchers.js';
import type { MemberOptions } from '../../src/config/member-options.js';
import {
  ClusterOnVirtualTime,
  startedCluster,
  urlOf,
} from '../harness/virtual/cluster-on-virtual-time.js';
import type { MemberOnVirtualTime } from '../harness/virtual/member-on-virtual-time.js';

/** The log keeps little, so that little is missed too much. */
const SHORT_LOG = { snapshotCatchupEntries: 10, snapshotCount: 500 };

function shortLogCluster(options: Partial<MemberOptions> = {}): ClusterOnVirtualTime {
  return startedCluster(['a', 'b', 'c'], { ...SHORT_LOG, ...options });
}

/** Applied, as far as the leader has committed. */
function catchUp(cluster: ClusterOnVirtualTime, member: MemberOnVirtualTime): void {
  const { committedIndex } = cluster.leader().running();
  member.runUntil(() => member.running().appliedIndex >= committedIndex);
}

/** Cut off until the log does not have what it lacks. */
function leaveBehind(
  cluster: ClusterOnVirtualTime,
  member: MemberOnVirtualTime,
  writes = 150,
): void {
  cluster.cut(member);
  for (let i = 0; i < writes; i++) cluster.leader().put(`key ${i % 50}`, String(i));
}

function snapFiles(member: MemberOnVirtualTime): string[] {
  return member.disk.list('/data/member/snap').filter((name) => !name.endsWith('.snap'));
}

test('a member that missed more than the log keeps gets the whole database', () => {
  const cluster = shortLogCluster();
  const behind = cluster.follower();
  behind.put('before', '1');
  cluster.cut(behind);
  for (let i = 0; i < 400; i++) cluster.leader().put(`key ${i % 50}`, String(i));
  assert.equal(cluster.snapshotsSent, 0);
  cluster.mend();
  catchUp(cluster, behind);
  assert.equal(cluster.snapshotsSent, 1);
  assert.equal(behind.fatal, undefined);
  assert.equal(behind.hash(), cluster.leader().hash());
  assert.equal(behind.get('key 49'), '399');
  assert.equal(behind.get('before'), '1');
  assert.equal(behind.put('after', '2').kind, 'put');
  assert.equal(cluster.leader().get('after'), '2');
  behind.abandon();
  behind.start();
  assert.equal(behind.refusal, undefined);
  assert.equal(behind.get('after'), '2');
  assert.equal(behind.hash(), cluster.leader().hash());
});

test('a snapshot that breaks off is sent again, and leaves no file', () => {
  const cluster = shortLogCluster();
  const behind = cluster.follower();
  leaveBehind(cluster, behind);
  let pieces = 0;
  cluster.onSnapshotPiece = () => {
    if (++pieces === 3) cluster.cut(behind);
  };
  cluster.mend();
  behind.runUntil(() => pieces === 3);
  assert.equal(snapFiles(behind).length, 2);
  cluster.time.advance(10);
  assert.deepEqual(snapFiles(behind), ['db']);
  cluster.mend();
  catchUp(cluster, behind);
  assert.equal(cluster.snapshotsSent, 2);
  assert.deepEqual(snapFiles(behind), ['db']);
  assert.equal(behind.hash(), cluster.leader().hash());
});

test('a database that was spoilt on its way is refused before raft hears of it', () => {
  const cluster = shortLogCluster();
  const behind = cluster.follower();
  const { state } = behind.running();
  leaveBehind(cluster, behind);
  cluster.onSnapshotPiece = (bytes) => {
    if (cluster.snapshotsSent < 3) bytes.fill(0x55, 4000, 5000);
  };
  cluster.mend();
  behind.runUntil(() => cluster.snapshotsSent === 3);
  assert.equal(behind.running().state, state);
  catchUp(cluster, behind);
  assert.notEqual(behind.running().state, state);
  assert.equal(behind.fatal, undefined);
  assert.equal(behind.hash(), cluster.leader().hash());
});

test('a member that cannot take a snapshot is not sent one after the other', () => {
  const cluster = shortLogCluster();
  const behind = cluster.follower();
  leaveBehind(cluster, behind);
  cluster.onSnapshotPiece = (bytes) => bytes.fill(0x55, 4000, 5000);
  cluster.mend();
  cluster.time.advance(5000);
  assert.ok(cluster.snapshotsSent >= 2 && cluster.snapshotsSent <= 5, `${cluster.snapshotsSent}`);
});

test('a disk that fails behind a snapshot stops the member, as it would before', () => {
  const cluster = shortLogCluster();
  const behind = cluster.follower();
  leaveBehind(cluster, behind);
  let isBroken = false;
  const open = behind.disk.open.bind(behind.disk);
  behind.disk.open = (path, options) => {
    const file = open(path, options);
    const sync = file.sync.bind(file);
    file.sync = (done) =>
      sync((error) => done(isBroken ? new DiskError('EIO', 'fdatasync', path) : error));
    return file;
  };
  cluster.mend();
  catchUp(cluster, behind);
  assert.equal(cluster.snapshotsSent, 1);
  isBroken = true;
  cluster.leader().put('k', 'never durable there');
  behind.runUntil(() => behind.fatal !== undefined);
  assert.match(behind.fatal?.message ?? '', /EIO/);
});

test('watchers of the member see every change, those in the snapshot too', () => {
  const cluster = shortLogCluster();
  const behind = cluster.follower();
  const revisions: number[] = [];
  const sink: WatchSink = {
    stalled: [],
    hasRoom: () => true,
    isBusy: () => false,
    deliver: (_watcher, batch) => void revisions.push(...batch.revisions),
    deliverCompacted: () => assert.fail('nothing is compacted'),
  };
  const range = { key: 'key 7', end: 'key 7\0', variant: 0, startRevision: 0, isFragmented: false };
  behind.running().watch.add({ id: 1n, sink, ...range });
  cluster.leader().put('key 7', 'before');
  catchUp(cluster, behind);
  leaveBehind(cluster, behind);
  assert.deepEqual(revisions, [2]);
  cluster.mend();
  catchUp(cluster, behind);
  cluster.leader().put('key 7', 'after');
  catchUp(cluster, behind);
  cluster.time.advance(10);
  // The puts of key 7 among the 150, and one behind them.
  assert.deepEqual(revisions, [2, 10, 60, 110, 153]);
});

test('a member learns from the snapshot who the others are', () => {
  const cluster = shortLogCluster({ strictReconfigCheck: false });
  const behind = cluster.follower();
  const leader = cluster.leader();
  leaveBehind(cluster, behind);
  const gone = [...cluster.members.values()].find((one) => one !== behind && one !== leader);
  const { localId } = gone?.running() ?? assert.fail('three members');
  const outcome = leader.awaited(({ administration }, answer) =>
    administration.members.remove(localId, answer),
  );
  assert.ok(!isEtcdError(outcome));
  cluster.mend();
  catchUp(cluster, behind);
  assert.equal(cluster.snapshotsSent, 1);
  assert.ok(behind.running().state.membership.isRemoved(localId));
  assert.equal(behind.put('k', 'two are left').kind, 'put');
  behind.abandon();
  behind.start();
  assert.equal(behind.get('k'), 'two are left');
});

test('a member that leaves while it is sent a snapshot does not hold on to the log', () => {
  const cluster = shortLogCluster({ strictReconfigCheck: false });
  const behind = cluster.follower();
  const leader = cluster.leader();
  const { localId } = behind.running();
  leaveBehind(cluster, behind);
  let isRemoved = false;
  cluster.onSnapshotPiece = () => {
    if (isRemoved) return;
    isRemoved = true;
    leader.running().administration.members.remove(localId, (outcome) => {
      assert.ok(!isEtcdError(outcome));
      cluster.cut(behind);
    });
  };
  cluster.mend();
  leader.runUntil(() => isRemoved);
  cluster.time.advance(31_000);
  for (let i = 0; i < 250; i++) leader.put('k', String(i));
  const { committedIndex } = leader.running();
  assert.ok(committedIndex - leader.logFirstIndex() < 150, 'the log is cut again');
});

test('a new member begins with a snapshot when the log does not reach back', () => {
  const cluster = shortLogCluster({ strictReconfigCheck: false });
  const leader = cluster.leader();
  for (let i = 0; i < 250; i++) leader.put(`key ${i % 50}`, String(i));
  const outcome = leader.awaited(({ administration }, answer) => {
    const record = administration.members.newMember([urlOf('d')], true) ?? assert.fail('a URL');
    return administration.members.add(record, answer);
  });
  assert.ok(!isEtcdError(outcome));
  const initialCluster = new Map(['a', 'b', 'c', 'd'].map((name) => [name, [urlOf(name)]]));
  const learner = cluster.add('d', { initialCluster, initialClusterState: 'existing' });
  learner.start();
  assert.equal(learner.refusal, undefined);
  catchUp(cluster, learner);
  assert.equal(cluster.snapshotsSent, 1);
  assert.ok(learner.running().state.membership.isLocalLearner());
  assert.equal(learner.hash(), leader.hash());
  learner.abandon();
  learner.start();
  catchUp(cluster, learner);
  assert.equal(learner.hash(), leader.hash());
});

test('a member may be stopped at any moment of an installation', () => {
  const cluster = shortLogCluster();
  const behind = cluster.follower();
  let stopsUnderWay = 0;
  for (let delayMs = 1; delayMs < 40; delayMs += 2) {
    // So long the log is kept for whoever was sent the last one.
    cluster.time.advance(31_000);
    leaveBehind(cluster, behind, 250);
    const sentBefore = cluster.snapshotsSent;
    cluster.mend();
    behind.runUntil(() => cluster.snapshotsSent > sentBefore);
    cluster.time.advance(delayMs);
    if (snapFiles(behind).length > 1) stopsUnderWay++;
    behind.stop();
    behind.start();
    assert.equal(behind.refusal, undefined);
    catchUp(cluster, behind);
    assert.equal(behind.hash(), cluster.leader().hash());
  }
  assert.ok(stopsUnderWay > 5, `${stopsUnderWay} stops were within the installation`);
});
