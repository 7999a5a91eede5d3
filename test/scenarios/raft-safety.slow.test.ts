// Safety of the protocol under drops, copies, reordering, slow disks, crashes and changes of
// members.
//
// `SEED` sets the first seed, `RAFT_CLUSTERS` how many clusters are run. A failure names its
// seed; the same seed fails in the same way.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { createPrng } from '../../src/host/prng.js';
import { Cluster, type ClusterOptions } from './raft-cluster.js';
import { countFrom, SEED } from '../harness/run-settings.js';

const CLUSTERS_COUNT = countFrom('RAFT_CLUSTERS', 60);
const STEPS = 6000;
const HEAL_STEPS = 20_000;

function optionsOf(seed: number): ClusterOptions {
  const prng = createPrng(seed).stream('options');
  const checkQuorum = prng.chance(1, 2);
  return {
    members: prng.between(1, 5),
    preVote: prng.chance(1, 2),
    checkQuorum,
    leaseReads: checkQuorum && prng.chance(1, 6),
    lossPercent: prng.below(25),
    copyPercent: prng.below(10),
    changesMembers: prng.chance(1, 2),
  };
}

test('clusters stay safe, and agree once the network heals', (context) => {
  const sums = { committed: 0, elections: 0, reads: 0, snapshots: 0, crashes: 0 };
  for (let seed = SEED; seed < SEED + CLUSTERS_COUNT; seed++) {
    const options = optionsOf(seed);
    const cluster = new Cluster(seed, options);
    try {
      for (let i = 0; i < STEPS; i++) cluster.step();
      assert.ok(cluster.heal(HEAL_STEPS), 'the members do not come to agree');
    } catch (error) {
      const cause = error instanceof Error ? (error.stack ?? error.message) : String(error);
      throw new Error(`seed ${seed}, ${JSON.stringify(options)}: ${cause}`, { cause: error });
    }
    sums.committed += cluster.committed;
    sums.elections += cluster.elections;
    sums.reads += cluster.readsAnswered;
    sums.snapshots += cluster.snapshotsSent;
    for (const node of cluster.nodes) sums.crashes += node.crashes;
  }
  context.diagnostic(`seeds from ${SEED}: ${JSON.stringify(sums)}`);
  for (const [what, sum] of Object.entries(sums)) {
    assert.ok(sum > CLUSTERS_COUNT, `hardly any ${what}: ${sum}`);
  }
});
