// Runs etcd's own benchmark tool against a server. Needs Go.

import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import { built } from '../../test/harness/oracles.js';
import type { Figures } from './figures-table.js';
import { cpuMeter } from './process-figures.js';
import type { ServerProcess } from './server-process.js';

const TOOL = { goPackage: 'go.etcd.io/etcd/v3/tools/benchmark', module: 'benchmark' };
const NEW_KEYS = ['--key-size=32', '--sequential-keys', '--key-space-size=100000000'];

export interface Workload {
  readonly command: readonly string[];
  readonly connections: number;
  readonly clients: number;
  readonly total: number;
}

export const put = (valueBytes: number): string[] => [
  'put',
  ...NEW_KEYS,
  `--val-size=${valueBytes}`,
];

/** Builds the tool if it is missing. */
export const toolPath = (): string => built('benchmark', TOOL);

/** `target` has the flags that select the servers. */
export async function runTool(target: readonly string[], workload: Workload): Promise<Figures> {
  const { command, connections, clients, total } = workload;
  const isWatch = command[0] === 'watch';
  const { stdout } = await promisify(execFile)(toolPath(), [
    ...command,
    ...target,
    `--conns=${connections}`,
    `--clients=${clients}`,
    `--${isWatch ? 'put-' : ''}total=${total}`,
    '--precise',
  ]);
  // `watch` first reports on the creation of its watchers.
  const report = stdout.slice(stdout.lastIndexOf('Summary:'));
  const read = (label: string): number =>
    Number(new RegExp(`${label}\\s+([\\d.e+-]+)`).exec(report)?.[1]);
  const rate = read('Requests/sec:');
  if (!(rate > 0) || stdout.includes('Error distribution'))
    throw new Error(`requests to ${target[0]} failed:\n${stdout}`);
  return {
    'requests/s': rate,
    // The tool prints no p99 for fewer than 100 requests.
    ...(total >= 100 && { 'p99, ms': read('99% in') * 1000 }),
    'slowest, ms': read('Slowest:') * 1000,
  };
}

export async function measure(server: ServerProcess, workload: Workload): Promise<Figures> {
  server.forgetPeak();
  const cpuPer = cpuMeter(server.kind, [server]);
  return {
    ...(await runTool([`--endpoints=127.0.0.1:${server.clientPort}`], workload)),
    ...cpuPer(workload.total),
    'peak RSS, MiB': server.peakBytes() / 2 ** 20,
  };
}
