// Where each method's messages have keys, and which of them it writes.
// Source: etcd client/v3/namespace.

import { COUNTER_BYTES_MAX } from '../../base/counter-value.js';
import { Code, type EtcdError, Errors, etcdError } from '../../base/errors.js';
import {
  newPutRequest,
  type RequestOp,
  type ResponseOp,
  type TxnRequest,
} from '../../wire/gen/etcdserverpb.js';
import type { PrefixUsage } from '../../wire/gen/etcdts.js';
import type { MethodTypes } from '../../wire/gen/method-types.js';
import type { Keyed, Namespace } from './namespace.js';
import type { KeyRules, MethodName } from './rules.js';

type KeysOf<Name extends MethodName> = KeyRules<
  MethodTypes[Name]['request'],
  MethodTypes[Name]['response']
>;

const LONGEST_COUNTER = new Uint8Array(COUNTER_BYTES_MAX);

export const RANGE_KEYS = {
  request: within,
  response: (space, response) => space.range(response),
  isEncodedInSpace: true,
  writes: () => undefined,
} satisfies KeysOf<'KV.Range'>;

export const RANGE_STREAM_KEYS = {
  ...RANGE_KEYS,
  response: (space, { rangeResponse }) => ({
    rangeResponse: rangeResponse && space.range(rangeResponse),
  }),
} satisfies KeysOf<'KV.RangeStream'>;

export const PUT_KEYS = {
  request: (space, put) => (put.key === '' ? Errors.emptyKey : space.put(put)),
  response: (space, response) => ({ ...response, prevKv: space.without(response.prevKv) }),
  isEncodedInSpace: true,
  writes: (requestPut) => ({ requestPut }),
} satisfies KeysOf<'KV.Put'>;

export const DELETE_KEYS = {
  request: within,
  response: (space, response) => ({
    ...response,
    prevKvs: response.prevKvs.map((kv) => space.without(kv)),
  }),
  isEncodedInSpace: true,
  writes: (requestDeleteRange) => ({ requestDeleteRange }),
} satisfies KeysOf<'KV.DeleteRange'>;

export const TXN_KEYS = {
  request: (space, txn) => (isNameless(txn) ? Errors.emptyKey : txnWithin(space, txn)),
  response: (space, response) => ({
    ...response,
    responses: response.responses.map((one) => answerWithout(space, one)),
  }),
  isEncodedInSpace: true,
  writes: (requestTxn) => ({ requestTxn }),
} satisfies KeysOf<'KV.Txn'>;

export const LEASE_KEYS = {
  request: (_space, request) => request,
  response: (space, response) => ({ ...response, keys: space.ownOf(response.keys) }),
  isEncodedInSpace: true,
  writes: () => undefined,
} satisfies KeysOf<'Lease.LeaseTimeToLive'>;

export const INCREMENT_KEYS = {
  request: ({ prefix }, { key, delta }) =>
    key === '' ? Errors.emptyKey : { key: prefix + key, delta },
  writes: ({ key }) => ({ requestPut: newPutRequest({ key, value: LONGEST_COUNTER }) }),
} satisfies KeysOf<'Counter.Increment'>;

export const USAGE_KEYS = {
  request: ({ prefix }, query) => ({ ...query, prefix: prefix + query.prefix }),
  response: ({ prefix: { length } }, response) => {
    const without = (usage: PrefixUsage): PrefixUsage => ({
      ...usage,
      prefix: usage.prefix.slice(length),
    });
    return {
      ...response,
      total: response.total && without(response.total),
      prefixes: response.prefixes.map(without),
      largestKeys: response.largestKeys.map((size) => ({ ...size, key: size.key.slice(length) })),
    };
  },
  writes: () => undefined,
} satisfies KeysOf<'Usage.KeyUsage'>;

function within<Request extends Keyed>(space: Namespace, request: Request): Request | EtcdError {
  return request.key === '' ? Errors.emptyKey : space.within(request);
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

function txnWithin(space: Namespace, { compare, success, failure }: TxnRequest): TxnRequest {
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

/** A report covers the whole keyspace, so a namespace must not pass it on. */
export const TRAFFIC_KEYS = {
  request: () =>
    etcdError(
      Code.failedPrecondition,
      'traffic reports are not available through a proxy with --namespace',
    ),
  response: (_space, response) => response,
  writes: () => undefined,
} satisfies KeysOf<'Traffic.Top'>;
