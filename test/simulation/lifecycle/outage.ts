// The outages that a program can meet when it starts or stops, and the warnings that it then emits.

import type { ClientCluster } from '../../../src/sim/client-cluster.js';

/** Each starts an outage of a three-member cluster, and returns the function that ends it. */
export const OUTAGES: Record<string, (cluster: ClientCluster) => () => void> = {
  'all members down': (cluster) => crash(cluster, cluster.members),
  'no quorum': (cluster) => crash(cluster, cluster.members.slice(1)),
};

function crash(cluster: ClientCluster, members: ClientCluster['members']): () => void {
  for (const { running } of members) running.crash();
  return () => {
    for (const { running, drive } of members) {
      drive.crash(cluster.world.streams.disk);
      running.start();
    }
  };
}

export async function warningsOf(work: () => Promise<unknown>): Promise<string> {
  const { emitWarning } = process;
  const warnings = [];
  process.emitWarning = (warning) => void warnings.push(warning);
  try {
    await work();
    return warnings.join('\n');
  } finally {
    process.emitWarning = emitWarning;
  }
}
