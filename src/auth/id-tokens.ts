// OpenID Connect ID tokens as credentials. The host verifies a token asynchronously before its call
// is admitted, and the result is cached here so that the request path can look it up synchronously.

import { decodeBase64 } from '../base/base64.js';
import { fromUtf8 } from '../base/bytes.js';
import { Code, Errors, type EtcdError, etcdError } from '../base/errors.js';
import type { Logger } from '../base/log.js';
import type { Clock, IdTokenResult, VerifyIdToken } from '../host/host.js';

export interface OidcOptions {
  readonly issuer: string;
  readonly audience: string;
  readonly algorithms: readonly string[];
  readonly usernameClaim: string;
  readonly usernamePrefix: string;
  readonly allowsRoot: boolean;
}

interface Verified {
  readonly username: string;
  /** On the wall clock. */
  readonly expiresUs: number;
  /** On the monotonic clock. */
  readonly recheckUs: number;
  readonly isWithdrawn: (() => boolean) | undefined;
}

type Done = (error: EtcdError | undefined) => void;

const CACHED_MAX = 10_000;
const WAITING_MAX = 4096;
const TOKEN_CHARS_MAX = 16_384;
/** A cached token is verified again after this time, because its key may have been withdrawn. */
const RECHECK_US = 60_000_000;
const PROVIDER_DOWN = etcdError(
  Code.unavailable,
  'etcdserver: cannot fetch the signing keys of the OIDC provider',
);

export class IdTokens {
  readonly options: OidcOptions;
  private readonly clock: Clock;
  private readonly log: Logger;
  private readonly verifyOnHost: VerifyIdToken;
  private readonly cache = new Map<string, Verified>();
  private readonly waiting = new Map<string, Done[]>();
  private waitingCount = 0;

  constructor(options: OidcOptions, clock: Clock, log: Logger, verify: VerifyIdToken) {
    this.options = options;
    this.clock = clock;
    this.log = log;
    this.verifyOnHost = verify;
  }

  /** The user name of a verified token that has not expired, and whose key is still published. */
  usernameOf(token: string): string | undefined {
    const verified = this.cache.get(token);
    if (verified === undefined || verified.isWithdrawn?.()) return undefined;
    return verified.expiresUs > this.clock.wallUs() ? verified.username : undefined;
  }

  isCached(token: string): boolean {
    return this.cache.has(token);
  }

  /** Whether this token claims the configured issuer and has no recent result. */
  needsVerification(token: string): boolean {
    const verified = this.cache.get(token);
    if (verified !== undefined) {
      return verified.recheckUs <= this.clock.monotonicUs() || verified.isWithdrawn?.() === true;
    }
    const parts = token.length > TOKEN_CHARS_MAX ? [] : token.split('.');
    const payload = parts.length === 3 ? decodeBase64(parts[1], 'url') : undefined;
    try {
      return payload !== undefined && JSON.parse(fromUtf8(payload)).iss === this.options.issuer;
    } catch {
      return false;
    }
  }

  /** Passes an error only if it could not be decided whether the token is valid. */
  verify(token: string, done: Done): void {
    if (this.waitingCount >= WAITING_MAX) {
      // A flood of unknown tokens must not lock out the verified ones.
      done(this.cache.has(token) ? undefined : Errors.tooManyRequests);
      return;
    }
    this.waitingCount++;
    const waiting = this.waiting.get(token) ?? [];
    if (waiting.push(done) > 1) return;
    this.waiting.set(token, waiting);
    this.verifyOnHost(token, (result) => {
      this.waiting.delete(token);
      this.waitingCount -= waiting.length;
      const error = this.store(token, result);
      if (error !== undefined) this.log.warn('rejected an OIDC token', { error });
      for (const next of waiting) next(result.kind === 'unavailable' ? PROVIDER_DOWN : undefined);
    });
  }

  /** Returns the reason if the token is not accepted. */
  private store(token: string, result: IdTokenResult): string | undefined {
    this.cache.delete(token);
    if (result.kind !== 'valid') return result.reason;
    const { claims } = result;
    const { usernameClaim, usernamePrefix } = this.options;
    const name = claims[usernameClaim];
    if (typeof name !== 'string' || name === '')
      return `the "${usernameClaim}" claim is missing or not a string`;
    if (usernameClaim === 'email' && String(claims.email_verified ?? true) !== 'true')
      return 'the email address is not verified';
    const [oldest] = this.cache.keys();
    if (this.cache.size >= CACHED_MAX) this.cache.delete(oldest);
    this.cache.set(token, {
      username: usernamePrefix + name,
      expiresUs: Number(claims.exp) * 1_000_000,
      recheckUs: this.clock.monotonicUs() + RECHECK_US,
      isWithdrawn: result.isWithdrawn,
    });
    return undefined;
  }
}
