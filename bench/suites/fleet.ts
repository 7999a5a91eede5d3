// `npm run bench -- fleet`: 10,000 clientv3 programs with passwords, through restarts, crashes and a
// change of a role. It exits with 1 if etcd-ts loses a watch, a session or a registration, or takes more
// memory than Go etcd. bench/README.md has the method and the flags.

import { writeFileSync } from 'node:fs';
import { resolve } from 'node:path';
import { FLEET_STEPS } from '../../test/harness/fleet/steps.js';
import { findOracles, OUR_ETCD } from '../../test/harness/oracles.js';
import {
  FLEET_PATH,
  fleetTable,
  missedRequirements,
  RUN_LABELS,
  type RunName,
  type Runs,
} from '../fleet/results.js';
import { runFleet } from '../fleet/run.js';
import { fail, parseFlags, selectScenarios } from '../load/command-line.js';
import { writeBenchmarkPages } from '../record/pages.js';
import { describeRun } from '../record/run-description.js';

const PUBLISHED = { programs: '10000', members: '3' };
/** Go etcd runs bcrypt for each login, and would not finish at the default cost. */
const LOW_COST = '--bcrypt-cost=4';

const text = { type: 'string' } as const;
const { values } = parseFlags({
  options: {
    programs: { ...text, default: PUBLISHED.programs },
    members: { ...text, default: PUBLISHED.members },
    rows: text,
    runs: text,
    peer: text,
    dir: text,
    publish: { type: 'boolean', default: false },
  },
});

function countOf(flag: 'programs' | 'members'): number {
  if (!/^[1-9]\d*$/.test(values[flag])) fail(`--${flag} must be a positive integer`);
  return Number(values[flag]);
}

function printColumns(lines: readonly (readonly string[])[]): void {
  const widths = lines[0].map((_, at) => Math.max(...lines.map((cells) => cells[at].length)));
  for (const cells of lines)
    console.log(cells.map((cell, at) => cell.padEnd(widths[at])).join('  '));
}

const settings = {
  programsCount: countOf('programs'),
  membersCount: countOf('members'),
  steps: selectScenarios(values.rows, Object.keys(FLEET_STEPS)),
  parentFolder: values.dir,
};
const names = selectScenarios(values.runs, Object.keys(RUN_LABELS)) as RunName[];
const isPublishedSize =
  values.programs === PUBLISHED.programs && values.members === PUBLISHED.members;
if (values.publish && (!isPublishedSize || values.rows !== undefined || values.runs !== undefined))
  fail('--publish needs a full run; remove --programs, --members, --rows and --runs');

const peer = resolve(values.peer ?? findOracles()?.etcd ?? fail('this benchmark needs Go'));
const ours = [process.execPath, OUR_ETCD];
const servers = {
  ours: { command: ours, flags: [LOW_COST] },
  peer: { command: [peer], flags: [LOW_COST] },
  'default-cost': { command: ours, flags: [] },
};
const run = describeRun(peer);
console.log(`Measuring ${run}.`);
const runs: Runs = {};
const aborted: string[] = [];
for (const name of names) {
  console.log(RUN_LABELS[name]);
  try {
    runs[name] = await runFleet({ ...settings, ...servers[name] });
  } catch (error) {
    console.error(error);
    aborted.push(`${name}: the run was aborted, and has no rows`);
  }
}
printColumns(fleetTable(runs));
console.log(`Total time: ${(process.uptime() / 60).toFixed(1)} min`);
if (values.publish) {
  writeFileSync(FLEET_PATH, `${JSON.stringify({ run, runs }, undefined, 2)}\n`);
  writeBenchmarkPages();
}
const missed = [...aborted, ...missedRequirements(runs)];
console.log(missed.map((line) => `FAILED: ${line}`).join('\n') || 'passed');
if (missed.length > 0) process.exitCode = 1;
