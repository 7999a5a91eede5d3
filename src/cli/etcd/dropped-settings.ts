// Refuses a security setting, a data path or a source of initial members that is written where it has no effect: beside a
// configuration file, in the wrong section or document of that file, or under a misspelled or removed name.
// Go etcd drops these, and starts without the protection. A setting that only repeats what is in effect passes.

import { resolve } from 'node:path';
import { quote } from '../../base/quote.js';
import type { OptionReader } from '../../config/option-reader.js';
import { valueComplaint } from '../../config/option-values.js';
import { LOGIN_OPTIONS } from '../../config/options-logins.js';
import { AUTH_OPTIONS, SECURITY_OPTIONS } from '../../config/options-security.js';
import { type OptionName, OPTIONS } from '../../config/options.js';
import { isPresent } from '../../host/node/node-paths.js';
import { nearestName } from '../command/edit-distance.js';
import { type Variables, variableOf } from './environment.js';
import { nearestOption, withDashes } from './option-advice.js';

/** A setting that the server does not read. */
export interface DroppedSetting {
  /** Where it is written, and why it has no effect there. */
  readonly problem: string;
  /** Undefined for an unknown key in a security section. */
  readonly option: OptionName | undefined;
  readonly value: string;
}

type Row = (typeof OPTIONS)[number];

const ROWS = new Map<string, Row>(OPTIONS.map((row) => [row.name, row]));
const PATHS: readonly string[] = ['data-dir', 'wal-dir'];
/** Without any of these, a new member bootstraps a cluster of its own. */
const MEMBER_SOURCES: readonly OptionName[] = [
  'initial-cluster',
  'discovery',
  'discovery-srv',
  'discovery-endpoints',
];
const GUARDED = new Set<string>([
  ...[...SECURITY_OPTIONS, ...AUTH_OPTIONS, ...LOGIN_OPTIONS].map(({ name }) => name),
  ...['discovery-cacert', 'discovery-cert', 'discovery-key', 'discovery-insecure-transport'],
  ...['join-certs-dir', 'join-cacert', 'join-cert', 'join-key'],
  ...['enable-grpc-gateway', 'backup-key-file'],
  ...PATHS,
]);
/** The flags of etcd 3.3 and older. */
const SUCCESSORS = new Map<string, OptionName>([
  ['ca-file', 'trusted-ca-file'],
  ['peer-ca-file', 'peer-trusted-ca-file'],
]);
/** Sites' scripts use variables that resemble these for their own purposes, such as ETCD_CERT_DIR. */
const COMMON_WORDS: readonly string[] = ['certs-dir', 'advertise-address', 'cors', ...PATHS];
/** The sections with only security settings, and the prefix of their flags. */
const SECTIONS = new Map([
  ['client-transport-security', 'client'],
  ['peer-transport-security', 'peer'],
  ['secure', 'discovery'],
]);

/** The validation error for the first of `settings` that matters to a member with `read` and `dataDir`. */
export function droppedSettingError(
  settings: readonly DroppedSetting[],
  read: OptionReader,
  dataDir: string,
): string | undefined {
  const dropped = settings.find((setting) => matters(setting, read, dataDir));
  if (dropped === undefined) return undefined;
  const { problem, option } = dropped;
  if (option === undefined) return `${problem}; correct its name, or remove it`;
  const place = read.isFile ? placeInFile(option) : variableOf(option);
  return `${problem}; set ${place} instead, or remove it`;
}

function placeInFile(option: OptionName): string {
  const key = ROWS.get(option)?.inFile ?? option;
  return key.includes('.') ? `${key} in the file` : `${key} at the top level of the file`;
}

/** The flags and variables, which a configuration file overrides. */
export function droppedBesideFile(
  path: string,
  flags: ReadonlyMap<string, string>,
  variables: Variables,
): DroppedSetting[] {
  const problemOf = (source: string): string =>
    `${source} has no effect beside the configuration file ${path}`;
  return OPTIONS.flatMap(({ name: option }) => {
    const variable = variableOf(option);
    const value = flags.get(option) ?? (variables[variable] || undefined);
    if (value === undefined) return [];
    return { problem: problemOf(flags.has(option) ? `--${option}` : variable), option, value };
  });
}

/** The variables whose names are not options, but resemble one. */
export function misspelledVariables(variables: Variables, read: OptionReader): DroppedSetting[] {
  return Object.entries(variables).flatMap(([variable, value]) => {
    if (!variable.startsWith('ETCD_') || !value) return [];
    const option = optionNamed(withDashes(variable.slice('ETCD_'.length)));
    if (option === undefined || variableOf(option) === variable) return [];
    if (COMMON_WORDS.includes(option) || read.isSet(option)) return [];
    return { problem: `${variable} is not a variable of etcd`, option, value };
  });
}

/** The keys in `value`, which the configuration file has at `key`, where it is not read. */
export function droppedKeys(key: string, value: unknown, reason: string): DroppedSetting[] {
  if (value === null || value === undefined) return [];
  if (typeof value === 'object' && !Array.isArray(value)) {
    const prefix = key === '' ? '' : `${key}.`;
    return Object.entries(value).flatMap(([name, one]) => droppedKeys(prefix + name, one, reason));
  }
  const names = withDashes(key).split('.');
  const section = nearestName(names.at(-2) ?? '', [...SECTIONS.keys()]);
  const option = optionOfKey(section, names[names.length - 1]);
  if (option === undefined && section === undefined) return [];
  return [{ problem: `the key ${quote(key)} ${reason}`, option, value: String(value) }];
}

function optionOfKey(section: string | undefined, name: string): OptionName | undefined {
  if (section === undefined) return optionNamed(name.replace(/^(etcd)?-+/, ''));
  const keys = new Map<string, OptionName>();
  for (const { name: option, inFile = '' } of OPTIONS) {
    const [key, parent] = inFile.split('.').reverse();
    if (parent === section) keys.set(key, option);
  }
  // The peer section has keys that start with "client-" too, so that word names no port.
  const bare = name.replace(/^client-/, '');
  const flag = `${SECTIONS.get(section)}-${bare}`;
  const exact = keys.get(name) ?? keys.get(bare) ?? ROWS.get(flag)?.name ?? SUCCESSORS.get(flag);
  return exact ?? keys.get(nearestName(name, [...keys.keys()]) ?? '') ?? optionNamed(name);
}

function optionNamed(name: string): OptionName | undefined {
  const current = name.replace(/^experimental-/, '');
  return ROWS.get(current)?.name ?? SUCCESSORS.get(current) ?? nearestOption(current);
}

function matters({ option, value }: DroppedSetting, read: OptionReader, dataDir: string): boolean {
  if (option === undefined) return value !== '' && value !== 'false';
  if (MEMBER_SOURCES.includes(option)) {
    const hasOthers = option === 'initial-cluster' ? value.includes(',') : value !== '';
    const hasSource = [...MEMBER_SOURCES, 'join' as const].some((name) => read.isSet(name));
    return hasOthers && !hasSource && !isPresent(`${dataDir}/member`);
  }
  if (!GUARDED.has(option)) return false;
  // A trusted CA alone makes the peer port require certificates.
  if (option === 'peer-client-cert-auth' && read.isSet('peer-trusted-ca-file')) return false;
  const meant = read.with(option, value);
  if (!isValid(option, value)) return value !== '';
  if (!meant.isSet(option) && !meant.differsFromDefault(option)) return false;
  if (meant.meaning(option) === read.meaning(option)) return false;
  if (!PATHS.includes(option)) return true;
  // A path in the file overrides a unit's default, and a member that has data keeps opening it.
  return (
    !read.isSet(option) && resolve(value) !== resolve(dataDir) && !isPresent(`${dataDir}/member`)
  );
}

function isValid(option: OptionName, value: string): boolean {
  return valueComplaint(ROWS.get(option) ?? { type: 'string' }, value) === undefined;
}
