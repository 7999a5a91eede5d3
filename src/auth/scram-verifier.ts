// SCRAM verifiers, stored after the bcrypt hash in the user's password field:
//
//   $2a$10$…(60 characters)$SCRAM-SHA-256$ITERATIONS:SALT$STORED_KEY:SERVER_KEY     (RFC 5803)
//
// Go's bcrypt compares only the first 60 bytes, and Go etcd stores the field as it is. No RPC but
// Snapshot returns it, and a password change through any member replaces it as a whole, so a
// verifier cannot outlive its password.

import { decodeBase64, encodeBase64 } from '../base/base64.js';
import { fromLatin1, utf8 } from '../base/bytes.js';
import type { Crypto, Host } from '../host/host.js';
import {
  preparePassword,
  SCRAM_ITERATIONS_MAX,
  type ScramKeys,
  type ScramParameters,
  scramKeys,
} from '../wire/sasl.js';

const VERIFIER = /^.{60}\$SCRAM-SHA-256\$(\d+):([^$]+)\$([^:]+):(.+)$/;
const SALT_BYTES = 16;
const ITERATIONS_AT_COST_10 = 600_000;

/** Follows --bcrypt-cost, because a stolen database is only as strong as its weaker hash. */
function iterationsFor(bcryptCost: number): number {
  return Math.min(ITERATIONS_AT_COST_10 * 2 ** (bcryptCost - 10), SCRAM_ITERATIONS_MAX);
}

/** Yields the text to append to the bcrypt hash, or undefined if the host cannot derive it. */
export function createVerifier(
  { crypto, logins }: Pick<Host, 'crypto' | 'logins'>,
  password: string,
  bcryptCost: number,
  done: (verifier: string | undefined) => void,
): void {
  const parameters = { salt: new Uint8Array(SALT_BYTES), iterations: iterationsFor(bcryptCost) };
  crypto.secureRandom(parameters.salt);
  const format = (saltedPassword: Uint8Array): string => {
    const { storedKey, serverKey } = scramKeys(crypto, saltedPassword);
    const [salt, stored, server] = [parameters.salt, storedKey, serverKey].map((bytes) =>
      encodeBase64(bytes, 'standard'),
    );
    return `$SCRAM-SHA-256$${parameters.iterations}:${salt}$${stored}:${server}`;
  };
  if (logins === undefined) done(undefined);
  else logins.deriveKey(preparePassword(password), parameters, (key) => done(key && format(key)));
}

export function verifierOf(passwordField = ''): (ScramParameters & ScramKeys) | undefined {
  const [, count, ...texts] = VERIFIER.exec(passwordField) ?? [];
  const [salt, storedKey, serverKey] = texts.map((text) => decodeBase64(text, 'standard'));
  return (
    salt && storedKey && serverKey && { iterations: Number(count), salt, storedKey, serverKey }
  );
}

/** Stable parameters for a name without a verifier, so that a challenge reveals no user names. */
export function decoyParameters(
  crypto: Crypto,
  secret: string,
  user: string,
  bcryptCost: number,
): ScramParameters {
  const salt = crypto.hmacSha256(fromLatin1(secret), utf8(user)).subarray(0, SALT_BYTES);
  return { salt, iterations: iterationsFor(bcryptCost) };
}
