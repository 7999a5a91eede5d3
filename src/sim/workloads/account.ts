// A user of etcd as a client knows him, and a client that logs in as one: when it is asked who it
// is, or its token is over, it logs in and asks again, as the client library does.
//
// Who changes a password tells the user, sometimes late: now and then he tries the one before.

import { Errors } from '../../base/errors.js';
import type { Prng } from '../../host/prng.js';
import {
  decodeAuthenticateResponse,
  encodeAuthenticateRequest,
  newAuthenticateRequest,
} from '../../wire/gen/etcdserverpb.js';
import type { ClientPort, ClientRequest } from './client-port.js';
import type { DirectAnswer } from '../world/direct-call.js';

export interface Account {
  readonly name: string;
  /** The newest last. */
  readonly passwords: string[];
}

/** Everybody whom a simulated member or cluster knows. */
export class Accounts {
  /** Keeps the password, so that a run can always end. */
  readonly root: Account = { name: 'root', passwords: ['root'] };
  readonly users: readonly Account[] = ['u1', 'u2', 'u3'].map((name) => {
    return { name, passwords: [name] };
  });
  private readonly prng: Prng;

  constructor(prng: Prng) {
    this.prng = prng;
  }

  asRoot(port: ClientPort): AccountClient {
    return new AccountClient(port, this.root, this.prng);
  }

  /** Everybody on one port, root first. */
  all(port: ClientPort): readonly AccountClient[] {
    return [this.root, ...this.users].map((one) => new AccountClient(port, one, this.prng));
  }

  /** Every second client is root: work goes on, whatever the others may do. */
  client(port: ClientPort, i: number): AccountClient {
    const user = i % 2 === 0 ? this.root : this.users[(i >> 1) % this.users.length];
    return new AccountClient(port, user ?? this.root, this.prng);
  }
}

const LOGIN_TIMEOUT_MS = 5000;
const OLD_PASSWORD_ONE_IN = 5;
const STRANGER: ReadonlySet<string> = new Set(
  [Errors.invalidAuthToken, Errors.userEmpty].map(({ message }) => message),
);

export class AccountClient implements ClientPort {
  /** For streams, which ask once. */
  token: string | undefined;
  private readonly port: ClientPort;
  private readonly account: Account;
  private readonly prng: Prng;

  constructor(port: ClientPort, account: Account, prng: Prng) {
    this.port = port;
    this.account = account;
    this.prng = prng;
  }

  call(request: ClientRequest, done: (answer: DirectAnswer) => void): void {
    this.port.call({ ...request, token: this.token }, (answer) => {
      if (!STRANGER.has(answer.message)) done(answer);
      else {
        this.logIn((isKnown) => {
          if (isKnown) this.port.call({ ...request, token: this.token }, done);
          else done(answer);
        });
      }
    });
  }

  breakConnection(): void {
    this.port.breakConnection();
  }

  /** Why a watch has ended; who was a stranger logs in, and may try again. */
  isRefused(reason: string): boolean {
    const words = reason.replace(/^.* desc = /, '');
    if (STRANGER.has(words)) this.logIn(() => undefined);
    return STRANGER.has(words) || words === Errors.permissionDenied.message;
  }

  private logIn(done: (isKnown: boolean) => void): void {
    const { name, passwords } = this.account;
    const isOld = passwords.length > 1 && this.prng.chance(1, OLD_PASSWORD_ONE_IN);
    const password = passwords.at(isOld ? -2 : -1) ?? '';
    const bytes = encodeAuthenticateRequest(newAuthenticateRequest({ name, password }));
    const login = { path: '/etcdserverpb.Auth/Authenticate', bytes, timeoutMs: LOGIN_TIMEOUT_MS };
    this.port.call(login, (answer) => {
      const isKnown = answer.message === '';
      if (isKnown) this.token = decodeAuthenticateResponse(answer.bytes).token;
      done(isKnown);
    });
  }
}
