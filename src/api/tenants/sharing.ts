// The gRPC proxy shares one watch between all users that may read its keys. That is wrong for tenants,
// where the same name means different keys. The proxy therefore marks the calls that open or join
// such a watch, and a member rejects them for a tenant's user. The proxy then uses a private watch.

import { Code, etcdError } from '../../base/errors.js';

/** gRPC metadata. Go etcd ignores it. */
export const SHARED_MARK = ['etcdts-shared', 'true'] as const;

export const NOT_SHAREABLE = etcdError(
  Code.failedPrecondition,
  'etcdserver: the watch of a tenant cannot be shared with other users',
);
