// Makes Go etcd 3.5 and 3.6 check the ranges of a Txn that writes.
//
// Their members drop the top-level ranges of a Txn that they did not receive, before any check. If
// such a range fails the Txn elsewhere, they still apply its writes. They keep nested transactions,
// so each range that can fail is proposed as a nested Txn of its own. Every member then decides at
// the same log position, which a check before proposing could not ensure.
// Source: etcd 3.6 server/etcdserver/server.go (removeNeedlessRangeReqs).

import { compareVersions, type SemanticVersion } from '../base/version.js';
import type { OpResult, TxnResult } from '../mvcc/answers.js';
import {
  newRequestOp,
  newTxnRequest,
  type RequestOp,
  type TxnRequest,
} from '../wire/gen/etcdserverpb.js';
import type { MemberView } from './server-views.js';

const CHECKS_ALL_RANGES: SemanticVersion = { major: 3, minor: 7, patch: 0 };

/** The Txn to propose instead of `request`, or undefined if it needs no change. */
export function nestRanges(
  request: TxnRequest,
  { membership, auth }: MemberView['state'],
): TxnRequest | undefined {
  const version = membership.clusterVersion();
  if (version !== undefined && compareVersions(version, CHECKS_ALL_RANGES) >= 0) return undefined;
  const canFail = ({ requestRange }: RequestOp): boolean =>
    requestRange !== undefined && (requestRange.revision !== 0 || auth.isEnabled);
  const { success, failure } = request;
  if (!success.some(canFail) && !failure.some(canFail)) return undefined;
  const nest = (op: RequestOp): RequestOp =>
    canFail(op) ? newRequestOp({ requestTxn: newTxnRequest({ success: [op] }) }) : op;
  return { ...request, success: success.map(nest), failure: failure.map(nest) };
}

/** Turns the result of `nestRanges(request)` into the result of `request`. */
export function unnestRanges(result: TxnResult, request: TxnRequest): TxnResult {
  const ops = result.succeeded ? request.success : request.failure;
  const unnest = (response: OpResult, index: number): OpResult =>
    response.kind === 'txn' && ops[index].requestRange !== undefined
      ? response.responses[0]
      : response;
  return { ...result, responses: result.responses.map(unnest) };
}
