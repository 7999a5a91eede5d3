// Passwords that were right a moment ago: bcrypt costs 60 ms of a processor each time, and programs
// without a token log in again and again, each etcdctl call once, a thousand clients at once when a
// member comes back.
//
// What is kept of a password lives in the memory of this process alone, for minutes: a digest
// with a key that is drawn anew at each start. Whoever reads that memory finds the tokens, too.
// Only what is right is quick, so a guess takes as long as ever; and a changed password has
// another hash.

import { createHmac, randomBytes, timingSafeEqual } from 'node:crypto';
import { KNOWN_PASSWORD_MS, KNOWN_PASSWORDS_MAX } from '../../base/limits.js';

interface KnownPassword {
  readonly digest: Buffer;
  readonly untilMs: number;
}

export class KnownPasswords {
  private readonly nowMs: () => number;
  private readonly key = randomBytes(32);
  /** By the hash that is stored for them, the oldest first. */
  private readonly known = new Map<string, KnownPassword>();

  constructor(nowMs: () => number) {
    this.nowMs = nowMs;
  }

  /** `password` was seen to belong to `hash`. */
  add(password: string, hash: string): void {
    this.known.delete(hash);
    const [oldest] = this.known.keys();
    if (this.known.size >= KNOWN_PASSWORDS_MAX && oldest !== undefined) this.known.delete(oldest);
    const untilMs = this.nowMs() + KNOWN_PASSWORD_MS;
    this.known.set(hash, { digest: this.digestOf(password), untilMs });
  }

  /** false says nothing: ask bcrypt. */
  has(password: string, hash: string): boolean {
    const found = this.known.get(hash);
    if (found === undefined) return false;
    if (found.untilMs > this.nowMs()) return timingSafeEqual(found.digest, this.digestOf(password));
    this.known.delete(hash);
    return false;
  }

  private digestOf(password: string): Buffer {
    return createHmac('sha256', this.key).update(password).digest();
  }
}
