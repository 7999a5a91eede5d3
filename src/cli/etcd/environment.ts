// What the environment adds to the command line: a flag that was not given is looked for as ETCD_
// and its name in capitals. Given in both places it is an error, because one of them would be
// ignored silently. Every variable with ETCD_ in front is told of in the log, used or not.
// Source: etcd pkg/flags/flag.go.

import type { Logger } from '../../base/log.js';
import { IGNORED_OPTIONS, OPTIONS } from '../../config/options.js';
import { quote } from '../command/go-text.js';
import { valueComplaint } from '../../config/option-values.js';
import { valueAdvice } from '../../config/value-advice.js';
import { unknownOptionAdvice } from './option-advice.js';
import { maskUnknownVariable, maskValue } from '../command/secrets.js';

export type Variables = Readonly<Record<string, string | undefined>>;

const PREFIX = 'ETCD_';
/** Set in many images, where it means something else. */
const VERSION = 'ETCD_VERSION';

export function variableOf(option: string): string {
  return PREFIX + option.toUpperCase().replaceAll('-', '_');
}

export type EnvironmentResult =
  | { readonly kind: 'values'; readonly values: ReadonlyMap<string, string> }
  | { readonly kind: 'complaint'; readonly complaint: string; readonly hint: string | undefined }
  /** Told already. */
  | { readonly kind: 'conflict' };

/** `given` are the flags; `log` hears of each variable. */
export function readEnvironment(
  given: ReadonlyMap<string, string>,
  variables: Variables,
  log: Logger,
): EnvironmentResult {
  const version = variables[VERSION];
  if (version !== undefined && version !== '') {
    log.warn('cannot set special environment variable', { key: VERSION, value: version });
  }
  const values = new Map(given);
  const seen = new Set([VERSION]);
  const ignored = IGNORED_OPTIONS.map((name) => ({ name, type: 'string' as const, standard: '' }));
  // In the order of names, as etcd looks for them; of several complaints it tells the last.
  const rows = [...OPTIONS, ...ignored].sort((a, b) => (a.name < b.name ? -1 : 1));
  let complaint: string | undefined;
  let hint: string | undefined;
  for (const row of rows) {
    const name = variableOf(row.name);
    const value = variables[name] ?? '';
    // Empty is as good as unset.
    if (value === '' || name === VERSION || given.has(row.name)) continue;
    seen.add(name);
    const wrong = valueComplaint(row, value);
    if (wrong !== undefined) {
      complaint = `invalid value ${quote(value)} for ${name}: ${wrong}`;
      hint = valueAdvice(row, value);
    } else {
      values.set(row.name, value);
      log.info('recognized and used environment variable', {
        'variable-name': name,
        'variable-value': maskValue(name, value),
      });
    }
  }
  if (isShadowed(given, variables, seen, log)) return { kind: 'conflict' };
  return complaint === undefined
    ? { kind: 'values', values }
    : { kind: 'complaint', complaint, hint };
}

/** Tells of the variables that mean nothing, up to the first that a flag has replaced. */
function isShadowed(
  given: ReadonlyMap<string, string>,
  variables: Variables,
  seen: ReadonlySet<string>,
  log: Logger,
): boolean {
  const replaced = new Set([...given.keys()].map(variableOf));
  for (const [name, value] of Object.entries(variables)) {
    if (seen.has(name) || !name.startsWith(PREFIX)) continue;
    if (replaced.has(name)) {
      log.fatal(
        'conflicting environment variable is shadowed by corresponding command-line flag (either unset environment variable or disable flag))',
        { 'environment-variable': name },
      );
      return true;
    }
    log.warn('unrecognized environment variable', {
      'environment-variable': maskUnknownVariable(name, value),
    });
    const hint = OPTIONS.some((row) => variableOf(row.name) === name)
      ? `${name} is empty, so it has no effect`
      : unknownOptionAdvice(name.slice(PREFIX.length), variableOf);
    if (hint !== undefined) log.warn(hint, { 'environment-variable': name });
  }
  return false;
}
