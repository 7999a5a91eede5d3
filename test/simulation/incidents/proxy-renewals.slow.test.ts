// clientv3 renews all its leases on one stream, so the gRPC proxy must forward many of them at once.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Renewals } from '../../../src/proxy/renewals.js';
import { ClientCluster } from '../../../src/sim/client-cluster.js';
import { proxyClient, scenario, times } from '../client-scenario.js';

async function receive(cluster, stream, count) {
  const ttls = [];
  while (ttls.length < count) {
    ttls.push((await stream.next()).value.ttl);
    // The simulator runs only a limited number of microtasks for each event.
    if (ttls.length % 10 === 0) await cluster.sleep(0.1);
  }
  return ttls;
}

function delayProxy(cluster) {
  for (const { name } of cluster.members) {
    cluster.network.shape('proxy', name, { delayUs: 50_000 });
    cluster.network.shape(name, 'proxy', { delayUs: 50_000 });
  }
}

scenario('one stream renews 2,000 leases through a distant proxy', 1, async (cluster, direct) => {
  const { rpc } = await proxyClient(cluster);
  const leases = await times(2000, () => direct.rpc.lease.leaseGrant({ ttl: 10 }));
  delayProxy(cluster);
  const stream = rpc.lease.leaseKeepAlive();
  for (let round = 0; round < 4; round++) {
    const startMs = cluster.nowMs;
    for (const { id } of leases) stream.send({ id });
    assert.deepEqual(await receive(cluster, stream, 2000), Array(2000).fill(10));
    assert.ok(cluster.nowMs - startMs < 500, `${cluster.nowMs - startMs} ms`);
  }
});

test('a proxy without responses holds 4,096 renewals, and 32 of each further stream', (t) => {
  const cluster = new ClientCluster(1);
  return cluster.run(async () => {
    await cluster.start(1);
    const { rpc } = await proxyClient(cluster);
    const { id } = await rpc.lease.leaseGrant({ ttl: 60 });
    const { mock } = t.mock.method(Renewals.prototype, 'renew');
    cluster.inject(cluster.leader(), 'frozen', 3000);
    const streams = [rpc.lease.leaseKeepAlive(), rpc.lease.leaseKeepAlive()];
    for (const stream of streams) {
      for (let i = 0; i < 5000; i++) stream.send({ id });
      await cluster.sleep(1000);
    }
    assert.equal(mock.callCount(), 4096 + 32);
    for (const stream of streams)
      assert.deepEqual(await receive(cluster, stream, 5000), Array(5000).fill(60));
  });
});
