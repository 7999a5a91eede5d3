// Several members, read aloud: they found their cluster, agree, and go on when one is gone.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Errors } from '../../src/base/errors.js';
import type { Outcome } from '../../src/server/state/applied.js';
import { AlarmType, encodePutRequest, newPutRequest } from '../../src/wire/gen/etcdserverpb.js';
import { RequestKind } from '../../src/wire/internal-raft-request.js';
import {
  ClusterOnVirtualTime,
  startedCluster,
  urlOf,
} from '../harness/virtual/cluster-on-virtual-time.js';
import type { MemberOnVirtualTime } from '../harness/virtual/member-on-virtual-time.js';

test('three founders elect a leader, and each serves what another has written', () => {
  const cluster = startedCluster();
  const a = cluster.member('a');
  const b = cluster.member('b');
  const c = cluster.member('c');
  assert.equal(a.put('k', 'from a').kind, 'put');
  assert.equal(b.get('k'), 'from a');
  assert.equal(b.put('k', 'from b').kind, 'put');
  assert.equal(c.get('k'), 'from b');
  assert.equal(a.get('k'), 'from b');
  assert.deepEqual([b.hash(), c.hash()], [a.hash(), a.hash()]);
});

test('when the leader is cut off the others elect the next, and it learns what it missed', () => {
  const cluster = startedCluster();
  const leader = cluster.leader();
  const other = cluster.follower();
  cluster.cut(leader);
  other.runUntil(() => other.running().lead !== leader.running().localId);
  assert.equal(other.put('k', 'later').kind, 'put');
  cluster.mend();
  assert.equal(leader.get('k'), 'later');
});

/** A put whose answer is not awaited here. */
function begunPut(member: MemberOnVirtualTime): { outcome: Outcome | undefined } {
  const put: { outcome: Outcome | undefined } = { outcome: undefined };
  const bytes = encodePutRequest(newPutRequest({ key: 'k' }));
  member.running().write({ kind: RequestKind.put, bytes }, (outcome) => {
    put.outcome = outcome;
  });
  return put;
}

test('a put that was lost on its way to the leader is told why', () => {
  const cluster = startedCluster();
  const follower = cluster.follower();
  cluster.cut(follower);
  const put = begunPut(follower);
  cluster.time.advance(300);
  cluster.mend();
  follower.runUntil(() => put.outcome !== undefined);
  assert.equal(put.outcome, Errors.timeoutDueToConnectionLost);
});

test('without fast failover, a put that was lost with the leader fails soon', () => {
  const cluster = new ClusterOnVirtualTime(['a', 'b', 'c'], { fastFailover: false });
  cluster.start();
  const leader = cluster.leader();
  const follower = cluster.follower();
  const put = begunPut(follower);
  leader.abandon();
  follower.runUntil(() => follower.running().lead !== leader.running().localId);
  follower.runUntil(() => cluster.leader() !== leader);
  const electedUs = cluster.time.monotonicUs();
  assert.equal(follower.put('k', 'v').kind, 'put');
  follower.runUntil(() => put.outcome !== undefined);
  assert.equal(put.outcome?.kind, 'etcd-error');
  assert.ok(cluster.time.monotonicUs() - electedUs < 1_500_000);
});

test('a member without space closes the cluster for writes, and writes what the others write', () => {
  const names = ['a', 'b', 'c'];
  const cluster = new ClusterOnVirtualTime(names);
  const initialCluster = new Map(names.map((name) => [name, [urlOf(name)]]));
  const full = cluster.add('c', { initialCluster, quotaBackendBytes: 1 });
  cluster.start();
  const roomy = cluster.member('a');
  assert.equal(roomy.put('k', 'fits here').kind, 'put');
  roomy.runUntil(() => roomy.running().state.alarms.isRaised(AlarmType.nospace));
  assert.equal(roomy.put('k', 'later'), Errors.noSpace);
  assert.equal(full.get('k'), 'fits here');
  const { localId } = full.running();
  for (const name of names) {
    const { alarms } = cluster.member(name).running().state;
    assert.deepEqual(alarms.list(AlarmType.none), [
      { memberId: localId, alarm: AlarmType.nospace },
    ]);
  }
  assert.equal(full.hash(), roomy.hash());
});

test('many writes that find no room raise one alarm, not one each', () => {
  const cluster = startedCluster(['a', 'b', 'c'], { quotaBackendBytes: 1 });
  // Until it has decided on its version.
  cluster.time.advance(5000);
  const leader = cluster.leader();
  const before = leader.running().committedIndex;
  const puts = Array.from({ length: 100 }, () => begunPut(leader));
  leader.runUntil(() => puts.every((put) => put.outcome !== undefined));
  for (const put of puts) assert.equal(put.outcome.kind, 'put');
  cluster.time.advance(500);
  // One of each member.
  assert.equal(leader.running().committedIndex, before + puts.length + 3);
  leader.awaited((server, answer) => server.raiseNoSpace(() => answer(Errors.noSpace)));
  assert.equal(leader.running().committedIndex, before + puts.length + 3);
});

test('founders that hear each other do not wait a whole election timeout', () => {
  const [hastened, patient] = [true, false].map((initialElectionTickAdvance) => {
    const cluster = startedCluster(['a', 'b', 'c'], { initialElectionTickAdvance });
    return cluster.time.monotonicUs();
  });
  assert.ok(hastened !== undefined && patient !== undefined);
  assert.ok(patient - hastened >= 700_000, `${hastened} µs, else ${patient}`);
});

test('a member answers its clients although its old log was longer', () => {
  const cluster = startedCluster();
  const old = cluster.leader();
  const { name } = old.running().options;
  cluster.cut(old);
  // Written down by nobody else, so never committed.
  for (let i = 0; i < 30; i++) {
    const bytes = encodePutRequest(newPutRequest({ key: 'lost' }));
    old.running().write({ kind: RequestKind.put, bytes }, () => undefined);
    cluster.time.advance(1);
  }
  old.abandon();
  cluster.mend();
  const others = [...cluster.members.values()].filter((member) => member !== old);
  const [other] = others;
  other?.runUntil(() => others.some((member) => member.running().isLeader()));
  const again = cluster.add(name, {}, old.disk);
  again.start();
  assert.equal(again.put('k', 'kept').kind, 'put');
  assert.equal(other?.get('k'), 'kept');
  assert.equal(other?.get('lost'), undefined);
});
