// What etcd's alert rules and dashboards read moves when it should. The way between members has its
// own figures (src/peer/raft-http.test.ts), as have calls (test/interop/etcd/observability/metrics.test.ts).

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { sampleState } from '../../src/api/http/state-metrics.js';
import { EMPTY_BYTES } from '../../src/base/bytes.js';
import { RequestKind } from '../../src/wire/internal-raft-request.js';
import { metricValues } from '../doubles/metric-values.js';
import {
  ClusterOnVirtualTime,
  startedCluster,
} from '../harness/virtual/cluster-on-virtual-time.js';
import type { MemberOnVirtualTime } from '../harness/virtual/member-on-virtual-time.js';

/** Members that have nothing to write by themselves any more. */
function settled(): ClusterOnVirtualTime {
  const cluster = startedCluster();
  cluster.time.advance(5000);
  return cluster;
}

/** Reads the pages of a member: a series without the prefix `etcd_`. */
function pageOf(member: MemberOnVirtualTime): (series: string) => number {
  const server = member.running();
  const { registry } = server.metrics;
  sampleState(registry, server);
  return (series) =>
    metricValues(registry.page()).get(`etcd_${series}`) ?? assert.fail(`there is no ${series}`);
}

test('a leader that is cut off: leaders, and writes that fail', () => {
  const cluster = settled();
  const [leader, follower] = [cluster.leader(), cluster.follower()];
  const [atLeader, atFollower] = [pageOf(leader), pageOf(follower)];
  assert.deepEqual([atLeader('server_has_leader'), atLeader('server_is_leader')], [1, 1]);
  assert.deepEqual([atFollower('server_has_leader'), atFollower('server_is_leader')], [1, 0]);
  assert.equal(atFollower('server_leader_changes_seen_total'), 1);
  cluster.cut(leader);
  const failed = leader.put('k', 'lost');
  assert.equal(failed.kind, 'etcd-error');
  assert.equal(atLeader('server_proposals_failed_total'), 1);
  assert.deepEqual([atLeader('server_has_leader'), atLeader('server_is_leader')], [0, 0]);
  assert.equal(atFollower('server_leader_changes_seen_total'), 2);
  assert.equal(atFollower('server_proposals_failed_total'), 0);
});

test('writes: what waits, is committed and applied, the disk, and how full the database is', () => {
  const cluster = settled();
  const leader = cluster.leader();
  const read = pageOf(leader);
  const names = [
    'server_proposals_committed_total',
    'server_proposals_applied_total',
    'disk_wal_fsync_duration_seconds_count',
    'disk_wal_write_bytes_total',
    'disk_backend_commit_duration_seconds_count',
    'mvcc_db_total_size_in_bytes',
    'mvcc_db_total_size_in_use_in_bytes',
  ];
  const before = names.map(read);
  assert.equal(read('server_proposals_pending'), 0);
  for (let i = 0; i < 20; i++) leader.put(`k${i}`, 'v'.repeat(10_000));
  cluster.time.advance(200);
  for (const [i, name] of names.entries()) {
    assert.ok(read(name) > (before[i] ?? 0), `${name} stays at ${before[i]}`);
  }
  assert.equal(read('server_quota_backend_bytes'), 2 ** 31);
  for (const member of cluster.members.values()) if (member !== leader) cluster.cut(member);
  leader.running().write({ kind: RequestKind.put, bytes: EMPTY_BYTES }, () => undefined);
  assert.equal(read('server_proposals_pending'), 1);
});

test('disk times omit the wait for the event loop, and commits the wait for the WAL', () => {
  const cluster = new ClusterOnVirtualTime(['a', 'b', 'c']);
  const member = cluster.member('c');
  const open = member.disk.open.bind(member.disk);
  let isBusy = false;
  member.disk.open = (path, options) => {
    const file = Object.assign(open(path, options), { loopWaitUs: 0 });
    const method = path.includes('wal') ? 'writeAt' : 'sync';
    const call = file[method].bind(file);
    file[method] = (...args) => {
      if (!isBusy) return call(...args);
      cluster.time.after(410, () => {
        file.loopWaitUs += 400_000;
        call(...args);
      });
    };
    return file;
  };
  cluster.start();
  cluster.time.advance(5000);
  const page = pageOf(member);
  const sums = () =>
    ['wal_fsync', 'backend_commit'].map((name) => page(`disk_${name}_duration_seconds_sum`));
  const before = sums();
  isBusy = true;
  member.put('k', 'v');
  cluster.time.advance(3000);
  const tookMs = sums().map((sum, at) => Math.round((sum - before[at]) * 1000));
  assert.deepEqual(tookMs, [10, 20]);
});
