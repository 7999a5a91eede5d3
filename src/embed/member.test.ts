// A whole member as a process sees it.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { until, withMember } from '../../test/harness/virtual/single-member.js';
import { ClientCluster } from '../sim/client-cluster.js';
import { Member } from './member.js';

test('a member that is stopped twice, by its cluster and by a signal, stops once', () => {
  const cluster = new ClientCluster(1);
  let member: Member;
  cluster.releaseOf = () =>
    class extends Member {
      constructor(ports) {
        super(ports);
        member = this;
      }
    };
  let stoppedCount = 0;
  const stopped = (): void => {
    stoppedCount++;
  };
  return withMember(async () => {
    member.stop(stopped);
    member.stop(stopped);
    await until(cluster, () => stoppedCount === 2);
    member.stop(stopped);
    await until(cluster, () => stoppedCount === 3);
    assert.equal(stoppedCount, 3);
  }, cluster);
});
