// The host's part of SCRAM and OIDC logins. `jose` is loaded with the first ID token.

import type { createLocalJWKSet, JSONWebKeySet, JWK } from 'jose';
import type { IdTokenResult, IdTokenRules, Logins } from '../host.js';
import { deriveKey } from './node-crypto.js';
import { lookupHost } from './host-lookup.js';

const FETCH_TIMEOUT_MS = 10_000;
const DOCUMENT_BYTES_MAX = 1_048_576;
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

/** Signing keys must not cross a network in clear text. */
export function isTrustworthyUrl(text: string): boolean {
  if (!URL.canParse(text)) return false;
  const { protocol, hostname } = new URL(text);
  return (
    protocol === 'https:' ||
    (protocol === 'http:' && /^(localhost|127(\.\d+){3}|\[::1\])$/.test(hostname))
  );
}

function reasonOf(error: unknown): string {
  const { message, cause } = error as Error;
  return cause instanceof Error ? `${message}: ${cause.message}` : message;
}

/** `fetch` uses getaddrinfo, which cannot be abandoned, so it is not called while DNS is silent. */
function awaitDns(name: string): Promise<void> {
  return new Promise((resolve, reject) => {
    lookupHost(name.replace(/^\[|\]$/g, ''), (error) =>
      error?.code === 'EAI_AGAIN' ? reject(error) : resolve(),
    );
  });
}

async function fetchJson<T>(url: string): Promise<T> {
  if (!isTrustworthyUrl(url)) throw new Error(`${url} is not an https URL`);
  await awaitDns(new URL(url).hostname);
  const response = await fetch(url, {
    redirect: 'error',
    signal: AbortSignal.timeout(FETCH_TIMEOUT_MS),
  });
  const chunks: Uint8Array[] = [];
  let bytes = 0;
  for await (const chunk of response.body ?? []) {
    chunks.push(chunk);
    bytes += chunk.length;
    if (bytes > DOCUMENT_BYTES_MAX) throw new Error(`${url} is larger than 1 MiB`);
  }
  if (!response.ok) throw new Error(`${url} returned HTTP ${response.status}`);
  return JSON.parse(Buffer.concat(chunks).toString());
}

/** Keeps the last keys while the provider is down, which jose's remote key set does not. */
class Provider {
  private readonly rules: IdTokenRules;
  private keys: ReturnType<typeof createLocalJWKSet> | undefined;
  /** The `kid` of each published key, by its fingerprint. */
  private published = new Map<string, string | undefined>();
  private fetchedMs = Number.NEGATIVE_INFINITY;
  private attemptedMs = Number.NEGATIVE_INFINITY;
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
      return (
        (await this.check(token)) ?? {
          kind: 'invalid',
          reason: 'no key of the provider verifies the signature',
        }
      );
    } catch (error) {
      return { kind: 'unavailable', reason: `${this.rules.issuer}: ${reasonOf(error)}` };
    }
  }

  /** Returns undefined if newer keys might verify the token. */
  private async check(token: string): Promise<IdTokenResult | undefined> {
    const { jwtVerify, errors } = await import('jose');
    if (this.keys === undefined) return undefined;
    const { issuer, audience, algorithms } = this.rules;
    const { published } = this;
    try {
      const { payload, protectedHeader } = await jwtVerify(token, this.keys, {
        issuer,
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
      return { kind: 'invalid', reason: reasonOf(error) };
    }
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
    const { issuer } = this.rules;
    const url = `${issuer.replace(/\/$/, '')}/.well-known/openid-configuration`;
    const discovery = await fetchJson<{ issuer: string; jwks_uri: string }>(url);
    if (discovery.issuer !== issuer)
      throw new Error(`the provider's issuer is ${discovery.issuer}`);
    const keySet = await fetchJson<JSONWebKeySet>(discovery.jwks_uri);
    this.keys = (await import('jose')).createLocalJWKSet(keySet);
    this.published = new Map(keySet.keys.map((key) => [fingerprintOf(key), key.kid]));
    this.fetchedMs = performance.now();
  }
}

function fingerprintOf({ kid, n, e, x, y }: JWK): string {
  return JSON.stringify([kid, n, e, x, y]);
}

function pause(durationMs: number): Promise<void> {
  return new Promise((resolve) => setTimeout(resolve, Math.max(0, durationMs)));
}
