// The recipes keep their invariants, and make progress, while one member is half alive.
// SEED sets the first seed and RECIPE_SEEDS their number.

import { test } from 'node:test';
import { ClientCluster, MEMBER_FAULTS } from '../../src/sim/client-cluster.js';
import { RecipeWorkload } from '../harness/virtual/recipe-workload.js';
import { countFrom, SEED } from '../harness/run-settings.js';

const first = SEED;
const count = countFrom('RECIPE_SEEDS', MEMBER_FAULTS.length);
const NAMES = ['first', 'second', 'third'];

for (let seed = first; seed < first + count; seed++) {
  const fault = MEMBER_FAULTS[seed % MEMBER_FAULTS.length];
  const role = seed % 2 ? 'leader' : 'follower';
  test(`seed ${seed}: ${role} ${fault}`, () => {
    const cluster = new ClientCluster(seed);
    const prng = cluster.world.streams.workload;
    return cluster.run(async () => {
      await cluster.start(3);
      const clients = NAMES.map((name) => cluster.newClient(name));
      const workload = new RecipeWorkload(clients, () => cluster.sleep(prng.between(1, 2500)));
      await workload.run(async () => {
        const durationMs = prng.between(2000, 15_000);
        cluster.inject(cluster[role](), fault, durationMs);
        await cluster.sleep(durationMs);
        cluster.network.resetConnections(NAMES[prng.below(3)], cluster.members[prng.below(3)].name);
        await workload.progress();
      });
    }, 300_000);
  });
}
