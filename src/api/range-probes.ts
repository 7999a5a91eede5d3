// Makes Go etcd 3.5 and 3.6 check the ranges of a Txn that writes.
//
// Their members drop the top-level ranges of a Txn that they did not receive, before any check. If
// such a range fails the Txn elsewhere, they still apply its writes. They keep nested transactions,
// so each branch gets a last one that fails whenever one of its ranges does, and reads no value. Every
// member then decides at the same log position, which a check before proposing could not ensure.
// Source: etcd 3.6 server/etcdserver/server.go (removeNeedlessRangeReqs).

import { compareVersions, type SemanticVersion } from '../base/version.js';
import type { TxnResult } from '../mvcc/answers.js';
import {
  newRangeRequest,
  newRequestOp,
  newTxnRequest,
  type RangeRequest,
  type RequestOp,
  type TxnRequest,
} from '../wire/gen/etcdserverpb.js';
import type { MemberView } from './server-views.js';

const CHECKS_ALL_RANGES: SemanticVersion = { major: 3, minor: 7, patch: 0 };

/** The Txn to propose instead of `request`, or undefined if it needs no change. */
export function addProbes(
  request: TxnRequest,
  { membership, auth }: MemberView['state'],
): TxnRequest | undefined {
  const version = membership.clusterVersion();
  if (version !== undefined && compareVersions(version, CHECKS_ALL_RANGES) >= 0) return undefined;
  const success = withProbe(request.success, auth.isEnabled);
  const failure = withProbe(request.failure, auth.isEnabled);
  if (success === request.success && failure === request.failure) return undefined;
  return { ...request, success, failure };
}

/** Turns the result of `addProbes(request)` into the result of `request`. */
export function removeProbes(result: TxnResult, request: TxnRequest): TxnResult {
  const { length } = result.succeeded ? request.success : request.failure;
  return { ...result, responses: result.responses.slice(0, length) };
}

/** Revisions are checked in the branch that runs, and permissions in both. */
function withProbe(ops: TxnRequest['success'], checksPermissions: boolean): TxnRequest['success'] {
  const ranges = ops.flatMap(({ requestRange }) => requestRange ?? []);
  const success = ranges.filter(({ revision }) => revision !== 0).map(revisionProbe);
  const failure = checksPermissions ? ranges.map(permissionProbe) : [];
  if (success.length + failure.length === 0) return ops;
  return [...ops, newRequestOp({ requestTxn: newTxnRequest({ success, failure }) })];
}

/** Counts at most one key, and needs no permission that the range does not need. */
function revisionProbe({ key, rangeEnd, revision }: RangeRequest): RequestOp {
  const includesKey = rangeEnd === '' || rangeEnd === '\0' || key < rangeEnd;
  const range = { key, rangeEnd: includesKey ? '' : rangeEnd, revision, countOnly: true };
  return newRequestOp({ requestRange: newRangeRequest(range) });
}

function permissionProbe({ key, rangeEnd }: RangeRequest): RequestOp {
  return newRequestOp({ requestRange: newRangeRequest({ key, rangeEnd }) });
}
