// Somebody who cares for users and roles while others work: first he makes some of each and turns
// authentication on, then he changes what they may do, replaces them, gives them other passwords,
// and turns authentication off for a moment.
//
// He goes in steps of one request each. One without an answer is asked again: most do no harm
// twice, and what the others come to the log tells (access-rules.ts).

import { Code } from '../../base/errors.js';
import type { Prng } from '../../host/prng.js';
import { type Permission, PermissionType } from '../../wire/gen/authpb.js';
import {
  encodeAuthDisableRequest,
  encodeAuthEnableRequest,
  encodeAuthRoleAddRequest,
  encodeAuthRoleDeleteRequest,
  encodeAuthRoleGrantPermissionRequest,
  encodeAuthRoleRevokePermissionRequest,
  encodeAuthUserAddRequest,
  encodeAuthUserChangePasswordRequest,
  encodeAuthUserDeleteRequest,
  encodeAuthUserGrantRoleRequest,
  encodeAuthUserRevokeRoleRequest,
  newAuthUserAddRequest,
  newAuthUserChangePasswordRequest,
} from '../../wire/gen/etcdserverpb.js';
import type { Account, Accounts } from './account.js';
import type { ClientPort } from './client-port.js';
import type { World } from '../world/world.js';

export interface AdministratorOptions {
  readonly world: World;
  readonly prng: Prng;
  /** In the name of root. */
  readonly port: ClientPort;
  readonly accounts: Accounts;
  /** Some of the keys that clients use. */
  readonly span: () => Pick<Permission, 'key' | 'rangeEnd'>;
  readonly pauseMsMax: number;
  /** Clients ask without pause. */
  readonly rush: (durationUs: number) => void;
  /** Compacts the whole history, without waiting for the result. */
  readonly compact: () => void;
  readonly trace: (line: string) => void;
}

interface Step {
  readonly method: string;
  readonly bytes: Uint8Array;
  readonly line: string;
  /** The pause before it, and whether a compaction comes in the middle of that. */
  readonly delay?: { readonly durationMs: number; readonly compacts: boolean };
}

const ROLES = ['r1', 'r2', 'r3'] as const;
const PAUSE_MS_MIN = 200;
const STEP_PAUSE_MS_MAX = 40;
/** Most suspensions end while the user's watchers are paused, and some after their streams. */
const SUSPENSIONS_MS = [300, 1000, 1000, 3000, 3000, 12_000] as const;
const TIMEOUT_MS = 4000;
const RUSH_US_MAX = 8000;
const EVERYTHING = { key: '\0', rangeEnd: '\0' };
/** In doubt whether it was done. */
const UNDECIDED: readonly number[] = [Code.unavailable, Code.deadlineExceeded, Code.canceled];

export class Administrator {
  count = 0;
  private readonly options: AdministratorOptions;
  private readonly changes: readonly (readonly [weight: number, change: () => Step[]])[];
  private readonly weights: number;
  private steps: Step[];
  private readonly granted: { readonly role: string; readonly permission: Permission }[] = [];
  private passwords = 0;
  private isCalm = false;

  constructor(options: AdministratorOptions) {
    this.options = options;
    this.changes = [
      [3, () => [this.grant(this.role(), options.span())]],
      [3, () => this.revokeGrant()],
      [3, () => [userGrantRole(this.user().name, this.role())]],
      [2, () => [userRevokeRole(this.user().name, this.role())]],
      [2, () => this.suspend(this.user())],
      [2, () => [this.changePassword(this.user())]],
      [1, () => [this.repeatPassword(this.user())]],
      [1, () => this.replaceUser(this.user())],
      [1, () => this.replaceRole(this.role())],
      [1, () => [DISABLE, ENABLE]],
    ];
    this.weights = this.changes.reduce((sum, [weight]) => sum + weight, 0);
    this.steps = this.begin();
  }

  start(): void {
    this.later();
  }

  /** Whatever he was about to do. */
  calm(): void {
    this.isCalm = true;
  }

  private later(): void {
    const { world, prng, pauseMsMax } = this.options;
    const isBusy = this.steps.length > 0;
    const pauseMs = isBusy ? prng.below(STEP_PAUSE_MS_MAX) : prng.between(PAUSE_MS_MIN, pauseMsMax);
    const { durationMs = pauseMs, compacts = false } = this.steps[0]?.delay ?? {};
    if (compacts) world.after(durationMs * 500, () => this.compact());
    world.after(durationMs * 1000 + 1, () => this.work());
  }

  private compact(): void {
    if (!this.isCalm) this.options.compact();
  }

  private work(): void {
    if (this.isCalm) return;
    const { port, prng, rush, trace } = this.options;
    if (this.steps.length === 0) {
      this.steps = this.draw();
      // Requests are under way when what they need changes.
      if (prng.chance(1, 3)) rush(prng.between(1000, RUSH_US_MAX));
    }
    const [step] = this.steps;
    if (step === undefined) {
      this.later();
      return;
    }
    trace(`administrator: ${step.line}`);
    const path = `/etcdserverpb.Auth/${step.method}`;
    port.call({ path, bytes: step.bytes, timeoutMs: TIMEOUT_MS }, ({ code, message }) => {
      if (code !== Code.ok) trace(`administrator: ${step.line}: ${message}`);
      if (!UNDECIDED.includes(code)) {
        this.count++;
        this.steps.shift();
      }
      this.later();
    });
  }

  private draw(): Step[] {
    let drawn = this.options.prng.below(this.weights);
    for (const [weight, change] of this.changes) {
      if (drawn < weight) return change();
      drawn -= weight;
    }
    return [];
  }

  private begin(): Step[] {
    const { accounts, span } = this.options;
    const { root, users } = accounts;
    const [all, most, few] = ROLES;
    return [
      userAdd(root),
      userGrantRole(root.name, 'root'),
      ...ROLES.map(roleAdd),
      this.grant(all, EVERYTHING),
      this.grant(most, span()),
      this.grant(most, span()),
      this.grant(few, span()),
      ...users.flatMap((user, i) => [userAdd(user), userGrantRole(user.name, ROLES[i % 3] ?? all)]),
      ENABLE,
    ];
  }

  private grant(role: string, span: Pick<Permission, 'key' | 'rangeEnd'>): Step {
    const { prng } = this.options;
    const { read, write, readwrite } = PermissionType;
    const permType = [read, write, readwrite, readwrite][prng.below(4)] ?? readwrite;
    const permission = { ...(prng.chance(1, 4) ? EVERYTHING : span), permType };
    this.granted.push({ role, permission });
    return {
      method: 'RoleGrantPermission',
      bytes: encodeAuthRoleGrantPermissionRequest({ name: role, perm: permission }),
      line: `${role} gets ${JSON.stringify(permission)}`,
    };
  }

  private revokeGrant(): Step[] {
    const { prng } = this.options;
    const [given] = this.granted.splice(prng.below(this.granted.length + 1), 1);
    if (given === undefined) return [];
    const { role, permission } = given;
    const { key, rangeEnd } = permission;
    const bytes = encodeAuthRoleRevokePermissionRequest({ role, key, rangeEnd });
    const line = `${role} loses ${JSON.stringify(permission)}`;
    return [{ method: 'RoleRevokePermission', bytes, line }];
  }

  /** Takes all roles from a user, and grants them after a while. */
  private suspend({ name }: Account): Step[] {
    const { prng } = this.options;
    const durationMs = SUSPENSIONS_MS[prng.below(SUSPENSIONS_MS.length)];
    const [first, ...others] = ROLES.map((role) => userGrantRole(name, role));
    const delayed = { ...first, delay: { durationMs, compacts: prng.chance(1, 2) } };
    return [...ROLES.map((role) => userRevokeRole(name, role)), delayed, ...others];
  }

  private repeatPassword(user: Account): Step {
    return this.changePassword(user, user.passwords.at(-1));
  }

  private changePassword(user: Account, password = this.newPassword(user)): Step {
    const { name } = user;
    const request = newAuthUserChangePasswordRequest({ name, password });
    return {
      method: 'UserChangePassword',
      bytes: encodeAuthUserChangePasswordRequest(request),
      line: `${name} gets the password ${password}`,
    };
  }

  private replaceUser(user: Account): Step[] {
    const { name } = user;
    const remove = { method: 'UserDelete', bytes: encodeAuthUserDeleteRequest({ name }) };
    this.newPassword(user);
    return [
      { ...remove, line: `${name} is deleted` },
      userAdd(user),
      userGrantRole(name, this.role()),
    ];
  }

  private replaceRole(role: string): Step[] {
    const remove = { method: 'RoleDelete', bytes: encodeAuthRoleDeleteRequest({ role }) };
    return [
      { ...remove, line: `${role} is deleted` },
      roleAdd(role),
      this.grant(role, EVERYTHING),
      userGrantRole(this.user().name, role),
    ];
  }

  private newPassword({ passwords }: Account): string {
    const password = `p${++this.passwords}`;
    passwords.push(password);
    return password;
  }

  private user(): Account {
    const { accounts, prng } = this.options;
    const { users } = accounts;
    return users[prng.below(users.length)] as Account;
  }

  private role(): string {
    return ROLES[this.options.prng.below(ROLES.length)] ?? ROLES[0];
  }
}

const ENABLE: Step = {
  method: 'AuthEnable',
  bytes: encodeAuthEnableRequest({}),
  line: 'authentication is turned on',
};

const DISABLE: Step = {
  method: 'AuthDisable',
  bytes: encodeAuthDisableRequest({}),
  line: 'authentication is turned off',
};

function userAdd({ name, passwords }: Account): Step {
  const password = passwords.at(-1) ?? '';
  const bytes = encodeAuthUserAddRequest(newAuthUserAddRequest({ name, password }));
  return { method: 'UserAdd', bytes, line: `${name} comes` };
}

function userGrantRole(user: string, role: string): Step {
  const bytes = encodeAuthUserGrantRoleRequest({ user, role });
  return { method: 'UserGrantRole', bytes, line: `${user} gets ${role}` };
}

function userRevokeRole(name: string, role: string): Step {
  const bytes = encodeAuthUserRevokeRoleRequest({ name, role });
  return { method: 'UserRevokeRole', bytes, line: `${name} loses ${role}` };
}

function roleAdd(name: string): Step {
  return { method: 'RoleAdd', bytes: encodeAuthRoleAddRequest({ name }), line: `${name} comes` };
}
