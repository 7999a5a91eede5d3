// `npm run bench -- sizes --peer PATH_OF_ETCD`: puts and lists across value sizes, with etcd's own
// benchmark tool as the load generator. Needs Go. Other flags are in scene-bench.ts.
//
//   --rounds N   runs of each scenario on each server, each on a fresh one; 3

import { setTimeout as sleep } from 'node:timers/promises';
import { measure, put, type Workload } from '../load/benchmark-tool.js';
import { parseFlags } from '../load/command-line.js';
import type { Figures, Marks } from '../load/figures-table.js';
import { onServer, runScenes, SCENE_OPTIONS, type Scene } from '../load/scene-bench.js';

const update = (valueBytes: number): string[] => [
  'put',
  '--key-size=32',
  '--key-space-size=2000',
  `--val-size=${valueBytes}`,
];
const list = (limit: number): string[] => ['range', '', '--prefix', `--limit=${limit}`];

/** The rows of a scenario run in order on the same server. */
const SCENARIOS: Readonly<Record<string, Readonly<Record<string, Workload>>>> = {
  cold: { 'first puts': { command: put(256), connections: 1, clients: 1, total: 4000 } },
  '256B': { 'put 256 B': { command: put(256), connections: 100, clients: 1000, total: 60_000 } },
  '2KiB': {
    'put 2 KiB': { command: put(2048), connections: 4, clients: 100, total: 20_000 },
    'list 500 x 2 KiB': { command: list(500), connections: 4, clients: 4, total: 500 },
  },
  '8KiB': {
    'put 8 KiB': { command: put(8192), connections: 4, clients: 100, total: 20_000 },
    'list 500 x 8 KiB': { command: list(500), connections: 4, clients: 4, total: 500 },
    'list 20,000 x 8 KiB': { command: list(0), connections: 2, clients: 2, total: 12 },
  },
  uncached: {
    'fill 80,000 x 2 KiB': { command: put(2048), connections: 4, clients: 100, total: 80_000 },
    'list 80,000 x 2 KiB': { command: list(0), connections: 2, clients: 2, total: 12 },
  },
  random: {
    'update 5 KiB': { command: update(5120), connections: 4, clients: 100, total: 15_000 },
    'list 500 x 5 KiB': { command: list(500), connections: 4, clients: 4, total: 300 },
  },
  '64KiB': { 'put 64 KiB': { command: put(65_536), connections: 4, clients: 32, total: 3000 } },
  '500KB': { 'put 500 KB': { command: put(500_000), connections: 2, clients: 8, total: 600 } },
  '1MB': { 'put 1 MB': { command: put(1_000_000), connections: 2, clients: 8, total: 300 } },
  watch: {
    'watch, 1,000 on one key': {
      command: ['watch', '--streams=20', '--watch-per-stream=50'],
      ...{ connections: 4, clients: 4, total: 500 },
    },
  },
  ...Object.fromEntries(
    [10, 20].map((connections) => {
      const command = ['watch', '--streams=20', '--watch-per-stream=50'];
      const workload = { command, connections, clients: connections, total: 500 };
      return [`watch-${connections}`, { [`watch, ${connections} connections`]: workload }];
    }),
  ),
  txn: {
    'txn of 64 puts': {
      command: [
        'txn-put',
        '--txn-ops=64',
        '--key-size=32',
        '--key-space-size=100000000',
        '--val-size=256',
      ],
      connections: 4,
      clients: 50,
      total: 4000,
    },
  },
};

const MARKS: Marks = {
  'first puts: requests/s': { ratioMin: 0.95 },
  'put 256 B: requests/s': { ratioMin: 1.8 },
  'put 256 B: p99, ms': { ratio: 0.8 },
  'put 256 B: slowest, ms': { ratio: 1.2 },
  'put 8 KiB: requests/s': { ratioMin: 1.2 },
  'put 8 KiB: CPU per request, µs': { ratio: 0.9 },
  'list 500 x 8 KiB: requests/s': { ratioMin: 1.1 },
  'list 500 x 8 KiB: CPU per request, µs': { ratio: 0.9 },
  'list 20,000 x 8 KiB: requests/s': { ratioMin: 1 },
  'list 20,000 x 8 KiB: serial CPU per request, µs': { ratio: 0.43 },
  'list 20,000 x 8 KiB: peak RSS, MiB': { ratio: 0.5 },
  'put 500 KB: requests/s': { ratioMin: 1 },
  'watch, 1,000 on one key: requests/s': { ratioMin: 1.2 },
  'watch, 10 connections: requests/s': { ratioMin: 1.2 },
  'watch, 20 connections: requests/s': { ratioMin: 1.2 },
  'txn of 64 puts: requests/s': { ratioMin: 1.4 },
  'txn of 64 puts: p99, ms': { ratio: 1 },
};

function sceneOf(rows: Readonly<Record<string, Workload>>): Scene {
  return onServer([], async (server) => {
    const figures: Record<string, Figures> = {};
    for (const [row, workload] of Object.entries(rows))
      figures[row] = await measure(server, workload);
    return figures;
  });
}

const idle = onServer([], async (server) => {
  const cpuMs = server.cpuMs();
  await sleep(1000);
  return { idle: { 'CPU to start, ms': cpuMs, 'RSS, MiB': server.residentBytes() / 2 ** 20 } };
});

const { values } = parseFlags({
  options: { ...SCENE_OPTIONS, rounds: { type: 'string', default: '3' } },
});
await runScenes(
  {
    scenes: Object.fromEntries([
      ...Object.entries(SCENARIOS).map(([name, rows]) => [name, sceneOf(rows)]),
      ['idle', idle],
    ]),
    isUnprobed: true,
    marks: MARKS,
    rounds: Number(values.rounds),
  },
  values,
);
