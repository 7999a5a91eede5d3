// `npm run sim`: runs a block of seeds and ends with one summary line, or replays one seed.
//
//   --seeds N --from S     the block; each 50th seed runs twice, and must do exactly the same
//   --seconds N            no seed of the block begins later than that
//   --seed S [--trace]     one seed; with --trace every request, answer, fault and log line
//   --alone | --cluster    members alone, or clusters, for all seeds; otherwise every fourth seed
//                          is a member alone, and the others are clusters of 1 to 7
//   --unrest               clusters whose leaders and members change all the time
//   --sessions             only the client library against half-alive members, which otherwise
//                          runs in addition for every fourth seed, unless a kind is given
//   --tenants              only tenants and counters
//   --scaling              only joins, replacements and read replicas
//   --backup               only continuous backup and restore
//   --disasters            only the backup archive under wrong clocks, drills, restores and damage
//   --migration            only `migrate`, with restored, re-created and compacted clusters
//   --seam direct|network  for members alone; otherwise each seed draws its own
//   --leases               the simulation of leases in place of the one of keys; with --cluster
//                          that of leases in a cluster
//
// A failure prints one line, which replays it; the exit code is 1 then. A block runs on all cores,
// one process each: a seed knows nothing of the others. This file is the edge of the room: the only
// one that knows real time, processes and the command line.

import { fork } from 'node:child_process';
import { availableParallelism } from 'node:os';
import { fileURLToPath } from 'node:url';
import { nodeClock } from '../host/node/node-clock.js';
import { simulateClusterLeases } from './suites/cluster-leases.js';
import { simulateCluster } from './suites/cluster-simulation.js';
import { simulateDisasters } from './suites/disaster-simulation.js';
import { simulateLeases } from './suites/lease-simulation.js';
import { simulateMigration } from './suites/migration-simulation.js';
import { simulateScaling } from './suites/scaling-simulation.js';
import { simulateBackup } from './suites/backup-simulation.js';
import { simulateSessions } from './suites/session-simulation.js';
import { type SimulationResult, simulate } from './simulation.js';
import { simulateTenants } from './suites/tenant-simulation.js';
import type { Seam } from './simulated-member.js';

/** The first argument of a process that runs the seeds of another one. */
const SERVE = 'serve';
/** Each seed of this rhythm runs twice. */
const TWICE_EACH = 50;
const PROGRESS_EACH = 100;
/** One seed in so many is a member alone, unless it is said. */
const ALONE_EACH = 4;
/**
 * Short-lived objects are most of a run: with Node's default of 16 MB a third of it is collection.
 * Every core runs a seed already: the collector's helping threads would take a fifth of its time.
 */
const V8_FLAGS: readonly string[] = ['--max-semi-space-size=32', '--single-threaded-gc'];

interface Flags {
  readonly from: number;
  readonly seeds: number;
  readonly secondsMax: number;
  readonly isTraced: boolean;
  readonly seam: Seam | undefined;
  readonly isAboutBackup: boolean;
  readonly isAboutDisasters: boolean;
  readonly isAboutLeases: boolean;
  readonly isAboutMigration: boolean;
  readonly isAboutScaling: boolean;
  readonly isAboutSessions: boolean;
  readonly isAboutTenants: boolean;
  readonly isUnrest: boolean;
  /** undefined: the seed decides. */
  readonly isAlone: boolean | undefined;
}

async function main(): Promise<void> {
  const flags = parseFlags(process.argv.slice(2));
  if (typeof flags === 'string') {
    process.stderr.write(`${flags}\n`);
    process.exit(2);
  }
  if (flags.isAboutLeases) {
    process.exitCode = runLeases(flags) ? 0 : 1;
    return;
  }
  const totals = new Totals(flags.isUnrest ? '--unrest' : '--cluster');
  const finished = (seedsDone: number): void => {
    writeLine(totals.summary(flags.from, seedsDone));
    process.exitCode = totals.failures === 0 ? 0 : 1;
  };
  if (flags.seeds > 1) runOnAllCores(flags, totals, finished);
  else {
    const [result, ...more] = await runSeed(flags.from, flags);
    if (result !== undefined) writeLine(describe(result));
    for (const each of [result, ...more]) if (each !== undefined) totals.add(each);
    finished(1);
  }
}

/** Flags without a value. */
const SWITCHES: ReadonlySet<string> = new Set([
  '--trace',
  '--backup',
  '--disasters',
  '--leases',
  '--migration',
  '--scaling',
  '--sessions',
  '--tenants',
  '--alone',
  '--cluster',
  '--unrest',
]);

function parseFlags(args: readonly string[]): Flags | string {
  let [from, seeds] = [1, 1];
  let secondsMax = Number.POSITIVE_INFINITY;
  let isTraced = false;
  let isAboutLeases = false;
  let isUnrest = false;
  let isAlone: boolean | undefined;
  let seam: Seam | undefined;
  for (let i = 0; i < args.length; i++) {
    const flag = args[i];
    isTraced ||= flag === '--trace';
    isAboutLeases ||= flag === '--leases';
    isUnrest ||= flag === '--unrest';
    if (flag === '--alone' || flag === '--cluster') isAlone = flag === '--alone';
    if (flag !== undefined && SWITCHES.has(flag)) continue;
    const value = args[++i] ?? '';
    const number = Number(value);
    if (flag === '--seam' && (value === 'direct' || value === 'network')) seam = value;
    else if (!Number.isSafeInteger(number) || number < 0 || value === '') {
      return `${flag} takes a whole number, not "${value}"`;
    } else if (flag === '--seed') from = number;
    else if (flag === '--from') from = number;
    else if (flag === '--seeds') seeds = number;
    else if (flag === '--seconds') secondsMax = number;
    else return `unknown flag ${flag}`;
  }
  // Clusters know one seam.
  if (seam !== undefined) isAlone = true;
  if (isUnrest) isAlone = false;
  const isAboutSessions = args.includes('--sessions');
  return {
    from,
    seeds,
    secondsMax,
    isTraced,
    seam,
    isAboutDisasters: args.includes('--disasters'),
    isAboutMigration: args.includes('--migration'),
    isAboutScaling: args.includes('--scaling'),
    isAboutSessions,
    isAboutTenants: args.includes('--tenants'),
    isAboutBackup: args.includes('--backup'),
    isAboutLeases,
    isUnrest,
    isAlone,
  };
}

function runLeases({ from, seeds, isTraced, isAlone = true }: Flags): boolean {
  const run = isAlone ? simulateLeases : simulateClusterLeases;
  const totals = { failures: 0, leases: 0, expired: 0, renewals: 0, boots: 0, virtualSeconds: 0 };
  for (let seed = from; seed < from + seeds; seed++) {
    const result = run({ seed, ...(isTraced && { print: writeLine }) });
    totals.leases += result.leases;
    totals.expired += result.expired;
    totals.renewals += result.renewals;
    totals.boots += result.boots;
    totals.virtualSeconds += result.virtualSeconds;
    if (result.failure === undefined) continue;
    totals.failures++;
    const kind = isAlone ? '' : '--cluster ';
    const replay = `npm run sim -- --leases ${kind}--seed ${seed} --trace`;
    writeLine(`FAILED: ${result.failure.split('\n')[0]} (${replay})`);
  }
  writeLine(
    `leases: ${seeds} seeds from ${from}, ${totals.failures} failures, ${totals.leases} leases, ` +
      `${totals.expired} expired, ${totals.renewals} renewals, ${totals.boots} boots, ` +
      `${(totals.virtualSeconds / 3600).toFixed(2)} simulated hours`,
  );
  return totals.failures === 0;
}

/** The results of each simulation that the flags select for this seed. */
async function runSeed(seed: number, flags: Flags): Promise<SimulationResult[]> {
  const { isTraced, seam, isUnrest, isAlone, isAboutSessions } = flags;
  const print = isTraced ? writeLine : undefined;
  const options = { seed, ...(print !== undefined && { print }) };
  const run = (): SimulationResult =>
    (isAlone ?? seed % ALONE_EACH === 0)
      ? simulate({ ...options, ...(seam && { seam }) })
      : simulateCluster({ ...options, ...(isUnrest && { isUnrest }) });
  if (flags.isAboutDisasters) return runChecked(seed, () => simulateDisasters(options));
  if (flags.isAboutMigration) return runChecked(seed, () => simulateMigration(options));
  if (flags.isAboutScaling) return runChecked(seed, () => simulateScaling(options));
  if (flags.isAboutBackup) return runChecked(seed, () => simulateBackup(options));
  if (flags.isAboutTenants) return runChecked(seed, () => simulateTenants(options));
  const results = isAboutSessions ? [] : await runChecked(seed, run);
  const hasSessions = isAboutSessions || (isAlone === undefined && seed % ALONE_EACH === 0);
  if (!hasSessions) return results;
  return [...results, ...(await runChecked(seed, () => simulateSessions(options)))];
}

/** Runs some seeds twice, to check that they are deterministic. */
async function runChecked(
  seed: number,
  run: () => SimulationResult | Promise<SimulationResult>,
): Promise<SimulationResult[]> {
  const result = await run();
  if (seed % TWICE_EACH !== 0) return [result];
  const again = await run();
  const isSame = again.traceHash === result.traceHash && again.events === result.events;
  return [result, isSame ? again : { ...again, failure: 'the second run of the seed differs' }];
}

/** Each process gets its next seed when it has answered the last one. */
function runOnAllCores(flags: Flags, totals: Totals, finished: (seedsDone: number) => void): void {
  const latestUs = nodeClock.monotonicUs() + flags.secondsMax * 1_000_000;
  let end = flags.from + flags.seeds;
  let next = flags.from;
  let seedsDone = 0;
  const processes = Math.min(availableParallelism(), flags.seeds);
  for (let i = 0; i < processes; i++) {
    const one = fork(fileURLToPath(import.meta.url), [SERVE, ...process.argv.slice(2)], {
      execArgv: [...V8_FLAGS],
      serialization: 'advanced',
    });
    const goOn = (): void => {
      if (nodeClock.monotonicUs() > latestUs) end = next;
      if (next < end) one.send(next++);
      else one.disconnect();
    };
    one.on('exit', (code) => {
      if (code !== 0) throw new Error(`a process that ran seeds has ended with ${code}`);
    });
    one.on('message', (results: SimulationResult[]) => {
      for (const result of results) totals.add(result);
      seedsDone++;
      if (seedsDone % PROGRESS_EACH === 0) {
        process.stderr.write(`${seedsDone} seeds, ${totals.failures} failures\n`);
      }
      goOn();
      if (seedsDone === end - flags.from) finished(seedsDone);
    });
    goOn();
  }
}

/** One of the processes. */
function serveSeeds(): void {
  const flags = parseFlags(process.argv.slice(3));
  if (typeof flags === 'string') return;
  process.on('message', async (seed: number) => process.send?.(await runSeed(seed, flags)));
}

/** What a block of seeds comes to. */
class Totals {
  failures = 0;
  private readonly startUs = nodeClock.monotonicUs();
  private events = 0;
  private virtualSeconds = 0;
  private operations = 0;
  private faults = 0;
  /** What replays one of the clusters. */
  private readonly clusterFlag: string;

  constructor(clusterFlag: string) {
    this.clusterFlag = clusterFlag;
  }

  add(result: SimulationResult): void {
    this.events += result.events;
    this.virtualSeconds += result.virtualSeconds;
    this.operations += result.operations;
    this.faults += result.faults;
    if (result.failure === undefined) return;
    this.failures++;
    const [line] = result.failure.split('\n');
    const hasOwnFlag = SWITCHES.has(`--${result.seam}`);
    const other = hasOwnFlag ? `--${result.seam}` : `--seam ${result.seam}`;
    const kind = isOfCluster(result.seam) ? this.clusterFlag : other;
    writeLine(`FAILED: ${line} (npm run sim -- --seed ${result.seed} ${kind} --trace)`);
  }

  summary(from: number, seeds: number): string {
    const tookUs = nodeClock.monotonicUs() - this.startUs;
    const simulatedHours = this.virtualSeconds / 3600;
    return (
      `simulation: ${seeds} seeds from ${from}, ${this.failures} failures, ` +
      `${this.events} events, ${this.operations} operations, ${this.faults} faults, ` +
      `${simulatedHours.toFixed(2)} simulated hours ` +
      `(${(simulatedHours / (tookUs / 60_000_000)).toFixed(2)} a minute), ` +
      `${Math.round(seeds / (tookUs / 3_600_000_000))} seeds an hour`
    );
  }
}

function isOfCluster(seam: SimulationResult['seam']): boolean {
  return seam === 'messages' || seam === 'bytes';
}

function describe(result: SimulationResult): string {
  const { seed, seam, members, virtualSeconds, operations, faults, boots, revisions } = result;
  const { traceHash } = result;
  return (
    `seed ${seed} (${members} members, ${seam}): ${virtualSeconds.toFixed(1)} s, ${operations} operations, ` +
    `${faults} faults, ${boots} boots, ${revisions} revisions, ${result.events} events, ` +
    `trace ${traceHash}`
  );
}

function writeLine(line: string): void {
  process.stdout.write(`${line}\n`);
}

if (process.argv[2] === SERVE) serveSeeds();
else await main();
