// Estimates the size of a write's response from the current records, before the write is proposed. It
// decides only how many such writes a connection may have in flight: `responseOfWrite` has the bound.

import { isPageable } from '../mvcc/range.js';
import type { Store } from '../mvcc/store.js';
import type { RequestOp, TxnRequest } from '../wire/gen/etcdserverpb.js';

/** A response of this size takes a whole one of its connection's places. */
const PLACE_BYTES = 131_072;
const PART_MIN = 1 / 64;

type Records = Pick<Store, 'sampleBytes'>;

/**
 * The part of a place for a write that returns these records. Its own size counts too, because
 * concurrent writes to the same keys return what the first of them has stored.
 */
export function placePartOf(recordsBytes: number, requestBytes: number): number {
  let part = PART_MIN;
  while (part < 1 && part * PLACE_BYTES < recordsBytes + requestBytes) part *= 2;
  return part;
}

export function txnRecordsBytes({ success, failure }: TxnRequest, store: Records): number {
  return Math.max(branchBytes(success, store), branchBytes(failure, store));
}

function branchBytes(operations: readonly RequestOp[], store: Records): number {
  let sizeBytes = 0;
  for (const operation of operations) sizeBytes += operationBytes(operation, store);
  return sizeBytes;
}

function operationBytes(operation: RequestOp, store: Records): number {
  const { requestPut: put, requestDeleteRange: deletion, requestRange: range } = operation;
  if (put?.prevKv) return store.sampleBytes(put.key, '');
  if (deletion?.prevKv) return store.sampleBytes(deletion.key, deletion.rangeEnd);
  if (operation.requestTxn !== undefined) return txnRecordsBytes(operation.requestTxn, store);
  if (range === undefined || range.countOnly) return 0;
  // These cannot be left to a tail if they grow.
  const isWhole = range.revision > 0 || (range.rangeEnd !== '' && !isPageable(range));
  return isWhole ? Infinity : store.sampleBytes(range.key, range.rangeEnd, range.limit);
}
