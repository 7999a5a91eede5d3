// Signatures of tokens by Node: all algorithms that etcd signs and verifies JSON Web Tokens with.
//
// Keys are judged when they are read, not at the first login: whether they are of the algorithm's
// kind, and belong together. A certificate serves as a public key.
// Source: RFC 7518 §3, RFC 8037; etcd server/auth/options.go.

import {
  constants,
  createHmac,
  createPrivateKey,
  createPublicKey,
  type KeyObject,
  type SigningOptions,
  sign,
  timingSafeEqual,
  verify,
} from 'node:crypto';
import type { SignatureAlgorithm, SignatureKeys, Signer } from '../host.js';
import { normalizePem } from '../../base/pem.js';

const CURVES: Readonly<Record<string, string>> = {
  ES256: 'prime256v1',
  ES384: 'secp384r1',
  ES512: 'secp521r1',
};

export function createSigner(algorithm: SignatureAlgorithm, keys: SignatureKeys): Signer | string {
  if (algorithm.startsWith('HS')) return secretSigner(digestOf(algorithm), keys.privateKey);
  try {
    const privateKey = isGiven(keys.privateKey)
      ? createPrivateKey(pem(keys.privateKey))
      : undefined;
    const publicKey = isGiven(keys.publicKey) ? createPublicKey(pem(keys.publicKey)) : undefined;
    const derived = privateKey === undefined ? publicKey : createPublicKey(privateKey);
    if (derived === undefined) return 'auth: missing key data';
    if (!fits(algorithm, derived) || (publicKey !== undefined && !fits(algorithm, publicKey))) {
      return `the key type does not match ${algorithm}`;
    }
    if (publicKey?.equals(derived) === false) return "auth: public and private keys don't match";
    const signer = keySigner(algorithm, privateKey, derived);
    return canSign(signer) ? signer : `the key is too short for ${algorithm}`;
  } catch {
    // What OpenSSL says of a file that holds no key could quote it.
    return 'failed to parse the key: expected PEM';
  }
}

function isGiven(bytes: Uint8Array | undefined): bytes is Uint8Array {
  return bytes !== undefined && bytes.length > 0;
}

function pem(bytes: Uint8Array): string {
  return normalizePem(Buffer.from(bytes).toString('latin1'));
}

/** An RSA key of 1024 bits has no room for a signature of PS512. */
function canSign({ sign }: Signer): boolean {
  try {
    sign?.(new Uint8Array(0));
    return true;
  } catch {
    return false;
  }
}

/** undefined: the algorithm has its own. */
function digestOf(algorithm: SignatureAlgorithm): string | undefined {
  return algorithm === 'EdDSA' ? undefined : `sha${algorithm.slice(2)}`;
}

function fits(algorithm: SignatureAlgorithm, key: KeyObject): boolean {
  const { asymmetricKeyType: type, asymmetricKeyDetails: details } = key;
  if (algorithm === 'EdDSA') return type === 'ed25519';
  if (algorithm.startsWith('ES')) return details?.namedCurve === CURVES[algorithm];
  return type === 'rsa';
}

function keySigner(
  algorithm: SignatureAlgorithm,
  privateKey: KeyObject | undefined,
  publicKey: KeyObject,
): Signer {
  const digest = digestOf(algorithm);
  const isPss = algorithm.startsWith('PS');
  const options = (saltLength: number): SigningOptions => ({
    // Two numbers of fixed length one after the other, not DER.
    ...(algorithm.startsWith('ES') && { dsaEncoding: 'ieee-p1363' }),
    ...(isPss && { padding: constants.RSA_PKCS1_PSS_PADDING, saltLength }),
  });
  const signing = { key: privateKey, ...options(constants.RSA_PSS_SALTLEN_DIGEST) };
  const verifying = { key: publicKey, ...options(constants.RSA_PSS_SALTLEN_AUTO) };
  const { key } = signing;
  return {
    sign: key && ((bytes) => new Uint8Array(sign(digest, bytes, { ...signing, key }))),
    verify: (bytes, signature) => verify(digest, bytes, verifying, signature),
  };
}

function secretSigner(digest: string | undefined, secret: Uint8Array | undefined): Signer | string {
  if (digest === undefined || !isGiven(secret)) return 'auth: missing key data';
  const sign = (bytes: Uint8Array): Uint8Array =>
    new Uint8Array(createHmac(digest, secret).update(bytes).digest());
  return {
    sign,
    verify: (bytes, signature) => {
      const expected = sign(bytes);
      return expected.length === signature.length && timingSafeEqual(expected, signature);
    },
  };
}
