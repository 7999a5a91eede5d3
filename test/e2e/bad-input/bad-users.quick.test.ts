// Tokens that are none, and users, roles and passwords that nobody can mean, on the built server
// with authentication on. Each row is refused in etcd's words, and the server goes on.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as rpc from '../../../src/wire/gen/etcdserverpb.js';
import { startServer } from '../../harness/built-server.js';
import { assertDocumented } from '../../harness/documented.js';
import { framed, GrpcConnection } from '../../harness/protocols/grpc-call.js';

const BAD_TOKEN = '16 etcdserver: invalid auth token';
const TOO_LARGE = '3 etcdserver: request is too large';
const LONG = 'x'.repeat(40_000);

interface TokenRow {
  readonly name: string;
  readonly headers: Readonly<Record<string, string>>;
  readonly says: string;
}

const TOKENS: readonly TokenRow[] = [
  { name: 'no token', headers: {}, says: '3 etcdserver: user name is empty' },
  { name: 'an empty token', headers: { token: '' }, says: BAD_TOKEN },
  { name: 'a word for a token', headers: { token: 'garbage' }, says: BAD_TOKEN },
  { name: 'a token without letters', headers: { token: '.7' }, says: BAD_TOKEN },
  {
    name: 'a token for an entry that was never written (the real server waits for it)',
    headers: { token: 'abcdefghijklmnop.999999999' },
    says: BAD_TOKEN,
  },
  {
    name: 'a token with an index beyond all numbers',
    headers: { token: `abcdefghijklmnop.${'9'.repeat(400)}` },
    says: BAD_TOKEN,
  },
  { name: 'a token of 50,000 letters', headers: { token: 'x'.repeat(50_000) }, says: BAD_TOKEN },
  {
    name: 'a signed token without a signature, where tokens are simple',
    headers: { token: 'eyJhbGciOiJub25lIn0.eyJ1c2VybmFtZSI6InJvb3QiLCJyZXZpc2lvbiI6OTl9.' },
    says: BAD_TOKEN,
  },
  { name: 'a bad token before a good one', headers: { token: 'x' }, says: BAD_TOKEN },
];

interface RequestRow {
  readonly name: string;
  readonly method: string;
  readonly message: Uint8Array;
  readonly says: string;
}

const user = (fields: Partial<rpc.AuthUserAddRequest>): Uint8Array =>
  rpc.encodeAuthUserAddRequest(rpc.newAuthUserAddRequest(fields));
const permission = (permType: number, key: string, rangeEnd = ''): Uint8Array => {
  const perm = { permType, key, rangeEnd };
  return rpc.encodeAuthRoleGrantPermissionRequest({ name: 'r', perm });
};

const REQUESTS: readonly RequestRow[] = [
  {
    name: 'a user without a name',
    method: 'UserAdd',
    message: user({ password: 'x' }),
    says: '3 etcdserver: user name is empty',
  },
  {
    name: 'a user with a name of 40,000 bytes (all real members die of it)',
    method: 'UserAdd',
    message: user({ name: LONG, password: 'x' }),
    says: TOO_LARGE,
  },
  {
    name: 'a role with a name of 40,000 bytes (all real members die of it)',
    method: 'RoleAdd',
    message: rpc.encodeAuthRoleAddRequest({ name: LONG }),
    says: TOO_LARGE,
  },
  {
    name: 'a password of 73 bytes',
    method: 'UserAdd',
    message: user({ name: 'u', password: 'x'.repeat(73) }),
    says: '2 bcrypt: password length exceeds 72 bytes',
  },
  {
    name: 'a hash that is no base64',
    method: 'UserChangePassword',
    message: rpc.encodeAuthUserChangePasswordRequest(
      rpc.newAuthUserChangePasswordRequest({ name: 'root', hashedPassword: '%' }),
    ),
    says: '2 auth: authentication failed, password was given for no password user',
  },
  {
    name: 'a permission without a key',
    method: 'RoleGrantPermission',
    message: permission(0, ''),
    says: '3 etcdserver: invalid auth management',
  },
  {
    name: 'a permission for a range that ends before it begins',
    method: 'RoleGrantPermission',
    message: permission(0, 'b', 'a'),
    says: '3 etcdserver: invalid auth management',
  },
  {
    name: 'the deletion of root',
    method: 'UserDelete',
    message: rpc.encodeAuthUserDeleteRequest({ name: 'root' }),
    says: '3 etcdserver: invalid auth management',
  },
  {
    name: 'a login of 40,000 bytes',
    method: 'Authenticate',
    message: rpc.encodeAuthenticateRequest({ name: 'u', password: LONG }),
    says: '3 etcdserver: authentication failed, invalid user ID or password',
  },
];

test('tokens, users, roles and passwords that are none', async (t) => {
  const member = await startServer(t, { flags: ['--bcrypt-cost', '4'] });
  const connection = new GrpcConnection(member.clientUrl);
  t.after(() => connection.close());
  const ask = async (
    path: string,
    message: Uint8Array,
    headers: Readonly<Record<string, string>> = {},
  ) => {
    const body = framed(message);
    const { code, message: words, messages } = await connection.call({ path, headers, body });
    return { says: `${code} ${words}`, message: messages[0] ?? new Uint8Array(0) };
  };
  const setUp: [string, Uint8Array][] = [
    ['UserAdd', user({ name: 'root', password: 'root' })],
    ['UserGrantRole', rpc.encodeAuthUserGrantRoleRequest({ user: 'root', role: 'root' })],
    ['RoleAdd', rpc.encodeAuthRoleAddRequest({ name: 'r' })],
    ['AuthEnable', rpc.encodeAuthEnableRequest({})],
  ];
  for (const [method, message] of setUp) {
    assert.equal((await ask(`/etcdserverpb.Auth/${method}`, message)).says, '0 ', method);
  }
  const login = rpc.encodeAuthenticateRequest({ name: 'root', password: 'root' });
  const answer = await ask('/etcdserverpb.Auth/Authenticate', login);
  const { token } = rpc.decodeAuthenticateResponse(answer.message);
  const range = rpc.encodeRangeRequest(rpc.newRangeRequest({ key: 'k' }));
  for (const { name, headers, says } of TOKENS) {
    const all =
      name === 'a bad token before a good one' ? { ...headers, authorization: token } : headers;
    assert.equal((await ask('/etcdserverpb.KV/Range', range, all)).says, says, name);
  }
  for (const { name, method, message, says } of REQUESTS) {
    const told = await ask(`/etcdserverpb.Auth/${method}`, message, { token });
    assert.equal(told.says, says, name);
  }
  const bearer = { authorization: `Bearer ${token}` };
  assert.equal((await ask('/etcdserverpb.KV/Range', range, bearer)).says, '0 ');
});

test('the cases are counted in test/e2e/BAD_INPUT.md', () => {
  assertDocumented(import.meta.url, TOKENS, REQUESTS);
});
