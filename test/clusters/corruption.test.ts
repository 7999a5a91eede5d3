// A member whose database was altered by hand, while it was down, is found by each of the three
// checks; then the alarm CORRUPT closes the cluster for writes, until people take it back.

import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import type { Client } from '../../src/client/client.js';
import { AlarmAction, AlarmType } from '../../src/wire/gen/etcdserverpb.js';
import { OUR_ETCD } from '../harness/built-server.js';
import { type ClusterProcesses, startCluster, statusOf } from '../harness/cluster-processes.js';
import type { MemberProcess } from '../harness/member-process.js';
import { openClient } from '../harness/open-client.js';
import { until } from '../harness/eventually.js';
import { forgetChecksums } from '../harness/disks/forget-checksums.js';

const PATIENCE_MS = 30_000;
const SECRET = 'the value as it was written';
const INITIAL = '--feature-gates=InitialCorruptCheck=true';

function clientOf(t: TestContext, cluster: ClusterProcesses): Client {
  return openClient(t, { endpoints: cluster.members.map((member) => member.clientUrl) });
}

/** No length and no checksum tells of it. */
function alter(member: MemberProcess): void {
  const path = join(member.dataDir, 'member', 'snap', 'db');
  const file = readFileSync(path);
  let count = 0;
  for (let at = file.indexOf(SECRET); at >= 0; at = file.indexOf(SECRET, at + 1)) {
    file.write('THE', at);
    count++;
  }
  assert.ok(count > 0, 'the value lies in the database');
  writeFileSync(path, file);
  forgetChecksums(path);
}

/** A cluster with an altered member, which is down; it never was the leader. */
async function altered(
  t: TestContext,
  flags: readonly string[],
): Promise<{ cluster: ClusterProcesses; client: Client; victim: MemberProcess; id: bigint }> {
  const cluster = await startCluster(t, { binaries: [OUR_ETCD, OUR_ETCD, OUR_ETCD], flags });
  const client = clientOf(t, cluster);
  await client.kv.put('secret', SECRET);
  for (let i = 0; i < 20; i++) await client.kv.put(`k${i}`, 'v');
  const leader = await cluster.leader();
  const victim = cluster.members.find((member) => member !== leader) ?? assert.fail('nobody');
  const id = (await statusOf(victim)).header?.memberId ?? 0n;
  // A linearizable read: the follower has applied the puts.
  await victim.untilServing();
  await victim.stop();
  alter(victim);
  return { cluster, client, victim, id };
}

/** The cluster has the alarm, and takes no writes; it takes them again when the alarm is gone. */
async function assertClosed(client: Client, memberId: bigint): Promise<void> {
  const { maintenance } = client.rpc;
  const raised = async () => (await maintenance.alarm({ action: AlarmAction.get })).alarms;
  await until(async () => (await raised()).length > 0);
  assert.deepEqual(await raised(), [{ memberId, alarm: AlarmType.corrupt }]);
  await assert.rejects(client.kv.put('more', 'x'), /etcdserver: corrupt cluster/);
  assert.equal(await client.kv.count({ prefix: 'k' }), 20, 'reads go on');
}

test('the checks of a start and of the leader find an altered member', async (t) => {
  const flags = ['--corrupt-check-time=500ms'];
  const { client, victim, id } = await altered(t, flags);
  victim.spawn([INITIAL]);
  const exit = await victim.ended(PATIENCE_MS);
  assert.equal(exit.code, 1);
  assert.match(victim.logText, /found data inconsistency with peers/);
  await victim.start();
  await assertClosed(client, id);
});

test('the hashes of a compaction find an altered member', async (t) => {
  const flags = ['--feature-gates=CompactHashCheck=true', '--compact-hash-check-time=500ms'];
  const { client, victim, id } = await altered(t, flags);
  await victim.start();
  await client.rpc.kv.compact({ revision: 15, physical: true });
  await assertClosed(client, id);
});

test('a member that holds the same passes all checks', async (t) => {
  const gates = 'InitialCorruptCheck=true,CompactHashCheck=true';
  const flags = ['--corrupt-check-time=500ms', '--compact-hash-check-time=500ms'];
  const binaries = [OUR_ETCD, OUR_ETCD, OUR_ETCD];
  const cluster = await startCluster(t, {
    binaries,
    flags: [...flags, `--feature-gates=${gates}`],
  });
  const client = clientOf(t, cluster);
  for (let i = 0; i < 20; i++) await client.kv.put(`k${i}`, 'v');
  const leader = await cluster.leader();
  const other = cluster.members.find((member) => member !== leader) ?? assert.fail('nobody');
  await other.stop();
  await other.start();
  assert.match(other.logText, /initial corruption checking passed/);
  await client.rpc.kv.compact({ revision: 10, physical: true });
  await leader.untilLogged(/successfully checked hash on whole cluster/, PATIENCE_MS);
  await leader.untilLogged(
    /finished peer corruption check.*"number-of-peers-checked":2/,
    PATIENCE_MS,
  );
  assert.deepEqual((await client.rpc.maintenance.alarm({ action: AlarmAction.get })).alarms, []);
});
