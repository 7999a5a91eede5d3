// `npm run sim`: runs a block of seeds and ends with one summary line, or replays one seed.
//
// A failure prints the command that replays it, and the exit code is 1. That includes a seed that
// crashes or hangs its process. A block runs in child processes; a single seed runs in this one,
// where a debugger reaches it. Only this file and its flags use real time and processes.

import { fork } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { COUNTERS, defaultSimulations, type Outcome, SIMULATIONS } from './catalog.js';
import { type Flags, parseFlags, USAGE } from './runner-flags.js';

/** The first argument of a process that runs the seeds of another one. */
const SERVE = 'serve';
/** Each seed of this rhythm runs twice. */
const TWICE_EACH = 50;
const PROGRESS_EACH = 100;
/** A seed takes seconds. */
const SEED_TIMEOUT_MS = 15 * 60_000;
/**
 * Short-lived objects are most of a run: with Node's default of 16 MB a third of it is collection.
 * Every core runs a seed already: the collector's helping threads would take a fifth of its time.
 */
const V8_FLAGS: readonly string[] = ['--max-semi-space-size=32', '--single-threaded-gc'];

interface Result extends Outcome {
  readonly simulation: string | undefined;
}

async function main(flags: Flags): Promise<void> {
  const totals = new Totals(flags);
  if (flags.seeds === 1) {
    const results = await runSeed(flags.from, flags);
    for (const result of results) writeLine(describe(flags.from, result));
    totals.add(flags.from, results);
  } else {
    const seeds = seedsOf(flags);
    await Promise.all(Array.from({ length: flags.jobs }, () => runInChild(seeds, flags, totals)));
  }
  writeLine(totals.summary());
  process.exitCode = totals.failures === 0 ? 0 : 1;
}

/** Yields at least one seed, however short the time. */
function* seedsOf({ from, seeds, secondsMax }: Flags): Generator<number, undefined> {
  const deadlineMs = performance.now() + secondsMax * 1000;
  let seed = from;
  do yield seed++;
  while (seed < from + seeds && performance.now() < deadlineMs);
}

/** The results of each simulation that the flags select for this seed. */
async function runSeed(seed: number, flags: Flags): Promise<Result[]> {
  const options = { seed, ...(flags.isTraced && { print: writeLine }) };
  const results: Result[] = [];
  for (const simulation of flags.simulation ? [flags.simulation] : defaultSimulations(seed)) {
    const { run } = SIMULATIONS[simulation];
    const outcome = await run(options, flags.seam);
    const again = seed % TWICE_EACH === 0 ? await run(options, flags.seam) : outcome;
    const isSame = again.traceHash === outcome.traceHash && again.events === outcome.events;
    const failure =
      outcome.failure ?? (isSame ? again.failure : 'the second run of the seed differs');
    results.push({ ...outcome, simulation, failure });
  }
  return results;
}

/** Gives a child process one seed after the other, and replaces the process if it dies. */
async function runInChild(
  seeds: Iterator<number, undefined>,
  flags: Flags,
  totals: Totals,
): Promise<void> {
  let seed = seeds.next().value;
  if (seed === undefined) return;
  const child = fork(fileURLToPath(import.meta.url), [SERVE, ...process.argv.slice(2)], {
    execArgv: [...V8_FLAGS],
    serialization: 'advanced',
  });
  const watchdog = setTimeout(() => child.kill('SIGKILL'), SEED_TIMEOUT_MS);
  child.on('message', ([finished, results]: [number, Result[]]) => {
    totals.add(finished, results);
    watchdog.refresh();
    seed = seeds.next().value;
    if (seed === undefined) child.disconnect();
    else child.send(seed);
  });
  child.send(seed);
  await new Promise((resolve) => child.once('exit', resolve));
  clearTimeout(watchdog);
  const ending = `the process exited with ${child.signalCode ?? child.exitCode}`;
  if (seed === undefined) {
    if (child.exitCode !== 0) throw new Error(`after its last seed, ${ending}`);
    return;
  }
  const failure = child.killed ? `no result within ${SEED_TIMEOUT_MS / 1000} s` : ending;
  totals.add(seed, [{ simulation: flags.simulation, failure, virtualSeconds: 0, traceHash: '' }]);
  await runInChild(seeds, flags, totals);
}

/** What a block of seeds comes to. */
class Totals {
  failures = 0;
  private seeds = 0;
  private readonly startMs = performance.now();
  private readonly results: Result[] = [];
  private readonly flags: Flags;

  constructor(flags: Flags) {
    this.flags = flags;
  }

  add(seed: number, results: readonly Result[]): void {
    this.results.push(...results);
    const { seam } = this.flags;
    for (const { failure, simulation } of results) {
      if (failure === undefined) continue;
      this.failures++;
      const args = [`--seed ${seed}`, simulation, seam && `--seam ${seam}`, '--trace'];
      const replay = `npm run sim -- ${args.filter(Boolean).join(' ')}`;
      writeLine(`FAILED: ${failure.split('\n')[0]} (${replay})`);
    }
    if (++this.seeds % PROGRESS_EACH === 0)
      process.stderr.write(`${this.seeds} seeds, ${this.failures} failures\n`);
  }

  summary(): string {
    const minutes = (performance.now() - this.startMs) / 60_000;
    const hours = this.results.reduce((sum, result) => sum + result.virtualSeconds, 0) / 3600;
    return [
      `simulation: ${this.seeds} seeds from ${this.flags.from}`,
      `${this.failures} failures`,
      ...countsOf(this.results),
      `${hours.toFixed(2)} simulated hours (${(hours / minutes).toFixed(2)} a minute)`,
      `${Math.round((60 * this.seeds) / minutes)} seeds an hour`,
    ].join(', ');
  }
}

function countsOf(results: readonly Result[]): string[] {
  return COUNTERS.filter((name) => results.some((result) => name in result)).map(
    (name) => `${results.reduce((sum, result) => sum + (result[name] ?? 0), 0)} ${name}`,
  );
}

function describe(seed: number, result: Result): string {
  const { members, seam, virtualSeconds, traceHash } = result;
  const setup = members === undefined ? '' : ` (${members} members, ${seam})`;
  const counts = countsOf([result]).join(', ');
  return `seed ${seed}${setup}: ${virtualSeconds.toFixed(1)} s, ${counts}, trace ${traceHash}`;
}

function writeLine(line: string): void {
  process.stdout.write(`${line}\n`);
}

function flagsOrExit(args: string[]): Flags {
  try {
    return parseFlags(args);
  } catch (error) {
    process.stderr.write(`${error instanceof Error ? error.message : error}\n\n${USAGE}\n`);
    return process.exit(2);
  }
}

if (process.argv[2] === SERVE) {
  const flags = parseFlags(process.argv.slice(3));
  process.on('message', async (seed: number) => process.send?.([seed, await runSeed(seed, flags)]));
} else if (process.argv.includes('--help')) writeLine(USAGE);
else await main(flagsOrExit(process.argv.slice(2)));
