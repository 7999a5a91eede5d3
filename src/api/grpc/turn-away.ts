// How a member that cannot serve rejects a request, so that its client tries another endpoint.
//
// clientv3 retries reads and streams after any Unavailable, but writes only after a few exact messages.
// It logs in each time it reopens a stream, and gives the stream the login's error.
// Source: etcd client/v3/{retry,retry_interceptor}.go; Patroni dcs/etcd.py.

import { type EtcdError, Errors, NO_CONNECTION, STALLED_MEMBER } from '../../base/errors.js';
import type { CallKind, RunningCall } from '../../rpc/server-call.js';
import { recordOf } from '../methods/records.js';
import { tokenOf } from './callers.js';

const DATA_PATH =
  /^\/v2\/keys|^\/v3(beta)?\/(kv|lease(?!\/keepalive)|watch|lock|election|auth\/authenticate)/;

/** Returns undefined for a call that is still served. */
export function turnAway(
  call: RunningCall,
  kind: CallKind,
  cause: EtcdError,
  request?: Uint8Array,
): EtcdError | undefined {
  const { name, whenUnavailable: rule } = recordOf(call.path) ?? {};
  // The only field of a MemberList request is `linearizable`.
  const needsDisk =
    name === 'Maintenance.Snapshot' || (name === 'Cluster.MemberList' && request?.length);
  if (cause === STALLED_MEMBER && needsDisk) return cause;
  if (rule === 'serves') return undefined;
  // This member may never learn of the login behind a token.
  if (staysOpen(call, cause) && tokenOf(call) === undefined) return undefined;
  const isRetried = kind === 'stream' || rule === 'unavailable';
  if (cause === STALLED_MEMBER)
    return !isRetried && call.metadata('user-agent')?.includes('grpc-go/') ? NO_CONNECTION : cause;
  if (!isRetried) return Errors.notSupportedForLearner;
  // A stale replica may be cut off from the leader. This error cancels a watch.
  return call.metadata('hasleader') === 'true' ? Errors.noLeader : cause;
}

/** Whether an open stream continues. A renewal needs no disk, and its client may know no other member. */
export function staysOpen(call: RunningCall, cause: EtcdError): boolean {
  const { name, whenUnavailable } = recordOf(call.path) ?? {};
  if (whenUnavailable === 'serves') return true;
  return cause === STALLED_MEMBER && name === 'Lease.LeaseKeepAlive';
}

/** Some HTTP clients, such as Patroni's for the v2 API, change endpoints only when a connection fails. */
export function hangsUp(path: string, cause: EtcdError | undefined): boolean {
  return cause === STALLED_MEMBER && DATA_PATH.test(path);
}
