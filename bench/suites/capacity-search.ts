// Finds the highest load of capacity-workload.ts that three members with mutual TLS can carry.

import type { Figures } from '../load/figures-table.js';
import { cpuMeter } from '../load/process-figures.js';
import type { ServerKind } from '../load/server-process.js';
import { startTlsCluster, type TlsCluster } from '../load/tls-cluster.js';
import { CapacityWorkload, NODES } from './capacity-workload.js';

const GROWTH = 1.25;
/** At about 800 nodes, the search gives up. */
const LEVEL_MIN = -8;
const P99_MS_MAX = { write: 100, watch: 1000 };

export interface Cluster extends TlsCluster {
  readonly kind: ServerKind;
  readonly workload: CapacityWorkload;
  readonly stepMs: number;
  /** Where the next search starts. Level 0 is 5,000 nodes. */
  level: number;
}

interface Outcome {
  readonly isCarried: boolean;
  readonly figures: Figures;
}

export async function startCluster(
  kind: ServerKind,
  folder: string,
  stepMs: number,
): Promise<Cluster> {
  const started = await startTlsCluster(kind, folder);
  const cluster = {
    ...started,
    kind,
    workload: new CapacityWorkload(started.clients),
    level: 0,
    stepMs,
  };
  await cluster.workload.fill();
  await cluster.workload.run(NODES, stepMs);
  return cluster;
}

export async function runStep(
  { kind, members, workload, stepMs }: Cluster,
  level: number,
): Promise<Outcome> {
  const nodes = 100 * Math.round((NODES * GROWTH ** level) / 100);
  const cpuPer = cpuMeter(kind, members);
  const { writes, watches, writtenBytes, failedRequests } = await workload.run(nodes, stepMs);
  const [writeMs, watchMs] = [writes.percentileMs(0.99), watches.percentileMs(0.99)];
  const figures = {
    nodes,
    'writes/s': (1000 * writes.count) / stepMs,
    'written, MB/s': writtenBytes / 1000 / stepMs,
    'write p99, ms': writeMs,
    'watch p99, ms': watchMs,
    'serial CPU, % of a core': 100 * cpuPer(1000 * stepMs)['serial CPU per request, µs'],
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
export async function findLimit(cluster: Cluster): Promise<Figures> {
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
