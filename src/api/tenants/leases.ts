// A tenant's leases.
//
// IDs: the stored ID is the client's ID XOR the tenant's random ID, so each tenant can choose from
// the whole ID space.
// Ownership: a grant attaches an owner key under the tenant's prefix to the lease, before the client
// learns the ID. The key disappears with the lease. Because renewing, revoking or attaching to a lease
// needs write permission on all its keys, it also protects the lease on Go etcd members.

import { rangeUnder, type Tenant } from '../../auth/tenants.js';
import { fail } from '../../base/assert.js';
import { Code, type EtcdError, isEtcdError } from '../../base/errors.js';
import type { LeaseId } from '../../base/units.js';
import { kvMethods } from '../../client/methods.js';
import type { Host } from '../../host/host.js';
import type { Answer } from '../../server/state/applied.js';
import * as pb from '../../wire/gen/etcdserverpb.js';
import { decodeKeyValue } from '../../wire/gen/mvccpb.js';
import { RequestKind } from '../../wire/internal-raft-request.js';
import { answer } from '../grpc/answers.js';
import { writeFor } from '../grpc/callers.js';
import { withHeader } from '../grpc/headers.js';
import { writeTraced } from '../grpc/traced-work.js';
import type { Scope, TenantHandler } from './scope.js';

export const LEASE_HANDLERS: Readonly<Record<string, TenantHandler>> = {
  '/etcdserverpb.Lease/LeaseGrant': grant,
  '/etcdserverpb.Lease/LeaseRevoke': revoke,
  '/etcdserverpb.Lease/LeaseKeepAlive': keepAlive,
  '/etcdserverpb.Lease/LeaseTimeToLive': timeToLive,
  '/etcdserverpb.Lease/LeaseLeases': list,
};

/** Converts a client's ID to the stored one, and back. It preserves 0 and the sign. */
export function translateLease(tenant: Tenant, id: LeaseId): LeaseId {
  return id === 0n || id === tenant.id ? id : id ^ tenant.id;
}

/** Positive and unpredictable. */
export function randomId(host: Host): bigint {
  const bytes = new Uint8Array(8);
  host.crypto.secureRandom(bytes);
  return (new DataView(bytes.buffer).getBigUint64(0) >> 1n) | 1n;
}

/**
 * Replaces each stored ID that the tenant does not own with one that no lease has, so the ordinary
 * handlers treat a foreign lease exactly like a missing one. `done` may run before this returns.
 */
export function hideForeignLeases(
  { server, tenant }: Scope,
  references: readonly { lease: LeaseId }[],
  done: (error: EtcdError | undefined) => void,
): void {
  const isForeign = ({ lease }: { lease: LeaseId }): boolean => {
    if (lease === 0n) return false;
    const record = server.state.store.readKey(ownerKey(tenant, lease), 0);
    return record === undefined || decodeKeyValue(record).lease !== lease;
  };
  if (!references.some(isForeign)) {
    done(undefined);
    return;
  }
  // This member may not have applied the grant yet.
  server.read((error) => {
    if (error !== undefined) return done(error);
    for (const reference of references.filter(isForeign)) reference.lease = randomId(server.host);
    done(undefined);
  });
}

function ownerKey(tenant: Tenant, stored: LeaseId): string {
  return tenant.leasePrefix + stored.toString(16);
}

function resolve(scope: Scope, id: LeaseId, done: (stored: LeaseId | EtcdError) => void): void {
  const reference = { lease: translateLease(scope.tenant, id) };
  hideForeignLeases(scope, [reference], (error) => done(error ?? reference.lease));
}

function grant(scope: Scope, bytes: Uint8Array): void {
  const { server, call, tenant, quota } = scope;
  const request = pb.decodeLeaseGrantRequest(bytes);
  const id = request.id === 0n ? randomId(server.host) : request.id;
  const lease = translateLease(tenant, id);
  const owner = pb.newPutRequest({ key: ownerKey(tenant, lease), lease });
  quota.admit({
    tenant,
    call,
    operation: pb.newRequestOp({ requestPut: owner }),
    run: (release) =>
      grantOwned(scope, owner, request.ttl, (outcome) => {
        release(isEtcdError(outcome) ? outcome.code : Code.ok);
        if (isEtcdError(outcome)) return call.fail(outcome);
        if (outcome.kind !== 'lease') fail('a lease grant must return its lease');
        const response = pb.newLeaseGrantResponse({ id, ttl: outcome.ttlSeconds });
        const header = server.header(server.state.store.currentRevision);
        answer(call, withHeader(header, pb.encodeLeaseGrantResponse(response)));
      }),
  });
}

/** Continues when the client leaves, so that no lease stays without an owner. */
function grantOwned(
  { server, call }: Scope,
  owner: pb.PutRequest,
  ttl: number,
  done: Answer,
): void {
  const id = owner.lease;
  const bytes = pb.encodeLeaseGrantRequest({ id, ttl });
  const proposal = { kind: RequestKind.leaseGrant, bytes, callsOpen: call.callsOpen };
  call.trace?.begin('lease_grant', { id, ttl });
  writeTraced(server, call, proposal, (granted) => {
    if (isEtcdError(granted)) return done(granted);
    writeFor(server, call, { kind: RequestKind.put, bytes: pb.encodePutRequest(owner) }, (put) => {
      if (!isEtcdError(put)) return done(granted);
      const undo = { kind: RequestKind.leaseRevoke, bytes: pb.encodeLeaseRevokeRequest({ id }) };
      server.write({ ...undo, author: server.state.auth.root() }, () => done(put));
    });
  });
}

function revoke(scope: Scope, bytes: Uint8Array): void {
  resolve(scope, pb.decodeLeaseRevokeRequest(bytes).id, (id) => {
    if (isEtcdError(id)) scope.call.fail(id);
    else scope.forward(pb.encodeLeaseRevokeRequest({ id }), { response: (message) => message });
  });
}

function timeToLive(scope: Scope, bytes: Uint8Array): void {
  const request = pb.decodeLeaseTimeToLiveRequest(bytes);
  const response = (message: Uint8Array): Uint8Array => {
    const lease = pb.decodeLeaseTimeToLiveResponse(message);
    const keys = scope.space.ownOf(lease.keys);
    return pb.encodeLeaseTimeToLiveResponse({ ...lease, id: request.id, keys });
  };
  resolve(scope, request.id, (id) => {
    if (isEtcdError(id)) scope.call.fail(id);
    else scope.forward(pb.encodeLeaseTimeToLiveRequest({ ...request, id }), { response });
  });
}

/** The ordinary handler renews one lease at a time, so a response belongs to the latest request. */
function keepAlive(scope: Scope, bytes: Uint8Array): void {
  let id = 0n;
  scope.forward(bytes, {
    request: (message, deliver) => {
      id = pb.decodeLeaseKeepAliveRequest(message).id;
      resolve(scope, id, (stored) =>
        deliver(isEtcdError(stored) ? stored : pb.encodeLeaseKeepAliveRequest({ id: stored })),
      );
    },
    response: (message) =>
      pb.encodeLeaseKeepAliveResponse({ ...pb.decodeLeaseKeepAliveResponse(message), id }),
  });
}

function list({ tenant, forward }: Scope, bytes: Uint8Array): void {
  pb.decodeLeaseLeasesRequest(bytes);
  const response = (message: Uint8Array): Uint8Array => {
    const { header, kvs } = pb.decodeRangeResponse(message);
    const leases = kvs.map(({ lease }) => ({ id: translateLease(tenant, lease) }));
    return pb.encodeLeaseLeasesResponse({ header, leases });
  };
  const owners = pb.newRangeRequest(rangeUnder(tenant.leasePrefix));
  forward(pb.encodeRangeRequest(owners), { response }, kvMethods.range.path);
}
