// A tenant's KV, Watch and Counter calls: keys gain the tenant's prefix on the way in and lose it on
// the way out, and puts pass the lease ownership check and the quota.

import { fail } from '../../base/assert.js';
import { Errors, isEtcdError } from '../../base/errors.js';
import * as pb from '../../wire/gen/etcdserverpb.js';
import { answer } from '../grpc/answers.js';
import { headerOnly } from '../grpc/headers.js';
import { validatePut, validateTxn } from '../grpc/validate.js';
import { responseTranslation } from '../methods/translation.js';
import { hideForeignLeases } from './leases.js';
import { putsOf } from './quota.js';
import type { Scope } from './scope.js';

export const KEY_HANDLERS = {
  'KV.Put': put,
  'KV.Txn': txn,
  'KV.Compact': compact,
  'Watch.Watch': watch,
  'Counter.Increment': translated,
};

/** Serves a method by its record alone. */
export function translated(scope: Scope, bytes: Uint8Array): void {
  translate(scope, scope.record.request.decode(bytes));
}

function put(scope: Scope, bytes: Uint8Array): void {
  const request = pb.decodePutRequest(bytes);
  const error = validatePut(request);
  if (error !== undefined) scope.call.fail(error);
  else translate(scope, request);
}

function txn(scope: Scope, bytes: Uint8Array): void {
  const request = pb.decodeTxnRequest(bytes);
  // Validation comes first, because it bounds the depth of the recursion that follows.
  const error = validateTxn(request, scope.server.options.txnOpsMax);
  if (error !== undefined) scope.call.fail(error);
  else translate(scope, request);
}

function translate(scope: Scope, request: object): void {
  const { call, record, tenant, space, quota, forward } = scope;
  const { keys } = record;
  if (typeof keys !== 'object') fail(`${record.name} must have key rules`);
  const stored = keys.request(space, request);
  if (isEtcdError(stored)) {
    call.fail(stored);
    return;
  }
  const response = keys.isEncodedInSpace ? undefined : responseTranslation(record, space);
  const operation = keys.writes(stored);
  if (operation === undefined) {
    forward(record.request.encode(stored), { response });
    return;
  }
  // This changes `stored`, which is therefore encoded afterwards.
  hideForeignLeases(scope, putsOf(operation), (error) => {
    if (error !== undefined) call.fail(error);
    if (call.isOver()) return;
    quota.admit({
      tenant,
      call,
      operation,
      run: (ended) => forward(record.request.encode(stored), { ended, response }),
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
