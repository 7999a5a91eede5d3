// The errors of a login, in a form that keeps clientv3's watches open.
//
// clientv3 logs in each time it opens a stream. If that login fails with one of etcd's own messages,
// it closes the stream's watches for good, whatever the code. It retries only Unavailable with a
// message that it does not know. The login of a watch never has a deadline.
// Source: etcd client/v3/{retry_interceptor,watch,client}.go (getToken, openWatchClient, isHaltErr).

import { Code, type EtcdError, Errors } from '../../../base/errors.js';
import type { ServerCall } from '../../../rpc/server-call.js';

const TRANSIENT_MESSAGES = [
  Errors.tooManyRequests.message,
  Errors.authOldRevision.message,
  'raft proposal dropped',
];

/** Other callers, and failures that a retry does not fix, keep Go etcd's error. */
export function loginError(
  call: Pick<ServerCall, 'deadlineUs' | 'metadata'>,
  error: EtcdError,
): EtcdError {
  const mayBeWatch =
    call.deadlineUs === Number.POSITIVE_INFINITY &&
    call.metadata('client-api-version') !== undefined;
  if (!mayBeWatch || !isTransient(error)) return error;
  return { ...error, code: Code.unavailable, message: `${error.message}; retry the login` };
}

function isTransient({ code, message }: EtcdError): boolean {
  // A watch that requires a leader is meant to end without one.
  if (message === Errors.noLeader.message) return false;
  // DeadlineExceeded is a proposal that no leader has taken.
  if (code === Code.unavailable || code === Code.deadlineExceeded) return true;
  return TRANSIENT_MESSAGES.includes(message);
}
