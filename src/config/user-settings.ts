// `--auth-token`, `--auth-token-ttl`, `--bcrypt-cost`: how users are recognized.
//
//   simple                                               the standard
//   jwt,sign-method=RS256,pub-key=F,priv-key=F,ttl=5m    with one of the keys, or both
//   ''                                                   no tokens: certificates only
// Source: etcd server/auth/{store,options}.go.

import type { TokenOptions } from '../auth/token-options.js';
import type { Logger } from '../base/log.js';
import type { SignatureAlgorithm } from '../host/host.js';
import { MEMBER_DEFAULTS, type MemberOptions } from './member-options.js';
import { parseDurationMs } from './flag-values.js';
import type { OptionReader } from './option-reader.js';
import type { OidcOptions } from '../auth/id-tokens.js';
import { isTrustworthyUrl, readKeysFile, readTokenFile } from '../host/node/oidc-keys.js';

const ALGORITHMS: readonly SignatureAlgorithm[] = [
  ...(['RS256', 'RS384', 'RS512', 'PS256', 'PS384', 'PS512'] as const),
  ...(['ES256', 'ES384', 'ES512', 'HS256', 'HS384', 'HS512', 'EdDSA'] as const),
];
const TOKEN_TYPES = ['', 'simple', 'jwt'];
const INVALID = 'auth: invalid auth options';
/** Google issues tokens with and without the scheme in `iss`. */
const GOOGLE = 'accounts.google.com';
const BCRYPT_COST_MIN = 4;
const BCRYPT_COST_MAX = 31;

export function tokenComplaint(read: OptionReader, log: Logger): string | undefined {
  const cost = read.integerOr('bcrypt-cost');
  if (cost < BCRYPT_COST_MIN || cost > BCRYPT_COST_MAX)
    return `--bcrypt-cost ${read.text('bcrypt-cost')} cannot apply; give a cost from ${BCRYPT_COST_MIN} to ${BCRYPT_COST_MAX}`;
  const options = tokenOptions(read);
  if (typeof options !== 'string') return undefined;
  const type = read.text('auth-token').split(',')[0] ?? '';
  if (!TOKEN_TYPES.includes(type)) log.warn('unknown token type', { type });
  return options;
}

export function userOptions(
  read: OptionReader,
): Pick<MemberOptions, 'tokens' | 'bcryptCost' | 'hasScram' | 'oidc'> {
  const tokens = tokenOptions(read);
  return {
    tokens: typeof tokens === 'string' ? MEMBER_DEFAULTS.tokens : tokens,
    bcryptCost: read.integerOr('bcrypt-cost'),
    hasScram: read.boolean('auth-scram'),
    oidc: read.text('oidc-issuer') === '' ? undefined : oidcOptions(read),
  };
}

function oidcOptions(read: OptionReader): OidcOptions {
  const issuer = read.text('oidc-issuer');
  const isGoogle = issuer === GOOGLE || issuer === `https://${GOOGLE}`;
  return {
    issuer: isGoogle ? `https://${GOOGLE}` : issuer,
    issuerAlias: isGoogle ? GOOGLE : undefined,
    keysFile: read.text('oidc-keys-file'),
    tokenFile: read.text('oidc-token-file'),
    audience: read.text('oidc-audience'),
    algorithms: read.list('oidc-signing-algs').map((name) => name.trim()),
    usernameClaim: read.text('oidc-username-claim'),
    usernamePrefix: read.text('oidc-username-prefix'),
    allowsRoot: read.boolean('oidc-allow-root'),
  };
}

export function oidcError(read: OptionReader): string | undefined {
  const { issuer, audience, algorithms, usernameClaim, keysFile, tokenFile } = oidcOptions(read);
  if ((issuer === '') !== (audience === ''))
    return '--oidc-issuer and --oidc-audience must be set together';
  if (issuer === '') {
    if (!keysFile && !tokenFile) return undefined;
    return '--oidc-keys-file and --oidc-token-file require --oidc-issuer';
  }
  if (keysFile && tokenFile) return 'set only one of --oidc-keys-file and --oidc-token-file';
  try {
    if (keysFile) readKeysFile(keysFile);
    if (tokenFile) readTokenFile(tokenFile);
  } catch (error) {
    return `--oidc-${keysFile ? 'keys' : 'token'}-file: ${(error as Error).message}`;
  }
  if (!keysFile && !isTrustworthyUrl(issuer))
    return '--oidc-issuer must be an https URL, or an http URL on loopback';
  if (usernameClaim === '') return '--oidc-username-claim must not be empty';
  const asymmetric: string[] = ALGORITHMS.filter((name) => !name.startsWith('HS'));
  if (algorithms.every((name) => asymmetric.includes(name))) return undefined;
  return `--oidc-signing-algs accepts only ${asymmetric.join(', ')}`;
}

/** A text says what is wrong. */
function tokenOptions(read: OptionReader): TokenOptions | string {
  const [kind, ...pairs] = read.text('auth-token').split(',');
  const settings = new Map<string, string>();
  for (const pair of pairs) {
    const [name, value, ...more] = pair.split('=');
    if (value === undefined || more.length > 0 || settings.has(name)) return INVALID;
    settings.set(name, value);
  }
  if (kind === '') return { kind: 'none' };
  const ttlSeconds = read.integerOr('auth-token-ttl');
  if (kind === 'simple') return { kind: 'simple', ttlSeconds };
  const algorithm = ALGORITHMS.find((name) => name === settings.get('sign-method'));
  const ttl = settings.get('ttl');
  const ttlMs = ttl ? parseDurationMs(ttl) : 1000 * ttlSeconds;
  if (kind !== 'jwt' || algorithm === undefined || ttlMs === undefined) return INVALID;
  return {
    ...{ kind, algorithm, ttlMs },
    privateKeyPath: settings.get('priv-key') ?? '',
    publicKeyPath: settings.get('pub-key') ?? '',
  };
}
