// The responses after which clientv3 logs in again and resumes its watchers. test/clusters/fleet.test.ts
// runs the real client.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  decodeWatchResponse,
  encodeWatchRequest,
  newWatchCreateRequest,
  newWatchRequest,
} from '../../../src/wire/gen/etcdserverpb.js';
import { JWT, received, SIMPLE, start, startCluster, Users } from './users.js';

const CLIENTV3 = { 'user-agent': 'grpc-go/1.83.2', 'client-api-version': '3.7.5' };
const LOGIN_NEEDED =
  '14 etcdserver: the credentials of this watch stream are no longer valid; log in and open it again';
const INVALID = 'rpc error: code = Unauthenticated desc = etcdserver: invalid auth token';
const ALICE = { name: 'alice', password: 'alice' };

/** `created`, the reason of the watcher's cancellation, or the status of the stream. */
function outcomeOfWatch(users, metadata, key = 'b') {
  const call = users.open('Watch.Watch', metadata, { createRequest: { key } });
  users.member.runUntil(() => call.messages.length > 0 || call.status() !== undefined);
  if (call.messages.length === 0) return users.statusOf(call);
  return decodeWatchResponse(call.messages[0]).cancelReason || 'created';
}

function assertResumes(users, staleToken) {
  assert.equal(outcomeOfWatch(users, { ...CLIENTV3, ...staleToken }), LOGIN_NEEDED);
  const watch = users.watch({ ...CLIENTV3, ...users.login('alice') }, 'b');
  users.asRoot('KV.Put', { key: 'b' });
  users.wait(100);
  assert.deepEqual(received(watch), ['b']);
}

test('one member restarts between a login and its watch stream', () => {
  const before = start({ tokens: SIMPLE });
  const token = before.login('alice');
  before.member.stop();
  before.member.start();
  assertResumes(new Users(before.member), token);
});

test('three members restart between a login and its watch stream', () => {
  const { cluster, follower } = startCluster({ tokens: SIMPLE });
  const token = follower.login('alice');
  follower.wait(100);
  for (const member of cluster.members.values()) member.stop();
  cluster.start();
  assertResumes(new Users(cluster.follower()), token);
});

test('a member has skipped the login, because it received a snapshot', () => {
  const options = { tokens: SIMPLE, snapshotCount: 10, snapshotCatchupEntries: 2 };
  const { cluster, leader, follower } = startCluster(options);
  cluster.cut(follower.member);
  const token = leader.login('alice');
  for (const key of 'cdefghijklmnopqrstuvwxyz') leader.asRoot('KV.Put', { key });
  leader.wait(5000);
  cluster.mend();
  leader.wait(3000);
  assert.ok(cluster.snapshotsSent > 0);
  assertResumes(follower, token);
});

test('a role changes between the login for a JWT and its watch stream', () => {
  const users = start({ tokens: JWT });
  const token = users.login('alice');
  users.addRole('new', users.login('root'));
  assertResumes(users, token);
});

test('a client that keeps its token gets the cancellation after a second', () => {
  const users = start();
  const [one, other] = ['one.1', 'other.1'].map((token) => ({ ...CLIENTV3, token }));
  const outcomes = () => [one, other].map((metadata) => outcomeOfWatch(users, metadata));
  assert.deepEqual(outcomes(), [LOGIN_NEEDED, LOGIN_NEEDED]);
  users.wait(900);
  assert.deepEqual(outcomes(), [LOGIN_NEEDED, LOGIN_NEEDED]);
  users.wait(200);
  assert.deepEqual(outcomes(), [INVALID, INVALID]);
  assert.equal(outcomeOfWatch(users, { ...CLIENTV3, token: 'next.1' }), LOGIN_NEEDED);
  assert.equal(outcomeOfWatch(new Users(users.member), one), LOGIN_NEEDED, 'another connection');
});

test('a stream with a watcher stays open when its token is too old for another', () => {
  const users = start({ tokens: SIMPLE });
  const watch = users.watch({ ...CLIENTV3, ...users.login('alice') }, 'b');
  users.wait(15_000);
  watch.send(encodeWatchRequest(newWatchRequest({ createRequest: newWatchCreateRequest() })));
  users.asRoot('KV.Put', { key: 'b' });
  assert.deepEqual([received(watch), watch.status()], [[INVALID, 'b'], undefined]);
});

test('other clients and other rejections get the cancellation of Go etcd', () => {
  const users = start();
  assert.equal(outcomeOfWatch(users, { token: 'unknown.1' }), INVALID);
  assert.match(outcomeOfWatch(users, CLIENTV3), /user name is empty$/);
  const alice = { ...CLIENTV3, ...users.login('alice') };
  assert.match(outcomeOfWatch(users, alice, 'z'), /permission denied$/);
});

test('a login that times out has a message that clientv3 retries', () => {
  const { cluster, follower } = startCluster({});
  cluster.cut(follower.member);
  const logIn = (metadata) => follower.call('Auth.Authenticate', metadata, ALICE);
  assert.equal(logIn(CLIENTV3), '14 etcdserver: request timed out; retry the login');
  assert.equal(logIn({}), '14 etcdserver: request timed out');
  assert.equal(logIn({ ...CLIENTV3, hasleader: 'true' }), '14 etcdserver: no leader');
});

test('so has a login that a stop interrupts', () => {
  const { cluster, follower } = startCluster({});
  cluster.cut(follower.member);
  const login = follower.open('Auth.Authenticate', CLIENTV3, ALICE);
  follower.wait(100);
  follower.member.stop();
  assert.equal(follower.statusOf(login), '14 etcdserver: server stopped; retry the login');
});

test('a wrong password still ends the watch', () => {
  const status = start().call('Auth.Authenticate', CLIENTV3, { ...ALICE, password: 'wrong' });
  assert.equal(status, '3 etcdserver: authentication failed, invalid user ID or password');
});
