// The differential harness: one tool, two servers, the same requests, equal answers.
//
//   node dist/tools/differential/main.js --ours http://… --theirs http://… [--seed S] [--random N]
//       [--tables] [--only TOPIC,…] [--without WORD,…] [--every-row] [--identical] [--coverage]
//
// Both servers must be fresh, have one member named alike and run with
// `--watch-progress-notify-interval=1s`, for which some rows wait. Without --tables and --random both
// are run: 10,000 random requests, and half as many again with authentication on. --identical
// accepts no difference at all and asks for no row of test/interop/differences.yaml to occur: that is how the
// judge itself is judged, real against real.
// --coverage prints every method, error and field of a request that was reached.
// Exit 0: all rows ran, nothing unaccepted differed, every accepted row was met, and what a whole
// run must reach was reached (unreached.ts tells what need not be).

import { parseArgs } from 'node:util';
import { Accepted, DIFFERENCES_FILE, readAccepted } from './accepted.js';
import { shortened } from './compare.js';
import { Coverage } from './coverage.js';
import { type Finding, Judge } from './judge.js';
import { runRandom } from './random.js';
import { mentions, type Table } from './rows.js';
import { runTable } from './run-rows.js';
import { loadSchema } from './schema.js';
import { TABLES } from './tables/all.js';
import { parseCount, SEED } from '../../test/harness/run-settings.js';

interface Settings {
  readonly ours: string;
  readonly theirs: string;
  readonly seed: number;
  readonly random: number;
  readonly tables: boolean;
  readonly only: readonly string[] | undefined;
  /** Requests that mention one of these words are left out; for servers that are not whole yet. */
  readonly without: readonly string[] | undefined;
  /** Each accepted row must occur, also when only some topics run. */
  readonly everyRow: boolean;
  readonly identical: boolean;
  readonly coverage: boolean;
}

const RANDOM_DEFAULT = 10_000;
/** Random requests must mostly do something: a generator of refusals proves little. */
const RANDOM_SUCCESS_MIN = 0.6;
/** Who may do little is refused most. */
const RANDOM_SUCCESS_MIN_OF_CALLERS = 0.25;
const FINDINGS_SHOWN_MAX = 30;
const KINDS_SHOWN_MAX = 60;

function readSettings(): Settings {
  const { values } = parseArgs({
    options: {
      ours: { type: 'string' },
      theirs: { type: 'string' },
      seed: { type: 'string' },
      random: { type: 'string' },
      tables: { type: 'boolean', default: false },
      only: { type: 'string' },
      without: { type: 'string' },
      'every-row': { type: 'boolean', default: false },
      identical: { type: 'boolean', default: false },
      coverage: { type: 'boolean', default: false },
    },
  });
  if (values.ours === undefined || values.theirs === undefined) {
    console.error('usage: differential --ours http://… --theirs http://… [--seed S] [--random N]');
    process.exit(2);
  }
  const topics = new Set(TABLES.map(({ topic }) => topic));
  const unknown = values.only?.split(',').find((topic) => !topics.has(topic));
  if (unknown !== undefined) {
    console.error(`no table has the topic "${unknown}". The topics are: ${[...topics].join(', ')}`);
    process.exit(2);
  }
  const random = values.random === undefined ? 0 : parseCount('--random', values.random);
  const both = !values.tables && values.random === undefined;
  return {
    ours: values.ours,
    theirs: values.theirs,
    seed: Number(values.seed ?? SEED),
    random: both ? RANDOM_DEFAULT : random,
    tables: both || values.tables,
    only: values.only?.split(','),
    without: values.without?.split(','),
    everyRow: values['every-row'],
    identical: values.identical,
    coverage: values.coverage,
  };
}

/** Runs the chosen tables and random requests; returns the complaints. */
async function run(settings: Settings): Promise<string[]> {
  const schema = loadSchema();
  const rows = settings.identical ? [] : readAccepted();
  const accepted = new Accepted(rows);
  const coverage = new Coverage(schema);
  const judge = new Judge({
    theirsUrl: settings.theirs,
    oursUrl: settings.ours,
    schema,
    accepted,
    coverage,
  });
  const complaints: string[] = [];
  if (settings.tables) complaints.push(...(await runTables(judge, settings, 'before')));
  if (settings.random > 0) {
    complaints.push(...(await runSeed(judge, settings)));
    complaints.push(...(await runSeed(judge, settings, true)));
  }
  if (settings.tables) complaints.push(...(await runTables(judge, settings, 'after')));
  judge.close();
  const whole = settings.tables && settings.only === undefined && settings.without === undefined;
  for (const row of whole || settings.everyRow ? accepted.unmet : []) {
    complaints.push(`${DIFFERENCES_FILE}: ${row.id} never occurred: ${row.request}`);
  }
  if (whole || settings.everyRow) complaints.push(...coverage.complaints());
  printFindings(judge.findings);
  for (const line of coverage.lines(settings.coverage)) console.log(line);
  const share = (100 * judge.successes) / Math.max(1, judge.requests);
  console.log(`${judge.requests} requests, ${share.toFixed(1)} % successful`);
  if (judge.requests === 0) complaints.push('no request was compared');
  if (judge.unaccepted.length > 0) complaints.push(`${judge.unaccepted.length} differences`);
  return complaints;
}

async function runTables(
  judge: Judge,
  settings: Settings,
  phase: Table['phase'],
): Promise<string[]> {
  const complaints: string[] = [];
  for (const table of TABLES) {
    const isAsked = table.phase === phase || (table.phase === 'alone' && phase === 'before');
    if (!isAsked || (table.phase === 'alone' && settings.only === undefined)) continue;
    if (settings.only?.includes(table.topic) === false) continue;
    const before = judge.unaccepted.length;
    const result = await runTable(judge, withoutWords(table, settings.without));
    const differences = judge.unaccepted.length - before;
    console.log(`${table.topic}: ran ${result.ran} of ${result.rows}, ${differences} differences`);
    complaints.push(...result.misjudged);
  }
  return complaints;
}

function withoutWords(table: Table, words: readonly string[] | undefined): Table {
  if (words === undefined) return table;
  const rows = table.rows.filter((row) => !words.some((word) => mentions(row, word)));
  return { ...table, rows };
}

async function runSeed(judge: Judge, settings: Settings, hasCallers = false): Promise<string[]> {
  const before = judge.unaccepted.length;
  const result = await runRandom(judge, {
    seed: settings.seed,
    requests: hasCallers ? Math.ceil(settings.random / 2) : settings.random,
    without: settings.without,
    hasCallers,
  });
  const share = result.successes / Math.max(1, result.ran);
  console.log(
    `random${hasCallers ? ' callers' : ''}, seed ${settings.seed}: ran ${result.ran}, ` +
      `${(100 * share).toFixed(1)} % successful, ${result.hashes} hashes and ` +
      `${result.events} events compared, ` +
      `${judge.unaccepted.length - before} differences`,
  );
  const shareMin = hasCallers ? RANDOM_SUCCESS_MIN_OF_CALLERS : RANDOM_SUCCESS_MIN;
  return share < shareMin ? ['too few random requests succeeded'] : [];
}

function printFindings(findings: readonly Finding[]): void {
  const accepted = new Map<string, number>();
  const open = findings.filter((finding) => finding.acceptedBy === undefined);
  for (const { acceptedBy } of findings) {
    if (acceptedBy !== undefined) accepted.set(acceptedBy, (accepted.get(acceptedBy) ?? 0) + 1);
  }
  for (const { question, difference } of open.slice(0, FINDINGS_SHOWN_MAX)) {
    console.log(`DIFFERENT ${question.row}`);
    console.log(`  asked  ${question.method} ${shortened(JSON.stringify(question.request))}`);
    console.log(`  at     ${difference.path}`);
    console.log(`  theirs ${shortened(difference.theirs)}`);
    console.log(`  ours   ${shortened(difference.ours)}`);
  }
  if (open.length > FINDINGS_SHOWN_MAX) {
    console.log(`… and ${open.length - FINDINGS_SHOWN_MAX} more differences`);
  }
  for (const [kind, count] of kindsOf(open)) console.log(`kind ${count} times: ${kind}`);
  for (const [id, count] of [...accepted].sort()) console.log(`accepted ${id}: ${count} times`);
}

/** Differences by what they look like, most frequent first: one fault shows in many answers. */
function kindsOf(findings: readonly Finding[]): [string, number][] {
  const kinds = new Map<string, number>();
  for (const { question, difference } of findings) {
    const path = difference.path.replace(/\[\d+\]/g, '[]');
    const values = `${shortened(difference.theirs, 80)} → ${shortened(difference.ours, 80)}`;
    const kind = `${question.method} ${path}: ${values}`;
    kinds.set(kind, (kinds.get(kind) ?? 0) + 1);
  }
  return [...kinds].sort((a, b) => b[1] - a[1]).slice(0, KINDS_SHOWN_MAX);
}

const complaints = await run(readSettings());
for (const complaint of complaints) console.error(`FAILED ${complaint}`);
process.exit(complaints.length === 0 ? 0 : 1);
