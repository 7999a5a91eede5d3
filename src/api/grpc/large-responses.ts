// Bounds the responses that are built whole. Above all, the operations of a transaction can read the
// same records thousands of times.
//
// - No Txn response exceeds TXN_RESPONSE_BYTES_MAX plus its largest operation.
// - Reads run side by side, so only one at a time may hold more than RANGE_HEAD_BYTES. That includes
//   ranges that cannot be streamed, such as those of the gateway. The others discard their work at
//   that size, and start again one after the other.
// - A committed transaction must be applied in full, as on every other member. If its response is
//   too large, also counting those that its client has not read, only the response is discarded.

import { Code, type EtcdError, Errors, etcdError } from '../../base/errors.js';
import { RANGE_HEAD_BYTES } from '../../base/limits.js';
import type { ResponseOptions, TxnResult } from '../../mvcc/answers.js';
import type { ServerCall } from '../../rpc/server-call.js';
import type { MemberView } from '../server-views.js';
import { goOnIfRoom } from './answers.js';

/** The records in a Txn response, without those of its largest operation: a Range has no limit. */
const TXN_RESPONSE_BYTES_MAX = 256 * 1_048_576;
/** A writing Txn may return this much even if its client has not read earlier responses. */
const TXN_RESPONSE_GRANTED_BYTES = 4 * 1_048_576;

const LIMIT = `${TXN_RESPONSE_BYTES_MAX / 1_048_576} MiB`;
const ADVICE = 'read the keys with separate Range requests';

const TOO_LARGE = etcdError(
  Code.resourceExhausted,
  `etcdserver: the txn response exceeds ${LIMIT}; ${ADVICE}`,
);

export function responseOfWrite(call: ServerCall): ResponseOptions {
  const allows = (totalBytes: number, largestBytes: number): boolean =>
    totalBytes <= TXN_RESPONSE_GRANTED_BYTES ||
    (!call.isOver() &&
      totalBytes - largestBytes + (call.backlogBytes?.() ?? 0) <= TXN_RESPONSE_BYTES_MAX);
  return { space: call.space, allows };
}

export function discardedError({ revision, succeeded }: TxnResult): EtcdError {
  return etcdError(
    Code.resourceExhausted,
    `etcdserver: the txn was applied (revision ${revision}, succeeded ${succeeded}), but its ` +
      `response and the unread responses before it exceed ${LIMIT}; do not repeat it, ${ADVICE}`,
  );
}

/** One attempt at a read. */
export interface ReadAttempt extends ResponseOptions {
  /** After the response was discarded: fails the call, or runs `again` when it may be large. */
  retryOrFail(again: () => void): void;
}

export class LargeReads {
  private readonly server: MemberView;
  private holder: ServerCall | undefined;
  /** Each holds a place in its connection's read lane, which bounds their number. */
  private readonly waiting = new Map<ServerCall, () => void>();

  constructor(server: MemberView) {
    this.server = server;
  }

  begin(call: ServerCall): ReadAttempt {
    let isTooLarge = false;
    return {
      space: call.space,
      allows: (totalBytes, largestBytes) => {
        if (totalBytes <= RANGE_HEAD_BYTES) return true;
        isTooLarge = totalBytes - largestBytes > TXN_RESPONSE_BYTES_MAX;
        this.holder ??= call;
        return this.holder === call && !isTooLarge;
      },
      retryOrFail: (again) => {
        if (isTooLarge) call.fail(TOO_LARGE);
        else if (this.holder === undefined)
          this.server.host.timers.after(0, () => this.restart(call, again));
        else this.waiting.set(call, again);
      },
    };
  }

  goOnIfRoom(call: ServerCall, work: { cancel(): void }, again: () => void): void {
    const cancel = (): void => {
      work.cancel();
      this.release(call);
    };
    goOnIfRoom(call, { cancel }, again);
  }

  /** Passes the permission to exceed RANGE_HEAD_BYTES on, if this call has it. */
  release(call: ServerCall): void {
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
