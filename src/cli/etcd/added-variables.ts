// The variables that etcd-ts reads and Go etcd ignores. A site's scripts may export one of them for
// their own use, so a failed start says which variable set the flag, and how to remove it.

import { OPTIONS } from '../../config/options.js';
import { type Variables, variableOf } from './environment.js';

const ADDED = OPTIONS.filter((row) => row.isExtension).map((row) => row.name);

/** The added options that have their value from the environment. */
export function optionsFromVariables(
  flags: ReadonlyMap<string, string>,
  variables: Variables,
): string[] {
  return ADDED.filter((name) => variables[variableOf(name)] && !flags.has(name));
}

/** Appends the advice for those of `options` that `error` names. Go etcd's errors name none. */
export function withVariableAdvice(error: string, options: readonly string[]): string {
  const named = new Set(error.match(/--[\w-]+|ETCD_\w+/g));
  // Some errors have the name in prose, as in "invalid backup URL".
  const isInProse = (name: string): boolean =>
    name.includes('-') && error.toLowerCase().includes(name.replaceAll('-', ' '));
  const causes = options.filter(
    (name) => named.has(`--${name}`) || named.has(variableOf(name)) || isInProse(name),
  );
  return causes.length === 0 ? error : `${error}; ${variableAdvice(causes)}`;
}

export function variableAdvice(options: readonly string[]): string {
  const variables = options.map(variableOf);
  const settings = options.map((name) => `${variableOf(name)} as --${name}`).join(' and ');
  const command = `env ${variables.map((name) => `-u ${name}`).join(' ')} etcd`;
  return `unlike Go etcd 3.7, etcd-ts reads ${settings}; if a variable is meant for another program, rename it, or start with "${command}" (systemd: UnsetEnvironment=${variables.join(' ')})`;
}
