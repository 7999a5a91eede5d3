// Whether one branch of a transaction would write a key twice in its one revision.
//
// Puts conflict with puts of the same key and with deletes that cover it; deletes may overlap each
// other. A nested transaction's two branches are alternatives: each is judged against what encloses
// it, not against the other. Two gaps of the real server are kept, because what it accepts is in
// logs and clients rely on it: a delete whose range_end is "\0" (everything from the key on) is
// never seen to cover a put, and of two sibling nested transactions only the later one's puts are
// held against the earlier one's deletes, not the other way round.
// Source: etcd server/etcdserver/api/v3rpc/key.go (checkIntervals).

import type { RequestOp, TxnRequest } from '../../wire/gen/etcdserverpb.js';

/** Half-open [from, end) over latin1 keys. */
interface Interval {
  readonly from: string;
  readonly end: string;
}

interface Written {
  readonly puts: Set<string>;
  readonly deletes: Interval[];
}

export function duplicateKeyIn(operations: readonly RequestOp[]): boolean {
  return writtenBy(operations) === undefined;
}

/** What a branch may write; undefined if it writes a key twice. */
function writtenBy(operations: readonly RequestOp[]): Written | undefined {
  const deletes: Interval[] = [];
  for (const { requestDeleteRange: request } of operations) {
    if (request !== undefined) deletes.push(intervalOf(request.key, request.rangeEnd));
  }
  merge(deletes);
  const puts = nestedPuts(operations, deletes);
  if (puts === undefined) return undefined;
  for (const { requestPut: request } of operations) {
    if (request === undefined) continue;
    if (puts.has(request.key) || covers(deletes, request.key)) return undefined;
    puts.add(request.key);
  }
  return { puts, deletes };
}

/**
 * Puts of the nested transactions; their deletes are added to `deletes` as each is passed.
 * undefined: a conflict.
 */
function nestedPuts(
  operations: readonly RequestOp[],
  deletes: Interval[],
): Set<string> | undefined {
  const puts = new Set<string>();
  for (const { requestTxn: txn } of operations) {
    if (txn === undefined) continue;
    const success = writtenBy(txn.success);
    const failure = success === undefined ? undefined : writtenBy(txn.failure);
    if (success === undefined || failure === undefined) return undefined;
    for (const key of success.puts) {
      if (puts.has(key) || covers(deletes, key)) return undefined;
      puts.add(key);
    }
    for (const key of failure.puts) {
      // The same key in both branches is one key: only one of them runs.
      const isTwin = success.puts.has(key);
      if (!isTwin && (puts.has(key) || covers(deletes, key))) return undefined;
      puts.add(key);
    }
    for (const range of [...success.deletes, ...failure.deletes]) deletes.push(range);
    if (success.deletes.length + failure.deletes.length > 0) merge(deletes);
  }
  return puts;
}

/** Makes the intervals sorted and disjoint: a nested transaction can have 100,000 deletes and puts. */
function merge(intervals: Interval[]): void {
  if (intervals.length < 2) return;
  intervals.sort((a, b) => (a.from < b.from ? -1 : a.from > b.from ? 1 : 0));
  let last = 0;
  for (const interval of intervals) {
    const { from, end } = intervals[last];
    if (interval.end <= interval.from || interval.end <= end) continue;
    if (interval.from <= end) intervals[last] = { from, end: interval.end };
    else intervals[++last] = interval;
  }
  intervals.length = last + 1;
}

function covers(deletes: readonly Interval[], key: string): boolean {
  let low = 0;
  for (let high = deletes.length; low < high; ) {
    const middle = (low + high) >>> 1;
    if (deletes[middle].from <= key) low = middle + 1;
    else high = middle;
  }
  return low > 0 && key < deletes[low - 1].end;
}

/** A single key is the interval up to its direct successor; "\0" as end covers nothing here. */
function intervalOf(key: string, rangeEnd: string): Interval {
  return { from: key, end: rangeEnd === '' ? `${key}\0` : rangeEnd };
}

/**
 * Whether a put can follow a delete from a key onwards that covers it. After a compaction at that
 * revision, Go etcd has lost the put's record, and crashes when it reads the key.
 */
export function putsAfterOpenDelete({ success, failure }: TxnRequest): boolean {
  return openDeleteFrom(success, undefined) === true || openDeleteFrom(failure, undefined) === true;
}

/** The lowest key from which the operations or `from` delete everything; true if a put follows. */
function openDeleteFrom(
  operations: readonly RequestOp[],
  from: string | undefined,
): string | undefined | true {
  let lowest = from;
  for (const { requestPut, requestDeleteRange, requestTxn } of operations) {
    if (requestPut !== undefined && lowest !== undefined && requestPut.key >= lowest) return true;
    if (requestDeleteRange?.rangeEnd === '\0') lowest = lowerOf(lowest, requestDeleteRange.key);
    if (requestTxn === undefined) continue;
    const success = openDeleteFrom(requestTxn.success, lowest);
    const failure = openDeleteFrom(requestTxn.failure, lowest);
    if (success === true || failure === true) return true;
    lowest = lowerOf(success, failure);
  }
  return lowest;
}

function lowerOf(a: string | undefined, b: string | undefined): string | undefined {
  return a === undefined || (b !== undefined && b < a) ? b : a;
}
