// Keeps a member from starting empty beside its data after a change of image or systemd unit.
//
// Each package of etcd has its own default below /var/lib/etcd. The etcd-ts image and unit therefore set
// ETCDTS_DATA_ROOT instead of a data directory, and the server opens the default that holds data.
// On a machine that had etcd before, the deb and the rpm also set ETCDTS_REQUIRE_DATA_DIR: there, the data
// may be anywhere, and a default may hold an abandoned member.

import { existsSync, readdirSync, realpathSync, statSync } from 'node:fs';
import { join, resolve } from 'node:path';
import type { OptionReader } from '../../config/option-reader.js';
import { quote } from '../command/go-text.js';
import { withoutStrayCharacters } from '../../base/stray-characters.js';
import { expansionsOf } from './shell-expansions.js';

const STANDARD_ROOT = '/var/lib/etcd';
/** The default of the image, unit and chart of etcd-ts 0.2.0. */
const OWN_DEFAULT = 'data';
const SEE_CHOICE = 'see "Data directory" in docs/deploying/SYSTEMD.md';
const COPY_SETTINGS = 'put the earlier settings, including ETCD_DATA_DIR, into /etc/default/etcd';

/** Undefined keeps the configured directory. */
export type DataDirectoryChoice =
  | { readonly path: string }
  | { readonly error: string }
  | undefined;

/** The file at `configPath` overrides the flag and the variable. */
export function chooseDataDirectory(
  read: OptionReader,
  environment: Readonly<Record<string, string | undefined>>,
  configPath: string | undefined,
): DataDirectoryChoice {
  const root = environment.ETCDTS_DATA_ROOT;
  const name = `${read.text('name')}.etcd`;
  const given = read.text('data-dir');
  const setting = configPath ? `data-dir in ${configPath}` : '--data-dir (ETCD_DATA_DIR)';
  const meant =
    withoutStrayCharacters(given) || `${withoutStrayCharacters(read.text('name'))}.etcd`;
  let step = `set ${setting} to this member's data directory`;
  let choice: DataDirectoryChoice;
  const candidates = mayHoldData(given || name) ? [] : [meant, ...expansionsOf(meant, environment)];
  const found = [...new Set(candidates)].filter((one) => memberState(one) === 'present');
  if (found.length > 0) {
    const source = given ? setting : "the member's name";
    step = found.includes(meant)
      ? `remove the comment or stray characters from ${source}`
      : `replace the shell syntax in ${source} with the literal value, because nothing expands it`;
    choice = emptyBeside(given || name, found);
  } else if (root && environment.ETCDTS_REQUIRE_DATA_DIR === 'true') {
    if (!given && !configPath) step = COPY_SETTINGS;
    choice = requireGiven(given, resolve(root));
  } else if (given) choice = checkGiven(resolve(given), resolve(root || STANDARD_ROOT), name);
  else if (root) choice = search(resolve(root), name);
  if (choice === undefined || 'path' in choice) return choice;
  return { error: `${choice.error}; ${step}; ${SEE_CHOICE}` };
}

function search(root: string, name: string): DataDirectoryChoice {
  // The defaults of Go etcd's images, etcd-ts 0.2.0, Debian's unit and etcd's own unit.
  const defaults = [name, `/${name}`, OWN_DEFAULT, 'default', '.'].map((one) => resolve(root, one));
  const paths = [resolve(name), ...defaults].filter(mayHoldData);
  // The working directory is a real path, and the root may be a symbolic link to it.
  const found = [...new Map(paths.map((path) => [realPathOf(path), path])).values()];
  if (found.length > 1) return { error: `found data in ${listOf(found)}` };
  if (found[0] !== undefined) return { path: found[0] };
  // systemd starts a service in /.
  const path = resolve('.') === '/' && !existsSync(name) ? resolve(root, name) : resolve(name);
  const others = subdirectories(root).filter((folder) => memberState(folder) === 'present');
  return others.length === 0 ? { path } : emptyBeside(path, others);
}

/** Checks a package's default against those that the etcd-ts image and unit may have used. */
function checkGiven(given: string, root: string, name: string): DataDirectoryChoice {
  const [own, debian] = [join(root, OWN_DEFAULT), join(root, 'default')];
  if (![root, own, debian, join(root, name)].includes(given) || mayHoldData(given))
    return undefined;
  // Members that share a directory have one NAME.etcd each.
  const named = given.endsWith('.etcd') ? [] : subdirectories(root).filter(isNamedDefault);
  const found = [...(given === own ? [root, debian] : [own]), ...named].filter(mayHoldData);
  return found.length === 0 ? undefined : emptyBeside(given, found);
}

function requireGiven(given: string, root: string): DataDirectoryChoice {
  const found = [root, ...subdirectories(root)].filter((one) => memberState(one) === 'present');
  if (given === '') {
    const problem =
      'etcd was installed on this machine before, and no data directory is configured';
    const data = found.length === 0 ? `no data in ${quote(root)}` : `data in ${listOf(found)}`;
    return { error: `${problem}; found ${data}` };
  }
  const path = resolve(given);
  if (mayHoldData(path)) return undefined;
  return found.length === 0 ? undefined : emptyBeside(path, found);
}

function realPathOf(path: string): string {
  try {
    return realpathSync(path);
  } catch {
    return path;
  }
}

function isNamedDefault(path: string): boolean {
  return path.endsWith('.etcd');
}

function emptyBeside(path: string, others: readonly string[]): DataDirectoryChoice {
  const error = `data directory ${quote(path)} has no data, but there is data in ${listOf(others)}`;
  return { error };
}

/** A directory that this user cannot read counts, so that opening it reports the permission error. */
function mayHoldData(folder: string): boolean {
  return memberState(folder) !== 'absent';
}

function memberState(folder: string): 'present' | 'absent' | 'unknown' {
  try {
    return statSync(join(folder, 'member')).isDirectory() ? 'present' : 'absent';
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException;
    return code === 'ENOENT' || code === 'ENOTDIR' ? 'absent' : 'unknown';
  }
}

function subdirectories(root: string): string[] {
  try {
    return readdirSync(root).map((name) => join(root, name));
  } catch {
    return [];
  }
}

function listOf(paths: readonly string[]): string {
  return paths.map((path) => quote(path)).join(' and ');
}
