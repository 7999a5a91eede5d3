// Who the client is: the metadata of every call, and the token that goes with a user's name.
//
// The token is fetched with the first call that needs it; calls that come meanwhile wait for it. A
// server that does not know it any more (it restarted, the user changed) makes us fetch another. A
// server without authentication needs none. Source: etcd client/v3 credentials and auth retries.

import { Code, Errors } from '../../base/errors.js';
import { SERVER_VERSION } from '../../base/version.js';
import { EMPTY_BYTES, latin1, utf8 } from '../../base/bytes.js';
import type { TimerHandle } from '../../host/host.js';
import type { ClientCall, GrpcChannel, GrpcStatus } from '../../rpc/grpc/grpc-channel.js';
import { DEADLINE_EXCEEDED } from '../../wire/grpc-request.js';
import {
  decodeAuthenticateResponse,
  encodeAuthenticateRequest,
  newAuthenticateRequest,
} from '../../wire/gen/etcdserverpb.js';
import type { Balance, ChannelDone } from './balance.js';
import type { Tried, UnaryDone } from '../calls/call-port.js';
import { isFromLearner } from '../calls/transient.js';
import { type SaslAccount, SaslLogin } from './sasl-login.js';
import { type Account, type AccountProvider, accountFailure, fetchAccount } from './account.js';
import { EtcdError } from '../calls/etcd-error.js';
import { RejectedPassword } from './rejected-password.js';
import { CLOSED } from '../calls/statuses.js';

/** A login without a response for this long is also sent to the next endpoint. */
const CLIENT_LOGIN_HEDGE_MS = 500;

type Metadata = readonly (readonly [name: string, value: string])[];

/** What every call says, whoever makes it. */
export const VERSION: Metadata = [
  ['client-api-version', `${SERVER_VERSION.major}.${SERVER_VERSION.minor}`],
];
const AUTHENTICATE = '/etcdserverpb.Auth/Authenticate';
const AUTH_FAILED = { code: Errors.authFailed.code, message: Errors.authFailed.message };

export class Credentials {
  private readonly balance: Balance;
  private login: { readonly user: string; readonly password: string } | undefined;
  private sasl: SaslAccount | undefined;
  private readonly waiting = new Set<ChannelDone>();
  private readonly provider: AccountProvider | undefined;
  private readonly rejected: RejectedPassword;
  private fetching: AbortController | undefined;
  private hasGivenToken = false;
  /** The provider has been called again for the login in progress. */
  private isSecondLogin = false;
  private isLoggingIn = false;
  /** A login or a call has succeeded. */
  wasAccepted = false;
  /** A call waits for a token first. */
  isMissing = true;
  /** One object as long as it says the same. */
  metadata: Metadata;

  constructor(balance: Balance, account: Account | AccountProvider | undefined) {
    this.balance = balance;
    this.rejected = new RejectedPassword(balance.options.host.clock);
    this.metadata = VERSION;
    balance.health.metadata = VERSION;
    if (typeof account === 'function') this.provider = account;
    else this.use(account);
  }

  close(): void {
    this.fetching?.abort(new EtcdError(CLOSED));
  }

  private use(account: Account | undefined): void {
    this.login = account !== undefined && 'user' in account ? account : undefined;
    this.sasl = account !== undefined && 'saslMechanism' in account ? account : undefined;
    this.isMissing = (this.login ?? this.sasl) !== undefined;
    this.hasGivenToken = !this.sasl && account !== undefined && 'token' in account;
    if (!this.sasl && account !== undefined && 'token' in account) this.setToken(account.token);
  }

  /** Whether another token may help. */
  refuses(status: GrpcStatus): boolean {
    if ((this.login ?? this.sasl ?? this.provider) === undefined) return false;
    const { message } = status;
    return (
      message === Errors.invalidAuthToken.message ||
      message === Errors.authOldRevision.message ||
      message === Errors.userEmpty.message
    );
  }

  /**
   * Users or roles have changed while the call was under way, and nothing was done. Who is known by
   * a certificate need only ask again; a token that was given stays as old as it is.
   */
  wasOvertaken(status: GrpcStatus): boolean {
    return !this.hasGivenToken && status.message === Errors.authOldRevision.message;
  }

  /** A rejection is temporary if the account function has returned valid credentials before. */
  temporaryFailure(status: GrpcStatus, isRejected = this.refuses(status)): EtcdError | undefined {
    if (!isRejected || this.provider === undefined || !this.wasAccepted) return undefined;
    return accountFailure(new EtcdError(status));
  }

  forget(): void {
    this.isMissing = true;
  }

  /** As `Balance.wait`, with a token in place when it answers. */
  wait(deadlineUs: number, done: ChannelDone): { cancel(): void } {
    let pending: { cancel(): void } = this.balance.wait(deadlineUs, (channel, refusal) => {
      if (channel === undefined || !this.isMissing) {
        done(channel, refusal);
        return;
      }
      pending = this.waitForToken(deadlineUs, done);
      if (!this.isLoggingIn) this.logIn(channel, false);
    });
    return { cancel: () => pending.cancel() };
  }

  /** The login goes on without who gives up: the next call needs it, too. */
  private waitForToken(deadlineUs: number, done: ChannelDone): { cancel(): void } {
    const { clock, timers } = this.balance.options.host;
    const leave = (): void => {
      timer?.cancel();
      this.waiting.delete(end);
    };
    const end: ChannelDone = (channel, refusal) => {
      leave();
      done(channel, refusal);
    };
    const timer: TimerHandle | undefined =
      deadlineUs === Number.POSITIVE_INFINITY
        ? undefined
        : timers.after(Math.max(0, deadlineUs - clock.monotonicUs()) / 1000, () =>
            end(undefined, DEADLINE_EXCEEDED),
          );
    this.waiting.add(end);
    return { cancel: leave };
  }

  private logIn(channel: GrpcChannel, isSecond: boolean): void {
    this.isLoggingIn = true;
    this.isSecondLogin = isSecond;
    if (this.provider === undefined) {
      this.authenticate(channel);
      return;
    }
    this.fetching = new AbortController();
    fetchAccount(this.provider, this.balance.options.host.timers, this.fetching.signal).then(
      (account) => {
        this.use(account);
        if (this.isMissing) this.authenticate(channel);
        else this.endLogin(channel, { code: Code.ok, message: '' });
      },
      (error: EtcdError) => this.endLogin(undefined, error),
    );
  }

  private authenticate(channel: GrpcChannel): void {
    if (this.login === undefined || !this.rejected.holdsBack(this.login)) this.sendLogin(channel);
    else {
      const { timers } = this.balance.options.host;
      timers.endOfTurn(() => this.onLogin(channel, AUTH_FAILED, EMPTY_BYTES));
    }
  }

  /** Every call waits for the login, so a member that is slow to respond is not the only one asked. */
  private sendLogin(first: GrpcChannel): void {
    const { user: name, password } = this.login ?? { user: '', password: '' };
    const request = encodeAuthenticateRequest(newAuthenticateRequest({ name, password }));
    const options = { metadata: VERSION, timeoutMs: this.balance.options.connectTimeoutMs };
    const { balance } = this;
    const tried: Tried = new Set();
    const calls = new Set<ClientCall>();
    let timer: TimerHandle | undefined;
    const sendToNext = (): void => {
      timer?.cancel();
      timer = balance.options.host.timers.after(CLIENT_LOGIN_HEDGE_MS, sendToNext);
      const channel = balance.find(tried, true) ?? balance.find(tried, false);
      if (channel !== undefined) send(channel);
    };
    const send = (channel: GrpcChannel): void => {
      tried.add(channel.address);
      const done: UnaryDone = (status, message) => {
        if (!calls.delete(call)) return;
        if (status.code === Code.unavailable || isFromLearner(status)) {
          if (isFromLearner(status)) sendToNext();
          // The member may recover after an election, while the others that were asked hang.
          else tried.delete(channel.address);
          if (calls.size > 0) return;
        }
        timer?.cancel();
        for (const other of calls) {
          calls.delete(other);
          other.cancel();
        }
        if (status.message === Errors.authFailed.message) this.rejected.noteRejection();
        else if (status.code === Code.ok) this.rejected.clear();
        this.onLogin(channel, status, message);
      };
      const call: ClientCall = this.sasl
        ? new SaslLogin(channel, this.sasl, options, done)
        : channel.unary(AUTHENTICATE, request, options, done);
      calls.add(call);
    };
    send(first);
    if (balance.endpointCount === 1) return;
    timer = balance.options.host.timers.after(CLIENT_LOGIN_HEDGE_MS, sendToNext);
  }

  private onLogin(channel: GrpcChannel, status: GrpcStatus, message: Uint8Array): void {
    const isRejected =
      status.message === Errors.authFailed.message || status.code === Code.unauthenticated;
    if (isRejected && this.provider !== undefined && !this.isSecondLogin) {
      this.logIn(channel, true);
      return;
    }
    const failure = this.temporaryFailure(status, isRejected);
    if (failure !== undefined) {
      this.endLogin(undefined, failure);
      return;
    }
    const hasNone = status.message === Errors.authNotEnabled.message;
    const isDone = status.code === Code.ok || hasNone;
    this.wasAccepted ||= isDone;
    if (hasNone) this.setToken('');
    else if (isDone) this.setToken(decodeAuthenticateResponse(message).token);
    if (isDone) this.endLogin(channel, status);
    else this.endLogin(undefined, { ...status, isUnseen: true });
  }

  private endLogin(channel: GrpcChannel | undefined, status: GrpcStatus): void {
    this.isLoggingIn = false;
    for (const done of [...this.waiting]) done(channel, status);
  }

  private setToken(token: string): void {
    this.isMissing = false;
    this.metadata = token === '' ? VERSION : [...VERSION, ['token', latin1(utf8(token))]];
    this.balance.health.metadata = this.metadata;
  }
}
