// A tenant's KV, Watch and Counter calls: keys gain the tenant's prefix on the way in and lose it on
// the way out, and puts pass the lease ownership check and the quota.

import { fail } from '../../base/assert.js';
import { COUNTER_BYTES_MAX } from '../../base/counter-value.js';
import { Errors, isEtcdError } from '../../base/errors.js';
import * as pb from '../../wire/gen/etcdserverpb.js';
import { decodeIncrementRequest, encodeIncrementRequest } from '../../wire/gen/etcdts.js';
import { answer } from '../grpc/answers.js';
import { headerOnly } from '../grpc/headers.js';
import { txnWithin } from '../grpc/namespace.js';
import { validatePut, validateTxn } from '../grpc/validate.js';
import { hideForeignLeases } from './leases.js';
import { putsOf } from './quota.js';
import type { Scope, TenantHandler } from './scope.js';

export const KEY_HANDLERS: Readonly<Record<string, TenantHandler>> = {
  '/etcdserverpb.KV/Range': withoutPuts,
  '/etcdserverpb.KV/RangeStream': withoutPuts,
  '/etcdserverpb.KV/DeleteRange': withoutPuts,
  '/etcdserverpb.KV/Put': put,
  '/etcdserverpb.KV/Txn': txn,
  '/etcdserverpb.KV/Compact': compact,
  '/etcdserverpb.Watch/Watch': watch,
  '/etcdts.v1.Counter/Increment': increment,
};

const LONGEST_COUNTER = new Uint8Array(COUNTER_BYTES_MAX);

function withoutPuts({ call, space, forward }: Scope, bytes: Uint8Array): void {
  const translation = space.translationOf(call.path) ?? fail('a KV method has a translation');
  const request = translation.request(space, bytes);
  if (isEtcdError(request)) call.fail(request);
  else forward(request, {});
}

function put(scope: Scope, bytes: Uint8Array): void {
  const request = pb.decodePutRequest(bytes);
  const error = validatePut(request);
  const requestPut = scope.space.put(request);
  if (error !== undefined) scope.call.fail(error);
  else write(scope, pb.newRequestOp({ requestPut }), () => pb.encodePutRequest(requestPut));
}

function txn(scope: Scope, bytes: Uint8Array): void {
  const request = pb.decodeTxnRequest(bytes);
  // Validation comes first, because it bounds the depth of the recursion that follows.
  const error = validateTxn(request, scope.server.options.txnOpsMax);
  if (error !== undefined) {
    scope.call.fail(error);
    return;
  }
  const requestTxn = txnWithin(scope.space, request);
  write(scope, pb.newRequestOp({ requestTxn }), () => pb.encodeTxnRequest(requestTxn));
}

function increment(scope: Scope, bytes: Uint8Array): void {
  const { key, delta } = decodeIncrementRequest(bytes);
  const requestPut = scope.space.put(pb.newPutRequest({ key, value: LONGEST_COUNTER }));
  const encode = (): Uint8Array => encodeIncrementRequest({ key: requestPut.key, delta });
  if (key === '') scope.call.fail(Errors.emptyKey);
  else
    write(scope, pb.newRequestOp({ requestPut }), encode, (...args) => asProposal(scope, ...args));
}

/** Increments are proposed in batches that belong to no call, so each counts as one proposal here. */
function asProposal(
  { call, share, forward }: Scope,
  ...[bytes, { ended }]: Parameters<Scope['forward']>
): void {
  share.proposals.add({
    sizeBytes: bytes.length,
    isCancelled: () => call.isOver(),
    start: (release) => forward(bytes, { ended, handled: release }),
    reject: (error) => {
      ended?.(error.code);
      call.fail(error);
    },
  });
}

/** `encode` runs after the foreign leases in `operation` have been replaced. */
function write(
  scope: Scope,
  operation: pb.RequestOp,
  encode: () => Uint8Array,
  forward = scope.forward,
): void {
  const { call, tenant, quota } = scope;
  hideForeignLeases(scope, putsOf(operation), (error) => {
    if (error !== undefined) call.fail(error);
    if (call.isOver()) return;
    quota.admit({
      tenant,
      call,
      operation,
      run: (ended) => forward(encode(), { ended }),
    });
  });
}

/**
 * History is shared, so a tenant's compaction is validated and removes nothing. It succeeds because
 * clients such as kube-apiserver compact periodically.
 */
function compact({ server, call }: Scope, bytes: Uint8Array): void {
  const { revision } = pb.decodeCompactionRequest(bytes);
  server.read((error) => {
    const { currentRevision, compactRevision } = server.state.store;
    if (error !== undefined) call.fail(error);
    else if (revision > currentRevision) call.fail(Errors.futureRev);
    else if (revision <= compactRevision) call.fail(Errors.compacted);
    else answer(call, headerOnly(server.header(currentRevision)));
  });
}

/** Over the rate limit a new watcher is delayed, because clients treat a rejection as permanent. */
function watch({ server, tenant, space, rate, forward }: Scope, bytes: Uint8Array): void {
  forward(bytes, {
    request: (message, deliver) => {
      const request = pb.decodeWatchRequest(message);
      const createRequest = request.createRequest && space.within(request.createRequest);
      const translated = pb.encodeWatchRequest({ ...request, createRequest });
      const { maxRps } = server.state.tenants.find(tenant.name) ?? tenant;
      const delayMs = createRequest === undefined ? 0 : rate.borrow(maxRps);
      if (delayMs === 0) deliver(translated);
      else server.host.timers.after(delayMs, () => deliver(translated));
    },
  });
}
