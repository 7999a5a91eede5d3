// bcrypt. WebAssembly takes about 60 % of the time of JavaScript. JavaScript handles what hash-wasm
// rejects or might treat differently, and runs where WebAssembly cannot: with --jitless, or under a
// limit on address space.

import { randomBytes } from 'node:crypto';
import { compareSync, encodeBase64, hashSync } from 'bcryptjs';
import { bcrypt, bcryptVerify } from 'hash-wasm';

const SALT_BYTES = 16;
/** hash-wasm ends a password at a zero byte, and replaces an unpaired surrogate. */
const UNUSUAL_PASSWORD = /[\0\p{Surrogate}]/u;

/** Go etcd accepts `$2a$`, `$2b$` and `$2y$`, and writes the first. */
export async function hashPassword(password: string, cost: number): Promise<string> {
  const salt = randomBytes(SALT_BYTES);
  const prefix = `$2a$${String(cost).padStart(2, '0')}$${encodeBase64(Array.from(salt), SALT_BYTES)}`;
  const inJavaScript = (): string => hashSync(password, prefix);
  if (UNUSUAL_PASSWORD.test(password)) return inJavaScript();
  return bcrypt({ password, salt, costFactor: cost }).catch(inJavaScript);
}

/** A client may have stored any text as a hash. */
export async function matchesHash(password: string, hash: string): Promise<boolean> {
  const inJavaScript = (): boolean => {
    try {
      return compareSync(password, hash);
    } catch {
      return false;
    }
  };
  if (UNUSUAL_PASSWORD.test(password)) return inJavaScript();
  return bcryptVerify({ password, hash }).catch(inJavaScript);
}
