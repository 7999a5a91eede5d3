// The rights that a request needs on keys, for reads at the member that is
// asked, and for writes where every member applies them: nested transactions, compares, leases that
// come with a put, all alike. Put, previous values, lease: a caller must have every right,
// whichever branch of a transaction is taken.
// Source: etcd server/etcdserver/apply/auth.go, v3_server.go, api/v3rpc/{auth,maintenance}.go.

import { Errors, type EtcdError } from '../../base/errors.js';
import type { LeaseId } from '../../base/units.js';
import type { KeyRight } from '../../auth/auth-store.js';
import { type Identity, NOBODY } from '../../auth/identity.js';
import type {
  DeleteRangeRequest,
  PutRequest,
  RequestOp,
  TxnRequest,
} from '../../wire/gen/etcdserverpb.js';
import type { State } from './state.js';

export type Refusal = EtcdError | undefined;

/** Who asks, as the header of the entry that is applied names him. */
type Author = Identity | undefined;

/** Leases on whose keys the author of a transaction has all rights: each is looked at once. */
type Permitted = Set<LeaseId>;

export function putRefusal(
  state: State,
  author: Author,
  request: PutRequest,
  permitted?: Permitted,
): Refusal {
  const { auth } = state;
  if (!auth.isEnabled) return undefined;
  const who = author ?? NOBODY;
  const { key, lease, prevKv } = request;
  const refusal =
    auth.keyRefusal(who, 'write', key, '') ??
    // Who could not revoke the lease must not hang a key on it either.
    (permitted?.has(lease) === true ? undefined : leaseRefusal(state, who, lease, 'write')) ??
    (prevKv ? auth.keyRefusal(who, 'read', key, '') : undefined);
  if (refusal === undefined) permitted?.add(lease);
  return refusal;
}

export function deleteRefusal(state: State, author: Author, request: DeleteRangeRequest): Refusal {
  const { auth } = state;
  if (!auth.isEnabled) return undefined;
  const who = author ?? NOBODY;
  const { key, rangeEnd, prevKv } = request;
  return (
    auth.keyRefusal(who, 'write', key, rangeEnd) ??
    (prevKv ? auth.keyRefusal(who, 'read', key, rangeEnd) : undefined)
  );
}

/** Compares and both branches. One that names no key at all is for everybody. */
export function txnRefusal(
  state: State,
  author: Author,
  request: TxnRequest,
  outer?: Permitted,
): Refusal {
  const { auth } = state;
  if (!auth.isEnabled) return undefined;
  const permitted = outer ?? new Set();
  for (const { key, rangeEnd } of request.compare) {
    const refusal = auth.keyRefusal(author ?? NOBODY, 'read', key, rangeEnd);
    if (refusal !== undefined) return refusal;
  }
  for (const operation of [...request.success, ...request.failure]) {
    const refusal = operationRefusal(state, author, operation, permitted);
    if (refusal !== undefined) return refusal;
  }
  return undefined;
}

function operationRefusal(
  state: State,
  author: Author,
  operation: RequestOp,
  permitted: Permitted,
): Refusal {
  const { requestRange, requestPut, requestDeleteRange, requestTxn } = operation;
  if (requestPut !== undefined) return putRefusal(state, author, requestPut, permitted);
  if (requestDeleteRange !== undefined) return deleteRefusal(state, author, requestDeleteRange);
  if (requestTxn !== undefined) return txnRefusal(state, author, requestTxn, permitted);
  if (requestRange === undefined) return undefined;
  const { key, rangeEnd } = requestRange;
  return state.auth.keyRefusal(author ?? NOBODY, 'read', key, rangeEnd);
}

/** A right on every key that hangs on the lease; root need not ask, and a lease may be unknown. */
export function leaseRefusal(state: State, author: Author, id: LeaseId, right: KeyRight): Refusal {
  const { leased } = state.store;
  if (state.auth.rootRefusal(author ?? NOBODY) === undefined || leased.count(id) === 0)
    return undefined;
  // Nearly always one right covers them all: a put must not take longer with each key of its lease.
  const { key, rangeEnd } = leased.range(id);
  const refusal = state.auth.keyRefusal(author ?? NOBODY, right, key, rangeEnd);
  if (refusal !== Errors.permissionDenied) return refusal;
  const granted = state.auth.grantedKeys(author ?? NOBODY, right);
  return granted && leased.countOutside(id, granted, state.auth.revision) === 0
    ? undefined
    : refusal;
}

export function keysRefusal(
  { auth }: State,
  author: Author,
  keys: Iterable<string>,
  right: KeyRight,
): Refusal {
  const who = author ?? NOBODY;
  if (auth.rootRefusal(who) === undefined) return undefined;
  return auth.eachKeyRefusal(who, right, keys);
}
