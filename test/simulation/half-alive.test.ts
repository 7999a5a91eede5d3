// Sessions, watches and leadership while a member is frozen, cut off, or blocked on its disk.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { OPEN_BATCH_BYTES_MAX } from '../../src/base/limits.js';
import type { Client, Session } from '../../src/client/client.js';
import { WATCH_DELAY_MS_MAX } from '../../src/sim/checkers/session-checker.js';
import {
  type ClientCluster,
  type ClusterMember,
  ROOT_ACCOUNT,
} from '../../src/sim/client-cluster.js';
import { simulateSessions } from '../../src/sim/suites/session-simulation.js';
import { connected, proxyClient, scenario, times } from './client-scenario.js';

function lost(sessions: readonly Session[]): string[] {
  return sessions.filter(({ signal }) => signal.aborted).map(({ signal }) => `${signal.reason}`);
}

function clientOf(cluster: ClientCluster, { name, endpoint }: ClusterMember): Client {
  return cluster.newClient(`client of ${name}`, { endpoints: endpoint, account: ROOT_ACCOUNT });
}

async function termOf(client: Client): Promise<number> {
  return Number((await client.rpc.maintenance.status()).raftTerm);
}

const ROUTES: Readonly<
  Record<string, (cluster: ClientCluster, client: Client) => Promise<Client>>
> = {
  directly: async (_cluster, client) => client,
  'through the gRPC proxy': proxyClient,
  'with authentication': async (cluster, client) => {
    await cluster.enableAuth(client);
    return connected(cluster, cluster.newClient('root', { account: ROOT_ACCOUNT }));
  },
};

for (const [route, connect] of Object.entries(ROUTES)) {
  for (const role of ['follower', 'leader'] as const) {
    for (const fault of ['frozen', 'cut off', 'hung WAL'] as const) {
      scenario(
        `sessions and watches continue ${route}: ${role}, ${fault}`,
        3,
        async (cluster, admin) => {
          const client = await connect(cluster, admin);
          const ttlSeconds = role === 'leader' ? 6 : 2;
          const sessions = await times(6, () => client.openSession({ ttlSeconds }));
          const watches = ['k1', 'k2', 'k3'].map((to) => client.watch({ from: 'k', to }));
          for (const watch of watches) await watch.begun;
          const victim = cluster[role]();
          const healthy = cluster.members.find((member) => member !== victim) ?? assert.fail();
          cluster.inject(victim, fault, 60_000);
          const opening = times(3, () => client.openSession({ ttlSeconds }));
          await cluster.sleep(3000);
          await clientOf(cluster, healthy).kv.put('k', 'v');
          const dueMs = cluster.nowMs + WATCH_DELAY_MS_MAX;
          for (const watch of watches) await watch[Symbol.asyncIterator]().next();
          assert.ok(cluster.nowMs < dueMs, 'the watches were late');
          sessions.push(...(await opening));
          await cluster.sleep(ttlSeconds * 1000);
          assert.deepEqual(lost(sessions), []);
        },
      );
    }
  }

  scenario(`a learner among the endpoints is skipped ${route}`, 1, async (cluster, admin) => {
    await cluster.addLearner(admin);
    const client = await connect(cluster, await connected(cluster, cluster.newClient('both')));
    await times(4, (i) => client.watch(`k${i}`).begun);
    const sessions = await times(4, () => client.openSession({ ttlSeconds: 2 }));
    await times(4, async (i) => {
      const { value } = await client.rpc.lease.leaseKeepAlive({ id: sessions[i].id }).next();
      assert.equal(value?.ttl, 2);
      await (await client.lock('job', { session: sessions[i] })).unlock();
    });
    await cluster.sleep(3000);
    assert.deepEqual(lost(sessions), []);
  });
}

scenario('a watch on a learner alone fails', 1, async (cluster, admin) => {
  await cluster.addLearner(admin);
  const client = cluster.newClient('learner only', { endpoints: cluster.follower().endpoint });
  await assert.rejects(client.watch('k').begun, { reason: 'notSupportedForLearner' });
});

scenario('a login does not wait for a member that is cut off', 3, async (cluster, admin) => {
  await cluster.enableAuth(admin);
  cluster.inject(cluster.follower(), 'cut off', 60_000);
  const options = { account: ROOT_ACCOUNT, timeoutMs: 2000 };
  await times(9, async (i) => {
    const client = cluster.newClient(`client ${i}`, options);
    assert.equal(await client.kv.get('k'), undefined);
    const session = await client.openSession({ ttlSeconds: 2, timeoutMs: 10_000 });
    await cluster.sleep(3000);
    assert.deepEqual(lost([session]), []);
  });
});

scenario(
  'a session survives responses that take over a third of its TTL',
  1,
  async (cluster, client) => {
    const session = await client.openSession({ ttlSeconds: 5 });
    cluster.network.latency = { ...cluster.network.latency, lowUs: 900_000, highUs: 900_000 };
    await cluster.sleep(20_000);
    assert.deepEqual(lost([session]), []);
  },
);

scenario(
  'a resumed leader does not renew a lease that its successor revoked',
  3,
  async (cluster) => {
    const leader = cluster.leader();
    const client = clientOf(cluster, leader);
    const other = clientOf(cluster, cluster.follower());
    const { id } = await client.grantLease(60);
    await cluster.sleep(200);
    cluster.inject(leader, 'frozen', 5000);
    cluster.inject(leader, 'cut off', 5500);
    await cluster.sleep(4000);
    await other.revokeLease(id);
    assert.equal((await client.rpc.lease.leaseKeepAlive({ id }).next()).value?.ttl, 0);
  },
);

scenario('an idle leader with a hung disk hands over at the first write', 3, async (cluster) => {
  const leader = cluster.leader();
  const client = clientOf(cluster, cluster.follower());
  await cluster.sleep(1000);
  cluster.inject(leader, 'hung disk', 60_000);
  await cluster.sleep(5000);
  const session = await client.openSession({ ttlSeconds: 2 });
  await cluster.sleep(3000);
  assert.notEqual(cluster.leader().name, leader.name);
  assert.deepEqual(lost([session]), []);
});

scenario(
  'a leader with a hung database file hands over once it cannot apply',
  3,
  async (cluster) => {
    const leader = cluster.leader();
    const client = clientOf(cluster, cluster.follower());
    cluster.inject(leader, 'hung database', 200_000);
    const session = await client.openSession({ ttlSeconds: 5 });
    await cluster.sleep(5000);
    assert.equal(cluster.leader().name, leader.name);
    const value = new Uint8Array(1_400_000);
    for (let bytes = 0; bytes < OPEN_BATCH_BYTES_MAX + 2 * value.length; bytes += value.length) {
      await client.kv.put('big', value);
    }
    await cluster.sleep(5000);
    assert.notEqual(cluster.leader().name, leader.name);
    assert.deepEqual(lost([session]), []);
  },
);

scenario('a leader that hangs in a membership change notices its successor', 3, async (cluster) => {
  const leader = cluster.leader();
  const client = clientOf(cluster, cluster.follower());
  cluster.inject(leader, 'hung WAL', 60_000);
  const learner = { peerUrls: ['http://new:2380'], isLearner: true };
  await client.rpc.cluster.memberAdd(learner).catch(() => undefined);
  await cluster.sleep(4000);
  assert.equal(leader.view?.isLeader(), false);
});

for (const voters of [1, 2]) {
  scenario(
    `a hung disk in a cluster of ${voters} costs no session`,
    voters,
    async (cluster, client) => {
      const session = await client.openSession({ ttlSeconds: 2 });
      const term = await termOf(client);
      cluster.inject(cluster.leader(), 'hung disk', 10_000);
      await assert.rejects(client.kv.put('k', 'v'), /timed out/);
      await cluster.sleep(5000);
      assert.deepEqual([lost([session]), await termOf(client)], [[], term]);
    },
  );
}

const SLOW_DISKS = [
  { slow: 'the leader', lowMs: 500, highMs: 900, electionsMax: 0 },
  { slow: 'all members', lowMs: 1500, highMs: 1500, electionsMax: 0 },
  { slow: 'all members', lowMs: 0, highMs: 2500, electionsMax: 3 },
];

for (const { slow, lowMs, highMs, electionsMax } of SLOW_DISKS) {
  scenario(
    `writes of ${lowMs} to ${highMs} ms on ${slow} cause no election storm`,
    3,
    async (cluster, client) => {
      const term = await termOf(client);
      for (const member of slow === 'the leader' ? [cluster.leader()] : cluster.members) {
        member.diskDelayUs = () => 1000 * cluster.world.streams.disk.between(lowMs, highMs);
      }
      await times(240, async (i) => {
        await cluster.sleep(500 * i);
        await client.kv.put('k', 'v').catch(() => undefined);
      });
      const elections = (await termOf(client)) - term;
      assert.ok(elections <= electionsMax, `${elections} elections`);
    },
  );
}

test('the session simulation is deterministic', async () => {
  const result = await simulateSessions({ seed: 3 });
  assert.equal(result.failure, undefined);
  assert.ok(result.operations > 0 && result.faults > 0);
  assert.deepEqual(await simulateSessions({ seed: 3 }), result);
});
