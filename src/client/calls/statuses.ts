// The statuses with which the client itself ends a call, on any transport.

import { Code } from '../../base/errors.js';
import type { ClientStatus } from './etcd-error.js';

export const CANCELED: ClientStatus = { code: Code.canceled, message: 'context canceled' };
export const TIMED_OUT: ClientStatus = {
  code: Code.deadlineExceeded,
  message: 'context deadline exceeded',
};
export const CLOSED: ClientStatus = {
  code: Code.canceled,
  message: 'grpc: the client connection is closing',
};

/** The client took the call away from an unhealthy endpoint. */
export const UNHEALTHY: ClientStatus = {
  code: Code.unavailable,
  message: 'etcdclient: the endpoint failed a health check',
};
