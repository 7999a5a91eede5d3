// Committed requests about leases: grant, revoke, and what is left of them for the next leader.
//
// Here lessor and store meet: a revocation deletes the keys of the lease in key order, in one
// revision, and its record in the same transaction of the backend. All members do alike; only what
// the leader's lessor makes of the time is its own. Source: etcd server/lease/lessor.go (Grant,
// Revoke, Checkpoint), server/etcdserver/apply.

import { Errors, isEtcdError } from '../../base/errors.js';
import type {
  LeaseCheckpointRequest,
  LeaseGrantRequest,
  LeaseRevokeRequest,
} from '../../wire/gen/etcdserverpb.js';
import { leaseRefusal } from './access.js';
import { DONE, type Outcome } from './applied.js';
import { type ApplyDone, closedBy, type KvApplier } from './apply-kv.js';
import { LEASE_COST_BYTES } from './quota.js';

export function applyLeaseGrant(
  applier: KvApplier,
  request: LeaseGrantRequest,
  nowUs: number,
): Outcome {
  const { state } = applier;
  const refusal = closedBy(state, { costBytes: LEASE_COST_BYTES });
  if (refusal !== undefined) return refusal;
  applier.charge(LEASE_COST_BYTES);
  const lease = state.lessor.grant(request.id, request.ttl, nowUs);
  if (isEtcdError(lease)) return lease;
  return { kind: 'lease', id: lease.id, ttlSeconds: lease.ttlSeconds };
}

export function applyLeaseRevoke(
  applier: KvApplier,
  request: LeaseRevokeRequest,
  done: ApplyDone,
): void {
  const { state } = applier;
  const refusal =
    closedBy(state, { costBytes: 0 }) ?? leaseRefusal(state, applier.author, request.id, 'write');
  const lease = state.lessor.find(request.id);
  if (refusal !== undefined || lease === undefined) {
    done(refusal ?? Errors.leaseNotFound);
    return;
  }
  if (lease.keysCount === 0) {
    state.lessor.remove(lease);
    done(DONE);
    return;
  }
  state.store.deleteKeys(lease.id, () => {
    state.lessor.remove(lease);
    done(DONE);
  });
}

export function applyLeaseCheckpoint(
  applier: KvApplier,
  request: LeaseCheckpointRequest,
  nowUs: number,
): Outcome {
  for (const { id, remainingTtl } of request.checkpoints) {
    applier.state.lessor.checkpoint(id, remainingTtl, nowUs);
  }
  return DONE;
}
