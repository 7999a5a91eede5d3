// Bounds the responses that are being built. Above all, the operations of a transaction can read the
// same records thousands of times.
//
// - No Txn response exceeds `txnBytesMax` plus its largest operation, or comes near the memory limit.
// - Reads run side by side, and a response counts as unread only once it is complete. So those in
//   progress share an eighth of that budget, and only one at a time may exceed it or RANGE_HEAD_BYTES.
//   The others discard their work, once, and start again one after the other as the budget allows.
// - A committed transaction must be applied in full, as on every other member. If its response is
//   too large, also counting those that its client has not read, its ranges are left to a tail. Only
//   if that is impossible, the response is discarded.

import { Code, type EtcdError, Errors, etcdError } from '../../base/errors.js';
import { RANGE_HEAD_BYTES, SEND_BYTES_MAX } from '../../base/limits.js';
import type { DeleteResult, ResponseOptions, TxnResult } from '../../mvcc/answers.js';
import type { TailOptions } from '../../mvcc/tail.js';
import type { Pending } from '../../mvcc/work.js';
import type { ServerCall } from '../../rpc/server-call.js';
import type { MemberView } from '../server-views.js';
import { goOnIfRoom } from './answers.js';

/** The records in a Txn response, without those of its largest operation: a Range has no limit. */
const TXN_RESPONSE_BYTES_MAX = 256 * 1_048_576;
/** A writing Txn may return this much even if its client has not read earlier responses. */
const TXN_RESPONSE_GRANTED_BYTES = 4 * 1_048_576;

/** Deleted records past this size are read as the client consumes them. */
const WRITE_HEAD_BYTES = 524_288;

/** The measured peak RSS of a member beyond a response that it holds whole. */
const RESERVED_BYTES = 116 * 1_048_576;

/** Any read may hold this much. It is also a tenant's head: full collections delay other tenants. */
const SMALL_READ_BYTES = 262_144;
/** The part of the budget for unread responses that the reads in progress may hold in addition. */
const IN_PROGRESS_SHARE = 1 / 8;
/** That part is divided among the heads of this many ranges. Further ones get small heads. */
const FULL_HEADS_MAX = 8;

/** With one more record of the default maximum, a message fits gRPC's default limit of 4 MiB. */
const STREAM_MESSAGE_BYTES_MAX = 2 * 1_048_576;
const STREAM_MESSAGE_BYTES_MIN = 32_768;
const STREAMS_CHECKED_MAX = 64;

const ADVICE = 'read the keys with separate Range requests';

type Budgets = Pick<MemberView['options'], 'unreadResponsesBytes' | 'memoryLimitBytes'>;

function txnBytesMax({ unreadResponsesBytes }: Budgets): number {
  return Math.min(TXN_RESPONSE_BYTES_MAX, unreadResponsesBytes);
}

function limitText(budgets: Budgets): string {
  return `${Math.floor(txnBytesMax(budgets) / 1_048_576)} MiB`;
}

function exceedsMemory({ memoryLimitBytes }: Budgets, sizeBytes: number): boolean {
  return sizeBytes > Math.max(RESERVED_BYTES, memoryLimitBytes - RESERVED_BYTES);
}

/** Beside other operations, even the largest must not take the response past half of the memory. */
function isOverLimit(budgets: Budgets, totalBytes: number, largestBytes: number): boolean {
  const otherBytes = totalBytes - largestBytes;
  if (otherBytes > txnBytesMax(budgets) || exceedsMemory(budgets, totalBytes)) return true;
  return otherBytes > TXN_RESPONSE_GRANTED_BYTES && totalBytes > budgets.memoryLimitBytes / 2;
}

/** `part` is that of the place that the call has reserved. */
export function responseOfWrite(call: ServerCall, budgets: Budgets, part = 1): ResponseOptions {
  const allows = (totalBytes: number, largestBytes: number): boolean =>
    totalBytes <= part * TXN_RESPONSE_GRANTED_BYTES ||
    (!call.isOver() &&
      !isOverLimit(budgets, totalBytes + (call.backlogBytes?.() ?? 0), largestBytes));
  return { space: call.space, allows, headBytes: call.sendsTail ? WRITE_HEAD_BYTES : undefined };
}

/** The budget for unread responses counts all tails in full, so they fit in memory while it lasts. */
export function tailOptions(call: ServerCall): TailOptions {
  return { account: call.origin, mayBuffer: () => !isBudgetSpent(call) };
}

export function discardedError(result: TxnResult, budgets: Budgets): EtcdError {
  return appliedError(result, `and the unread responses before it exceed ${limitText(budgets)}`);
}

export function unsendableError(
  result: DeleteResult | TxnResult,
  sizeBytes: number,
): EtcdError | undefined {
  if (sizeBytes <= SEND_BYTES_MAX) return undefined;
  return appliedError(result, "exceeds gRPC's limit of 2 GiB");
}

/** Clients and proxies would retry ResourceExhausted, which is HTTP 429, and apply the write twice. */
function appliedError(result: DeleteResult | TxnResult, excess: string): EtcdError {
  const outcome =
    result.kind === 'txn'
      ? `txn was applied (revision ${result.revision}, succeeded ${result.succeeded})`
      : `delete was applied (revision ${result.revision}, deleted ${result.deleted})`;
  return etcdError(
    Code.failedPrecondition,
    `etcdserver: the ${outcome}, but its response ${excess}; do not repeat it, ${ADVICE}`,
  );
}

function tooLargeError(budgets: Budgets, sizeBytes: number): EtcdError {
  const memoryMib = Math.floor(budgets.memoryLimitBytes / 1_048_576);
  const message = exceedsMemory(budgets, sizeBytes)
    ? `etcdserver: the response does not fit in the memory limit of ${memoryMib} MiB; read the keys in pages, with a limit`
    : `etcdserver: the txn response exceeds ${limitText(budgets)}; ${ADVICE}`;
  return etcdError(Code.resourceExhausted, message);
}

/** One attempt at a read. */
export interface ReadAttempt extends ResponseOptions {
  /** After the response was discarded: fails the call, or repeats it when it may be large. */
  retryOrFail(): void;
}

export class LargeReads {
  private readonly server: MemberView;
  private holder: ServerCall | undefined;
  private readonly waiting = new Map<ServerCall, () => void>();
  /** Calls that have discarded their work. They read again only as the holder. */
  private readonly deferred = new WeakSet<ServerCall>();
  /** The reads in progress. Only this refers to their work, which has all records read so far. */
  private readonly running = new Map<ServerCall, { readonly work: Pending; sizeBytes: number }>();
  private readonly bytesMax: number;
  /** RangeStream calls, some of which may have ended. */
  private readonly streams = new Set<ServerCall>();

  constructor(server: MemberView) {
    this.server = server;
    this.bytesMax = server.options.unreadResponsesBytes * IN_PROGRESS_SHARE;
  }

  /** How much of a range is read before its response starts; undefined for all of it. */
  headBytes(call: ServerCall): number | undefined {
    if (!call.acceptsTail) return undefined;
    if (call.space !== undefined || this.running.size >= FULL_HEADS_MAX) return SMALL_READ_BYTES;
    return Math.min(RANGE_HEAD_BYTES, this.bytesMax / FULL_HEADS_MAX);
  }

  /** Each stream can hold one unread message, so messages shrink as the streams become many. */
  openStream(call: ServerCall): ResponseOptions {
    this.countStreams();
    this.streams.add(call);
    return {
      space: call.space,
      account: call.origin,
      allows: (totalBytes) => !exceedsMemory(this.server.options, totalBytes),
      messageBytesMax: () => {
        const shareBytes = this.bytesMax / this.countStreams();
        return Math.max(STREAM_MESSAGE_BYTES_MIN, Math.min(STREAM_MESSAGE_BYTES_MAX, shareBytes));
      },
    };
  }

  /** Checks some of them, round-robin, and forgets those that have ended. */
  private countStreams(): number {
    const { streams } = this;
    let left = Math.min(streams.size, STREAMS_CHECKED_MAX);
    for (const call of streams) {
      if (left-- === 0) break;
      streams.delete(call);
      if (!call.isOver()) streams.add(call);
    }
    return streams.size;
  }

  /** A compaction aborts a slow client's tail unless all tails fit in the budget. */
  allowsTail(call: ServerCall): boolean {
    return this.holder === call || !isBudgetSpent(call);
  }

  /** Returns undefined if the call has to wait for its turn, at which `again` runs. */
  begin(call: ServerCall, again: () => void): ReadAttempt | undefined {
    if (this.deferred.has(call) && !this.takeTurn(call)) {
      this.waiting.set(call, again);
      return undefined;
    }
    let refusal: EtcdError | undefined;
    return {
      space: call.space,
      account: call.origin,
      mayBuffer: () => !isBudgetSpent(call),
      allows: (totalBytes, largestBytes) => {
        const { options } = this.server;
        const isTooLarge = isOverLimit(options, totalBytes, largestBytes);
        refusal = isTooLarge ? tooLargeError(options, totalBytes) : undefined;
        return !isTooLarge && this.mayHold(call, totalBytes);
      },
      retryOrFail: () => {
        if (refusal !== undefined) return call.fail(refusal);
        this.deferred.add(call);
        // Other reads need its place, because it may wait for as long as its client does not read.
        call.release?.();
        this.server.host.timers.after(0, () => this.restart(call, again));
      },
    };
  }

  private mayHold(call: ServerCall, sizeBytes: number): boolean {
    const read = this.running.get(call);
    // A read's first step runs before it is listed, and is short.
    if (read === undefined || sizeBytes <= SMALL_READ_BYTES || this.holder === call) return true;
    read.sizeBytes = sizeBytes;
    const totalBytes = [...this.running.values()].reduce((sum, each) => sum + each.sizeBytes, 0);
    if (sizeBytes <= RANGE_HEAD_BYTES && totalBytes <= this.bytesMax) return true;
    return !isBudgetSpent(call) && this.takeTurn(call);
  }

  private takeTurn(call: ServerCall): boolean {
    this.holder ??= call;
    return this.holder === call;
  }

  goOnIfRoom(call: ServerCall, work: Pending, again: () => void): void {
    const cancel = (): void => {
      this.running.get(call)?.work.cancel();
      this.release(call);
    };
    this.running.set(call, { work, sizeBytes: 0 });
    goOnIfRoom(call, { cancel }, again);
  }

  /** Ends an attempt, and passes the turn on if this call has it. */
  release(call: ServerCall): void {
    if (this.running.size > 0) this.running.delete(call);
    if (this.holder !== call) return;
    this.holder = undefined;
    for (const [next, again] of this.waiting) {
      this.waiting.delete(next);
      if (next.isOver()) continue;
      this.holder = next;
      this.server.host.timers.after(0, () => this.restart(next, again));
      return;
    }
  }

  private restart(call: ServerCall, again: () => void): void {
    if (!this.server.isRunning()) call.fail(Errors.stopped);
    if (call.isOver()) this.release(call);
    else again();
  }
}

function isBudgetSpent(call: ServerCall): boolean {
  return call.backlogBytes?.() === Number.POSITIVE_INFINITY;
}
