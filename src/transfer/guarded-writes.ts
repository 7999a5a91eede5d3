// Makes each write of a transaction conditional on its key's mod revision, so that either all keys
// are as expected or nothing is written.
//
// A transaction has no more comparisons than --max-txn-ops, so a nested transaction compares its own
// keys. Its failure alone would let its siblings commit. Its failure branch is therefore a put that
// keeps the value of a key that does not exist. etcd checks the chosen branches before it applies any
// of them, and rejects the whole request with "key not found".

import {
  type Compare,
  CompareResult,
  CompareTarget,
  newCompare,
  newPutRequest,
  newRequestOp,
  type RequestOp,
} from '../wire/gen/etcdserverpb.js';
import type { Change } from './batch-writer.js';

export interface GuardedWrites {
  readonly compare: Compare[];
  readonly success: RequestOp[];
}

/** `operations` contain `changes`. No key may exist under `absentPrefix`. */
export function guardWrites(
  operations: readonly RequestOp[],
  changes: readonly Change[],
  absentPrefix: string,
): GuardedWrites {
  const limits = new Map(changes.map(({ key, modRevisionMax }) => [key, modRevisionMax]));
  const success = operations.map((operation, index) => {
    const nested = operation.requestTxn;
    if (nested === undefined) return operation;
    // etcd rejects a request in which two nested transactions put the same key.
    const requestPut = newPutRequest({ key: absentPrefix + index, ignoreValue: true });
    const compare = comparisonsOf(nested.success, limits);
    const failure = [newRequestOp({ requestPut })];
    return newRequestOp({ requestTxn: { ...nested, compare, failure } });
  });
  return { compare: comparisonsOf(operations, limits), success };
}

function comparisonsOf(
  operations: readonly RequestOp[],
  limits: ReadonlyMap<string, number | undefined>,
): Compare[] {
  return operations.flatMap(({ requestPut, requestDeleteRange }) => {
    const key = (requestPut ?? requestDeleteRange)?.key;
    const limit = key === undefined ? undefined : limits.get(key);
    if (key === undefined || limit === undefined) return [];
    const modRevision = limit + 1;
    return newCompare({ key, target: CompareTarget.mod, result: CompareResult.less, modRevision });
  });
}
