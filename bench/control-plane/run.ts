// One server's run: a control plane under load, through leader kills, a rolling restart and maintenance.

import assert from 'node:assert/strict';
import { setTimeout as pause } from 'node:timers/promises';
import { eventually } from '../../test/harness/eventually.js';
import type { ServerKind } from '../load/server-process.js';
import { startTlsCluster, type TlsCluster } from '../load/tls-cluster.js';
import { Prometheus } from './alerts.js';
import { ControlPlane } from './control-plane.js';
import { Programs } from '../load/programs.js';
import { errorKind, type Observed } from './verdict.js';
import { Workload } from './workload.js';

export interface Settings {
  readonly kills: number;
  readonly objects: number;
  readonly prometheus: string;
  readonly hasLocalMembers: boolean;
}

export interface Run extends Observed {
  readonly figures: Readonly<Record<string, number>>;
}

type Step = (cluster: TlsCluster) => Promise<void>;

/** kubeadm sets the first. One alert needs the histograms of the second. */
const FLAGS = ['--watch-progress-notify-interval=5s', '--metrics=extensive'];
/** For the clients to reconnect to a restarted member, and for a failed watch cache to list again. */
const SETTLE_MS = 1500;
/** Kills come at the same rate on every server, however fast it recovers. */
const KILL_INTERVAL_MS = 4000;
const POLL_MS = 50;
const MIB = 2 ** 20;

export async function runOn(kind: ServerKind, folder: string, settings: Settings): Promise<Run> {
  const programs = new Programs(folder);
  const cluster = await startTlsCluster({ ...kind, flags: FLAGS }, folder, true);
  try {
    return await measure(cluster, programs, settings);
  } finally {
    await programs.stop();
    await cluster.stop();
  }
}

async function measure(cluster: TlsCluster, programs: Programs, settings: Settings): Promise<Run> {
  const prometheus = await Prometheus.start(settings.prometheus, programs, cluster);
  const plane = await ControlPlane.start(programs, cluster, settings.hasLocalMembers);
  const workload = new Workload(plane.apis, settings.objects);
  await workload.fill();
  await prometheus.untilScraping();
  await plane.takeSymptoms(false);
  workload.start();
  const plan: Step[] = [
    ...Array(settings.kills).fill(killLeader),
    ...cluster.members.map((_, at) => () => restart(cluster, at)),
    compactAndDefragment,
    () => workload.stop().then(() => workload.assertConverges()),
  ];
  const steps: string[][] = [];
  for (const step of plan) {
    await step(cluster);
    const isKill = step === killLeader;
    const symptoms = await plane.takeSymptoms(isKill);
    const failed = workload.failures.splice(0).map((text) => `failed: ${errorKind(text, isKill)}`);
    steps.push([...symptoms, ...failed]);
  }
  const statuses = await Promise.all(
    cluster.clients.map((client) => client.rpc.maintenance.status({})),
  );
  const figures = {
    requests: workload.requests,
    'slowest write, ms': workload.slowestWriteMs,
    'peak database size, MiB': (await prometheus.peak('etcd_mvcc_db_total_size_in_bytes')) / MIB,
    'final database size, MiB': Math.max(...statuses.map(({ dbSize }) => dbSize)) / MIB,
    'peak RSS of a member, MiB': (await prometheus.peak('process_resident_memory_bytes')) / MIB,
  };
  return { steps, figures, alerts: await prometheus.alerts() };
}

async function killLeader(cluster: TlsCluster): Promise<void> {
  const interval = pause(KILL_INTERVAL_MS);
  const at = await leaderOf(cluster);
  await cluster.members[at].kill9();
  await leaderOf(cluster);
  await startAgain(cluster, at);
  await interval;
}

async function restart(cluster: TlsCluster, at: number): Promise<void> {
  await cluster.members[at].stop();
  await startAgain(cluster, at);
}

async function startAgain({ members, clients }: TlsCluster, at: number): Promise<void> {
  members[at].spawn();
  await eventually(() => clients[at].kv.get('a'), POLL_MS);
  await pause(SETTLE_MS);
}

/** This comes last: on any server, a quiet watch that reconnects just after a compaction has to list again. */
async function compactAndDefragment({ clients }: TlsCluster): Promise<void> {
  const { header } = await clients[0].rpc.maintenance.status({});
  await pause(SETTLE_MS);
  await clients[0].kv.compact(header?.revision ?? 0, { physical: true });
  for (const client of clients) await client.rpc.maintenance.defragment({});
}

/** Waits until a running member leads, and returns its position. */
function leaderOf({ members, clients }: TlsCluster): Promise<number> {
  return eventually(async () => {
    for (const [at, client] of clients.entries()) {
      if (!members[at].isRunning) continue;
      const { header, leader } = await client.rpc.maintenance.status({});
      if (header?.memberId === leader) return at;
    }
    return assert.fail('no member leads');
  }, POLL_MS);
}
