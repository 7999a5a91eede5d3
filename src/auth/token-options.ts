// The kinds of tokens: simple ones, which all members remember; signed ones (JWT), which they can
// verify; and none, so that only certificates tell who somebody is.
// Source: etcd server/auth/store.go (NewTokenProvider), nop.go.

import { Errors } from '../base/errors.js';
import type { Logger } from '../base/log.js';
import type { Host } from '../host/host.js';
import { createJwtTokens, type JwtOptions } from './jwt-tokens.js';
import { SimpleTokens } from './simple-tokens.js';
import type { Tokens } from './tokens.js';
import { IdTokens, type OidcOptions } from './id-tokens.js';

/** `--auth-token`, read. */
export type TokenOptions =
  | { readonly kind: 'simple'; readonly ttlSeconds: number }
  | { readonly kind: 'none' }
  | JwtOptions;

const NO_TOKENS: Tokens = {
  newPrefix: () => '',
  issue: () => Errors.authFailed,
  identify: () => undefined,
  indexOf: () => 0,
  forgetUser: () => undefined,
  clear: () => undefined,
  stop: () => undefined,
};

/** A text says why there can be none of this kind. */
export function createTokens(
  host: Pick<Host, 'clock' | 'timers' | 'crypto' | 'disk' | 'logins'>,
  log: Logger,
  options: TokenOptions,
  oidc?: OidcOptions,
  heldRequestsBytes?: number,
): Tokens | string {
  const tokens = ownTokens(host, log, options);
  if (typeof tokens === 'string' || oidc === undefined) return tokens;
  if (host.logins === undefined) return 'this host cannot verify OIDC tokens';
  const verify = host.logins.idTokenVerifier(oidc);
  tokens.idTokens = new IdTokens(oidc, host.clock, log, verify, heldRequestsBytes);
  return tokens;
}

function ownTokens(
  host: Pick<Host, 'clock' | 'timers' | 'crypto' | 'disk'>,
  log: Logger,
  options: TokenOptions,
): Tokens | string {
  if (options.kind === 'none') return { ...NO_TOKENS };
  if (options.kind === 'jwt') return createJwtTokens(host, log, options);
  log.warn('simple token is not cryptographically signed');
  return new SimpleTokens(host, options.ttlSeconds);
}
