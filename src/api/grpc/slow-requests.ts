// What the log says of a unary call that took too long: whose it was, and what was asked, without
// the values that it carried. In an overload that is said of thousands a second, most of which the
// log leaves out: so what was asked is looked at only for a line that is written.
// Source: etcd server/etcdserver/api/v3rpc/interceptor.go.

import { type LogFields, type Logger, LogTime } from '../../base/log.js';
import { durationText } from '../../base/quantities.js';
import type { DeleteResult, OpResult, RangeResult, TxnResult } from '../../mvcc/answers.js';
import { resultSize } from '../../mvcc/response.js';
import type { RangeAnswer } from '../../mvcc/store.js';
import type { SlowCall } from '../../rpc/grpc/slow-calls.js';
import { ProtobufError } from '../../wire/protobuf.js';
import { CONTENT_CHARACTERS_MAX } from '../../wire/request-text.js';
import { decodeTxnRequest, sizeRequestOp } from '../../wire/gen/etcdserverpb.js';
import { kvMethods } from '../../wire/gen/methods.js';
import { recordOf } from '../methods/records.js';
import type { CallOrigin, CallResult, Peer, ServerCall } from '../../rpc/server-call.js';

/** Go etcd logs this count and size for a method that it does not measure. */
const UNMEASURED = -1;

/** HOT: bench/load range. */
export function noteResult(
  { origin }: ServerCall,
  result: RangeAnswer | DeleteResult | TxnResult,
): void {
  if (origin !== undefined) origin.result = summaryOf(result);
}

function summaryOf(result: RangeAnswer | DeleteResult | TxnResult): CallResult {
  const sizeBytes = resultSize(result);
  if (result.kind === 'delete-range')
    return { count: result.deleted, succeeded: true, returnedCounts: [], sizeBytes };
  if (result.kind === 'txn') {
    const returnedCounts = result.responses.filter(isRange).map(returnedCount);
    return { count: 0, succeeded: result.succeeded, returnedCounts, sizeBytes };
  }
  return {
    count: result.count,
    succeeded: true,
    returnedCounts: [result.kvsCount + (result.tailCount ?? 0)],
    sizeBytes: sizeBytes + (result.tail?.sizeBytes ?? 0),
  };
}

const isRange = (result: OpResult): result is RangeResult => result.kind === 'range';
const returnedCount = ({ kvsCount }: RangeResult): number => kvsCount;

/** What is no message was refused as such, after it had waited to be let in. */
function contentOf({ path, request }: Pick<CallOrigin, 'path' | 'request'>): string {
  if (request === undefined) return '';
  try {
    const record = recordOf(path);
    return record?.logText?.(record.request.decode(request)) ?? '';
  } catch (error) {
    if (!(error instanceof ProtobufError)) throw error;
    return '';
  }
}

export function logSlowRequest(log: Logger, call: SlowCall, user = ''): void {
  const { path, peer, answerBytes, result, startWallUs, tookUs, count } = call;
  const isMeasured = recordOf(path)?.logText !== undefined;
  log.warn('request stats', {
    'start time': new LogTime(startWallUs),
    'time spent': durationText(tookUs),
    ...callerFields(peer, user),
    'response type': path,
    get 'request count'() {
      return isMeasured ? measureRequest(call).count : UNMEASURED;
    },
    get 'request size'() {
      return isMeasured ? measureRequest(call).sizeBytes : UNMEASURED;
    },
    'response count': isMeasured ? (result?.count ?? 0) : UNMEASURED,
    'response size': isMeasured ? answerBytes : UNMEASURED,
    ...(count > 1 && { 'request-count': count }),
    get 'request content'() {
      return contentOf(call).slice(0, CONTENT_CHARACTERS_MAX);
    },
  });
}

/** Of a transaction, only the operations that have run count. */
function measureRequest({ path, request, result }: SlowCall): { count: number; sizeBytes: number } {
  if (path !== kvMethods.txn.path)
    return { count: path === kvMethods.put.path ? 1 : 0, sizeBytes: request.length };
  if (result === undefined) return { count: 0, sizeBytes: 0 };
  const operations = decodeTxnRequest(request)[result.succeeded ? 'success' : 'failure'];
  const sizeBytes = operations.reduce((sum, one) => sum + sizeRequestOp(one), 0);
  return { count: operations.length, sizeBytes };
}

/** Adds a request to the fields of `apply request took too long`. */
export function withRequest(fields: LogFields, call: CallOrigin, user: string): LogFields {
  return {
    ...fields,
    ...callerFields(call.peer, user),
    get request() {
      return contentOf(call).slice(0, CONTENT_CHARACTERS_MAX);
    },
    response: readResponseText(call),
    ...(call.errorMessage !== '' && { error: call.errorMessage }),
  };
}

function readResponseText({ path, result }: CallOrigin): string {
  if (result === undefined) return '';
  const ranges = result.returnedCounts.map((count) => `range_response_count:${count}`).join(' ');
  return `${path === kvMethods.txn.path ? `responses:<${ranges}>` : ranges} size:${result.sizeBytes}`;
}

function callerFields({ address }: Peer, user: string): LogFields {
  const remote = address.kind === 'tcp' ? `${address.host}:${address.port}` : address.path;
  return user === '' ? { remote } : { remote, user: user.slice(0, CONTENT_CHARACTERS_MAX) };
}
