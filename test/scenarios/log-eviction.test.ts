// Which Raft entries a member keeps in memory, and catching up from those that it has evicted.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { startedCluster } from '../harness/virtual/cluster-on-virtual-time.js';

const VALUE = 'v'.repeat(1_000_000);

test('only the leader keeps what a follower lacks, and its successor reads that from the WAL', () => {
  const cluster = startedCluster();
  const [leader, behind] = [cluster.leader(), cluster.follower()];
  const other = ['a', 'b', 'c']
    .map((name) => cluster.member(name))
    .find((member) => member !== leader && member !== behind);
  const write = () => {
    for (let i = 0; i < 8; i++) leader.put(`key ${i}`, VALUE);
    const { committedIndex } = leader.running();
    leader.runUntil(() => other.running().appliedIndex >= committedIndex);
    return committedIndex;
  };

  const replicated = write();
  assert.equal(leader.logResidentIndex(), replicated - 3, '4 MiB remain');

  cluster.cut(behind);
  const last = write();
  assert.ok(leader.logResidentIndex() <= replicated + 1);
  assert.equal(other.logResidentIndex(), last - 3);

  leader.abandon();
  cluster.mend();
  behind.runUntil(() => behind.running().appliedIndex > last);
  assert.equal(cluster.snapshotsSent, 0);
  assert.equal(behind.hash(), other.hash());
});
