// The plans of particular changes, and the files that the planner refuses.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Access, EVERYTHING } from './grants.js';
import { parseAccessFile } from './parser.js';
import { planAccess } from './planner.js';
import { stepText } from './step-text.js';
import { foreignTemporaryRoles, temporaryRoleName } from './temporary-roles.js';

function clusterOf(text, status = 'active') {
  const { roles, tenants, users } = parseAccessFile(`{${text}}`);
  const mapped = (map, change) => new Map([...map].map(([name, one]) => [name, change(one)]));
  return {
    roles,
    tenants: mapped(tenants, ({ limits }) => ({ ...limits, status })),
    users: mapped(users, (one) => ({
      ...one,
      memberships: one.membership ? [one.membership] : [],
    })),
  };
}

function plan(before, after, { passwords = [], ...options } = {}) {
  const cluster = typeof before === 'string' ? clusterOf(before) : before;
  const file = parseAccessFile(`{${after}}`);
  const input = { cluster, file, prunes: false, caller: 'root', newPasswords: new Set(passwords) };
  return planAccess({ ...input, ...options }).map((step) =>
    stepText(step)
      .replace(/__auth-apply\/[0-9a-f]{16}\b/, 'TEMP')
      .replace(/TEMP\/\w+/, 'TEMP/ROLE'),
  );
}

const A = '{type: read, prefix: a}';
const B = '{type: read, prefix: b}';
const withRole = (...all) => `roles: {r: [${all}]}, users: {u: {roles: [r]}}`;

test('a safe grant precedes the revocation, without a temporary role', () => {
  assert.deepEqual(plan(withRole(A), withRole(B)), [
    `role grant-permission r ${B}`,
    `role revoke-permission r ${A}`,
  ]);
  assert.deepEqual(plan(withRole(A), `roles: {s: [${A}]}, users: {u: {roles: [s, root]}}`), [
    'role add s',
    `role grant-permission s ${A}`,
    'user grant-role u s',
    'user grant-role u root',
    'user revoke-role u r',
  ]);
});

test('a user leaves a role before it gains a permission, and joins after it has lost one', () => {
  assert.deepEqual(plan(withRole(A), `roles: {r: [${B}]}, users: {u: {}, v: {roles: [r]}}`), [
    'user revoke-role u r',
    `role revoke-permission r ${A}`,
    `role grant-permission r ${B}`,
    'user add v --no-password',
    'user grant-role v r',
  ]);
});

test('users that swap roles, whose permissions swap too, share temporary roles', () => {
  const state = (x, y) =>
    `roles: {${x}: [${A}], ${y}: [${B}]}, users: {u: {roles: [${x}]}, v: {roles: [${x}]}, w: {roles: [${y}]}}`;
  const steps = plan(state('r', 's'), state('s', 'r'));
  assert.deepEqual(steps.slice(0, 7), [
    'role add TEMP',
    `role grant-permission TEMP ${A}`,
    'user grant-role u TEMP',
    'user grant-role v TEMP',
    'role add TEMP',
    `role grant-permission TEMP ${B}`,
    'user grant-role w TEMP',
  ]);
  assert.deepEqual(steps.slice(-2), ['role delete TEMP', 'role delete TEMP']);
});

test('a type is narrowed by one grant, unless another range has the same key', () => {
  const [wide, point] = ['{type: readwrite, prefix: a}', '{type: read, key: a}'];
  assert.deepEqual(plan(withRole(wide), withRole(A)), [
    `role grant-permission r ${A} (was readwrite)`,
  ]);
  assert.deepEqual(plan(withRole(point, wide), withRole(point, A)), [
    'role add TEMP',
    `role grant-permission TEMP ${A}`,
    'user grant-role u TEMP',
    `role revoke-permission r ${wide}`,
    `role grant-permission r ${A}`,
    'role delete TEMP',
  ]);
});

test("a password changes between revocations and grants, and the caller's changes last", () => {
  const before = 'roles: {r: []}, users: {root: {roles: [root]}, u: {roles: [r]}}';
  for (const caller of ['root', undefined]) {
    assert.deepEqual(
      plan(before, 'users: {u: {roles: [root]}}', { passwords: ['root', 'u'], caller }),
      ['user revoke-role u r', 'user passwd u', 'user grant-role u root', 'user passwd root'],
    );
  }
});

test('--prune keeps root, the caller and tenants', () => {
  const cluster = clusterOf(
    'roles: {r: []}, tenants: {t: {}}, users: {root: {roles: [root]}, me: {roles: [r, root]}, u: {tenant: t}}',
  );
  cluster.roles.set('root', []);
  assert.deepEqual(plan(cluster, 'users: {}'), []);
  assert.deepEqual(plan(cluster, 'users: {}', { prunes: true, caller: 'me' }), [
    'user delete u',
    'user revoke-role me r',
    'role delete r',
  ]);
});

test('root and the caller keep the root role', () => {
  const before = 'users: {root: {roles: [root]}, me: {roles: [root]}}';
  assert.throws(() => plan(before, 'users: {root: {}}', { caller: 'me' }), /"root" would lose/);
  assert.throws(() => plan(before, 'users: {me: {}}', { caller: 'me' }), /and runs this command/);
  assert.throws(() => plan(before, 'users: {}', { caller: undefined, prunes: true }), /may be the/);
  assert.deepEqual(plan(before, 'users: {me: {}}'), ['user revoke-role me root']);
  assert.deepEqual(plan(before, before), []);
});

test('a new root needs a password, and gets its role', () => {
  assert.throws(() => plan('users: {}', 'users: {root: {roles: [root]}}'), /does not exist yet/);
  assert.deepEqual(plan('users: {}', 'users: {root: {roles: [root], password-env: P}}'), [
    'role add root',
    'user add root',
    'user grant-role root root',
  ]);
  const cluster = clusterOf('users: {root: {}}');
  cluster.roles.set('root', [EVERYTHING]);
  assert.deepEqual(plan(cluster, 'users: {root: {roles: [root]}}'), ['user grant-role root root']);
});

test("a tenant's user loses access before its password changes, and gains access after that", () => {
  const state = (user) => `roles: {r: []}, tenants: {s: {}, t: {}}, users: {u: {${user}}}`;
  const [writer, reader] = ['tenant: t', 'tenant: t, read-only: true'];
  const [add, passwd] = ['tenant add-user t u', 'user passwd u'];
  for (const [before, after, steps] of [
    [writer, writer, [passwd]],
    [writer, reader, [`${add} --read-only`, passwd]],
    [reader, writer, [passwd, add]],
    ['tenant: s', reader, ['tenant remove-user s u', passwd, `${add} --read-only`]],
    ['roles: [r]', writer, ['user revoke-role u r', passwd, add]],
    [writer, 'roles: [r]', ['tenant remove-user t u', passwd, 'user grant-role u r']],
  ])
    assert.deepEqual(plan(state(before), state(after), { passwords: ['u'] }), steps);
  const interrupted = clusterOf(state(writer));
  interrupted.users.get('u').memberships.push({ tenant: 't', readOnly: true });
  assert.deepEqual(plan(interrupted, state(writer)), [add]);
});

test('a tenant gets the limits of the file, unless it is being deleted', () => {
  const before = 'tenants: {t: {max-keys: 1, max-rps: 2}}';
  const after = 'tenants: {t: {max-bytes: 1MiB, max-rps: 2}}';
  const flags = '--max-bytes 1MiB --max-keys 0';
  assert.deepEqual(plan('users: {}', after), ['tenant add t --max-bytes 1MiB --max-rps 2']);
  assert.deepEqual(plan(before, after), [`tenant update t ${flags}`]);
  assert.deepEqual(plan(clusterOf(before, 'incomplete'), after), [`tenant add t ${flags}`]);
  assert.deepEqual(plan(before, 'tenants: {t: {max-keys: 1}}'), ['tenant update t --max-rps 0']);
  assert.throws(() => plan(clusterOf(before, 'deleting'), after), /is being deleted/);
});

test('a read-only user is added only after its tenant has become active', () => {
  const state = (readOnly) => `tenants: {t: {}}, users: {u: {tenant: t, read-only: ${readOnly}}}`;
  assert.deepEqual(plan(clusterOf(state(false), 'incomplete'), state(true)), [
    'tenant add t',
    'tenant add-user t u --read-only',
  ]);
});

test('an old password gets a grant only if that adds nothing to its access', () => {
  const planFor = (before, after) => plan(before, after, { passwords: ['u'] });
  const [all, write] = ['{type: readwrite, prefix: ""}', '{type: write, prefix: a}'];
  assert.equal(planFor(withRole(all), withRole(A))[0], `role grant-permission r ${A}`);
  assert.deepEqual(planFor(withRole(all), withRole(all).replace('[r]', '[r, root]')), [
    'user passwd u',
    'user grant-role u root',
  ]);
  assert.deepEqual(planFor(withRole(A), withRole(write)), [
    `role revoke-permission r ${A}`,
    'user passwd u',
    `role grant-permission r ${write}`,
  ]);
});

test('a range at the same key in either state prevents narrowing by one grant', () => {
  const [wide, point] = ['{type: readwrite, prefix: a}', '{type: read, key: a}'];
  const revokes = (before, after) =>
    plan(before, after).includes(`role revoke-permission r ${wide}`);
  assert.ok(revokes(withRole(point, wide), withRole(A)));
  assert.ok(revokes(withRole(wide), withRole(point, A)));
  assert.ok(!revokes(withRole(B, wide), withRole(B, A)));
});

test("other users do not get the caller's protection", () => {
  const users = 'users: {root: {roles: [root]}, other: {roles: [root]}, u: {}}';
  assert.deepEqual(plan(users, users, { passwords: ['root', 'other'] }), [
    'user passwd other',
    'user passwd root',
  ]);
  assert.deepEqual(plan('users: {u: {}}', 'users: {}', { prunes: true, caller: undefined }), [
    'user delete u',
  ]);
});

test('a temporary role has only ranges that can be granted', () => {
  const legacy = new Access([{ key: '', rangeEnd: 'b', rights: 1 }]);
  assert.deepEqual(legacy.intersect(new Access([EVERYTHING])), [
    { key: '\0', rangeEnd: 'b', rights: 1 },
  ]);
  assert.equal(legacy.intersect(legacy)[0].key, '\0');
});

/** A run that narrows the role r has stopped after it revoked its permission. */
function interruptedCluster(replacedRole, users = ['u']) {
  const cluster = clusterOf(`roles: {r: [], s: [${B}]}, users: {u: {roles: [r, s]}, v: {}}`);
  const grants = parseAccessFile(`{${withRole(A)}}`).roles.get('r');
  const role = temporaryRoleName(grants, replacedRole);
  cluster.roles.set(role, grants);
  for (const user of users) cluster.users.get(user).roles.push(role);
  return cluster;
}

test('a temporary role stays with a user that the file does not name', () => {
  assert.deepEqual(plan(interruptedCluster(), `roles: {s: [${B}]}, users: {v: {}}`), []);
  assert.deepEqual(plan(interruptedCluster(undefined, ['u', 'v']), 'users: {v: {}}'), [
    'user revoke-role v TEMP',
  ]);
  const both = interruptedCluster(undefined, ['u', 'v']);
  const holders = foreignTemporaryRoles(both, parseAccessFile('users: {}'));
  assert.deepEqual([...holders.values()], [['u', 'v']]);
  assert.deepEqual(plan(both, `roles: {t: [${A}]}, users: {v: {roles: [t]}}`).slice(-2), [
    'user grant-role v t',
    'user revoke-role v TEMP',
  ]);
  assert.deepEqual(plan(interruptedCluster(undefined, []), 'users: {}'), ['role delete TEMP']);
  assert.ok(plan(interruptedCluster(), 'users: {}', { prunes: true }).includes('role delete TEMP'));
});

test('a temporary role that replaces one role ends with a file that defines that role', () => {
  assert.deepEqual(plan(interruptedCluster('r'), 'roles: {s: []}'), [
    `role revoke-permission s ${B}`,
  ]);
  const end = ['user revoke-role u TEMP/ROLE', 'role delete TEMP/ROLE'];
  assert.deepEqual(plan(interruptedCluster('r'), 'roles: {r: []}'), end);
});

test("a user outside the file relies on root, but not on another file's role", () => {
  const [wide, point] = ['{type: readwrite, prefix: a}', '{type: read, key: a}'];
  const planFor = (roles) =>
    plan(
      `roles: {r: [${point}, ${wide}], s: [${A}]}, users: {u: {roles: [${roles}]}}`,
      `roles: {r: [${point}, ${A}]}`,
    );
  assert.ok(planFor('r, s').includes('user grant-role u TEMP/ROLE'));
  assert.equal(planFor('r, root').length, 2);
});

test('a user in the file gets one temporary role, and another user one for each role', () => {
  const role = (key, type) => `[{type: read, key: ${key}}, {type: ${type}, prefix: ${key}}]`;
  const roles = (type) => `roles: {r: ${role('a', type)}, s: ${role('b', type)}}`;
  const users = 'users: {u: {roles: [r, s]}}';
  const grantsOf = (after) =>
    plan(`${roles('readwrite')}, ${users}`, after).filter((step) => step.startsWith('user grant'));
  assert.deepEqual(grantsOf(`${roles('read')}, ${users}`), ['user grant-role u TEMP']);
  assert.deepEqual(grantsOf(roles('read')), Array(2).fill('user grant-role u TEMP/ROLE'));
});
