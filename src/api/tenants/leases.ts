// A tenant's leases.
//
// IDs: the stored ID is the client's ID XOR the tenant's random ID, so each tenant can choose from
// the whole ID space.
// Ownership: a grant attaches an owner key under the tenant's prefix to the lease, before the client
// learns the ID. The key disappears with the lease. Because renewing, revoking or attaching to a lease
// needs write permission on all its keys, it also protects the lease on Go etcd members.

import { rangeUnder, type Tenant } from '../../auth/tenants.js';
import { fail } from '../../base/assert.js';
import { Code, type EtcdError, Errors, isEtcdError } from '../../base/errors.js';
import type { LeaseId } from '../../base/units.js';
import { TENANT_SCAN_PAGE_BYTES } from '../../base/limits.js';
import type { RangeStreamMessage } from '../../mvcc/range-stream.js';
import { keyValuesOf } from '../../mvcc/response.js';
import type { Host } from '../../host/host.js';
import type { Answer } from '../../server/state/applied.js';
import * as pb from '../../wire/gen/etcdserverpb.js';
import { decodeKeyValue } from '../../wire/gen/mvccpb.js';
import { RequestKind } from '../../wire/internal-raft-request.js';
import { answer, endWithCall } from '../grpc/answers.js';
import { identityOf, writeFor } from '../grpc/callers.js';
import { headerOnly, withHeader } from '../grpc/headers.js';
import { writeTraced } from '../grpc/traced-work.js';
import { adoptLease, revokeLease } from './lease-cleanup.js';
import { UNKNOWN_OUTCOMES } from './quota.js';
import type { Scope } from './scope.js';

export const LEASE_HANDLERS = {
  'Lease.LeaseGrant': grant,
  'Lease.LeaseRevoke': revoke,
  'Lease.LeaseKeepAlive': keepAlive,
  'Lease.LeaseTimeToLive': timeToLive,
  'Lease.LeaseLeases': list,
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
  scope: Scope,
  references: readonly { lease: LeaseId }[],
  done: (error: EtcdError | undefined) => void,
): void {
  const { server } = scope;
  const isForeign = ({ lease }: { lease: LeaseId }): boolean =>
    lease !== 0n && !isOwned(scope, lease);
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

function isOwned({ server, tenant }: Scope, stored: LeaseId): boolean {
  const record = server.state.store.readKey(ownerKey(tenant, stored), 0);
  return record !== undefined && decodeKeyValue(record).lease === stored;
}

function ownerKey(tenant: Tenant, stored: LeaseId): string {
  return tenant.leasePrefix + stored.toString(16);
}

function resolve(scope: Scope, id: LeaseId, done: (stored: LeaseId | EtcdError) => void): void {
  const reference = { lease: translateLease(scope.tenant, id) };
  hideForeignLeases(scope, [reference], (error) => done(error ?? reference.lease));
}

/** etcd needs no permission for a grant, so a read-only user is denied here. */
function grant(scope: Scope, bytes: Uint8Array): void {
  const { server, call, tenant, username } = scope;
  const request = pb.decodeLeaseGrantRequest(bytes);
  const isDenied = (): boolean => server.state.tenants.isReader(tenant, username);
  if (!isDenied()) admitGrant(scope, request);
  else {
    // The user may have just got write access through another member.
    server.read((error) => {
      if (error !== undefined || isDenied()) call.fail(error ?? Errors.permissionDenied);
      else admitGrant(scope, request);
    });
  }
}

function admitGrant(scope: Scope, request: pb.LeaseGrantRequest): void {
  const { server, call, tenant, quota } = scope;
  const id = request.id === 0n ? randomId(server.host) : request.id;
  const lease = translateLease(tenant, id);
  const owner = pb.newPutRequest({ key: ownerKey(tenant, lease), lease });
  const respond: Answer = (outcome) => {
    if (isEtcdError(outcome)) return call.fail(outcome);
    if (outcome.kind !== 'lease') fail('a lease grant must return its lease');
    const response = pb.newLeaseGrantResponse({ id, ttl: outcome.ttlSeconds });
    const header = server.header(server.state.store.currentRevision);
    answer(call, withHeader(header, pb.encodeLeaseGrantResponse(response)));
  };
  quota.admit({
    tenant,
    call,
    operation: pb.newRequestOp({ requestPut: owner }),
    run: (release) => grantOwned(scope, { request, owner, respond }, () => release(Code.ok)),
  });
}

interface Grant {
  readonly request: pb.LeaseGrantRequest;
  readonly owner: pb.PutRequest;
  readonly respond: Answer;
}

/** Continues when the client leaves. `settled`: the lease has its owner key, or does not exist. */
function grantOwned(scope: Scope, { request, owner, respond }: Grant, settled: () => void): void {
  const { server, call } = scope;
  const id = owner.lease;
  const { ttl } = request;
  const isForeign = server.state.lessor.find(id) !== undefined && !isOwned(scope, id);
  const bytes = pb.encodeLeaseGrantRequest({ id, ttl });
  const proposal = { kind: RequestKind.leaseGrant, bytes, deadlineUs: call.deadlineUs };
  call.trace?.begin('lease_grant', { id, ttl });
  writeTraced(server, call, proposal, (granted) => {
    if (isEtcdError(granted)) {
      if (!UNKNOWN_OUTCOMES.includes(granted.code) || isForeign) settled();
      else if (request.id === 0n) revokeLease(scope, id, settled);
      else adoptLease(scope, { owner, unusedId: randomId(server.host) }, settled);
      return respond(granted);
    }
    writeFor(server, call, { kind: RequestKind.put, bytes: pb.encodePutRequest(owner) }, (put) => {
      if (isEtcdError(put)) revokeLease(scope, id, settled);
      else settled();
      respond(isEtcdError(put) ? put : granted);
    });
  });
}

function revoke(scope: Scope, bytes: Uint8Array): void {
  resolve(scope, pb.decodeLeaseRevokeRequest(bytes).id, (id) => {
    if (isEtcdError(id)) scope.call.fail(id);
    else scope.forward(pb.encodeLeaseRevokeRequest({ id }), {});
  });
}

function timeToLive(scope: Scope, bytes: Uint8Array): void {
  const request = pb.decodeLeaseTimeToLiveRequest(bytes);
  resolve(scope, request.id, (id) => {
    if (isEtcdError(id)) scope.call.fail(id);
    else {
      // A foreign lease was replaced by a random one, and the response must name the requested ID.
      const space = { prefix: scope.tenant.keyPrefix, lease: () => request.id };
      scope.forward(pb.encodeLeaseTimeToLiveRequest({ ...request, id }), { space });
    }
  });
}

/** The ordinary handler responds in the order of the requests. */
function keepAlive(scope: Scope, bytes: Uint8Array): void {
  const pendingIds: LeaseId[] = [];
  scope.forward(bytes, {
    request: (message, deliver) => {
      const { id } = pb.decodeLeaseKeepAliveRequest(message);
      pendingIds.push(id);
      resolve(scope, id, (stored) =>
        deliver(isEtcdError(stored) ? stored : pb.encodeLeaseKeepAliveRequest({ id: stored })),
      );
    },
    response: (message) => {
      const id = pendingIds.shift() ?? fail('each response must have a request');
      return pb.encodeLeaseKeepAliveResponse({ ...pb.decodeLeaseKeepAliveResponse(message), id });
    },
  });
}

/** Reads the owner keys a page at a time. */
function list(scope: Scope, bytes: Uint8Array): void {
  const { server, call } = scope;
  pb.decodeLeaseLeasesRequest(bytes);
  server.read((error) => {
    if (error !== undefined) call.fail(error);
    else listOwners(scope);
  });
}

function listOwners(scope: Scope): void {
  const { server, call, tenant } = scope;
  if (call.isOver()) return;
  if (!call.reserve('read')) {
    call.whenRoom(() => listOwners(scope));
    return;
  }
  const { auth, store } = server.state;
  const owners = pb.newRangeRequest({ ...rangeUnder(tenant.leasePrefix), keysOnly: true });
  const who = identityOf(server, call);
  const refusal = isEtcdError(who)
    ? who
    : auth.keyRefusal(who, 'read', owners.key, owners.rangeEnd);
  const pages = store.rangeStream(owners, TENANT_SCAN_PAGE_BYTES);
  const chunks: Uint8Array[] = [];
  const take = (page: RangeStreamMessage | EtcdError): void => {
    if (isEtcdError(page)) {
      call.fail(page);
      return;
    }
    const leases = keyValuesOf(page.result).map(({ lease }) => ({
      id: translateLease(tenant, lease),
    }));
    chunks.push(pb.encodeLeaseLeasesResponse({ header: undefined, leases }));
    if (page.last) answer(call, [...headerOnly(server.header(page.result.revision)), ...chunks]);
    else server.host.timers.after(0, readPage);
  };
  const readPage = (): void => {
    if (!server.isRunning()) call.fail(Errors.stopped);
    else if (!call.isOver()) endWithCall(call, pages.next(take));
  };
  if (refusal === undefined) readPage();
  else call.fail(refusal);
}
