// `npm run mutants`: judges the judges. Each planted bug (bugs.ts) goes into a bundle of its own,
// and the simulation must find it, in the words of the checker whose promise is broken, from three
// unrelated start seeds; the program as it is must pass the seed that found it.
//
//   npm run mutants [-- --only WORDS] [--from S,S,…] [--seeds N]    N: the most for each start
//   npm run mutants -- --known [--record]                           one search each, as in CI
//
// --known starts at the seed that found a mutant last, which only saves time: any change to the order of
// events gives every seed another run, so the search goes far enough to succeed from any start. --record
// updates those seeds. SEED chooses the default start seeds.
//
// Prints a table; exit 1 if a bug is not found. Runs on all cores, one thread each.

import { readFileSync, writeFileSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import { parseArgs } from 'node:util';
import { isMainThread, parentPort, Worker } from 'node:worker_threads';
import type { Bug } from './bug.js';
import { BUGS } from './bugs.js';
import { copyWith, type RunSeed, runnerWithout, sourcesWith } from './mutated-copy.js';
import { parseCount, SEED } from '../../test/harness/run-settings.js';

const STARTS = [SEED, SEED + 20_000, SEED + 7_000_000].join();
const SEEDS_MAX = 40;
/** A mutant that one seed in a hundred finds is missed once in 20,000 searches. */
const KNOWN_SEEDS_MAX = 1000;
const FIRST_SEEDS_PATH = new URL('../../../tools/mutants/first-seeds.json', import.meta.url);
const firstSeeds: Record<string, number> = JSON.parse(readFileSync(FIRST_SEEDS_PATH, 'utf8'));
const SHOWN_COLUMNS = 150;
/** Short-lived objects are most of a run. */
const YOUNG_GENERATION_MB = 96;

interface Search {
  readonly from: number;
  readonly seedsMax: number;
}

/** One row of the table; undefined words: not found. */
interface Found {
  readonly seeds: number;
  readonly words: string | undefined;
  /** Failures that were not the checker's. */
  readonly others: readonly string[];
}

/** What is printed about a bug, and whether all is as it should be. */
interface Verdict {
  readonly lines: readonly string[];
  readonly isGood: boolean;
  /** The mutant's name, and the last seed that found it. */
  readonly found: Readonly<Record<string, number>>;
}

async function search(run: RunSeed, says: RegExp, { from, seedsMax }: Search): Promise<Found> {
  const others: string[] = [];
  for (let seeds = 1; seeds <= seedsMax; seeds++) {
    const words = (await run(from + seeds - 1))?.split('\n')[0];
    if (words === undefined) continue;
    if (says.test(words)) return { seeds, words, others };
    others.push(words);
  }
  return { seeds: seedsMax, words: undefined, others };
}

/** Not good: a start did not lead to the bug, or the program fails without it. */
async function judgeBug(bug: Bug, searches: readonly Search[]): Promise<Verdict> {
  const copy = await copyWith(bug);
  const lines: string[] = [];
  const found: Record<string, number> = {};
  let isGood = true;
  try {
    for (const each of searches) {
      const { seeds, words, others } = await search(copy.run, bug.says, each);
      const without =
        words === undefined ? undefined : await runWithout(bug, each.from + seeds - 1);
      isGood &&= words !== undefined && without === undefined;
      if (words !== undefined) found[bug.name] = each.from + seeds - 1;
      const text = words?.slice(0, SHOWN_COLUMNS) ?? 'NOT FOUND';
      lines.push(`| ${bug.name} | ${each.from} | ${seeds} | ${text} |`);
      if (others.length > 0) lines.push(`  ${others.length} seeds failed otherwise: ${others[0]}`);
      if (without !== undefined) lines.push(`  FAILS WITHOUT THE BUG, TOO: ${without}`);
    }
  } finally {
    copy.remove();
  }
  return { lines, isGood, found };
}

/** Many bugs are found by the same seeds. */
const resultsWithout = new Map<string, string | undefined>();

async function runWithout(bug: Bug, seed: number): Promise<string | undefined> {
  const name = `${bug.simulation} ${seed}`;
  if (!resultsWithout.has(name)) resultsWithout.set(name, await (await runnerWithout(bug))(seed));
  return resultsWithout.get(name);
}

interface Settings {
  readonly bugs: readonly Bug[];
  readonly isRecording: boolean;
  searchesFor(bug: Bug): readonly Search[];
}

function settings(): Settings {
  const { values } = parseArgs({
    options: {
      only: { type: 'string', default: '' },
      from: { type: 'string', default: STARTS },
      seeds: { type: 'string', default: String(SEEDS_MAX) },
      record: { type: 'boolean', default: false },
      known: { type: 'boolean', default: false },
    },
  });
  const starts = values.from.split(',').map((text) => parseCount('--from', text));
  const searches = starts.map((from) => ({ from, seedsMax: parseCount('--seeds', values.seeds) }));
  const searchesFor = (bug: Bug): readonly Search[] =>
    values.known ? [{ from: firstSeeds[bug.name] ?? 1, seedsMax: KNOWN_SEEDS_MAX }] : searches;
  const chosen = BUGS.filter((bug) => bug.name.includes(values.only));
  if (chosen.length === 0) {
    console.error(`no mutant's name contains "${values.only}"; see tools/mutants/*bugs.ts`);
    process.exit(2);
  }
  if (isMainThread) for (const bug of chosen) sourcesWith(bug);
  return {
    bugs: chosen,
    isRecording: values.record,
    searchesFor,
  };
}

/** Each thread gets its next bug when it has judged the last one. */
function main(): void {
  const { bugs, isRecording } = settings();
  const waiting = bugs.keys();
  console.log('| Bug | Start seed | Seeds until found | What the checker said |');
  console.log('|-----|-----------:|------------------:|-----------------------|');
  for (let i = 0; i < availableParallelism(); i++) {
    const thread = new Worker(new URL(import.meta.url), {
      argv: process.argv.slice(2),
      resourceLimits: { maxYoungGenerationSizeMb: YOUNG_GENERATION_MB },
    });
    const goOn = (): void => {
      const next = waiting.next();
      if (next.done === true) void thread.terminate();
      else thread.postMessage(next.value);
    };
    thread.on('message', ({ lines, isGood, found }: Verdict) => {
      for (const line of lines) console.log(line);
      if (isRecording)
        writeFileSync(
          FIRST_SEEDS_PATH,
          `${JSON.stringify(Object.assign(firstSeeds, found), undefined, 2)}\n`,
        );
      if (!isGood) process.exitCode = 1;
      goOn();
    });
    goOn();
  }
}

function serve(port: NonNullable<typeof parentPort>): void {
  const { bugs, searchesFor } = settings();
  port.on('message', (at: number) => {
    const bug = bugs[at] as Bug;
    void judgeBug(bug, searchesFor(bug)).then((verdict) => port.postMessage(verdict));
  });
}

if (isMainThread || parentPort === null) main();
else serve(parentPort);
