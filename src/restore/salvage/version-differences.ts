// The requests that etcd 3.4 to 3.6 may have applied although etcd 3.7, and so a replay, rejects them.
//
// Depending on the patch release, an older member authorizes neither a nested Txn nor the lease and prev_kv
// of a put in a Txn, counts no nested put under a NOSPACE alarm, and skips the ranges of a Txn that it did
// not propose, with their errors. It also accepts any range in a permission, and a password of any length.
// No file names the patch release, so only the database can show what happened to such a request.

import { utf8 } from '../../base/bytes.js';
import { PASSWORD_BYTES_MAX } from '../../base/limits.js';
import { parseVersion, SERVER_VERSION } from '../../base/version.js';
import { isDecided } from '../../cluster/version-rules.js';
import { txnRefusal } from '../../server/state/access.js';
import type { State } from '../../server/state/state.js';
import { decodeV2Request } from '../../server/v2-store/v2-requests.js';
import { AlarmType, type InternalRaftRequest } from '../../wire/gen/etcdserverpb.js';
import { operationsOf, requestOf } from './logged-requests.js';
import type { SurvivingLog } from './surviving-log.js';

export function mayDependOnVersion(request: InternalRaftRequest): boolean {
  const { puts, deletes } = operationsOf(request);
  if (request.txn) return puts.length + deletes.length > 0;
  const { password = '' } = request.authUserAdd ?? request.authUserChangePassword ?? {};
  return (
    utf8(password).length > PASSWORD_BYTES_MAX || request.authRoleGrantPermission !== undefined
  );
}

/** For a request that may depend on the version, and that has just left `state` unchanged. */
export function mayHaveSucceeded(state: State, request: InternalRaftRequest): boolean {
  const { membership, alarms, store } = state;
  if (membership.clusterVersion()?.minor === SERVER_VERSION.minor) return false;
  const { txn, header } = request;
  if (txn === undefined || txnRefusal(state, header, txn) !== undefined) return true;
  const isNested = [...txn.success, ...txn.failure].some(({ requestTxn }) => requestTxn);
  if (isNested && alarms.isRaised(AlarmType.nospace)) return true;
  return operationsOf(request).readRevisions.some(
    (revision) => revision < store.compactRevision || revision > store.currentRevision,
  );
}

/** Whether the log shows a member before etcd 3.7. Those before 3.6 always write v2 requests. */
export function hasOlderMembers(log: SurvivingLog): boolean {
  for (const entry of log.entries({ from: 1, to: log.lastIndex })) {
    const version = parseVersion(requestOf(entry).clusterVersionSet?.ver ?? '');
    if (decodeV2Request(entry) || (isDecided(version) && version?.minor !== SERVER_VERSION.minor))
      return true;
  }
  return false;
}
