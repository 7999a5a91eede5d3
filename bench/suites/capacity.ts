// `npm run bench -- capacity --peer PATH_OF_ETCD`: the largest Kubernetes cluster (capacity-workload.ts) that
// three members with mutual TLS can carry. Other flags are in scene-bench.ts.
//
//   --seconds N   of each step; 8
//   --rounds N    3

import { join } from 'node:path';
import { dataFolder, parseFlags } from '../load/command-line.js';
import { runScenes, SCENE_OPTIONS, type Scene } from '../load/scene-bench.js';
import { type Cluster, findLimit, runStep, startCluster } from './capacity-search.js';

const { values } = parseFlags({
  options: {
    ...SCENE_OPTIONS,
    seconds: { type: 'string', default: '8' },
    rounds: { type: 'string', default: '3' },
  },
});
const STEP_MS = 1000 * Number(values.seconds);
const [TYPICAL, LIMIT] = ['5,000 nodes', 'limit'];

const folder = dataFolder(values.dir);
const clusters = new Map<string, Cluster>();

const capacity: Scene = async (kind) => {
  const cluster =
    clusters.get(kind.name) ?? (await startCluster(kind, join(folder, kind.name), STEP_MS));
  clusters.set(kind.name, cluster);
  const { nodes: _, ...typical } = (await runStep(cluster, 0)).figures;
  return { [TYPICAL]: typical, [LIMIT]: await findLimit(cluster) };
};

await runScenes(
  {
    scenes: { capacity },
    marks: { '5,000 nodes: write p99, ms': { ours: 100 }, nodes: { ratioMin: 1 } },
    rounds: Number(values.rounds),
    isUnprobed: true,
  },
  values,
);
for (const { stop } of clusters.values()) await stop();
