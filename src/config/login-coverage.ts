// Refuses the settings for tokens, single sign-on, the audit log and outgoing connections that would have
// no effect. tls-coverage.ts does the same for the member's own ports.

import { quote } from '../base/quote.js';
import { parseDurationMs } from './flag-values.js';
import type { OptionReader } from './option-reader.js';
import { type OptionName, OPTIONS } from './options.js';

const JWT_OPTIONS = ['sign-method', 'priv-key', 'pub-key', 'ttl'];

/** A setting whose name starts with the prefix needs the flag. */
const FEATURES: readonly (readonly [prefix: string, flag: OptionName])[] = [
  ['oidc-', 'oidc-issuer'],
  ['audit-log-', 'audit-log'],
];

/** The flag with the endpoints, and the prefix of their TLS files. */
const CONNECTIONS = [
  ['join', 'join'],
  ['discovery-endpoints', 'discovery'],
  ['discovery', 'discovery'],
] as const;

/** The validation error for the first such setting. */
export function ignoredLoginError(read: OptionReader): string | undefined {
  return tokenError(read) ?? featureError(read) ?? connectionError(read);
}

function tokenError(read: OptionReader): string | undefined {
  const [kind, ...pairs] = read.text('auth-token').split(',');
  const options = new Map(pairs.map((pair) => pair.split('=') as [string, string]));
  const unknown = [...options.keys()].find((name) => kind !== 'jwt' || !JWT_OPTIONS.includes(name));
  if (unknown !== undefined) {
    const advice =
      kind === 'jwt'
        ? `the options of jwt are ${JWT_OPTIONS.join(', ')}`
        : 'only jwt takes options, and --auth-token-ttl sets the lifetime of simple tokens';
    return `the option ${quote(unknown)} in --auth-token cannot apply; ${advice}`;
  }
  const ttl = options.get('ttl');
  if (!ttl || !read.differsFromDefault('auth-token-ttl')) return undefined;
  const ttlSeconds = read.integer('auth-token-ttl');
  if (ttlSeconds === 0 || parseDurationMs(ttl) === 1000 * ttlSeconds) return undefined;
  return `--auth-token-ttl cannot apply, because --auth-token has ttl=${ttl}; remove one of them`;
}

function featureError(read: OptionReader): string | undefined {
  for (const [prefix, flag] of FEATURES) {
    if (read.isSet(flag)) continue;
    const row = OPTIONS.find(
      ({ name }) => name.startsWith(prefix) && read.differsFromDefault(name),
    );
    if (row !== undefined) return `--${row.name} requires --${flag}; set that too, or remove it`;
  }
  return undefined;
}

function connectionError(read: OptionReader): string | undefined {
  for (const [flag, prefix] of CONNECTIONS) {
    if (!read.isSet(flag) || !read.list(flag).every((url) => /^\s*http:/i.test(url))) continue;
    const settings: OptionName[] = [`${prefix}-cacert`, `${prefix}-cert`, `${prefix}-key`];
    if (prefix === 'discovery') settings.push('discovery-insecure-transport');
    const ignored = settings.find((name) => read.differsFromDefault(name));
    if (ignored !== undefined)
      return `--${ignored} cannot apply, because --${flag} has only http URLs; use https there, or remove --${ignored}`;
  }
  return undefined;
}
