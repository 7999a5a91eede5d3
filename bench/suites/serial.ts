// `npm run bench -- serial --peer PATH_OF_ETCD`: three members with mutual TLS under etcd's benchmark
// tool, with the serial ratio of each workload. Needs Go. Other flags are in scene-bench.ts.
//
//   --rounds N   runs of each scenario on each server, each on a fresh cluster; 3

import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { findOracles } from '../../test/harness/oracles.js';
import { put, runTool, type Workload } from '../load/benchmark-tool.js';
import { parseFlags } from '../load/command-line.js';
import { cpuMeter } from '../load/process-figures.js';
import { runScenes, SCENE_OPTIONS, type Scene } from '../load/scene-bench.js';
import { startTlsCluster } from '../load/tls-cluster.js';

const ETCDCTL = findOracles()?.etcdctl ?? assert.fail('this benchmark needs Go');

interface Scenario extends Workload {
  readonly row: string;
  /** Each member has a watcher of all keys, with prev_kv. */
  readonly isWatched?: boolean;
}

const SCENARIOS: Readonly<Record<string, Scenario>> = {
  updates: {
    row: 'update 8 KB, watched',
    command: ['put', '--key-size=32', '--key-space-size=5000', '--val-size=8000'],
    ...{ connections: 3, clients: 96, total: 7000, isWatched: true },
  },
  '256B': { row: 'put 256 B', command: put(256), connections: 99, clients: 1000, total: 20_000 },
  '40KB': { row: 'put 40 KB', command: put(40_000), connections: 3, clients: 32, total: 1500 },
  '500KB': { row: 'put 500 KB', command: put(500_000), connections: 3, clients: 9, total: 200 },
  one: { row: 'put, one client', command: put(256), connections: 1, clients: 1, total: 1500 },
  lock: {
    row: 'lock and txn',
    command: ['stm', '--stm-locker=lock-rpc'],
    ...{ connections: 3, clients: 16, total: 400 },
  },
};

function sceneOf(scenario: Scenario): Scene {
  return async (kind, folder) => {
    const { members, toolFlags, stop } = await startTlsCluster(kind, folder);
    const watch = [...toolFlags.slice(1), 'watch', '', '--prefix', '--prev-kv'];
    const watchers = (scenario.isWatched ? members : []).map(({ clientPort }) =>
      spawn(ETCDCTL, [`--endpoints=https://127.0.0.1:${clientPort}`, ...watch], {
        stdio: 'ignore',
      }),
    );
    try {
      await runTool(toolFlags, scenario);
      const cpuPer = cpuMeter(kind, members);
      const { 'requests/s': rate } = await runTool(toolFlags, scenario);
      const figures = { 'requests/s': rate, ...cpuPer(scenario.total) };
      assert.ok(
        watchers.every(({ exitCode }) => exitCode === null),
        'a watcher has failed',
      );
      return { [scenario.row]: figures };
    } finally {
      for (const watcher of watchers) watcher.kill();
      await stop();
    }
  };
}

const { values } = parseFlags({
  options: { ...SCENE_OPTIONS, rounds: { type: 'string', default: '3' } },
});
await runScenes(
  {
    scenes: Object.fromEntries(Object.entries(SCENARIOS).map(([name, it]) => [name, sceneOf(it)])),
    isUnprobed: true,
    marks: {
      'update 8 KB, watched: serial CPU per request, µs': { ratio: 0.55 },
      'update 8 KB, watched: requests/s': { ratioMin: 1.15 },
      'put 500 KB: requests/s': { ratioMin: 1 },
      'put 256 B: serial CPU per request, µs': { ratio: 0.25 },
      'put 40 KB: requests/s': { ratioMin: 1.2 },
      'put, one client: requests/s': { ratioMin: 1 },
      'lock and txn: requests/s': { ratioMin: 1.1 },
    },
    rounds: Number(values.rounds),
  },
  values,
);
