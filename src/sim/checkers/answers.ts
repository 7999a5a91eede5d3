// Comparing what a member answered and published with what the model says. Headers inside answers
// are left out: outside they are judged as places in the history, inside transactions they say
// nothing new.

import { bytesEqual } from '../../base/bytes.js';
import {
  type DeleteRangeResponse,
  decodeResponseHeader,
  type PutResponse,
  type RangeResponse,
  type ResponseOp,
  type TxnResponse,
} from '../../wire/gen/etcdserverpb.js';
import { decodeKeyValue, type KeyValue } from '../../wire/gen/mvccpb.js';
import type { PublishedChange, Response } from './history.js';
import type { Change } from './model.js';

/** In every answer of etcd the header is field 1; errors have no bytes. */
export function headerRevision(bytes: Uint8Array): number | undefined {
  const [tag, length] = bytes;
  if (tag !== 0x0a || length === undefined || length > 0x7f) return undefined;
  return decodeResponseHeader(bytes.subarray(2, 2 + length)).revision;
}

/** Whether an answer says that something was written. */
export function hasWritten(response: Response): boolean {
  if (response.kind === 'put') return true;
  if (response.kind === 'delete-range') return response.message.deleted > 0;
  return response.kind === 'txn' && transactionHasWritten(response.message);
}

function transactionHasWritten({ responses }: TxnResponse): boolean {
  return responses.some(
    ({ responsePut, responseDeleteRange, responseTxn }) =>
      responsePut !== undefined ||
      (responseDeleteRange !== undefined && responseDeleteRange.deleted > 0) ||
      (responseTxn !== undefined && transactionHasWritten(responseTxn)),
  );
}

export function sameResponse(a: Response, b: Response): boolean {
  switch (a.kind) {
    case 'range':
      return b.kind === 'range' && sameRange(a.message, b.message);
    case 'put':
      return b.kind === 'put' && samePut(a.message, b.message);
    case 'delete-range':
      return b.kind === 'delete-range' && sameDelete(a.message, b.message);
    case 'txn':
      return b.kind === 'txn' && sameTxn(a.message, b.message);
    default:
      return a.kind === b.kind;
  }
}

function sameRange(a: RangeResponse, b: RangeResponse): boolean {
  return a.count === b.count && a.more === b.more && sameList(a.kvs, b.kvs, sameKeyValue);
}

function samePut(a: PutResponse, b: PutResponse): boolean {
  return sameOptional(a.prevKv, b.prevKv, sameKeyValue);
}

function sameDelete(a: DeleteRangeResponse, b: DeleteRangeResponse): boolean {
  return a.deleted === b.deleted && sameList(a.prevKvs, b.prevKvs, sameKeyValue);
}

function sameTxn(a: TxnResponse, b: TxnResponse): boolean {
  return a.succeeded === b.succeeded && sameList(a.responses, b.responses, sameOperation);
}

function sameOperation(a: ResponseOp, b: ResponseOp): boolean {
  return (
    sameOptional(a.responseRange, b.responseRange, sameRange) &&
    sameOptional(a.responsePut, b.responsePut, samePut) &&
    sameOptional(a.responseDeleteRange, b.responseDeleteRange, sameDelete) &&
    sameOptional(a.responseTxn, b.responseTxn, sameTxn)
  );
}

function sameKeyValue(a: KeyValue, b: KeyValue): boolean {
  return (
    a.key === b.key &&
    a.createRevision === b.createRevision &&
    a.modRevision === b.modRevision &&
    a.version === b.version &&
    a.lease === b.lease &&
    bytesEqual(a.value, b.value)
  );
}

function sameOptional<T>(a: T | undefined, b: T | undefined, same: (a: T, b: T) => boolean) {
  return a === undefined || b === undefined ? a === b : same(a, b);
}

function sameList<T>(a: readonly T[], b: readonly T[], same: (a: T, b: T) => boolean): boolean {
  return a.length === b.length && a.every((one, i) => sameOptional(one, b[i], same));
}

/** Whether the member published just these changes, in this order. */
export function samePublication(
  published: readonly PublishedChange[],
  changes: readonly Change[],
): boolean {
  if (published.length !== changes.length) return false;
  return published.every((one, i) => {
    const change = changes[i];
    return change !== undefined && sameChange(one, change);
  });
}

function sameChange(published: PublishedChange, change: Change): boolean {
  const { key, state } = change;
  if (published.key !== key || published.tombstone !== (state === undefined)) return false;
  if (state === undefined) return true;
  const stored = decodeKeyValue(published.bytes);
  return (
    stored.key === key &&
    stored.createRevision === state.createRevision &&
    stored.modRevision === state.modRevision &&
    stored.version === state.version &&
    bytesEqual(stored.value, state.value)
  );
}
