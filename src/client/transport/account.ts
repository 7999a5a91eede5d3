// The `account` option of both clients, and the calls of an application's function for it.

import { Code } from '../../base/errors.js';
import { CLIENT_TIMEOUT_MS } from '../../base/limits.js';
import { inCurrentContext } from '../../host/async-context.js';
import type { Timers } from '../../host/host.js';
import { warnOnce } from '../../host/warnings.js';
import { asAccount, type Check, rejectArgument } from '../calls/arguments.js';
import { EtcdError } from '../calls/etcd-error.js';
import { onAbort } from '../calls/signals.js';
import type { SaslAccount } from './sasl-login.js';

/** A user and password, an external token, or a SASL login. */
export type Account =
  | { readonly user: string; readonly password: string }
  | { readonly token: string }
  | SaslAccount;

/** Returns the current credentials. It is called at first use, and whenever the server rejects them. */
export type AccountProvider = () => Account | Promise<Account>;

export const asAccountOption: Check = (value, name) =>
  typeof value === 'function' ? inCurrentContext(value as AccountProvider) : asAccount(value, name);

/** Rejects with `accountFailed`, or with the reason of `closed`. */
export async function fetchAccount(
  provider: AccountProvider,
  timers: Timers,
  closed: AbortSignal,
): Promise<Account> {
  closed.throwIfAborted();
  let fail: (error: unknown) => void;
  const timer = timers.after(CLIENT_TIMEOUT_MS, () => fail(new Error('it did not return in time')));
  const unsubscribe = onAbort(closed, () => fail(closed.reason));
  try {
    const given = await new Promise((resolve, reject) => {
      fail = reject;
      Promise.resolve()
        .then(() => provider())
        .then(resolve, reject);
    });
    return checkResult(given);
  } catch (cause) {
    closed.throwIfAborted();
    throw accountFailure(cause);
  } finally {
    timer.cancel();
    unsubscribe();
  }
}

/**
 * The temporary error of a function that has failed. That includes rejected credentials after
 * valid ones, because a change can reach the server before it reaches the application.
 */
export function accountFailure(cause: unknown): EtcdError {
  const message = `etcdclient: the function in options.account failed: ${(cause as Error)?.message ?? cause}`;
  // Watches and sessions retry, so the application may see no error.
  warnOnce(message);
  return new EtcdError({ code: Code.unauthenticated, reason: 'accountFailed', message }, cause);
}

function checkResult(given: unknown): Account {
  const account = asAccount(given, 'its result') as Account;
  // A token file usually ends with a newline.
  if ('token' in account) return { ...account, token: account.token.trim() };
  return 'user' in account
    ? account
    : rejectArgument('its result', '{ user, password } or { token }', given);
}
