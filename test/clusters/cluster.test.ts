// Three built servers that found a cluster by flags: writes through each, the end of one by SIGKILL
// while others write, its return, and the same content everywhere.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { get, OUR_ETCD, put } from '../harness/built-server.js';
import { startCluster } from '../harness/cluster-processes.js';
import { GrpcConnection } from '../harness/protocols/grpc-call.js';
import type { MemberProcess } from '../harness/member-process.js';
import { Writers } from '../harness/writers.js';

async function putThrough(member: MemberProcess, key: string): Promise<void> {
  const connection = new GrpcConnection(member.clientUrl);
  await put(connection, key, `through ${member.name}`);
  connection.close();
}

async function readThrough(member: MemberProcess, key: string): Promise<string | undefined> {
  const connection = new GrpcConnection(member.clientUrl);
  const value = await get(connection, key);
  connection.close();
  return value;
}

test('three servers: writes through each, one is killed under load and returns', async (t) => {
  const cluster = await startCluster(t, { binaries: [OUR_ETCD, OUR_ETCD, OUR_ETCD] });
  const { members } = cluster;
  for (const member of members) await putThrough(member, member.name);
  for (const member of members) {
    for (const { name } of members) {
      assert.equal(await readThrough(member, name), `through ${name}`, `read at ${member.name}`);
    }
  }
  await cluster.assertEqualHashes();
  // The leader first: its end costs an election. Then a follower.
  for (const role of ['leader', 'follower']) {
    const leader = await cluster.leader();
    const others = members.filter((member) => member !== leader);
    const victim = role === 'leader' ? leader : (others[0] ?? assert.fail('nobody'));
    const survivor = others[1] ?? assert.fail('nobody else');
    const writers = new Writers(survivor.clientUrl, {
      name: role,
      count: 8,
      valueBytes: 100,
      persists: true,
    });
    await writers.untilAcknowledged(200);
    await victim.kill9();
    await writers.untilAcknowledged(writers.acknowledged.size + 200);
    await victim.start();
    await writers.untilAcknowledged(writers.acknowledged.size + 200);
    await writers.stop();
    for (const key of [...writers.acknowledged].slice(-50)) {
      assert.notEqual(await readThrough(victim, key), undefined, `${key} was acknowledged`);
    }
    await cluster.assertEqualHashes();
  }
});
