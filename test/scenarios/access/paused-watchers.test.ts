// A watcher without its permission pauses, and then catches up or ends with its stream.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { SHARED_MARK } from '../../../src/api/methods/sharing.js';
import {
  decodeWatchResponse,
  encodeWatchRequest,
  newWatchCreateRequest,
  newWatchRequest,
} from '../../../src/wire/gen/etcdserverpb.js';
import type { Call } from '../grpc-of-member.js';
import { CANCELED, DENIED, received, start, startCluster, type Users } from './users.js';

const RANGE = { key: 'a', rangeEnd: 'b' };
const CLIENTV3 = { 'client-api-version': '3.7' };
const PARTLY_DENIED = /^14 etcdserver: permission denied for a watcher/;

const revoke = (users: Users) =>
  users.asRoot('Auth.RoleRevokePermission', { role: 'alice', ...RANGE });
const grant = (users: Users) =>
  users.asRoot('Auth.RoleGrantPermission', { name: 'alice', perm: RANGE });
const send = (call: Call, fields: object) => call.send(encodeWatchRequest(newWatchRequest(fields)));
const take = (call: Call) => call.messages.splice(0).map((bytes) => decodeWatchResponse(bytes));

function put(users: Users, keys: string): void {
  for (const key of keys) users.asRoot('KV.Put', { key });
}

test('a paused watcher catches up in order, and each pause has its own ten seconds', () => {
  const users = start();
  const watch = users.watch(users.login('alice'), 'a', 'b');
  const revisions = () =>
    take(watch).flatMap(({ events }) => events.map(({ kv }) => kv.modRevision));
  for (const [first, pauseMs] of [
    [2, 3000],
    [6, 9400],
    [10, 9400],
  ]) {
    revoke(users);
    put(users, 'aba');
    users.wait(pauseMs);
    assert.deepEqual(revisions(), [first + 1]);
    grant(users);
    put(users, 'a');
    users.wait(300);
    assert.deepEqual(revisions(), [first, first + 2, first + 3]);
  }
  users.wait(15_000);
  assert.equal(watch.status(), undefined);
});

test('a paused watcher gets no progress, even if it has missed nothing', () => {
  const users = start({ watchProgressIntervalMs: 1000 });
  const requests = ['a', 'b'].map((key) => ({ createRequest: { key, progressNotify: true } }));
  const watch = users.open('Watch.Watch', users.login('alice'), ...requests);
  const notified = () => {
    take(watch);
    send(watch, { progressRequest: {} });
    users.wait(2000);
    return [...new Set(take(watch).map(({ watchId }) => Number(watchId)))].sort();
  };
  assert.deepEqual(notified(), [-1, 0, 1]);
  revoke(users);
  assert.deepEqual(notified(), [1]);
  grant(users);
  assert.deepEqual(notified(), [-1, 0, 1]);
});

for (const written of ['', 'a']) {
  test(`streams end ten seconds after the last loss, with ${written.length} missed events`, () => {
    const users = start();
    const alice = users.login('alice');
    const watches = [alice, { ...alice, ...CLIENTV3 }].flatMap((token) => [
      users.watch(token, 'a', 'a2'),
      users.watch(token, 'a', 'b'),
    ]);
    for (const change of [revoke, grant]) {
      change(users);
      users.wait(1000);
    }
    revoke(users);
    put(users, written);
    users.wait(5000);
    users.asRoot('Auth.UserDelete', { name: 'bob' });
    users.wait(4800);
    assert.ok(watches.every((watch) => watch.status() === undefined));
    users.wait(600);
    assert.deepEqual(
      watches.map((watch) => watch.status()?.code),
      [7, 14, 7, 14],
    );
    assert.deepEqual(watches.map(received), [[CANCELED, CANCELED], [CANCELED], [], []]);
    assert.equal(users.statusOf(watches[0]), DENIED);
    assert.match(users.statusOf(watches[1]), PARTLY_DENIED);
    assert.equal(users.member.running().watch.watchersCount, 0);
  });
}

test('before its stream ends, only an allowed watcher learns a revision after the compaction', () => {
  const users = start();
  const watch = users.watch({ ...users.login('alice'), ...CLIENTV3 }, 'a', 'b');
  revoke(users);
  put(users, 'xyz');
  users.asRoot('KV.Compact', { revision: 4 });
  assert.match(users.statusOf(watch), PARTLY_DENIED);
  assert.deepEqual(
    take(watch).map(({ watchId, header }) => [watchId, header.revision]),
    [[1n, 4]],
  );
});

test('a compaction during the pause ends only a watcher whose events it removed', () => {
  const users = start();
  const watch = users.watch(users.login('alice'), 'a', 'a2');
  revoke(users);
  put(users, 'axy');
  users.asRoot('KV.Put', { key: 'a2' });
  users.asRoot('KV.Compact', { revision: 4 });
  users.asRoot('Auth.UserDelete', { name: 'bob' });
  users.wait(1000);
  assert.deepEqual(take(watch), []);
  grant(users);
  users.wait(300);
  const outcomes = take(watch).map((one) => [one.watchId, one.compactRevision, one.events.length]);
  assert.deepEqual(outcomes, [
    [0n, 4, 0],
    [1n, 0, 1],
  ]);
  revoke(users);
  assert.deepEqual([users.statusOf(watch), received(watch)], [DENIED, [CANCELED]]);
});

test('a stream continues if its client cancels the paused watcher', () => {
  const users = start();
  const watch = users.watch(users.login('alice'), 'a', 'b');
  revoke(users);
  put(users, 'a');
  send(watch, { cancelRequest: { watchId: 0n } });
  users.wait(15_000);
  put(users, 'b');
  assert.deepEqual([received(watch), watch.status()], [['', 'b'], undefined]);
});

test('a grant counts on a member that applies it late', () => {
  const { cluster, leader, follower } = startCluster({});
  const watch = follower.watch(follower.login('alice'), 'a');
  revoke(leader);
  put(leader, 'a');
  leader.wait(9700);
  cluster.cut(follower.member);
  grant(leader);
  leader.wait(500);
  cluster.mend();
  leader.wait(15_000);
  assert.deepEqual([received(watch), watch.status()], [['a'], undefined]);
});

test('auth disable ends a pause', () => {
  const users = start();
  const watch = users.watch(users.login('alice'), 'a');
  revoke(users);
  put(users, 'a');
  users.asRoot('Auth.AuthDisable');
  users.wait(300);
  assert.deepEqual(received(watch), ['a']);
});

test('a deleted user has no pause, and each of its watchers is canceled', () => {
  const users = start();
  const watch = users.watch(users.login('alice'), 'a', 'b');
  users.asRoot('Auth.UserDelete', { name: 'alice' });
  put(users, 'a');
  users.wait(300);
  assert.deepEqual([received(watch), watch.status()?.code], [[CANCELED, CANCELED], 7]);
});

for (const [commonName, code] of [
  [undefined, 14],
  ['no user', 14],
  ['carol', 7],
  ['alice', undefined],
]) {
  test(`an idle watch from before auth enable, with the certificate of ${commonName}`, () => {
    const users = start({ clientCertAuth: true });
    users.asRoot('Auth.AuthDisable');
    users.addUser('carol');
    users.call('Tenant.TenantAdd', {}, { name: 'team' });
    users.call('Tenant.TenantAddUser', {}, { name: 'team', user: 'carol' });
    users.grpc.commonName = commonName;
    const [watch, empty] = [users.watch({}, 'a'), users.watch({})];
    users.wait(2000);
    users.call('Auth.AuthEnable', {});
    users.wait(300);
    assert.deepEqual([watch.status()?.code, empty.status()], [code, undefined]);
  });
}

test('auth enable sends progress only to watchers that would resume before the compaction', () => {
  const users = start();
  users.asRoot('Auth.AuthDisable');
  const watch = users.watch({}, 'a', 'b', 'c');
  for (const key of 'xxcx') users.call('KV.Put', {}, { key });
  users.call('KV.Compact', {}, { revision: 5 });
  users.wait(10);
  assert.equal(take(watch).length, 1);
  users.call('Auth.AuthEnable', {});
  // This event is withheld, so the progress of its watcher must precede it.
  put(users, 'b');
  users.wait(300);
  const progress = take(watch);
  assert.deepEqual(
    progress.map(({ watchId, header, events }) => [watchId, header.revision, events.length]),
    [
      [0n, 6, 0],
      [1n, 4, 0],
    ],
  );
  assert.equal(watch.status()?.code, 14);
});

test('with the first tenant, shared and anonymous streams must log in despite the flag', () => {
  const users = start({ hasStrictRevocation: false });
  users.asRoot('Auth.AuthDisable');
  const anonymous = users.watch({}, 'a');
  users.call('Auth.AuthEnable', {});
  const shared = users.watch({ ...users.login('alice'), [SHARED_MARK[0]]: SHARED_MARK[1] }, 'a');
  put(users, 'a');
  const root = users.login('root');
  users.call('Tenant.TenantAdd', root, { name: 'team' });
  users.put('a', root);
  users.wait(300);
  for (const watch of [anonymous, shared])
    assert.deepEqual([received(watch), watch.status()?.code], [['a'], 14]);
});

test('a watcher is authorized once per change, and a paused stream costs one read', (t) => {
  const users = start();
  const [allowed, paused, closed] = ['b', 'aaa', 'a'].map((keys) =>
    users.watch(users.login('alice'), ...keys),
  );
  const root = users.login('root');
  revoke(users);
  users.wait(300);
  closed.cancel();
  const server = users.member.running();
  const checks = t.mock.method(server.state.auth, 'keyRefusal');
  const reads = t.mock.method(server, 'read');
  users.put('b', root);
  assert.deepEqual(received(allowed), ['b']);
  assert.ok(checks.mock.calls.every((call) => call.arguments[0].username === 'root'));
  users.wait(11_000);
  assert.deepEqual([paused.status()?.code, reads.mock.callCount()], [7, 1]);
});

test('a grant just before the end of the pause counts', () => {
  const users = start();
  const watch = users.watch(users.login('alice'), 'a');
  const root = users.login('root');
  users.call('Auth.RoleRevokePermission', root, { role: 'alice', ...RANGE });
  users.put('a', root);
  users.wait(9990);
  users.call('Auth.RoleGrantPermission', root, { name: 'alice', perm: RANGE });
  users.wait(300);
  assert.deepEqual([received(watch), watch.status()], [['a'], undefined]);
});

test("only a watcher of one key's deletion ends at its first withheld event", () => {
  const users = start();
  put(users, 'a');
  const requests = [{ key: 'a', filters: [0] }, { ...RANGE, filters: [0] }, { key: 'a' }];
  const watches = requests.map((fields) => {
    const watch = users.watch(users.login('alice'));
    send(watch, { createRequest: newWatchCreateRequest(fields) });
    return watch;
  });
  const ended = () => {
    users.wait(500);
    return watches.map((watch) => watch.status() !== undefined);
  };
  users.wait(500);
  revoke(users);
  assert.deepEqual(ended(), [false, false, false]);
  users.asRoot('KV.DeleteRange', { key: 'a' });
  assert.deepEqual(ended(), [true, false, false]);
});
