// `npm run bench -- record`: measures every published comparison with Go etcd, and rewrites the pages.
// Each scenario has a process group of its own, so one that crashes or hangs costs only its own rows.
// bench/README.md has the flags.

import { fork } from 'node:child_process';
import { readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join, resolve } from 'node:path';
import { findOracles, ROOT } from '../../test/harness/oracles.js';
import { toolPath } from '../load/benchmark-tool.js';
import { dataFolder, fail, parseFlags, selectScenarios } from '../load/command-line.js';
import { evictFile } from '../load/evict-file.js';
import { writeBenchmarkPages } from '../record/pages.js';
import {
  linesOf,
  PUBLISHED_PATH,
  publishedResults,
  type Results,
  type Samples,
} from '../record/results.js';
import type { Job } from '../record/rounds.js';
import { describeRun } from '../record/run-description.js';
import type { Side } from '../record/scenario.js';
import { SCENARIOS } from '../record/scenarios.js';

const PUBLISHED_ROUNDS = 5;
const COLUMN_WIDTHS = [46, 31, 8, 8, 6];

const text = { type: 'string' } as const;
const { values } = parseFlags({
  options: {
    rows: text,
    rounds: { ...text, default: String(PUBLISHED_ROUNDS) },
    scale: { ...text, default: '1' },
    peer: text,
    out: text,
    dir: text,
  },
});
const [rounds, scale] = [Number(values.rounds), Number(values.scale)];
if (!Number.isInteger(rounds) || rounds < 1) fail('--rounds must be a positive integer');
if (!(scale > 0)) fail('--scale must be a positive number');
const names = selectScenarios(values.rows, Object.keys(SCENARIOS)).filter(
  (name) => values.rows !== undefined || !SCENARIOS[name].isLong,
);
const roundsOf = (name: string): number => (SCENARIOS[name].isLong ? 1 : rounds);

/** A launcher of etcd-ts runs on this Node, whichever one is on the PATH. */
function sideOf(etcd: string): Side {
  const isOurs = readFileSync(etcd).subarray(0, 2).toString() === '#!';
  const node = isOurs ? [process.execPath] : [];
  return {
    kind: { name: isOurs ? 'ours' : 'etcd', command: [...node, etcd], hasProbe: false },
    etcdctl: [...node, join(dirname(etcd), 'etcdctl')],
  };
}

/** They embed this Node. */
async function standaloneSide(): Promise<Side> {
  const folder = dataFolder(values.dir);
  const { buildExecutables } = await import(join(ROOT, 'tools/release/build-executables.mjs'));
  await buildExecutables({ path: process.execPath, version: process.versions.node }, folder);
  const side = sideOf(join(folder, 'etcd'));
  // A file that has just been written is cached in large folios, which count as RSS in full.
  evictFile(join(folder, 'etcd'));
  return { ...side, kind: { ...side.kind, name: 'ours' } };
}

function estimatedSeconds(name: string): number {
  const { setUp = 0, round } = SCENARIOS[name].seconds;
  return setUp + roundsOf(name) * round;
}

/** Resolves with the samples, or with the reason for the failure. */
function runScenario(job: Job): Promise<Samples | string> {
  const env = {
    ...process.env,
    // Node reads these certificates at every start, which Go does not.
    NODE_EXTRA_CA_CERTS: undefined,
    // A scenario that measures a code cache sets its folder.
    NODE_COMPILE_CACHE: undefined,
    XDG_RUNTIME_DIR: undefined,
  };
  const program = new URL('../record/rounds.js', import.meta.url);
  const child = fork(program, [JSON.stringify(job)], { detached: true, env });
  const killGroup = (): void => {
    try {
      process.kill(-Number(child.pid), 'SIGKILL');
    } catch {
      // All its processes have exited.
    }
  };
  process.prependListener('exit', killGroup);
  const limitSeconds = 60 + 3 * Math.max(1, scale) * estimatedSeconds(job.name);
  return new Promise<Samples | string>((settle) => {
    setTimeout(settle, 1000 * limitSeconds, `no result after ${limitSeconds} s`).unref();
    child.once('message', (samples) => settle(samples as Samples));
    child.once('exit', (code, signal) => settle(`its process ended with ${signal ?? code}`));
  }).finally(() => {
    process.off('exit', killGroup);
    killGroup();
  });
}

function save(): void {
  const ordered = Object.fromEntries(Object.keys(SCENARIOS).map((name) => [name, results[name]]));
  const json = JSON.stringify(ordered, undefined, 2);
  const withShortArrays = json.replace(/\[\s+([^\]]*?)\s+\]/g, (_, numbers: string) => {
    return `[${numbers.replace(/\s+/g, ' ')}]`;
  });
  writeFileSync(path, `${withShortArrays}\n`);
  if (isPublished) writeBenchmarkPages();
}

function print(cells: readonly string[]): void {
  console.log(' ', ...cells.map((cell, at) => cell.padEnd(COLUMN_WIDTHS[at] ?? 0)));
}

const oracles = findOracles() ?? fail('this benchmark needs Go');
toolPath();
const peer = resolve(values.peer ?? oracles.etcd);
const sides = { ours: sideOf(join(ROOT, 'bin', 'etcd')), peer: sideOf(peer) };
const standalone = names.some((name) => SCENARIOS[name].isStandalone) && (await standaloneSide());
const run = describeRun(peer, values.peer) + (scale === 1 ? '' : `, ${scale} of the size`);
const isPublished = !values.peer && !values.out && rounds >= PUBLISHED_ROUNDS && scale === 1;
const trialPath = values.out ?? join(tmpdir(), `etcd-bench-${Date.now()}.json`);
const path = isPublished ? PUBLISHED_PATH : trialPath;
const results: Results = isPublished ? publishedResults() : {};
for (const name of values.rows === undefined ? names : []) delete results[name];
const failed: string[] = [];

const totalSeconds = names.reduce((sum, name) => sum + estimatedSeconds(name), 0);
console.log(`Measuring ${run}.\nEstimated time: ${Math.ceil(totalSeconds / 60)} min`);
console.log(`Results: ${path}${isPublished ? ', and the pages' : '; the pages stay as they are'}`);
save();
print(['Workload', 'Metric', 'Build', 'Peer', 'Ratio', 'Spread']);
for (const name of names) {
  console.log(`${name}: estimated ${estimatedSeconds(name)} s`);
  const startMs = performance.now();
  const folder = dataFolder(values.dir);
  const ours = (SCENARIOS[name].isStandalone && standalone) || sides.ours;
  const job = { name, sides: { ...sides, ours }, folder, rounds: roundsOf(name), scale };
  const outcome = await runScenario(job);
  if (typeof outcome === 'string') {
    console.log(`${name}: FAILED: ${outcome}`);
    failed.push(name);
    delete results[name];
  } else {
    for (const line of linesOf(outcome)) print(line);
    const count = roundsOf(name) === 1 ? '1 round' : `${rounds} rounds`;
    results[name] = { run: `${run}, ${count}`, samples: outcome };
  }
  save();
  rmSync(folder, { recursive: true, force: true, maxRetries: 10 });
  console.log(`${name}: took ${Math.round((performance.now() - startMs) / 1000)} s`);
}
console.log(`Total time: ${(process.uptime() / 60).toFixed(1)} min`);
if (failed.length > 0) {
  console.log(`FAILED, and left out of the results. Repeat with --rows ${failed.join()}`);
  process.exitCode = 1;
}
