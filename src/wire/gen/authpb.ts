// Made by tools/generate/gen-proto.ts from proto/authpb.proto: change those and run `npm run gen`.
//
// Per message M: newM, sizeM, encodeM, writeM, decodeM for everybody; mergeM and prependM for
// the other generated modules; MDescription for code that walks over fields.

import { type Arena } from '../../base/arena.js';
import { EMPTY_BYTES } from '../../base/bytes.js';
import { describeMessage, type EnumDescription, type MessageDescription as DescriptionOf } from '../description.js';
import { Reader, type Writer, writerOf, written } from '../protobuf.js';
import { sizeText } from '../utf8.js';
import { sizeBlock, sizeVarint } from '../varint.js';

export const PermissionType = {
  read: 0,
  write: 1,
  readwrite: 2,
} as const;

export const PermissionTypeDescription: EnumDescription = {
  name: 'authpb.Permission.Type',
  since: undefined,
  values: [
    { name: 'READ', number: 0, since: undefined },
    { name: 'WRITE', number: 1, since: undefined },
    { name: 'READWRITE', number: 2, since: undefined },
  ],
};

export interface UserAddOptions {
  noPassword: boolean;
}

export function newUserAddOptions(init?: Partial<UserAddOptions>): UserAddOptions {
  if (init === undefined) {
    return {
      noPassword: false,
    };
  }
  return {
    noPassword: init.noPassword ?? false,
  };
}

export function sizeUserAddOptions(m: UserAddOptions): number {
  let n = 0;
  if (m.noPassword) n += 1 + 1;
  return n;
}

export function prependUserAddOptions(m: UserAddOptions, w: Writer): void {
  if (m.noPassword) {
    w.byte(m.noPassword ? 1 : 0);
    w.byte(8);
  }
}

export function encodeUserAddOptions(m: UserAddOptions, arena?: Arena): Uint8Array {
  const w = writerOf(sizeUserAddOptions(m), arena);
  prependUserAddOptions(m, w);
  return written(w);
}

export function writeUserAddOptions(m: UserAddOptions, w: Writer): void {
  const end = w.at + sizeUserAddOptions(m);
  w.at = end;
  prependUserAddOptions(m, w);
  w.at = end;
}

export function decodeUserAddOptions(bytes: Uint8Array): UserAddOptions {
  const m = newUserAddOptions();
  mergeUserAddOptions(m, new Reader(bytes));
  return m;
}

export function mergeUserAddOptions(m: UserAddOptions, r: Reader): void {
  while (r.at < r.end) {
    const tag = r.tag();
    switch (tag) {
      case 8: {
        m.noPassword = r.bool();
        break;
      }
      default:
        r.skip(tag);
    }
  }
}

export const UserAddOptionsDescription: DescriptionOf<UserAddOptions> = /* @__PURE__ */ describeMessage({
  name: 'authpb.UserAddOptions',
  syntax: 'proto3',
  since: undefined,
  create: newUserAddOptions,
  encode: encodeUserAddOptions,
  decode: decodeUserAddOptions,
  fields: () => [
    {
      number: 1,
      name: 'no_password',
      jsonName: 'noPassword',
      property: 'noPassword',
      type: 'bool',
      kind: 'plain',
      repeated: false,
      presence: 'implicit',
      presenceBit: 0,
      oneof: undefined,
      message: undefined,
      enumeration: undefined,
      since: undefined,
    },
  ],
});

export interface User {
  name: Uint8Array;
  password: Uint8Array;
  roles: string[];
  options: UserAddOptions | undefined;
}

export function newUser(init?: Partial<User>): User {
  if (init === undefined) {
    return {
      name: EMPTY_BYTES,
      password: EMPTY_BYTES,
      roles: [],
      options: undefined,
    };
  }
  return {
    name: init.name ?? EMPTY_BYTES,
    password: init.password ?? EMPTY_BYTES,
    roles: init.roles ?? [],
    options: init.options,
  };
}

export function sizeUser(m: User): number {
  let n = 0;
  if (m.name.length !== 0) n += 1 + sizeBlock(m.name.length);
  if (m.password.length !== 0) n += 1 + sizeBlock(m.password.length);
  for (let i = 0; i < m.roles.length; i++) {
    n += 1 + sizeBlock(sizeText((m.roles[i] as string)));
  }
  if (m.options !== undefined) n += 1 + sizeBlock(sizeUserAddOptions(m.options));
  return n;
}

export function prependUser(m: User, w: Writer): void {
  if (m.options !== undefined) {
    const end = w.at;
    prependUserAddOptions(m.options, w);
    w.varint(end - w.at);
    w.byte(34);
  }
  for (let i = m.roles.length - 1; i >= 0; i--) {
    w.text(m.roles[i] as string);
    w.byte(26);
  }
  if (m.password.length !== 0) {
    w.block(m.password);
    w.byte(18);
  }
  if (m.name.length !== 0) {
    w.block(m.name);
    w.byte(10);
  }
}

export function encodeUser(m: User, arena?: Arena): Uint8Array {
  const w = writerOf(sizeUser(m), arena);
  prependUser(m, w);
  return written(w);
}

export function writeUser(m: User, w: Writer): void {
  const end = w.at + sizeUser(m);
  w.at = end;
  prependUser(m, w);
  w.at = end;
}

export function decodeUser(bytes: Uint8Array): User {
  const m = newUser();
  mergeUser(m, new Reader(bytes));
  return m;
}

export function mergeUser(m: User, r: Reader): void {
  while (r.at < r.end) {
    const tag = r.tag();
    switch (tag) {
      case 10: {
        m.name = r.view();
        break;
      }
      case 18: {
        m.password = r.view();
        break;
      }
      case 26: {
        m.roles.push(r.text());
        break;
      }
      case 34: {
        const end = r.open();
        const value = m.options ?? newUserAddOptions();
        m.options = value;
        mergeUserAddOptions(value, r);
        r.close(end);
        break;
      }
      default:
        r.skip(tag);
    }
  }
}

export const UserDescription: DescriptionOf<User> = /* @__PURE__ */ describeMessage({
  name: 'authpb.User',
  syntax: 'proto3',
  since: undefined,
  create: newUser,
  encode: encodeUser,
  decode: decodeUser,
  fields: () => [
    {
      number: 1,
      name: 'name',
      jsonName: 'name',
      property: 'name',
      type: 'bytes',
      kind: 'plain',
      repeated: false,
      presence: 'implicit',
      presenceBit: 0,
      oneof: undefined,
      message: undefined,
      enumeration: undefined,
      since: undefined,
    },
    {
      number: 2,
      name: 'password',
      jsonName: 'password',
      property: 'password',
      type: 'bytes',
      kind: 'plain',
      repeated: false,
      presence: 'implicit',
      presenceBit: 0,
      oneof: undefined,
      message: undefined,
      enumeration: undefined,
      since: undefined,
    },
    {
      number: 3,
      name: 'roles',
      jsonName: 'roles',
      property: 'roles',
      type: 'string',
      kind: 'plain',
      repeated: true,
      presence: 'implicit',
      presenceBit: 0,
      oneof: undefined,
      message: undefined,
      enumeration: undefined,
      since: undefined,
    },
    {
      number: 4,
      name: 'options',
      jsonName: 'options',
      property: 'options',
      type: 'message',
      kind: 'plain',
      repeated: false,
      presence: 'implicit',
      presenceBit: 0,
      oneof: undefined,
      message: () => UserAddOptionsDescription,
      enumeration: undefined,
      since: undefined,
    },
  ],
});

export interface Permission {
  permType: number;
  key: string;
  rangeEnd: string;
}

export function newPermission(init?: Partial<Permission>): Permission {
  if (init === undefined) {
    return {
      permType: 0,
      key: '',
      rangeEnd: '',
    };
  }
  return {
    permType: init.permType ?? 0,
    key: init.key ?? '',
    rangeEnd: init.rangeEnd ?? '',
  };
}

export function sizePermission(m: Permission): number {
  let n = 0;
  if (m.permType !== 0) n += 1 + sizeVarint(m.permType);
  if (m.key.length !== 0) n += 1 + sizeBlock(m.key.length);
  if (m.rangeEnd.length !== 0) n += 1 + sizeBlock(m.rangeEnd.length);
  return n;
}

export function prependPermission(m: Permission, w: Writer): void {
  if (m.rangeEnd.length !== 0) {
    w.key(m.rangeEnd);
    w.byte(26);
  }
  if (m.key.length !== 0) {
    w.key(m.key);
    w.byte(18);
  }
  if (m.permType !== 0) {
    w.varint(m.permType);
    w.byte(8);
  }
}

export function encodePermission(m: Permission, arena?: Arena): Uint8Array {
  const w = writerOf(sizePermission(m), arena);
  prependPermission(m, w);
  return written(w);
}

export function writePermission(m: Permission, w: Writer): void {
  const end = w.at + sizePermission(m);
  w.at = end;
  prependPermission(m, w);
  w.at = end;
}

export function decodePermission(bytes: Uint8Array): Permission {
  const m = newPermission();
  mergePermission(m, new Reader(bytes));
  return m;
}

export function mergePermission(m: Permission, r: Reader): void {
  while (r.at < r.end) {
    const tag = r.tag();
    switch (tag) {
      case 8: {
        m.permType = r.int32();
        break;
      }
      case 18: {
        m.key = r.key();
        break;
      }
      case 26: {
        m.rangeEnd = r.key();
        break;
      }
      default:
        r.skip(tag);
    }
  }
}

export const PermissionDescription: DescriptionOf<Permission> = /* @__PURE__ */ describeMessage({
  name: 'authpb.Permission',
  syntax: 'proto3',
  since: undefined,
  create: newPermission,
  encode: encodePermission,
  decode: decodePermission,
  fields: () => [
    {
      number: 1,
      name: 'permType',
      jsonName: 'permType',
      property: 'permType',
      type: 'enum',
      kind: 'plain',
      repeated: false,
      presence: 'implicit',
      presenceBit: 0,
      oneof: undefined,
      message: undefined,
      enumeration: PermissionTypeDescription,
      since: undefined,
    },
    {
      number: 2,
      name: 'key',
      jsonName: 'key',
      property: 'key',
      type: 'bytes',
      kind: 'key',
      repeated: false,
      presence: 'implicit',
      presenceBit: 0,
      oneof: undefined,
      message: undefined,
      enumeration: undefined,
      since: undefined,
    },
    {
      number: 3,
      name: 'range_end',
      jsonName: 'rangeEnd',
      property: 'rangeEnd',
      type: 'bytes',
      kind: 'key',
      repeated: false,
      presence: 'implicit',
      presenceBit: 0,
      oneof: undefined,
      message: undefined,
      enumeration: undefined,
      since: undefined,
    },
  ],
});

export interface Role {
  name: Uint8Array;
  keyPermission: Permission[];
}

export function newRole(init?: Partial<Role>): Role {
  if (init === undefined) {
    return {
      name: EMPTY_BYTES,
      keyPermission: [],
    };
  }
  return {
    name: init.name ?? EMPTY_BYTES,
    keyPermission: init.keyPermission ?? [],
  };
}

export function sizeRole(m: Role): number {
  let n = 0;
  if (m.name.length !== 0) n += 1 + sizeBlock(m.name.length);
  for (let i = 0; i < m.keyPermission.length; i++) {
    n += 1 + sizeBlock(sizePermission((m.keyPermission[i] as Permission)));
  }
  return n;
}

export function prependRole(m: Role, w: Writer): void {
  for (let i = m.keyPermission.length - 1; i >= 0; i--) {
    const end = w.at;
    prependPermission(m.keyPermission[i] as Permission, w);
    w.varint(end - w.at);
    w.byte(18);
  }
  if (m.name.length !== 0) {
    w.block(m.name);
    w.byte(10);
  }
}

export function encodeRole(m: Role, arena?: Arena): Uint8Array {
  const w = writerOf(sizeRole(m), arena);
  prependRole(m, w);
  return written(w);
}

export function writeRole(m: Role, w: Writer): void {
  const end = w.at + sizeRole(m);
  w.at = end;
  prependRole(m, w);
  w.at = end;
}

export function decodeRole(bytes: Uint8Array): Role {
  const m = newRole();
  mergeRole(m, new Reader(bytes));
  return m;
}

export function mergeRole(m: Role, r: Reader): void {
  while (r.at < r.end) {
    const tag = r.tag();
    switch (tag) {
      case 10: {
        m.name = r.view();
        break;
      }
      case 18: {
        const value = newPermission();
        const end = r.open();
        mergePermission(value, r);
        r.close(end);
        m.keyPermission.push(value);
        break;
      }
      default:
        r.skip(tag);
    }
  }
}

export const RoleDescription: DescriptionOf<Role> = /* @__PURE__ */ describeMessage({
  name: 'authpb.Role',
  syntax: 'proto3',
  since: undefined,
  create: newRole,
  encode: encodeRole,
  decode: decodeRole,
  fields: () => [
    {
      number: 1,
      name: 'name',
      jsonName: 'name',
      property: 'name',
      type: 'bytes',
      kind: 'plain',
      repeated: false,
      presence: 'implicit',
      presenceBit: 0,
      oneof: undefined,
      message: undefined,
      enumeration: undefined,
      since: undefined,
    },
    {
      number: 2,
      name: 'keyPermission',
      jsonName: 'keyPermission',
      property: 'keyPermission',
      type: 'message',
      kind: 'plain',
      repeated: true,
      presence: 'implicit',
      presenceBit: 0,
      oneof: undefined,
      message: () => PermissionDescription,
      enumeration: undefined,
      since: undefined,
    },
  ],
});
