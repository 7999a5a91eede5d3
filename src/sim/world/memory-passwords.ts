// Password hashing without cryptography and without a thread, for members on virtual time: it takes
// as long as bcrypt does, and says the same about right and wrong.
//
// A hash looks like one of bcrypt: its salt, and a SHA-256 over salt and password.

import { encodeBase64 } from '../../base/base64.js';
import { utf8 } from '../../base/bytes.js';
import type { Crypto, Passwords, Timers } from '../../host/host.js';

const HASH_MS = 60;
const SALT_BYTES = 16;
const SALT_CHARS = 22;
const HASH_CHARS = 60;
const HEAD = /^\$2a\$\d\d\$/;

type Hashing = Pick<Crypto, 'sha256'>;

export function createMemoryPasswords(
  timers: Pick<Timers, 'after'>,
  crypto: Hashing & Pick<Crypto, 'secureRandom'>,
): Passwords {
  return {
    hash: (password, cost, done) => {
      const salt = new Uint8Array(SALT_BYTES);
      crypto.secureRandom(salt);
      const head = `$2a$${String(cost).padStart(2, '0')}$${encodeBase64(salt, 'url')}`;
      timers.after(HASH_MS, () => done(hashed(crypto, password, head)));
    },
    compare: (password, hash, done) => {
      timers.after(HASH_MS, () => done(isPasswordOf(crypto, password, hash)));
    },
  };
}

/** At once. */
export function isPasswordOf(crypto: Hashing, password: string, hash: string): boolean {
  const head = hash.slice(0, '$2a$10$'.length + SALT_CHARS);
  return HEAD.test(hash) && hashed(crypto, password, head) === hash;
}

function hashed(crypto: Hashing, password: string, head: string): string {
  const sum = crypto.sha256();
  sum.update(utf8(head + password));
  return (head + encodeBase64(sum.digest(), 'url')).slice(0, HASH_CHARS);
}
