// A grant replaces the type of its range, also beside other ranges that start at the same key.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { PermissionType } from '../../src/wire/gen/authpb.js';
import { encodeAuthRoleGrantPermissionRequest } from '../../src/wire/gen/etcdserverpb.js';
import { startedMember } from '../harness/virtual/member-on-virtual-time.js';
import { Caller } from './auth-world.js';

const GRANT = 'Auth/RoleGrantPermission';
const PREFIX_END = '/apq';
const { read, write, readwrite } = PermissionType;

const request = (permType, rangeEnd = PREFIX_END, name = 'app') =>
  encodeAuthRoleGrantPermissionRequest({ name, perm: { permType, key: '/app', rangeEnd } });

/** Ann may read the key /app. Tokens are JWTs, which each change of a role outdates. */
function start() {
  const before = startedMember();
  before.stop();
  const secret = before.disk.open('/secret', { mode: 'create' });
  secret.writeNow(Buffer.from('secret'), 0);
  secret.close();
  const keys = { privateKeyPath: '/secret', publicKeyPath: '' };
  const tokens = { kind: 'jwt', algorithm: 'HS256', ttlMs: 600_000, ...keys };
  const member = startedMember({ tokens }, before);
  const caller = new Caller(member);
  caller.addUser('ann');
  caller.addRole('app');
  caller.giveRole('ann', 'app');
  caller.does(GRANT, request(read, ''));
  const { auth } = member.running().state;
  const rights = () =>
    ['read', 'write']
      .filter((right) => auth.grantedKeys({ username: 'ann' }, right).covers('/app/x', ''))
      .join('');
  return { member, caller, auth, rights };
}

test('the last grant counts, and only one that takes access away needs a second entry', () => {
  const { caller, auth, rights } = start();
  caller.enable();
  for (const [type, entryCount] of [
    ['readwrite', 1],
    ['readwrite', 1],
    ['read', 2],
    ['read', 1],
    ['write', 2],
    ['readwrite', 1],
    ['write', 2],
    ['read', 2],
  ]) {
    const { revision } = auth;
    caller.does(GRANT, request(PermissionType[type]), caller.login('root'));
    assert.deepEqual([rights(), auth.revision - revision], [type, entryCount]);
  }
  const { revision } = auth;
  caller.does(GRANT, request(write, ''), caller.login('root'));
  assert.equal(auth.revision, revision + 1);
  assert.equal(caller.put('/app', caller.login('ann')), '0 ');
  assert.match(caller.put('/app/x', caller.login('ann')), /permission denied/);
});

test('a grant also replaces one that the member had not applied when it arrived', () => {
  const { member, caller, rights } = start();
  const calls = [readwrite, read].map((type) => {
    const call = caller.grpc.open(`etcdserverpb.${GRANT}`);
    call.send(request(type));
    call.halfClose();
    return call;
  });
  member.runUntil(() => calls.every((call) => call.status()));
  assert.deepEqual([...calls.map((call) => call.status().code), rights()], [0, 0, 'read']);
});

test('a rejected grant revokes nothing', () => {
  const { caller, rights } = start();
  caller.does(GRANT, request(readwrite));
  assert.match(caller.ask(GRANT, request(read, PREFIX_END, 'none')), /role name not found/);
  const empty = encodeAuthRoleGrantPermissionRequest({ name: 'app' });
  assert.match(caller.ask(GRANT, empty), /permission not given/);
  caller.enable();
  assert.match(caller.ask(GRANT, request(read)), /user name is empty/);
  assert.match(caller.ask(GRANT, request(read), caller.login('ann')), /permission denied/);
  assert.equal(rights(), 'readwrite');
});
