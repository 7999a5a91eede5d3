// The job queue on one member beside BullMQ on Redis. Both servers sync each write before they respond.
//
//   npm run bench -- jobs [--rows one-worker --rounds 3 --scale 1 --dir FOLDER --peer PATH_OF_ETCD]
//
// Each round starts a new server and a new client process, which enqueues all jobs and then runs them
// with an empty handler. It needs `redis-server`, and installs BullMQ under interop/bin.

import { execFile, spawnSync } from 'node:child_process';
import { mkdirSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { freePort } from '../../test/harness/free-port.js';
import { installedFolder } from '../../test/harness/oracles.js';
import type { JobLoad, Measurement, Phase } from '../jobs/measurement.js';
import { dataFolder, fail, parseFlags, selectScenarios } from '../load/command-line.js';
import { Programs } from '../load/programs.js';
import { kindsOf, mediansOf, onServer, SCENE_OPTIONS } from '../load/scene-bench.js';

const PROGRAM = fileURLToPath(new URL('../jobs/measurement.js', import.meta.url));
const RATIO_TARGET = 2;
const PEER = 'BullMQ';

const LOADS: Readonly<Record<string, JobLoad>> = {
  'one-worker': { jobs: 50_000, producers: 100, workers: 1, concurrency: 100 },
  'ten-workers': { jobs: 50_000, producers: 100, workers: 10, concurrency: 10 },
  'fifty-workers': { jobs: 30_000, producers: 50, workers: 50, concurrency: 1 },
  serial: { jobs: 5000, producers: 1, workers: 1, concurrency: 1 },
};

type Phases = Record<'enqueue' | 'work', Phase>;
type Side = (load: JobLoad, folder: string) => Promise<Phases>;

async function measure(measurement: Measurement): Promise<Phases> {
  const args = [PROGRAM, JSON.stringify(measurement)];
  return JSON.parse((await promisify(execFile)(process.execPath, args)).stdout);
}

async function onRedis(load: JobLoad, folder: string): Promise<Phases> {
  const programs = new Programs(folder);
  const port = await freePort();
  const durability = ['--appendonly', 'yes', '--appendfsync', 'always', '--save', ''];
  const place = ['--bind', '127.0.0.1', '--port', String(port), '--dir', folder];
  try {
    const { pid = 0 } = programs.start('redis-server', [...place, ...durability]);
    return await measure({
      ...load,
      server: { kind: 'redis', port, bullmqFolder },
      serverPid: pid,
    });
  } finally {
    await programs.stop();
  }
}

function printRows(name: string, rounds: ReadonlyMap<string, Phases[]>): void {
  for (const phase of ['enqueue', 'work'] as const) {
    const medianOf = (side: string) =>
      mediansOf((rounds.get(side) ?? []).map((phases) => ({ ...phases[phase] })));
    for (const side of rounds.keys()) {
      const { perSecond, clientCpuUs, serverCpuUs } = medianOf(side);
      const ratio = perSecond / medianOf(PEER).perSecond;
      const verdict = `${ratio.toFixed(2)}, ${ratio >= RATIO_TARGET ? 'met' : '**missed**'}`;
      const figures = [perSecond, clientCpuUs, serverCpuUs].map((value) => value.toFixed(0));
      const cells = [name, phase, side, ...figures, side === PEER ? '' : verdict];
      console.log(`| ${cells.join(' | ')} |`);
    }
  }
}

const { values } = parseFlags({
  options: {
    ...SCENE_OPTIONS,
    rounds: { type: 'string', default: '3' },
    scale: { type: 'string', default: '1' },
  },
});
const names = selectScenarios(values.rows ?? values.scenes, Object.keys(LOADS));
if (spawnSync('redis-server', ['--version']).status !== 0)
  fail('redis-server is missing; install it with: apt-get install redis-server');
const bullmqFolder = installedFolder('bullmq') ?? fail('BullMQ could not be installed');

const sides = new Map<string, Side>();
for (const kind of kindsOf(values, false)) {
  sides.set(kind.name === 'ours' ? 'etcd-ts' : 'Go etcd', (load, folder) =>
    onServer([], ({ clientUrl: url, pid = 0 }) =>
      measure({ ...load, server: { kind: 'etcd', url }, serverPid: pid }),
    )(kind, folder),
  );
}
sides.set(PEER, onRedis);

const folder = join(dataFolder(values.dir), 'server');
console.log('| Row | Phase | Queue | Jobs/s | Client CPU, µs | Server CPU, µs | Ratio |');
console.log('|---|---|---|---|---|---|---|');
for (const name of names) {
  const load = { ...LOADS[name], jobs: Math.ceil(LOADS[name].jobs * Number(values.scale)) };
  const rounds = new Map<string, Phases[]>();
  for (let round = 0; round < Number(values.rounds); round++) {
    for (const [side, run] of sides) {
      mkdirSync(folder);
      rounds.set(side, [...(rounds.get(side) ?? []), await run(load, folder)]);
      rmSync(folder, { recursive: true });
    }
  }
  printRows(name, rounds);
}
