// Proves that other clients' changes during a run do not affect its plan, as beside a job that creates users.
//
// They may create and delete users and roles that the file does not name, and make grants to the new ones.
// Each such change raises the auth revision by at least one. If they account for its whole rise, nothing
// else has changed. The run must also add no permission to a new user's role, and its plan must be the one
// that it would have made if it had seen the new users and roles at its start.

import { isDeepStrictEqual } from 'node:util';
import { TENANTS_PREFIX } from '../../../auth/tenants.js';
import { type Connection, grantOf, readRecords, type Records } from './cluster-reader.js';
import { type ClusterAccess, type ClusterUser, isReservedRole, type Step } from './model.js';
import { planAccess } from './planner.js';
import type { PlanInput } from './target.js';

/** A reading is repeated if the auth revision changes during it. */
const READ_ATTEMPTS_MAX = 20;

export class UnrelatedChanges {
  private readonly input: PlanInput;
  private readonly steps: readonly Step[];
  /** What has been outside the file at the last reading. Only new users and roles have their content. */
  private known: Records;

  constructor(input: PlanInput, steps: readonly Step[]) {
    this.input = input;
    this.steps = steps;
    const { roles, users } = input.cluster;
    this.known = this.outsideFile({ roles: withoutContent(roles), users: withoutContent(users) });
  }

  /** Returns the current auth revision if only unrelated changes have raised it from `revision`. */
  async accept(connection: Connection, revision: number): Promise<number | undefined> {
    // With --prune, the file describes every user and role.
    if (this.input.prunes) return undefined;
    const { rpc, limit } = connection;
    const { cluster, file } = this.input;
    const isNew = {
      role: (name: string) => !cluster.roles.has(name) && !this.isOwnRole(name),
      user: (name: string) => this.isNewUser(name) && !file.users.has(name),
    };
    for (let attempt = 0; attempt < READ_ATTEMPTS_MAX; attempt++) {
      const { authRevision } = await rpc.auth.authStatus({}, limit);
      const records = await readRecords(connection, isNew);
      const after = await rpc.auth.authStatus({}, limit);
      if (records === undefined || after.authRevision !== authRevision) continue;
      const current = this.outsideFile(records);
      const count =
        countChanges(this.known.roles, current.roles) +
        countChanges(this.known.users, current.users);
      this.known = current;
      const isUnrelated = revision + count === authRevision && !this.widens() && this.keepsPlan();
      return isUnrelated ? authRevision : undefined;
    }
    return undefined;
  }

  /** A job may have created the user just before the run, and grants its roles next. */
  private isNewUser(name: string): boolean {
    const user = this.input.cluster.users.get(name);
    return user === undefined || user.roles.length + user.memberships.length === 0;
  }

  /** A step may create or delete such a role. */
  private isOwnRole(name: string): boolean {
    return this.input.file.roles.has(name) || isReservedRole(name);
  }

  private outsideFile({ roles, users }: Records): Records {
    return {
      roles: new Map([...roles].filter(([name]) => !this.isOwnRole(name))),
      users: new Map([...users].filter(([name]) => !this.input.file.users.has(name))),
    };
  }

  /** Whoever granted such a role to a new user may not have meant what this run adds to it. */
  private widens(): boolean {
    const held = new Set([...this.known.users.values()].flat());
    return this.steps.some(
      (step) => step.action === 'role grant-permission' && held.has(step.role),
    );
  }

  /** A step for a user or role that has been deleted is refused, which stops the run. */
  private keepsPlan(): boolean {
    const { cluster } = this.input;
    const roles = [...this.known.roles].map(([name, held]) => [name, held.map(grantOf)] as const);
    const users = [...this.known.users].map(([name, held]) => [name, userWith(held)] as const);
    const extended: ClusterAccess = {
      ...cluster,
      roles: new Map([...cluster.roles, ...roles.filter(([name]) => !cluster.roles.has(name))]),
      users: new Map([...cluster.users, ...users.filter(([name]) => this.isNewUser(name))]),
    };
    return isDeepStrictEqual(planAccess({ ...this.input, cluster: extended }), this.steps);
  }
}

/** No step concerns the tenant of a user outside the file. */
function userWith(roles: readonly string[]): ClusterUser {
  return { roles: roles.filter((role) => !role.startsWith(TENANTS_PREFIX)), memberships: [] };
}

function withoutContent(byName: ReadonlyMap<string, unknown>): Map<string, never[]> {
  return new Map([...byName.keys()].map((name) => [name, []]));
}

/** The creations, deletions and grants between two readings. A revocation is not counted. */
function countChanges<Item>(
  before: ReadonlyMap<string, readonly Item[]>,
  after: ReadonlyMap<string, readonly Item[]>,
): number {
  let count = [...before.keys()].filter((name) => !after.has(name)).length;
  for (const [name, items] of after) {
    const earlier = before.get(name);
    const isGranted = (item: Item): boolean =>
      !earlier?.some((one) => isDeepStrictEqual(one, item));
    count += (earlier === undefined ? 1 : 0) + items.filter(isGranted).length;
  }
  return count;
}
