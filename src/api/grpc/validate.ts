// The checks of a request that need nothing but the request, with etcd's words, in etcd's order.
//
// They run before anything is proposed: what passes here is accepted by every member's apply. A
// transaction is walked without recursion over foreign depth: its budget of operations bounds it
// (each nested level costs at least one).
// Source: etcd server/etcdserver/api/v3rpc/key.go.

import { type EtcdError, Errors } from '../../base/errors.js';
import {
  type DeleteRangeRequest,
  type PutRequest,
  type RangeRequest,
  type RequestOp,
  SortOrder,
  SortTarget,
  type TxnRequest,
} from '../../wire/gen/etcdserverpb.js';
import { duplicateKeyIn } from './duplicate-keys.js';

export type Refusal = EtcdError | undefined;

export function validateRange(request: RangeRequest): Refusal {
  if (request.key === '') return Errors.emptyKey;
  if (!isKnown(request.sortOrder, SortOrder.descend)) return Errors.invalidSortOption;
  return isKnown(request.sortTarget, SortTarget.value) ? undefined : Errors.invalidSortOption;
}

function isKnown(value: number, last: number): boolean {
  return value >= 0 && value <= last;
}

export function validatePut(request: PutRequest): Refusal {
  if (request.key === '') return Errors.emptyKey;
  if (request.ignoreValue && request.value.length > 0) return Errors.valueProvided;
  return request.ignoreLease && request.lease !== 0n ? Errors.leaseProvided : undefined;
}

export function validateDeleteRange(request: DeleteRangeRequest): Refusal {
  return request.key === '' ? Errors.emptyKey : undefined;
}

/** Budget and fields of all levels first, then keys that a branch would write twice. */
export function validateTxn(request: TxnRequest, txnOpsMax: number): Refusal {
  const refusal = validateLevel(request, txnOpsMax);
  if (refusal !== undefined) return refusal;
  const isDouble = duplicateKeyIn(request.success) || duplicateKeyIn(request.failure);
  return isDouble ? Errors.duplicateKey : undefined;
}

function validateLevel(request: TxnRequest, budget: number): Refusal {
  const { compare, success, failure } = request;
  const operations = Math.max(compare.length, success.length, failure.length);
  if (operations > budget) return Errors.tooManyOps;
  for (const one of compare) if (one.key === '') return Errors.emptyKey;
  const rest = budget - operations;
  return validateOperations(success, rest) ?? validateOperations(failure, rest);
}

function validateOperations(operations: readonly RequestOp[], budget: number): Refusal {
  for (const operation of operations) {
    const refusal = validateOperation(operation, budget);
    if (refusal !== undefined) return refusal;
  }
  return undefined;
}

function validateOperation(operation: RequestOp, budget: number): Refusal {
  if (operation.requestRange !== undefined) return validateRange(operation.requestRange);
  if (operation.requestPut !== undefined) return validatePut(operation.requestPut);
  if (operation.requestDeleteRange !== undefined) {
    return validateDeleteRange(operation.requestDeleteRange);
  }
  if (operation.requestTxn !== undefined) return validateLevel(operation.requestTxn, budget);
  // An operation that is none: etcd's words for it are those of a missing key.
  return Errors.keyNotFound;
}
