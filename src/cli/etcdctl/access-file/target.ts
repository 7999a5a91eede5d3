// The state that `auth apply` must reach: the file, plus what stays of the cluster. It refuses a
// state that would lock out root or the caller.

import { quote } from '../../../base/quote.js';
import {
  type AccessFile,
  type ClusterAccess,
  type ClusterUser,
  FileError,
  isReservedRole,
  ROOT,
  type Roles,
  TEMPORARY_PREFIX,
} from './model.js';
import { foreignTemporaryRoles } from './temporary-roles.js';

export interface PlanInput {
  readonly cluster: ClusterAccess;
  readonly file: AccessFile;
  readonly prunes: boolean;
  /** Empty for an anonymous caller. Undefined if it may be any user with the root role. */
  readonly caller: string | undefined;
  /** The existing users whose password differs from the file's. */
  readonly newPasswords: ReadonlySet<string>;
}

type RoleHolder = Pick<ClusterUser, 'roles'>;

export interface Target {
  readonly roles: Roles;
  readonly users: ReadonlyMap<string, RoleHolder>;
}

export function targetOf(input: PlanInput): Target {
  const roles = targetRoles(input);
  const users = targetUsers(input, roles);
  refuseLockout(input, users);
  return { roles, users };
}

/** Whether the run may depend on this user's root role and token. */
export function mayBeCaller({ cluster, caller }: PlanInput, name: string): boolean {
  return isAdministrator(cluster.users.get(name)) && (caller ?? name) === name;
}

export function isAdministrator(user: RoleHolder | undefined): boolean {
  return user?.roles.includes(ROOT) === true;
}

function targetRoles({ cluster, file, prunes }: PlanInput): Roles {
  const foreign = foreignTemporaryRoles(cluster, file);
  const kept = [...cluster.roles].filter(([name]) =>
    name.startsWith(TEMPORARY_PREFIX)
      ? !prunes && foreign.has(name)
      : !prunes || isReservedRole(name),
  );
  const roles = new Map([...kept, ...file.roles]);
  // As `auth enable` does, create the role when root gets it.
  const promotesRoot =
    file.users.get(ROOT)?.roles.includes(ROOT) && !isAdministrator(cluster.users.get(ROOT));
  if (promotesRoot && !roles.has(ROOT)) roles.set(ROOT, []);
  return roles;
}

function targetUsers({ cluster, file, prunes, caller }: PlanInput, roles: Roles): Target['users'] {
  const users = new Map<string, RoleHolder>();
  const remains = (role: string): boolean => role === ROOT || roles.has(role);
  for (const [name, user] of cluster.users) {
    if (!prunes || name === ROOT || name === caller)
      users.set(name, { roles: user.roles.filter(remains) });
  }
  return new Map([...users, ...file.users]);
}

function refuseLockout(input: PlanInput, users: Target['users']): void {
  const { cluster, file, caller } = input;
  const root = file.users.get(ROOT);
  if (root !== undefined && root.password === undefined && !cluster.users.has(ROOT)) {
    const advice = 'give it password-file or password-env, or first run "etcdctl auth setup"';
    throw new FileError(root.line, `user "root" does not exist yet; ${advice}`);
  }
  for (const [name, user] of cluster.users) {
    if (!isAdministrator(user) || isAdministrator(users.get(name))) continue;
    const line = file.users.get(name)?.line;
    const loss = `user ${quote(name)} would lose the root role`;
    if (name === ROOT) throw new FileError(line, `${loss}; add "roles: [root]"`);
    if (name === caller)
      throw new FileError(line, `${loss}, and runs this command; run it as another user`);
    if (caller === undefined) {
      const advice = 'run it with --user or a client certificate instead of a token';
      throw new FileError(line, `${loss}, and may be the one that runs this command; ${advice}`);
    }
  }
}
