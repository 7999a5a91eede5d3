// OpenID Connect ID tokens as credentials. The host verifies a token asynchronously before its call
// is admitted, and the result is cached here so that the request path can look it up synchronously.

import { decodeBase64 } from '../base/base64.js';
import { fromUtf8 } from '../base/bytes.js';
import { Code, Errors, type EtcdError, etcdError } from '../base/errors.js';
import { FairQueue } from '../base/queues/fair-queue.js';
import { REQUESTS_HELD_BYTES_MAX } from '../base/limits.js';
import type { Logger } from '../base/log.js';
import { RecentMap } from '../base/recent-map.js';
import type { Clock, IdTokenResult, IdTokenRules, VerifyIdToken } from '../host/host.js';
import { jsonTime } from '../wire/http-text.js';
import { CredentialBudget } from './credential-budget.js';
import { RejectionLog } from './rejection-log.js';

export interface OidcOptions extends IdTokenRules {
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

/** Further tokens wait for the host. A token of an unknown key can take it a second or more. */
const VERIFICATIONS_MAX = 4096;
/** The part of the budget for requests that one generation of the cache may take. */
const CACHE_PART = 1 / 4;
/** Without the token. */
const CACHE_ENTRY_BYTES = 400;
const TOKEN_CHARS_MAX = 16_384;
/** A cached token is verified again after this time, because its key may have been withdrawn. */
const RECHECK_US = 60_000_000;
const PROVIDER_DOWN = etcdError(
  Code.unavailable,
  'etcdserver: cannot fetch the signing keys of the OIDC provider',
);

export class IdTokens {
  readonly options: OidcOptions;
  readonly rejections: RejectionLog;
  /** Logins share it. */
  readonly budget: CredentialBudget;
  private readonly clock: Clock;
  private readonly verifyOnHost: VerifyIdToken;
  private readonly cache: RecentMap<Verified>;
  private readonly waiting = new Map<string, Done[]>();
  /** The waiting tokens that the host does not have yet, by client host. */
  private readonly queued = new FairQueue<string>();
  private verifications = 0;
  private sweepUs = 0;

  constructor(
    options: OidcOptions,
    clock: Clock,
    log: Logger,
    verify: VerifyIdToken,
    heldRequestsBytes = REQUESTS_HELD_BYTES_MAX,
  ) {
    const cacheBytes = heldRequestsBytes * CACHE_PART;
    this.cache = new RecentMap(cacheBytes, (token) => token.length + CACHE_ENTRY_BYTES);
    this.budget = new CredentialBudget(heldRequestsBytes);
    this.options = options;
    this.clock = clock;
    this.rejections = new RejectionLog(clock, log);
    this.verifyOnHost = verify;
  }

  /** The user name of a verified token that has not expired, and whose key is still published. */
  usernameOf(token: string): string | undefined {
    const verified = this.cache.get(token);
    if (verified === undefined || verified.isWithdrawn?.()) return undefined;
    return verified.expiresUs > this.clock.wallUs() ? verified.username : undefined;
  }

  isCached(token: string): boolean {
    return this.cache.get(token) !== undefined;
  }

  /** Whether this token claims the configured issuer and has no recent result. */
  needsVerification(token: string): boolean {
    const verified = this.cache.get(token);
    if (verified !== undefined) {
      return verified.recheckUs <= this.clock.monotonicUs() || verified.isWithdrawn?.() === true;
    }
    return token.length <= TOKEN_CHARS_MAX && this.isIssuer(issuerOf(token));
  }

  /**
   * Logs why a token that the caller has rejected is not valid, unless `verify` did. A token without
   * an issuer is usually an expired etcd token, and is logged only if the client sent it as OIDC.
   */
  logRejection(token: string, isSentAsOidc: boolean): void {
    const verified = this.cache.get(token);
    if (verified !== undefined) {
      const { username } = verified;
      if (verified.isWithdrawn?.()) this.rejections.add('its signing key was withdrawn', username);
      else if (this.usernameOf(token) === undefined) {
        const exp = jsonTime(verified.expiresUs);
        this.rejections.add(`the token has expired: the "exp" claim is ${exp}`, username, {
          isAboutTime: true,
        });
      }
      return;
    }
    if (token.length > TOKEN_CHARS_MAX) {
      this.rejections.add(`the token is longer than ${TOKEN_CHARS_MAX} bytes`);
      return;
    }
    const issuer = issuerOf(token);
    if (issuer === undefined) {
      if (isSentAsOidc) this.rejections.add('the token is not a JWT with an "iss" claim');
    } else if (!this.isIssuer(issuer)) {
      const expected = this.options.issuer;
      this.rejections.add(`--oidc-issuer is "${expected}", but the "iss" claim is "${issuer}"`);
    }
  }

  private isIssuer(claim: string | undefined): boolean {
    const { issuer, issuerAlias = issuer } = this.options;
    return claim === issuer || claim === issuerAlias;
  }

  /** Passes an error only if it could not be decided whether the token is valid. */
  verify(token: string, host: string, done: Done): void {
    const isKnown = this.isCached(token);
    // A flood of unknown tokens must neither lock out the verified ones, nor delay them.
    const passes = isKnown && this.verifications === VERIFICATIONS_MAX;
    const release = passes ? undefined : this.budget.charge({ host, user: '' }, token.length);
    if (release === undefined) {
      if (!isKnown) this.rejections.add('too many tokens are waiting for verification');
      done(isKnown ? undefined : Errors.tooManyRequests);
      return;
    }
    const waiting = this.waiting.get(token) ?? [];
    waiting.push((error) => {
      release();
      done(error);
    });
    if (waiting.length > 1) return;
    this.waiting.set(token, waiting);
    if (this.verifications === VERIFICATIONS_MAX) this.queued.group(host).push(token);
    else this.startVerification(token);
  }

  private startVerification(token: string): void {
    this.verifications++;
    this.verifyOnHost(token, (result) => {
      const waiting = this.waiting.get(token) ?? [];
      this.waiting.delete(token);
      this.verifications--;
      const nextToken = this.queued.take();
      if (nextToken !== undefined) this.startVerification(nextToken);
      const error = this.store(token, result);
      const isAboutTime = result.kind === 'invalid' && result.isAboutTime;
      if (error !== undefined) this.rejections.add(error, undefined, { isAboutTime });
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
    this.sweep();
    this.cache.set(token, {
      username: usernamePrefix + name,
      expiresUs: Number(claims.exp) * 1_000_000,
      recheckUs: this.clock.monotonicUs() + RECHECK_US,
      isWithdrawn: result.isWithdrawn,
    });
    return undefined;
  }

  /** Tokens are replaced all the time. One that has just expired stays, so that the log can say so. */
  private sweep(): void {
    const nowUs = this.clock.monotonicUs();
    if (nowUs < this.sweepUs) return;
    this.sweepUs = nowUs + RECHECK_US;
    const expiredUs = this.clock.wallUs() - RECHECK_US;
    this.cache.deleteWhere(({ expiresUs }) => expiresUs < expiredUs);
  }
}

/** The `iss` claim, not verified. */
function issuerOf(token: string): string | undefined {
  const parts = token.split('.');
  const payload = parts.length === 3 ? decodeBase64(parts[1], 'url') : undefined;
  try {
    const issuer: unknown = payload && JSON.parse(fromUtf8(payload)).iss;
    return typeof issuer === 'string' ? issuer : undefined;
  } catch {
    return undefined;
  }
}
