// The loads of the cluster bench: rows of the load bench, sent to the leader or through a follower.
// The CPU is that of all members together: what a cluster needs of one machine.

import assert from 'node:assert/strict';
import { type ClusterProcesses, statusOf } from '../../test/harness/cluster-processes.js';
import type { Figures } from '../load/figures-table.js';
import { Load } from '../load/generator.js';
import { processCpuMs } from '../load/process-figures.js';
import { fillRows, LOAD_ROWS, pause } from '../load/rows.js';

const WARM_UP_MS = 2000;

interface ClusterLoad {
  /** Of the load bench. */
  readonly row: string;
  readonly through: 'leader' | 'follower';
}

export const CLUSTER_LOADS: Readonly<Record<string, ClusterLoad>> = {
  'put-100x10': { row: 'put-100x10', through: 'leader' },
  'put-1': { row: 'put-1', through: 'leader' },
  'follower-range-100x10': { row: 'range-100x10', through: 'follower' },
};

export async function measureLoad(
  cluster: ClusterProcesses,
  name: string,
  measuredMs: number,
): Promise<Figures> {
  const { row, through } = CLUSTER_LOADS[name] ?? assert.fail(`no load ${name}`);
  const shape = LOAD_ROWS[row]?.() ?? assert.fail(`no row ${row}`);
  const leader = await cluster.leader();
  await fillRows(leader);
  const follower = cluster.members.find((member) => member !== leader) ?? assert.fail();
  const changes = await leaderChanges(cluster);
  const load = new Load((through === 'leader' ? leader : follower).clientPort, shape);
  await pause(WARM_UP_MS);
  const cpuMs = cpuMsOf(cluster);
  load.reset();
  await pause(measuredMs);
  const { requests, perSecond, p50Ms, p99Ms } = load.figures();
  const usedMs = cpuMsOf(cluster) - cpuMs;
  load.close();
  return {
    'ops/s': perSecond,
    'p50, ms': p50Ms,
    'p99, ms': p99Ms,
    'CPU per request, µs': (1000 * usedMs) / requests,
    'leader changes': await changes(),
  };
}

/** Resolves with what counts the terms from now on: each election takes one. */
export async function leaderChanges(cluster: ClusterProcesses): Promise<() => Promise<number>> {
  const termOf = async (): Promise<number> => (await statusOf(await cluster.leader())).raftTerm;
  const before = await termOf();
  return async () => (await termOf()) - before;
}

function cpuMsOf(cluster: ClusterProcesses): number {
  return cluster.members.reduce((sum, { pid }) => sum + processCpuMs(pid ?? 0), 0);
}
