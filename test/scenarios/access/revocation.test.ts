// The cases of revocation that depend on time, restarts or snapshots. test/clusters/revocation.test.ts
// has the table of credentials, changes and transports.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { RECORDS } from '../../../src/api/methods/records.js';
import { checkMessage } from '../../../src/client/calls/raw-requests.js';
import { decodeWatchResponse } from '../../../src/wire/gen/etcdserverpb.js';
import { ClusterOnVirtualTime } from '../../harness/virtual/cluster-on-virtual-time.js';
import { MemberOnVirtualTime } from '../../harness/virtual/member-on-virtual-time.js';
import { Caller, type Token } from '../auth-world.js';
import type { Call } from '../grpc-of-member.js';

const OK = '0 ';
const DENIED = '7 etcdserver: permission denied';
const OLD = '3 etcdserver: revision of auth store is old';
const INVALID = '16 etcdserver: invalid auth token';
const CANCELED = 'rpc error: code = PermissionDenied desc = etcdserver: permission denied';
const SIMPLE = { kind: 'simple', ttlSeconds: 10 } as const;
const JWT = {
  kind: 'jwt',
  algorithm: 'HS256',
  ttlMs: 10_000,
  privateKeyPath: '/secret',
  publicKeyPath: '',
} as const;

class Users extends Caller {
  readonly member: MemberOnVirtualTime;

  constructor(member: MemberOnVirtualTime) {
    super(member);
    this.member = member;
  }

  /** alice and bob each have a role of the same name, with the keys from a to c. */
  setUp(): this {
    for (const name of ['alice', 'bob']) {
      this.addUser(name);
      this.addRole(name);
      this.permit(name, ['a', 'b']);
      this.permit(name, ['b', 'c']);
      this.giveRole(name, name);
    }
    this.enable();
    return this;
  }

  open(name: string, token: Token, ...requests: object[]): Call {
    const { path, request, clientStreaming } = RECORDS.find((record) => record.name === name);
    const call = this.grpc.open(path.slice(1), token);
    for (const fields of requests) call.send(request.encode(checkMessage(request, fields, name)));
    if (!clientStreaming) call.halfClose();
    return call;
  }

  statusOf(call: Call): string {
    this.member.runUntil(() => call.status() !== undefined);
    return `${call.status().code} ${call.status().message}`;
  }

  call(name: string, token: Token, fields: object = {}): string {
    return this.statusOf(this.open(name, token, fields));
  }

  asRoot(name: string, fields: object = {}): void {
    assert.equal(this.call(name, this.login('root'), fields), OK);
  }

  watch(token: Token, ...keys: string[]): Call {
    const call = this.open(
      'Watch.Watch',
      token,
      ...keys.map((key) => ({ createRequest: { key } })),
    );
    this.member.runUntil(() => call.messages.length === keys.length);
    call.messages.length = 0;
    return call;
  }

  wait(durationMs: number): void {
    let isDone = false;
    this.member.time.after(durationMs, () => {
      isDone = true;
    });
    this.member.runUntil(() => isDone);
  }
}

function writeSecret({ disk }: MemberOnVirtualTime): void {
  const secret = disk.open('/secret', { mode: 'create' });
  secret.writeNow(Buffer.from('secret'), 0);
  secret.close();
}

function start(options: object = {}): Users {
  const member = new MemberOnVirtualTime(options);
  writeSecret(member);
  member.start();
  return new Users(member).setUp();
}

function startCluster(options: object) {
  const names = ['a', 'b', 'c'];
  const cluster = new ClusterOnVirtualTime(names, options);
  for (const name of names) writeSecret(cluster.member(name));
  cluster.start();
  return {
    cluster,
    leader: new Users(cluster.leader()).setUp(),
    follower: new Users(cluster.follower()),
  };
}

/** The keys of events, and the reasons of cancellations. */
function received({ messages }: Call): string[] {
  return messages
    .map((message) => decodeWatchResponse(message))
    .flatMap(({ canceled, cancelReason, events }) =>
      canceled ? [cancelReason] : events.map(({ kv }) => kv.key),
    );
}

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

  test(`${tokens.kind}: removals that arrive in a snapshot end only their watchers`, () => {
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
    assert.deepEqual([received(bob).sort(), bob.status()], [['b', CANCELED], undefined]);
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

test('only the affected watcher ends, at its next event', () => {
  const users = start();
  const watch = users.watch(users.login('alice'), 'a', 'a2', 'b');
  const halfClosed = users.watch(users.login('alice'), 'a');
  halfClosed.halfClose();
  users.asRoot('Auth.RoleRevokePermission', { role: 'alice', key: 'a', rangeEnd: 'b' });
  users.wait(5000);
  const root = users.login('root');
  for (const key of 'aab') users.open('KV.Put', root, { key });
  assert.equal(users.statusOf(halfClosed), DENIED);
  users.permit('alice', ['a', 'b'], root);
  for (const key of ['a', 'a2']) users.asRoot('KV.Put', { key });
  assert.deepEqual(received(watch), [CANCELED, 'b', 'a2']);
  assert.equal(users.member.running().watch.watchersCount, 2);
});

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
