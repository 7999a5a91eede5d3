// Commands that no test can run (they take minutes, or need another machine) are held against what
// they name: our programs' own tables of commands and flags, scripts, files, and the flags that the
// program behind a script reads. So are the commands that stand in the text of a page.

import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { transformSync } from 'esbuild';
import { findCommand, flagsOf } from '../../src/cli/command/command-line.js';
import type { CommandRow } from '../../src/cli/command/command-row.js';
import { parseFlags } from '../../src/cli/command/flag-set.js';
import { ROOT as ETCDCTL } from '../../src/cli/etcdctl/commands/commands.js';
import { ROOT as ETCDUTL } from '../../src/cli/etcdutl/commands.js';
import { ROOT as PROXIES } from '../../src/cli/proxy/commands.js';
import { parseFlags as parseServerFlags } from '../../src/cli/etcd/flags.js';
import { ROOT } from '../harness/oracles.js';
import type { Block } from './blocks.js';

type Judge = (words: readonly string[]) => string | undefined;

/** Settings in front of a command. */
const VARIABLE = /^(?:\w+=(?:'[^']*'|\S*) +)+/;

function server(words: readonly string[]): string | undefined {
  if (PROXIES.commands?.some(({ name }) => name === words[0])) return client(PROXIES)(words);
  const { refusal } = parseServerFlags(words.filter((word) => word !== '…'));
  return refusal?.kind === 'misuse' ? refusal.message : undefined;
}

function client<Call>(root: CommandRow<Call>): Judge {
  return (words) => {
    const found = findCommand(root, words);
    if (typeof found === 'string') return found;
    const parsed = parseFlags(flagsOf(found.path), found.args);
    return typeof parsed === 'string' ? parsed : undefined;
  };
}

/** The flags that a program of this repository reads stand in its source, or in what that imports. */
function program(words: readonly string[]): string | undefined {
  const start = words.findIndex((word) => !word.startsWith('-'));
  const [path = '', ...args] = words.slice(start);
  const source = join(ROOT, path.replace(/^dist\/(.*)\.js$/, '$1.ts'));
  if (!existsSync(source)) return `there is no ${path}`;
  const text = readFileSync(source, 'utf8');
  // One that is not there belongs to a text that the program writes.
  const imports = [...text.matchAll(/from '(\.[^']*)'/g)]
    .map(([, name = '']) => join(source, '..', name))
    .map((imported) => (existsSync(imported) ? imported : imported.replace(/js$/, 'ts')))
    .filter((imported) => existsSync(imported))
    .map((imported) => readFileSync(imported, 'utf8'));
  const all = [text, ...imports].join('\n');
  const flags = args.filter((arg) => arg.startsWith('--') && arg !== '--');
  const unknown = flags.find((flag) => {
    const name = flag.slice(2).split('=')[0] ?? '';
    return !new RegExp(`--${name}\\b|^ *'?${name}'?[:,]`, 'm').test(all);
  });
  return unknown === undefined ? undefined : `${path} reads no ${unknown}`;
}

const OF_NPM = new Set(['audit', 'ci', 'install', 'pack']);
/** They hand all flags to the server. */
const SERVERS = new Set(['start', 'cluster']);

function npm([verb = '', ...rest]: readonly string[]): string | undefined {
  if (OF_NPM.has(verb)) return undefined;
  const [name = '', ...args] = verb === 'run' ? rest : [verb, ...rest];
  const { scripts } = JSON.parse(readFileSync(join(ROOT, 'package.json'), 'utf8'));
  const script: string | undefined = scripts[name];
  if (script === undefined) return `there is no script ${name}`;
  if (SERVERS.has(name)) return server(args.slice(1));
  if (name === 'bench') {
    const [suite = 'main', ...flags] = args[1]?.startsWith('-') ? ['main', ...args] : args.slice(1);
    const path = suite.startsWith('micro/') ? suite : `suites/${suite === 'NAME' ? 'main' : suite}`;
    return program([`dist/bench/${path}.js`, ...flags]);
  }
  const last = script.split(' && ').at(-1)?.split(' ') ?? [];
  return last[0] === 'node' ? program([...last.slice(1), ...args]) : undefined;
}

function docker(words: readonly string[]): string | undefined {
  const file = words[words.indexOf('-f') + 1] ?? '';
  if (words[0] === 'build') return existsSync(join(ROOT, file)) ? undefined : `there is no ${file}`;
  const inside = words.slice(words.findIndex((word) => /^etcd-ts(:|$)/.test(word)) + 1);
  return inside.length === 0 ? undefined : complaintAbout(inside.join(' '));
}

function systemctl(words: readonly string[]): string | undefined {
  const unit = `packaging/${words.at(-1)}.service`;
  return existsSync(join(ROOT, unit)) ? undefined : `there is no ${unit}`;
}

const JUDGES: Readonly<Record<string, Judge>> = {
  etcd: server,
  etcdctl: client(ETCDCTL),
  etcdutl: client(ETCDUTL),
  node: program,
  npm,
  docker,
  systemctl,
};

/** Of one command; undefined: there is nothing to complain of, and somebody who knows. */
function complaintAbout(command: string): string | undefined {
  const words = command.replace(VARIABLE, '').split(/\s+/);
  const name = words[0]?.replace(/^bin\//, '') ?? '';
  const complaint = JUDGES[name]?.(words.slice(1));
  if (name in JUDGES) return complaint === undefined ? undefined : `${command}: ${complaint}`;
  return `${command}: nobody here can judge that`;
}

export function complaintsAbout({ language, text }: Block): string[] {
  if (language !== 'sh') {
    // Throws at what is none.
    transformSync(text, { loader: 'ts' });
    return [];
  }
  const lines = text.replaceAll('\\\n', ' ').split('\n');
  const commands = lines.map((line) => line.replace(/(^| +)#.*/, '').trim());
  return commands.flatMap((command) => (command ? (complaintAbout(command) ?? []) : []));
}

const CODE = /(?<!`)`([^`\n]+)`(?!`)/g;
const OURS = /^(?:bin\/)?(?:etcd|etcdctl|etcdutl|npm) [a-z-]/;

/** Commands in the text between the blocks. */
export function complaintsAboutText(page: string): string[] {
  const text = page.replace(/^```[\s\S]*?^```$/gm, '');
  const commands = [...text.matchAll(CODE)].map((match) => match[1] ?? '');
  return commands.filter((one) => OURS.test(one)).flatMap((one) => complaintAbout(one) ?? []);
}
