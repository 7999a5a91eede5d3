// What a request would answer and change if it stood at a given place of the history: etcd's
// rules for puts, deletions and transactions, in their plainest form.
//
// A transaction decides first and acts afterwards: all comparisons, also those of nested
// transactions, look at the state before it. Its operations see one another's changes, which
// share one revision; a range that names one sees that. Source: etcd server/etcdserver/txn/txn.go.

import { fail } from '../../base/assert.js';
import {
  type Compare,
  CompareResult,
  CompareTarget,
  type DeleteRangeRequest,
  type DeleteRangeResponse,
  newDeleteRangeResponse,
  newPutResponse,
  newRangeResponse,
  newResponseOp,
  newTxnResponse,
  type PutRequest,
  type PutResponse,
  type RequestOp,
  type ResponseOp,
  type TxnRequest,
  type TxnResponse,
} from '../../wire/gen/etcdserverpb.js';
import type { Request, Response } from './history.js';
import { type Change, type KeyState, keysWithin, keyValueOf, rangeOf, type View } from './model.js';

export interface Evaluation {
  /** Headers are left out. */
  readonly response: Response;
  /** In the order of their sub revisions; none: the request makes no revision. */
  readonly changes: readonly Change[];
}

/** `before`: the state at `revision`. undefined: the request would be refused. */
export function evaluate(
  request: Extract<Request, { kind: 'range' | 'put' | 'delete-range' | 'txn' }>,
  before: View,
  revision: number,
): Evaluation | undefined {
  const draft = new Draft(before, revision + 1);
  const response = respond(request, draft);
  return response === undefined ? undefined : { response, changes: draft.changes };
}

function respond(
  request: Extract<Request, { kind: 'range' | 'put' | 'delete-range' | 'txn' }>,
  draft: Draft,
): Response | undefined {
  switch (request.kind) {
    case 'range':
      return { kind: 'range', message: newRangeResponse(rangeOf(draft, request.message)) };
    case 'put': {
      const message = put(draft, request.message);
      return message === undefined ? undefined : { kind: 'put', message };
    }
    case 'delete-range':
      return { kind: 'delete-range', message: deleteRange(draft, request.message) };
    case 'txn': {
      const message = transact(draft, request.message, draft.before);
      return message === undefined ? undefined : { kind: 'txn', message };
    }
  }
}

/** A state, and changes over it that are not committed. */
class Draft implements View {
  readonly before: View;
  readonly changes: Change[] = [];
  readonly revision: number;

  constructor(before: View, revision: number) {
    this.before = before;
    this.revision = revision;
  }

  stateOf(key: string): KeyState | undefined {
    const change = this.changes.findLast((each) => each.key === key);
    return change === undefined ? this.before.stateOf(key) : change.state;
  }

  at(revision: number): View {
    return this.before.at(revision);
  }

  keysIn(key: string, rangeEnd: string): string[] {
    const known = this.before.keysIn(key, rangeEnd);
    if (this.changes.length === 0) return known;
    const all = new Set([...known, ...this.changes.map((change) => change.key)]);
    return keysWithin([...all].sort(), key, rangeEnd).filter(
      (each) => this.stateOf(each) !== undefined,
    );
  }
}

/** undefined: refused, since there is no value to keep. */
function put(draft: Draft, request: PutRequest): PutResponse | undefined {
  const { key, ignoreValue, prevKv } = request;
  const before = draft.stateOf(key);
  if (ignoreValue && before === undefined) return undefined;
  const state = {
    createRevision: before?.createRevision ?? draft.revision,
    modRevision: draft.revision,
    version: (before?.version ?? 0) + 1,
    value: ignoreValue && before !== undefined ? before.value : request.value,
  };
  draft.changes.push({ key, state });
  return newPutResponse(
    prevKv && before !== undefined ? { prevKv: keyValueOf(key, before) } : undefined,
  );
}

function deleteRange(draft: Draft, request: DeleteRangeRequest): DeleteRangeResponse {
  const doomed = draft.keysIn(request.key, request.rangeEnd);
  const prevKvs = doomed.flatMap((key) => {
    const state = draft.stateOf(key);
    return request.prevKv && state !== undefined ? [keyValueOf(key, state)] : [];
  });
  for (const key of doomed) draft.changes.push({ key, state: undefined });
  return newDeleteRangeResponse({ deleted: doomed.length, prevKvs });
}

function transact(draft: Draft, request: TxnRequest, decided: View): TxnResponse | undefined {
  const succeeded = request.compare.every((compare) => holds(compare, decided));
  const responses: ResponseOp[] = [];
  for (const operation of succeeded ? request.success : request.failure) {
    const response = operate(draft, operation, decided);
    if (response === undefined) return undefined;
    responses.push(response);
  }
  return newTxnResponse({ succeeded, responses });
}

function operate(draft: Draft, operation: RequestOp, decided: View): ResponseOp | undefined {
  const { requestRange, requestPut, requestDeleteRange, requestTxn } = operation;
  if (requestRange !== undefined) {
    const { revision } = requestRange;
    // The revision that the transaction makes is still to come for all of it.
    if (revision >= draft.revision) return undefined;
    const view = revision > 0 ? draft.at(revision) : draft;
    return newResponseOp({ responseRange: newRangeResponse(rangeOf(view, requestRange)) });
  }
  if (requestDeleteRange !== undefined) {
    return newResponseOp({ responseDeleteRange: deleteRange(draft, requestDeleteRange) });
  }
  if (requestPut !== undefined) {
    const responsePut = put(draft, requestPut);
    return responsePut === undefined ? undefined : newResponseOp({ responsePut });
  }
  if (requestTxn === undefined) return fail('an operation has content');
  const responseTxn = transact(draft, requestTxn, decided);
  return responseTxn === undefined ? undefined : newResponseOp({ responseTxn });
}

/** Over a range every key must hold; a missing key has zeros, and no value. */
function holds(compare: Compare, view: View): boolean {
  const keys = view.keysIn(compare.key, compare.rangeEnd);
  if (keys.length === 0) {
    return compare.target !== CompareTarget.value && relates(compare, order(compare, undefined));
  }
  return keys.every((key) => relates(compare, order(compare, view.stateOf(key))));
}

function relates(compare: Compare, difference: number): boolean {
  if (compare.result === CompareResult.equal) return difference === 0;
  if (compare.result === CompareResult.notEqual) return difference !== 0;
  return compare.result === CompareResult.greater ? difference > 0 : difference < 0;
}

/** Negative, 0 or positive: the key's side against the request's. */
function order(compare: Compare, state: KeyState | undefined): number {
  switch (compare.target) {
    case CompareTarget.version:
      return (state?.version ?? 0) - (compare.version ?? 0);
    case CompareTarget.create:
      return (state?.createRevision ?? 0) - (compare.createRevision ?? 0);
    case CompareTarget.mod:
      return (state?.modRevision ?? 0) - (compare.modRevision ?? 0);
    case CompareTarget.value:
      return orderOfBytes(state?.value ?? NO_BYTES, compare.value ?? NO_BYTES);
    default:
      return fail('leases are not part of the model');
  }
}

const NO_BYTES = new Uint8Array(0);

function orderOfBytes(a: Uint8Array, b: Uint8Array): number {
  const length = Math.min(a.length, b.length);
  for (let i = 0; i < length; i++) {
    const difference = (a[i] ?? 0) - (b[i] ?? 0);
    if (difference !== 0) return difference;
  }
  return a.length - b.length;
}
