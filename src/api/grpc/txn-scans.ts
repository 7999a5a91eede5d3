// Bounds the time that applying a transaction takes, because every later write waits for it. Each of its
// operations may scan all keys, and nesting multiplies --max-txn-ops into tens of thousands.

import { Code, type EtcdError, etcdError } from '../../base/errors.js';
import { hasRevisionFilters, isInKeyOrder } from '../../mvcc/range.js';
import type { RangeRequest, RequestOp, TxnRequest } from '../../wire/gen/etcdserverpb.js';

/** Keys that a nested transaction may scan while it is applied. */
const TXN_SCANNED_KEYS_MAX = 50_000_000;
/** The same for any transaction of a tenant. 128 lists of a few thousand keys must fit. */
const TENANT_TXN_SCANNED_KEYS_MAX = 1_000_000;

interface Scan {
  readonly key: string;
  readonly rangeEnd: string;
}

interface KeyCounter {
  countKeys(key: string, rangeEnd: string): number;
}

/** For a transaction that goes through Raft. Only a tenant's is limited without nesting. */
export function scanRefusal(
  request: TxnRequest,
  store: KeyCounter,
  txnOpsMax: number,
  isTenant: boolean,
): EtcdError | undefined {
  if (weigh(request, () => 1) <= (isTenant ? 1 : 2 * txnOpsMax)) return undefined;
  let largest = 0;
  const total = weigh(request, ({ key, rangeEnd }, keysMax) => {
    const count = Math.min(store.countKeys(key, rangeEnd), keysMax);
    largest = Math.max(largest, count);
    return count;
  });
  const limit = isTenant ? TENANT_TXN_SCANNED_KEYS_MAX : TXN_SCANNED_KEYS_MAX;
  if (total - largest <= limit) return undefined;
  return etcdError(
    Code.invalidArgument,
    `etcdserver: the txn would scan ${total} keys while other writes wait, and the limit is ${limit} ` +
      'besides its largest operation; split it, or read in separate requests',
  );
}

type Weight = (scan: Scan, keysMax: number) => number;

/** Adds up the comparisons and operations on key ranges, along the heaviest branches. */
function weigh({ compare, success, failure }: TxnRequest, weightOf: Weight): number {
  let sum = Math.max(weighBranch(success, weightOf), weighBranch(failure, weightOf));
  for (const one of compare)
    if (one.rangeEnd !== '') sum += weightOf(one, Number.POSITIVE_INFINITY);
  return sum;
}

function weighBranch(operations: readonly RequestOp[], weightOf: Weight): number {
  let sum = 0;
  for (const { requestTxn, requestRange, requestDeleteRange } of operations) {
    if (requestTxn !== undefined) sum += weigh(requestTxn, weightOf);
    else if (requestRange?.rangeEnd) sum += weightOf(requestRange, visitsMax(requestRange));
    else if (requestDeleteRange?.rangeEnd)
      sum += weightOf(requestDeleteRange, Number.POSITIVE_INFINITY);
  }
  return sum;
}

/** The index counts the current keys without visiting them. */
function visitsMax(range: RangeRequest): number {
  if (range.revision > 0) return Number.POSITIVE_INFINITY;
  if (range.countOnly) return 0;
  const stopsEarly = range.limit > 0 && isInKeyOrder(range) && !hasRevisionFilters(range);
  return stopsEarly ? range.limit : Number.POSITIVE_INFINITY;
}
