// The published scenarios with three members.

import { killLeader } from '../faults/one-endpoint.js';
import { FAILED, GAP } from '../faults/observations.js';
import { put, runTool, type Workload } from '../load/benchmark-tool.js';
import type { Figures } from '../load/figures-table.js';
import { cpuMeter } from '../load/process-figures.js';
import { startTlsCluster, type TlsCluster } from '../load/tls-cluster.js';
import { findLimit, startCluster } from '../suites/capacity-search.js';
import { KubernetesWorkload } from '../suites/kubernetes-workload.js';
import {
  type Context,
  eachRound,
  largestMib,
  onNewCluster,
  RATE,
  type Rows,
  type Scenario,
  withMemory,
} from './scenario.js';

const CPU = 'CPU per request, µs';
const SERIAL_CPU = 'serial CPU per request, µs';
const PHASE_MS = 6000;
const STEADY_UPDATES_PER_SECOND = 200;

async function run(cluster: TlsCluster, context: Context, workload: Workload): Promise<Figures> {
  const total = context.scaled(workload.total);
  const cpuPer = cpuMeter(context.kind, cluster.members);
  return { ...(await runTool(cluster.toolFlags, { ...workload, total })), ...cpuPer(total) };
}

/** Measures the second of two runs. */
async function warm(cluster: TlsCluster, context: Context, workload: Workload): Promise<Figures> {
  await run(cluster, context, workload);
  return run(cluster, context, workload);
}

function pick(figures: Figures, ...metrics: string[]): Figures {
  return Object.fromEntries(metrics.map((metric) => [metric, figures[metric]]));
}

export const ONE_CLIENT: Scenario = {
  seconds: { round: 55 },
  setUp: onNewCluster(async (cluster, context) => {
    const puts = { command: put(256), connections: 1, clients: 1, total: 3000 };
    const rows: Rows = {};
    const memory = await withMemory(cluster.members, async () => {
      rows["One client's puts, fresh"] = pick(await run(cluster, context, puts), RATE, CPU);
      rows["One client's puts, warm"] = pick(await warm(cluster, context, puts), RATE);
      return { 'peak RSS, MiB': largestMib(cluster.members, 'VmHWM') };
    });
    return { ...rows, "One client's puts": memory };
  }),
};

export const LARGE_PUTS: Scenario = {
  seconds: { round: 18 },
  setUp: onNewCluster(async (cluster, context) => {
    const puts = { command: put(500_000), connections: 3, clients: 9, total: 200 };
    return { 'Puts of 500 KB': pick(await warm(cluster, context, puts), RATE) };
  }),
};

export const LOCKS: Scenario = {
  seconds: { round: 36 },
  setUp: onNewCluster(async (cluster, context) => {
    const command = ['stm', '--stm-locker=lock-rpc'];
    const locks = { command, connections: 3, clients: 16, total: 500 };
    return {
      'Contended lock, fresh': pick(await run(cluster, context, locks), RATE, CPU),
      'Contended lock, warm': pick(await warm(cluster, context, locks), RATE),
    };
  }),
};

export const MANY_CLIENTS: Scenario = {
  seconds: { round: 50 },
  setUp: onNewCluster(async (cluster, context) => {
    const shape = { connections: 99, clients: 1000, total: 30_000 };
    const puts = await warm(cluster, context, { command: put(256), ...shape });
    await cluster.clients[0].kv.put('key', new Uint8Array(256));
    const reads = await warm(cluster, context, { command: ['range', 'key'], ...shape });
    return {
      'Puts of 1,000 clients': pick(puts, RATE, SERIAL_CPU),
      'Linearizable reads of 1,000 clients': pick(reads, RATE),
    };
  }),
};

export const RENEWALS: Scenario = {
  seconds: { round: 30 },
  setUp: onNewCluster(async (cluster, context) => {
    const renewals = { command: ['lease-keepalive'], connections: 6, clients: 200, total: 30_000 };
    // Followers forward renewals in batches, so V8 optimizes that code only after about 90,000.
    await run(cluster, context, { ...renewals, total: 90_000 });
    return { 'Lease renewals of 200 clients': pick(await warm(cluster, context, renewals), RATE) };
  }),
};

export const WATCH: Scenario = {
  seconds: { round: 18 },
  setUp: onNewCluster(async (cluster, context) => {
    const command = ['watch', '--streams=20', '--watch-per-stream=50'];
    const puts = { command, connections: 10, clients: 10, total: 500 };
    return {
      '1,000 watchers of one key': { 'events/s': (await warm(cluster, context, puts))[RATE] },
    };
  }),
};

export const KUBERNETES: Scenario = {
  seconds: { setUp: 150, round: 65 },
  async setUp({ kind, folder, scaled }) {
    const { members, clients } = await startTlsCluster(kind, folder);
    const workload = new KubernetesWorkload(clients, scaled(100_000));
    const phaseMs = scaled(PHASE_MS);
    await workload.fill();
    await workload.run(2 * phaseMs);
    const saturated = async (): Promise<Figures> => {
      const cpuPer = cpuMeter(kind, members);
      const { count } = (await workload.run(phaseMs)).writes;
      return { 'updates/s': (1000 * count) / phaseMs, ...pick(cpuPer(count), SERIAL_CPU) };
    };
    const steady = async (): Promise<Figures> => {
      const { writes, watches } = await workload.run(phaseMs, STEADY_UPDATES_PER_SECOND);
      return {
        'write p99, ms': writes.percentileMs(0.99),
        'watch p99, ms': watches.percentileMs(0.99),
      };
    };
    return async () => {
      const rows: Rows = {};
      for (const hasPrevKv of [true, false]) {
        workload.hasPrevKv = hasPrevKv;
        const label = hasPrevKv ? 'Kubernetes' : 'Kubernetes without `prev_kv`';
        rows[`${label}, saturated`] = await withMemory(members, saturated);
        rows[`${label}, 200 updates/s`] = await steady();
      }
      return rows;
    };
  },
};

export const WATCHED_UPDATES: Scenario = {
  seconds: { round: 50 },
  setUp: onNewCluster(async (cluster, context) => {
    const command = [
      'put',
      '--key-size=32',
      '--val-size=8000',
      '--sequential-keys',
      '--key-space-size=4000',
    ];
    const updates = { command, connections: 6, clients: 96, total: 6000 };
    let pendingCount = 2 * context.scaled(updates.total) * cluster.clients.length;
    const watches = cluster.clients.map((client) =>
      client.watch({ prefix: '' }, { previous: true }),
    );
    const readers = watches.map(async (watch) => {
      for await (const { events } of watch) {
        pendingCount -= events.length;
        if (pendingCount === 0) for (const each of watches) each.cancel();
      }
    });
    for (const watch of watches) await watch.begun;
    await run(cluster, context, updates);
    const startMs = performance.now();
    await Promise.all([run(cluster, context, updates), ...readers]);
    const rate = (1000 * context.scaled(updates.total)) / (performance.now() - startMs);
    return { 'Updates of 8 KB with `prev_kv` watchers': { [RATE]: rate } };
  }),
};

export const CAPACITY: Scenario = {
  seconds: { round: 400 },
  isLong: true,
  setUp: eachRound(async ({ kind, folder, scaled }) => {
    const cluster = await startCluster(kind, folder, scaled(8000));
    const figures = await findLimit(cluster);
    await cluster.stop();
    return { 'Capacity for Kubernetes': pick(figures, 'nodes') };
  }),
};

export const FAILOVER: Scenario = {
  seconds: { round: 18 },
  setUp: eachRound(async ({ kind, folder }) => {
    const [figures] = await killLeader({ kind, folder });
    return { '`kill -9` of the leader': pick(figures, GAP, FAILED) };
  }),
};
