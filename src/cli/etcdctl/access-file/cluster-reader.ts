// Reads a cluster's users, roles and tenants at one auth revision, and checks passwords against it.

import { isTenantName, parseTenant, TENANTS_PREFIX } from '../../../auth/tenants.js';
import { quote } from '../../../base/quote.js';
import { hasReason } from '../../../client/calls/etcd-error.js';
import type { Client } from '../../../client/client.js';
import type { Permission } from '../../../wire/gen/authpb.js';
import { ExitCode, Failure } from '../../command/failure.js';
import { type Grant, TYPE_NAMES } from './grants.js';
import {
  type AccessFile,
  type ClusterAccess,
  type ClusterTenant,
  FileError,
  type Membership,
  ROOT,
} from './model.js';
import { isAdministrator } from './target.js';

/** Each of these reads is a Raft entry, and concurrent ones share a WAL write. */
const READS_AT_ONCE = 256;
const READ_ATTEMPTS_MAX = 3;

export interface Connection {
  readonly rpc: Client['rpc'];
  /** For each request. */
  readonly limit: { readonly timeoutMs: number };
}

/** Each role's permissions and each user's roles, as they are stored. */
export interface Records {
  readonly roles: ReadonlyMap<string, readonly Permission[]>;
  readonly users: ReadonlyMap<string, readonly string[]>;
}

type Selection = Readonly<Record<'role' | 'user', (name: string) => boolean>>;
const EVERY_NAME: Selection = { role: () => true, user: () => true };

export interface Reading {
  readonly cluster: ClusterAccess;
  readonly authRevision: number;
  readonly isAuthEnabled: boolean;
  /** The users for which `checkPasswords` found another password. */
  readonly newPasswords: ReadonlySet<string>;
}

export async function readCluster(
  connection: Connection,
  checkPasswords?: (cluster: ClusterAccess, isAuthEnabled: boolean) => Promise<Set<string>>,
): Promise<Reading> {
  const { rpc, limit } = connection;
  for (let attempt = 0; attempt < READ_ATTEMPTS_MAX; attempt++) {
    const { enabled, authRevision } = await rpc.auth.authStatus({}, limit);
    const records = await readRecords(connection, EVERY_NAME);
    if (records === undefined) continue;
    const cluster = clusterAccessOf(records.roles, records.users);
    const newPasswords = (await checkPasswords?.(cluster, enabled)) ?? new Set<string>();
    if ((await rpc.auth.authStatus({}, limit)).authRevision === authRevision)
      return { cluster, authRevision, isAuthEnabled: enabled, newPasswords };
  }
  const message = 'another client keeps changing users or roles; try again when it has finished';
  throw new Failure(ExitCode.error, message);
}

/**
 * Logs in once as each user, one at a time, so that other logins do not queue up behind these. A member
 * does not count a repeated wrong password as a guess (auth/password-queue.ts).
 */
export async function findNewPasswords(
  { rpc, limit }: Connection,
  { cluster, file }: { readonly cluster: ClusterAccess; readonly file: AccessFile },
  passwords: ReadonlyMap<string, string>,
): Promise<Set<string>> {
  const differing = new Set<string>();
  for (const [name, password] of passwords) {
    if (!cluster.users.has(name)) continue;
    await rpc.auth.authenticate({ name, password }, limit).catch((error: unknown) => {
      if (hasReason(error, 'noPasswordUser')) {
        throw new FileError(
          file.users.get(name)?.password?.line,
          `user ${quote(name)} was created without a password, and etcd cannot add one; ${noPasswordAdvice(name, cluster)}`,
        );
      }
      if (!hasReason(error, 'authFailed')) throw error;
      differing.add(name);
    });
  }
  return differing;
}

/** Root cannot be deleted, and an administrator may be the caller. */
function noPasswordAdvice(name: string, { users }: ClusterAccess): string {
  if (name === ROOT)
    return 'remove its password field, and give a new user the password and "roles: [root]"';
  const caller = isAdministrator(users.get(name)) ? ' as another user with the root role' : '';
  return `use another name, or delete the user with "etcdctl user delete" and apply the file again${caller}`;
}

/** Tenants are parsed from their roles, which a Go etcd member serves too. */
export function clusterAccessOf(
  storedRoles: ReadonlyMap<string, readonly Permission[]>,
  storedUsers: ReadonlyMap<string, readonly string[]>,
): ClusterAccess {
  const tenants = new Map<string, ClusterTenant>();
  const tenantRoles = new Map<string, Membership>();
  for (const [role, permissions] of storedRoles) {
    const name = role.slice(TENANTS_PREFIX.length);
    if (!role.startsWith(TENANTS_PREFIX) || !isTenantName(name)) continue;
    const tenant = parseTenant(name, permissions);
    tenants.set(name, { ...tenant, hasReaderRole: storedRoles.has(tenant.readerRole) });
    tenantRoles.set(role, { tenant: name, readOnly: false });
    tenantRoles.set(tenant.readerRole, { tenant: name, readOnly: true });
  }
  const roles = [...storedRoles]
    .filter(([role]) => !tenantRoles.has(role))
    .map(([role, permissions]) => [role, permissions.map(grantOf)] as const);
  const users = [...storedUsers].map(([name, held]) => {
    const memberships = held.flatMap((role) => tenantRoles.get(role) ?? []);
    return [name, { roles: held.filter((role) => !tenantRoles.has(role)), memberships }] as const;
  });
  return { roles: new Map(roles), tenants, users: new Map(users) };
}

/** Undefined if a user or role was deleted meanwhile. Those that are not `selected` have no content. */
export async function readRecords(
  { rpc, limit }: Connection,
  selected: Selection,
): Promise<Records | undefined> {
  const { roles } = await rpc.auth.roleList({}, limit);
  const { users } = await rpc.auth.userList({}, limit);
  const readRole = async (role: string): Promise<Permission[]> =>
    selected.role(role) ? (await rpc.auth.roleGet({ role }, limit)).perm : [];
  const readUser = async (name: string): Promise<string[]> =>
    selected.user(name) ? (await rpc.auth.userGet({ name }, limit)).roles : [];
  try {
    return { roles: await readEach(roles, readRole), users: await readEach(users, readUser) };
  } catch (error) {
    if (hasReason(error, 'roleNotFound', 'userNotFound')) return undefined;
    throw error;
  }
}

async function readEach<Value>(
  names: readonly string[],
  read: (name: string) => Promise<Value>,
): Promise<Map<string, Value>> {
  const values: Value[] = [];
  for (let start = 0; start < names.length; start += READS_AT_ONCE)
    values.push(...(await Promise.all(names.slice(start, start + READS_AT_ONCE).map(read))));
  return new Map(names.map((name, index) => [name, values[index]]));
}

export function grantOf({ key, rangeEnd, permType }: Permission): Grant {
  return { key, rangeEnd, rights: permType in TYPE_NAMES ? permType + 1 : 0 };
}
