// Every option of the server with values that are missing, empty, wrong, too large and negative, by
// flag, variable and configuration file: ours decides as the real etcd does, and says the same. Our
// decision is asked for in this process; for each way to end, the built server is asked, too.

import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { test } from 'node:test';
import { variableOf } from '../../../../src/cli/etcd/environment.js';
import type { OptionRow, OptionType } from '../../../../src/config/option-row.js';
import { OPTIONS } from '../../../../src/config/options.js';
import { certificateComplaint, tell } from '../../../doubles/told-server.js';
import { findOracles, OUR_ETCD, skipWithout } from '../../../harness/oracles.js';
import { type Answer, STARTS, surroundings, type Telling, tellProgram } from '../told-etcd.js';
import { readDifferences } from '../../../../tools/differential/accepted.js';

const oracles = findOracles();
const REAL_ETCD = oracles?.etcd ?? '';
const options = { skip: skipWithout(oracles) };
const DIFFERENCES = readDifferences().map(({ id }) => id);
/** Most of the time they wait for disks and for each other. */
const PROGRAMS_AT_ONCE = 8;

interface Row extends Telling {
  /** As one would write it. */
  readonly text: string;
  readonly option: OptionRow;
}

/** Beyond what the type holds, and -1. */
const EXTREMES: Readonly<Partial<Record<OptionType, readonly string[]>>> = {
  duration: ['9999999h', '-1s'],
  uint32: ['4294967296', '-1'],
};

function rowsOf(option: OptionRow): Row[] {
  const { name, type, inFile: place = name } = option;
  const values = ['nonsense', ...(EXTREMES[type] ?? ['99999999999999999999', '-1'])];
  const around = surroundings(name);
  const flags = around.map(([other, value]) => `--${other}=${value}`);
  const others = around.map(([other, value]) => `${other}: ${value}\n`).join('');
  const none = { option, args: flags, env: {}, yaml: undefined };
  return [
    ...[`--${name}`, `--${name}=`, ...values.map((value) => `--${name}=${value}`)].map((text) => {
      return { ...none, text, args: [...flags, text] };
    }),
    ...values.map((value) => {
      return { ...none, text: `${variableOf(name)}=${value}`, env: { [variableOf(name)]: value } };
    }),
    ...(place === '' ? [] : ['', "''", ...values, '[1]', 'true']).map((value) => {
      const text = yamlOf(place, value);
      return { ...none, text, args: [], yaml: `${others}${text}\n` };
    }),
  ];
}

/** Flags that only mean something, or are only wrong, beside others. */
const TOGETHER: readonly (readonly string[])[] = [
  ['--log-outputs=default,stderr'],
  ['--log-outputs=systemd/journal'],
  ['--log-outputs=stderr,systemd/journal'],
  ['--log-outputs=stderr,nope/etcd.log'],
  ['--log-outputs=etcd.log,stdout', '--enable-log-rotation'],
  ['--log-outputs=a.log,b.log', '--enable-log-rotation'],
  ['--log-outputs=stderr,stdout', '--enable-log-rotation'],
  ...['', '{"maxsize": 1', '5', '[]', '{"maxsize": "1"}', '{"maxage": 1.5}', '{"compress": 1}'].map(
    (json) => [
      '--log-outputs=etcd.log',
      '--enable-log-rotation',
      `--log-rotation-config-json=${json}`,
    ],
  ),
  ['--log-outputs=default,stderr', '--log-level=x'],
  ['--log-format=x', '--log-outputs=default,stderr'],
  ['--logger=x', '--log-format=x'],
];

function togetherRows(): Row[] {
  const flags = surroundings('').map(([name, value]) => `--${name}=${value}`);
  return TOGETHER.flatMap((args) => {
    const name = /^--([^=]*)/.exec(args[0] ?? '')?.[1];
    const option = OPTIONS.find((row) => row.name === name);
    if (option === undefined) return [];
    const text = args.join(' ');
    return [{ text, option, args: [...flags, ...args], env: {}, yaml: undefined }];
  });
}

/** `a: {b: value}` for a.b */
function yamlOf(place: string, value: string): string {
  const [first = '', ...more] = place.split('.');
  return `${first}: ${more.reduceRight((text, key) => `{${key}: ${text}}`, value)}`;
}

async function decisionOf({ args, env, yaml }: Telling): Promise<Answer> {
  const all = yaml === undefined ? args : ['--config-file=etcd.yaml', ...args];
  const { exitCode, words, settings } = await tell(all, env, yaml);
  if (exitCode !== undefined) return { code: exitCode, words };
  const complaint = settings && certificateComplaint(settings);
  return complaint === undefined ? STARTS : { code: 1, words: complaint };
}

/** The row of test/interop/differences.yaml that covers the difference. */
function explanationOf({ option, yaml }: Row, ours: Answer, theirs: Answer): string | undefined {
  const isRefused = ours.words === `--${option.name} has no effect in this version; remove it`;
  if (isRefused && option.isUnsupported) return 'O1';
  // A panic, with the same words.
  const cause = ours.words.replace(/^unexpected error setting up cors: /, '');
  if (theirs.code === 2 && ours.code === 1 && theirs.words.endsWith(cause)) return 'O3';
  const isIgnored = new RegExp(`^--${option.name} (\\S+ )?cannot apply`).test(ours.words);
  if (isIgnored && !(yaml !== undefined && option.name.endsWith('-crl-file'))) return 'O7';
  if (yaml === undefined) return undefined;
  if (option.type === 'duration' && / cannot unmarshal string /.test(theirs.words)) return 'O4';
  if (option.name.endsWith('-crl-file') && theirs === STARTS) return 'O5';
  const isMisnamed = theirs.words.replace('advertise-peer', 'advertise-client') === ours.words;
  if (isMisnamed) return 'O6';
  return undefined;
}

async function forEachAtOnce<T>(items: readonly T[], work: (item: T) => Promise<void>) {
  const queue = [...items];
  const worker = async (): Promise<void> => {
    for (let item = queue.shift(); item !== undefined; item = queue.shift()) await work(item);
  };
  await Promise.all(Array.from({ length: PROGRAMS_AT_ONCE }, worker));
}

function isEqual(a: Answer, b: Answer): boolean {
  return a.code === b.code && a.words === b.words;
}

function describe({ text }: Row, ours: Answer, theirs: Answer): string {
  return `${text}\n  real: ${theirs.code} ${theirs.words}\n  ours: ${ours.code} ${ours.words}`;
}

test('mistakes are told as the real etcd tells them', options, async () => {
  const shared = OPTIONS.filter((option) => !option.isExtension);
  const rows = [...togetherRows(), ...shared.flatMap(rowsOf)];
  const wrong: string[] = [];
  const explained = new Map<string, number>();
  /** Words without what was said → one row that ends with them. */
  const ends = new Map<string, Row>();
  await forEachAtOnce(rows, async (row) => {
    const [theirs, ours] = [await tellProgram(REAL_ETCD, row), await decisionOf(row)];
    if (ours !== STARTS) ends.set(`${ours.code} ${ours.words.slice(0, 16)}`, row);
    if (isEqual(ours, theirs)) return;
    const id = explanationOf(row, ours, theirs);
    if (id === undefined) wrong.push(describe(row, ours, theirs));
    else explained.set(id, (explained.get(id) ?? 0) + 1);
  });
  assert.equal(wrong.length, 0, wrong.join('\n'));
  for (const id of ['O1', 'O3', 'O4', 'O5', 'O6', 'O7']) {
    assert.ok(explained.has(id), `${id} does not occur any more`);
    assert.ok(DIFFERENCES.includes(id), `test/interop/differences.yaml has no row ${id}`);
  }
  const counts = [...explained].sort().map(([id, count]) => `${id}: ${count}`);
  console.log(`options: ran ${rows.length} of ${rows.length}; differences ${counts.join(', ')}`);

  await forEachAtOnce([...ends.values()], async (row) => {
    const [program, decision] = [await tellProgram(OUR_ETCD, row), await decisionOf(row)];
    if (!isEqual(program, decision)) wrong.push(describe(row, program, decision));
  });
  assert.equal(wrong.length, 0, `the built server\n${wrong.join('\n')}`);
  console.log(`options: ran ${ends.size} of ${ends.size} ways to end with the built server`);
});

test('no flag of the real etcd is missing', options, () => {
  const { stdout } = spawnSync(REAL_ETCD, ['--help'], { encoding: 'utf8' });
  const theirs = [...stdout.matchAll(/^ {2}--([\w-]+)/gm)].map((match) => match[1] ?? '');
  assert.ok(theirs.length > 100, stdout);
  const ours = new Set(OPTIONS.map(({ name }) => name));
  // It lists this one, and does not know it.
  const missing = theirs.filter((name) => !ours.has(name));
  assert.deepEqual(missing, ['discovery-proxy']);
});

test('Go etcd has no flag that is declared as an extension', options, async () => {
  const extensions = OPTIONS.filter((option) => option.isExtension);
  assert.notEqual(extensions.length, 0);
  await forEachAtOnce(extensions, async ({ name }) => {
    const args = [`--${name}=1`, '--version'];
    const { words } = await tellProgram(REAL_ETCD, { args, env: {}, yaml: undefined });
    assert.equal(words, `flag provided but not defined: -${name}`);
  });
});
