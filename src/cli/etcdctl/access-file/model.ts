// The values that `auth apply` passes from the file and the cluster to the planner, and on to execution.

import { type Limit, TENANTS_PREFIX, type Tenant } from '../../../auth/tenants.js';
import type { Grant } from './grants.js';

/** The name of both the user and the role. */
export const ROOT = 'root';
/** Roles that exist only during a run, or after an interrupted one. */
export const TEMPORARY_PREFIX = '__auth-apply/';

export type Roles = ReadonlyMap<string, readonly Grant[]>;
/** 0 is unlimited. */
export type Limits = Readonly<Record<Limit, number>>;

export interface Membership {
  readonly tenant: string;
  readonly readOnly: boolean;
}

export interface PasswordSource {
  readonly kind: 'file' | 'env';
  readonly name: string;
  readonly line: number;
}

export interface FileUser {
  readonly line: number;
  readonly roles: readonly string[];
  readonly membership?: Membership | undefined;
  readonly password?: PasswordSource | undefined;
}

export interface AccessFile {
  readonly roles: Roles;
  readonly tenants: ReadonlyMap<string, { readonly line: number; readonly limits: Limits }>;
  readonly users: ReadonlyMap<string, FileUser>;
  readonly warnings: readonly FileWarning[];
}

/** The file is valid, but may not mean what its author intended. */
export interface FileWarning {
  readonly line: number;
  readonly message: string;
}

export interface ClusterUser {
  readonly roles: readonly string[];
  /** Several after an interrupted `tenant add-user`, or a grant through a Go etcd member. */
  readonly memberships: readonly Membership[];
}

export interface ClusterTenant extends Limits, Pick<Tenant, 'name' | 'status' | 'permissions'> {
  readonly hasReaderRole: boolean;
}

/** The roles that define tenants appear only as `tenants` and `memberships`. */
export interface ClusterAccess {
  readonly roles: Roles;
  readonly tenants: ReadonlyMap<string, ClusterTenant>;
  readonly users: ReadonlyMap<string, ClusterUser>;
}

/** One request, named after its etcdctl command. A step never contains a password. */
export type Step = Readonly<
  | { action: 'role add' | 'role delete'; role: string }
  | { action: 'role grant-permission'; role: string; grant: Grant; replaces?: number | undefined }
  | { action: 'role revoke-permission'; role: string; grant: Grant }
  | { action: 'user add'; user: string; noPassword: boolean }
  | { action: 'user delete' | 'user passwd'; user: string }
  | { action: 'user grant-role' | 'user revoke-role'; user: string; role: string }
  | { action: 'tenant add'; tenant: string; limits: Partial<Limits>; resumes: boolean }
  | { action: 'tenant update'; tenant: string; limits: Partial<Limits> }
  | { action: 'tenant add-user'; tenant: string; user: string; readOnly: boolean }
  | { action: 'tenant remove-user'; tenant: string; user: string }
>;

/** The file is invalid, or cannot be applied to this cluster. */
export class FileError extends Error {
  readonly line: number | undefined;

  constructor(line: number | undefined, message: string) {
    super(message);
    this.line = line;
  }
}

/** A file cannot define these roles. */
export function isReservedRole(name: string): boolean {
  return name === ROOT || name.startsWith(TENANTS_PREFIX) || name.startsWith(TEMPORARY_PREFIX);
}
