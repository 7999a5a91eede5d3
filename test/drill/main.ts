// `npm run drill`: runs a block of seeds in child processes, and prints the failures and the counts.

import { fork } from 'node:child_process';
import { availableParallelism } from 'node:os';
import { fileURLToPath } from 'node:url';
import { parseArgs } from 'node:util';
import { runOne } from './enumeration/run-one.js';
import { RUNS } from './enumeration/runs.js';
import { COVERING_SEEDS, Report } from './report.js';
import { runSeed, type SeedOptions, type SeedResult } from './seed.js';
import { CASES } from './states/cases.js';
import { runCase } from './states/run-case.js';

const USAGE = `Usage: npm run drill -- [--from SEED] [--seeds N] [OPTIONS]

  --from SEED           the first seed (default: 1)
  --seeds N             the number of seeds (default: 1, or no limit with --seconds)
  --seconds N           start no further seed after this time
  --jobs N              seeds at a time (default: one per core)
  --site virtual|real   use only this site, and skip the seeds that it cannot run
  --shrink-seconds N    the time for shortening each failure (default: 60)
  --states              run the cases of the state search, by default all; a seed is a case's number
  --enumerate           the same for each procedure with every single mistake
  --checkout DIR        with those two, run the programs of another checkout
  --strict              fail on known faults too
  --trace               print each command as it runs, and the members' logs after a violation`;

/** A real seed with its replays takes minutes. */
const SEED_TIMEOUT_MS = 10 * 60_000;
const V8_FLAGS: readonly string[] = ['--max-semi-space-size=32', '--single-threaded-gc'];

/** The searches with a fixed list of cases, by their flags. */
const SEARCHES = [
  { flag: 'states', size: CASES.length, run: runCase },
  { flag: 'enumerate', size: RUNS.length, run: runOne },
] as const;

interface Settings extends SeedOptions {
  readonly from: number;
  readonly seeds: number;
  readonly seconds: number;
  readonly jobs: number;
  readonly search: (typeof SEARCHES)[number] | undefined;
  readonly checkout: string | undefined;
}

function parseSettings(): Settings {
  const [text, flag] = [{ type: 'string' }, { type: 'boolean' }] as const;
  const numbers = { from: text, seeds: text, seconds: text, jobs: text, 'shrink-seconds': text };
  const flags = { states: flag, enumerate: flag, strict: flag, trace: flag, help: flag };
  const { values } = parseArgs({ options: { ...numbers, ...flags, site: text, checkout: text } });
  if (values.help) exit(USAGE, 0);
  const number = (name: keyof typeof numbers, fallback: number, min = 1): number => {
    const given = values[name];
    if (given === undefined) return fallback;
    if (/^\d{1,15}$/.test(given) && Number(given) >= min) return Number(given);
    throw new Error(`--${name} must be a whole number of at least ${min}, not "${given}"`);
  };
  const { site } = values;
  if (site !== undefined && site !== 'virtual' && site !== 'real')
    throw new Error(`--site must be virtual or real, not "${site}"`);
  const search = SEARCHES.find(({ flag }) => values[flag]);
  const from = number('from', search ? 0 : 1, 0);
  if (search && from >= search.size) throw new Error(`there are only ${search.size} cases`);
  const isOpenEnded = values.seconds !== undefined || (search && values.from === undefined);
  const seeds = number('seeds', isOpenEnded ? Infinity : 1);
  return {
    from,
    seeds: search ? Math.min(seeds, search.size - from) : seeds,
    search,
    checkout: values.checkout,
    seconds: number('seconds', Infinity),
    jobs: values.trace ? 1 : number('jobs', availableParallelism()),
    shrinkSeconds: number('shrink-seconds', 60, 0),
    site,
    isStrict: values.strict,
    references: ['previous', 'go'],
    trace: values.trace ? console.log : undefined,
  };
}

function exit(message: string, code: number): never {
  (code === 0 ? console.log : console.error)(message);
  process.exit(code);
}

async function runBlock(settings: Settings): Promise<void> {
  const startMs = performance.now();
  const report = new Report(settings.search ? [] : undefined);
  let [seeds, failures] = [0, 0];
  const onResult = (
    seed: number,
    { counts, excuse, failure, reproduction = [] }: SeedResult,
  ): void => {
    seeds++;
    report.add(counts);
    if (excuse !== undefined) console.log(`seed ${seed}: ${excuse}`);
    if (failure === undefined) return;
    failures++;
    const { site, isStrict, search } = settings;
    const flags = [site && `--site ${site}`, isStrict && '--strict', search && `--${search.flag}`];
    const replay = [`npm run drill -- --from ${seed}`, ...flags, '--trace'].filter(Boolean);
    console.log(`FAILED: seed ${seed}: ${failure.split('\n')[0]} (${replay.join(' ')})`);
    for (const line of reproduction) console.log(`    ${line}`);
  };
  const queue = seedsOf(settings);
  await Promise.all(
    Array.from({ length: settings.jobs }, () => runInChild(queue, settings, onResult)),
  );
  if (seeds > 1) console.log(report.lines().join('\n'));
  const missing = seeds >= COVERING_SEEDS && !settings.site ? report.neverRun() : [];
  if (missing.length > 0) console.log(`FAILED: never ran in ${seeds} seeds: ${missing.join(', ')}`);
  const seconds = Math.round((performance.now() - startMs) / 1000);
  console.log(`drill: ${seeds} seeds from ${settings.from} in ${seconds} s, ${failures} failures`);
  process.exitCode = failures + missing.length === 0 ? 0 : 1;
}

/** Yields at least one seed, however short the time. */
function* seedsOf({ from, seeds, seconds }: Settings): Generator<number, undefined> {
  const deadlineMs = performance.now() + seconds * 1000;
  let seed = from;
  do yield seed++;
  while (seed < from + seeds && performance.now() < deadlineMs);
}

/** Gives a child process one seed after the other, and replaces the process if it dies or hangs. */
async function runInChild(
  queue: Iterator<number, undefined>,
  settings: Settings,
  onResult: (seed: number, result: SeedResult) => void,
): Promise<void> {
  let seed = queue.next().value;
  if (seed === undefined) return;
  const child = fork(fileURLToPath(import.meta.url), process.argv.slice(2), {
    execArgv: [...V8_FLAGS],
    serialization: 'advanced',
  });
  const timeoutMs = SEED_TIMEOUT_MS + settings.shrinkSeconds * 1000;
  const watchdog = setTimeout(() => child.kill('SIGKILL'), timeoutMs);
  child.on('message', ([finished, result]: [number, SeedResult]) => {
    onResult(finished, result);
    watchdog.refresh();
    seed = queue.next().value;
    if (seed === undefined) child.disconnect();
    else child.send(seed);
  });
  child.send(seed);
  await new Promise((resolve) => child.once('exit', resolve));
  clearTimeout(watchdog);
  if (seed === undefined) return;
  const failure = child.killed
    ? `no result within ${timeoutMs / 1000} s`
    : `the process exited with ${child.signalCode ?? child.exitCode}`;
  onResult(seed, { counts: new Map(), failure });
  await runInChild(queue, settings, onResult);
}

function serve(settings: Settings): void {
  process.on('message', async (seed: number) => {
    const run = settings.search?.run ?? runSeed;
    const result = await run(seed, settings).catch((error: Error) => ({
      counts: new Map(),
      failure: `the drill failed: ${error.message}`,
      reproduction: error.stack?.split('\n'),
    }));
    process.send?.([seed, result]);
  });
  process.on('disconnect', () => process.exit());
}

async function main(): Promise<void> {
  let settings: Settings;
  try {
    settings = parseSettings();
  } catch (error) {
    exit(`${(error as Error).message}\n\n${USAGE}`, 2);
  }
  if (process.send) serve(settings);
  else await runBlock(settings);
}

await main();
