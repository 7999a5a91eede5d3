// Makes docs/COMPATIBILITY.md: everything that etcd 3.7 has, and what became of it here
// (npm run gen).
//
// A test makes the same text in memory and compares; another one asks the real etcd and ours.

import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { OPTION_GROUPS } from '../src/config/options.js';
import { ROOT } from './differential/root.js';
import { GROUPS as FAMILY_GROUPS } from './metrics-document.js';
import type { Difference } from './compatibility/differences.js';
import type { Kind } from './compatibility/inventory.js';
import { type Judged, judgeAll, ownItems, type State } from './compatibility/states.js';

interface Chapter {
  readonly title: string;
  readonly kinds: readonly Kind[];
  /** Its own pages say more. */
  readonly more?: string;
  /** The row of the table that an item stands in. */
  readonly groupOf: (item: Judged) => string;
  /** The order of rows, if not that of their first items. */
  readonly groups?: readonly string[];
}

const PORTS: Partial<Record<Kind, string>> = {
  client: 'port for clients',
  metrics: 'port for metrics',
  peer: 'port for members',
};

const CHAPTERS: readonly Chapter[] = [
  {
    title: 'gRPC methods',
    kinds: ['method'],
    groupOf: ({ name }) => /\.(\w+)\//.exec(name)?.[1] ?? '',
  },
  {
    title: 'JSON gateway',
    kinds: ['route'],
    more: '[GATEWAY.md](GATEWAY.md) shows how to use them.',
    groupOf: ({ name }) => name.split('/')[2] ?? '',
  },
  {
    title: 'Plain HTTP',
    kinds: ['client', 'metrics', 'peer'],
    more: '[OPERATIONS.md](OPERATIONS.md#ports) tells of ports and probes.',
    groupOf: ({ kind }) => PORTS[kind] ?? '',
  },
  {
    title: 'Flags of the server',
    kinds: ['flag'],
    more: '[OPTIONS.md](OPTIONS.md) says what each one does. Variables and files know them, too.',
    groupOf: ({ name }) =>
      OPTION_GROUPS.find(({ rows }) => rows.some((row) => row.name === name))?.title ?? '',
    groups: OPTION_GROUPS.map(({ title }) => title),
  },
  {
    title: 'Feature gates',
    kinds: ['gate'],
    more: 'Defaults are in [OPTIONS.md](OPTIONS.md#feature-gates).',
    groupOf: () => '`--feature-gates`',
  },
  {
    title: 'Metrics',
    kinds: ['family'],
    more: '[METRICS.md](METRICS.md) has their types, labels and meanings.',
    groupOf: ({ name }) => FAMILY_GROUPS.find(([, prefix]) => prefix.test(name))?.[0] ?? '',
    groups: FAMILY_GROUPS.map(([title]) => title),
  },
  { title: 'Other programs in etcd', kinds: ['program'], groupOf: () => 'etcd' },
  { title: 'etcdctl', kinds: ['etcdctl'], groupOf: topCommand },
  { title: 'etcdutl', kinds: ['etcdutl'], groupOf: topCommand },
];

const HEAD = `\
# Compatibility with etcd 3.7

For whoever thinks of putting this server in the place of Go's: everything that etcd 3.7.3 has,
and what became of it here. The lists come from the real programs, the states from our code, and a
test asks both again (\`test/interop/compatibility.test.ts\`). etcd's own end-to-end tests run
against these programs, too: \`npm run etcd-tests\` ([CONTRIBUTING.md](../CONTRIBUTING.md)).

Data directories, snapshots and the traffic between members are etcd's as well: the servers can be
swapped in both directions, one member at a time ([CLUSTER.md](CLUSTER.md)).
`;

const DIFFERENCES_WORDS = `
**Otherwise on purpose** is what is served, but in some cases answers differently from Go's, mostly
where that hangs, dies or loses something. In the tables below such a name is followed by a link to
its rows in [DIFFERENCES.md](DIFFERENCES.md), or to the section that tells of it (→).
`;

function topCommand({ name }: Judged): string {
  return /^[a-z][\w-]*/.exec(name)?.[0] ?? 'every command';
}

function code(text: string): string {
  return `\`${text}\``;
}

function shown({ kind, name }: Judged): string {
  if (kind === 'method') return name.slice(name.lastIndexOf('/') + 1);
  if (kind === 'flag') return `--${name}`;
  return kind === 'route' ? name.replace('/v3/', '') : name;
}

/** ` [D1 D4–D10](…) [→](…)`; nothing where there is no difference. */
function linksText(differences: readonly Difference[]): string {
  const links = new Set(differences.map(({ link }) => link));
  return [...links]
    .map((link) => {
      const ids = differences.flatMap((one) => (one.link === link && one.id ? [one.id] : []));
      return ` [${ids.length === 0 ? '→' : idsText(ids)}](${link})`;
    })
    .join('');
}

/** Three and more in a row: `D4–D10`. */
function idsText(ids: readonly string[]): string {
  const runs: string[][] = [];
  for (const id of ids) {
    const last = runs.at(-1);
    const follows = last !== undefined && Number(id.slice(1)) === Number(last.at(-1)?.slice(1)) + 1;
    if (follows) last.push(id);
    else runs.push([id]);
  }
  return runs.map((run) => (run.length < 3 ? run.join(' ') : `${run[0]}–${run.at(-1)}`)).join(' ');
}

function servedText(items: readonly Judged[]): string {
  return items.map((item) => `${code(shown(item))}${linksText(item.differences)}`).join(', ');
}

/** A command and its flags share one piece of code: `add --learner --peer-urls`. */
function commandsText(items: readonly Judged[]): string {
  const commands = new Map<string, Judged[]>();
  for (const item of items) {
    const command = item.name.replace(/ ?--.*/, '');
    commands.set(command, [...(commands.get(command) ?? []), item]);
  }
  const texts = [...commands].map(([command, all]) => {
    const flags = all.filter(({ name }) => name !== command).map(({ name }) => name);
    const words = [command, ...flags.map((name) => name.slice(command.length).trim())];
    const differences = new Set(all.flatMap((item) => item.differences));
    return `${code(words.join(' ').trim())}${linksText([...differences])}`;
  });
  return texts.join(', ');
}

function chapterText(chapter: Chapter, items: readonly Judged[]): string {
  const served = items.filter(({ state }) => state === 'served');
  if (served.length === 0) return '';
  const groups = new Map<string, Judged[]>((chapter.groups ?? []).map((group) => [group, []]));
  for (const item of served) {
    const group = chapter.groupOf(item);
    groups.set(group, [...(groups.get(group) ?? []), item]);
  }
  const isCommands = chapter.kinds.some((kind) => kind === 'etcdctl' || kind === 'etcdutl');
  const rows = [...groups]
    .filter(([, all]) => all.length > 0)
    .map(([group, all]) => `| ${group} | ${isCommands ? commandsText(all) : servedText(all)} |\n`);
  const more = chapter.more === undefined ? '' : `${chapter.more}\n\n`;
  return `\n## ${chapter.title}\n\n${more}| | served |\n|---|---|\n${rows.join('')}`;
}

function summaryRow({ title }: Chapter, items: readonly Judged[]): string {
  const count = (state: State): number => items.filter((item) => item.state === state).length;
  const served = count('served');
  const others = items.filter(({ differences }) => differences.length > 0).length;
  const anchor = title.toLowerCase().replaceAll(' ', '-');
  const name = served === 0 ? title : `[${title}](#${anchor})`;
  const numbers = [items.length, served, others, count('not yet'), count('impossible')];
  return `| ${name} | ${numbers.map((number) => number || '').join(' | ')} |\n`;
}

function missingText(chapters: ReadonlyMap<Chapter, readonly Judged[]>): string {
  let text = '';
  for (const [{ title }, items] of chapters) {
    const missing = items.filter(({ state }) => state === 'not yet');
    if (missing.length === 0) continue;
    text += `| ${title} | ${missing.map((item) => code(shown(item))).join(', ')} |\n`;
  }
  return text === '' ? '' : `\n## Not yet\n\n| | |\n|---|---|\n${text}`;
}

function impossibleText(items: readonly Judged[]): string {
  /** By the reason: the names, or the pattern of several. */
  const names = new Map<string, Set<string>>();
  for (const item of items) {
    if (item.reason === undefined) continue;
    const [pattern, why] = item.reason;
    const name = code(pattern.endsWith('*') ? pattern : shown(item));
    names.set(why, (names.get(why) ?? new Set()).add(name));
  }
  const rows = [...names].map(([why, all]) => `| ${[...all].join(', ')} | ${why} |\n`);
  return `\n## Cannot be here\n\n| | why |\n|---|---|\n${rows.join('')}`;
}

function ownText(): string {
  const own = ownItems().map(({ kind, name }) => code(kind === 'flag' ? `--${name}` : name));
  return `\nBesides, there is what etcd has not: ${own.join(', ')}, and the families \`nodejs_*\`.\n`;
}

export function compatibilityPage(): string {
  const all = judgeAll();
  const chapters = new Map(
    CHAPTERS.map((chapter) => [chapter, all.filter(({ kind }) => chapter.kinds.includes(kind))]),
  );
  const summary = [...chapters].map(([chapter, items]) => summaryRow(chapter, items));
  const tables = [...chapters].map(([chapter, items]) => chapterText(chapter, items));
  return [
    HEAD,
    '\n| | etcd has | served | of these otherwise on purpose | not yet | cannot be here |\n',
    `|---|--:|--:|--:|--:|--:|\n${summary.join('')}`,
    DIFFERENCES_WORDS,
    ownText(),
    missingText(chapters),
    impossibleText(all),
    ...tables,
  ].join('');
}

if (process.argv[1] === fileURLToPath(import.meta.url)) {
  writeFileSync(join(ROOT, 'docs', 'COMPATIBILITY.md'), compatibilityPage());
}
