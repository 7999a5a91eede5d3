// The errors that an administrator can undo. A long-lived object that has had access retries after
// them, as it does in an outage. Its first request does not, so that a wrong setup fails at once.

import { Code, Errors } from '../../base/errors.js';
import { CLIENT_REOPEN_PAUSE_MS_MAX } from '../../base/limits.js';
import { warnOnce } from '../../host/warnings.js';
import type { GrpcStatus } from '../../rpc/grpc/grpc-channel.js';
import type { Caller, RequestOptions } from './calls.js';
import { EtcdError } from './etcd-error.js';
import { persistently, sleep } from './waits.js';

export function isAccessLoss({ code, message }: GrpcStatus): boolean {
  if (code === Code.permissionDenied) return true;
  return message === Errors.authFailed.message || message === Errors.userEmpty.message;
}

/** The application sees no error while the object retries. */
export function warnOfAccessLoss(subject: string, { message }: GrpcStatus): void {
  warnOnce(
    `etcdclient: ${subject} has lost its access and keeps retrying (${message}); check the client's account and its user's roles`,
  );
}

/** Like `persistently`, but also repeats the work while access is denied. */
export async function outlastingAccessLoss<Result>(
  caller: Caller,
  subject: string,
  options: RequestOptions,
  work: () => Promise<Result>,
): Promise<Result> {
  for (;;) {
    try {
      return await persistently(caller, options, work);
    } catch (error) {
      if (!(error instanceof EtcdError && isAccessLoss(error))) throw error;
      warnOfAccessLoss(subject, error);
    }
    await sleep(caller, CLIENT_REOPEN_PAUSE_MS_MAX, options.signal);
  }
}
