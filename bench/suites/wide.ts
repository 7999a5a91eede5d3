// `npm run bench -- wide`: the CPU time and peak memory of each feature through each interface, beside
// a peer, at two sizes. The rows are in bench/wide. bench/README.md has the flags and the columns.

import { mkdtempSync, rmSync } from 'node:fs';
import { delimiter, dirname, join, resolve } from 'node:path';
import { findInteropProgram, ROOT } from '../../test/harness/oracles.js';
import { dataFolder, parseFlags, selectScenarios } from '../load/command-line.js';
import { type Figures, short } from '../load/figures-table.js';
import { mediansOf } from '../load/scene-bench.js';
import { COMMAND_ROWS } from '../wide/command-rows.js';
import { GO_TOOLS } from '../wide/data-sets.js';
import { GRPC_ROWS } from '../wide/grpc-rows.js';
import { HTTP_ROWS } from '../wide/http-rows.js';
import { LIBRARY_ROWS } from '../wide/library-rows.js';
import type { Baseline, Row, Workload } from '../wide/row.js';
import { Stage, type Toolset } from '../wide/stage.js';
import { STREAM_ROWS } from '../wide/stream-rows.js';

const ROWS = [...COMMAND_ROWS, ...STREAM_ROWS, ...GRPC_ROWS, ...HTTP_ROWS, ...LIBRARY_ROWS];
const GO_ETCD: Baseline = { name: 'Go etcd', programs: 'Go etcd' };
const LARGE_FACTOR = 10;
const DEFAULT_TARGET = 0.5;
const TITLES = [
  'Row',
  'Large size',
  'Peer',
  'CPU, ms',
  'Peer CPU, ms',
  'Ratio',
  'Small ratio',
  'Growth',
  'Peer growth',
  'Peak, MiB',
  'Peer peak, MiB',
  'Target',
];

const { values } = parseFlags({
  options: {
    rows: { type: 'string' },
    rounds: { type: 'string', default: '3' },
    scale: { type: 'string', default: '1' },
    checkout: { type: 'string' },
  },
});
const selected = selectScenarios(values.rows, [...new Set(ROWS.flatMap(namesOf))]);
const folder = dataFolder();
// The launchers then run on this Node.js.
process.env.PATH = dirname(process.execPath) + delimiter + process.env.PATH;

function namesOf(row: Row): string[] {
  return [row.interface, `${row.interface}/${row.feature}`];
}

function toolsOf(programs: Baseline['programs']): Toolset {
  if (programs === 'Go etcd') return GO_TOOLS;
  if (programs === 'etcd 3.5') return { ...GO_TOOLS, etcd: findInteropProgram('etcd-3.5') ?? '' };
  const bin = resolve(values.checkout ?? ROOT, 'bin');
  return { etcd: join(bin, 'etcd'), etcdctl: join(bin, 'etcdctl'), etcdutl: join(bin, 'etcdutl') };
}

async function runOnce(run: Workload, tools: Toolset, size: number): Promise<Figures> {
  const stage = new Stage(mkdtempSync(join(folder, 'run-')), tools, size);
  try {
    return { ...(await run(stage)) };
  } finally {
    await stage.stop();
    rmSync(stage.folder, { recursive: true });
  }
}

/** The medians of etcd-ts and of the peer, which run alternately. */
async function measure({ run, baseline = GO_ETCD }: Row, size: number): Promise<Figures[]> {
  const [own, peer]: Figures[][] = [[], []];
  for (let round = 0; round < Number(values.rounds); round++) {
    own.push(await runOnce(run, toolsOf('etcd-ts'), size));
    peer.push(await runOnce(baseline.run ?? run, toolsOf(baseline.programs), size));
  }
  return [own, peer].map(mediansOf);
}

async function cellsOf(row: Row): Promise<string[]> {
  const { size, baseline = GO_ETCD, target = DEFAULT_TARGET } = row;
  const count = Math.ceil(size[0] * Number(values.scale));
  const [small, smallPeer] = await measure(row, count);
  const [large, largePeer] = await measure(row, LARGE_FACTOR * count);
  const ratio = large.cpuMs / largePeer.cpuMs;
  const figures = [
    large.cpuMs,
    largePeer.cpuMs,
    ratio,
    small.cpuMs / smallPeer.cpuMs,
    large.cpuMs / small.cpuMs,
    largePeer.cpuMs / smallPeer.cpuMs,
    large.peakBytes / 2 ** 20,
    largePeer.peakBytes / 2 ** 20,
  ];
  return [
    `${(LARGE_FACTOR * count).toLocaleString('en')} ${size[1]}`,
    baseline.name,
    ...figures.map(short),
    `≤ ${target}: ${ratio <= target ? 'met' : '**missed**'}`,
  ];
}

function printCells(cells: readonly string[]): void {
  console.log(`| ${cells.join(' | ')} |`);
}

printCells(TITLES);
printCells(TITLES.map(() => '---'));
for (const row of ROWS) {
  const [group, name] = namesOf(row);
  if (!selected.includes(group) && !selected.includes(name)) continue;
  try {
    printCells([name, ...(await cellsOf(row))]);
  } catch (error) {
    console.error(`${name} failed:`, error);
    process.exitCode = 1;
  }
}
