// Versions, read aloud: what a cluster speaks follows from what its members run, and goes back by
// one minor version when it is told to.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type EtcdError, Errors } from '../../src/base/errors.js';
import { storageVersion } from '../../src/storage/schema.js';
import { encodePutRequest, newPutRequest } from '../../src/wire/gen/etcdserverpb.js';
import { RequestKind } from '../../src/wire/internal-raft-request.js';
import {
  ClusterOnVirtualTime,
  startedCluster,
} from '../harness/virtual/cluster-on-virtual-time.js';
import {
  type MemberOnVirtualTime,
  startedMember,
} from '../harness/virtual/member-on-virtual-time.js';

function versionsOf(member: MemberOnVirtualTime): string {
  const server = member.running();
  return `${server.clusterVersionText()} ${server.storageVersionText()}`;
}

function downgrade(
  member: MemberOnVirtualTime,
  action: 'validate' | 'enable',
  version: string,
): EtcdError | undefined {
  const answers: (EtcdError | undefined)[] = [];
  const { downgrades } = member.running().administration;
  downgrades[action](version, (refusal) => answers.push(refusal));
  member.runUntil(() => answers.length > 0);
  return answers[0];
}

test('a cluster speaks what all of its members run', () => {
  const cluster = startedCluster();
  cluster.time.advance(100);
  for (const member of cluster.members.values()) assert.equal(versionsOf(member), '3.7.0 3.7.0');
});

test('while a member does not answer it speaks the oldest version, then its own', () => {
  const cluster = new ClusterOnVirtualTime(['a', 'b', 'c'], { waitsForInitialMembers: false });
  for (const name of ['a', 'b']) cluster.member(name).begin();
  const member = cluster.member('a');
  member.runUntil(() => member.server?.clusterVersionText() !== undefined);
  assert.equal(versionsOf(member), '3.0.0 3.5.0');
  cluster.member('c').begin();
  member.runUntil(() => versionsOf(member) === '3.7.0 3.7.0');
});

test('a cluster goes back one minor version, and forward again', () => {
  const cluster = startedCluster();
  const follower = cluster.follower();
  const members = [...cluster.members.values()];
  const speak = (versions: string): void =>
    follower.runUntil(() => members.every((member) => versionsOf(member) === versions));
  speak('3.7.0 3.7.0');
  assert.equal(downgrade(follower, 'validate', '3'), Errors.wrongDowngradeVersionFormat);
  assert.equal(downgrade(follower, 'enable', '3.5'), Errors.invalidDowngradeTargetVersion);
  assert.equal(downgrade(follower, 'validate', '3.6.5'), undefined);
  assert.equal(downgrade(follower, 'enable', '3.6'), undefined);
  assert.equal(downgrade(follower, 'enable', '3.6'), Errors.downgradeInProcess);
  speak('3.6.0 3.6.0');
  for (const member of members) {
    const lines = member.lines.join('\n');
    assert.match(lines, /triggering snapshot.*"snapshot-forced":true/);
    assert.match(lines, /The server is ready to downgrade/);
  }
  // Nobody runs 3.6 yet: the mark stays.
  cluster.time.advance(20_000);
  assert.equal(follower.running().state.membership.downgrade().enabled, true);
  assert.equal(downgrade(follower, 'enable', '3.6'), Errors.invalidDowngradeTargetVersion);
  assert.equal(downgrade(follower, 'enable', '3.5'), Errors.downgradeInProcess);
  let isCancelled = false;
  follower.running().administration.downgrades.cancel(() => {
    isCancelled = true;
  });
  follower.runUntil(() => isCancelled);
  speak('3.7.0 3.7.0');
  assert.equal(follower.put('k', 'v').kind, 'put');
});

test('under steady writes, a member reports the older storage version only once it is durable', () => {
  const member = startedMember();
  member.runUntil(() => versionsOf(member) === '3.7.0 3.7.0');
  assert.equal(downgrade(member, 'enable', '3.6'), undefined);
  const bytes = encodePutRequest(newPutRequest({ key: 'k' }));
  member.runUntil(() => {
    member.running().write({ kind: RequestKind.put, bytes }, () => undefined);
    return member.running().storageVersionText() === '3.6.0';
  });
  member.abandon();
  member.onBooted = ({ backend, snapshotIndex }) => {
    assert.equal(storageVersion(backend).minor, 6);
    assert.ok(snapshotIndex > 0);
  };
  member.start();
  assert.equal(member.refusal, undefined);
});
