// The cases of revocation that depend on time, restarts or snapshots. test/clusters/revocation.test.ts
// has the table of credentials, changes and transports.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { decodeWatchResponse } from '../../../src/wire/gen/etcdserverpb.js';
import {
  CANCELED,
  DENIED,
  JWT,
  OK,
  received,
  SIMPLE,
  start,
  startCluster,
  Users,
} from './users.js';

const OLD = '3 etcdserver: revision of auth store is old';
const INVALID = '16 etcdserver: invalid auth token';

for (const tokens of [SIMPLE, JWT]) {
  test(`${tokens.kind}: a watch, an observer and a waiting lock outlive their token`, () => {
    const users = start({ tokens });
    for (const id of [1n, 2n]) users.asRoot('Lease.LeaseGrant', { id, ttl: 600 });
    users.asRoot('Lock.Lock', { name: 'a', lease: 1n });
    const alice = users.login('alice');
    const watch = users.watch(alice, 'b');
    const lock = users.open('Lock.Lock', alice, { name: 'a', lease: 2n });
    const observer = users.open('Election.Observe', alice, { name: 'a' });
    users.wait(15_000);
    assert.equal(users.put('b', alice), INVALID);
    users.asRoot('Auth.UserDelete', { name: 'bob' });
    users.wait(2000);
    users.asRoot('Lease.LeaseRevoke', { id: 1n });
    assert.equal(users.statusOf(lock), OK);
    users.asRoot('KV.Put', { key: 'b' });
    assert.deepEqual(received(watch), ['b']);
    assert.equal(observer.messages.length, 2);
  });

  test(`${tokens.kind}: a new password ends idle streams, and frees the place of a waiting lock`, () => {
    const users = start({ tokens });
    users.asRoot('Lease.LeaseGrant', { id: 2n, ttl: 600 });
    users.asRoot('Lock.Lock', { name: 'a' });
    const alice = users.login('alice');
    const watch = users.watch(alice, 'b');
    const lock = users.open('Lock.Lock', alice, { name: 'a', lease: 2n });
    users.wait(1500);
    assert.equal(users.member.get('a/2'), '');
    users.asRoot('KV.Compact', { revision: 3 });
    users.asRoot('Auth.UserChangePassword', { name: 'alice', password: 'new' });
    users.wait(1100);
    assert.equal(watch.status()?.code, 14);
    assert.equal(decodeWatchResponse(watch.messages[0]).header.revision, 3, 'where it resumes');
    assert.equal(users.statusOf(lock), INVALID);
    assert.equal(users.member.get('a/2'), undefined);
  });

  test(`${tokens.kind}: the waiting lock of a deleted user is denied, and leaves no key`, () => {
    const users = start({ tokens });
    users.asRoot('Lease.LeaseGrant', { id: 2n, ttl: 600 });
    users.asRoot('Lock.Lock', { name: 'a' });
    const lock = users.open('Lock.Lock', users.login('alice'), { name: 'a', lease: 2n });
    users.wait(1500);
    users.asRoot('Auth.UserDelete', { name: 'alice' });
    assert.equal(users.statusOf(lock), DENIED);
    assert.equal(users.member.get('a/2'), undefined);
  });

  test(`${tokens.kind}: removals that arrive in a snapshot affect only their watchers`, () => {
    const { cluster, leader, follower } = startCluster({
      tokens,
      snapshotCount: 10,
      snapshotCatchupEntries: 2,
    });
    const [alice, bob] = ['alice', 'bob'].map((name) =>
      follower.watch(follower.login(name), 'a', 'b'),
    );
    const { state } = follower.member.running();
    cluster.cut(follower.member);
    leader.asRoot('Auth.UserChangePassword', { name: 'alice', password: 'new' });
    leader.asRoot('Auth.RoleRevokePermission', { role: 'bob', key: 'a', rangeEnd: 'b' });
    for (const key of 'abcdefghijklmnopqrstuvwxyz') leader.asRoot('KV.Put', { key });
    leader.wait(5000);
    cluster.mend();
    leader.wait(5000);
    assert.ok(follower.member.running().state !== state, 'it received a snapshot');
    assert.deepEqual([received(alice), alice.status()?.code], [[], 14]);
    assert.deepEqual([received(bob), bob.status()], [['b'], undefined]);
    leader.wait(10_000);
    assert.deepEqual([received(bob), bob.status()?.code], [['b', CANCELED], 14]);
  });

  test(`${tokens.kind}: a member that lags does not let an old token set the password again`, () => {
    const { cluster, leader, follower } = startCluster({ tokens });
    const leaked = follower.login('root');
    cluster.cut(follower.member);
    leader.asRoot('Auth.UserChangePassword', { name: 'root', password: 'new' });
    cluster.mend();
    const status = follower.call('Auth.UserChangePassword', leaked, {
      name: 'root',
      hashedPassword: 'AAAA',
    });
    assert.equal(status, tokens === JWT ? OLD : INVALID);
  });
}

for (const tokens of [SIMPLE, JWT]) {
  test(`${tokens.kind}: the same password keeps open calls, also when it is set through a member that lags`, () => {
    const { cluster, leader, follower } = startCluster({ tokens });
    const root = follower.login('root');
    cluster.cut(follower.member);
    const change = { name: 'alice', password: 'new' };
    leader.asRoot('Auth.UserChangePassword', change);
    const alice = leader.login('alice', 'new');
    const watch = leader.watch(alice, 'b');
    const observer = leader.open('Election.Observe', alice, { name: 'a' });
    leader.wait(10);
    cluster.mend();
    assert.equal(follower.call('Auth.UserChangePassword', root, change), OK);
    leader.wait(15_000);
    for (const key of ['a/1', 'b']) leader.asRoot('KV.Put', { key });
    assert.deepEqual([received(watch), observer.messages.length], [['b'], 1]);
    assert.equal(leader.call('Auth.UserChangePassword', leader.login('bob'), change), DENIED);
  });
}

test('an observer needs the whole election, not only the key of its leader', () => {
  const users = start();
  users.asRoot('KV.Put', { key: 'a/1' });
  users.permit('alice', ['a/1', ''], users.login('root'));
  const observer = users.open('Election.Observe', users.login('alice'), { name: 'a' });
  users.asRoot('Auth.RoleRevokePermission', { role: 'alice', key: 'a', rangeEnd: 'b' });
  users.asRoot('KV.Put', { key: 'a/1' });
  assert.deepEqual([users.statusOf(observer), observer.messages.length], [DENIED, 1]);
});

test('a snapshot download ends with the root role', () => {
  const users = start();
  users.asRoot('Auth.UserGrantRole', { user: 'alice', role: 'root' });
  for (const key of 'abcdef') users.asRoot('KV.Put', { key, value: 'x'.repeat(900_000) });
  const downloads = ['alice', 'root'].map((name) => {
    const download = users.open('Maintenance.Snapshot', users.login(name), {});
    download.pause();
    return download;
  });
  users.asRoot('Auth.UserRevokeRole', { name: 'alice', role: 'root' });
  for (const download of downloads) download.resume();
  assert.deepEqual(
    downloads.map((download) => users.statusOf(download)),
    [DENIED, OK],
  );
});

test("root's JWT outlives changes to others, and a restart does not revive an old one", () => {
  const users = start({ tokens: JWT });
  const old = users.login('root');
  assert.equal(users.call('Auth.UserDelete', old, { name: 'bob' }), OK);
  assert.equal(users.call('Lock.Lock', old, { name: 'a' }), OLD);
  assert.equal(users.call('Auth.UserChangePassword', old, { name: 'root', password: 'new' }), OK);
  const current = users.login('root', 'new');
  users.member.stop();
  users.member.start();
  const restarted = new Users(users.member);
  assert.equal(restarted.call('Maintenance.Snapshot', old), OLD);
  assert.equal(restarted.call('Maintenance.Snapshot', current), OK);
});

test('a certificate without a user adds nothing to the log, until any member has added the user', () => {
  const { cluster, leader, follower } = startCluster({ clientCertAuth: true });
  follower.login('root');
  follower.grpc.commonName = 'carol';
  const { appliedIndex } = leader.member.running();
  assert.equal(follower.call('Lease.LeaseGrant', {}, { ttl: 60 }), DENIED);
  assert.equal(follower.put('a'), DENIED);
  assert.equal(leader.member.running().appliedIndex, appliedIndex);
  cluster.cut(follower.member);
  leader.addUser('carol', leader.login('root'));
  cluster.mend();
  assert.equal(follower.call('Lease.LeaseGrant', {}, { ttl: 60 }), OK);
});

test('a lease with 600 keys is closed to a user that has lost only the first or the last', () => {
  const users = start();
  const alice = users.login('alice');
  const others = Array.from({ length: 599 }, (_, i) => `b${i}`);
  const leases = new Map([
    [1n, ['a', ...others]],
    [2n, [...others, 'a']],
  ]);
  for (const [id, keys] of leases) {
    users.asRoot('Lease.LeaseGrant', { id, ttl: 600 });
    for (const key of keys) assert.equal(users.put(`${key}/${id}`, alice, '', id), OK);
    assert.equal(users.call('Lease.LeaseTimeToLive', alice, { id, keys: true }), OK);
  }
  users.asRoot('Auth.RoleRevokePermission', { role: 'alice', key: 'a', rangeEnd: 'b' });
  for (const id of leases.keys()) {
    assert.equal(users.call('Lease.LeaseTimeToLive', alice, { id, keys: true }), DENIED);
    assert.equal(users.call('Lease.LeaseKeepAlive', alice, { id }), DENIED);
    assert.equal(users.call('Lease.LeaseRevoke', alice, { id }), DENIED);
    assert.equal(users.put('b', alice, '', id), DENIED);
  }
  assert.equal(users.call('Lease.LeaseLeases', alice), DENIED);
});
