// What the log says of a unary call that took too long: whose it was, and what was asked, without
// the values that it carried. In an overload that is said of thousands a second, most of which the
// log leaves out: so what was asked is looked at only for a line that is written.
// Source: etcd server/etcdserver/api/v3rpc/interceptor.go.

import type { Logger } from '../../base/log.js';
import { durationText } from '../../base/quantities.js';
import type { SlowCall } from '../../rpc/grpc/slow-calls.js';
import {
  DeleteRangeRequestDescription,
  decodeDeleteRangeRequest,
  decodePutRequest,
  decodeRangeRequest,
  decodeTxnRequest,
  type PutRequest,
  PutRequestDescription,
  type RequestOp,
  RangeRequestDescription,
  type TxnRequest,
  TxnRequestDescription,
} from '../../wire/gen/etcdserverpb.js';
import { ProtobufError } from '../../wire/protobuf.js';
import { textOf } from '../../wire/text.js';

const NO_VALUE = new Uint8Array(0);
const CONTENT_CHARACTERS_MAX = 1000;
/** Each of a list takes ten characters at least: for more there is no room. */
const LISTED_MAX = CONTENT_CHARACTERS_MAX / 10;

/** Only of keys: what others ask may be a password. */
const CONTENTS: Readonly<Record<string, (request: Uint8Array) => string>> = {
  '/etcdserverpb.KV/Range': (bytes) =>
    textOf(RangeRequestDescription, new Excerpt().ofRange(decodeRangeRequest(bytes))),
  '/etcdserverpb.KV/DeleteRange': (bytes) =>
    textOf(DeleteRangeRequestDescription, new Excerpt().ofRange(decodeDeleteRangeRequest(bytes))),
  '/etcdserverpb.KV/Put': (bytes) => {
    const put = decodePutRequest(bytes);
    const bare = textOf(PutRequestDescription, new Excerpt().ofPut(put));
    return `${bare}  value_size:${put.value.length}`;
  },
  '/etcdserverpb.KV/Txn': (bytes) =>
    textOf(TxnRequestDescription, new Excerpt().ofTxn(decodeTxnRequest(bytes))),
};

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

/** What is no message was refused as such, after it had waited to be let in. */
function contentOf({ path, request }: SlowCall): string {
  try {
    return CONTENTS[path]?.(request) ?? '';
  } catch (error) {
    if (!(error instanceof ProtobufError)) throw error;
    return '';
  }
}

export function logSlowRequest(log: Logger, call: SlowCall): void {
  const { path, peer, request, answerBytes, tookUs } = call;
  const { address } = peer;
  log.warn('request stats', {
    'time spent': durationText(tookUs),
    remote: address.kind === 'tcp' ? `${address.host}:${address.port}` : address.path,
    'response type': path,
    'request size': request.length,
    'response size': answerBytes,
    get 'request content'() {
      return contentOf(call).slice(0, CONTENT_CHARACTERS_MAX);
    },
  });
}
