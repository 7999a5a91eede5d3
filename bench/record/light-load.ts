// The published scenarios of three members far below saturation, where few requests share a batch.

import assert from 'node:assert/strict';
import { setTimeout as sleep } from 'node:timers/promises';
import { put, runTool } from '../load/benchmark-tool.js';
import { cpuLimit } from '../load/cpu-limit.js';
import type { Figures } from '../load/figures-table.js';
import { Latencies } from '../load/latencies.js';
import { sendAt } from '../load/paced-requests.js';
import { processCpuMs } from '../load/process-figures.js';
import { startTlsCluster, type TlsCluster } from '../load/tls-cluster.js';
import { eachRound, onNewCluster, type Scenario } from './scenario.js';

const VALUE = new Uint8Array(1000);
const PHASE_MS = 15_000;
const IDLE_FROM_MS = 40_000;
const IDLE_MS = 10_000;
const LISTED_KEYS = 2000;
const DEADLINE = { timeoutMs: 5000 };

/** The CPU time of all members per second of `work`. */
async function cpuDuring({ members }: TlsCluster, work: () => Promise<unknown>): Promise<Figures> {
  const cpuMs = (): number =>
    members.reduce((sum, { pid }) => sum + processCpuMs(pid ?? assert.fail('a member exited')), 0);
  const beforeMs = cpuMs();
  const startMs = performance.now();
  await work();
  return {
    'CPU of all members, ms/s': (1000 * (cpuMs() - beforeMs)) / (performance.now() - startMs),
  };
}

/** Sends requests at a fixed rate, to the members round-robin. */
function paced(
  { clients }: TlsCluster,
  { perSecond, durationMs }: { readonly perSecond: number; readonly durationMs: number },
  send: (client: TlsCluster['clients'][number], key: string) => Promise<unknown>,
): Promise<void> {
  let sent = 0;
  return sendAt(
    perSecond,
    (elapsedMs) => elapsedMs >= durationMs,
    (key) => send(clients[sent++ % clients.length], key),
  );
}

export const LIGHT: Scenario = {
  seconds: { round: 80 },
  setUp: onNewCluster(async (cluster, { scaled }) => {
    const pace = { perSecond: 50, durationMs: scaled(PHASE_MS) };
    const puts = (): Promise<void> => paced(cluster, pace, ({ kv }, key) => kv.put(key, VALUE));
    const fresh = await cpuDuring(cluster, puts);
    const warmUp = { command: put(VALUE.length), connections: 3, clients: 9 };
    await runTool(cluster.toolFlags, { ...warmUp, total: scaled(15_000) });
    return { '50 puts/s, fresh': fresh, '50 puts/s, warm': await cpuDuring(cluster, puts) };
  }),
};

export const IDLE: Scenario = {
  seconds: { setUp: 45, round: 20 },
  async setUp({ kind, folder, scaled }) {
    const cluster = await startTlsCluster(kind, folder);
    const settled = sleep(scaled(IDLE_FROM_MS));
    return async () => {
      await settled;
      return { Idle: await cpuDuring(cluster, () => sleep(scaled(IDLE_MS))) };
    };
  },
};

async function putsBesideLists(cluster: TlsCluster, durationMs: number): Promise<Figures> {
  const latencies = new Latencies();
  let failures = 0;
  const countFailure = (): number => failures++;
  await Promise.all([
    paced(cluster, { perSecond: 200, durationMs }, async ({ kv }, key) => {
      const startMs = performance.now();
      await kv.put(key, VALUE, DEADLINE).catch(countFailure);
      latencies.add(performance.now() - startMs);
    }),
    paced(cluster, { perSecond: 2, durationMs }, ({ kv }) =>
      kv.list({ prefix: 'listed/' }, DEADLINE).catch(countFailure),
    ),
  ]);
  return {
    'median put, ms': latencies.percentileMs(0.5),
    'put p99, ms': latencies.percentileMs(0.99),
    'failed requests': failures,
  };
}

export const CPU_LIMIT: Scenario = {
  seconds: { round: 70 },
  setUp: eachRound(async ({ kind, folder, scaled }) => {
    const limit = cpuLimit(150);
    const command = [...limit.prefix, ...kind.command];
    const cluster = await startTlsCluster({ ...kind, command }, folder);
    try {
      const keys = Array.from({ length: LISTED_KEYS }, (_, at) => `listed/${at}`);
      while (keys.length > 0)
        await Promise.all(keys.splice(0, 100).map((key) => cluster.clients[0].kv.put(key, VALUE)));
      return { 'CPU limit of 150m': await putsBesideLists(cluster, scaled(PHASE_MS)) };
    } finally {
      await cluster.stop();
      limit.remove();
    }
  }),
};
