// Users, roles and the authentication switch: `client.users`, `client.roles` and `client.auth`.

import { fromLatin1 } from '../../base/bytes.js';
import { isUtf8 } from '../../wire/utf8.js';
import type { authMethods } from '../../wire/gen/methods.js';
import { asName, asString, oneOf } from '../calls/arguments.js';
import type { Calls, RequestOptions } from '../calls/calls.js';
import { hasReason, withHint } from '../calls/etcd-error.js';
import { type Key, type KeyRange, type Keys, KeySpace, keyText, prefixEnd } from '../calls/keys.js';

/** In the order of `authpb.Permission.Type`. */
const PERMISSION_TYPES = ['read', 'write', 'readwrite'] as const;
const ALL_KEYS = new KeySpace('');

export type PermissionType = 'read' | 'write' | 'readwrite';

export interface Permission {
  readonly type: PermissionType;
  /** In the form that `grant` and `revoke` take. */
  readonly keys: Keys;
}

export interface User {
  readonly name: string;
  readonly roles: readonly string[];
}

export interface Role {
  readonly name: string;
  readonly permissions: readonly Permission[];
}

class AuthCalls {
  protected readonly rpc: Calls<typeof authMethods>;

  constructor(rpc: Calls<typeof authMethods>) {
    this.rpc = rpc;
  }
}

export class Auth extends AuthCalls {
  /** Needs a user `root` that has the role `root`. */
  async enable(options?: RequestOptions): Promise<void> {
    try {
      await this.rpc.authEnable({}, options);
    } catch (error) {
      const grant = "client.users.grantRole('root', 'root')";
      if (hasReason(error, 'rootUserNotExist')) {
        const remedy = `first call client.users.add('root', password) and ${grant}`;
        throw withHint(error, `authentication needs a user root with the root role; ${remedy}`);
      }
      if (hasReason(error, 'rootRoleNotExist'))
        throw withHint(error, `the user root does not get its role by itself; first call ${grant}`);
      throw error;
    }
  }

  async disable(options?: RequestOptions): Promise<void> {
    await this.rpc.authDisable({}, options);
  }

  async isEnabled(options?: RequestOptions): Promise<boolean> {
    return (await this.rpc.authStatus({}, options)).enabled;
  }
}

export class Users extends AuthCalls {
  /** With the password `null`, the user can authenticate only with a client certificate. */
  async add(name: string, password: string | null, options?: RequestOptions): Promise<void> {
    const noPassword = password === null;
    const request = {
      name: asName(name, 'name'),
      password: noPassword ? '' : asString(password, 'password'),
      options: { noPassword },
    };
    await this.rpc.userAdd(request, options);
  }

  async get(name: string, options?: RequestOptions): Promise<User> {
    const { roles } = await this.rpc.userGet({ name: asName(name, 'name') }, options);
    return { name, roles };
  }

  async list(options?: RequestOptions): Promise<string[]> {
    return (await this.rpc.userList({}, options)).users;
  }

  async delete(name: string, options?: RequestOptions): Promise<void> {
    await this.rpc.userDelete({ name: asName(name, 'name') }, options);
  }

  async changePassword(name: string, password: string, options?: RequestOptions): Promise<void> {
    const request = { name: asName(name, 'name'), password: asString(password, 'password') };
    await this.rpc.userChangePassword(request, options);
  }

  async grantRole(name: string, role: string, options?: RequestOptions): Promise<void> {
    const request = { user: asName(name, 'name'), role: asName(role, 'role') };
    await this.rpc.userGrantRole(request, options);
  }

  async revokeRole(name: string, role: string, options?: RequestOptions): Promise<void> {
    const request = { name: asName(name, 'name'), role: asName(role, 'role') };
    await this.rpc.userRevokeRole(request, options);
  }
}

export class Roles extends AuthCalls {
  async add(name: string, options?: RequestOptions): Promise<void> {
    await this.rpc.roleAdd({ name: asName(name, 'name') }, options);
  }

  async get(name: string, options?: RequestOptions): Promise<Role> {
    const { perm } = await this.rpc.roleGet({ role: asName(name, 'name') }, options);
    const permissions = perm.map((each) => ({
      type: PERMISSION_TYPES[each.permType],
      keys: keysOf(each),
    }));
    return { name, permissions };
  }

  async list(options?: RequestOptions): Promise<string[]> {
    return (await this.rpc.roleList({}, options)).roles;
  }

  async delete(name: string, options?: RequestOptions): Promise<void> {
    await this.rpc.roleDelete({ role: asName(name, 'name') }, options);
  }

  async grant(
    name: string,
    type: PermissionType,
    keys: Keys,
    options?: RequestOptions,
  ): Promise<void> {
    const permType = PERMISSION_TYPES.indexOf(oneOf(PERMISSION_TYPES)(type, 'type'));
    const request = { name: asName(name, 'name'), perm: { permType, ...ALL_KEYS.range(keys) } };
    await this.rpc.roleGrantPermission(request, options);
  }

  async revoke(name: string, keys: Keys, options?: RequestOptions): Promise<void> {
    const request = { role: asName(name, 'name'), ...ALL_KEYS.range(keys) };
    await this.rpc.roleRevokePermission(request, options);
  }
}

function keysOf({ key, rangeEnd }: KeyRange): Keys {
  if (rangeEnd === '') return keyOf(key);
  if (rangeEnd === prefixEnd(key)) return { prefix: keyOf(key) };
  if (rangeEnd !== '\0') return { from: keyOf(key), to: keyOf(rangeEnd) };
  return key === '\0' ? { prefix: '' } : { from: keyOf(key) };
}

function keyOf(byteString: string): Key {
  const bytes = fromLatin1(byteString);
  return isUtf8(bytes, 0, bytes.length) ? keyText(byteString) : bytes;
}
