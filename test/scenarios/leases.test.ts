// The life of leases on one member, read aloud, on virtual time.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { isEtcdError } from '../../src/base/errors.js';
import type { Outcome } from '../../src/server/state/applied.js';
import type { LeaseView } from '../../src/server/leases/lease-of-leader.js';
import {
  AlarmAction,
  AlarmType,
  encodeAlarmRequest,
  encodeLeaseGrantRequest,
  encodeLeaseRevokeRequest,
  encodePutRequest,
  newPutRequest,
} from '../../src/wire/gen/etcdserverpb.js';
import { RequestKind } from '../../src/wire/internal-raft-request.js';
import {
  type MemberOnVirtualTime,
  startedMember,
} from '../harness/virtual/member-on-virtual-time.js';

const SECOND_US = 1_000_000;

function grant(member: MemberOnVirtualTime, id: bigint, ttl: number): Outcome {
  return member.write(RequestKind.leaseGrant, encodeLeaseGrantRequest({ id, ttl }));
}

function revoke(member: MemberOnVirtualTime, id: bigint): Outcome {
  return member.write(RequestKind.leaseRevoke, encodeLeaseRevokeRequest({ id }));
}

function putOn(member: MemberOnVirtualTime, lease: bigint, key: string): Outcome {
  const bytes = encodePutRequest(newPutRequest({ key, lease, value: Buffer.from('v') }));
  return member.write(RequestKind.put, bytes);
}

/** The renewed lease, or undefined if it is gone. */
function renew(member: MemberOnVirtualTime, id: bigint): LeaseView | undefined {
  let answered = false;
  let renewed: LeaseView | undefined;
  member.running().leases.ask({ id, isRenewal: true, isFromPeer: false }, (lease) => {
    assert.ok(!isEtcdError(lease));
    answered = true;
    renewed = lease;
  });
  member.runUntil(() => answered);
  return renewed;
}

function secondsLeft(member: MemberOnVirtualTime, id: bigint): number {
  const { lessor } = member.running().state;
  const lease = lessor.find(id) ?? assert.fail(`no lease ${id}`);
  return (lessor.expiryUs(lease) - member.time.monotonicUs()) / SECOND_US;
}

test('a lease that nobody renews takes its keys along, in one revision', () => {
  const member = startedMember();
  assert.deepEqual(grant(member, 7n, 10), { kind: 'lease', id: 7n, ttlSeconds: 10 });
  for (const key of ['b', 'a', 'c']) assert.equal(putOn(member, 7n, key).kind, 'put');
  member.put('free', '1');
  const { store } = member.running().state;
  const before = store.currentRevision;
  member.time.advance(9_900);
  assert.equal(member.get('a'), 'v', 'never early');
  member.time.advance(1_000);
  assert.equal(store.currentRevision, before + 1);
  assert.deepEqual(
    [member.get('a'), member.get('b'), member.get('free')],
    [undefined, undefined, '1'],
  );
  assert.equal(member.running().state.lessor.size, 0);
});

test('a renewed lease lives on; one that has expired cannot be renewed', () => {
  const member = startedMember();
  grant(member, 7n, 10);
  putOn(member, 7n, 'a');
  for (let i = 0; i < 5; i++) {
    member.time.advance(9_000);
    assert.equal(renew(member, 7n)?.ttlSeconds, 10);
  }
  assert.equal(member.get('a'), 'v');
  member.time.advance(9_999);
  assert.equal(member.get('a'), 'v');
  member.time.advance(1);
  assert.equal(renew(member, 7n), undefined, 'told when it is gone');
  assert.equal(member.get('a'), undefined);
});

test('after a restart every lease begins anew, with the grace of an election', () => {
  const member = startedMember();
  grant(member, 7n, 60);
  putOn(member, 7n, 'a');
  member.time.advance(50_000);
  member.abandon();
  const again = startedMember({}, member);
  const left = secondsLeft(again, 7n);
  assert.ok(left > 60 && left <= 61, `${left} s`);
  again.time.advance(60_000);
  assert.equal(again.get('a'), 'v');
  again.time.advance(2_000);
  assert.equal(again.get('a'), undefined);
});

test('the least time is one and a half election timeouts, in whole seconds', () => {
  const member = startedMember({ electionTimeoutMs: 5000 });
  assert.deepEqual(grant(member, 7n, 1), { kind: 'lease', id: 7n, ttlSeconds: 8 });
  assert.deepEqual(grant(member, 8n, 9), { kind: 'lease', id: 8n, ttlSeconds: 9 });
});

test('revoking is final, and says so', () => {
  const member = startedMember();
  grant(member, 7n, 60);
  const { store } = member.running().state;
  const before = store.currentRevision;
  assert.equal(revoke(member, 7n).kind, 'done');
  assert.equal(store.currentRevision, before, 'without keys there is no new revision');
  const refusal = revoke(member, 7n);
  assert.ok(isEtcdError(refusal));
  assert.equal(refusal.message, 'etcdserver: requested lease not found');
  assert.equal(putOn(member, 7n, 'a').kind, 'etcd-error');
});

test('a put on a lease that has ended is taken, and goes with it', () => {
  const member = startedMember();
  grant(member, 7n, 10);
  const { lessor } = member.running().state;
  // Rounds are half a second apart: somewhere in between the lease has ended and is still there.
  while (secondsLeft(member, 7n) > 0) member.time.advance(1);
  assert.equal(putOn(member, 7n, 'late').kind, 'put');
  assert.equal(lessor.size, 1);
  member.time.advance(600);
  assert.equal(lessor.size, 0);
  assert.equal(member.get('late'), undefined);
  assert.equal(putOn(member, 7n, 'later').kind, 'etcd-error');
});

test('while the cluster is corrupt nothing is deleted, not even what has expired', () => {
  const member = startedMember();
  const alarm = (action: number): void => {
    const request = { action, memberId: 1n, alarm: AlarmType.corrupt };
    member.write(RequestKind.alarm, encodeAlarmRequest(request));
  };
  grant(member, 7n, 10);
  putOn(member, 7n, 'a');
  alarm(AlarmAction.activate);
  member.time.advance(60_000);
  assert.equal(member.get('a'), 'v');
  const { lines } = member;
  assert.ok(lines.some((line) => line.includes('failed to revoke lease')));
  alarm(AlarmAction.deactivate);
  member.time.advance(8_000);
  assert.equal(member.get('a'), undefined, 'tried again after the time of a request');
});
