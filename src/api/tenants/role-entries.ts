// The log entries that change the roles which define a tenant.

import { type EtcdError, Errors } from '../../base/errors.js';
import type { Permission } from '../../wire/gen/authpb.js';
import * as pb from '../../wire/gen/etcdserverpb.js';
import { RequestKind } from '../../wire/internal-raft-request.js';

export interface Entry {
  readonly kind: number;
  readonly bytes: Uint8Array;
  /** The error which says that the entry's goal was reached before. */
  readonly ignores?: EtcdError;
}

export function addRoleEntry(name: string): Entry {
  return { kind: RequestKind.authRoleAdd, bytes: pb.encodeAuthRoleAddRequest({ name }) };
}

export function deleteRoleEntry(role: string): Entry {
  const bytes = pb.encodeAuthRoleDeleteRequest({ role });
  return { kind: RequestKind.authRoleDelete, bytes, ignores: Errors.roleNotFound };
}

export function grantEntry(role: string, perm: Permission): Entry {
  const bytes = pb.encodeAuthRoleGrantPermissionRequest({ name: role, perm });
  return { kind: RequestKind.authRoleGrantPermission, bytes };
}

export function revokeEntry(user: string, role: string): Entry {
  const bytes = pb.encodeAuthUserRevokeRoleRequest({ name: user, role });
  return { kind: RequestKind.authUserRevokeRole, bytes };
}
