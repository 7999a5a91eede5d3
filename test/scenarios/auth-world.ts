// Users on members of virtual time: the calls of an administrator, and of those whom he lets in.

import assert from 'node:assert/strict';
import {
  decodeAuthenticateResponse,
  encodeAuthEnableRequest,
  encodeAuthenticateRequest,
  encodeAuthRoleAddRequest,
  encodeAuthRoleGrantPermissionRequest,
  encodeAuthUserAddRequest,
  encodeAuthUserGrantRoleRequest,
  encodePutRequest,
  newAuthUserAddRequest,
  newPutRequest,
} from '../../src/wire/gen/etcdserverpb.js';
import { GrpcOfMember } from './grpc-of-member.js';
import type { MemberOnVirtualTime } from '../harness/virtual/member-on-virtual-time.js';

export type Token = Readonly<Record<string, string>>;

export class Caller {
  readonly grpc: GrpcOfMember;

  constructor(member: MemberOnVirtualTime) {
    this.grpc = new GrpcOfMember(member);
  }

  /** `0 `, or code and words; `method` as in `Auth/UserAdd`. */
  ask(method: string, bytes: Uint8Array, token?: Token): string {
    return this.grpc.ask(`etcdserverpb.${method}`, bytes, token);
  }

  does(method: string, bytes: Uint8Array, token?: Token): void {
    assert.equal(this.ask(method, bytes, token), '0 ', method);
  }

  login(name: string, password = name): Token {
    const request = encodeAuthenticateRequest({ name, password });
    const { status, message } = this.grpc.answer('etcdserverpb.Auth/Authenticate', request);
    assert.equal(status.code, 0, status.message);
    return { token: decodeAuthenticateResponse(message).token };
  }

  put(key: string, token?: Token, value = 'v', lease = 0n): string {
    const request = newPutRequest({ key, lease, value: Buffer.from(value) });
    return this.ask('KV/Put', encodePutRequest(request), token);
  }

  addUser(name: string, token?: Token): void {
    const request = newAuthUserAddRequest({ name, password: name });
    this.does('Auth/UserAdd', encodeAuthUserAddRequest(request), token);
  }

  addRole(name: string, token?: Token): void {
    this.does('Auth/RoleAdd', encodeAuthRoleAddRequest({ name }), token);
  }

  giveRole(user: string, role: string, token?: Token): void {
    this.does('Auth/UserGrantRole', encodeAuthUserGrantRoleRequest({ user, role }), token);
  }

  permit(name: string, range: [key: string, rangeEnd: string], token?: Token): void {
    const [key, rangeEnd] = range;
    const perm = { permType: 2, key, rangeEnd };
    const request = encodeAuthRoleGrantPermissionRequest({ name, perm });
    this.does('Auth/RoleGrantPermission', request, token);
  }

  /** root, with authentication on; each password is the name. */
  enable(): Token {
    this.addUser('root');
    this.giveRole('root', 'root');
    this.does('Auth/AuthEnable', encodeAuthEnableRequest({}));
    return this.login('root');
  }
}
