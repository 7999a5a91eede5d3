// Everything that a server is told before it starts: the command line, then the environment or a
// configuration file, then the question whether it all fits together.
//
// With a configuration file the file alone counts, except for data-options.ts. What is wrong
// is told as etcd tells it, in its order: exit code 2 and the usage for a misused command line, 1
// and lines of the log for everything else. Nothing is made or changed on the way.
// Source: etcd server/etcdmain/{config,etcd}.go.

import type { Logger } from '../../base/log.js';
import { quote, systemWords } from '../command/go-text.js';
import { readConfig } from './config-file.js';
import { chooseDataDirectory } from './data-directory.js';
import {
  type DroppedSetting,
  droppedBesideFile,
  droppedSettingError,
  misspelledVariables,
} from './dropped-settings.js';
import { readEnvironment, type Variables, variableOf } from './environment.js';
import { booleanHint, type FlagRefusal, parseFlags } from './flags.js';
import { EARLY_LOG, type LogSettings, logSettings } from '../log/log-settings.js';
import { OptionReader } from '../../config/option-reader.js';
import { optionsFromVariables, variableAdvice, withVariableAdvice } from './added-variables.js';
import { operandAdvice, unknownKeyAdvice } from './option-advice.js';
import { maskArguments } from '../command/secrets.js';
import { causeOf, withHint } from './start-hints.js';
import type { ServerLog } from '../log/server-log.js';
import { directories, type Settings, settle } from '../../config/settings.js';
import { type TracingSettings, tracingSettings } from './tracing.js';
import { privateTmpError, sandboxAdvice } from './unit-sandbox.js';
import { help, USAGE, version } from './usage.js';
import { ADVERTISE_MISSING, settingsComplaint, startComplaint } from '../../config/validation.js';
import { strayWarning } from '../../base/stray-characters.js';
import { certsDirDefaults } from '../../config/certs-dir-settings.js';
import { OPTIONS } from '../../config/options.js';
import { type AuditSettings, auditSettings } from '../log/audit-file.js';
import { dataOptionsBeside, decidesAboutData } from './data-options.js';

export interface Surroundings {
  /** The program first. */
  readonly args: readonly string[];
  readonly environment: Variables;
  /** The bytes of a file as text, or the code of the error. */
  readonly readFile: (path: string) => { readonly text: string } | { readonly code: string };
  /** A text says what cannot be opened. */
  readonly openLog: (settings: LogSettings) => ServerLog | string;
  readonly print: (text: string) => void;
  /** Outside of the log. */
  readonly complain: (text: string) => void;
}

export type Configuration =
  | { readonly kind: 'end'; readonly exitCode: 0 | 1 | 2 }
  | {
      readonly kind: 'start';
      readonly settings: Settings;
      readonly program: ProgramSettings;
      readonly log: ServerLog;
    };

/** What the program does around its member. */
export interface ProgramSettings {
  readonly audit: AuditSettings | undefined;
  readonly tracing: TracingSettings | undefined;
  /** Whoever reaches the member may see profiles of the process. */
  readonly hasProfiles: boolean;
  /** The options that Go etcd lacks and that variables have set. A failed start names them. */
  readonly fromVariables: readonly string[];
}

export async function configure(around: Surroundings): Promise<Configuration> {
  const parsed = parseFlags(around.args.slice(1));
  if (parsed.refusal !== undefined) return misused(around, parsed.refusal);
  const { values, rest } = parsed.given;
  const early = earlyLog(around);
  const leftover = rest[0];
  if (leftover !== undefined) {
    const isListItem = /^,|:\/\//.test(leftover);
    const hint = isListItem
      ? LIST_HINT
      : (booleanHint(around.args, parsed.given) ?? operandAdvice(leftover));
    return refuse(around, early, `${quote(leftover)} is not a valid flag`, hint);
  }
  if (values.get('version') !== undefined && new OptionReader(values).boolean('version')) {
    around.print(version());
    return { kind: 'end', exitCode: 0 };
  }
  const path = values.get('config-file') || around.environment[variableOf('config-file')];
  if (path !== undefined && path !== '') return fromFile(around, early, { path, flags: values });
  const environment = readEnvironment(values, around.environment, early);
  if (environment.kind === 'conflict') return { kind: 'end', exitCode: 1 };
  const fromVariables = optionsFromVariables(values, around.environment);
  if (environment.kind === 'values')
    return decide(around, early, new OptionReader(environment.values), { fromVariables });
  const error = withVariableAdvice(environment.complaint, fromVariables);
  return refuse(around, early, error, environment.hint);
}

function misused(around: Surroundings, refusal: FlagRefusal): Configuration {
  if (refusal.kind === 'help') {
    around.complain(USAGE);
    around.print(help());
    return { kind: 'end', exitCode: 0 };
  }
  const hint = refusal.hint === undefined ? '' : `${refusal.hint}\n`;
  around.complain(`${refusal.message}\n${hint}${USAGE}`);
  return { kind: 'end', exitCode: 2 };
}

const LIST_HINT =
  'write a list without spaces, as in --initial-cluster a=http://10.0.0.1:2380,b=http://10.0.0.2:2380';

/** The options that `certsDirDefaults` validates. */
const EXPANDED = ['certs-dir', 'advertise-address', 'join', 'join-certs-dir'];

/** Flags that have no key, and count beside a file. */
const BESIDE_FILE = ['raft-read-timeout', 'raft-write-timeout'];

async function fromFile(
  around: Surroundings,
  early: Logger,
  { path, flags }: { readonly path: string; readonly flags: ReadonlyMap<string, string> },
): Promise<Configuration> {
  warnOfStrayCharacters(early, 'config-file', path);
  const file = around.readFile(path);
  if ('code' in file) {
    const call = file.code === 'EISDIR' ? 'read' : 'open';
    return refuse(around, early, `${call} ${path}: ${systemWords(file.code, file.code)}`);
  }
  const { parseYaml } = await loadYaml();
  const config = readConfig(parseYaml(file.text));
  if (config.kind === 'complaint') return refuse(around, early, config.complaint, config.hint);
  if (config.kind === 'urls') {
    around.complain(`${config.complaint}\n`);
    return { kind: 'end', exitCode: 1 };
  }
  const beside = [...flags].filter(([name]) => BESIDE_FILE.includes(name));
  const added = dataOptionsBeside({ path, values: config.values }, flags, around.environment);
  const fromVariables = optionsFromVariables(flags, around.environment);
  if (typeof added === 'string')
    return refuse(around, early, withVariableAdvice(added, fromVariables));
  const values = new Map([...config.values, ...beside, ...added]);
  const loaded = (log: Logger): void => {
    log.info(
      'loaded server configuration, other configuration command line flags and environment variables will be ignored if provided',
      { path },
    );
    if (added.size > 0)
      log.info('using these options beside the configuration file', { options: [...added.keys()] });
    const ignored = ignoredBesideFile(flags, around.environment);
    if (ignored.length > 0) {
      const warning = `ignoring ${ignored.join(', ')} beside the configuration file; move each setting into the file, or remove it`;
      log.warn(warning, { path });
    }
    for (const warning of config.warnings) log.warn(warning, { path });
    for (const key of config.unknown) {
      log.warn('unknown key in the configuration file', { key });
      const hint = unknownKeyAdvice(key);
      if (hint !== undefined) log.warn(hint, { key });
    }
  };
  return decide(around, early, new OptionReader(values, true), {
    configPath: path,
    dropped: [...config.dropped, ...droppedBesideFile(path, flags, around.environment)],
    loaded,
    fromVariables: fromVariables.filter(decidesAboutData),
  });
}

function ignoredBesideFile(flags: ReadonlyMap<string, string>, variables: Variables): string[] {
  const names = OPTIONS.map(({ name }) => name).filter(
    (name) => name !== 'config-file' && name !== 'version' && !decidesAboutData(name),
  );
  return [
    ...names
      .filter((name) => flags.has(name) && !BESIDE_FILE.includes(name))
      .map((name) => `--${name}`),
    ...names.map(variableOf).filter((variable) => variables[variable]),
  ];
}

/** A program of its own in the build: only those with a file load a parser. */
async function loadYaml(): Promise<typeof import('./yaml-text.js')> {
  return import('./yaml-text.js');
}

interface Source {
  readonly configPath?: string;
  readonly dropped?: readonly DroppedSetting[];
  /** Logs what was found in the configuration file. */
  readonly loaded?: (log: Logger) => void;
  readonly fromVariables?: readonly string[];
}

function decide(
  around: Surroundings,
  early: Logger,
  given: OptionReader,
  { configPath, dropped = [], loaded, fromVariables = [] }: Source,
): Configuration {
  const defaults = certsDirDefaults(given);
  if (typeof defaults === 'string') {
    // These options stand for other flags, so an error can name any of those.
    const causes = fromVariables.filter((name) => EXPANDED.includes(name));
    const error = causes.length === 0 ? defaults : `${defaults}; ${variableAdvice(causes)}`;
    return refuse(around, early, error);
  }
  const read = defaults.reduce((all, [name, value]) => all.with(name, value), given);
  if (read.text('discovery-fallback') === 'proxy') {
    const words = `v2 proxy is deprecated, and --discovery-fallback can't be configured as "proxy"`;
    const hint = 'a member exits if the discovered cluster is full; remove --discovery-fallback';
    return refuse(around, early, words, hint);
  }
  for (const { name } of OPTIONS) warnOfStrayCharacters(early, name, read.text(name));
  const temporary = privateTmpError(read, around.environment);
  if (temporary !== undefined) return refuse(around, early, temporary);
  const directory = chooseDataDirectory(read, around.environment, configPath);
  if (directory !== undefined && 'error' in directory)
    return refuse(around, early, directory.error);
  const effective = directory ? read.with('data-dir', directory.path) : read;
  const unread = [...dropped, ...misspelledVariables(around.environment, read)];
  const ignored = droppedSettingError(unread, read, directories(effective).dataDir);
  if (ignored !== undefined) {
    const added = optionsFromVariables(new Map(), around.environment);
    return refuse(around, early, withVariableAdvice(ignored, added));
  }
  const logging = logSettings(read);
  const log = typeof logging === 'string' ? logging : around.openLog(logging);
  if (typeof log === 'string') return refuse(around, early, log);
  const complaint = settingsComplaint(read, log);
  // etcd forgets what it read of a file that it refuses.
  if (complaint === undefined || !read.isFile) {
    loaded?.(log);
    warnOfOldOptions(read, log);
  }
  if (complaint !== undefined)
    return refuse(around, log, withVariableAdvice(complaint, fromVariables));
  log.info('Running: ', { args: maskArguments(around.args) });
  // What etcd finds out when it starts is told in the words for a failed start.
  const settings = startComplaint(read, log) ?? settle(effective);
  if (typeof settings !== 'string') {
    return { kind: 'start', settings, program: programSettings(read, fromVariables), log };
  }
  log.fatal(
    `failed to start: ${causeOf(settings)}`,
    withHint(withVariableAdvice(settings, fromVariables)),
  );
  return { kind: 'end', exitCode: 1 };
}

function warnOfStrayCharacters(log: Logger, option: string, value: string): void {
  const warning = strayWarning(`--${option} (${variableOf(option)})`, value);
  const rename = ['data-dir', 'wal-dir', 'name'].includes(option)
    ? '. If the member has a directory that is named after this value, stop it and rename that first'
    : '';
  if (warning !== undefined) log.warn(warning + rename, {});
}

function programSettings(read: OptionReader, fromVariables: readonly string[]): ProgramSettings {
  return {
    fromVariables,
    audit: auditSettings(read),
    tracing: tracingSettings(read),
    hasProfiles: read.boolean('enable-pprof') || read.text('log-level') === 'debug',
  };
}

function warnOfOldOptions(read: OptionReader, log: Logger): void {
  if (read.isGiven('max-snapshots')) {
    log.warn('--max-snapshots is deprecated in 3.6 and will be decommissioned in 3.8.');
  }
  if (read.isGiven('v2-deprecation')) {
    log.warn(
      '--v2-deprecation is deprecated and scheduled for removal in v3.8. The default value is enforced, ignoring user input.',
    );
  }
}

function earlyLog(around: Surroundings): Logger {
  const log = around.openLog(EARLY_LOG);
  if (typeof log === 'string') throw new Error(log);
  return log;
}

/** What is wrong with the options stands behind the command line that they came from. */
function refuse(
  around: Surroundings,
  log: Logger,
  error: string,
  hint = sandboxAdvice(error),
): Configuration {
  log.info('Running: ', { args: maskArguments(around.args) });
  log.warn('failed to verify flags', { error });
  if (error === ADVERTISE_MISSING) log.warn('advertise client URLs are not set', { error });
  if (hint !== undefined) log.warn(hint, { error });
  return { kind: 'end', exitCode: 1 };
}
