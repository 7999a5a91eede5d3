// The options of etcd-ts that also count beside a configuration file, where Go etcd ignores all of its own.
// They decide which data a member serves, keeps or gives up, so ignoring one could start an empty cluster.

import { valueComplaint } from '../../config/option-values.js';
import { OPTIONS } from '../../config/options.js';
import { quote } from '../command/go-text.js';
import { type Variables, variableOf } from './environment.js';
import { OptionReader } from '../../config/option-reader.js';

type Values = ReadonlyMap<string, string>;

const PREFIXES = ['join', 'read-replica', 'backup-'];
const NAMES = [
  'initial-cluster-wait',
  'restore-check',
  'auto-repair',
  'auto-reclaim',
  'discard-v2-keys',
  'page-checksums',
];

export function decidesAboutData(name: string): boolean {
  return NAMES.includes(name) || PREFIXES.some((prefix) => name.startsWith(prefix));
}

/** Their values from flags and variables. A string is the error. */
export function dataOptionsBeside(
  file: { readonly path: string; readonly values: Values },
  flags: Values,
  variables: Variables,
): Values | string {
  const values = new Map<string, string>();
  for (const row of OPTIONS.filter(({ name }) => decidesAboutData(name))) {
    const { name } = row;
    const value = flags.get(name) ?? (variables[variableOf(name)] || undefined);
    if (value === undefined) continue;
    const source = flags.has(name) ? `--${name}` : variableOf(name);
    const error = valueComplaint(row, value);
    if (error !== undefined) return `invalid value ${quote(value)} for ${source}: ${error}`;
    if (meaningOf(row, file.values.get(name) ?? value) !== meaningOf(row, value))
      return `${source} differs from ${name} in ${file.path}; remove one of them`;
    values.set(name, value);
  }
  return values;
}

function meaningOf({ name }: (typeof OPTIONS)[number], value: string): unknown {
  return new OptionReader(new Map([[name, value]])).meaning(name);
}
