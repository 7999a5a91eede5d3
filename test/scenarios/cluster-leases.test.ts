// Leases of a cluster, read aloud: the leader decides about their time, whoever is asked.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type EtcdError, Errors, isEtcdError } from '../../src/base/errors.js';
import { GATES_STANDARD } from '../../src/config/feature-gates.js';
import type { LeaseView } from '../../src/server/leases/lease-of-leader.js';
import {
  encodeLeaseGrantRequest,
  encodePutRequest,
  newPutRequest,
} from '../../src/wire/gen/etcdserverpb.js';
import { RequestKind } from '../../src/wire/internal-raft-request.js';
import { startedCluster } from '../harness/virtual/cluster-on-virtual-time.js';
import type { MemberOnVirtualTime } from '../harness/virtual/member-on-virtual-time.js';

const ID = 7n;

function grant(member: MemberOnVirtualTime, ttl: number): void {
  const bytes = encodeLeaseGrantRequest({ id: ID, ttl });
  assert.equal(member.write(RequestKind.leaseGrant, bytes).kind, 'lease');
  const put = encodePutRequest(newPutRequest({ key: 'k', lease: ID, value: Buffer.from('v') }));
  assert.equal(member.write(RequestKind.put, put).kind, 'put');
}

type Told = LeaseView | EtcdError | undefined;

function ask(member: MemberOnVirtualTime, isRenewal: boolean): Told {
  let told: { readonly lease: Told } | undefined;
  const question = { id: ID, isRenewal, isFromPeer: false, wantsKeys: true };
  member.running().leases.ask(question, (lease) => {
    told = { lease };
  });
  member.runUntil(() => told !== undefined);
  return told?.lease;
}

function lease(told: Told): LeaseView {
  return told === undefined || isEtcdError(told) ? assert.fail('there is a lease') : told;
}

function secondsLeft(member: MemberOnVirtualTime): number {
  return lease(ask(member, false)).secondsLeft(member.time.monotonicUs());
}

test('a member that does not lead renews leases and knows their time', () => {
  const cluster = startedCluster();
  const follower = cluster.follower();
  grant(follower, 10);
  for (let i = 0; i < 3; i++) {
    cluster.time.advance(8000);
    assert.equal(secondsLeft(follower), 1);
    assert.equal(lease(ask(follower, true)).ttlSeconds, 10);
  }
  assert.deepEqual([...lease(ask(follower, false)).keys()], ['k']);
  assert.equal(lease(ask(follower, false)).ttlSeconds, 10);
  cluster.time.advance(10_500);
  assert.equal(follower.get('k'), undefined);
  assert.equal(ask(follower, true), undefined);
  assert.equal(ask(follower, false), undefined);
});

test('a renewal outlives the leader that it was sent to', () => {
  const cluster = startedCluster();
  const follower = cluster.follower();
  grant(follower, 60);
  const leader = cluster.leader();
  cluster.time.advance(30_000);
  cluster.cut(leader);
  assert.equal(lease(ask(follower, true)).ttlSeconds, 60);
  assert.notEqual(follower.running().lead, leader.running().localId);
  assert.ok(secondsLeft(follower) >= 59);
  // The old leader asks the new one as soon as it hears of it.
  cluster.mend();
  leader.runUntil(() => !leader.running().isLeader());
  assert.ok(secondsLeft(leader) >= 55);
});

test('without a leader a renewal ends with the time of a request', () => {
  const cluster = startedCluster();
  const follower = cluster.follower();
  grant(follower, 60);
  cluster.cut(follower);
  follower.runUntil(() => follower.running().lead === 0n);
  assert.equal(ask(follower, true), Errors.noLeader);
});

test('what is left of a long lease is known to the next leader', () => {
  const featureGates = { ...GATES_STANDARD, LeaseCheckpoint: true };
  const cluster = startedCluster(['a', 'b', 'c'], { featureGates });
  grant(cluster.leader(), 1000);
  cluster.time.advance(610_000);
  const before = cluster.leader();
  cluster.cut(before);
  const follower = cluster.follower();
  follower.runUntil(() => ![0n, before.running().localId].includes(follower.running().lead));
  const left = secondsLeft(follower);
  assert.ok(left > 390 && left <= 401, `${left} s`);
});
