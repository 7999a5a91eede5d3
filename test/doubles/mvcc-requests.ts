// Short words for requests to a store and for its answers, for tests of the store.

import assert from 'node:assert/strict';
import { fromLatin1 } from '../../src/base/bytes.js';
import { type EtcdError, isEtcdError } from '../../src/base/errors.js';
import type { OpResult, RangeResult } from '../../src/mvcc/answers.js';
import { keyValuesOf } from '../../src/mvcc/response.js';
import {
  type DeleteRangeRequest,
  newDeleteRangeRequest,
  newPutRequest,
  newRangeRequest,
  newRequestOp,
  newTxnRequest,
  type PutRequest,
  type RangeRequest,
  type RequestOp,
  type TxnRequest,
} from '../../src/wire/gen/etcdserverpb.js';
import { memoryBackends } from '../harness/memory-backend.js';
import { MvccWorld } from './mvcc-world.js';

export function world(options: { batchLimit?: number; lookUs?: number } = {}): MvccWorld {
  return new MvccWorld(memoryBackends, options);
}

export function put(key: string, value = '', more: Partial<PutRequest> = {}): RequestOp {
  return newRequestOp({ requestPut: newPutRequest({ key, value: fromLatin1(value), ...more }) });
}

export function range(key: string, rangeEnd = '', more: Partial<RangeRequest> = {}): RequestOp {
  return newRequestOp({ requestRange: newRangeRequest({ key, rangeEnd, ...more }) });
}

export function del(key: string, rangeEnd = '', more: Partial<DeleteRangeRequest> = {}): RequestOp {
  const request = newDeleteRangeRequest({ key, rangeEnd, ...more });
  return newRequestOp({ requestDeleteRange: request });
}

export function txn(success: RequestOp[], more: Partial<TxnRequest> = {}): TxnRequest {
  return newTxnRequest({ success, ...more });
}

export function nested(request: TxnRequest): RequestOp {
  return newRequestOp({ requestTxn: request });
}

/** The result, which must not be a refusal. */
export function ok<T>(answer: T | EtcdError): T {
  if (isEtcdError(answer)) assert.fail(answer.message);
  return answer;
}

export function keysOf(answer: RangeResult | EtcdError): string[] {
  return keyValuesOf(ok(answer)).map((kv) => kv.key);
}

/** What a result says, in short. */
export function told(result: OpResult | EtcdError): unknown {
  if (isEtcdError(result)) return result.message;
  if (result.kind === 'range') return ['range', result.revision, keysOf(result).join('')];
  if (result.kind === 'put') return ['put', result.revision];
  if (result.kind === 'delete-range') return ['delete', result.revision, result.deleted];
  if (result.kind === 'empty') return ['empty'];
  return ['txn', result.succeeded, result.responses.map(told)];
}
