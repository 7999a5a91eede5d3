// How late the leader's heartbeats are while 100 connections put, as another member hears them.
//
// That member is a learner that only listens, in a thread of its own (heartbeat-listener.ts): so
// both servers are measured alike and carry no code for it. They beat every 10 ms here instead of
// every 100, so that a percentile of a thousand is more than the worst of a few.

import assert from 'node:assert/strict';
import { once } from 'node:events';
import net from 'node:net';
import { Worker } from 'node:worker_threads';
import { Client } from '../../src/client/client.js';
import type { ClusterProcesses } from '../../test/harness/cluster-processes.js';
import { leaderChanges } from '../suites/cluster-loads.js';
import type { Figures } from './figures-table.js';
import { Load } from './generator.js';
import type { Leader } from './heartbeat-listener.js';
import { LOAD_ROWS, pause } from './rows.js';

const INTERVAL_MS = 10;
const WARM_UP_MS = 2000;
const MEASURED_MS = 12_000;
/** A cluster that is younger than 5 s takes no new member otherwise. */
export const HEARTBEAT_FLAGS = [
  `--heartbeat-interval=${INTERVAL_MS}`,
  '--election-timeout=1000',
  '--strict-reconfig-check=false',
];

export async function heartbeats(cluster: ClusterProcesses): Promise<Figures> {
  const leader = await cluster.leader();
  const client = new Client({ endpoints: leader.clientUrl });
  // The others look for the learner here, and wait for an answer.
  const port = net.createServer((socket) => socket.on('error', () => undefined));
  port.listen(0, '127.0.0.1');
  await once(port, 'listening');
  const peerUrl = `http://127.0.0.1:${(port.address() as net.AddressInfo).port}`;
  const added = await client.rpc.cluster.memberAdd({ peerUrls: [peerUrl], isLearner: true });
  client.close();
  const workerData: Leader = {
    url: leader.peerUrl,
    id: added.header?.memberId ?? 0n,
    clusterId: added.header?.clusterId ?? 0n,
    learnerId: added.member?.id ?? 0n,
  };
  const listener = new Worker(new URL('./heartbeat-listener.js', import.meta.url), { workerData });
  await once(listener, 'message');
  try {
    return await underLoad(cluster, leader.clientPort, listener);
  } finally {
    await listener.terminate();
    port.close();
  }
}

async function underLoad(
  cluster: ClusterProcesses,
  clientPort: number,
  listener: Worker,
): Promise<Figures> {
  const changes = await leaderChanges(cluster);
  const shape = LOAD_ROWS['put-100x10']?.() ?? assert.fail('the row is gone');
  const load = new Load(clientPort, shape);
  await pause(WARM_UP_MS);
  await gapsOf(listener);
  load.reset();
  await pause(MEASURED_MS);
  const gapsMs = await gapsOf(listener);
  const { perSecond } = load.figures();
  load.close();
  const lateMs = gapsMs.map((gapMs) => Math.max(0, gapMs - INTERVAL_MS)).sort();
  const part = (share: number): number => lateMs[Math.floor(lateMs.length * share)] ?? 0;
  return {
    heartbeats: lateMs.length,
    'delay, p50, ms': part(0.5),
    'delay, p99.9, ms': part(0.999),
    'puts/s': perSecond,
    'leader changes': await changes(),
  };
}

/** Milliseconds between the heartbeats since the last call. */
async function gapsOf(listener: Worker): Promise<Float64Array> {
  const answer = once(listener, 'message');
  listener.postMessage('take');
  return (await answer)[0] as Float64Array;
}
