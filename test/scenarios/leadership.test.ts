// The leadership, read aloud: it is handed over on request and when the leader stops, and streams
// that need a leader end when there is none.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Errors } from '../../src/base/errors.js';
import { hex } from '../../src/base/units.js';
import {
  encodePutRequest,
  encodeWatchRequest,
  newPutRequest,
  newWatchCreateRequest,
  newWatchRequest,
} from '../../src/wire/gen/etcdserverpb.js';
import { encodeLeaderRequest } from '../../src/wire/gen/v3electionpb.js';
import { RequestKind } from '../../src/wire/internal-raft-request.js';
import {
  ClusterOnVirtualTime,
  startedCluster,
} from '../harness/virtual/cluster-on-virtual-time.js';
import { GrpcOfMember } from './grpc-of-member.js';
import type { MemberOnVirtualTime } from '../harness/virtual/member-on-virtual-time.js';

function others(cluster: ClusterOnVirtualTime, than: MemberOnVirtualTime): MemberOnVirtualTime[] {
  return [...cluster.members.values()].filter((member) => member !== than);
}

test('the leader hands over to whom it is told, and nobody else does', () => {
  const cluster = startedCluster();
  const leader = cluster.leader();
  const follower = cluster.follower();
  const move = (member: MemberOnVirtualTime, to: bigint) =>
    member.awaited((server, answer) => server.administration.leadership.moveTo(to, answer));
  const { localId } = follower.running();
  assert.equal(move(follower, localId), Errors.notLeader);
  assert.equal(move(leader, 77n), Errors.badLeaderTransferee);
  assert.deepEqual(move(leader, leader.running().localId), { kind: 'done' });
  assert.deepEqual(move(leader, localId), { kind: 'done' });
  assert.equal(cluster.leader(), follower);
  assert.equal(leader.put('k', 'v').kind, 'put');
});

test('no request is lost while the leadership moves, whoever was asked', () => {
  const cluster = startedCluster();
  const leader = cluster.leader();
  const { localId } = cluster.follower().running();
  const answers: string[] = [];
  const askAll = (): void => {
    for (const member of cluster.members.values()) {
      const bytes = encodePutRequest(newPutRequest({ key: 'k' }));
      const request = { kind: RequestKind.put, bytes };
      member.running().write(request, (outcome) => answers.push(outcome.kind));
      member.running().read((refusal) => answers.push(refusal?.message ?? 'read'));
    }
  };
  leader.running().administration.leadership.moveTo(localId, () => undefined);
  for (let ms = 0; ms < 50; ms++) {
    askAll();
    cluster.time.advance(1);
  }
  leader.runUntil(() => answers.length === 300);
  assert.deepEqual(new Set(answers), new Set(['put', 'read']));
  assert.equal(leader.running().lead, localId);
});

test('a leader that stops lets the voter go on that has answered longest', () => {
  const cluster = startedCluster();
  const leader = cluster.leader();
  const [first, second] = others(cluster, leader);
  assert.ok(first !== undefined && second !== undefined);
  // Heard again only now, so the other is the more reliable one.
  cluster.cut(first);
  cluster.time.advance(100);
  cluster.mend();
  cluster.time.advance(1000);
  const { localId } = second.running();
  leader.stop();
  cluster.time.advance(10);
  assert.equal(first.running().lead, localId);
  assert.equal(first.put('k', 'v').kind, 'put');
});

test('a leader that nobody hears stops all the same', () => {
  const cluster = startedCluster();
  const leader = cluster.leader();
  for (const member of others(cluster, leader)) cluster.cut(member);
  leader.stop();
  assert.match(leader.lines.join('\n'), /leadership transfer failed.*unhealthy cluster/);
});

test('a successor that falls silent is not waited for: the next one goes on', () => {
  const cluster = startedCluster();
  const leader = cluster.leader();
  let isStopped = false;
  leader.running().stop(() => {
    isStopped = true;
  });
  const successor = /"transferee-member-id":"(\w+)"/.exec(leader.lines.join('\n'))?.[1];
  const [asked, next] = others(cluster, leader).sort((one) =>
    hex(one.running().localId) === successor ? -1 : 1,
  );
  assert.ok(asked !== undefined && next !== undefined);
  cluster.cut(asked);
  leader.runUntil(() => isStopped);
  assert.ok(next.running().isLeader());
});

test('members that stop at once do not wait for each other', () => {
  const cluster = startedCluster();
  const leader = cluster.leader();
  let stopped = 0;
  // The others are still there when the leader chooses one of them.
  for (const member of [leader, ...others(cluster, leader)]) {
    member.running().stop(() => {
      stopped += 1;
    });
  }
  cluster.time.advance(500);
  assert.equal(stopped, 3);
});

test('streams that ask for a leader end when there is none for long', () => {
  const cluster = startedCluster();
  const follower = cluster.follower();
  const grpc = new GrpcOfMember(follower);
  const wish = { hasleader: 'true' };
  const createRequest = newWatchCreateRequest({ key: 'k' });
  const watchRequest = encodeWatchRequest(newWatchRequest({ createRequest }));
  const watch = grpc.open('etcdserverpb.Watch/Watch', wish);
  const patient = grpc.open('etcdserverpb.Watch/Watch');
  const renewals = grpc.open('etcdserverpb.Lease/LeaseKeepAlive', wish);
  const observer = grpc.open('v3electionpb.Election/Observe', wish);
  for (const stream of [watch, patient]) stream.send(watchRequest);
  observer.send(encodeLeaderRequest({ name: 'n' }));
  observer.halfClose();
  const ended = [watch, renewals, observer];
  // An election alone ends none of them.
  cluster.leader().stop();
  cluster.time.advance(8000);
  for (const stream of ended) assert.equal(stream.status(), undefined);
  for (const member of others(cluster, follower)) cluster.cut(member);
  cluster.time.advance(8000);
  for (const stream of ended) {
    assert.equal(stream.status()?.message, Errors.noLeader.message);
    assert.equal(stream.status()?.code, Errors.noLeader.code);
  }
  assert.equal(patient.status(), undefined);
  const late = grpc.open('etcdserverpb.Watch/Watch', wish);
  cluster.time.advance(1);
  assert.equal(late.status()?.message, Errors.noLeader.message);
});

/** Starts a put and a watch with `require-leader`, once the member has lost its leader. */
function callsWithoutLeader(cluster: ClusterOnVirtualTime, member: MemberOnVirtualTime) {
  for (let ms = 0; member.running().lead !== 0n; ms++) {
    assert.ok(ms < 3000, 'the member keeps its leader');
    cluster.time.advance(1);
  }
  const grpc = new GrpcOfMember(member);
  const calls = ['KV/Put', 'Watch/Watch'].map((method) =>
    grpc.open(`etcdserverpb.${method}`, { hasleader: 'true' }),
  );
  calls[0].send(encodePutRequest(newPutRequest({ key: 'k' })));
  return (waitMs: number) => {
    cluster.time.advance(waitMs);
    return calls.map((call) => (call.status() ? call.status().message || 'ok' : 'open'));
  };
}

const REJECTED = [Errors.noLeader.message, Errors.noLeader.message];

test('require-leader calls wait through the election after an exit of the leader', () => {
  const cluster = startedCluster();
  cluster.reportExit(cluster.leader());
  assert.deepEqual(callsWithoutLeader(cluster, cluster.follower())(8000), ['ok', 'open']);
});

test('require-leader calls wait through a leadership transfer, on every member', () => {
  for (const name of ['a', 'b', 'c']) {
    const cluster = startedCluster();
    const { leadership } = cluster.leader().running().administration;
    leadership.moveTo(cluster.follower().running().localId, () => undefined);
    assert.deepEqual(callsWithoutLeader(cluster, cluster.member(name))(8000), ['ok', 'open']);
  }
});

test('require-leader calls fail once an immediate election has taken an election timeout', () => {
  const cluster = startedCluster();
  const follower = cluster.follower();
  cluster.reportExit(cluster.leader());
  const early = callsWithoutLeader(cluster, follower);
  cluster.cut(follower);
  cluster.time.advance(990);
  assert.deepEqual(callsWithoutLeader(cluster, follower)(10), ['open', 'open']);
  assert.deepEqual(callsWithoutLeader(cluster, follower)(1), REJECTED);
  assert.deepEqual(early(2100), ['open', Errors.noLeader.message]);
});

test('a member that is cut off rejects require-leader calls as soon as it has no leader', () => {
  for (const preVote of [true, false]) {
    for (const role of ['leader', 'follower']) {
      const cluster = startedCluster(undefined, { preVote });
      const member = cluster[role]();
      cluster.cut(member);
      assert.deepEqual(callsWithoutLeader(cluster, member)(1), REJECTED);
    }
  }
});
