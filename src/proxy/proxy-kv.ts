// Reads and writes of keys for clients of the proxy. Serializable reads may be served from the
// cache, and writes invalidate it.
//
// With `ordersReads` (`--experimental-serializable-ordering`) such a read never shows an older
// revision than any answer before it: what comes from a member that is behind is read again,
// through the leader. So is the first, since a proxy that was started anew knows of none.
// Source: etcd server/proxy/grpcproxy/kv.go, client/v3/ordering.

import { registerUnary, type UnaryMethod } from '../api/grpc/answers.js';
import { recordOf } from '../api/methods/records.js';
import { fail } from '../base/assert.js';
import { latin1 } from '../base/bytes.js';
import { Code } from '../base/errors.js';
import type { Revision } from '../base/units.js';
import { decodeFor, type Target } from '../client/calls/call-port.js';
import { kvMethods } from '../wire/gen/methods.js';
import type { CallOptions, GrpcStatus } from '../rpc/grpc/grpc-channel.js';
import type { GrpcMethods, ServerCall } from '../rpc/server-call.js';
import {
  decodeRangeRequest,
  decodeResponseHeader,
  encodeRangeRequest,
  type RequestOp,
  type ResponseHeader,
} from '../wire/gen/etcdserverpb.js';
import { Reader } from '../wire/protobuf.js';
import type { AnswerCache, CachedRead, KeyRange } from './answer-cache.js';
import { SharedRead } from './shared-read.js';
import type { Upstream } from './upstream.js';

const TAG_HEADER = 0x0a;
const { range: RANGE } = kvMethods;

export class ProxyKv {
  private readonly upstream: Upstream;
  private readonly cache: AnswerCache;
  private readonly ordersReads: boolean;
  /** Reads that are ordered do not fall behind it. */
  private newest: Revision = 0;

  constructor(upstream: Upstream, cache: AnswerCache, ordersReads: boolean) {
    this.upstream = upstream;
    this.cache = cache;
    this.ordersReads = ordersReads;
  }

  register(methods: GrpcMethods): void {
    registerUnary(methods, RANGE.path, (call, request) => this.range(call, request));
  }

  /** Forwards a unary method, and invalidates the cached reads of what its record says it writes. */
  forwarder(target: Target): UnaryMethod {
    const { upstream, cache } = this;
    const { keys, request, clearsProxyCache } =
      recordOf(target.path) ?? fail(`${target.path} must have a record`);
    if (clearsProxyCache)
      return (call, bytes) => upstream.forward(call, target, bytes, () => cache.clear());
    if (typeof keys !== 'object') return (call, bytes) => upstream.forward(call, target, bytes);
    return (call, bytes) => {
      const operation = keys.writes(request.decode(bytes));
      const written = operation && writtenBy(operation);
      upstream.forward(call, target, bytes, (status, answer) => {
        if (written !== undefined) cache.forget(written, this.hear(status, answer));
      });
    };
  }

  /** HOT: a client that reads nothing is made no more answers. Bytes that are none are thrown at. */
  private range(call: ServerCall, request: Uint8Array): void {
    const { serializable } = decodeRangeRequest(request);
    if (!call.hasRoom()) call.whenRoom(() => this.range(call, request));
    else if (serializable) this.readCached(call, request);
    else if (!this.ordersReads) this.upstream.forward(call, RANGE, request);
    else this.upstream.forward(call, RANGE, request, (status, answer) => this.hear(status, answer));
  }

  private readCached(call: ServerCall, request: Uint8Array): void {
    const { cache, upstream } = this;
    const identity = upstream.ports.callers.identityOf(call)?.flat() ?? [];
    const name = `${identity.join('\n')}\n${latin1(request)}`;
    const read = cache.take(name, () => decodeRangeRequest(request));
    const answer = cache.freshAnswer(read, this.ordersReads ? this.newest : 0);
    if (answer !== undefined) return call.respond(answer);
    read.underWay ??= this.begin(read, upstream.optionsOf(call), request);
    read.underWay.add(call);
  }

  private begin(read: CachedRead, options: CallOptions, request: Uint8Array): SharedRead {
    const { upstream, cache } = this;
    return new SharedRead({
      ask: (done) =>
        upstream.ask(options, RANGE, request, (status, answer) => {
          const { newest } = this;
          const revision = this.hear(status, answer);
          const isBehind = revision < newest || newest === 0;
          if (!this.ordersReads || status.code !== Code.ok || !isBehind) done(status, answer);
          else upstream.ask(options, RANGE, linearized(request), done);
        }),
      ended: (answer) => {
        read.underWay = undefined;
        if (answer === undefined) cache.drop(read);
        else cache.keep(read, answer, revisionIn(answer));
      },
    });
  }

  /** The revision of an answer; 0: a refusal has none. */
  private hear({ code }: GrpcStatus, answer: Uint8Array): Revision {
    const revision = code === Code.ok ? revisionIn(answer) : 0;
    this.newest = Math.max(this.newest, revision);
    return revision;
  }
}

function linearized(request: Uint8Array): Uint8Array {
  return encodeRangeRequest({ ...decodeRangeRequest(request), serializable: false });
}

/** `header.revision` of an answer; the rest is not looked at. 0: there is none. */
function revisionIn(answer: Uint8Array): Revision {
  let revision = 0;
  decodeFor(decodeHeader, answer, (_status, header) => {
    revision = header?.revision ?? 0;
  });
  return revision;
}

function decodeHeader(answer: Uint8Array): ResponseHeader | undefined {
  const reader = new Reader(answer);
  if (reader.at === reader.end || reader.tag() !== TAG_HEADER) return undefined;
  return decodeResponseHeader(reader.view());
}

/** All that it may write, whichever way it goes. */
function writtenBy({ requestPut, requestDeleteRange, requestTxn }: Partial<RequestOp>): KeyRange[] {
  if (requestPut !== undefined) return [{ key: requestPut.key, rangeEnd: '' }];
  if (requestDeleteRange !== undefined) return [requestDeleteRange];
  return requestTxn ? [...requestTxn.success, ...requestTxn.failure].flatMap(writtenBy) : [];
}
