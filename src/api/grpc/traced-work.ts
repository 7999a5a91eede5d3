// What a traced call tells of its request, and of its way through raft: attributes and events with
// etcd's names. Keys are told, values are not; of a long key the beginning.
//
// Methods ask for attributes only where the call has a trace.
// Source: etcd server/etcdserver/{v3_server,tracing}.go, api/v3rpc/watch.go.

import { fromLatin1, fromUtf8 } from '../../base/bytes.js';
import { Code, type EtcdError, isEtcdError } from '../../base/errors.js';
import { SPAN_TEXT_BYTES_MAX } from '../../base/limits.js';
import { isReadOnlyTxn } from '../../mvcc/transaction.js';
import type { SpanAttributes } from '../../rpc/call-trace.js';
import type { ServerCall } from '../../rpc/server-call.js';
import type { Answer } from '../../server/state/applied.js';
import type { Proposal } from '../../server/requests/propose.js';
import type {
  RangeRequest,
  RequestOp,
  TxnRequest,
  WatchCreateRequest,
} from '../../wire/gen/etcdserverpb.js';
import type { WriteServer } from '../server-views.js';

/** Nobody knows what became of a request with such an answer, or it has never left. */
const LOST: ReadonlySet<number> = new Set([Code.unavailable, Code.deadlineExceeded]);
const NO_LEASE = -1n;

/** Proposes a request of this call. */
export function writeTraced(
  server: WriteServer,
  call: ServerCall,
  proposal: Proposal,
  answer: Answer,
): void {
  const { trace } = call;
  if (trace === undefined) {
    server.write(proposal, answer, call);
    return;
  }
  let isRefused = false;
  let isSent = false;
  const traced: Answer = (outcome) => {
    isRefused = !isSent;
    const isLost = isEtcdError(outcome) && (isRefused || LOST.has(outcome.code));
    if (isLost) trace.event('exception', exceptionAttributes(outcome));
    else trace.event('Receive raft result');
    answer(outcome);
  };
  server.write(proposal, traced, call);
  isSent = true;
  if (!isRefused) trace.event('Send raft proposal');
}

/** The type is that of all such errors in etcd. */
function exceptionAttributes({ message }: EtcdError): SpanAttributes {
  return { 'exception.type': '*errors.errorString', 'exception.message': message };
}

export function keyText(key: string | undefined): string {
  return fromUtf8(fromLatin1((key ?? '').slice(0, SPAN_TEXT_BYTES_MAX)));
}

export function keysAttributes(range: { key: string; rangeEnd: string }): SpanAttributes {
  return { range_begin: keyText(range.key), range_end: keyText(range.rangeEnd) };
}

export function rangeAttributes(request: RangeRequest): SpanAttributes {
  const { revision, limit, countOnly } = request;
  return { ...keysAttributes(request), rev: revision, limit, count_only: countOnly };
}

export function txnAttributes(request: TxnRequest): SpanAttributes {
  const { compare, success, failure } = request;
  const put = success.find(({ requestPut }) => requestPut !== undefined)?.requestPut;
  return {
    compare_first_key: keyText(compare.find(({ key }) => key !== '')?.key),
    success_first_key: keyText(success.map(keyOf).find((key) => key !== '')),
    success_first_type: success.map(typeOf).find((type) => type !== '') ?? '',
    success_first_lease: put?.lease ?? NO_LEASE,
    compare_len: compare.length,
    success_len: success.length,
    failure_len: failure.length,
    read_only: isReadOnlyTxn(request),
  };
}

function keyOf({ requestPut, requestRange, requestDeleteRange }: RequestOp): string {
  return (requestPut ?? requestRange ?? requestDeleteRange)?.key ?? '';
}

function typeOf({ requestPut, requestRange, requestDeleteRange, requestTxn }: RequestOp): string {
  if (requestPut !== undefined) return 'put';
  if (requestRange !== undefined) return 'range';
  if (requestDeleteRange !== undefined) return 'delete_range';
  return requestTxn === undefined ? '' : 'txn';
}

/** An end of one zero byte stands for "all that follow", which is told as none. */
export function watchAttributes(key: string, request: WatchCreateRequest): SpanAttributes {
  const { rangeEnd, startRevision, progressNotify, prevKv, fragment } = request;
  return {
    key: keyText(key),
    range_end: rangeEnd === '\0' ? '' : keyText(rangeEnd),
    start_rev: startRevision,
    progress_notify: progressNotify,
    prev_kv: prevKv,
    fragment,
  };
}
