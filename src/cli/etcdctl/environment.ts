// ETCDCTL_ variables: a global flag's name in capitals gives its value, where the flag does not.
//
// Given in both places is an error, even if both say the same: one of them would be ignored
// silently. A variable that means nothing is warned about. So is an invalid value,
// which Go's etcdctl ignores silently. Source: etcd pkg/flags/flag.go.

import { nodeClock } from '../../host/node/node-clock.js';
import { zapLogger } from '../log/zap-log.js';
import { ExitCode, Failure } from '../command/failure.js';
import type { FlagRow } from '../command/flag-row.js';
import { type FlagValues, valueComplaint } from '../command/flag-set.js';
import { durationText } from '../../base/quantities.js';
import { quote } from '../command/go-text.js';
import type { CommandContext } from './command-context.js';
import { maskUnknownVariable, maskValue } from '../command/secrets.js';
import { strayWarning } from '../../base/stray-characters.js';
import { meantFlag } from '../command/suggestions.js';

const PREFIX = 'ETCDCTL_';
/** Many scripts still set it for etcdctl 3.3. Its warning is the same as Go etcd's. */
const API = 'ETCDCTL_API';
/** The command `watch` reads these itself. */
const OF_WATCH = ['ETCDCTL_WATCH_KEY', 'ETCDCTL_WATCH_RANGE_END'];

export function readEnvironment(call: CommandContext): void {
  const { flags, surroundings } = call;
  const rows = call.globalFlags;
  const { environment } = surroundings;
  const log = zapLogger(
    'info',
    () => nodeClock.wallUs(),
    (line) => call.warn(line.trimEnd()),
  );
  const used = new Set(call.names.includes('watch') ? OF_WATCH : []);
  for (const row of rows) {
    const variable = variableOf(row);
    const value = environment[variable];
    if (value === undefined) continue;
    if (flags.isGiven(row.name)) {
      log.fatal(
        'conflicting environment variable is shadowed by corresponding command-line flag ' +
          '(either unset environment variable or disable flag))',
        { 'environment-variable': variable },
      );
      throw new Failure(ExitCode.error, '');
    }
    // Empty is as good as unset.
    if (value === '') continue;
    used.add(variable);
    const complaint = valueComplaint(row.type, value);
    if (complaint !== undefined) {
      const effect = row.type === 'bool' ? 'it counts as false' : 'the default applies';
      call.warn(`Warning: invalid value ${quote(value)} for ${variable}: ${complaint}; ${effect}`);
      // As in Go, so that ETCDCTL_INSECURE_TRANSPORT=no turns TLS on.
      if (row.type === 'bool') flags.set(row.name, 'false');
      continue;
    }
    flags.set(row.name, value);
    const text = row.type === 'strings' ? flags.list(row.name).join() : value;
    const warning = strayWarning(variable, text);
    if (warning !== undefined) log.warn(warning, {});
  }
  for (const [name, value] of Object.entries(environment).sort(([a], [b]) => (a < b ? -1 : 1))) {
    if (!name.startsWith(PREFIX) || used.has(name)) continue;
    log.warn('unrecognized environment variable', {
      'environment-variable': name === API ? `${name}=${value}` : maskUnknownVariable(name, value),
    });
    const meant = meantFlag(rows, name.slice(PREFIX.length));
    if (meant !== undefined && variableOf(meant) !== name)
      call.warn(`Hint: did you mean ${variableOf(meant)}?`);
  }
  if (flags.boolean('debug')) printValues(call, rows);
}

export function variableOf(row: Pick<FlagRow, 'name'>): string {
  return PREFIX + row.name.toUpperCase().replaceAll('-', '_');
}

/** What --debug shows: every global flag as the variable that would say the same. */
function printValues(call: CommandContext, rows: readonly FlagRow[]): void {
  for (const row of [...rows].sort((a, b) => (a.name < b.name ? -1 : 1))) {
    const text = call.flags.text(row.name);
    if (row.isExtension && text === '') continue;
    const variable = variableOf(row);
    const isToken = row.name === 'auth-jwt-token' && text !== '';
    call.warn(`${variable}=${isToken ? '***' : maskValue(variable, valueText(row, call.flags))}`);
  }
}

function valueText(row: FlagRow, flags: FlagValues): string {
  const text = flags.text(row.name);
  if (row.type === 'strings') return `[${flags.list(row.name).join(',')}]`;
  if (row.type === 'duration') return durationText(flags.durationMs(row.name) * 1000);
  if (row.type === 'bool') return String(flags.boolean(row.name));
  return row.type === 'string' ? text : String(flags.integer(row.name));
}
