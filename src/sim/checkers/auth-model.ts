// Users, roles and what they may do, as they follow from the log: etcd's rules in their plainest
// form, against which members are held. States do not change; each entry that changes something
// makes the next one.
//
// What nobody does in the simulation is left out: root stays who he is, and no range is empty.
// Source: etcd server/auth/store.go.

import { decodeBase64 } from '../../base/base64.js';
import { latin1 } from '../../base/bytes.js';
import { type Permission, PermissionType } from '../../wire/gen/authpb.js';
import type { InternalRaftRequest, RequestOp } from '../../wire/gen/etcdserverpb.js';

export interface AuthUser {
  readonly hash: string;
  readonly roles: readonly string[];
  /** Of the entry that made him, or his password: older logins are over. */
  readonly sinceIndex: number;
}

export interface AuthState {
  readonly isEnabled: boolean;
  readonly revision: number;
  readonly users: ReadonlyMap<string, AuthUser>;
  readonly roles: ReadonlyMap<string, readonly Permission[]>;
  /** Authentication was turned off there last: older logins are over. */
  readonly offIndex: number;
}

export const NO_USERS: AuthState = {
  isEnabled: false,
  revision: 1,
  users: new Map(),
  roles: new Map(),
  offIndex: 0,
};

const ROOT = 'root';

export function isRoot(state: AuthState, username: string): boolean {
  return state.users.get(username)?.roles.includes(ROOT) === true;
}

// ------------------------------------------------------------------------------------- changes

type Change = Partial<AuthState>;

/** The same state, if the entry changes nothing. */
export function authAfter(
  state: AuthState,
  request: InternalRaftRequest,
  index: number,
): AuthState {
  const author = request.header?.username ?? '';
  if (state.isEnabled && !isRoot(state, author)) return state;
  const change =
    switched(state, request, index) ??
    usersAfter(state, request, index) ??
    rolesAfter(state, request);
  return change === undefined ? state : { ...state, revision: state.revision + 1, ...change };
}

function switched(
  state: AuthState,
  { authEnable, authDisable }: InternalRaftRequest,
  index: number,
): Change | undefined {
  const { isEnabled, revision } = state;
  if (authEnable !== undefined && !isEnabled && isRoot(state, ROOT)) {
    return { isEnabled: true, revision };
  }
  if (authDisable === undefined || !isEnabled) return undefined;
  return { isEnabled: false, offIndex: index };
}

function usersAfter(
  { users, roles }: AuthState,
  request: InternalRaftRequest,
  index: number,
): Change | undefined {
  const { authUserAdd: add, authUserDelete: remove, authUserChangePassword: change } = request;
  const { authUserGrantRole: grant, authUserRevokeRole: revoke } = request;
  const name = add?.name ?? remove?.name ?? change?.name ?? grant?.user ?? revoke?.name ?? '';
  const user = users.get(name);
  const withUser = (now: AuthUser): Change => ({ users: new Map(users).set(name, now) });
  if (add !== undefined && user === undefined) {
    return withUser({ hash: hashIn(add), roles: [], sinceIndex: index });
  }
  if (user === undefined) return undefined;
  if (remove !== undefined) return { users: without(users, name) };
  if (change !== undefined) {
    return withUser({ ...user, hash: hashIn(change), sinceIndex: index });
  }
  const role = grant?.role ?? revoke?.role ?? '';
  const isKnown = role === ROOT || roles.has(role);
  if (grant !== undefined && isKnown && !user.roles.includes(role)) {
    return withUser({ ...user, roles: [...user.roles, role].sort() });
  }
  if (revoke === undefined || !user.roles.includes(role)) return undefined;
  return withUser({ ...user, roles: user.roles.filter((each) => each !== role) });
}

function rolesAfter({ users, roles }: AuthState, request: InternalRaftRequest): Change | undefined {
  const { authRoleAdd: add, authRoleDelete: remove } = request;
  const { authRoleGrantPermission: grant, authRoleRevokePermission: revoke } = request;
  const name = add?.name ?? remove?.role ?? grant?.name ?? revoke?.role ?? '';
  const permissions = roles.get(name);
  const withRole = (now: readonly Permission[]): Change => ({
    roles: new Map(roles).set(name, now),
  });
  if (add !== undefined && permissions === undefined) return withRole([]);
  if (permissions === undefined) return undefined;
  if (remove !== undefined) {
    const left = [...users].map(([user, { roles: his, ...rest }]) => {
      return [user, { ...rest, roles: his.filter((role) => role !== name) }] as const;
    });
    return { roles: without(roles, name), users: new Map(left) };
  }
  if (grant?.perm !== undefined) return withRole(withPermission(permissions, grant.perm));
  const left = permissions.filter(
    ({ key, rangeEnd }) => key !== revoke?.key || rangeEnd !== revoke.rangeEnd,
  );
  return revoke === undefined || left.length === permissions.length ? undefined : withRole(left);
}

/** The new kind of one that is there; but etcd looks only at the first of that key. */
function withPermission(all: readonly Permission[], granted: Permission): readonly Permission[] {
  const first = all.find(({ key }) => key === granted.key);
  if (first?.rangeEnd === granted.rangeEnd) {
    return all.map((each) => (each === first ? granted : each));
  }
  // No role here has so many that Go's sort would change the order of equal keys.
  return [...all, granted];
}

function hashIn({ hashedPassword }: { readonly hashedPassword: string }): string {
  return latin1(decodeBase64(hashedPassword, 'standard') ?? new Uint8Array(0));
}

function without<T>(map: ReadonlyMap<string, T>, name: string): ReadonlyMap<string, T> {
  const left = new Map(map);
  left.delete(name);
  return left;
}

// -------------------------------------------------------------------------------------- rights

/** Who asks for this must have the right on all these keys. */
export interface KeyNeed {
  readonly right: 'read' | 'write';
  readonly key: string;
  readonly rangeEnd: string;
}

/** Whichever branch of a transaction is taken. */
export function keyNeeds(operation: Partial<RequestOp>): KeyNeed[] {
  const { requestRange, requestPut, requestDeleteRange, requestTxn } = operation;
  if (requestRange !== undefined) {
    const { key, rangeEnd } = requestRange;
    return [{ right: 'read', key, rangeEnd }];
  }
  const write = requestDeleteRange ?? (requestPut && { ...requestPut, rangeEnd: '' });
  if (write !== undefined) {
    const { key, rangeEnd, prevKv } = write;
    const needs: KeyNeed[] = [{ right: 'write', key, rangeEnd }];
    return prevKv ? [...needs, { right: 'read', key, rangeEnd }] : needs;
  }
  if (requestTxn === undefined) return [];
  const { compare, success, failure } = requestTxn;
  return [
    ...compare.map(({ key, rangeEnd }): KeyNeed => ({ right: 'read', key, rangeEnd })),
    ...[...success, ...failure].flatMap(keyNeeds),
  ];
}

export function hasRights(state: AuthState, username: string, needs: readonly KeyNeed[]): boolean {
  const user = state.users.get(username);
  if (user === undefined) return false;
  if (user.roles.includes(ROOT)) return true;
  const granted = user.roles.flatMap((role) => state.roles.get(role) ?? []);
  return needs.every((need) => isCovered(need, granted));
}

/** Above every key: no latin1 character is so high. */
const END_OF_KEYS = '\u0100';

/** Several permissions may cover a range together. */
function isCovered({ right, key, rangeEnd }: KeyNeed, granted: readonly Permission[]): boolean {
  const other = right === 'read' ? PermissionType.write : PermissionType.read;
  const spans = granted.filter(({ permType }) => permType !== other);
  const end = endOf(key, rangeEnd);
  let from = key;
  while (from < end) {
    const reach = spans
      .filter((span) => span.key <= from && from < endOf(span.key, span.rangeEnd))
      .map((span) => endOf(span.key, span.rangeEnd))
      .sort()
      .at(-1);
    if (reach === undefined) return false;
    from = reach;
  }
  return true;
}

function endOf(key: string, rangeEnd: string): string {
  if (rangeEnd === '') return `${key}\0`;
  return rangeEnd === '\0' ? END_OF_KEYS : rangeEnd;
}
