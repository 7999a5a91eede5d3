// The host's part of SCRAM and OIDC logins. `jose` is loaded with the first ID token.

import type { createLocalJWKSet, JWK, JWTVerifyOptions, JWTVerifyResult } from 'jose';
import { isError } from '../../base/is-error.js';
import type { IdTokenResult, IdTokenRules, Logins } from '../host.js';
import { deriveKey } from './node-crypto.js';
import type { TrustCache } from './http/get-request.js';
import { loadKeys } from './oidc-keys.js';

/** Tokens with unknown keys cause at most one fetch in this time. */
const FETCH_PAUSE_MS = 1000;
const KEYS_FRESH_MS = 300_000;
/** For `nbf`. The caller enforces `exp` exactly. */
const CLOCK_SKEW_SECONDS = 30;

/** `enter` runs a callback inside the member's error boundary. */
export function createNodeLogins(enter: (run: () => void) => void): Logins {
  return {
    deriveKey: (password, parameters, done) =>
      deriveKey(password, parameters, (key) => enter(() => done(key))),
    idTokenVerifier: (rules) => {
      const provider = new Provider(rules);
      return (token, done) =>
        void provider.verify(token).then((result) => enter(() => done(result)));
    },
  };
}

function reasonOf(error: unknown): string {
  const { message, cause } = error as Error;
  return isError(cause) ? `${message}: ${cause.message}` : message;
}

/** Keeps the last keys while the provider is down, which jose's remote key set does not. */
class Provider {
  private readonly rules: IdTokenRules;
  private keys: ReturnType<typeof createLocalJWKSet> | undefined;
  /** The `kid` of each published key, by its fingerprint. */
  private published = new Map<string, string | undefined>();
  private fetchedMs = Number.NEGATIVE_INFINITY;
  private attemptedMs = Number.NEGATIVE_INFINITY;
  private readonly trust: TrustCache = {};
  private fetching: Promise<void> | undefined;

  constructor(rules: IdTokenRules) {
    this.rules = rules;
  }

  async verify(token: string): Promise<IdTokenResult> {
    try {
      const known = await this.check(token);
      if (known === undefined) await this.refresh();
      else if (performance.now() - this.fetchedMs > KEYS_FRESH_MS) {
        // A provider that is down must not delay tokens of known keys for long.
        await Promise.race([this.refresh().catch(() => undefined), pause(FETCH_PAUSE_MS)]);
      } else return known;
      return (await this.check(token)) ?? { kind: 'invalid', reason: await this.keyError(token) };
    } catch (error) {
      return { kind: 'unavailable', reason: `${this.rules.issuer}: ${reasonOf(error)}` };
    }
  }

  /** Returns undefined if newer keys might verify the token. */
  private async check(token: string): Promise<IdTokenResult | undefined> {
    const { errors } = await import('jose');
    if (this.keys === undefined) return undefined;
    const { issuer, issuerAlias = issuer, audience, algorithms } = this.rules;
    const { published } = this;
    try {
      const { payload, protectedHeader } = await verifyWithAny(token, this.keys, {
        issuer: [issuer, issuerAlias],
        audience,
        algorithms: [...algorithms],
        requiredClaims: ['exp'],
        clockTolerance: CLOCK_SKEW_SECONDS,
      });
      const { kid } = protectedHeader;
      // Without a `kid`, any key may be the signer, and the removal of one forces a new verification.
      const signers = [...published.keys()].filter((key) => !kid || published.get(key) === kid);
      const isWithdrawn = (): boolean => signers.some((key) => !this.published.has(key));
      return { kind: 'valid', claims: payload, isWithdrawn };
    } catch (error) {
      if (
        error instanceof errors.JWKSNoMatchingKey ||
        error instanceof errors.JWSSignatureVerificationFailed
      )
        return undefined;
      return { kind: 'invalid', reason: reasonOf(error), ...(await this.ruleError(token, error)) };
    }
  }

  /** jose's messages name neither the token's value nor the expected one. */
  private async ruleError(
    token: string,
    error: unknown,
  ): Promise<{ reason: string; isAboutTime?: true } | undefined> {
    const { decodeProtectedHeader, errors } = await import('jose');
    const { audience, algorithms } = this.rules;
    if (error instanceof errors.JOSEAlgNotAllowed) {
      const { alg } = decodeProtectedHeader(token);
      return {
        reason: `--oidc-signing-algs is ${algorithms.join()}, but the "alg" header is "${alg}"`,
      };
    }
    if (error instanceof errors.JWTExpired) {
      return {
        reason: `the token has expired: the "exp" claim is ${timeText(error.payload.exp)}`,
        isAboutTime: true,
      };
    }
    if (!(error instanceof errors.JWTClaimValidationFailed)) return undefined;
    const { claim, reason, payload } = error;
    if (claim === 'aud') {
      const actual = JSON.stringify(payload.aud) ?? 'missing';
      return { reason: `--oidc-audience is "${audience}", but the "aud" claim is ${actual}` };
    }
    if (claim !== 'nbf' || reason !== 'check_failed') return undefined;
    return {
      reason: `the token is not valid yet: the "nbf" claim is ${timeText(payload.nbf)}, more than ${CLOCK_SKEW_SECONDS} s ahead of the server's clock`,
      isAboutTime: true,
    };
  }

  /** Like kube-apiserver, a token with a key ID is verified only with the key of that ID. */
  private async keyError(token: string): Promise<string> {
    const { kid } = (await import('jose')).decodeProtectedHeader(token);
    const source = this.rules.keysFile ? '--oidc-keys-file' : 'the provider';
    const ids = [...this.published.values()];
    if (kid === undefined || ids.includes(kid)) return `no key of ${source} verifies the signature`;
    return `${source} has no key with the ID ${JSON.stringify(kid)}; its key IDs are ${JSON.stringify(ids.filter(Boolean))}`;
  }

  private refresh(): Promise<void> {
    this.fetching ??= this.fetchKeys().finally(() => {
      this.fetching = undefined;
      this.attemptedMs = performance.now();
    });
    return this.fetching;
  }

  private async fetchKeys(): Promise<void> {
    await pause(this.attemptedMs + FETCH_PAUSE_MS - performance.now());
    const keySet = await loadKeys(this.rules, this.trust);
    this.keys = (await import('jose')).createLocalJWKSet(keySet);
    this.published = new Map(keySet.keys.map((key) => [fingerprintOf(key), key.kid]));
    this.fetchedMs = performance.now();
  }
}

/** If several keys match a token's header, jose leaves it to the caller to try them. */
async function verifyWithAny(
  token: string,
  keys: ReturnType<typeof createLocalJWKSet>,
  options: JWTVerifyOptions,
): Promise<JWTVerifyResult> {
  const { jwtVerify, errors } = await import('jose');
  try {
    return await jwtVerify(token, keys, options);
  } catch (matches) {
    if (!(matches instanceof errors.JWKSMultipleMatchingKeys)) throw matches;
    for await (const key of matches) {
      try {
        return await jwtVerify(token, key, options);
      } catch (error) {
        // A TypeError rejects the key, such as an RSA key that is too short.
        const isWrongKey =
          error instanceof errors.JWSSignatureVerificationFailed || error instanceof TypeError;
        if (!isWrongKey) throw error;
      }
    }
    throw new errors.JWSSignatureVerificationFailed();
  }
}

function timeText(seconds = 0): string {
  return new Date(seconds * 1000).toJSON()?.replace('.000Z', 'Z') ?? String(seconds);
}

function fingerprintOf({ kid, n, e, x, y }: JWK): string {
  return JSON.stringify([kid, n, e, x, y]);
}

function pause(durationMs: number): Promise<void> {
  return new Promise((resolve) => setTimeout(resolve, Math.max(0, durationMs)));
}
