// Several members under simulation: a run is repeatable and counts, and what breaks a promise of
// the cluster is seen by the rule that is there for it.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Booted } from '../../src/server/boot/boot.js';
import { simulateCluster } from '../../src/sim/suites/cluster-simulation.js';
import { MessageType } from '../../src/wire/gen/raftpb.js';
import { assertDetected } from '../harness/virtual/detection.js';

test('a seed of several members counts, and does the same when it runs again', () => {
  const seed = 1;
  const result = simulateCluster({ seed });
  assert.equal(result.failure, undefined);
  assert.ok(result.members >= 3);
  assert.ok(result.virtualSeconds >= 60 && result.operations >= 500 && result.faults >= 10);
  assert.deepEqual(simulateCluster({ seed }), result);
});

test('members that talk as real ones do agree as well, and each time alike', () => {
  const result = simulateCluster({ seed: 4, seam: 'bytes' });
  assert.equal(result.failure, undefined);
  assert.deepEqual(simulateCluster({ seed: 4, seam: 'bytes' }), result);
});

test('a log that forgets terms and votes', () => {
  const booted = ({ wal }: Booted): void => {
    const append = wal.append.bind(wal);
    wal.append = (write, durable) => append({ ...write, hardState: undefined }, durable);
  };
  assertDetected(simulateCluster, { sabotage: { booted } }, /^rule 1: m\d tells a vote/);
});

test('an entry that changes on its way to a follower', () => {
  const booted = ({ raft }: Booted): void => {
    const step = raft.step.bind(raft);
    raft.step = (message) => {
      const entries = message.entries.map((entry) =>
        entry.index % 50 === 0 && entry.data !== undefined
          ? { ...entry, data: entry.data.toReversed() }
          : entry,
      );
      return step(message.type === MessageType.app ? { ...message, entries } : message);
    };
  };
  assertDetected(simulateCluster, { sabotage: { booted } }, /^(log matching|committed entry)/);
});
