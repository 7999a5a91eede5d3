// Which revisions a request names, in a transaction also those of its ranges: a request is refused
// for them, and what it answers is judged by them.

import type {
  CompactionRequest,
  RequestOp,
  ResponseOp,
  TxnRequest,
  TxnResponse,
} from '../../wire/gen/etcdserverpb.js';
import type { Request, Response } from './history.js';

/** All of them, whichever branch is taken; 0 is the newest one, and no name. */
export function revisionsAsked(request: Request): number[] {
  if (request.kind === 'put' || request.kind === 'delete-range') return [];
  return request.kind === 'txn' ? askedInTxn(request.message) : named(request.message);
}

/** Those at which the request has read, by its answer. */
export function revisionsRead(request: Request, response: Response): number[] {
  if (request.kind === 'range') return named(request.message);
  if (request.kind !== 'txn' || response.kind !== 'txn') return [];
  return readInTxn(request.message, response.message);
}

function named({ revision }: Pick<CompactionRequest, 'revision'>): number[] {
  return revision > 0 ? [revision] : [];
}

function askedInTxn({ success, failure }: TxnRequest): number[] {
  return [...success, ...failure].flatMap(({ requestRange, requestTxn }: RequestOp) => {
    if (requestTxn !== undefined) return askedInTxn(requestTxn);
    return requestRange === undefined ? [] : named(requestRange);
  });
}

function readInTxn(request: TxnRequest, { succeeded, responses }: TxnResponse): number[] {
  const operations = succeeded ? request.success : request.failure;
  return operations.flatMap(({ requestRange, requestTxn }, i) => {
    const response: ResponseOp | undefined = responses[i];
    if (requestTxn !== undefined && response?.responseTxn !== undefined) {
      return readInTxn(requestTxn, response.responseTxn);
    }
    return requestRange === undefined ? [] : named(requestRange);
  });
}
