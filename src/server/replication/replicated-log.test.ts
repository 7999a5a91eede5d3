// The wiring of commit notices and disk measurements, in whole members on virtual time. In
// `startedCluster`, a message takes 1 ms.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { HOLD_MS } from '../consensus/commit-notices.js';
import { ClientCluster } from '../../sim/client-cluster.js';
import { MessageType } from '../../wire/gen/raftpb.js';
import { startedCluster } from '../../../test/harness/virtual/cluster-on-virtual-time.js';

/** They fit between two heartbeats, after which the leader probes a follower that lacks an entry. */
const PUTS = 15;

/** A cluster in the middle of a series of writes through `writer`. */
function writing(choose) {
  const cluster = startedCluster();
  const writer = choose(cluster);
  cluster.time.advance(2000);
  let hasBeaten = false;
  cluster.onSent = ({ type }) => {
    hasBeaten ||= type === MessageType.heartbeatResp;
  };
  writer.runUntil(() => hasBeaten);
  cluster.time.advance(2);
  for (let i = 0; i < 3; i++) writer.put('k', 'first');
  const commits = [];
  cluster.onSent = ({ type, entries, to }) => {
    if (type === MessageType.app && entries.length === 0) commits.push(to);
  };
  const timeMs = (run) => {
    const startUs = cluster.time.monotonicUs();
    run();
    return (cluster.time.monotonicUs() - startUs) / 1000;
  };
  const untilApplied = (member) =>
    member.runUntil(() => member.running().appliedIndex === writer.running().appliedIndex);
  return { cluster, writer, commits, timeMs, untilApplied };
}

test('idle followers get no separate commits, and the last write after a short delay', () => {
  const { cluster, writer, commits, timeMs, untilApplied } = writing((all) => all.leader());
  for (let i = 0; i < PUTS; i++) writer.put('k', `${i}`);
  assert.deepEqual(commits, []);
  assert.equal(
    timeMs(() => untilApplied(cluster.follower())),
    HOLD_MS + 1,
  );
});

test('a follower gets the commit of its own write at once', () => {
  const { writer, commits, timeMs } = writing((all) => all.follower());
  for (let i = 0; i < PUTS; i++)
    assert.equal(
      timeMs(() => writer.put('k', `${i}`)),
      4,
    );
  assert.deepEqual(commits, Array(PUTS).fill(writer.running().localId));
});

test('a follower with a watcher gets each commit at once', () => {
  const { cluster, writer, timeMs, untilApplied } = writing((all) => all.leader());
  const follower = cluster.follower();
  const range = { key: 'other', end: '', variant: 0 };
  follower.running().watch.add({ ...range, id: 1n, sink: {}, startRevision: 0 });
  for (let i = 0; i < PUTS; i++) {
    writer.put('k', `${i}`);
    assert.equal(
      timeMs(() => untilApplied(follower)),
      1,
    );
  }
});

test('the first reader of an idle follower ends the delay, and later ones meet none', () => {
  const { cluster, writer, timeMs, untilApplied } = writing((all) => all.leader());
  const follower = cluster.follower();
  const delays = Array.from({ length: 3 }, () => {
    for (let i = 0; i < 4; i++) writer.put('k', `${i}`);
    follower.running().onLocalReader();
    return timeMs(() => untilApplied(follower));
  });
  assert.deepEqual(delays, [2, 1, 1]);
});

test('a read on a follower takes one round trip, also while a commit is held', () => {
  const { cluster, writer, timeMs } = writing((all) => all.leader());
  for (let i = 0; i < PUTS; i++) {
    writer.put('k', `${i}`);
    assert.equal(
      timeMs(() => assert.equal(cluster.follower().get('k'), `${i}`)),
      2,
    );
  }
});

test('a leader that stops sends the commit that it holds', () => {
  const { writer, commits } = writing((all) => all.leader());
  writer.put('k', 'last');
  writer.running().fail(new Error('stopped by the test'));
  assert.equal(commits.length, 2);
});

for (const [fault, memberOptions, expected] of [
  ['hung WAL', {}, ['wal-slow', 'wal-stalled']],
  ['hung WAL', { fastFailover: false }, ['wal-stalled']],
  ['hung database', { openBatchBytes: 100 }, ['database-stalled']],
])
  test(`a leader with a ${fault} and ${JSON.stringify(memberOptions)} reports ${expected}`, () => {
    const cluster = Object.assign(new ClientCluster(1), { memberOptions, diskLatencyUsMax: 4000 });
    return cluster.run(async () => {
      await cluster.start(3);
      const [leader, actions] = [cluster.leader(), []];
      const { kv } = cluster.newClient('client', { endpoints: cluster.follower().endpoint });
      cluster.onLog = (_message, { action }, member) =>
        action && member === leader && actions.push(action);
      cluster.inject(leader, fault, 60_000);
      for (let i = 0; i < 20; i++)
        await kv.put('k', 'v'.repeat(200)).then(() => cluster.sleep(250));
      assert.deepEqual([actions, cluster.leader() === leader], [expected, false]);
    });
  });
