// Bounds the time that applying a transaction can take. Every later write waits for it, and nesting
// multiplies --max-txn-ops into tens of thousands of operations that may each scan all keys.

import { Code, type EtcdError, etcdError } from '../../base/errors.js';
import { TXN_SCANNED_KEYS_MAX } from '../../base/limits.js';
import type { RequestOp, TxnRequest } from '../../wire/gen/etcdserverpb.js';

/** Never refuses a transaction without nesting. The request must have passed `validateTxn`. */
export function scanRefusal(
  request: TxnRequest,
  txnOpsMax: number,
  keysCount: number,
): EtcdError | undefined {
  const allowed = Math.max(2 * txnOpsMax, Math.floor(TXN_SCANNED_KEYS_MAX / keysCount));
  const count = scansOf(request);
  if (count <= allowed) return undefined;
  return etcdError(
    Code.invalidArgument,
    `etcdserver: the nested txn has ${count} operations on key ranges, and the limit at this ` +
      `database size is ${allowed}; split it into several transactions`,
  );
}

/** The comparisons and operations with a range end, on the branches that have the most. */
function scansOf({ compare, success, failure }: TxnRequest): number {
  let count = Math.max(scansOfBranch(success), scansOfBranch(failure));
  for (const { rangeEnd } of compare) if (rangeEnd !== '') count++;
  return count;
}

function scansOfBranch(operations: readonly RequestOp[]): number {
  let count = 0;
  for (const { requestTxn, requestRange, requestDeleteRange } of operations) {
    if (requestTxn !== undefined) count += scansOf(requestTxn);
    else if ((requestRange ?? requestDeleteRange)?.rangeEnd) count++;
  }
  return count;
}
