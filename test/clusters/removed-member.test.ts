// A member that the others have removed ends by itself and without an error, so that whoever
// restarts failed programs lets it rest; started again with its old data it does the
// same, or refuses.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  encodeMemberRemoveRequest,
  newMemberRemoveRequest,
} from '../../src/wire/gen/etcdserverpb.js';
import { OUR_ETCD } from '../harness/oracles.js';
import { startCluster, statusOf } from '../harness/cluster-processes.js';
import { GrpcConnection } from '../harness/protocols/grpc-call.js';

const REMOVED = /the member has been permanently removed from the cluster/;
const PATIENCE_MS = 20_000;

const ways = [
  { title: 'a removed member ends with status 0, and does not start again', asksItself: false },
  { title: 'a member that is asked to remove itself says that it is done', asksItself: true },
];

for (const { title, asksItself } of ways) {
  test(title, async (t) => {
    // Else three members count on each other only after five seconds.
    const flags = ['--strict-reconfig-check=false'];
    const binaries = [OUR_ETCD, OUR_ETCD, OUR_ETCD];
    const cluster = await startCluster(t, { binaries, flags });
    const leader = await cluster.leader();
    const removed = cluster.members.find((member) => member !== leader) ?? assert.fail();
    const id = (await statusOf(removed)).header?.memberId ?? 0n;
    const connection = new GrpcConnection((asksItself ? removed : leader).clientUrl);
    const request = encodeMemberRemoveRequest(newMemberRemoveRequest({ id }));
    const answer = await connection.unary('/etcdserverpb.Cluster/MemberRemove', request);
    connection.close();
    assert.equal(answer.code, 0, answer.message);
    assert.deepEqual(await removed.ended(PATIENCE_MS), { code: 0, signal: null });
    assert.match(removed.logText, REMOVED);
    assert.match(removed.logText, /data-dir used by this member must be removed/);

    const before = removed.logBytes;
    removed.spawn();
    // Its own data says so, or the others say it again: it may not have applied its removal.
    await removed.ended(PATIENCE_MS);
    assert.match(removed.logFrom(before), REMOVED);
    assert.ok(await leader.isServing());
  });
}

test('of two members one is removed, and the other killed at once: it goes on alone', async (t) => {
  const flags = ['--strict-reconfig-check=false'];
  const cluster = await startCluster(t, { binaries: [OUR_ETCD, OUR_ETCD], flags });
  const staying = await cluster.leader();
  const removed = cluster.members.find((member) => member !== staying) ?? assert.fail();
  const id = (await statusOf(removed)).header?.memberId ?? 0n;
  const connection = new GrpcConnection(staying.clientUrl);
  const request = encodeMemberRemoveRequest(newMemberRemoveRequest({ id }));
  const answer = await connection.unary('/etcdserverpb.Cluster/MemberRemove', request);
  await staying.kill9();
  connection.close();
  assert.equal(answer.code, 0, answer.message);
  await removed.ended(PATIENCE_MS);
  staying.spawn();
  await staying.untilServing();
});
