// `npm run bench -- control-plane`: what Kubernetes sees of this build, the last release and Go etcd.
// It exits with 1 if this build is worse. bench/README.md has the rule and the flags.

import assert from 'node:assert/strict';
import { cpSync, mkdirSync, readdirSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { findCondaProgram } from '../../test/harness/conda-programs.js';
import { findApiServer } from '../../test/harness/kube-apiserver.js';
import { findOracles, OUR_ETCD } from '../../test/harness/oracles.js';
import { previousRelease } from '../../test/harness/release-checkout.js';
import { type Run, runOn, type Settings } from '../control-plane/run.js';
import { LOST_LEASE, RELIST, regressions, stepsWith } from '../control-plane/verdict.js';
import { dataFolder, parseFlags } from '../load/command-line.js';

const { values } = parseFlags({
  options: {
    kills: { type: 'string', default: '10' },
    objects: { type: 'string', default: '3000' },
    'local-members': { type: 'boolean', default: false },
    peer: { type: 'string' },
    dir: { type: 'string' },
    logs: { type: 'string' },
  },
});

function countOf(flag: 'kills' | 'objects'): number {
  assert.match(values[flag], /^[1-9]\d*$/, `--${flag} must be a positive integer`);
  return Number(values[flag]);
}

function required(path: string | undefined, what: string): string {
  return path ?? assert.fail(`this benchmark needs ${what}`);
}

async function run(name: string, binary: string, settings: Settings): Promise<Run> {
  const startMs = Date.now();
  const folder = dataFolder(values.dir);
  try {
    const kind = name === 'go' ? 'etcd' : 'ours';
    return await runOn({ name: kind, command: [binary], hasProbe: false }, folder, settings);
  } finally {
    if (values.logs !== undefined) keepLogs(folder, join(values.logs, name));
    rmSync(folder, { recursive: true });
    console.log(`${binary}: ${Math.round((Date.now() - startMs) / 1000)} s`);
  }
}

function keepLogs(folder: string, target: string): void {
  mkdirSync(target, { recursive: true });
  for (const file of readdirSync(folder))
    if (file.endsWith('.log')) cpSync(join(folder, file), join(target, file));
}

function symptomText(run: Run, symptom: string): string {
  const count = run.steps.flat().filter((each) => each === symptom).length;
  return count === 0 ? '0' : `${count} (${stepsWith(run, symptom)})`;
}

function alertText({ alerts }: Run, name: string): string {
  const alert = alerts.get(name);
  return alert ? `${alert.hasFired ? 'fired' : 'pending'}, ${alert.heldSeconds} s` : 'no';
}

function tableOf(runs: readonly Run[]): string[][] {
  const rows = (names: string[], text: (run: Run, name: string) => string): string[][] =>
    [...new Set(names)].map((name) => [name, ...runs.map((run) => text(run, name))]);
  return [
    ['Metric', 'etcd-ts', 'Last release', 'Go etcd'],
    ...rows(Object.keys(runs[0].figures), ({ figures }, name) => figures[name].toFixed(0)),
    ...rows([RELIST, LOST_LEASE, ...runs.flatMap(({ steps }) => steps.flat()).sort()], symptomText),
    ...rows(runs.flatMap(({ alerts }) => [...alerts.keys()]).sort(), alertText),
  ];
}

const settings: Settings = {
  kills: countOf('kills'),
  objects: countOf('objects'),
  hasLocalMembers: values['local-members'],
  prometheus: required(findCondaProgram('prometheus', 'prometheus'), 'Prometheus or micromamba'),
};
required(findApiServer(), 'the Kubernetes programs or micromamba');
const checkout = required(previousRelease(), 'the git history of the last release');
const goEtcd = required(values.peer ?? findOracles()?.etcd, 'Go or --peer');

const build = await run('build', OUR_ETCD, settings);
const release = await run('release', join(checkout, 'bin', 'etcd'), settings);
const go = await run('go', goEtcd, settings);
const table = tableOf([build, release, go]);
for (const [name, ...cells] of table) console.log(...cells.map((cell) => cell.padEnd(15)), name);
const found = regressions(build, { release, go });
console.log(found.map((line) => `FAILED: ${line}`).join('\n') || 'passed');
if (found.length > 0) process.exitCode = 1;
