// What log entries ask for, without applying them.

import { decodeV2Request } from '../../server/v2-store/v2-requests.js';
import { ProtobufError } from '../../wire/protobuf.js';
import {
  decodeInternalRaftRequest,
  type InternalRaftRequest,
  newInternalRaftRequest,
  type PutRequest,
  type TxnRequest,
} from '../../wire/gen/etcdserverpb.js';
import { type Entry, EntryType } from '../../wire/gen/raftpb.js';

export interface KeyRange {
  readonly key: string;
  readonly rangeEnd?: string;
}

/** Of both branches of a transaction. */
export interface Operations {
  readonly puts: PutRequest[];
  readonly deletes: KeyRange[];
  readonly compares: KeyRange[];
  /** Of the ranges that name one. */
  readonly readRevisions: number[];
}

/** Empty for an entry that is not a v3 request. */
export function requestOf(entry: Entry): InternalRaftRequest {
  const { type = EntryType.normal, data } = entry;
  if (type !== EntryType.normal || !data?.length || decodeV2Request(entry) !== undefined)
    return newInternalRaftRequest();
  try {
    return decodeInternalRaftRequest(data);
  } catch (error) {
    if (error instanceof ProtobufError) return newInternalRaftRequest();
    throw error;
  }
}

export function operationsOf({ put, deleteRange, txn }: InternalRaftRequest): Operations {
  const operations: Operations = { puts: [], deletes: [], compares: [], readRevisions: [] };
  if (put) operations.puts.push(put);
  if (deleteRange) operations.deletes.push(deleteRange);
  const txns: TxnRequest[] = txn ? [txn] : [];
  for (const { compare, success, failure } of txns) {
    for (const range of compare) operations.compares.push(range);
    for (const { requestRange, requestPut, requestDeleteRange, requestTxn } of [
      ...success,
      ...failure,
    ]) {
      if (requestRange && requestRange.revision > 0)
        operations.readRevisions.push(requestRange.revision);
      if (requestPut) operations.puts.push(requestPut);
      if (requestDeleteRange) operations.deletes.push(requestDeleteRange);
      if (requestTxn) txns.push(requestTxn);
    }
  }
  return operations;
}

/** Whether its effect depends on earlier keys, leases or permissions. */
export function isConditional(request: InternalRaftRequest): boolean {
  const { puts, compares } = operationsOf(request);
  if (compares.length > 0 || request.header?.username) return true;
  return puts.some((put) => put.lease !== 0n || put.ignoreValue || put.ignoreLease);
}

/** Whether it may change which later writes are rejected. */
export function changesAccess(request: InternalRaftRequest): boolean {
  return ACCESS_CHANGES.some((kind) => request[kind] !== undefined);
}

const ACCESS_CHANGES = [
  ...['alarm', 'authEnable', 'authDisable', 'authUserAdd', 'authUserDelete'],
  ...['authUserChangePassword', 'authUserGrantRole', 'authUserRevokeRole', 'authRoleAdd'],
  ...['authRoleDelete', 'authRoleGrantPermission', 'authRoleRevokePermission'],
] as const;
