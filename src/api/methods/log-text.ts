// KV requests as the warning about a slow call shows them: shortened, and without values.

import {
  type DeleteRangeRequest,
  DeleteRangeRequestDescription,
  type PutRequest,
  PutRequestDescription,
  type RangeRequest,
  RangeRequestDescription,
  type RequestOp,
  type TxnRequest,
  TxnRequestDescription,
} from '../../wire/gen/etcdserverpb.js';
import { textOf } from '../../wire/text.js';

const NO_VALUE = new Uint8Array(0);
export const CONTENT_CHARACTERS_MAX = 1000;
/** Each of a list takes ten characters at least: for more there is no room. */
const LISTED_MAX = CONTENT_CHARACTERS_MAX / 10;

export function rangeText(request: RangeRequest): string {
  return textOf(RangeRequestDescription, new Excerpt().ofRange(request));
}

export function deleteText(request: DeleteRangeRequest): string {
  return textOf(DeleteRangeRequestDescription, new Excerpt().ofRange(request));
}

export function putText(request: PutRequest): string {
  const bare = textOf(PutRequestDescription, new Excerpt().ofPut(request));
  return `${bare}  value_size:${request.value.length}`;
}

export function txnText(request: TxnRequest): string {
  return textOf(TxnRequestDescription, new Excerpt().ofTxn(request));
}

/**
 * A request without values, and of its keys what has room: to quote a megabyte of them would hold
 * up everybody.
 */
class Excerpt {
  private charactersLeft = CONTENT_CHARACTERS_MAX;

  ofRange<Message extends { key: string; rangeEnd: string }>(message: Message): Message {
    return { ...message, key: this.ofKey(message.key), rangeEnd: this.ofKey(message.rangeEnd) };
  }

  ofPut(put: PutRequest): PutRequest {
    return { ...put, key: this.ofKey(put.key), value: NO_VALUE };
  }

  ofTxn(txn: TxnRequest): TxnRequest {
    const compare = txn.compare.slice(0, LISTED_MAX).map((one) => {
      return { ...this.ofRange(one), value: one.value && NO_VALUE };
    });
    const success = txn.success.slice(0, LISTED_MAX).map((one) => this.ofOperation(one));
    const failure = txn.failure.slice(0, LISTED_MAX).map((one) => this.ofOperation(one));
    return { compare, success, failure };
  }

  /** Nested transactions are left out: their depth is whatever a client likes. */
  private ofOperation(operation: RequestOp): RequestOp {
    const { requestRange, requestPut, requestDeleteRange } = operation;
    return {
      requestRange: requestRange && this.ofRange(requestRange),
      requestPut: requestPut && this.ofPut(requestPut),
      requestDeleteRange: requestDeleteRange && this.ofRange(requestDeleteRange),
      requestTxn: undefined,
    };
  }

  private ofKey(key: string): string {
    const told = key.slice(0, this.charactersLeft);
    this.charactersLeft -= told.length;
    return told;
  }
}
