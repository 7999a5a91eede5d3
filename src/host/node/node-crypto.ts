// Hashes and secrets of Node. The simulator uses the same hashes, but draws its "secrets" from a
// seeded stream, so where they come from is an argument.

import {
  createHash,
  createHmac,
  generateKeyPairSync,
  type Hash,
  pbkdf2,
  randomFillSync,
  timingSafeEqual,
} from 'node:crypto';
import type { Crypto, IncrementalHash, KeyPair, Logins } from '../host.js';
import { createSigner } from './node-signer.js';
import { trustsOthers } from './x509/ca-overlap.js';
import { effectiveChain } from './x509/effective-chain.js';

/** `secureRandom`: where secrets come from; the system's generator if not given. */
export function createNodeCrypto(
  secureRandom: (target: Uint8Array) => void = (target) => {
    randomFillSync(target);
  },
): Crypto {
  return {
    sha1: (bytes) => viewOf(createHash('sha1').update(bytes).digest()),
    sha256: () => new NodeHash(createHash('sha256')),
    hmacSha256: (key, bytes) => viewOf(createHmac('sha256', key).update(bytes).digest()),
    // The lengths of what is compared here are no secret.
    equalConstantTime: (a, b) => a.length === b.length && timingSafeEqual(a, b),
    secureRandom,
    signer: createSigner,
    newKeyPair,
    effectiveChain,
    trustsOthers,
  };
}

export const deriveKey: Logins['deriveKey'] = (password, { salt, iterations }, done) => {
  pbkdf2(password, salt, iterations, 32, 'sha256', (error, key) =>
    done(error ? undefined : viewOf(key)),
  );
};

function newKeyPair(): KeyPair {
  const pair = generateKeyPairSync('ec', {
    namedCurve: 'secp521r1',
    privateKeyEncoding: { type: 'sec1', format: 'pem' },
    publicKeyEncoding: { type: 'spki', format: 'der' },
  });
  return { privateKeyPem: pair.privateKey, publicKey: viewOf(pair.publicKey) };
}

class NodeHash implements IncrementalHash {
  private readonly hash: Hash;

  constructor(hash: Hash) {
    this.hash = hash;
  }

  update(bytes: Uint8Array): void {
    this.hash.update(bytes);
  }

  digest(): Uint8Array {
    return viewOf(this.hash.digest());
  }
}

/** A plain Uint8Array over the same bytes: a Buffer's `slice` would share, and surprise. */
export function viewOf(buffer: Buffer): Uint8Array {
  return new Uint8Array(buffer.buffer, buffer.byteOffset, buffer.length);
}
