// Proposes RoleGrantPermission so that the new type replaces the old one.
//
// Go etcd replaces the type only of the first range that starts at a key. For another range it adds
// a duplicate, and the old type stays in force. All members must apply the entry in that way, so
// such a grant follows a revocation of its range. Both are proposed in one batch: no write comes
// between them, and the first does not outdate the caller's JWT before the second is proposed.

import { placePermission } from '../../auth/permission-order.js';
import { Errors, isEtcdError } from '../../base/errors.js';
import { AUTH_CHANGES_OUTLIVED_MAX } from '../../base/limits.js';
import type { ServerCall } from '../../rpc/server-call.js';
import type { Answer } from '../../server/state/applied.js';
import { type Permission, PermissionType } from '../../wire/gen/authpb.js';
import { encodeAuthRoleRevokePermissionRequest } from '../../wire/gen/etcdserverpb.js';
import { RequestKind } from '../../wire/internal-raft-request.js';
import type { WriteServer } from '../server-views.js';
import { writeFor } from './callers.js';

interface Grant {
  readonly role: string;
  readonly permission: Permission;
  /** The client's request. */
  readonly bytes: Uint8Array;
}

export function grantPermission(
  server: WriteServer,
  call: ServerCall,
  { role, permission, bytes }: Grant,
  answer: Answer,
): void {
  const stored = (): readonly Permission[] => {
    const permissions = server.state.auth.permissionsOf(role);
    return isEtcdError(permissions) ? [] : permissions;
  };
  const attempt = (attemptsLeft: number): void => {
    if (exceeds(placePermission(stored(), permission), permission)) {
      const revocation = encodeAuthRoleRevokePermissionRequest({ role, ...permission });
      const request = { kind: RequestKind.authRoleRevokePermission, bytes: revocation };
      writeFor(server, call, request, () => undefined);
    }
    // The stored role is checked again, because it may have been stale or the revocation lost.
    writeFor(server, call, { kind: RequestKind.authRoleGrantPermission, bytes }, (outcome) => {
      if (isEtcdError(outcome) || !exceeds(stored(), permission)) answer(outcome);
      else if (attemptsLeft > 0 && !call.isOver()) attempt(attemptsLeft - 1);
      else answer(Errors.authOldRevision);
    });
  };
  attempt(AUTH_CHANGES_OUTLIVED_MAX);
}

/** Whether a permission for the same range allows something that the granted one does not. */
function exceeds(all: readonly Permission[], { key, rangeEnd, permType }: Permission): boolean {
  if (permType === PermissionType.readwrite) return false;
  return all.some(
    (one) => one.key === key && one.rangeEnd === rangeEnd && one.permType !== permType,
  );
}
