// Clients see the keys behind a prefix as if there were no others: for the proxy's `--namespace`, and
// for tenants, whose lease IDs are translated too.
//
// Requests get the prefix and answers lose it, wherever keys stand in them; all other messages pass
// unread, and all of them without a namespace. Locks, elections and rights are not within: the
// server makes and judges their keys. Source: etcd client/v3/namespace.

import { type EtcdError, Errors, isEtcdError } from '../../base/errors.js';
import { prefixEnd } from '../../client/calls/keys.js';
import type { Codecs } from '../../wire/method.js';
import { counterMethods, kvMethods, leaseMethods, usageMethods } from '../../wire/gen/methods.js';
import {
  decodeDeleteRangeRequest,
  decodeLeaseTimeToLiveRequest,
  decodePutRequest,
  decodeRangeRequest,
  decodeTxnRequest,
  encodeDeleteRangeResponse,
  encodeLeaseTimeToLiveResponse,
  encodePutResponse,
  encodeRangeResponse,
  encodeRangeStreamResponse,
  encodeTxnResponse,
  type PutRequest,
  type RangeResponse,
  type RequestOp,
  type ResponseOp,
  type TxnRequest,
  type WatchCreateRequest,
} from '../../wire/gen/etcdserverpb.js';
import {
  decodeIncrementRequest,
  decodeKeyUsageRequest,
  encodeIncrementResponse,
  encodeKeyUsageResponse,
  type PrefixUsage,
} from '../../wire/gen/etcdts.js';
import type { KeyValue } from '../../wire/gen/mvccpb.js';

type WatchedKeys = Pick<WatchCreateRequest, 'key' | 'rangeEnd' | 'prevKv' | 'filters'>;

interface Keyed {
  readonly key: string;
  readonly rangeEnd: string;
}

/** How the messages of a method change on their way. Bytes that are none are thrown at. */
interface Translation {
  request(space: Namespace, bytes: Uint8Array): Uint8Array | EtcdError;
  answer(space: Namespace, bytes: Uint8Array): Uint8Array;
}

/** As the end of a range: none. */
const NO_END = '\0';

export class Namespace {
  /** One character a byte. */
  readonly prefix: string;
  /** Translates a lease ID in either direction. */
  readonly lease: (id: bigint) => bigint;

  constructor(prefix: string, lease = (id: bigint): bigint => id) {
    this.lease = lease;
    this.prefix = prefix;
  }

  translationOf(path: string): Translation | undefined {
    return this.prefix === '' ? undefined : TRANSLATIONS.get(path);
  }

  watchedOf({ key, rangeEnd, prevKv, filters }: WatchCreateRequest): WatchedKeys {
    return { ...this.within({ key, rangeEnd }), prevKv, filters };
  }

  within<Request extends Keyed>(request: Request): Request {
    const { prefix } = this;
    if (prefix === '') return request;
    const { key, rangeEnd } = request;
    const end = rangeEnd === NO_END ? prefixEnd(prefix) : rangeEnd && prefix + rangeEnd;
    return { ...request, key: prefix + key, rangeEnd: end };
  }

  put(request: PutRequest): PutRequest {
    return { ...request, key: this.prefix + request.key, lease: this.lease(request.lease) };
  }

  without<One extends KeyValue | undefined>(kv: One): One {
    return kv && { ...kv, key: kv.key.slice(this.prefix.length), lease: this.lease(kv.lease) };
  }

  range(answer: RangeResponse): RangeResponse {
    return { ...answer, kvs: answer.kvs.map((kv) => this.without(kv)) };
  }

  /** Leases may have keys from outside as well. */
  ownOf(keys: readonly string[]): string[] {
    const { prefix } = this;
    return keys.filter((key) => key.startsWith(prefix)).map((key) => key.slice(prefix.length));
  }
}

/** With the prefix alone a key would be one of the namespace that has no name there. */
function isNameless({ compare, success, failure }: TxnRequest): boolean {
  const operations = [...success, ...failure];
  return (
    compare.some(({ key }) => key === '') ||
    operations.some(({ requestRange, requestPut, requestDeleteRange, requestTxn }) => {
      const keys = [requestRange?.key, requestPut?.key, requestDeleteRange?.key];
      return keys.includes('') || (requestTxn !== undefined && isNameless(requestTxn));
    })
  );
}

export function txnWithin(space: Namespace, { compare, success, failure }: TxnRequest): TxnRequest {
  const operation = (one: RequestOp): RequestOp => ({
    requestRange: one.requestRange && space.within(one.requestRange),
    requestPut: one.requestPut && space.put(one.requestPut),
    requestDeleteRange: one.requestDeleteRange && space.within(one.requestDeleteRange),
    requestTxn: one.requestTxn && txnWithin(space, one.requestTxn),
  });
  return {
    compare: compare.map((one) => ({
      ...space.within(one),
      lease: one.lease && space.lease(one.lease),
    })),
    success: success.map(operation),
    failure: failure.map(operation),
  };
}

function answerWithout(space: Namespace, answer: ResponseOp): ResponseOp {
  const { responseRange, responsePut, responseDeleteRange, responseTxn } = answer;
  const prevKvs = responseDeleteRange?.prevKvs.map((kv) => space.without(kv)) ?? [];
  return {
    responseRange: responseRange && space.range(responseRange),
    responsePut: responsePut && { ...responsePut, prevKv: space.without(responsePut.prevKv) },
    responseDeleteRange: responseDeleteRange && { ...responseDeleteRange, prevKvs },
    responseTxn: responseTxn && {
      ...responseTxn,
      responses: responseTxn.responses.map((one) => answerWithout(space, one)),
    },
  };
}

interface Changes<Q, A> {
  readonly decodeRequest: (bytes: Uint8Array) => Q;
  readonly encodeAnswer: (answer: A) => Uint8Array;
  readonly request: (space: Namespace, request: Q) => Q | EtcdError;
  readonly answer: (space: Namespace, answer: A) => A;
}

function translation<Q, A>(method: Codecs<Q, A>, changes: Changes<Q, A>): [string, Translation] {
  return [
    method.path,
    {
      request: (space, bytes) => {
        const changed = changes.request(space, changes.decodeRequest(bytes));
        return isEtcdError(changed) ? changed : method.encode(changed);
      },
      answer: (space, bytes) => changes.encodeAnswer(changes.answer(space, method.decode(bytes))),
    },
  ];
}

const within = <Request extends Keyed>(space: Namespace, request: Request): Request | EtcdError =>
  request.key === '' ? Errors.emptyKey : space.within(request);

const TRANSLATIONS = new Map([
  translation(kvMethods.range, {
    decodeRequest: decodeRangeRequest,
    encodeAnswer: encodeRangeResponse,
    request: within,
    answer: (space, answer) => space.range(answer),
  }),
  translation(kvMethods.rangeStream, {
    decodeRequest: decodeRangeRequest,
    encodeAnswer: encodeRangeStreamResponse,
    request: within,
    answer: (space, { rangeResponse }) => ({
      rangeResponse: rangeResponse && space.range(rangeResponse),
    }),
  }),
  translation(kvMethods.put, {
    decodeRequest: decodePutRequest,
    encodeAnswer: encodePutResponse,
    request: (space, put) => (put.key === '' ? Errors.emptyKey : space.put(put)),
    answer: (space, answer) => ({ ...answer, prevKv: space.without(answer.prevKv) }),
  }),
  translation(kvMethods.deleteRange, {
    decodeRequest: decodeDeleteRangeRequest,
    encodeAnswer: encodeDeleteRangeResponse,
    request: within,
    answer: (space, answer) => ({
      ...answer,
      prevKvs: answer.prevKvs.map((kv) => space.without(kv)),
    }),
  }),
  translation(kvMethods.txn, {
    decodeRequest: decodeTxnRequest,
    encodeAnswer: encodeTxnResponse,
    request: (space, txn) => (isNameless(txn) ? Errors.emptyKey : txnWithin(space, txn)),
    answer: (space, answer) => ({
      ...answer,
      responses: answer.responses.map((one) => answerWithout(space, one)),
    }),
  }),
  translation(leaseMethods.leaseTimeToLive, {
    decodeRequest: decodeLeaseTimeToLiveRequest,
    encodeAnswer: encodeLeaseTimeToLiveResponse,
    request: (_space, request) => request,
    answer: (space, answer) => ({ ...answer, keys: space.ownOf(answer.keys) }),
  }),
  translation(counterMethods.increment, {
    decodeRequest: decodeIncrementRequest,
    encodeAnswer: encodeIncrementResponse,
    request: ({ prefix }, { key, delta }) =>
      key === '' ? Errors.emptyKey : { key: prefix + key, delta },
    answer: (_space, answer) => answer,
  }),
  translation(usageMethods.keyUsage, {
    decodeRequest: decodeKeyUsageRequest,
    encodeAnswer: encodeKeyUsageResponse,
    request: ({ prefix }, query) => ({ ...query, prefix: prefix + query.prefix }),
    answer: ({ prefix: { length } }, answer) => {
      const without = (usage: PrefixUsage): PrefixUsage => ({
        ...usage,
        prefix: usage.prefix.slice(length),
      });
      return {
        ...answer,
        total: answer.total && without(answer.total),
        prefixes: answer.prefixes.map(without),
        largestKeys: answer.largestKeys.map((size) => ({ ...size, key: size.key.slice(length) })),
      };
    },
  }),
]);
