// Obtains the signing keys of an OIDC provider, from a file or through discovery.
// Sources: OpenID Connect Discovery 1.0; Kubernetes pkg/serviceaccount (key IDs, discovery).

import { createHash, createPublicKey } from 'node:crypto';
import type { IncomingMessage, OutgoingHttpHeaders } from 'node:http';
import type { JSONWebKeySet, JWK } from 'jose';
import { decodePem, encodePem, hasDamagedPemBlock } from '../../base/pem.js';
import type { IdTokenRules } from '../host.js';
import { get, type TrustCache } from './http/get-request.js';
import { readTextFile } from './text-file.js';

const FETCH_TIMEOUT_MS = 10_000;
const REDIRECTS_MAX = 10;
const REDIRECT_STATUSES = [301, 302, 303, 307, 308];
const DOCUMENT_BYTES_MAX = 1_048_576;
const PUBLIC_LABELS = ['PUBLIC KEY', 'RSA PUBLIC KEY', 'CERTIFICATE'];

/** The files are read at each call, because Kubernetes replaces them while a pod runs. */
export async function loadKeys(rules: IdTokenRules, trust: TrustCache): Promise<JSONWebKeySet> {
  const { issuer, keysFile, tokenFile } = rules;
  if (keysFile) return readKeysFile(keysFile);
  const headers = tokenFile ? { authorization: `Bearer ${readTokenFile(tokenFile)}` } : {};
  const url = `${issuer.replace(/\/$/, '')}/.well-known/openid-configuration`;
  const discovery = await fetchJson<{ issuer: string; jwks_uri: string }>(url, headers, trust);
  if (discovery.issuer !== issuer) throw new Error(`the provider's issuer is ${discovery.issuer}`);
  // Kubernetes publishes its keys at another address than the issuer's, and requires the token there.
  return fetchJson<JSONWebKeySet>(discovery.jwks_uri, headers, trust);
}

/** Accepts a JSON Web Key Set, or PEM as for kube-apiserver's --service-account-key-file. */
export function readKeysFile(path: string): JSONWebKeySet {
  const text = readTextFile(path).trim();
  const keys = text.startsWith('{') ? jsonKeys(text) : pemKeys(text);
  if (typeof keys !== 'string') return { keys };
  throw new Error(`${path} must contain a JSON Web Key Set or PEM public keys, but ${keys}`);
}

export function readTokenFile(path: string): string {
  const token = readTextFile(path).trim();
  if (/^[!-~]+$/.test(token)) return token;
  throw new Error(`${path} must contain one bearer token`);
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

/** Returns the keys or the cause. No cause quotes the file, which may hold a secret. */
function jsonKeys(text: string): JWK[] | string {
  let keys: unknown;
  try {
    ({ keys } = JSON.parse(text));
  } catch {
    return 'it is not valid JSON';
  }
  if (!Array.isArray(keys) || keys.length === 0) return 'it has no keys in an array named "keys"';
  if (!keys.every((key) => typeof key?.kty === 'string')) return 'one of its keys has no "kty"';
  if (keys.some((key: JWK) => key.d === undefined)) return keys;
  return 'it has a private key; use the set that the provider publishes at its jwks_uri';
}

function pemKeys(text: string): JWK[] | string {
  const keys: JWK[] = [];
  for (const [at, block] of decodePem(text).entries()) {
    try {
      if (PUBLIC_LABELS.includes(block.label)) keys.push(pemKey(encodePem(block)));
    } catch {
      return `block ${at + 1} is not a supported public key or certificate`;
    }
  }
  if (keys.length === 0 && text.includes('PRIVATE KEY-----'))
    return 'it has a private key; extract the public one with "openssl pkey -pubout"';
  if (hasDamagedPemBlock(text) && !text.includes('ENCRYPTED')) return 'it has a damaged PEM block';
  if (keys.length > 0) return keys;
  return text === '' ? 'it is empty' : 'it has neither a JSON object nor a PUBLIC KEY block';
}

/** PEM has no key ID, so the key gets the one that Kubernetes derives from it. */
function pemKey(pem: string): JWK {
  const key = createPublicKey(pem);
  const der = key.export({ type: 'spki', format: 'der' });
  const kid = createHash('sha256').update(der).digest('base64url');
  return { ...(key.export({ format: 'jwk' }) as JWK), kid };
}

/** A redirect cannot leave TLS, and does not take `headers` to another origin. */
async function follow(
  start: URL,
  headers: OutgoingHttpHeaders,
  trust: TrustCache,
): Promise<IncomingMessage> {
  const deadlineMs = performance.now() + FETCH_TIMEOUT_MS;
  let url = start;
  for (let count = 0; count <= REDIRECTS_MAX; count++) {
    const timeoutMs = Math.max(1, Math.ceil(deadlineMs - performance.now()));
    const response = await get(url, url.origin === start.origin ? headers : {}, timeoutMs, trust);
    const { location } = response.headers;
    const isRedirect = REDIRECT_STATUSES.includes(response.statusCode ?? 0);
    if (!isRedirect || !location || !URL.canParse(location, url.href)) return response;
    response.destroy();
    const next = new URL(location, url);
    if (!isTrustworthyUrl(next.href) || (url.protocol === 'https:' && next.protocol !== 'https:'))
      throw new Error(`${url} redirects to ${next}, which is not an https URL`);
    url = next;
  }
  throw new Error(`${start} redirects more than ${REDIRECTS_MAX} times`);
}

async function fetchJson<T>(
  url: string,
  headers: OutgoingHttpHeaders,
  trust: TrustCache,
): Promise<T> {
  if (!isTrustworthyUrl(url)) throw new Error(`${url} is not an https URL`);
  const response = await follow(new URL(url), headers, trust);
  const chunks: Uint8Array[] = [];
  let bytes = 0;
  for await (const chunk of response) {
    chunks.push(chunk);
    bytes += chunk.length;
    if (bytes > DOCUMENT_BYTES_MAX) throw new Error(`${url} is larger than 1 MiB`);
  }
  const { statusCode } = response;
  if (statusCode === 200) return JSON.parse(Buffer.concat(chunks).toString());
  const isDenied = statusCode === 401 || statusCode === 403;
  const advice = isDenied
    ? '; set --oidc-token-file to an accepted token, or --oidc-keys-file'
    : '';
  throw new Error(`${url} returned HTTP ${statusCode}${advice}`);
}
