// `npm run bench -- kubernetes --peer PATH_OF_ETCD`: three members with mutual TLS under
// kubernetes-workload.ts. Each cluster is filled once, and idles while the other is measured. Other
// flags are in scene-bench.ts.
//
//   --objects N   100,000
//   --seconds N   of each phase; 8
//   --rate N      updates per second in the phase that compares latencies; 200
//   --rounds N    3

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { Client } from '../../src/client/client.js';
import { foundersIn } from '../../test/harness/cluster-processes.js';
import type { MemberProcess } from '../../test/harness/member-process.js';
import { Authority } from '../../test/harness/authority.js';
import { dataFolder, parseFlags } from '../load/command-line.js';
import { KubernetesWorkload } from './kubernetes-workload.js';
import { memoryBytes, processCpuMs } from '../load/process-figures.js';
import { runScenes, SCENE_OPTIONS, type Scene } from '../load/scene-bench.js';
import type { ServerKind } from '../load/server-process.js';

const { values } = parseFlags({
  options: {
    ...SCENE_OPTIONS,
    objects: { type: 'string', default: '100000' },
    seconds: { type: 'string', default: '8' },
    rate: { type: 'string', default: '200' },
    rounds: { type: 'string', default: '3' },
  },
});
const PHASE_MS = 1000 * Number(values.seconds);
const [SATURATED, STEADY] = ['Kubernetes, saturated', 'Kubernetes, equal load'];

interface Cluster {
  readonly members: readonly MemberProcess[];
  readonly clients: readonly Client[];
  readonly workload: KubernetesWorkload;
}

const folder = dataFolder(values.dir);
const clusters = new Map<string, Cluster>();
process.prependListener('exit', () => {
  for (const { members } of clusters.values()) for (const member of members) void member.kill9();
});

async function startCluster({ name, command }: ServerKind): Promise<Cluster> {
  const authority = new Authority(join(folder, name, 'tls'));
  const { cert, key } = authority.issue('all', {
    subject: '/CN=bench',
    extensions: ['subjectAltName=IP:127.0.0.1'],
  });
  const tlsFlags = [
    `cert-file=${cert}`,
    `key-file=${key}`,
    `trusted-ca-file=${authority.cert}`,
    'client-cert-auth',
  ];
  const { members } = await foundersIn(join(folder, name), {
    binaries: Array(3).fill(command.at(-1)),
    peerScheme: 'https',
    flags: [
      '--log-level=error',
      '--quota-backend-bytes=8000000000',
      ...tlsFlags.flatMap((flag) => [`--${flag}`, `--peer-${flag}`]),
    ],
  });
  const [caPem, certificatePem, keyPem] = [authority.cert, cert, key].map((path) =>
    readFileSync(path, 'utf8'),
  );
  const clients = members.map((member) => {
    const url = `https://127.0.0.1:${member.clientPort}`;
    member.spawn([`--listen-client-urls=${url}`, `--advertise-client-urls=${url}`]);
    return new Client({
      endpoints: url,
      tls: { caPem, certificatePem, keyPem },
      timeoutMs: 60_000,
    });
  });
  const cluster = {
    members,
    clients,
    workload: new KubernetesWorkload(clients, Number(values.objects)),
  };
  clusters.set(name, cluster);
  for (const client of clients) await client.kv.get('a');
  await cluster.workload.fill();
  await cluster.workload.run(2 * PHASE_MS);
  return cluster;
}

const kubernetes: Scene = async (kind) => {
  const { members, workload } = clusters.get(kind.name) ?? (await startCluster(kind));
  const sum = (figure: (pid: number) => number): number =>
    members.reduce((total, { pid }) => total + figure(pid ?? 0), 0);
  const cpuBeforeMs = sum(processCpuMs);
  const { writes } = await workload.run(PHASE_MS);
  const cpuMs = sum(processCpuMs) - cpuBeforeMs;
  const steady = await workload.run(PHASE_MS, Number(values.rate));
  return {
    [SATURATED]: {
      'updates/s': (writes.count * 1000) / PHASE_MS,
      'CPU per update, µs': (cpuMs * 1000) / writes.count,
      'RSS per member, MiB': sum((pid) => memoryBytes(pid, 'VmRSS')) / members.length / 2 ** 20,
    },
    [STEADY]: {
      'write p50, ms': steady.writes.percentileMs(0.5),
      'write p99, ms': steady.writes.percentileMs(0.99),
      'watch p99, ms': steady.watches.percentileMs(0.99),
      'list page p50, ms': steady.pages.percentileMs(0.5),
    },
  };
};

await runScenes(
  {
    script: 'kubernetes',
    scenes: { kubernetes },
    rows: [SATURATED, STEADY],
    marks: {
      'updates/s': { ratioMin: 1.3 },
      'write p99, ms': { ratio: 1 },
      'watch p99, ms': { ratio: 1 },
    },
    rounds: Number(values.rounds),
    isUnprobed: true,
  },
  values,
);
for (const { clients, members } of clusters.values()) {
  for (const client of clients) client.close();
  await Promise.all(members.map((member) => member.kill9()));
}
