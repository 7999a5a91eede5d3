// A burst of a tenant's writes waits for its quota decisions, as while a restarted member counts the usage.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Quota } from '../../../src/api/tenants/quota.js';
import { NO_USAGE, TenantUsage } from '../../../src/server/state/tenant-usage.js';
import { ClientCluster } from '../../../src/sim/client-cluster.js';
import { admitted, connect, EXHAUSTED, setUp } from './tenant-scenario.js';

/** The usage of tenant a is unknown until the script calls `finishCount`. */
function whileCounting(t, limits, script) {
  const cluster = new ClientCluster(1);
  return cluster.run(async () => {
    await cluster.start(1);
    const { a } = await setUp(cluster, cluster.newClient('admin'), limits);
    await a.kv.put('first', '');
    const retries = [];
    const { mock } = t.mock.method(TenantUsage.prototype, 'of', (_tenant, retry) => {
      if (retry) retries.push(retry);
    });
    await script(cluster, a, () => {
      mock.restore();
      for (const retry of retries) retry();
    });
  });
}

test('3,000 writes wait for the count, resume in slices, and stay within the quota', (t) =>
  whileCounting(t, { maxKeys: 2901 }, async (cluster, a, finishCount) => {
    const { mock } = t.mock.method(Quota.prototype, 'admit');
    // A simulated member allows 1,000 streams for each connection.
    const clients = [a, connect(cluster, 'a'), connect(cluster, 'a')];
    const written = admitted(3000, (i) => clients[i % 3].kv.put(`k${i}`, ''));
    await cluster.sleep(500);
    // The client would repeat a rejected write.
    assert.equal(mock.callCount(), 3000);
    const perEvent = new Map();
    const { decide } = Quota.prototype;
    t.mock.method(Quota.prototype, 'decide', function (...args) {
      const { eventCount } = cluster.world;
      perEvent.set(eventCount, (perEvent.get(eventCount) ?? 0) + 1);
      return decide.apply(this, args);
    });
    const drains = t.mock.method(Quota.prototype, 'drain').mock;
    finishCount();
    assert.equal(await written, 2900);
    assert.ok(drains.callCount() < 50, `${drains.callCount()} slices`);
    assert.equal(Math.max(...perEvent.values()), 256);
  }));

test('a write whose caller has left is not kept', (t) =>
  whileCounting(t, { maxKeys: 100 }, async (cluster, a, finishCount) => {
    const { mock } = t.mock.method(Quota.prototype, 'admit');
    const stayed = a.kv.put('stayed', '');
    await assert.rejects(a.kv.put('left', '', { timeoutMs: 100 }), /deadline exceeded/);
    await cluster.sleep(100);
    assert.equal(mock.calls[0].this.waiting.size, 1);
    finishCount();
    await stayed;
    assert.equal(await a.kv.get('left'), undefined);
  }));

test('a new write does not overtake one that waits', (t) =>
  whileCounting(t, { maxKeys: 2 }, async (cluster, a, finishCount) => {
    const earlier = a.kv.put('earlier', '');
    await cluster.sleep(100);
    TenantUsage.prototype.of.mock.restore();
    const later = assert.rejects(a.kv.put('later', ''), EXHAUSTED);
    await cluster.sleep(100);
    finishCount();
    await Promise.all([earlier, later]);
  }));

test('a write that is checked again after a read may still have to wait', (t) =>
  whileCounting(t, { maxKeys: 2 }, async (cluster, a, finishCount) => {
    const { mock } = TenantUsage.prototype.of;
    mock.mockImplementationOnce(() => ({ ...NO_USAGE, keys: 2 }));
    const written = a.kv.put('second', '');
    await cluster.sleep(100);
    assert.equal(mock.callCount(), 2);
    finishCount();
    await written;
  }));

test('the slices continue when every write is rejected', (t) =>
  whileCounting(t, { maxKeys: 1 }, async (cluster, a, finishCount) => {
    const written = admitted(600, (i) => a.kv.put(`k${i}`, ''));
    await cluster.sleep(100);
    finishCount();
    assert.equal(await written, 0);
  }));
