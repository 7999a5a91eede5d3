// How a member that cannot serve makes its clients try another endpoint.
//
// A stale read replica, or a member of another history, rejects calls. clientv3 retries reads and streams after any Unavailable, but writes
// only after a few exact messages. A member with stalled storage rejects no gRPC call: its listener
// sends GOAWAY and holds new connections.
// Source: etcd client/v3/{retry,retry_interceptor}.go; Patroni dcs/etcd.py.

import { type EtcdError, Errors, STALLED_MEMBER } from '../../base/errors.js';
import type { CallKind, RunningCall } from '../../rpc/server-call.js';
import { recordOf } from '../methods/records.js';

const DATA_PATH =
  /^\/v2\/keys|^\/v3(beta)?\/(kv|lease(?!\/keepalive)|watch|lock|election|auth\/authenticate)/;

/** Returns undefined for a call that such a member still serves. */
export function rejectCall(
  call: RunningCall,
  kind: CallKind,
  cause: EtcdError,
): EtcdError | undefined {
  const rule = recordOf(call.path)?.whenUnavailable;
  if (rule === 'serves') return undefined;
  if (kind !== 'stream' && rule !== 'unavailable') return Errors.notSupportedForLearner;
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
