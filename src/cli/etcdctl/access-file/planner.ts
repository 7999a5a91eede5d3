// Orders the requests that take a cluster to the state of an access file. It does no I/O.
//
// After every step, each user has all access that both the old and the new state give it, and none
// that neither gives. An old password never gets new access, and a new password never gets old access.
// etcd has no transaction for users and roles, so the order provides that:
//
//   1. Make each grant that gives no user too much. For most changes that is all of them.
//   2. Give a temporary role to each user that phase 3 would leave with too little.
//   3. Revoke. Each user now has only access that the new state gives.
//   4. Set passwords.
//   5. Make the remaining grants, and delete the temporary roles.
//
// A plan from any intermediate state stays within the same bounds, so a run needs no journal.

import { Access, byRange, EVERYTHING, type Grant, rangeId } from './grants.js';
import { ROOT, type Roles, type Step } from './model.js';
import { mayBeCaller, type PlanInput, type Target, targetOf } from './target.js';
import { temporaryRoleName } from './temporary-roles.js';
import { membershipSteps, tenantDefinitions } from './tenant-steps.js';

/** Throws a FileError if the file cannot be applied. */
export function planAccess(input: PlanInput): Step[] {
  return new Planner(input).plan();
}

class Planner {
  private readonly input: PlanInput;
  private readonly target: Target;
  private readonly steps: Step[] = [];
  /** The state after `steps`: each role's grants by range, and each user's roles. */
  private readonly roles = new Map<string, Map<string, Grant>>();
  private readonly users = new Map<string, Set<string>>();
  /** Those of this run, each with its users. */
  private readonly temporaryRoles = new Map<string, Set<string>>();
  private readonly ceilings = new Map<string, Access>();

  constructor(input: PlanInput) {
    this.input = input;
    this.target = targetOf(input);
    for (const [role, grants] of input.cluster.roles) this.roles.set(role, byRange(grants));
    for (const [user, { roles }] of input.cluster.users) this.users.set(user, new Set(roles));
  }

  plan(): Step[] {
    const { input } = this;
    const { losses, gains } = membershipSteps(input);
    this.deleteUsers();
    this.grantSafePermissions();
    this.grantSafeRoles();
    this.grantTemporaryRoles();
    this.revokeRoles();
    this.revokePermissions();
    this.append(losses);
    this.setPasswords((user) => !mayBeCaller(input, user));
    this.append(tenantDefinitions(input));
    this.grantRemainder();
    this.append(gains);
    this.removeTemporaryRoles();
    // This ends the caller's token. It can wait, because the caller has all access in both states.
    this.setPasswords((user) => mayBeCaller(input, user));
    return this.steps;
  }

  private deleteUsers(): void {
    for (const user of this.users.keys()) {
      if (this.target.users.has(user)) continue;
      this.steps.push({ action: 'user delete', user });
      this.users.delete(user);
    }
  }

  private grantSafePermissions(): void {
    for (const [role, grants] of this.target.roles) {
      const additions = this.additions(role, grants);
      this.addRole(role);
      if (additions.length === 0) continue;
      const holders = [...this.users].filter(([, roles]) => roles.has(role));
      for (const grant of additions) {
        if (holders.every(([user]) => this.ceilingOf(user).includes([grant])))
          this.grantPermission(role, grant);
      }
    }
  }

  private grantSafeRoles(): void {
    const current = this.currentRoles();
    for (const [user, held] of this.usersOutsideTenants()) {
      for (const role of this.wantedRoles(user).filter((one) => !held.has(one))) {
        // The root role gives more than access to all keys.
        const isSafe =
          role === ROOT
            ? !this.input.newPasswords.has(user)
            : this.ceilingOf(user).includes(grantsOf(current, [role]));
        if (isSafe) this.grantRole(user, role);
      }
    }
  }

  private grantTemporaryRoles(): void {
    const current = this.currentRoles();
    const surviving = new Map(
      [...current.keys()].map((role) => [role, [...this.survivors(role).values()]]),
    );
    for (const [user, held] of this.usersOutsideTenants()) {
      const isOwn = (role: string): boolean => !this.isOfOtherFile(user, role);
      const wanted = this.wantedRoles(user).filter(isOwn);
      const kept = wanted.filter((role) => held.has(role));
      const present = new Access(grantsOf(current, [...held].filter(isOwn)));
      const lasting = new Access(grantsOf(surviving, kept));
      const isNamed = this.input.file.users.has(user);
      for (const roles of isNamed ? [wanted] : wanted.map((role) => [role])) {
        const needed = present.intersect(new Access(grantsOf(this.target.roles, roles)));
        if (lasting.includes(needed)) continue;
        const role = temporaryRoleName(needed, isNamed ? undefined : roles[0]);
        this.grantTemporaryRole(user, role, needed);
      }
    }
  }

  /** Another file's run may narrow such a role while this run is interrupted, so nothing relies on it. */
  private isOfOtherFile(user: string, role: string): boolean {
    return (
      role !== ROOT && !this.input.file.roles.has(role) && this.wantedRoles(user).includes(role)
    );
  }

  private grantTemporaryRole(user: string, role: string, grants: readonly Grant[]): void {
    this.addRole(role);
    for (const grant of this.additions(role, grants)) this.grantPermission(role, grant);
    this.grantRole(user, role);
    this.temporaryRoles.set(role, (this.temporaryRoles.get(role) ?? new Set<string>()).add(user));
  }

  /** A role stays while users of another file have it too. */
  private removeTemporaryRoles(): void {
    for (const [role, users] of this.temporaryRoles) {
      if (!this.target.roles.has(role)) this.steps.push({ action: 'role delete', role });
      else for (const user of users) this.steps.push({ action: 'user revoke-role', user, role });
    }
  }

  private revokeRoles(): void {
    for (const [user, held] of this.users) {
      const wanted = new Set(this.wantedRoles(user));
      for (const role of held) {
        if (!wanted.has(role) && !this.temporaryRoles.get(role)?.has(user))
          this.steps.push({ action: 'user revoke-role', user, role });
      }
    }
    const kept = new Set([...this.target.roles.keys(), ...this.temporaryRoles.keys()]);
    for (const role of this.roles.keys()) {
      if (!kept.has(role)) this.steps.push({ action: 'role delete', role });
    }
  }

  private revokePermissions(): void {
    for (const role of this.target.roles.keys()) {
      const survivors = this.survivors(role);
      for (const [id, grant] of this.roles.get(role) ?? []) {
        const survivor = survivors.get(id);
        if (survivor === undefined)
          this.steps.push({ action: 'role revoke-permission', role, grant });
        else if (survivor.rights !== grant.rights) this.grantPermission(role, survivor);
      }
      this.roles.set(role, survivors);
    }
  }

  private setPasswords(isDue: (user: string) => boolean): void {
    for (const user of this.input.newPasswords) {
      if (isDue(user)) this.steps.push({ action: 'user passwd', user });
    }
  }

  private grantRemainder(): void {
    for (const [role, grants] of this.target.roles) {
      for (const grant of this.additions(role, grants)) this.grantPermission(role, grant);
    }
    for (const [user, { roles, password }] of this.input.file.users) {
      if (!this.users.has(user))
        this.steps.push({ action: 'user add', user, noPassword: password === undefined });
      for (const role of roles) this.grantRole(user, role);
    }
  }

  /** The wanted grants that add rights to their range, and remove none. */
  private additions(role: string, wanted: readonly Grant[]): Grant[] {
    return [...byRange(wanted).values()].filter((grant) => {
      const stored = this.roles.get(role)?.get(rangeId(grant))?.rights ?? 0;
      return stored !== grant.rights && (stored & ~grant.rights) === 0;
    });
  }

  /** What a role allows throughout phase 3, by range. */
  private survivors(role: string): Map<string, Grant> {
    const survivors = new Map<string, Grant>();
    for (const [id, wanted] of byRange(this.target.roles.get(role) ?? [])) {
      const stored = this.roles.get(role)?.get(id);
      if (stored === undefined) continue;
      const shared = stored.rights & wanted.rights;
      if (shared === stored.rights) survivors.set(id, stored);
      else if (shared !== 0 && this.isReplaceable(role, wanted)) survivors.set(id, wanted);
    }
    return survivors;
  }

  /**
   * A grant replaces a type in one step only for the first range at its key, and ranges with equal
   * keys have no stable order (auth/permission-order.ts).
   */
  private isReplaceable(role: string, { key }: Grant): boolean {
    return [this.input.cluster.roles, this.target.roles].every(
      (roles) => grantsOf(roles, [role]).filter((grant) => grant.key === key).length === 1,
    );
  }

  /** The most that a user may be allowed before phase 4. */
  private ceilingOf(user: string): Access {
    const known = this.ceilings.get(user);
    if (known !== undefined) return known;
    const { cluster, newPasswords } = this.input;
    const ceiling = new Access([
      ...grantsOf(cluster.roles, cluster.users.get(user)?.roles ?? []),
      ...grantsOf(this.target.roles, newPasswords.has(user) ? [] : this.wantedRoles(user)),
    ]);
    this.ceilings.set(user, ceiling);
    return ceiling;
  }

  private usersOutsideTenants(): [string, ReadonlySet<string>][] {
    const { users } = this.input.cluster;
    return [...this.users].filter(([user]) => users.get(user)?.memberships.length === 0);
  }

  private wantedRoles(user: string): readonly string[] {
    return this.target.users.get(user)?.roles ?? [];
  }

  private currentRoles(): Roles {
    return new Map([...this.roles].map(([role, grants]) => [role, [...grants.values()]]));
  }

  private addRole(role: string): void {
    if (this.roles.has(role)) return;
    this.steps.push({ action: 'role add', role });
    this.roles.set(role, new Map());
  }

  private grantPermission(role: string, grant: Grant): void {
    const grants = this.roles.get(role);
    const replaces = grants?.get(rangeId(grant))?.rights;
    this.steps.push({ action: 'role grant-permission', role, grant, replaces });
    grants?.set(rangeId(grant), grant);
  }

  private grantRole(user: string, role: string): void {
    const held = this.users.get(user);
    if (held?.has(role)) return;
    this.steps.push({ action: 'user grant-role', user, role });
    held?.add(role);
  }

  private append(steps: readonly Step[]): void {
    for (const step of steps) this.steps.push(step);
  }
}

function grantsOf(roles: Roles, names: readonly string[]): Grant[] {
  return names.flatMap((name) => (name === ROOT ? EVERYTHING : (roles.get(name) ?? [])));
}
