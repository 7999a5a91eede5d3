// The space quota: what a request may cost, and whether the database has room for it.
//
// The cost is an upper estimate of what the request adds; deletes and reads cost nothing, so that a
// full member can be emptied. The size compared is that of the file (its high-water mark) at the
// last commit, free pages included, as in etcd: only defragmentation makes room again.
// Source: etcd server/storage/quota.go.

import type { Logger } from '../../base/log.js';
import { sizeText } from '../../base/quantities.js';
import type { PutRequest, RequestOp, TxnRequest } from '../../wire/gen/etcdserverpb.js';

const QUOTA_BYTES_DEFAULT = 2 * 1024 * 1024 * 1024;
/** What a key costs besides its bytes (etcd: kvOverhead). */
const KEY_OVERHEAD_BYTES = 256;
/** What a lease costs (etcd: leaseOverhead). */
export const LEASE_COST_BYTES = 64;

/** The quota in force; undefined when there is none. */
export function effectiveQuotaBytes(quotaBackendBytes: number): number | undefined {
  if (quotaBackendBytes < 0) return undefined;
  return quotaBackendBytes === 0 ? QUOTA_BYTES_DEFAULT : quotaBackendBytes;
}

export function tellOfQuota(log: Logger, quotaBackendBytes: number): void {
  const quotaBytes = effectiveQuotaBytes(quotaBackendBytes);
  const name = { 'quota-name': 'v3-applier' };
  if (quotaBytes === undefined) {
    log.info('disabled backend quota', { ...name, 'quota-size-bytes': quotaBackendBytes });
    return;
  }
  const isStandard = quotaBackendBytes === 0;
  log.info(isStandard ? 'enabled backend quota with default value' : 'enabled backend quota', {
    ...name,
    'quota-size-bytes': quotaBytes,
    'quota-size': sizeText(quotaBytes),
  });
}

export function putCostBytes(request: PutRequest): number {
  return KEY_OVERHEAD_BYTES + request.key.length + request.value.length;
}

/** The dearer of the two branches: which one will run is not known yet. */
export function txnCostBytes(request: TxnRequest): number {
  return Math.max(branchCostBytes(request.success), branchCostBytes(request.failure));
}

function branchCostBytes(operations: readonly RequestOp[]): number {
  let costBytes = 0;
  for (const operation of operations) {
    if (operation.requestPut !== undefined) costBytes += putCostBytes(operation.requestPut);
    else if (operation.requestTxn !== undefined) costBytes += txnCostBytes(operation.requestTxn);
  }
  return costBytes;
}

/** Whether a request of this cost fits. */
export function hasRoom(options: {
  readonly costBytes: number;
  readonly sizeBytes: number;
  readonly quotaBytes: number | undefined;
}): boolean {
  if (options.costBytes === 0 || options.quotaBytes === undefined) return true;
  return options.sizeBytes + options.costBytes < options.quotaBytes;
}
