// Passwords on their way to be hashed or compared: one at a time, since each takes a processor for
// 60 ms, and so many may wait at most.
//
// Each host has a line of its own, and the lines take turns: one that sends a thousand guesses
// delays the others by one password, not by a minute. When all places are taken, the end of the
// longest line has to go.
//
// Guessing is slowed down: after a few wrong passwords for a name the next one from that host
// waits, longer each time, whether the user exists or not. The same name logs in from elsewhere as
// ever: nobody can be locked out by guesses. A name that nobody has costs as much time as one that
// is there, so the answer's time tells nothing.
//
// Repeating the last wrong password is not a guess. Clients do that after a password change, and behind
// a proxy they share a host with those that have the new one. It needs no bcrypt, and adds no delay.

import { latin1, utf8 } from '../base/bytes.js';
import { bcryptUnits, type CostAccount, charge } from '../base/cost.js';
import { type EtcdError, Errors } from '../base/errors.js';
import {
  PASSWORDS_WAITING_MAX,
  WRONG_PASSWORD_NAME_BYTES,
  WRONG_PASSWORD_PAUSE_MS,
  WRONG_PASSWORD_PAUSE_MS_MAX,
  WRONG_PASSWORD_USERS_MAX,
  WRONG_PASSWORDS_FREE,
  WRONG_PASSWORDS_PAUSED_MAX,
} from '../base/limits.js';
import type { Host } from '../host/host.js';

export interface PasswordQueueOptions {
  readonly host: Pick<Host, 'clock' | 'crypto' | 'timers' | 'passwords'>;
  readonly bcryptCost: number;
  /** Derives text to store after a new hash. Yields undefined if it fails. */
  readonly suffixOf?:
    | ((password: string, done: (suffix: string | undefined) => void) => void)
    | undefined;
}

export interface PasswordLogin {
  readonly name: string;
  readonly password: string;
  /** undefined for a name that nobody has. */
  readonly hash: string | undefined;
  /** The result of a SASL proof, which replaces the password and is throttled like one. */
  readonly proof?: boolean | undefined;
  /** The host that asks. */
  readonly from: string;
  readonly account?: CostAccount | undefined;
}

export interface NewPassword extends Pick<PasswordLogin, 'password' | 'from' | 'account'> {
  /** The user's password field. Its bcrypt hash is kept if the password and the cost are the same. */
  readonly current?: string | undefined;
}

interface Work {
  readonly run: (over: () => void) => void;
  readonly refuse: () => void;
  isCancelled: boolean;
}

interface WrongPasswords {
  readonly count: number;
  /** Before that the next one is not looked at. */
  readonly untilUs: number;
  /** Of the last wrong password, with the hash that rejected it. A SASL proof has none. */
  readonly digest: string | undefined;
}

const HASH_CHARS = 60;

/** Whether two password fields have the same bcrypt hash, and so accept the same password. */
export function hasSameHash(one = '', other = ''): boolean {
  return one.length >= HASH_CHARS && other.startsWith(one.slice(0, HASH_CHARS));
}

export class PasswordQueue {
  private readonly options: PasswordQueueOptions;
  /** By host; none is empty. The one whose turn it is comes first. */
  private readonly lines = new Map<string, Work[]>();
  private waitingCount = 0;
  private isBusy = false;
  /** Those that are not in the queue yet, by host and name. */
  private readonly paused = new Map<string, number>();
  private readonly wrong = new Map<string, WrongPasswords>();

  constructor(options: PasswordQueueOptions) {
    this.options = options;
  }

  hash(request: NewPassword, done: (hash: string | EtcdError) => void): { cancel(): void } {
    const { password, from } = request;
    const { suffixOf } = this.options;
    return this.enqueue(from, done, (answer) => {
      this.keepOrHash(request, (hash) => {
        if (hash === undefined || suffixOf === undefined) answer(hash ?? Errors.tooManyRequests);
        else
          suffixOf(password, (suffix) => answer(suffix ? hash + suffix : Errors.tooManyRequests));
      });
    });
  }

  private keepOrHash(
    { password, current = '', account }: Omit<NewPassword, 'from'>,
    done: (hash: string | undefined) => void,
  ): void {
    const { host, bcryptCost } = this.options;
    charge(account, bcryptUnits(bcryptCost));
    if (costOf(current) !== bcryptCost) {
      host.passwords.hash(password, bcryptCost, done);
      return;
    }
    const stored = current.slice(0, HASH_CHARS);
    host.passwords.compare(password, stored, (isEqual) => {
      if (isEqual) done(stored);
      else this.keepOrHash({ password, account }, done);
    });
  }

  compare(
    { name, password, hash, proof, from, account }: PasswordLogin,
    done: (isRight: boolean | EtcdError) => void,
  ): { cancel(): void } {
    const { host } = this.options;
    // Like Go's bcrypt, ignore what follows the hash.
    const isHash = proof === undefined && hash !== undefined && hash.length >= HASH_CHARS;
    const check = (then: (isEqual: boolean | undefined) => void): void => {
      if (proof === true) host.timers.endOfTurn(() => then(true));
      else {
        const stored = isHash ? hash.slice(0, HASH_CHARS) : this.nobodysHash();
        const units = bcryptUnits(costOf(stored));
        // In advance, because the client may leave while bcrypt runs.
        charge(account, units);
        host.passwords.compare(password, stored, (isEqual, isCached) => {
          if (isCached) charge(account, -units);
          then(isEqual);
        });
      }
    };
    const guesser = guesserOf(from, name);
    const compare = (): { cancel(): void } =>
      this.enqueue(from, done, (answer) => {
        // Only after the pause, so that the last wrong password cannot be guessed faster than the right one.
        const digest = proof === undefined ? this.digestOf(password, hash) : undefined;
        if (digest !== undefined && digest === this.wrong.get(guesser)?.digest) {
          host.timers.endOfTurn(() => answer(false, WRONG_PASSWORD_PAUSE_MS));
          return;
        }
        check((isEqual) => {
          const isRight = proof ?? (isEqual === true && isHash);
          if (isEqual !== undefined) this.remember(guesser, isRight, digest);
          answer(isEqual === undefined ? Errors.tooManyRequests : isRight);
        });
      });
    const pauseUs = (this.wrong.get(guesser)?.untilUs ?? 0) - host.clock.monotonicUs();
    if (pauseUs <= 0) return compare();
    const pausedCount = this.paused.get(guesser) ?? 0;
    if (pausedCount >= WRONG_PASSWORDS_PAUSED_MAX) return this.refuse(done);
    this.paused.set(guesser, pausedCount + 1);
    const timer = host.timers.after(pauseUs / 1000, () => {
      this.leavePause(guesser);
      pending = compare();
    });
    let pending: { cancel(): void } = {
      cancel: () => {
        this.leavePause(guesser);
        timer.cancel();
      },
    };
    return { cancel: () => pending.cancel() };
  }

  private digestOf(password: string, hash = this.nobodysHash()): string {
    return latin1(this.options.host.crypto.hmacSha256(utf8(hash), utf8(password)));
  }

  private leavePause(guesser: string): void {
    const count = (this.paused.get(guesser) ?? 0) - 1;
    if (count > 0) this.paused.set(guesser, count);
    else this.paused.delete(guesser);
  }

  private refuse(done: (refusal: EtcdError) => void): { cancel(): void } {
    let isCancelled = false;
    this.options.host.timers.endOfTurn(() => {
      if (!isCancelled) done(Errors.tooManyRequests);
    });
    return {
      cancel: () => {
        isCancelled = true;
      },
    };
  }

  private enqueue<Answer>(
    from: string,
    done: (answer: Answer | EtcdError) => void,
    ask: (answer: (value: Answer | EtcdError, delayMs?: number) => void) => void,
  ): { cancel(): void } {
    const hasRoom = this.waitingCount < PASSWORDS_WAITING_MAX || this.makeRoom(from);
    if (!hasRoom) return this.refuse(done);
    const work: Work = {
      isCancelled: false,
      refuse: () => {
        refusal = this.refuse(done);
      },
      run: (over) =>
        ask((value, delayMs) => {
          over();
          if (work.isCancelled) return;
          if (delayMs === undefined) done(value);
          else refusal = this.options.host.timers.after(delayMs, () => done(value));
        }),
    };
    let refusal: { cancel(): void } | undefined;
    const line = this.lines.get(from) ?? [];
    line.push(work);
    this.lines.set(from, line);
    this.waitingCount++;
    this.next();
    return {
      cancel: () => {
        work.isCancelled = true;
        refusal?.cancel();
        this.leaveLine(from, work);
      },
    };
  }

  /** Only a line that stays longer than that of `from` gives a place away. */
  private makeRoom(from: string): boolean {
    let length = (this.lines.get(from)?.length ?? 0) + 1;
    let longest: string | undefined;
    for (const [host, line] of this.lines) {
      if (line.length <= length) continue;
      longest = host;
      length = line.length;
    }
    const last = longest === undefined ? undefined : this.lines.get(longest)?.at(-1);
    if (longest === undefined || last === undefined) return false;
    this.leaveLine(longest, last);
    last.refuse();
    return true;
  }

  private leaveLine(from: string, work: Work): void {
    const line = this.lines.get(from) ?? [];
    const at = line.lastIndexOf(work);
    if (at < 0) return;
    line.splice(at, 1);
    this.waitingCount--;
    if (line.length === 0) this.lines.delete(from);
  }

  private next(): void {
    const first = this.lines.entries().next();
    if (this.isBusy || first.done) return;
    const [from, line] = first.value;
    const [work] = line;
    // The next turn is another host's.
    if (this.lines.size > 1) {
      this.lines.delete(from);
      this.lines.set(from, line);
    }
    this.leaveLine(from, work);
    this.isBusy = true;
    work.run(() => {
      this.isBusy = false;
      this.next();
    });
  }

  private remember(guesser: string, isRight: boolean, digest: string | undefined): void {
    const count = (this.wrong.get(guesser)?.count ?? 0) + 1;
    this.wrong.delete(guesser);
    if (isRight) return;
    const doublings = count - WRONG_PASSWORDS_FREE;
    const pauseMs =
      doublings < 0
        ? 0
        : Math.min(WRONG_PASSWORD_PAUSE_MS * 2 ** doublings, WRONG_PASSWORD_PAUSE_MS_MAX);
    const untilUs = this.options.host.clock.monotonicUs() + pauseMs * 1000;
    const oldest = this.wrong.keys().next();
    if (this.wrong.size >= WRONG_PASSWORD_USERS_MAX && !oldest.done)
      this.wrong.delete(oldest.value);
    this.wrong.set(guesser, { count, untilUs, digest });
  }

  /** It takes the same time, and no password fits. */
  private nobodysHash(): string {
    const cost = String(this.options.bcryptCost).padStart(2, '0');
    return `$2a$${cost}$`.padEnd(HASH_CHARS, '.');
  }
}

/** A client may supply a hash, and bcrypt rejects an invalid cost at once. */
function costOf(hash: string): number {
  return Number(/^\$2\w?\$([0-2]\d|3[01])\$/.exec(hash)?.[1] ?? 0);
}

/** What is kept of a name is a copy of its beginning: a stranger chooses how long it is. */
function guesserOf(from: string, name: string): string {
  return `${from} ${latin1(utf8(name).slice(0, WRONG_PASSWORD_NAME_BYTES))}`;
}
