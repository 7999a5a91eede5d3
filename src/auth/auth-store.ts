// Users, roles and what they may do, in etcd's buckets; whether authentication is on; and the auth
// revision, which each change raises.
//
// Everything here changes by applied entries alone, so all members hold the same. What a change
// does and what it refuses is etcd's to the bit, its oddities included: other members apply the
// same entry. Records are read from the backend when somebody asks for them, and kept as long as
// nothing changes; users with the same roles share the ranges that follow from them.
//
//   auth        authEnabled 01 or 00 (absent: off), authRevision u64 big-endian, from 1
//   authUsers   name → authpb.User; `roles` in byte order, `options` always there since 3.4
//   authRoles   name → authpb.Role; permissions by key
// Source: etcd server/auth/store.go, server/storage/schema/auth*.go.

import {
  copyBytes,
  fromLatin1,
  fromUtf8,
  latin1,
  readU64BigEndian,
  u64BigEndian,
  utf8,
} from '../base/bytes.js';
import { type EtcdError, Errors } from '../base/errors.js';
import { BUCKET_KEY_BYTES_MAX } from '../base/limits.js';
import type { Logger } from '../base/log.js';
import type { Backend } from '../storage/backend/backend.js';
import {
  decodeRole,
  decodeUser,
  encodeRole,
  encodeUser,
  newPermission,
  newRole,
  newUser,
  newUserAddOptions,
  type Permission,
  PermissionType,
  type Role,
  type User,
  type UserAddOptions,
} from '../wire/gen/authpb.js';
import { type Identity, NOBODY } from './identity.js';
import { KeyRanges } from './key-ranges.js';
import { hasSameHash } from './password-queue.js';
import { placePermission } from './permission-order.js';
import type { Tokens } from './tokens.js';

/** The user who cannot be lost while authentication is on, and the role that may do everything. */
const ROOT = 'root';

export type KeyRight = 'read' | 'write';
type Refusal = EtcdError | undefined;

/** Hashed, as it is kept; a text in the log that is no base64 changes nothing. */
export type StoredPassword = Uint8Array | 'unreadable';

type Rights = Readonly<Record<KeyRight, KeyRanges>>;

interface KnownUser {
  readonly record: User;
  readonly isRoot: boolean;
  /** Built at the first check of a key, because many callers need only the record. */
  rights: Rights | undefined;
}

export interface AuthStoreOptions {
  readonly backend: Pick<Backend, 'get' | 'scan' | 'put' | 'delete'>;
  readonly tokens: Tokens;
  readonly log: Logger;
}

export class AuthStore {
  /** HOT: looked at for every request. */
  isEnabled: boolean;
  readonly tokens: Tokens;
  private currentRevision: number;
  private readonly backend: AuthStoreOptions['backend'];
  private readonly log: Logger;
  private readonly users = new Map<string, KnownUser>();
  /** By the names of the roles. */
  private readonly rightsOfRoles = new Map<string, Rights>();
  /**
   * The auth revision at which each user got its password. Go etcd's buckets have no place for it, so
   * a password from before this member's start counts as set at `startRevision`.
   */
  private readonly passwordRevisions = new Map<string, number>();
  private readonly startRevision: number;

  constructor({ backend, tokens, log }: AuthStoreOptions) {
    this.backend = backend;
    this.tokens = tokens;
    this.log = log;
    this.isEnabled = backend.get('auth', 'authEnabled')?.[0] === 1;
    const revision = backend.get('auth', 'authRevision');
    this.currentRevision = revision === undefined ? 0 : readU64BigEndian(revision, 0);
    this.startRevision = this.currentRevision;
  }

  /** A database that never had users begins at revision 1, as etcd's does at its first start. */
  begin(): void {
    if (this.currentRevision === 0) this.changed();
  }

  /**
   * This store has come in a snapshot and takes the place of `before`. What changed in between has
   * ended tokens on the other members: of a user who was replaced, or all of them, if
   * authentication was off for a while. Which ones the snapshot does not tell; their clients log in
   * again.
   */
  follow(before: AuthStore): void {
    if (this.revision !== before.revision) this.tokens.clear();
    for (const name of this.userNames()) {
      const [hash, earlier] = [this.login(name)?.hash, before.login(name)?.hash];
      const isUnchanged = hash === earlier || hasSameHash(hash, earlier);
      if (isUnchanged) this.passwordRevisions.set(name, before.passwordRevision(name));
    }
  }

  get revision(): number {
    return this.currentRevision;
  }

  /** Who acts for the cluster itself; no token is needed for him. */
  root(): Identity {
    return this.isEnabled ? { username: ROOT, authRevision: this.currentRevision } : NOBODY;
  }

  // ------------------------------------------------------------------------------ who may what

  /** Why somebody may not do this with these keys, named as in a request. */
  keyRefusal(who: Identity, right: KeyRight, key: string, rangeEnd: string): Refusal {
    if (!this.isEnabled) return undefined;
    if (who.authRevision === 0) return Errors.userEmpty;
    if (who.authRevision < this.currentRevision) return Errors.authOldRevision;
    const user = this.user(who.username);
    if (user === undefined) return Errors.permissionDenied;
    if (user.isRoot || this.rightsOf(user)[right].covers(key, rangeEnd)) return undefined;
    return Errors.permissionDenied;
  }

  /** The same for many keys, by a look at each: a lease may have a million. */
  eachKeyRefusal(who: Identity, right: KeyRight, keys: Iterable<string>): Refusal {
    // Who he is, and whether he is too old, is told as for one key.
    for (const key of keys) {
      const refusal = this.keyRefusal(who, right, key, '');
      if (refusal !== undefined) return refusal;
      break;
    }
    const user = this.user(who.username);
    if (!this.isEnabled || user === undefined || user.isRoot) return undefined;
    return this.rightsOf(user)[right].coversEach(keys) ? undefined : Errors.permissionDenied;
  }

  /** The same object until the revision changes; undefined for an unknown user. */
  grantedKeys(who: Identity, right: KeyRight): KeyRanges | undefined {
    const user = this.user(who.username);
    return user && this.rightsOf(user)[right];
  }

  /** A test for the keys that a user may read now. Later changes of permissions do not affect it. */
  readableBy(who: Identity): ((key: string) => boolean) | EtcdError {
    const refusal = this.keyRefusal(who, 'read', '\0', '\0');
    if (refusal === undefined) return () => true;
    const ranges = this.grantedKeys(who, 'read');
    if (ranges === undefined || refusal !== Errors.permissionDenied) return refusal;
    return (key) => ranges.covers(key, '');
  }

  /** Why somebody is not root. Unlike rights on keys this does not grow old. */
  rootRefusal(who: Identity): Refusal {
    if (!this.isEnabled) return undefined;
    if (who.username === '') return Errors.userEmpty;
    const user = this.user(who.username);
    if (user === undefined) return Errors.userNotFound;
    return user.isRoot ? undefined : Errors.permissionDenied;
  }

  identify(token: string): Identity | undefined {
    const who = this.identifyIdToken(token) ?? this.tokens.identify(token, this.currentRevision);
    if (who === undefined) this.tokens.idTokens?.logRejection(token, false);
    return who;
  }

  /** Maps a verified ID token to an existing user. Checked at each use, because roles change. */
  identifyIdToken(token: string): Identity | undefined {
    const { idTokens } = this.tokens;
    const username = idTokens?.usernameOf(token);
    if (idTokens === undefined || username === undefined) return undefined;
    const user = this.user(username);
    if (user !== undefined && !this.barsIdTokensOf(username)) {
      return { username, authRevision: this.currentRevision };
    }
    const error = user
      ? 'the user has the root role, and --oidc-allow-root is not set'
      : 'the user does not exist';
    idTokens.rejections.add(error, username);
    return undefined;
  }

  barsIdTokensOf(username: string): boolean {
    return this.hasRole(username, ROOT) && this.tokens.idTokens?.options.allowsRoot !== true;
  }

  /** Whether the user was deleted, or may have got another password, since this login. */
  isSuperseded({ username, authRevision }: Identity): boolean {
    if (authRevision >= this.currentRevision) return false;
    return !this.hasUser(username) || authRevision < this.passwordRevision(username);
  }

  hasUser(username: string): boolean {
    return this.user(username) !== undefined;
  }

  hasRole(username: string, role: string): boolean {
    return this.user(username)?.record.roles.includes(role) === true;
  }

  /** What a login is checked against; undefined: no such user. */
  login(username: string): { readonly hash: string; readonly hasNoPassword: boolean } | undefined {
    const record = this.user(username)?.record;
    if (record === undefined) return undefined;
    return {
      hash: latin1(record.password),
      hasNoPassword: record.options?.noPassword === true,
    };
  }

  // ------------------------------------------------------------------------------- on and off

  enable(): Refusal {
    if (this.isEnabled) {
      this.log.info('authentication is already enabled; ignored auth enable request');
      return undefined;
    }
    const root = this.user(ROOT);
    if (root === undefined) return Errors.rootUserNotExist;
    if (!root.isRoot) return Errors.rootRoleNotExist;
    this.backend.put('auth', 'authEnabled', Uint8Array.of(1));
    this.isEnabled = true;
    this.log.info('enabled authentication');
    return undefined;
  }

  disable(): void {
    if (!this.isEnabled) return;
    this.backend.put('auth', 'authEnabled', Uint8Array.of(0));
    this.isEnabled = false;
    this.tokens.clear();
    this.changed();
    this.log.info('disabled authentication');
  }

  // ------------------------------------------------------------------------------------ users

  userNames(): string[] {
    return this.namesIn('authUsers');
  }

  rolesOf(username: string): readonly string[] | EtcdError {
    return this.user(username)?.record.roles ?? Errors.userNotFound;
  }

  /** `password`: undefined for a user without one. */
  addUser(
    name: string,
    options: UserAddOptions | undefined,
    password: StoredPassword | undefined,
  ): Refusal {
    if (name === '') return Errors.userEmpty;
    if (isNameTooLong(name)) return Errors.requestTooLarge;
    if (this.user(name) !== undefined) return Errors.userAlreadyExist;
    if (password === 'unreadable') return Errors.noPasswordUser;
    const settled = options ?? newUserAddOptions();
    this.putUser(
      name,
      newUser({ name: utf8(name), options: settled, ...(password && { password }) }),
    );
    this.changed();
    this.passwordRevisions.set(name, this.currentRevision);
    this.log.info('added a user', { 'user-name': name });
    return undefined;
  }

  deleteUser(name: string): Refusal {
    if (this.isEnabled && name === ROOT) return this.refuseManagement("cannot delete 'root' user");
    const user = this.user(name);
    if (user === undefined) return Errors.userNotFound;
    this.backend.delete('authUsers', keyOf(name));
    this.changed();
    this.tokens.forgetUser(name);
    this.passwordRevisions.delete(name);
    this.log.info('deleted a user', { 'user-name': name, 'user-roles': user.record.roles });
    return undefined;
  }

  /** A user without a password stays one, whatever is sent. */
  changePassword(name: string, password: StoredPassword): Refusal {
    const user = this.user(name);
    if (user === undefined) return Errors.userNotFound;
    const { record } = user;
    const hasNone = record.options?.noPassword === true;
    if (!hasNone && password === 'unreadable') return Errors.noPasswordUser;
    const kept = hasNone || password === 'unreadable' ? new Uint8Array(0) : password;
    this.putUser(name, { ...record, password: kept });
    this.changed();
    if (!hasSameHash(latin1(kept), latin1(record.password)))
      this.passwordRevisions.set(name, this.currentRevision);
    this.tokens.forgetUser(name);
    this.log.info('changed a password of a user', { 'user-name': name });
    return undefined;
  }

  /** The role root need not exist. */
  grantRole(name: string, role: string): Refusal {
    const user = this.user(name);
    if (user === undefined) return Errors.userNotFound;
    if (role !== ROOT && this.role(role) === undefined) return Errors.roleNotFound;
    const { record } = user;
    const fields = { 'user-name': name, 'user-roles': record.roles };
    if (record.roles.includes(role)) {
      this.log.warn('ignored grant role request to a user', fields);
      return undefined;
    }
    this.putUser(name, { ...record, roles: [...record.roles, role].sort(byBytes) });
    this.changed();
    this.log.info('granted a role to a user', { ...fields, 'added-role-name': role });
    return undefined;
  }

  revokeRole(name: string, role: string): Refusal {
    if (this.isEnabled && name === ROOT && role === ROOT) {
      return this.refuseManagement("'root' user cannot revoke 'root' role");
    }
    const record = this.user(name)?.record;
    if (record === undefined) return Errors.userNotFound;
    const roles = record.roles.filter((each) => each !== role);
    if (roles.length === record.roles.length) return Errors.roleNotGranted;
    this.putUser(name, { ...record, roles });
    this.changed();
    this.log.info('revoked a role from a user', { 'user-name': name, 'revoked-role-name': role });
    return undefined;
  }

  // ------------------------------------------------------------------------------------ roles

  roleNames(prefix = ''): string[] {
    return this.namesIn('authRoles', keyOf(prefix));
  }

  /** Of the role root not what is stored, but what it may do. */
  permissionsOf(name: string): readonly Permission[] | EtcdError {
    const role = this.role(name);
    if (role === undefined) return Errors.roleNotFound;
    const everything = { permType: PermissionType.readwrite, key: '', rangeEnd: '\0' };
    return name === ROOT ? [everything] : role.keyPermission;
  }

  addRole(name: string): Refusal {
    if (name === '') return Errors.roleEmpty;
    if (isNameTooLong(name)) return Errors.requestTooLarge;
    if (this.role(name) !== undefined) return Errors.roleAlreadyExist;
    this.putRole(name, newRole({ name: utf8(name) }));
    this.changed();
    this.log.info('created a role', { 'role-name': name });
    return undefined;
  }

  deleteRole(name: string): Refusal {
    if (this.isEnabled && name === ROOT) return this.refuseManagement("cannot delete 'root' role");
    if (this.role(name) === undefined) return Errors.roleNotFound;
    this.backend.delete('authRoles', keyOf(name));
    for (const username of this.userNames()) {
      const record = this.user(username)?.record;
      if (record?.roles.includes(name) !== true) continue;
      const roles = record.roles.filter((role) => role !== name);
      this.putUser(username, { ...record, roles });
    }
    this.changed();
    this.log.info('deleted a role', { 'role-name': name });
    return undefined;
  }

  /** A range that is granted already gets the new kind. */
  grantPermission(name: string, permission: Permission | undefined): Refusal {
    if (permission === undefined) return Errors.permissionNotGiven;
    if (!isGrantable(permission)) return Errors.invalidAuthMgmt;
    const role = this.role(name);
    if (role === undefined) return Errors.roleNotFound;
    const granted = newPermission(permission);
    this.putRole(name, { ...role, keyPermission: placePermission(role.keyPermission, granted) });
    this.changed();
    this.log.info('granted/updated a permission to a user', { 'user-name': name });
    return undefined;
  }

  revokePermission(name: string, key: string, rangeEnd: string): Refusal {
    const role = this.role(name);
    if (role === undefined) return Errors.roleNotFound;
    const keyPermission = role.keyPermission.filter(
      (one) => one.key !== key || one.rangeEnd !== rangeEnd,
    );
    if (keyPermission.length === role.keyPermission.length) return Errors.permissionNotGranted;
    this.putRole(name, { ...role, keyPermission });
    this.changed();
    this.log.info('revoked a permission on range', { 'role-name': name });
    return undefined;
  }

  // ----------------------------------------------------------------------------------- inside

  private refuseManagement(words: string): EtcdError {
    this.log.error(words);
    return Errors.invalidAuthMgmt;
  }

  /** What was known may be wrong now. */
  private changed(): void {
    this.users.clear();
    this.rightsOfRoles.clear();
    this.currentRevision += 1;
    this.backend.put('auth', 'authRevision', u64BigEndian(this.currentRevision));
  }

  private passwordRevision(name: string): number {
    return this.passwordRevisions.get(name) ?? this.startRevision;
  }

  private user(name: string): KnownUser | undefined {
    const known = this.users.get(name);
    if (known !== undefined) return known;
    const bytes = this.backend.get('authUsers', keyOf(name));
    if (bytes === undefined) return undefined;
    const record = decodeUser(copyBytes(bytes));
    const isRoot = record.roles.includes(ROOT);
    const user = { record, isRoot, rights: undefined };
    this.users.set(name, user);
    return user;
  }

  private rightsOf(user: KnownUser): Rights {
    user.rights ??= this.sharedRights(user.record.roles);
    return user.rights;
  }

  private sharedRights(roles: readonly string[]): Rights {
    const id = JSON.stringify(roles);
    const known = this.rightsOfRoles.get(id);
    if (known !== undefined) return known;
    const granted = roles.flatMap((name) => this.role(name)?.keyPermission ?? []);
    const rangesBut = (other: number): KeyRanges =>
      new KeyRanges(granted.filter(({ permType }) => isKnownType(permType) && permType !== other));
    const { read, write } = PermissionType;
    const rights = { read: rangesBut(write), write: rangesBut(read) };
    this.rightsOfRoles.set(id, rights);
    return rights;
  }

  private role(name: string): Role | undefined {
    const bytes = this.backend.get('authRoles', keyOf(name));
    return bytes === undefined ? undefined : decodeRole(copyBytes(bytes));
  }

  private putUser(name: string, record: User): void {
    this.backend.put('authUsers', keyOf(name), encodeUser(record));
  }

  private putRole(name: string, record: Role): void {
    this.backend.put('authRoles', keyOf(name), encodeRole(record));
  }

  private namesIn(bucket: 'authUsers' | 'authRoles', prefix = ''): string[] {
    const names: string[] = [];
    this.backend.scan(bucket, prefix, undefined, (key) => {
      if (!key.startsWith(prefix)) return false;
      names.push(fromUtf8(fromLatin1(key)));
      return true;
    });
    return names;
  }
}

/** Names are keys of the database. Members of etcd take a longer one into the log, and die of it. */
export function isNameTooLong(name: string): boolean {
  return keyOf(name).length > BUCKET_KEY_BYTES_MAX;
}

function keyOf(name: string): string {
  return latin1(utf8(name));
}

/** As Go sorts strings. */
function byBytes(one: string, other: string): number {
  const [a, b] = [keyOf(one), keyOf(other)];
  return a < b ? -1 : Number(a > b);
}

/** Another kind is stored as it comes, and permits nothing. */
function isKnownType(type: number): boolean {
  return type >= PermissionType.read && type <= PermissionType.readwrite;
}

function isGrantable({ key, rangeEnd }: Permission): boolean {
  return key !== '' && (rangeEnd === '' || rangeEnd === '\0' || key < rangeEnd);
}
