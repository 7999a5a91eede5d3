// `npm run mutate`: measures how many one-line bugs the unit tests beside the code catch.
// It runs in the root of a built checkout, and changes no file there.

import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, relative } from 'node:path';
import { pathToFileURL } from 'node:url';
import { parseArgs } from 'node:util';
import { Runner } from './runner.js';
import { instrument, type Mutant } from './schemata.js';
import { changedLines, type LineRange, sourcesAt, testsFor } from './selection.js';

const PERCENT_MIN = 90;
const EXCERPT_LENGTH_MAX = 90;
const USAGE = `Usage: npm run mutate -- [--since COMMIT] [--tests PATH]... [PATH...]

  PATH            a source file or a folder; with --since, the default is src
  --since COMMIT  only the lines that differ from this commit
  --tests PATH    a test file or folder to run in addition to the tests in each source's folder

Exits with 1 if the tests catch less than ${PERCENT_MIN} % of the mutants, and with 2 on an error.`;

const builtUrl = (path: string): string =>
  pathToFileURL(join('dist', path.replace(/\.ts$/, '.js'))).href;

function score(caught: number, total: number): string {
  return `${caught} of ${total} caught (${(Math.floor((1000 * caught) / total) / 10).toFixed(1)} %)`;
}

function excerpt(code: string): string {
  const line = code.replace(/\s+/g, ' ');
  return line.length > EXCERPT_LENGTH_MAX ? `${line.slice(0, EXCERPT_LENGTH_MAX)}…` : line;
}

function instrumentAll(
  sources: readonly string[],
  changed: ReadonlyMap<string, LineRange[]> | undefined,
): { modules: Record<string, string>; mutants: Mutant[] } {
  const modules: Record<string, string> = {};
  const all: Mutant[] = [];
  for (const file of sources) {
    const { code, mutants } = instrument({ file, text: readFileSync(file, 'utf8') }, all.length);
    modules[builtUrl(file)] = code;
    all.push(...mutants);
  }
  const isChanged = ({ file, line, lastLine }: Mutant): boolean =>
    changed?.get(file)?.some(([first, last]) => line <= last && first <= lastLine) ?? true;
  return { modules, mutants: all.filter(isChanged) };
}

/** Prints the survivors and the score of each file, and returns the number of caught mutants. */
async function checkAll(runner: Runner, mutants: readonly Mutant[]): Promise<number> {
  let caughtInAll = 0;
  for (const file of new Set(mutants.map((mutant) => mutant.file))) {
    const ofFile = mutants.filter((mutant) => mutant.file === file);
    let caught = 0;
    for (const { id, line, original, replacement } of ofFile) {
      const verdict = await runner.check(id);
      const change = `${excerpt(original)}  →  ${excerpt(replacement) || '(removed)'}`;
      if (verdict === 'caught') caught += 1;
      else console.log(`  ${file}:${line}: ${verdict}: ${change}`);
    }
    console.log(`${file}: ${score(caught, ofFile.length)}`);
    caughtInAll += caught;
  }
  return caughtInAll;
}

async function main(): Promise<number> {
  const { values: flags, positionals } = parseArgs({
    allowPositionals: true,
    options: {
      since: { type: 'string' },
      tests: { type: 'string', multiple: true },
      help: { type: 'boolean' },
    },
  });
  if (flags.help || (positionals.length === 0 && flags.since === undefined)) {
    console.log(USAGE);
    return flags.help ? 0 : 2;
  }
  const fromRoot = (path: string): string => relative('.', path) || '.';
  const changed = flags.since === undefined ? undefined : changedLines(flags.since);
  const paths = positionals.length > 0 ? positionals.map(fromRoot) : ['src'];
  const sources = sourcesAt(paths).filter((file) => changed?.has(file) ?? true);
  const { modules, mutants } = instrumentAll(sources, changed);
  if (mutants.length === 0) {
    console.log('The selection has no code to mutate.');
    return changed === undefined ? 2 : 0;
  }
  const testUrls = testsFor(sources, (flags.tests ?? []).map(fromRoot)).map(builtUrl);
  const temporaryFolder = mkdtempSync(join(tmpdir(), 'mutate-'));
  const runner = new Runner({ modules, testUrls, temporaryFolder });
  process.on('SIGINT', () => process.exit(130)).on('SIGTERM', () => process.exit(143));
  process.on('exit', () => {
    runner.stop();
    rmSync(temporaryFolder, { recursive: true, force: true, maxRetries: 3 });
  });
  await runner.measureCoverage();
  const caught = await checkAll(runner, mutants).finally(() => runner.stop());
  console.log(`total: ${score(caught, mutants.length)} in ${process.uptime().toFixed(1)} s`);
  return 100 * caught >= PERCENT_MIN * mutants.length ? 0 : 1;
}

process.exitCode = await main().catch((error: Error) => {
  console.error(`mutate: ${error.message}`);
  process.exit(2);
});
