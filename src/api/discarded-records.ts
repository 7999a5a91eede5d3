// Reads the records of an applied Txn again, after its response was discarded for lack of memory.
//
// A Txn has one revision, so history has the states before and after it, and none in between. That
// suffices for an operation unless the Txn writes into its range both before and after it.

import { concatBytes } from '../base/bytes.js';
import type { OpResult, RangeResult, TxnResult } from '../mvcc/answers.js';
import * as pb from '../wire/gen/etcdserverpb.js';
import { encodeKeyValue } from '../wire/gen/mvccpb.js';

interface Step {
  readonly op: pb.RequestOp;
  readonly result: OpResult;
}

interface Keys {
  readonly key: string;
  readonly rangeEnd?: string;
}

export interface Reread {
  /** Has only ranges. */
  readonly request: pb.TxnRequest;
  complete(read: TxnResult): TxnResult;
}

/** Undefined if history does not have the records. */
export function planReread(request: pb.TxnRequest, applied: TxnResult): Reread | undefined {
  const steps = stepsOf(request, applied);
  const writes = steps.map(writtenBy);
  const before = writes.some(Boolean) ? applied.revision - 1 : applied.revision;
  const positions = new Map<OpResult, number>();
  const success: pb.RequestOp[] = [];
  for (const [i, { op, result }] of steps.entries()) {
    const range = readBy(op);
    if (range === undefined) continue;
    const isWritten = (keys: Keys | undefined): boolean =>
      keys !== undefined && overlap(keys, range);
    let { revision } = range;
    if (revision <= 0) {
      const seesWrite = writes.slice(0, i).some(isWritten);
      if (seesWrite && writes.slice(i).some(isWritten)) return undefined;
      revision = seesWrite ? applied.revision : before;
    }
    positions.set(result, success.length);
    success.push(pb.newRequestOp({ requestRange: { ...range, revision } }));
  }
  const complete = ({ revision, succeeded, responses }: TxnResult, read: TxnResult): TxnResult => {
    const completed = responses.map((result) => {
      if (result.kind === 'txn') return complete(result, read);
      const records = read.responses[positions.get(result) ?? -1];
      return records?.kind === 'range' ? withRecords(result, records) : result;
    });
    return { kind: 'txn', revision, succeeded, responses: completed };
  };
  return { request: pb.newTxnRequest({ success }), complete: (read) => complete(applied, read) };
}

function stepsOf({ success, failure }: pb.TxnRequest, { succeeded, responses }: TxnResult): Step[] {
  return (succeeded ? success : failure).flatMap((op, i) => {
    const result = responses[i];
    return op.requestTxn && result.kind === 'txn' ? stepsOf(op.requestTxn, result) : { op, result };
  });
}

function writtenBy({ op, result }: Step): Keys | undefined {
  const hasDeleted = result.kind === 'delete-range' && result.deleted > 0;
  return hasDeleted ? op.requestDeleteRange : op.requestPut;
}

function readBy({
  requestRange,
  requestPut,
  requestDeleteRange,
}: pb.RequestOp): pb.RangeRequest | undefined {
  const write = requestPut ?? requestDeleteRange;
  if (!write?.prevKv) return requestRange;
  return pb.newRangeRequest({ key: write.key, rangeEnd: requestDeleteRange?.rangeEnd ?? '' });
}

function overlap(one: Keys, other: Keys): boolean {
  return reaches(one, other.key) && reaches(other, one.key);
}

/** Whether the keys end after `key`. */
function reaches({ key: first, rangeEnd = '' }: Keys, key: string): boolean {
  return rangeEnd === '' ? key <= first : rangeEnd === '\0' || key < rangeEnd;
}

function withRecords(result: OpResult, records: RangeResult): OpResult {
  if (result.kind === 'range') return { ...records, revision: result.revision };
  const { kvs } = pb.decodeRangeResponse(concatBytes(records.kvs));
  if (result.kind === 'put') return { ...result, prevKv: kvs[0] && encodeKeyValue(kvs[0]) };
  if (result.kind !== 'delete-range') return result;
  const fields = pb.encodeDeleteRangeResponse(pb.newDeleteRangeResponse({ prevKvs: kvs }));
  return { ...result, prevKvs: [fields], prevKvsBytes: fields.length };
}
