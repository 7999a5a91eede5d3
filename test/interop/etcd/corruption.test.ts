// Members of both kinds compare what they hold: ours asks the real ones, and is asked by them.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Client } from '../../../src/client/client.js';
import { AlarmAction } from '../../../src/wire/gen/etcdserverpb.js';
import { startCluster, statusOf } from '../../harness/cluster-processes.js';
import { OUR_ETCD } from '../../harness/oracles.js';
import { GO_ETCD, skip } from '../../harness/go-etcd.js';
import { openClient } from '../../harness/open-client.js';

const PATIENCE_MS = 30_000;
const FLAGS = [
  '--feature-gates=CompactHashCheck=true',
  '--compact-hash-check-time=500ms',
  '--corrupt-check-time=500ms',
  // Only the leader runs the checks, so a stalled leader must not be replaced.
  '--election-timeout=4000',
];

test('a leader of either kind finds the others equal', { skip }, async (t) => {
  const cluster = await startCluster(t, { binaries: [OUR_ETCD, GO_ETCD, GO_ETCD], flags: FLAGS });
  const client = openClient(t, { endpoints: cluster.members.map((member) => member.clientUrl) });
  for (const at of [0, 1]) {
    const leader = await cluster.leader();
    const next = cluster.member(at);
    const targetId = (await statusOf(next)).header?.memberId ?? 0n;
    const ofLeader = new Client({ endpoints: [leader.clientUrl] });
    await ofLeader.rpc.maintenance.moveLeader({ targetId }).finally(() => ofLeader.close());
    const fromBytes = next.logBytes;
    for (let i = 0; i < 20; i++) await client.kv.put(`k${i % 5}`, `${at} ${i}`);
    await client.rpc.kv.compact({ revision: 10 + 20 * at, physical: true });
    const all = /finished peer corruption check.*"number-of-peers-checked":2/;
    await next.untilLogged(all, PATIENCE_MS, fromBytes);
    await next.untilLogged(/successfully checked hash on whole cluster/, PATIENCE_MS, fromBytes);
  }
  assert.deepEqual((await client.rpc.maintenance.alarm({ action: AlarmAction.get })).alarms, []);
});
