// `npm run bench -- cluster --peer PATH_OF_ETCD`: three of our members beside three of the real
// etcd on this machine, in turn: loads (cluster-loads.ts), heartbeats under the heaviest of them
// (heartbeats.ts), and how soon a cluster recovers (recovery.ts). Ratios of one run count; nothing
// here fails on time. Each load has a new cluster for each round.
//
//   --peer PATH     the real etcd's binary; without it only our side is measured
//   --rows a,b      only these; see ROWS
//   --rounds N      how often each side has its turn under load, and catches up; 2
//   --seconds N     measured seconds of each load; 6
//   --kills N       of the leader, for `failover`; 30
//   --restarts N    of members in turn, for `restarts`, in ten minutes at most; 100
//   --keys N        that who comes back has missed, for `catch-up`; 1,000,000
//   --server PATH   another launcher of our server (to compare two builds, give one as --peer)

import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { type ClusterProcesses, foundersIn } from '../../test/harness/cluster-processes.js';
import { OUR_ETCD } from '../../test/harness/oracles.js';
import { CLUSTER_LOADS, measureLoad } from './cluster-loads.js';
import { dataFolder, parseFlags, selectScenarios } from '../load/command-line.js';
import {
  type Figures,
  type Marks,
  printTable,
  type Results,
  tableOf,
} from '../load/figures-table.js';
import { HEARTBEAT_FLAGS, heartbeats } from '../load/heartbeats.js';
import { catchUp, failovers } from '../load/recovery.js';
import { restarts } from '../load/restarts.js';

const LOADS = Object.keys(CLUSTER_LOADS);
const ROWS = [...LOADS, 'heartbeats', 'failover', 'restarts', 'catch-up'];

const RESTARTS_MS_MAX = 600_000;

const MARKS: Marks = {
  'put-100x10: ops/s': { ratioMin: 1.5 },
  'follower-range-100x10: ops/s': { ratioMin: 2 },
  'put-1: p50, ms': { ratio: 1 },
  'failover: median, ms': { ratio: 1.2 },
  'restarts: failed calls, %': { ours: 0.1 },
  'restarts: write stall, median, ms': { ratio: 1 },
  'catch-up: duration, s': { ratio: 1 },
  'leader changes': { ours: 0 },
};

interface Kind {
  readonly name: 'ours' | 'etcd';
  readonly binary: string;
}

/** Runs `work` on a new cluster of each kind, all at once. */
async function onClusters<Result>(
  kinds: readonly Kind[],
  work: (clusters: readonly ClusterProcesses[]) => Promise<Result>,
  flags: readonly string[] = [],
): Promise<Result> {
  const folder = dataFolder();
  const clusters: ClusterProcesses[] = [];
  try {
    for (const { name, binary } of kinds) {
      const options = { binaries: [binary, binary, binary], flags: ['--log-level=warn', ...flags] };
      clusters.push(await foundersIn(join(folder, name), options));
    }
    for (const cluster of clusters) await cluster.start();
    return await work(clusters);
  } finally {
    for (const cluster of clusters) await cluster.kill9();
    rmSync(folder, { recursive: true, force: true });
  }
}

function onCluster(
  kind: Kind,
  work: (cluster: ClusterProcesses) => Promise<Figures>,
  flags?: readonly string[],
): Promise<Figures> {
  return onClusters([kind], ([cluster]) => work(cluster as ClusterProcesses), flags);
}

function meanOf(all: readonly Figures[]): Figures {
  const names = Object.keys(all[0] ?? {});
  return Object.fromEntries(
    names.map((name) => [
      name,
      all.reduce((sum, figures) => sum + (figures[name] ?? 0), 0) / all.length,
    ]),
  );
}

const text = { type: 'string' } as const;
const { values } = parseFlags({
  options: {
    peer: text,
    server: { ...text, default: OUR_ETCD },
    rows: { ...text, default: ROWS.join() },
    rounds: { ...text, default: '2' },
    seconds: { ...text, default: '6' },
    kills: { ...text, default: '30' },
    restarts: { ...text, default: '100' },
    keys: { ...text, default: '1000000' },
  },
});
const kinds: Kind[] = [{ name: 'ours', binary: values.server }];
if (values.peer !== undefined) kinds.push({ name: 'etcd', binary: values.peer });
const results: Results = {};

function note(row: string, kind: Kind, figures: Figures): void {
  results[row] = { ...results[row], [kind.name]: figures };
}

/** Each kind in turn, so that a slow minute of the machine is not the fault of one. */
async function inRounds(
  row: string,
  work: (cluster: ClusterProcesses) => Promise<Figures>,
): Promise<void> {
  const samples = kinds.map((kind) => ({ kind, all: [] as Figures[] }));
  for (let round = 0; round < Number(values.rounds); round++) {
    for (const { kind, all } of samples) all.push(await onCluster(kind, work));
  }
  for (const { kind, all } of samples) note(row, kind, meanOf(all));
}

async function runRow(row: string): Promise<void> {
  if (LOADS.includes(row)) {
    const measuredMs = 1000 * Number(values.seconds);
    await inRounds(row, (cluster) => measureLoad(cluster, row, measuredMs));
  } else if (row === 'failover') {
    const all = await onClusters(kinds, (clusters) => failovers(clusters, Number(values.kills)));
    for (const [at, kind] of kinds.entries()) note(row, kind, all[at] ?? {});
  } else if (row === 'restarts') {
    const limits = { count: Number(values.restarts), timeMaxMs: RESTARTS_MS_MAX };
    for (const kind of kinds) {
      note(row, kind, await onCluster(kind, (cluster) => restarts(cluster, limits)));
    }
  } else if (row === 'catch-up') {
    const keys = Number(values.keys);
    await inRounds(row, (cluster) => catchUp(cluster, keys));
  } else {
    for (const kind of kinds) note(row, kind, await onCluster(kind, heartbeats, HEARTBEAT_FLAGS));
  }
}

printTable(tableOf([], {}, MARKS));
for (const row of selectScenarios(values.rows, ROWS)) {
  await runRow(row);
  printTable(tableOf([row], results, MARKS).slice(1));
}
