// Random access files, and the guarantee of `auth apply` as a check on a real auth store. The expected
// state is computed without the planner's code.

import assert from 'node:assert/strict';
import { Tenants } from '../../src/auth/tenants.js';
import { isEtcdError } from '../../src/base/errors.js';

const USERS = ['u', 'v', 'w'];
const ROLES = ['r', 's', 't'];
const TYPES = ['read', 'write', 'readwrite'];
/** They overlap, touch and share their first key. */
const RANGES = [
  { key: 'a' },
  { from: 'a', to: 'b' },
  { from: 'a', to: 'c' },
  { from: 'b', to: 'c' },
  { key: 'c' },
  { from: 'b' },
];
/** One key from each interval between the bounds of RANGES. */
const KEYS = ['A', 'a', 'a\0', 'b', 'c', 'c\0'];

/** A user's `password-env` is also its password. */
export function randomDocument(random, tenantNames = []) {
  const pick = (list) => list[random.below(list.length)];
  const most = (list) => list.filter(() => random.below(5) > 0);
  const named = (names, make) => Object.fromEntries(most(names).map((name) => [name, make()]));
  const permission = () => ({ type: pick(TYPES), ...pick(RANGES) });
  const roles = named(ROLES, () => Array.from({ length: random.below(5) }, permission));
  const tenants = named(tenantNames, () => ({
    'max-keys': pick([0, 5]),
    'max-rps': pick([0, 8, 9]),
  }));
  const access = () => {
    if (Object.keys(tenants).length > 0 && random.below(3) > 0)
      return { tenant: pick(Object.keys(tenants)), 'read-only': pick([true, false]) };
    const held = Object.keys(roles).filter(() => random.below(2) === 0);
    return { roles: random.below(8) === 0 ? [...held, 'root'] : held };
  };
  const users = named(USERS, () => ({ ...access(), 'password-env': pick(['x', 'x', 'x', 'y']) }));
  return { roles, tenants, users };
}

/** The same document for another team, whose users and roles have other names. */
export function renamed({ roles, users }) {
  const other = (name) => (name === 'root' ? name : `${name}2`);
  const mapped = (all, change) =>
    Object.fromEntries(Object.entries(all).map(([name, one]) => [other(name), change(one)]));
  return {
    roles: mapped(roles, (permissions) => permissions),
    tenants: {},
    users: mapped(users, (user) => ({ ...user, roles: user.roles.map(other) })),
  };
}

export function passwordsOf({ users }) {
  return new Map(Object.entries(users).map(([name, user]) => [name, user['password-env']]));
}

export function permissionOf({ type, key, from, to = '\0' }) {
  return { permType: TYPES.indexOf(type), key: key ?? from, rangeEnd: key ? '' : to };
}

/**
 * Create it before the first step. `newPasswords` has the users whose password must change.
 * `sharedUser` has roles of two files, so it keeps only what one role allows in both states.
 */
export function guaranteeOf(auth, document, { prunes, newPasswords, sharedUser = '' }) {
  const { roles, users } = expectedState(auth, document, prunes);
  const lasting = (users[sharedUser]?.roles ?? []).flatMap((role) => {
    const before = expectedAccess({ roles: [role] }, { [role]: auth.permissionsOf(role) });
    return expectedAccess({ roles: [role] }, roles).filter((one) => before.includes(one));
  });
  const names = new Set([...ordinaryUsers(auth), ...Object.keys(document.users)]);
  const bounds = [...names].map((name) => ({
    name,
    hash: auth.login(name)?.hash,
    before: observedAccess(auth, name),
    after: expectedAccess(users[name], roles),
  }));
  return {
    checkStep() {
      for (const { name, hash, before, after } of bounds) {
        const now = observedAccess(auth, name);
        const ofPassword = auth.login(name)?.hash === hash ? before : after;
        const allowed = newPasswords.has(name) ? ofPassword : [...before, ...after];
        const kept = name === sharedUser ? lasting : before.filter((one) => after.includes(one));
        const lapsed = kept.find((one) => !now.includes(one));
        const appeared = now.find((one) => !allowed.includes(one));
        assert.ok(!lapsed, `user ${name} lost: ${lapsed}`);
        assert.ok(!appeared, `user ${name} gained: ${appeared}`);
      }
    },
    checkEnd() {
      assert.deepEqual(auth.userNames(), ['root', ...Object.keys(users).sort()]);
      assert.deepEqual(auth.roleNames().filter(isOrdinary), Object.keys(roles).sort());
      for (const [name, permissions] of Object.entries(roles))
        assert.deepEqual(rightsByRange(auth.permissionsOf(name)), rightsByRange(permissions));
      for (const { name, hash, after } of bounds.filter(({ name }) => name in users)) {
        const { roles: held, tenant } = users[name];
        assert.deepEqual(observedAccess(auth, name), after);
        if (tenant) assert.equal(auth.rolesOf(name).length, 1);
        else assert.deepEqual(auth.rolesOf(name), held.toSorted());
        if (hash) assert.equal(auth.login(name).hash !== hash, newPasswords.has(name));
      }
      for (const [name, limits] of Object.entries(document.tenants)) {
        const { status, maxKeys, maxRps } = new Tenants(auth).find(name);
        assert.deepEqual([status, maxKeys, maxRps], ['active', ...Object.values(limits)]);
      }
    },
  };
}

const ordinaryUsers = (auth) => auth.userNames().filter((name) => name !== 'root');
const isOrdinary = (role) => !role.startsWith('__tenants/');
const rightsOf = ({ permType }) => (permType === 2 ? ['read', 'write'] : [TYPES[permType]]);
const rightsByRange = (all) =>
  new Set(
    all.flatMap((one) => rightsOf(one).map((right) => `${right} ${one.key} ${one.rangeEnd}`)),
  );

function expectedState(auth, document, prunes) {
  const [roles, users, tenants] = [{}, {}, new Tenants(auth)];
  for (const name of prunes ? [] : auth.roleNames().filter(isOrdinary))
    roles[name] = auth.permissionsOf(name);
  for (const name of prunes ? [] : ordinaryUsers(auth)) {
    const tenant = tenants.ofUser(name);
    users[name] = tenant
      ? { tenant: tenant.name, 'read-only': tenants.isReader(tenant, name) }
      : { roles: auth.rolesOf(name) };
  }
  for (const [name, all] of Object.entries(document.roles)) roles[name] = all.map(permissionOf);
  return { roles, users: { ...users, ...document.users } };
}

function probe(keys, allows) {
  return ['read', 'write'].flatMap((right) =>
    keys.filter((key) => allows(right, key)).map((key) => `${right} ${key}`),
  );
}

function expectedAccess(user, roles) {
  if (user === undefined) return [];
  if (user.tenant) return probe([user.tenant], (right) => right === 'read' || !user['read-only']);
  if (user.roles.includes('root')) return ['root', ...probe(KEYS, () => true)];
  const contains = ({ key, rangeEnd }, one) =>
    rangeEnd === '' ? one === key : one >= key && (rangeEnd === '\0' || one < rangeEnd);
  const all = user.roles.flatMap((role) => roles[role]);
  return probe(KEYS, (right, key) =>
    all.some((one) => rightsOf(one).includes(right) && contains(one, key)),
  );
}

function observedAccess(auth, username) {
  const who = { username, authRevision: auth.revision };
  const allows = (right, key) => auth.keyRefusal(who, right, key, '') === undefined;
  const tenant = new Tenants(auth).ofUser(username);
  assert.ok(!isEtcdError(tenant), tenant?.message);
  return [
    ...(auth.rootRefusal(who) ? [] : ['root']),
    ...probe(KEYS, allows),
    ...(tenant ? probe([tenant.name], (right) => allows(right, tenant.keyPrefix)) : []),
  ];
}
