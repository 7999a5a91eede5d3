// The way to a channel that a call may be sent on: some endpoint is ready, and a token is there
// where one is needed. Says also what each call carries besides its message.

import type { CallOptions, GrpcChannel } from '../../rpc/grpc/grpc-channel.js';
import { Balance, type BalanceOptions, type ChannelDone } from './balance.js';
import type { Tried } from '../calls/call-port.js';
import type { Account, AccountProvider } from './account.js';
import { Credentials } from './credentials.js';

export interface AccessOptions extends BalanceOptions {
  /** Larger requests of unary calls are not sent; without a word the server decides. */
  readonly sendBytesMax?: number | undefined;
  readonly account: Account | AccountProvider | undefined;
}

export class Access {
  readonly balance: Balance;
  readonly credentials: Credentials;

  constructor(options: AccessOptions) {
    this.balance = new Balance(options);
    this.credentials = new Credentials(this.balance, options.account);
  }

  /** A channel that is ready, if there is one and it may be used at once. */
  pick(tried?: Tried): GrpcChannel | undefined {
    return this.credentials.isMissing ? undefined : this.balance.pick(tried);
  }

  /** Waits for a ready channel, and for a token where one is needed. */
  wait(deadlineUs: number, tried: Tried | undefined, done: ChannelDone): { cancel(): void } {
    const source = this.credentials.isMissing ? this.credentials : this.balance;
    return source.wait(deadlineUs, (channel, refusal) => {
      // After a login this is the member that issued the token, which is sure to accept it.
      if (channel !== undefined) tried?.add(channel.address);
      done(channel, refusal);
    });
  }

  deadlineUsOf(options: CallOptions): number {
    const { timeoutMs } = options;
    if (timeoutMs === undefined) return Number.POSITIVE_INFINITY;
    return this.balance.options.host.clock.monotonicUs() + timeoutMs * 1000;
  }

  /** The options of a call that is sent now: what is left of its time, and what we always say. */
  optionsFor(options: CallOptions, deadlineUs: number, isFirst: boolean): CallOptions {
    const metadata =
      options.metadata === undefined
        ? this.credentials.metadata
        : [...this.credentials.metadata, ...options.metadata];
    if (deadlineUs === Number.POSITIVE_INFINITY) return { metadata };
    // The first time as it was said: calls with equal options share their headers.
    if (isFirst && options.timeoutMs !== undefined) {
      return { metadata, timeoutMs: options.timeoutMs };
    }
    const leftUs = deadlineUs - this.balance.options.host.clock.monotonicUs();
    return { metadata, timeoutMs: Math.max(0.001, leftUs / 1000) };
  }
}
