// One of our members in a cluster with two real ones, founded together: the judge of everything
// that members say to each other. Each leads once, writes go through each, whoever was away catches
// up from whoever leads, and all have the same content at one revision.

import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import {
  encodeMoveLeaderRequest,
  newMoveLeaderRequest,
} from '../../../src/wire/gen/etcdserverpb.js';
import { put } from '../../harness/built-server.js';
import { type ClusterProcesses, startCluster, statusOf } from '../../harness/cluster-processes.js';
import { GrpcConnection } from '../../harness/protocols/grpc-call.js';
import type { MemberProcess } from '../../harness/member-process.js';
import { findOracles, OUR_ETCD, skipWithout } from '../../harness/oracles.js';

const oracles = findOracles();
const options = { skip: skipWithout(oracles) };

let puts = 0;

async function putThrough(member: MemberProcess, count = 1): Promise<void> {
  const connection = new GrpcConnection(member.clientUrl);
  for (let i = 0; i < count; i++) {
    puts += 1;
    await put(connection, `key-${puts % 50}`, `${puts} through ${member.name}`);
  }
  connection.close();
}

async function moveLeader(from: MemberProcess, to: MemberProcess): Promise<void> {
  const targetId = (await statusOf(to)).header?.memberId;
  const request = encodeMoveLeaderRequest(newMoveLeaderRequest({ targetId }));
  const connection = new GrpcConnection(from.clientUrl);
  const answer = await connection.unary('/etcdserverpb.Maintenance/MoveLeader', request);
  connection.close();
  assert.equal(answer.code, 0, answer.message);
}

/** Ours is the first. */
async function mixedCluster(t: TestContext, flags: readonly string[]): Promise<ClusterProcesses> {
  const real = oracles?.etcd ?? assert.fail();
  // A stalled leader must not be replaced.
  const all = [...flags, '--election-timeout=4000'];
  return startCluster(t, { binaries: [OUR_ETCD, real, real], flags: all });
}

test('one of ours and two real members: each leads, and each catches up', options, async (t) => {
  const cluster = await mixedCluster(t, []);
  const ours = cluster.member(0);
  const others = [cluster.member(1), cluster.member(2)];
  // Ours need not win the first election: a real leader hands over.
  const first = await cluster.leader();
  if (first !== ours) await moveLeader(first, ours);
  assert.equal(await cluster.leader(), ours);
  for (const member of cluster.members) await putThrough(member, 5);
  await cluster.assertEqualHashes();

  for (const away of others) {
    await away.kill9();
    await putThrough(ours, 50);
    await away.start();
    await putThrough(away, 5);
    await cluster.assertEqualHashes();
  }

  await ours.kill9();
  const [one, two] = others as [MemberProcess, MemberProcess];
  await one.untilServing();
  await putThrough(one, 50);
  const second = await cluster.leader();
  await ours.start();
  await putThrough(ours, 5);
  await cluster.assertEqualHashes();
  const third = second === one ? two : one;
  await moveLeader(second, third);
  assert.equal(await cluster.leader(), third);
  for (const member of cluster.members) await putThrough(member, 5);
  await cluster.assertEqualHashes();
  for (const member of others) {
    // Go etcd logs this if it learns the cluster version before its first backend commit, and retries.
    const log = member.logText.replace(
      /^.*"failed to update storage version".*missing term.*$/gm,
      '',
    );
    assert.doesNotMatch(log, /"level":"(error|panic|fatal)"/, member.name);
  }
});

/** Much more than the log keeps for them. */
const MISSED_PUTS = 300;

test(
  'members that missed too much get a snapshot, ours from a real one and back',
  options,
  async (t) => {
    const cluster = await mixedCluster(t, ['--snapshot-catchup-entries', '10']);
    const ours = cluster.member(0);
    const real = cluster.member(1);
    const third = cluster.member(2);
    for (const [away, leader] of [
      [ours, real],
      [real, ours],
    ] as const) {
      const first = await cluster.leader();
      if (first !== leader) await moveLeader(first, leader);
      await away.kill9();
      await putThrough(leader, MISSED_PUTS);
      await away.start();
      await cluster.assertEqualHashes();
      assert.match(leader.logText, /"sending merged snapshot"/);
      // What it was sent is what it starts from.
      await away.kill9();
      await putThrough(third, 5);
      await away.start();
      await putThrough(away, 5);
      await cluster.assertEqualHashes();
    }
    for (const member of cluster.members) {
      assert.doesNotMatch(member.logText, /"level":"(panic|fatal)"/, member.name);
    }
  },
);
