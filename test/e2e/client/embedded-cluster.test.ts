// Three members in one program: what a test of somebody's own does with them.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { startCluster, startEtcd } from '../../../src/embed/etcd.js';
import { openClient } from '../../harness/open-client.js';

test('a cluster in a program goes on without its leader, and takes it back', async (t) => {
  const cluster = await startCluster({ heartbeatIntervalMs: 20, electionTimeoutMs: 200 });
  t.after(() => cluster.stop());
  const alone = await startEtcd();
  t.after(() => alone.stop());
  const { kv } = cluster.client;
  const { revision } = await kv.put('a', '1');
  // The watch may be on a member that has not applied the put yet.
  const watch = cluster.client.watch('a', { fromRevision: revision + 1 });
  await watch.begun;

  const leader = await cluster.leader();
  await leader.kill();
  assert.equal(leader.isLeader, false);
  assert.notEqual(await cluster.leader(), leader);
  await kv.put('a', '2');
  for await (const { events } of watch) {
    assert.deepEqual(
      events.map((event) => event.kv.text),
      ['2'],
    );
    break;
  }

  await leader.restart();
  assert.equal((await leader.client.kv.get('a'))?.text, '2');
  const { members } = await cluster.client.rpc.cluster.memberList();
  assert.deepEqual(
    members.flatMap(({ clientUrls }) => clientUrls).sort(),
    [...cluster.endpoints].sort(),
  );
  assert.equal(await alone.client.kv.get('a'), undefined);
});

test('members in a program speak TLS to each other if they are told to', async (t) => {
  const cluster = await startCluster({ members: 2, peerAutoTls: true });
  t.after(() => cluster.stop());
  await cluster.client.kv.put('a', '1');
  const { members } = await cluster.client.rpc.cluster.memberList();
  const urls = members.flatMap(({ peerUrls }) => peerUrls);
  assert.ok(urls.length === 2 && urls.every((url) => url.startsWith('https:')), `${urls}`);
});

test('a member that is removed says so, and answers who has asked it for that', async (t) => {
  // Else three members count on each other only after five seconds.
  const cluster = await startCluster({ strictReconfigCheck: false });
  t.after(() => cluster.stop());
  const leader = await cluster.leader();
  const follower = cluster.members.find((member) => member !== leader) ?? assert.fail();
  const { members } = await leader.client.rpc.cluster.memberList();
  const id = members.find(({ name }) => name === follower.name)?.id ?? 0n;
  const client = openClient(t, { endpoints: follower.endpoints, timeoutMs: 5000 });
  // It may not have heard any more that the others have agreed.
  const answer = await client.rpc.cluster.memberRemove({ id }).catch((error: Error) => error);
  if (answer instanceof Error) assert.equal(answer.message, 'etcdserver: server stopped');
  const reason = await follower.ended;
  assert.match(`${reason}`, /the member has been permanently removed from the cluster/);
  await leader.client.kv.put('a', 'b');
});

test('members that cannot start leave none behind', async () => {
  await assert.rejects(startCluster({ electionTimeoutMs: 1 }), /electionTimeoutMs\[1ms\] should/);
  assert.ok(!process.getActiveResourcesInfo().includes('TCPServerWrap'));
});
