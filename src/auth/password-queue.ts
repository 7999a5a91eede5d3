// Passwords that wait to be hashed or compared. bcrypt runs for one at a time, in the order of
// password-order.ts. A request waits until it is canceled, and is refused only for lack of memory.
//
// Every guess costs one run of bcrypt, so guesses are never faster than that. An unknown user takes
// as long as a known one. A repeated password needs no bcrypt (password-results.ts), and a repeated
// wrong one is not a guess: clients retry outdated passwords, and behind a proxy they share a host
// with those that have the new one.
//
// While bcrypt is busy, a known right password passes the queue. That lookup would also test guesses
// for free, because a guesser need not wait for a rejection. So after one miss, no request passes
// until the missed one has had its bcrypt. A rejection never passes: it would reveal that the user exists.

import { latin1, utf8 } from '../base/bytes.js';
import { bcryptUnits, type CostAccount, charge } from '../base/cost.js';
import { type EtcdError, Errors } from '../base/errors.js';
import type { Host } from '../host/host.js';
import type { CredentialBudget } from './credential-budget.js';
import { PasswordOrder, type Waiting } from './password-order.js';
import {
  type Comparison,
  type KnownResult,
  PasswordResults,
  RIGHT_PASSWORD_MS,
} from './password-results.js';

export interface PasswordQueueOptions {
  readonly host: Pick<Host, 'clock' | 'crypto' | 'timers' | 'passwords'>;
  readonly bcryptCost: number;
  readonly budget: CredentialBudget;
  /** Derives text to store after a new hash. Yields undefined if it fails. */
  readonly suffixOf?:
    | ((password: string, done: (suffix: string | undefined) => void) => void)
    | undefined;
}

export interface Sender {
  /** The client's host. */
  readonly from: string;
  readonly requestBytes: number;
  readonly account?: CostAccount | undefined;
}

export interface PasswordLogin extends Sender {
  readonly name: string;
  readonly password: string;
  /** undefined for an unknown user. */
  readonly hash: string | undefined;
  /** The result of a SASL proof, which replaces the password and is throttled like one. */
  readonly proof?: boolean | undefined;
}

export interface NewPassword extends Sender {
  readonly password: string;
  /** The user's password field. Its bcrypt hash is kept if the password and the cost are the same. */
  readonly current?: string | undefined;
}

/** `done` is undefined once the caller has left. */
interface LoginWork extends Comparison {
  readonly kind: 'login';
  readonly proof: boolean | undefined;
  readonly account: CostAccount | undefined;
  done: ((isRight: boolean | EtcdError) => void) | undefined;
}

interface HashWork {
  readonly kind: 'hash';
  readonly request: NewPassword;
  done: ((hash: string | EtcdError) => void) | undefined;
}

type Work = LoginWork | HashWork;

const HASH_CHARS = 60;
/** The client chooses the length of a name, so only this much of it identifies a source. */
const NAME_BYTES_MAX = 128;
/** Slows down a client that retries a wrong password without a pause. */
const REPETITION_DELAY_MS = 100;
/** A lookup and its proposal take about 20 µs. */
const LOOKUPS_PER_SLICE = 512;

/** Whether two password fields have the same bcrypt hash, and so accept the same password. */
export function hasSameHash(one = '', other = ''): boolean {
  return one.length >= HASH_CHARS && other.startsWith(one.slice(0, HASH_CHARS));
}

export class PasswordQueue {
  private readonly options: PasswordQueueOptions;
  private readonly order: PasswordOrder<Work>;
  private readonly results: PasswordResults;
  /** It takes as long as the hash of a user, and matches no password. */
  private readonly decoyHash: string;
  private isBusy = false;
  private isDrainDue = false;
  /** The guess that was looked up ahead of its turn. It expires, because its caller may leave. */
  private miss: { readonly ordinal: number; readonly untilUs: number } | undefined = undefined;

  constructor(options: PasswordQueueOptions) {
    this.options = options;
    this.order = new PasswordOrder(options.host, () => this.scheduleDrain());
    this.results = new PasswordResults(options.host);
    this.decoyHash = `$2a$${String(options.bcryptCost).padStart(2, '0')}$`.padEnd(HASH_CHARS, '.');
  }

  hash(request: NewPassword, done: (hash: string | EtcdError) => void): { cancel(): void } {
    return this.enqueue({ kind: 'hash', request, done }, request, '');
  }

  compare(login: PasswordLogin, done: (isRight: boolean | EtcdError) => void): { cancel(): void } {
    const { name, password, hash: field = '', proof, account } = login;
    // Like Go's bcrypt, ignore what follows the hash.
    const hasHash = proof === undefined && field.length >= HASH_CHARS;
    const hash = hasHash ? field.slice(0, HASH_CHARS) : this.decoyHash;
    const user = latin1(utf8(name).slice(0, NAME_BYTES_MAX));
    return this.enqueue({ kind: 'login', name, password, hash, proof, account, done }, login, user);
  }

  private enqueue(work: Work, { from, requestBytes }: Sender, user: string): { cancel(): void } {
    const { host, budget } = this.options;
    const release = budget.charge({ host: from, user }, requestBytes);
    if (release === undefined)
      return host.timers.after(0, () => work.done?.(Errors.tooManyRequests));
    const key = work.kind === 'hash' ? from : `${from} ${user}`;
    const request = this.order.add(work, { from, key }, release);
    return {
      cancel: () => {
        work.done = undefined;
        this.order.remove(request);
      },
    };
  }

  // ---- order

  private scheduleDrain(): void {
    if (this.isDrainDue) return;
    this.isDrainDue = true;
    this.options.host.timers.endOfTurn(() => this.drain());
  }

  private drain(): void {
    for (let count = 0; count < LOOKUPS_PER_SLICE; count++) {
      if (this.isBusy ? this.checkAhead() : this.checkNext()) continue;
      this.isDrainDue = false;
      return;
    }
    if (!this.isBusy) this.order.rotate();
    this.options.host.timers.after(0, () => this.drain());
  }

  /** Returns false if no request is ready. */
  private checkNext(): boolean {
    const request = this.order.next;
    if (request === undefined) return false;
    if (this.miss?.ordinal === request.ordinal) this.miss = undefined;
    const { work } = request;
    if (work.kind === 'hash') {
      this.runHash(request, work);
      return true;
    }
    const known = this.lookUp(work);
    if (known === 'right') this.accept(request, work);
    else if (known === 'wrong') this.rejectRepetition(request, work);
    else this.runComparison(request, work, known);
    return true;
  }

  /** Returns false if no request may pass the queue. */
  private checkAhead(): boolean {
    const nowUs = this.options.host.clock.monotonicUs();
    if (this.miss !== undefined && this.miss.untilUs > nowUs) return false;
    const request = this.order.takeCandidate();
    if (request === undefined) return false;
    const { work, ordinal } = request;
    if (work.kind === 'hash') return true;
    if (work.proof === undefined && !this.results.knowsPasswordOf(work.hash)) return true;
    const known = this.lookUp(work);
    if (known === 'right') this.accept(request, work);
    else if (known !== 'wrong') this.miss = { ordinal, untilUs: nowUs + RIGHT_PASSWORD_MS * 1000 };
    return true;
  }

  private lookUp(login: LoginWork): KnownResult {
    if (login.proof === undefined) return this.results.lookUp(login);
    return login.proof ? 'right' : 'unknown';
  }

  private accept(request: Waiting<Work>, login: LoginWork): void {
    this.order.forgetGuesses(request);
    this.order.remove(request);
    login.done?.(true);
  }

  private rejectRepetition(request: Waiting<Work>, login: LoginWork): void {
    this.order.remove(request);
    this.options.host.timers.after(REPETITION_DELAY_MS, () => login.done?.(false));
  }

  // ---- bcrypt

  private occupy(request: Waiting<Work>): void {
    this.isBusy = true;
    this.order.start(request);
  }

  private release(request: Waiting<Work>): void {
    this.isBusy = false;
    this.order.finish(request);
    this.scheduleDrain();
  }

  private runComparison(request: Waiting<Work>, login: LoginWork, known: KnownResult): void {
    const { password, hash } = login;
    this.occupy(request);
    // In advance, because the client may leave while bcrypt runs.
    charge(login.account, bcryptUnits(costOf(hash)));
    this.options.host.passwords.compare(password, hash, (isEqual) => {
      const isRight = isEqual && hash !== this.decoyHash;
      if (isRight !== undefined && login.proof === undefined) this.results.add(login, isRight);
      if (isRight) this.order.forgetGuesses(request);
      else if (isRight === false && known === 'unknown') this.order.countGuess(request);
      this.release(request);
      login.done?.(isRight ?? Errors.tooManyRequests);
    });
  }

  private runHash(request: Waiting<Work>, work: HashWork): void {
    const { suffixOf } = this.options;
    const finish = (hash: string | undefined): void => {
      this.release(request);
      work.done?.(hash ?? Errors.tooManyRequests);
    };
    this.occupy(request);
    this.keepOrHash(work.request, (hash) => {
      if (hash === undefined || suffixOf === undefined) finish(hash);
      else suffixOf(work.request.password, (suffix) => finish(suffix ? hash + suffix : undefined));
    });
  }

  private keepOrHash(
    { password, current = '', account }: Pick<NewPassword, 'password' | 'current' | 'account'>,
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
}

/** A client may supply a hash, and bcrypt rejects an invalid cost at once. */
function costOf(hash: string): number {
  return Number(/^\$2\w?\$([0-2]\d|3[01])\$/.exec(hash)?.[1] ?? 0);
}
