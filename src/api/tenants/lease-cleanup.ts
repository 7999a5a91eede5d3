// Settles a tenant's lease whose grant has failed after it may have taken effect. Without its owner
// key such a lease would count against no quota, and would survive the tenant's deletion.
//
// Each step is repeated until its outcome is known, for as long as the member runs. A step is
// proposed after the grant, so its outcome also shows whether the grant was committed.

import { Errors, isEtcdError } from '../../base/errors.js';
import type { LeaseId } from '../../base/units.js';
import type { Answer } from '../../server/state/applied.js';
import * as pb from '../../wire/gen/etcdserverpb.js';
import { RequestKind } from '../../wire/internal-raft-request.js';
import type { Scope } from './scope.js';

/** The pause before a failed step in the cleanup of a tenant's lease is repeated. */
const TENANT_CLEANUP_RETRY_MS = 250;

/** For a lease whose ID no other grant can have used. */
export function revokeLease(scope: Scope, id: LeaseId, done: () => void): void {
  persist(scope, RequestKind.leaseRevoke, pb.encodeLeaseRevokeRequest({ id }), () => done());
}

/**
 * For an ID that the client chose. The client may have repeated the grant with success, so the lease
 * gets its owner key instead of being revoked, unless the tenant is gone. No lease has `unusedId`.
 */
export function adoptLease(
  scope: Scope,
  { owner, unusedId }: { readonly owner: pb.PutRequest; readonly unusedId: LeaseId },
  done: () => void,
): void {
  const { server, tenant } = scope;
  const isActive = (): boolean => {
    const current = server.state.tenants.find(tenant.name);
    return current?.id === tenant.id && current.status === 'active';
  };
  revokeLease(scope, unusedId, () => {
    if (server.state.lessor.find(owner.lease)?.keysCount !== 0) return done();
    if (!isActive()) return revokeLease(scope, owner.lease, done);
    persist(scope, RequestKind.put, pb.encodePutRequest(owner), (outcome) => {
      if (isActive() && outcome !== Errors.noSpace) done();
      else revokeLease(scope, owner.lease, done);
    });
  });
}

/** Proposes as root. `done` is not called after the member has stopped. */
function persist(scope: Scope, kind: number, bytes: Uint8Array, done: Answer): void {
  const { server, call, share } = scope;
  if (!server.isRunning()) return;
  const onOutcome: Answer = (outcome) => {
    const isFinal = outcome === Errors.leaseNotFound || outcome === Errors.noSpace;
    if (!isEtcdError(outcome) || isFinal) done(outcome);
    else if (server.isRunning())
      server.host.timers.after(TENANT_CLEANUP_RETRY_MS, () => persist(scope, kind, bytes, done));
  };
  const author = server.state.auth.root();
  server.write({ kind, bytes, author }, onOutcome, { source: call.source, share });
}
