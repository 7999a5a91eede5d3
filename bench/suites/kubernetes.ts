// `npm run bench -- kubernetes --peer PATH_OF_ETCD`: three members with mutual TLS under
// kubernetes-workload.ts. Each cluster is filled once, and idles while the other is measured. The row
// `gets` has the GETs of Kubernetes 1.38. Other flags are in scene-bench.ts.
//
//   --objects N   100,000
//   --seconds N   of each phase; 8
//   --rate N      updates per second in the phases that compare latencies; 200
//   --rounds N    3
//   --shared-port serve HTTP on the gRPC port, as both servers do by default

import { join } from 'node:path';
import { dataFolder, parseFlags } from '../load/command-line.js';
import { KubernetesWorkload } from './kubernetes-workload.js';
import { cpuMeter, memoryBytes } from '../load/process-figures.js';
import { startTlsCluster, type TlsCluster } from '../load/tls-cluster.js';
import { runScenes, SCENE_OPTIONS, type Scene } from '../load/scene-bench.js';
import type { ServerKind } from '../load/server-process.js';

const { values } = parseFlags({
  options: {
    ...SCENE_OPTIONS,
    objects: { type: 'string', default: '100000' },
    seconds: { type: 'string', default: '8' },
    rate: { type: 'string', default: '200' },
    'shared-port': { type: 'boolean', default: false },
    rounds: { type: 'string', default: '3' },
  },
});
const PHASE_MS = 1000 * Number(values.seconds);
const [SATURATED, STEADY] = ['Kubernetes, saturated', 'Kubernetes, equal load'];
const SHARED = 'Kubernetes, shared port';
const GETS = 'Kubernetes 1.38, GETs';

interface Cluster extends TlsCluster {
  readonly workload: KubernetesWorkload;
}

const folder = dataFolder(values.dir);
const clusters = new Map<string, Cluster>();

async function startCluster(kind: ServerKind): Promise<Cluster> {
  const started = await startTlsCluster(kind, join(folder, kind.name), values['shared-port']);
  const workload = new KubernetesWorkload(started.clients, Number(values.objects));
  const cluster = { ...started, workload };
  clusters.set(kind.name, cluster);
  await workload.fill();
  await workload.run(2 * PHASE_MS);
  return cluster;
}

const kubernetes: Scene = async (kind) => {
  const { members, workload } = clusters.get(kind.name) ?? (await startCluster(kind));
  const cpuPer = cpuMeter(kind, members);
  const { writes } = await workload.run(PHASE_MS);
  const cpu = cpuPer(writes.count);
  if (values['shared-port']) return { [SHARED]: { 'updates/s': (writes.count * 1000) / PHASE_MS } };
  const steady = await workload.run(PHASE_MS, Number(values.rate));
  const resident = members.reduce((sum, { pid }) => sum + memoryBytes(pid ?? 0, 'VmRSS'), 0);
  return {
    [SATURATED]: {
      'updates/s': (writes.count * 1000) / PHASE_MS,
      ...cpu,
      'RSS per member, MiB': resident / members.length / 2 ** 20,
    },
    [STEADY]: {
      'write p50, ms': steady.writes.percentileMs(0.5),
      'write p99, ms': steady.writes.percentileMs(0.99),
      'watch p99, ms': steady.watches.percentileMs(0.99),
      'list page p50, ms': steady.pages.percentileMs(0.5),
    },
  };
};

const gets: Scene = async (kind) => {
  const { workload } = clusters.get(kind.name) ?? (await startCluster(kind));
  const latencies = await workload.runGets(PHASE_MS, Number(values.rate));
  return {
    [GETS]: {
      'GET p50, ms': latencies.percentileMs(0.5),
      'GET p99, ms': latencies.percentileMs(0.99),
    },
  };
};

await runScenes(
  {
    scenes: { kubernetes, gets },
    marks: {
      'updates/s': { ratioMin: 1.3 },
      'write p99, ms': { ratio: 1 },
      'watch p99, ms': { ratio: 1 },
      'GET p99, ms': { ratio: 1 },
    },
    rounds: Number(values.rounds),
    isUnprobed: true,
  },
  values,
);
for (const { stop } of clusters.values()) await stop();
