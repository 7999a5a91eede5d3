// Steps for tests that run one member on `ClientCluster`.

import assert from 'node:assert/strict';
import { Metrics } from '../../../src/client/admin/doctor/metrics-text.js';
import { ClientCluster } from '../../../src/sim/client-cluster.js';
import { CLIENT_PORT } from '../../../src/sim/profile.js';

const LIMIT_MS = 600_000;
const WAIT_MS_MAX = 20_000;

/** Runs `script(cluster, client)`. The network and the disk have no outliers, so a test can set deadlines. */
export function withMember(script, cluster = new ClientCluster(1)): Promise<void> {
  cluster.network.latency = { ...cluster.network.latency, slowUsMax: 1 };
  cluster.diskLatencyUsMax = 500;
  return cluster.run(async () => {
    await cluster.start(1);
    await script(cluster, cluster.newClient('client'));
  }, LIMIT_MS);
}

/** Unlike `cluster.until`, it checks each millisecond, and fails at the caller's line. */
export async function until(cluster: ClientCluster, isDone): Promise<void> {
  const timeout = new Error(`the condition did not hold within ${WAIT_MS_MAX} ms`);
  for (let ms = 0; !(await isDone()); ms++) {
    if (ms === WAIT_MS_MAX) throw timeout;
    await cluster.sleep(1);
  }
}

/** SIGKILL: the kernel resets the connections, and keeps the page cache. */
export async function kill(cluster: ClientCluster): Promise<void> {
  const [{ name, running, drive }] = cluster.members;
  cluster.network.closePort(name, CLIENT_PORT, 0);
  running.crash();
  drive.kill(cluster.world.streams.disk);
  await until(cluster, () => !running.isRunning);
}

/** Kills the member if it runs, and starts it on the same drive. */
export async function restart(cluster: ClientCluster): Promise<void> {
  const [{ running }] = cluster.members;
  if (running.isRunning) await kill(cluster);
  running.start();
  await until(cluster, () => running.isServing);
}

/** Resolves with the revision of the write. */
export async function put(client, key: string, value: string, lease?: bigint): Promise<number> {
  return (await client.kv.put(key, value, { lease })).revision;
}

export async function keysOf(client, prefix: string): Promise<string[]> {
  const { kvs } = await client.rpc.kv.range({ key: prefix, rangeEnd: `${prefix}\xff` });
  return kvs.map(({ key }) => key);
}

export async function grant(client, ttlSeconds: number): Promise<bigint> {
  return (await client.grantLease(ttlSeconds)).id;
}

export function metricOf(cluster: ClientCluster, name: string): number {
  return new Metrics(cluster.members[0].view.metricsPage()).value(name) ?? assert.fail(name);
}
