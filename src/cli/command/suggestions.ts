// The subcommand or flag that a user probably meant. A suggestion is only printed, never run.

import type { AnyRow } from './command-row.js';
import { nearestName } from './edit-distance.js';
import type { FlagRow } from './flag-row.js';

/** Each row has the words for one action. */
const COMMAND_SYNONYMS = [
  ['save', 'backup', 'create', 'take'],
  ['add', 'grant', 'create', 'new'],
  ['delete', 'remove', 'revoke', 'del', 'rm'],
  ['list', 'ls'],
  ['get', 'status', 'info', 'show'],
  ['disarm', 'clear'],
  ['keep-alive', 'renew', 'refresh'],
  ['timetolive', 'ttl'],
];

/** With the names that kubectl, the server and etcdctl v2 use. */
const FLAG_SYNONYMS = [
  ['write-out', 'o', 'output', 'format', 'json'],
  ['endpoints', 'e', 'peers', 'host'],
  ['user', 'u', 'username'],
  ['cacert', 'ca', 'ca-file', 'trusted-ca-file'],
  ['cert', 'cert-file'],
  ['key', 'key-file'],
  ['command-timeout', 'timeout', 'total-timeout'],
  ['prefix', 'recursive'],
  ['yes', 'y'],
];

/** A shorter start says too little: `del -f` does not mean --from-key. */
const ABBREVIATION_LENGTH_MIN = 3;
/** The errors of `parseFlags` for `--name`, and for `-n` or `-name`. Both are Go's, so they are stable. */
const UNKNOWN_FLAG = /^unknown (?:flag: --|shorthand flag: .+? in -)([^=]+)/;

/** A line to append to the error, or an empty string. `path` ends with the group. */
export function commandHint(path: readonly AnyRow[], typed: string): string {
  const meant = meantName(typed, path.at(-1)?.commands ?? [], COMMAND_SYNONYMS);
  const group = path.map((row) => row.name).join(' ');
  return meant === undefined ? '' : `\nHint: did you mean "${group} ${meant}"?`;
}

/** A line to append to an error of `parseFlags`, or an empty string. */
export function flagHint(rows: readonly FlagRow[], error: string): string {
  const typed = UNKNOWN_FLAG.exec(error)?.[1];
  const meant = typed && meantFlag(rows, typed.replace(/^o(json|yaml)$/, 'o'));
  if (!meant) return '';
  return `\nHint: did you mean --${meant.name}${meant.short ? ` (-${meant.short})` : ''}?`;
}

export function meantFlag(rows: readonly FlagRow[], typed: string): FlagRow | undefined {
  const meant = meantName(typed, rows, FLAG_SYNONYMS);
  return rows.find((row) => row.name === meant);
}

function meantName(
  typed: string,
  rows: readonly { readonly name: string }[],
  synonyms: readonly (readonly string[])[],
): string | undefined {
  const word = typed.toLowerCase().replaceAll('_', '-');
  const names = rows.map((row) => row.name);
  const equivalents = [word, ...synonyms.filter((words) => words.includes(word)).flat()];
  const equivalent = equivalents.find((name) => names.includes(name));
  if (equivalent !== undefined) return equivalent;
  const completions = names.filter((name) => name.startsWith(word));
  const isAbbreviation = word.length >= ABBREVIATION_LENGTH_MIN && completions.length === 1;
  return isAbbreviation ? completions[0] : nearestName(word, names);
}
