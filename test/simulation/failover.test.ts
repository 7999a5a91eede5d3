// One failed process, disk or link: what clients see, and what must not move the leadership.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { failover } from '../../src/client/admin/doctor/failover-checks.js';
import { Metrics } from '../../src/client/admin/doctor/metrics-text.js';
import { ClientCluster } from '../../src/sim/client-cluster.js';
import {
  FAULTS,
  killProcess,
  loseMachine,
  shapeLinks,
  simulateFailover,
  slowDisk,
} from '../../src/sim/suites/failover-simulation.js';
import { CONDITIONS, simulateFalseAlarms } from '../../src/sim/suites/false-alarm-simulation.js';
import { medianMs, steadyLoad } from '../../src/sim/workloads/steady-load.js';
import { scenario } from './client-scenario.js';

const clientOf = (cluster, { name, endpoint }) =>
  cluster.newClient(`client of ${name}`, { endpoints: endpoint, timeoutMs: 10_000 });

function actionsOf(cluster) {
  const actions = [];
  cluster.onLog = (_message, { action }) => action && actions.push(action);
  return actions;
}

function cut(cluster, a, b) {
  cluster.network.cut(a.name, b.name);
  cluster.network.cut(b.name, a.name);
}

async function moveLeader(cluster, member) {
  const { header } = await clientOf(cluster, member).rpc.maintenance.status();
  await clientOf(cluster, cluster.leader()).rpc.maintenance.moveLeader({
    targetId: header.memberId,
  });
}

for (const [seed, [name, fault]] of Object.entries(FAULTS).entries())
  test(`no request fails when ${name}`, async () => {
    assert.equal((await simulateFailover({ seed, fault })).failure, undefined);
  });

for (const [seed, name] of Object.keys(CONDITIONS).entries())
  test(`no false alarm with ${name}`, async () => {
    assert.equal((await simulateFalseAlarms({ seed, durationMs: 15_000 })).failure, undefined);
  });

scenario('a dead machine is replaced early, shortens no lease, and returns', 3, async (cluster) => {
  const [leader, client] = [cluster.leader(), clientOf(cluster, cluster.follower())];
  const { id } = await client.grantLease(5);
  await cluster.sleep(1500);
  const actions = actionsOf(cluster);
  const startMs = cluster.nowMs;
  loseMachine(cluster, leader);
  await client.rpc.kv.put({ key: 'k', lease: id });
  assert.ok(cluster.nowMs - startMs < 400, `${cluster.nowMs - startMs} ms`);
  assert.deepEqual(actions, ['leader-unreachable', 'leader-unreachable', 'proposals-repeated']);
  leader.running.start();
  await cluster.sleep(6900);
  assert.notEqual(await clientOf(cluster, leader).kv.get('k'), undefined);
});

scenario('a leader with a slow uplink is not taken for dead', 3, async (cluster) => {
  await cluster.sleep(1500);
  const [leader, actions] = [cluster.leader(), actionsOf(cluster)];
  shapeLinks(cluster, leader, { bytesPerSecond: 64_000 });
  await clientOf(cluster, leader).kv.put('k', new Uint8Array(100_000));
  assert.deepEqual(actions, []);
});

for (const [name, slowOnes, expected] of [
  ['a leader whose WAL cannot keep up hands over', (it) => [it.leader()], ['wal-behind']],
  ['a leader stays if no WAL can keep up', (it) => it.members, []],
])
  test(name, () => {
    const cluster = new ClientCluster(1);
    cluster.memberOptions = { walSegmentBytes: 64_000_000 };
    return cluster.run(async () => {
      await cluster.start(3);
      const [leader, actions] = [cluster.leader(), actionsOf(cluster)];
      const client = clientOf(cluster, cluster.follower());
      slowOnes(cluster).forEach(slowDisk);
      await steadyLoad(cluster, client, { durationMs: 4000, intervalMs: 20, valueBytes: 100_000 });
      assert.deepEqual(
        actions.filter((action) => /behind|stalled/.test(action)),
        expected,
      );
      assert.equal(cluster.leader() === leader, expected.length === 0);
    });
  });

scenario('a read at the leader takes about one round trip', 3, async (cluster) => {
  for (const member of cluster.members) shapeLinks(cluster, member, { delayUs: 15_000 });
  const client = clientOf(cluster, cluster.leader());
  for (const intervalMs of [20, 1]) {
    const samples = await steadyLoad(cluster, client, { durationMs: 2000, intervalMs });
    assert.ok(medianMs(samples, 'read') <= 36, `${medianMs(samples, 'read')} ms`);
  }
});

scenario('move-leader stands until the links get clearly worse', 3, async (cluster) => {
  const far = cluster.follower();
  shapeLinks(cluster, far, { delayUs: 30_000 });
  await moveLeader(cluster, far);
  await cluster.sleep(15_000);
  assert.equal(cluster.leader().name, far.name);
  shapeLinks(cluster, far, { delayUs: 170_000 });
  await cluster.sleep(15_000);
  assert.notEqual(cluster.leader().name, far.name);
});

scenario('move-leader stands although the new leader lacks a link', 3, async (cluster) => {
  const [chosen, other] = cluster.members.filter((member) => member !== cluster.leader());
  cut(cluster, chosen, other);
  await moveLeader(cluster, chosen);
  await cluster.sleep(15_000);
  assert.equal(cluster.leader().name, chosen.name);
});

scenario('a follower that fails and returns moves no leader', 3, async (cluster) => {
  const actions = actionsOf(cluster);
  const follower = cluster.follower();
  for (const durationMs of [1200, 1900, 2600, 8000])
    for (const fault of ['frozen', 'cut off']) {
      cluster.inject(follower, fault, durationMs);
      await cluster.sleep(durationMs + 4000);
    }
  killProcess(cluster, follower);
  await cluster.sleep(3000);
  follower.running.start();
  await cluster.until(() => follower.running.isServing);
  await cluster.sleep(3000);
  assert.deepEqual(actions, []);
});

scenario('a voter with longer timeouts is no successor when another dies', 2, async (cluster) => {
  const dying = cluster.follower();
  const slow = cluster.join('slow', {}, { heartbeatIntervalMs: 500, electionTimeoutMs: 5000 });
  await cluster.until(() => slow.running.isServing);
  await cluster.sleep(3000);
  const actions = actionsOf(cluster);
  killProcess(cluster, dying);
  await cluster.sleep(15_000);
  assert.deepEqual(actions, []);
});

for (const [when, delayMs] of [
  ['was lost', 0],
  ['waits for a leader', 2500],
])
  scenario(`a write that ${when} ends with its cancelled call`, 3, async (cluster) => {
    const [isolated, other] = cluster.members.filter((member) => member !== cluster.leader());
    const client = clientOf(cluster, isolated);
    await client.kv.put('k', 'first');
    const lock = { name: 'l', lease: (await client.grantLease(60)).id };
    const { key } = await client.rpc.lock.lock(lock);
    const peers = [other, cluster.leader()];
    for (const peer of peers) cut(cluster, isolated, peer);
    await cluster.sleep(delayMs);
    const controller = new AbortController();
    const { signal } = controller;
    const abandoned = Promise.allSettled([
      client.kv.put('k', 'abandoned', { signal }),
      client.rpc.lock.unlock({ key }, { signal }),
      client.rpc.lock.lock(lock, { signal }),
      client.kv.increment('n', 100, { signal }),
    ]);
    const awaited = client.kv.increment('n', 1);
    await cluster.sleep(100);
    controller.abort();
    await abandoned;
    await moveLeader(cluster, other);
    await clientOf(cluster, other).kv.put('k', 'newer');
    cluster.network.heal();
    assert.equal(Number(await awaited), 1);
    assert.equal((await client.kv.get('k')).text, 'newer');
    await cluster.sleep(500);
    assert.notEqual(await client.kv.get(key), undefined);
  });

scenario('a large put on a slow link moves no leader', 3, async (cluster) => {
  const actions = actionsOf(cluster);
  shapeLinks(cluster, cluster.follower(), { bytesPerSecond: 125_000 });
  await clientOf(cluster, cluster.follower()).kv.put('k', new Uint8Array(350_000));
  assert.deepEqual(actions, []);
});

test('blocked appends are noticed with a long election timeout', () => {
  const cluster = new ClientCluster(1);
  cluster.memberOptions = { heartbeatIntervalMs: 1000, electionTimeoutMs: 10_000 };
  return cluster.run(async () => {
    await cluster.start(3);
    await cluster.sleep(5000);
    const actions = actionsOf(cluster);
    FAULTS["the leader's large packets vanish"].inject({ cluster, leader: cluster.leader() });
    await clientOf(cluster, cluster.follower()).kv.put('k', new Uint8Array(2000));
    assert.equal(actions[0], 'appends-blocked');
  });
});

scenario('a frozen leader is reported, and a planned transfer is not', 3, async (cluster) => {
  const actions = actionsOf(cluster);
  await cluster.sleep(500);
  await moveLeader(cluster, cluster.follower());
  await cluster.sleep(500);
  cluster.inject(cluster.leader(), 'frozen', 4000);
  await cluster.sleep(6000);
  assert.deepEqual(actions, ['leader-timed-out']);
});

scenario('transfers die down when the delay follows the leader', 3, async (cluster) => {
  const actions = actionsOf(cluster);
  for (let second = 0; second < 120; second++) {
    for (const member of cluster.members) shapeLinks(cluster, member, {});
    const leader = cluster.members.find(({ view }) => view.isLeader());
    if (leader) shapeLinks(cluster, leader, { delayUs: 100_000 });
    await cluster.sleep(1000);
  }
  assert.ok(actions.length >= 3 && actions.length <= 7, actions.join());
});

scenario('an early election does not shorten a lease', 3, async (cluster) => {
  const client = clientOf(cluster, cluster.follower());
  const { id } = await client.grantLease(5);
  await client.rpc.kv.put({ key: 'k', lease: id });
  await cluster.sleep(500);
  killProcess(cluster, cluster.leader());
  // A leader that was only cut off can renew it for two more election timeouts.
  await cluster.sleep(6950);
  assert.notEqual(await client.kv.get('k'), undefined);
  await cluster.sleep(1000);
  assert.equal(await client.kv.get('k'), undefined);
});

scenario(
  'a member applies a bounded number of bytes ahead of a WAL that hangs',
  3,
  async (cluster) => {
    const member = cluster.follower();
    const client = clientOf(cluster, member);
    await cluster.sleep(1000);
    const stored = member.view.durableConsistentIndex();
    cluster.inject(member, 'hung WAL', 20_000);
    await client.kv.put('k', 'ahead');
    await cluster.blockApply(member, clientOf(cluster, cluster.leader()), 20_000);
    await clientOf(cluster, cluster.leader()).kv.put('k', 'waits');
    await cluster.sleep(1000);
    assert.equal(member.view.currentRevision(), 2);
    assert.equal(member.view.durableConsistentIndex(), stored);

    const metrics = new Metrics(member.view.metricsPage());
    assert.equal(metrics.value('etcd_server_wal_lag_entries'), 5);
    const atMs = 1000 * metrics.value('etcd_server_failover_last_action_timestamp_seconds');
    const findings = (nowMs) => failover({ nowMs, members: [{ id: 'a', name: 'a', metrics }] });
    assert.match(findings(atMs + 110_000).at(-1).message, /"wal-slow" within the last 2 min/);
    assert.deepEqual(findings(atMs + 7_200_000), []);
  },
);

scenario('a member applies at most a few MiB ahead of its WAL', 3, async (cluster) => {
  const [leader, member] = [cluster.leader(), cluster.follower()];
  const client = clientOf(cluster, leader);
  cluster.inject(member, 'hung WAL', 20_000);
  for (let i = 0; i < 7; i++) await client.kv.put('k', new Uint8Array(1_000_000));
  await cluster.sleep(200);
  assert.equal(member.view.currentRevision(), 5);
});

scenario('a member that is ahead of its WAL stops cleanly and restarts', 3, async (cluster) => {
  const member = cluster.follower();
  cluster.inject(member, 'hung WAL', 2000);
  await clientOf(cluster, member).kv.put('k', 'v');
  member.running.stop();
  await cluster.until(() => !member.running.isRunning);
  cluster.cutOff(member.name, 10_000);
  member.view = undefined;
  member.running.start();
  await cluster.sleep(500);
  assert.equal(member.view.currentRevision(), 2);
});

test('--fast-failover=false takes no action', () => {
  const cluster = new ClientCluster(1);
  cluster.memberOptions = { fastFailover: false };
  return cluster.run(async () => {
    await cluster.start(3);
    const actions = actionsOf(cluster);
    const [leader, follower] = [cluster.leader(), cluster.follower()];
    const client = clientOf(cluster, follower);
    const startMs = cluster.nowMs;
    cluster.inject(follower, 'hung WAL', 1000);
    await client.kv.put('k', 'v');
    assert.ok(cluster.nowMs - startMs >= 1000);
    shapeLinks(cluster, leader, { delayUs: 100_000 });
    await cluster.sleep(15_000);
    killProcess(cluster, leader);
    await assert.rejects(client.kv.put('k', 'v'), /timed out/);
    assert.deepEqual(actions, []);
  });
});
