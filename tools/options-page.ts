// Makes docs/OPTIONS.md from the option table:   npm run gen
//
// A test makes the same text in memory and compares, so the page never lags behind the table.

import { writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { variableOf } from '../src/cli/etcd/environment.js';
import { GATES } from '../src/config/feature-gates.js';
import type { OptionRow } from '../src/config/option-row.js';
import { OPTION_GROUPS } from '../src/config/options.js';

const HEAD = [
  '# Options of the server',
  '',
  '```sh each',
  'bin/etcd --name a --data-dir /var/lib/etcd       # flags',
  'ETCD_NAME=a ETCD_DATA_DIR=/var/lib/etcd bin/etcd # variables',
  'bin/etcd --config-file etcd.yaml                 # a file, which then counts alone',
  '```',
  '',
  'The flags are those of etcd 3.7, in its syntax: `--name a`, `--name=a`, `-name=a`. A boolean',
  'takes a value only behind `=`. Durations are written `300ms` or `1h30m`. An option that is set',
  'both by a flag and by its variable is refused. Mistakes end the start with the words and exit',
  'code of etcd: 2 for the command line, 1 for all else.',
  '',
  'A configuration file is YAML or JSON:',
  '',
  '```yaml etcd.yaml',
  'name: a',
  'data-dir: /var/lib/etcd',
  'listen-client-urls: http://127.0.0.1:2379,http://10.0.0.1:2379  # URLs are one text',
  'advertise-client-urls: http://10.0.0.1:2379',
  'corrupt-check-time: 10m                                       # or nanoseconds, as etcd has it',
  'log-outputs: [stderr]',
  'socket-options: {reuse-address: true}',
  '```',
  '',
  '**refused** stands where this version cannot do yet what the option asks for: any value but the',
  'default ends the start in one line. All others do what they say.',
].join('\n');

const GATES_HEAD = [
  '',
  '## Feature gates',
  '',
  '`--feature-gates=CompactHashCheck=true,LeaseCheckpoint=true`. AllAlpha and AllBeta stand for',
  'all of their stage that are not named.',
  '',
  '| Gate | Default | Stage |',
  '|---|---|---|',
].join('\n');

const TABLE_HEAD = '| Flag | Default | Variable | Meaning |\n|---|---|---|---|\n';

function cell(text: string): string {
  return text.replaceAll('|', '\\|');
}

function code(text: string): string {
  return text === '' ? '' : `\`${cell(text)}\``;
}

function rowText(row: OptionRow): string {
  const refused = row.served ? '' : '**refused** ';
  const words = `${refused}${cell(row.help)}${placeText(row)}`;
  return `| \`--${row.name}\` | ${code(row.standard)} | \`${variableOf(row.name)}\` | ${words} |\n`;
}

/** Where a configuration file has it, if not below its name. */
function placeText({ inFile }: OptionRow): string {
  if (inFile === undefined) return '';
  return inFile === '' ? ' Not in a file.' : ` In a file: \`${inFile}\`.`;
}

export function optionsPage(): string {
  const tables = OPTION_GROUPS.map(
    ({ title, rows }) => `\n## ${title}\n\n${TABLE_HEAD}${rows.map(rowText).join('')}`,
  );
  const gates = Object.entries(GATES).map(
    ([name, { standard, stage }]) => `| ${name} | ${standard} | ${stage} |\n`,
  );
  return `${HEAD}\n${tables.join('')}${GATES_HEAD}\n${gates.join('')}`;
}

if (process.argv[1] === fileURLToPath(import.meta.url)) {
  const root = join(dirname(fileURLToPath(import.meta.url)), '..', '..');
  writeFileSync(join(root, 'docs', 'OPTIONS.md'), optionsPage());
}
