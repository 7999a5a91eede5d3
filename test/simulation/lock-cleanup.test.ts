// The cleanup after a failed call of the Lock or Election service: it is never lost, and never deletes
// the key of a repeated call, however late it comes.

import assert from 'node:assert/strict';
import { shapeLinks } from '../../src/sim/suites/failover-simulation.js';
import { scenario, times } from './client-scenario.js';

const clientOf = (cluster, { endpoint }) =>
  cluster.newClient(`client of ${endpoint}`, { endpoints: endpoint, timeoutMs: 60_000 });
const keysOf = async (client) => (await client.rpc.kv.range({ key: 'job/', rangeEnd: 'job0' })).kvs;
const leaseOf = async (client) => (await client.grantLease(1000)).id;

const SERVICES = {
  Lock: ({ rpc }, lease, options) => rpc.lock.lock({ name: 'job', lease }, options),
  Campaign: ({ rpc }, lease, options) =>
    rpc.election.campaign({ name: 'job', lease, value: 'v' }, options),
};

for (const [service, acquire] of Object.entries(SERVICES)) {
  for (const isContended of [false, true])
    scenario(
      `${service}: a late cleanup spares the repeated call${isContended ? ' that waits' : ''}`,
      3,
      async (cluster) => {
        const [far, near] = [cluster.follower(), cluster.leader()].map((one) =>
          clientOf(cluster, one),
        );
        const [first, second] = [await leaseOf(near), await leaseOf(near)];
        await acquire(near, first);
        const failed = assert.rejects(acquire(far, second, { timeoutMs: 200 }), /deadline/i);
        await cluster.sleep(100);
        shapeLinks(cluster, cluster.follower(), { delayUs: 400_000 });
        await failed;
        const [, queued] = await keysOf(near).then((kvs) =>
          kvs.sort((a, b) => a.createRevision - b.createRevision),
        );
        const repeated = acquire(near, second);
        await cluster.sleep(isContended ? 2000 : 0);
        await near.revokeLease(first);
        await repeated;
        await cluster.sleep(2000);
        assert.equal((await near.kv.get(queued.key))?.createRevision, queued.createRevision);
      },
    );

  for (const [durationMs, isRepeated] of [
    [3000, true],
    [6000, false],
  ])
    scenario(
      `${service}: a waiter times out while the leader's disk stalls for ${durationMs} ms`,
      3,
      async (cluster) => {
        const [stalled, other] = [cluster.leader(), cluster.follower()].map((one) =>
          clientOf(cluster, one),
        );
        const [first, second] = [await leaseOf(other), await leaseOf(other)];
        await acquire(other, first);
        const failed = assert.rejects(acquire(stalled, second, { timeoutMs: 2000 }), /deadline/i);
        await cluster.sleep(100);
        cluster.inject(cluster.leader(), 'hung disk', durationMs);
        await other.kv.put('k', 'v');
        await failed;
        await other.revokeLease(first);
        if (isRepeated) await acquire(other, second);
        await cluster.sleep(durationMs);
        assert.deepEqual(
          (await keysOf(other)).map(({ lease }) => lease),
          isRepeated ? [second] : [],
        );
      },
    );

  for (const [durationMs, timeoutMs] of [
    [12_000, 1000],
    [20_000, 60_000],
  ])
    scenario(
      `${service}: no key stays after all disks have hung for ${durationMs} ms`,
      3,
      async (cluster, client) => {
        const lease = await leaseOf(client);
        for (const member of cluster.members) cluster.inject(member, 'hung disk', durationMs);
        const startMs = cluster.nowMs;
        await assert.rejects(acquire(client, lease, { timeoutMs }), /deadline|timed out/i);
        assert.ok(cluster.nowMs - startMs < 7500);
        await cluster.sleep(durationMs + 2000);
        const { header, kvs } = await client.rpc.kv.range({ key: 'job/', rangeEnd: 'job0' });
        assert.deepEqual([header.revision, kvs], [3, []]);
      },
    );
}

scenario(
  'an earlier Campaign call that wakes late keeps the proclaimed value',
  3,
  async (cluster) => {
    const [far, near] = [cluster.follower(), cluster.leader()].map((one) => clientOf(cluster, one));
    const [first, second] = [await leaseOf(near), await leaseOf(near)];
    await SERVICES.Campaign(near, first);
    const earlier = SERVICES.Campaign(far, second);
    await cluster.sleep(100);
    shapeLinks(cluster, cluster.follower(), { delayUs: 400_000 });
    const repeated = SERVICES.Campaign(near, second);
    await near.revokeLease(first);
    const { leader } = await repeated;
    await near.rpc.election.proclaim({ leader, value: 'proclaimed' });
    await earlier;
    const [{ value }] = await keysOf(near);
    assert.equal(Buffer.from(value).toString(), 'proclaimed');
  },
);

for (const [fault, inject] of Object.entries({
  'has a hung WAL': (cluster, writer) => cluster.blockApply(cluster.follower(), writer, 6000),
  'is cut off for longer than the request timeout': async (cluster) => {
    cluster.inject(cluster.follower(), 'cut off', 12_000);
  },
}))
  scenario(`a waiter leaves the queue although its member ${fault}`, 3, async (cluster) => {
    const [faulty, other] = [cluster.follower(), cluster.leader()].map((one) =>
      clientOf(cluster, one),
    );
    await SERVICES.Lock(other, await leaseOf(other));
    const failed = assert.rejects(
      SERVICES.Lock(faulty, await leaseOf(other), { timeoutMs: 2500 }),
      /deadline/i,
    );
    await cluster.sleep(100);
    assert.equal((await keysOf(other)).length, 2);
    await inject(cluster, other);
    await failed;
    await cluster.sleep(20_000);
    assert.equal((await keysOf(other)).length, 1);
  });

scenario(
  'a holder keeps its key while the calls that it gave up arrive late',
  3,
  async (cluster) => {
    const prng = cluster.world.streams.process;
    const clients = cluster.members.map((member) => clientOf(cluster, member));
    const steady = clientOf(cluster, cluster.leader());
    for (const member of cluster.members)
      if (member !== cluster.leader())
        shapeLinks(cluster, member, { delayUs: prng.between(30_000, 90_000) });
    let holders = 0;
    await times(3, async () => {
      const lease = await leaseOf(steady);
      for (let wins = 0; wins < 15; ) {
        const timeoutMs = prng.between(20, 700);
        const won = await SERVICES.Lock(clients[prng.below(3)], lease, { timeoutMs }).catch(
          () => undefined,
        );
        if (won === undefined) continue;
        wins++;
        assert.equal(++holders, 1);
        await cluster.sleep(prng.between(0, 600));
        assert.notEqual(await steady.kv.get(won.key), undefined);
        holders--;
        await steady.rpc.lock.unlock({ key: won.key });
      }
      await steady.revokeLease(lease);
    });
  },
);

for (const [ending, values] of Object.entries({ proclaim: ['proclaimed'], resign: [] }))
  scenario(`a late Campaign whose HTTP client has left undoes no ${ending}`, 3, async (cluster) => {
    const near = clientOf(cluster, cluster.leader());
    const lease = await leaseOf(near);
    const { leader } = await SERVICES.Campaign(near, lease);
    await near.rpc.election[ending]({ leader, ...(values[0] && { value: values[0] }) });
    // A member that was paused reads the request and the end of its connection together.
    const body = JSON.stringify({ name: btoa('job'), lease: String(lease), value: btoa('v') });
    const request = `POST /v3/election/campaign HTTP/1.1\r\nHost: a\r\nContent-Length: ${body.length}\r\n\r\n${body}`;
    const address = { kind: 'tcp', host: cluster.follower().name, port: 2379 };
    shapeLinks(cluster, cluster.follower(), { delayUs: 50_000 });
    let response = '';
    cluster.newHost('curl').network.connect(address, { timeoutMs: 1000 }, (_, connection) => {
      const onData = (bytes) => {
        response += Buffer.from(bytes);
      };
      connection.start({ onData, onEnd() {}, onDrain() {}, onClose() {} });
      connection.write([Buffer.from(request)]);
      connection.end();
    });
    await cluster.sleep(3000);
    const found = (await keysOf(near)).map(({ value }) => Buffer.from(value).toString());
    assert.deepEqual(found, values);
    assert.match(response, /context canceled/);
  });
