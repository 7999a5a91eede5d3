// The published scenarios of three members far below saturation, where few requests share a batch.

import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { json } from 'node:stream/consumers';
import { setTimeout as sleep } from 'node:timers/promises';
import { findInteropProgram } from '../../test/harness/oracles.js';
import { put, runTool } from '../load/benchmark-tool.js';
import { cpuLimit } from '../load/cpu-limit.js';
import type { Figures } from '../load/figures-table.js';
import { Latencies } from '../load/latencies.js';
import { sendAt } from '../load/paced-requests.js';
import { processCpuMs, writtenBytes } from '../load/process-figures.js';
import { startTlsCluster, type TlsCluster } from '../load/tls-cluster.js';
import { eachRound, onNewCluster, type Scenario } from './scenario.js';

const VALUE = new Uint8Array(1000);
const PHASE_MS = 15_000;
const IDLE_FROM_MS = 40_000;
const IDLE_MS = 10_000;
const LAST_COMMIT_MS = 1500;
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

/** clientv3 puts one key, and watches it on each member. */
async function fromGoClient(
  cluster: TlsCluster,
  perSecond: number,
  durationMs: number,
): Promise<Figures> {
  const { members, toolFlags, urls } = cluster;
  const program = findInteropProgram('steady') ?? assert.fail('this scenario needs Go');
  const args = [`-rate=${perSecond}`, `-bytes=${VALUE.length}`, ...toolFlags.slice(1), ...urls];
  const child = spawn(program, args, { stdio: ['pipe', 'pipe', 'inherit'] });
  await once(child.stdout, 'data');
  const written = (): number =>
    members.reduce((sum, { pid }) => sum + writtenBytes(Number(pid)), 0);
  const beforeBytes = written();
  const cpu = await cpuDuring(cluster, () => sleep(durationMs));
  child.stdin.end();
  const { puts } = (await json(child.stdout)) as { puts: { isOk: boolean }[] };
  assert.ok(puts.every(({ isOk }) => isOk));
  return { ...cpu, 'disk writes per put, KB': (written() - beforeBytes) / 1000 / puts.length };
}

export const LIGHT: Scenario = {
  seconds: { round: 120 },
  setUp: onNewCluster(async (cluster, { scaled }) => {
    const pace = { perSecond: 50, durationMs: scaled(PHASE_MS) };
    const puts = (): Promise<void> => paced(cluster, pace, ({ kv }, key) => kv.put(key, VALUE));
    const fresh = await cpuDuring(cluster, puts);
    // Small values keep the WAL in its first quarter, where zero-filling has its long-run rate.
    const warmUp = { command: put(100), connections: 3, clients: 9 };
    await runTool(cluster.toolFlags, { ...warmUp, total: scaled(15_000) });
    const warm = await cpuDuring(cluster, puts);
    // The tool has not warmed up the watches.
    await fromGoClient(cluster, 1000, scaled(5000));
    await sleep(LAST_COMMIT_MS);
    return {
      '50 puts/s, fresh': fresh,
      '50 puts/s, warm': warm,
      '50 puts/s from clientv3 with watchers, warm': await fromGoClient(
        cluster,
        pace.perSecond,
        pace.durationMs,
      ),
    };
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
