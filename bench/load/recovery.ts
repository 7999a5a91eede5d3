// How soon a cluster recovers: the time from SIGKILL of its leader to the next acknowledged write,
// and the time a member needs that comes back a million keys behind.

import assert from 'node:assert/strict';
import { performance } from 'node:perf_hooks';
import { Client } from '../../src/client/client.js';
import type { ClusterProcesses } from '../../test/harness/cluster-processes.js';
import type { MemberProcess } from '../../test/harness/member-process.js';
import type { Figures } from './figures-table.js';
import { Load } from './generator.js';
import { processCpuMs } from './process-figures.js';
import { putMany } from './requests.js';
import { pause } from './rows.js';

/** A put is sent to each survivor so often: one that went to the dead leader is lost. */
const PUT_EACH_MS = 5;
const PUT_TIMEOUT_MS = 10_000;
/** In one transaction: a million keys are 20,000 entries, and the log is cut behind who is away. */
const KEYS_TOGETHER = 50;
const BACK_TIMEOUT_MS = 120_000;

/** Of each cluster, in turn; who was killed starts again meanwhile. */
export async function failovers(
  clusters: readonly ClusterProcesses[],
  kills: number,
): Promise<Figures[]> {
  const times: number[][] = clusters.map(() => []);
  const returning: Promise<void>[] = [];
  for (let kill = 0; kill < kills; kill++) {
    for (const [at, cluster] of clusters.entries()) {
      await returning[at];
      const leader = await settledLeader(cluster);
      times[at]?.push(await untilWritten(cluster, leader));
      leader.spawn();
      returning[at] = leader.untilServing();
    }
  }
  await Promise.all(returning);
  return times.map((all) => {
    const sorted = all.toSorted((a, b) => a - b);
    const at = (index: number): number => sorted.at(index) ?? 0;
    return {
      'median, ms': at(Math.floor(kills / 2)),
      'min, ms': at(0),
      'max, ms': at(-1),
    };
  });
}

async function settledLeader(cluster: ClusterProcesses): Promise<MemberProcess> {
  for (;;) {
    const leader = await cluster.leader().catch(() => undefined);
    if (leader !== undefined) return leader;
    await pause(PUT_EACH_MS);
  }
}

async function untilWritten(cluster: ClusterProcesses, leader: MemberProcess): Promise<number> {
  const survivors = cluster.members.filter((member) => member !== leader);
  const clients = survivors.map(({ clientUrl }) => new Client({ endpoints: clientUrl }));
  for (const client of clients) await client.kv.get('a');
  await leader.kill9();
  const startMs = performance.now();
  let timer: NodeJS.Timeout | undefined;
  await new Promise<void>((resolve) => {
    timer = setInterval(() => {
      for (const client of clients) {
        client.kv.put('a', 'b', { timeoutMs: PUT_TIMEOUT_MS }).then(() => resolve(), ignore);
      }
    }, PUT_EACH_MS);
  });
  clearInterval(timer);
  const tookMs = performance.now() - startMs;
  for (const client of clients) client.close();
  return tookMs;
}

/** From its start until a follower that missed so many keys answers a linearizable read. */
export async function catchUp(cluster: ClusterProcesses, keys: number): Promise<Figures> {
  const leader = await settledLeader(cluster);
  const away = cluster.members.find((member) => member !== leader) ?? assert.fail();
  await away.kill9();
  const load = new Load(leader.clientPort, {
    // One request of 14 kB at a time leaves room in the 64 KiB that a connection may send.
    connections: 16,
    streams: 1,
    request: putMany(KEYS_TOGETHER),
    requestsMax: keys / KEYS_TOGETHER,
  });
  await load.finished;
  load.close();
  const startMs = performance.now();
  away.spawn();
  await away.untilServing(BACK_TIMEOUT_MS);
  const tookMs = performance.now() - startMs;
  const usedMs = processCpuMs(away.pid ?? 0);
  await cluster.assertEqualHashes();
  return { 'duration, s': tookMs / 1000, 'member CPU, s': usedMs / 1000 };
}

/** A put that failed or was left: another one is on its way. */
function ignore(): void {}
