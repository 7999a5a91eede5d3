// `npm run bench -- capacity --peer PATH_OF_ETCD`: the largest Kubernetes cluster (capacity-workload.ts) that
// three members with mutual TLS can carry. Other flags are in scene-bench.ts.
//
//   --seconds N   of each step; 8
//   --rounds N    3

import { join } from 'node:path';
import { dataFolder, parseFlags } from '../load/command-line.js';
import type { Figures } from '../load/figures-table.js';
import { cpuMeter } from '../load/process-figures.js';
import { runScenes, SCENE_OPTIONS, type Scene } from '../load/scene-bench.js';
import type { ServerKind } from '../load/server-process.js';
import { startTlsCluster, type TlsCluster } from '../load/tls-cluster.js';
import { CapacityWorkload, NODES } from './capacity-workload.js';

const { values } = parseFlags({
  options: {
    ...SCENE_OPTIONS,
    seconds: { type: 'string', default: '8' },
    rounds: { type: 'string', default: '3' },
  },
});
const STEP_MS = 1000 * Number(values.seconds);
const GROWTH = 1.25;
/** At about 800 nodes, the search gives up. */
const LEVEL_MIN = -8;
const P99_MS_MAX = { write: 100, watch: 1000 };
const [TYPICAL, LIMIT] = ['5,000 nodes', 'limit'];

interface Cluster extends TlsCluster {
  readonly kind: ServerKind;
  readonly workload: CapacityWorkload;
  /** Where the next search starts. Level 0 is 5,000 nodes. */
  level: number;
}

interface Outcome {
  readonly isCarried: boolean;
  readonly figures: Figures;
}

const folder = dataFolder(values.dir);
const clusters = new Map<string, Cluster>();

async function startCluster(kind: ServerKind): Promise<Cluster> {
  const started = await startTlsCluster(kind, join(folder, kind.name));
  const cluster = { ...started, kind, workload: new CapacityWorkload(started.clients), level: 0 };
  clusters.set(kind.name, cluster);
  await cluster.workload.fill();
  await cluster.workload.run(NODES, STEP_MS);
  return cluster;
}

async function runStep({ kind, members, workload }: Cluster, level: number): Promise<Outcome> {
  const nodes = 100 * Math.round((NODES * GROWTH ** level) / 100);
  const cpuPer = cpuMeter(kind, members);
  const { writes, watches, writtenBytes, failedRequests } = await workload.run(nodes, STEP_MS);
  const [writeMs, watchMs] = [writes.percentileMs(0.99), watches.percentileMs(0.99)];
  const figures = {
    nodes,
    'writes/s': (1000 * writes.count) / STEP_MS,
    'written, MB/s': writtenBytes / 1000 / STEP_MS,
    'write p99, ms': writeMs,
    'watch p99, ms': watchMs,
    'serial CPU, % of a core': 100 * cpuPer(1000 * STEP_MS)['serial CPU per request, µs'],
  };
  const isCarried =
    failedRequests === 0 && writeMs <= P99_MS_MAX.write && watchMs <= P99_MS_MAX.watch;
  const latency = `write p99 ${writeMs.toFixed(0)} ms, watch p99 ${watchMs.toFixed(0)} ms`;
  const name = kind.name === 'ours' ? 'etcd-ts' : 'Go etcd';
  console.error(`  ${name}, ${nodes} nodes: ${latency}, ${failedRequests} failed requests`);
  return { isCarried, figures };
}

/** One stall of the machine must not decide the result, so a failed step is repeated once. */
async function tryLevel(cluster: Cluster, level: number): Promise<Outcome> {
  const first = await runStep(cluster, level);
  return first.isCarried ? first : runStep(cluster, level);
}

/** The highest step that is carried, upwards from the last result, or else downwards. */
async function findLimit(cluster: Cluster): Promise<Figures> {
  let best = await tryLevel(cluster, cluster.level);
  if (best.isCarried) {
    for (;;) {
      const next = await tryLevel(cluster, cluster.level + 1);
      if (!next.isCarried) return best.figures;
      best = next;
      cluster.level++;
    }
  }
  while (!best.isCarried) {
    if (cluster.level === LEVEL_MIN) throw new Error('even the smallest load is not carried');
    best = await tryLevel(cluster, --cluster.level);
  }
  return best.figures;
}

const capacity: Scene = async (kind) => {
  const cluster = clusters.get(kind.name) ?? (await startCluster(kind));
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
