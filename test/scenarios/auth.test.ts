// Authentication on members of virtual time, read aloud: the table of who may call what, tokens
// that reach a member before it knows them, and what changes while a request is on its way.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { guardMethods } from '../../src/api/grpc/callers.js';
import { recordOf } from '../../src/api/methods/records.js';
import { registerMethods } from '../../src/api/services.js';
import { Errors } from '../../src/base/errors.js';
import { GrpcMethods } from '../../src/rpc/server-call.js';
import {
  decodeWatchResponse,
  encodeAuthenticateRequest,
  encodeAuthEnableRequest,
  encodeAuthRoleAddRequest,
  encodeAuthUserAddRequest,
  encodeAuthUserChangePasswordRequest,
  encodeLeaseGrantRequest,
  encodeLeaseRevokeRequest,
  encodeLeaseTimeToLiveRequest,
  encodeMemberAddRequest,
  encodeMemberPromoteRequest,
  encodePutRequest,
  encodeRangeRequest,
  encodeTxnRequest,
  encodeWatchRequest,
  newAuthUserAddRequest,
  newMemberAddRequest,
  newPutRequest,
  newRangeRequest,
  newRequestOp,
  newTxnRequest,
  newWatchCreateRequest,
  newWatchRequest,
} from '../../src/wire/gen/etcdserverpb.js';
import { encodeLockRequest } from '../../src/wire/gen/v3lockpb.js';
import { SERVICES } from '../../src/wire/gen/services.js';
import { RequestKind } from '../../src/wire/internal-raft-request.js';
import { type Token, Caller } from './auth-world.js';
import { startedCluster } from '../harness/virtual/cluster-on-virtual-time.js';
import type { Call } from './grpc-of-member.js';
import { healthyCluster, join, promote } from './member-changes.js';
import { MemberOnVirtualTime, startedMember } from '../harness/virtual/member-on-virtual-time.js';

const WHOLE_WATCH = newWatchCreateRequest({ key: '\0', rangeEnd: '\0' });
const OK = '0 ';
const NO_USER = `3 ${Errors.userEmpty.message}`;
const DENIED = `7 ${Errors.permissionDenied.message}`;
const BAD_TOKEN = `16 ${Errors.invalidAuthToken.message}`;

test('every method of etcd is in the table', () => {
  for (const { methods } of SERVICES) {
    for (const { path } of methods) assert.notEqual(recordOf(path)?.access, undefined, path);
  }
});

test('a method that is not in the table is refused, whoever calls it', () => {
  const methods = new GrpcMethods();
  methods.unary('/etcdserverpb.KV/Invented', () => assert.fail('it was called'));
  guardMethods(methods, startedMember().running());
  const method = methods.find('/etcdserverpb.KV/Invented');
  const told: unknown[] = [];
  assert.equal(method?.kind, 'unary');
  const call = { fail: (error: unknown) => told.push(error) };
  method.run(call as unknown as Parameters<typeof method.run>[0], new Uint8Array(0));
  assert.deepEqual(told, [Errors.permissionDenied]);
});

test('each method refuses whom the table refuses', () => {
  const caller = new Caller(startedMember());
  const root = caller.enable();
  caller.addUser('ann', root);
  const ann = caller.login('ann');
  const bodies: Readonly<Record<string, Uint8Array>> = {
    MemberAdd: encodeMemberAddRequest(newMemberAddRequest({ peerUrls: ['http://a:1'] })),
  };
  let asked = 0;
  for (const { methods } of SERVICES) {
    for (const { path, name } of methods) {
      const need = recordOf(path)?.access;
      const answer = (token?: Token): string =>
        caller.grpc.ask(path.slice(1), bodies[name] ?? new Uint8Array(0), token);
      if (need === undefined || !/user|root/.test(need) || answer().startsWith('12 ')) continue;
      asked++;
      assert.equal(answer(), NO_USER, path);
      assert.equal(answer({ token: 'x.1' }), BAD_TOKEN, path);
      if (need.endsWith('root')) assert.equal(answer(ann), DENIED, path);
      else assert.notEqual(answer(ann), DENIED, path);
    }
  }
  assert.ok(asked >= 13, `${asked} methods`);
});

test('a token of another member is known once its login is applied', () => {
  const cluster = startedCluster();
  const leader = new Caller(cluster.leader());
  const follower = cluster.follower();
  leader.enable();
  const other = new Caller(follower);
  const range = encodeRangeRequest(newRangeRequest({ key: 'k', serializable: true }));
  cluster.cut(follower);
  const root = leader.login('root');
  const call = other.grpc.open('etcdserverpb.KV/Range', root);
  call.send(range);
  call.halfClose();
  const watch = other.grpc.open('etcdserverpb.Watch/Watch', root);
  watch.send(encodeWatchRequest({ ...newWatchRequest(), createRequest: WHOLE_WATCH }));
  cluster.time.advance(100);
  assert.equal(call.status(), undefined, 'it may be a good one');
  assert.equal(watch.messages.length, 0);
  cluster.mend();
  follower.runUntil(() => watch.messages.length > 0);
  assert.equal(decodeWatchResponse(watch.messages[0]).canceled, false);
  follower.runUntil(() => call.status() !== undefined);
  assert.equal(call.status()?.code, 0);
  // One that nobody has issued, for an entry far ahead: etcd waits for it to the deadline.
  const begunUs = cluster.time.monotonicUs();
  assert.equal(other.ask('KV/Range', range, { token: 'junkjunkjunkjunk.999999' }), BAD_TOKEN);
  assert.ok(cluster.time.monotonicUs() - begunUs < 500_000);
});

test('a learner becomes a voter by way of a follower, for root alone', () => {
  const cluster = healthyCluster('a', 'b', 'c');
  const learner = join(cluster, 'd', true);
  new Caller(cluster.leader()).enable();
  const voters = [...cluster.members.values()].filter((member) => member !== learner);
  const follower = voters.find((member) => !member.running().isLeader()) ?? assert.fail();
  const caller = new Caller(follower);
  const root = caller.login('root');
  const request = encodeMemberPromoteRequest({ id: learner.running().localId });
  assert.equal(caller.ask('Cluster/MemberPromote', request), NO_USER);
  const refused = promote(follower, learner.running().localId);
  assert.match(JSON.stringify(refused), /the leader refused the forwarded promotion/);
  assert.equal(caller.ask('Cluster/MemberPromote', request, root), OK);
});

test('a write outlives a change of roles that overtakes it', () => {
  const member = startedMember();
  const caller = new Caller(member);
  const root = caller.enable();
  const call = caller.grpc.open('etcdserverpb.KV/Put', root);
  const server = member.running();
  const { auth } = server.state;
  const before = auth.revision;
  // Both go into the log in this turn, the change first.
  const author = { username: 'root', authRevision: before };
  const bytes = encodeAuthRoleAddRequest({ name: 'r' });
  server.write({ kind: RequestKind.authRoleAdd, bytes, author }, () => undefined);
  call.send(encodePutRequest(newPutRequest({ key: 'k' })));
  call.halfClose();
  member.runUntil(() => call.status() !== undefined);
  assert.deepEqual(call.status(), { code: 0, message: '' });
  assert.equal(auth.revision, before + 1);
});

test('leases end with authentication on, in the name of root', () => {
  const member = startedMember();
  const caller = new Caller(member);
  const root = caller.enable();
  caller.does('Lease/LeaseGrant', encodeLeaseGrantRequest({ id: 7n, ttl: 5 }), root);
  assert.equal(caller.put('k', root, 'v', 7n), OK);
  caller.addUser('ann', root);
  const ann = caller.login('ann');
  assert.equal(caller.ask('Lease/LeaseRevoke', encodeLeaseRevokeRequest({ id: 7n }), ann), DENIED);
  member.time.advance(7000);
  assert.equal(member.get('k'), undefined);
});

test('authentication outlives a restart, tokens do not', () => {
  const before = startedMember();
  const old = new Caller(before).enable();
  before.stop();
  const member = startedMember({}, before);
  const caller = new Caller(member);
  assert.equal(caller.put('k'), NO_USER);
  assert.equal(caller.put('k', old), BAD_TOKEN);
  assert.equal(caller.put('k', caller.login('root')), OK);
});

test('a certificate names its client, if that is wanted, and a token counts more', () => {
  for (const clientCertAuth of [false, true]) {
    const caller = new Caller(startedMember({ clientCertAuth }));
    const root = caller.enable();
    caller.grpc.commonName = 'root';
    assert.equal(caller.put('k'), clientCertAuth ? OK : NO_USER);
    assert.equal(caller.put('k', { token: 'x' }), BAD_TOKEN);
    assert.equal(caller.put('k', { 'grpcgateway-accept': '*/*' }), NO_USER);
    caller.grpc.commonName = 'nobody';
    assert.equal(caller.put('k'), clientCertAuth ? DENIED : NO_USER);
    assert.equal(caller.put('k', root), OK);
  }
});

test('no password gets into the log', () => {
  const member = startedMember();
  const caller = new Caller(member);
  const password = 'never written down';
  const written: string[] = [];
  const { backend } = member.running().state;
  caller.enable();
  const root = caller.login('root');
  for (const noPassword of [false, true]) {
    const request = newAuthUserAddRequest({
      name: `u${noPassword}`,
      password,
      options: { noPassword },
    });
    caller.does('Auth/UserAdd', encodeAuthUserAddRequest(request), root);
  }
  backend.scan('authUsers', '', undefined, (_key, value) => {
    written.push(Buffer.from(value).toString('latin1'));
    return true;
  });
  member.stop();
  for (const path of ['/data/member/wal', '/data/member/snap']) {
    for (const name of member.disk.list(path)) {
      const file = member.disk.open(`${path}/${name}`, { mode: 'read' });
      const bytes = new Uint8Array(file.sizeBytes());
      file.readAt(bytes, 0);
      written.push(Buffer.from(bytes).toString('latin1'));
    }
  }
  assert.ok(written.some((text) => text.includes('utrue')));
  assert.ok(written.every((text) => !text.includes(password)));
  assert.ok(member.lines.every((line) => !line.includes(password) && !line.includes('$2a$')));
});

test('a stranger gets nothing into the log, and cannot close the cluster for writes', () => {
  const member = startedMember({ quotaBackendBytes: 200_000 });
  const caller = new Caller(member);
  const root = caller.enable();
  const server = member.running();
  const before = server.committedIndex;
  assert.equal(caller.put('k', undefined, 'x'.repeat(1000)), NO_USER);
  assert.equal(caller.ask('Auth/UserDelete', encodeAuthRoleAddRequest({ name: 'root' })), NO_USER);
  assert.equal(caller.put('k', undefined, 'x'.repeat(300_000)), NO_USER);
  assert.equal(server.committedIndex, before);
  assert.equal(caller.put('k', root), OK);
});

test("a name that is guessed is in the log of the member; a login too long is nobody's", () => {
  const member = startedMember();
  const caller = new Caller(member);
  caller.enable();
  const login = (name: string, password: string): string =>
    caller.ask('Auth/Authenticate', encodeAuthenticateRequest({ name, password }));
  const wrong = `3 ${Errors.authFailed.message}`;
  assert.equal(login('root', 'hunter2'), wrong);
  assert.ok(member.lines.some((line) => /invalid authentication was requested.*root/.test(line)));
  const begunUs = member.time.monotonicUs();
  assert.equal(login('x'.repeat(100_000), 'x'), wrong);
  assert.equal(login('x', 'x'.repeat(100_000)), wrong);
  assert.ok(member.time.monotonicUs() - begunUs < 60_000, 'no password was compared');
  assert.ok(member.lines.every((line) => !line.includes('hunter2')));
});

test('the certificate of a gateway locks nothing', () => {
  const caller = new Caller(startedMember({ clientCertAuth: true }));
  caller.enable();
  caller.grpc.commonName = 'root';
  const request = encodeLockRequest({ name: 'l', lease: 0n });
  const gateway = { 'grpcgateway-accept': '*/*' };
  assert.equal(caller.grpc.ask('v3lockpb.Lock/Lock', request, gateway), NO_USER);
  assert.equal(caller.grpc.ask('v3lockpb.Lock/Lock', request), OK);
});

test('a read that waits for its client is asked who it is when it goes on', () => {
  const range = newRangeRequest({ key: 'k', serializable: true });
  const txn = newTxnRequest({ success: [newRequestOp({ requestRange: range })] });
  const reads: [name: string, request: Uint8Array][] = [
    ['Range', encodeRangeRequest(range)],
    ['RangeStream', encodeRangeRequest(range)],
    ['Txn', encodeTxnRequest(txn)],
  ];
  for (const [name, request] of reads) {
    const member = startedMember();
    const methods = new GrpcMethods();
    registerMethods(methods, member.running());
    const method = methods.find(`/etcdserverpb.KV/${name}`);
    if (method === undefined || method.kind === 'stream') assert.fail(name);
    const waiting: (() => void)[] = [];
    const told: unknown[] = [];
    const call = {
      path: `/etcdserverpb.KV/${name}`,
      peer: { certificate: undefined },
      metadata: () => undefined,
      isOver: () => false,
      hasRoom: () => waiting.length > 0,
      whenRoom: (run: () => void) => waiting.push(run),
      onDrain: () => undefined,
      fail: (error: unknown) => told.push(error),
      respondChunks: () => told.push('the value'),
      sendChunks: () => told.push('the value'),
      finish: () => undefined,
    };
    method.run(call as unknown as Parameters<typeof method.run>[0], request);
    new Caller(member).enable();
    waiting[0]?.();
    assert.deepEqual(told, [Errors.userEmpty], name);
  }
});

test('a put under a lease needs a right on each key of it, however many rights that takes', () => {
  const caller = new Caller(startedMember());
  const root = caller.enable();
  caller.addUser('ann', root);
  caller.addRole('r', root);
  caller.giveRole('ann', 'r', root);
  for (const range of [
    ['a', 'b'],
    ['c', 'd'],
  ] as const)
    caller.permit('r', [...range], root);
  const ann = caller.login('ann');
  caller.does('Lease/LeaseGrant', encodeLeaseGrantRequest({ id: 7n, ttl: 500 }), ann);
  for (const key of ['a1', 'a2', 'c1', 'a3']) assert.equal(caller.put(key, ann, 'v', 7n), OK);
  assert.equal(caller.put('b1', root, 'v', 7n), OK);
  assert.equal(caller.put('a4', ann, 'v', 7n), DENIED);
  assert.equal(caller.put('b1', root), OK, 'it hangs on the lease no more');
  assert.equal(caller.put('a4', ann, 'v', 7n), OK);
});

test('keys of a lease that only the leader knows of are judged, too', () => {
  const member = startedMember();
  const caller = new Caller(member);
  const root = caller.enable();
  caller.addUser('ann', root);
  const ann = caller.login('ann');
  const told = { ttlSeconds: 5, keysCount: 1, keys: () => ['secret'], secondsLeft: () => 5 };
  member.running().leases.ask = (_asked, answer) => {
    answer(told);
    return { cancel: () => undefined };
  };
  const ask = (keys: boolean, token: Token): string =>
    caller.ask('Lease/LeaseTimeToLive', encodeLeaseTimeToLiveRequest({ id: 7n, keys }), token);
  assert.deepEqual([ask(true, ann), ask(false, ann), ask(true, root)], [DENIED, OK, OK]);
});

test('a write that the start of authentication overtakes is made in the name of its caller', () => {
  const member = startedMember({ clientCertAuth: true });
  const caller = new Caller(member);
  caller.addUser('root');
  caller.giveRole('root', 'root');
  const put = (): Call => {
    const call = caller.grpc.open('etcdserverpb.KV/Put');
    call.send(encodePutRequest(newPutRequest({ key: 'k' })));
    call.halfClose();
    return call;
  };
  const server = member.running();
  const bytes = encodeAuthEnableRequest({});
  // All three go into the log in this turn.
  server.write({ kind: RequestKind.authEnable, bytes }, () => undefined);
  const stranger = put();
  caller.grpc.commonName = 'root';
  const root = put();
  member.runUntil(() => stranger.status() !== undefined && root.status() !== undefined);
  assert.equal(stranger.status()?.message, Errors.userEmpty.message);
  assert.equal(root.status()?.code, 0);
});

test('a login compares once, whatever becomes of other users', () => {
  const member = startedMember();
  const caller = new Caller(member);
  const root = caller.enable();
  const request = encodeAuthenticateRequest({ name: 'root', password: 'root' });
  const call = caller.grpc.open('etcdserverpb.Auth/Authenticate');
  call.send(request);
  call.halfClose();
  const begunUs = member.time.monotonicUs();
  member.time.advance(20);
  caller.addRole('r', root);
  member.runUntil(() => call.status() !== undefined);
  assert.equal(call.status()?.code, 0);
  assert.ok(member.time.monotonicUs() - begunUs < 120_000);
});

test('a start with authentication warms bcrypt up at the lowest cost, and another start does not', () => {
  const first = startedMember({});
  const costsOfRestart = () => {
    const member = new MemberOnVirtualTime({}, first);
    const host = member.host();
    const costs: number[] = [];
    const passwords = { ...host.passwords, hash: (_password, cost) => void costs.push(cost) };
    member.host = () => ({ ...host, passwords });
    member.start();
    new Caller(member);
    member.stop();
    return costs;
  };
  first.stop();
  assert.deepEqual(costsOfRestart(), []);
  first.start();
  new Caller(first).enable();
  first.stop();
  assert.deepEqual(costsOfRestart(), [4]);
});

test('a change of a password is compared with the stored hash only for root', () => {
  const member = new MemberOnVirtualTime();
  const host = member.host();
  const compared: string[] = [];
  const compare = (password, hash, done) => {
    compared.push(password);
    host.passwords.compare(password, hash, done);
  };
  member.host = () => ({ ...host, passwords: { ...host.passwords, compare } });
  member.start();
  const caller = new Caller(member);
  const root = caller.enable();
  for (const name of ['alice', 'bob']) caller.addUser(name, root);
  const alice = caller.login('alice');
  const change = (password, token) => {
    const request = encodeAuthUserChangePasswordRequest({
      name: 'bob',
      password,
      hashedPassword: '',
    });
    return caller.ask('Auth/UserChangePassword', request, token);
  };
  compared.length = 0;
  assert.deepEqual([change('guess', alice), change('new', root)], [DENIED, OK]);
  assert.deepEqual(compared, ['new']);
});
