// The results of recent bcrypt comparisons, so that a repeated password needs no bcrypt.
//
// A fleet logs in with one password thousands of times, and after a password change it retries the
// outdated ones. Only digests are kept, under a key that this process draws. A lookup tests a guess
// at no cost, so password-queue.ts decides when one is allowed.

import { latin1, utf8 } from '../base/bytes.js';
import { RecentMap } from '../base/recent-map.js';
import type { Host } from '../host/host.js';

/** How long a right password is accepted without bcrypt. */
export const RIGHT_PASSWORD_MS = 300_000;
/** An entry takes about 200 bytes. At the default cost, bcrypt adds 5,000 in five minutes. */
const RIGHT_PASSWORDS_KEPT = 50_000;
const WRONG_PASSWORDS_KEPT = 10_000;
const KEY_BYTES = 32;

export interface Comparison {
  readonly name: string;
  readonly password: string;
  /** The bcrypt hash, without a suffix. */
  readonly hash: string;
}

/** 'wrong-before': it was wrong for an earlier hash of the user, and may be right now. */
export type KnownResult = 'right' | 'wrong' | 'wrong-before' | 'unknown';

interface RightPassword {
  readonly digest: string;
  readonly untilUs: number;
}

export class PasswordResults {
  private readonly host: Pick<Host, 'clock' | 'crypto'>;
  private key: Uint8Array | undefined = undefined;
  /** By hash. */
  private readonly right = new RecentMap<RightPassword>(RIGHT_PASSWORDS_KEPT);
  /** By the digest of name and password: the hash that rejected the password. */
  private readonly wrong = new RecentMap<string>(WRONG_PASSWORDS_KEPT);

  constructor(host: Pick<Host, 'clock' | 'crypto'>) {
    this.host = host;
  }

  knowsPasswordOf(hash: string): boolean {
    return this.rightDigestOf(hash) !== undefined;
  }

  lookUp({ name, password, hash }: Comparison): KnownResult {
    if (this.rightDigestOf(hash) === this.digestOf(hash, password)) return 'right';
    const rejectedBy = this.wrong.get(this.digestOf(name, password));
    if (rejectedBy === undefined) return 'unknown';
    return rejectedBy === hash ? 'wrong' : 'wrong-before';
  }

  add({ name, password, hash }: Comparison, isRight: boolean): void {
    if (isRight) {
      const untilUs = this.host.clock.monotonicUs() + RIGHT_PASSWORD_MS * 1000;
      this.right.set(hash, { digest: this.digestOf(hash, password), untilUs });
      this.wrong.delete(this.digestOf(name, password));
    } else this.wrong.set(this.digestOf(name, password), hash);
  }

  private rightDigestOf(hash: string): string | undefined {
    const right = this.right.get(hash);
    if (right !== undefined && right.untilUs > this.host.clock.monotonicUs()) return right.digest;
    this.right.delete(hash);
    return undefined;
  }

  private digestOf(salt: string, password: string): string {
    const { crypto } = this.host;
    if (this.key === undefined) {
      this.key = new Uint8Array(KEY_BYTES);
      crypto.secureRandom(this.key);
    }
    return latin1(crypto.hmacSha256(this.key, utf8(`${salt.length} ${salt}${password}`)));
  }
}
