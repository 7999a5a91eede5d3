// Lease requests through a follower need few connections, and block neither member.
// biome-ignore-all lint/suspicious/noThenProperty: the name of a transaction's branch

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ClientCluster } from '../../../src/sim/client-cluster.js';
import { put } from '../../../src/client/client.js';
import { KeyIndex } from '../../../src/mvcc/index/key-index.js';
import { AnswerGate } from '../../../src/rpc/answer-gate.js';
import { Http1Exchange } from '../../../src/rpc/http/http1-exchange.js';
import { LeaseKeeper } from '../../../src/server/leases/lease-keeper.js';
import { LeaseRequests } from '../../../src/server/leases/lease-requests.js';
import { shapeLinks } from '../../../src/sim/suites/failover-simulation.js';
import { times } from '../client-scenario.js';

async function renew({ rpc }, id) {
  for await (const { ttl } of rpc.lease.leaseKeepAlive({ id })) return ttl;
}

function throughFollower(script) {
  const cluster = new ClientCluster(1);
  return cluster.run(async () => {
    await cluster.start(3);
    const followers = cluster.members.filter((member) => member !== cluster.leader());
    const clients = followers.map(({ name, endpoint }) =>
      cluster.newClient(`of ${name}`, { endpoints: endpoint }),
    );
    await script(cluster, ...clients);
  });
}

/** As Go etcd and earlier releases do. */
function ignoreBatches(t) {
  const { header } = Http1Exchange.prototype;
  t.mock.method(Http1Exchange.prototype, 'header', function (name) {
    return name === 'x-etcd-ts-leases' ? undefined : header.call(this, name);
  });
}

for (const [roundTripMs, hasBatches, dialsMax] of [
  [0, true, 20],
  [100, true, 20],
  [100, false, 200],
]) {
  test(`500 leases survive a paused leader at ${roundTripMs} ms, batches: ${hasBatches}`, (t) =>
    throughFollower(async (cluster, ...clients) => {
      if (!hasBatches) ignoreBatches(t);
      for (const member of cluster.members)
        shapeLinks(cluster, member, { delayUs: roundTripMs * 500 });
      const leases = await times(500, (i) =>
        clients[i % 2].rpc.lease.leaseGrant({ ttl: 5 + (i % 3) }),
      );
      const { mock } = t.mock.method(Http1Exchange.prototype, 'readBody');
      cluster.world.after(2e6, () => cluster.inject(cluster.leader(), 'frozen', 2500));
      await times(500, async (i) => {
        await cluster.sleep(3 * i);
        for (let round = 0; round < 5; round++) {
          assert.equal(await renew(clients[i % 2], leases[i].id), leases[i].ttl);
          await cluster.sleep(1667);
        }
      });
      const renewals = mock.calls.filter((call) => call.this.path === '/leases');
      const dials = new Set(renewals.map((call) => call.this.peer.address.port)).size;
      t.diagnostic(`${dials} connections`);
      assert.ok(dials <= dialsMax, `${dials} connections`);
    }));
}

for (const hasBatches of [true, false]) {
  test(`one stream renews 300 leases at a round trip of 50 ms, batches: ${hasBatches}`, (t) =>
    throughFollower(async (cluster, { rpc }) => {
      if (!hasBatches) ignoreBatches(t);
      for (const member of cluster.members) shapeLinks(cluster, member, { delayUs: 25_000 });
      const leases = await times(300, () => rpc.lease.leaseGrant({ ttl: 10 }));
      const stream = rpc.lease.leaseKeepAlive();
      for (let round = 0; round < 4; round++) {
        await cluster.sleep(3333);
        for (const { id } of leases) stream.send({ id });
        for (const { id } of leases) {
          const { value } = await stream.next();
          assert.deepEqual([value.id, value.ttl], [id, 10]);
          // The simulator runs only a limited number of microtasks for each event.
          await cluster.sleep(0.1);
        }
      }
    }));
}

test('each renewal of a batch gets its own result, in whichever order the leader decides', (t) =>
  throughFollower(async (cluster, client) => {
    // Every fifth lease does not exist.
    const ttls = Array.from({ length: 30 }, (_, i) => (i % 5 === 2 ? 0 : 100 + i));
    await times(
      30,
      (i) => ttls[i] && client.rpc.lease.leaseGrant({ id: BigInt(i + 1), ttl: ttls[i] }),
    );
    for (const member of cluster.members) shapeLinks(cluster, member, { delayUs: 25_000 });
    const { ask } = LeaseRequests.prototype;
    const { timers } = cluster.newHost('delays');
    t.mock.method(LeaseRequests.prototype, 'ask', function (asked, done) {
      const later = (result) => timers.after(10 * Number(asked.id % 3n), () => done(result));
      return ask.call(this, asked, asked.isBatched ? later : done);
    });
    const { mock } = t.mock.method(Http1Exchange.prototype, 'readBody');
    assert.deepEqual(await times(30, (i) => renew(client, BigInt(i + 1))), ttls);
    assert.ok(
      mock.calls.some((call) => call.this.header('x-etcd-ts-leases')?.split(',').length > 10),
    );
  }));

for (const [hasBatches, waitMsMax] of [
  [true, 100],
  [false, 2500],
]) {
  test(`leases that await their revocation do not block others, batches: ${hasBatches}`, (t) =>
    throughFollower(async (cluster, client) => {
      if (!hasBatches) ignoreBatches(t);
      const grant = (ttl) => client.rpc.lease.leaseGrant({ ttl });
      const [expired, live] = [await times(20, () => grant(2)), await grant(60)];
      const { mock } = t.mock.method(LeaseKeeper.prototype, 'flush', () => undefined);
      await cluster.sleep(3000);
      const late = times(20, (i) => renew(client, expired[i].id));
      await cluster.sleep(10);
      const startMs = cluster.nowMs;
      assert.equal(await renew(client, live.id), 60);
      assert.ok(cluster.nowMs - startMs < waitMsMax, `${cluster.nowMs - startMs} ms`);
      mock.restore();
      assert.deepEqual(await late, Array(20).fill(0));
    }));
}

test('the leader lists the keys of a lease in slices, as of one revision', (t) =>
  throughFollower(async (cluster, client) => {
    const lease = await client.grantLease(600);
    const names = Array.from({ length: 12_800 }, (_, i) => `k${String(i).padStart(30, '0')}`);
    for (let at = 0; at < names.length; at += 128)
      await client.kv.txn({
        then: names.slice(at, at + 128).map((key) => put(key, '', { lease })),
      });
    await cluster.sleep(1000);
    const perEvent = new Map();
    const { key } = KeyIndex.prototype;
    t.after(() => {
      KeyIndex.prototype.key = key;
    });
    KeyIndex.prototype.key = function (id) {
      const { eventCount } = cluster.world;
      perEvent.set(eventCount, (perEvent.get(eventCount) ?? 0) + 1);
      return key.call(this, id);
    };
    const listing = client.rpc.lease.leaseTimeToLive({ id: lease.id, keys: true });
    while (perEvent.size === 0) await cluster.sleep(0.25);
    const { header } = await client.rpc.kv.deleteRange({ key: names.at(-1) });
    await client.rpc.kv.compact({ revision: header.revision, physical: true });
    const { keys, grantedTtl } = await listing;
    assert.deepEqual([keys, grantedTtl], [names, 600]);
    assert.ok(
      Math.max(...perEvent.values()) < 8000,
      `${Math.max(...perEvent.values())} keys at once`,
    );
  }));

for (const [keysCount, isForwarded] of [
  [127, true],
  [128, false],
]) {
  test(`500 lists of ${keysCount} keys succeed at a round trip of 100 ms`, (t) =>
    throughFollower(async (cluster, client) => {
      const lease = await client.grantLease(600);
      const names = Array.from({ length: keysCount }, (_, i) => `k${1000 + i}`);
      await client.kv.txn({ then: names.map((key) => put(key, '', { lease })) });
      for (const member of cluster.members) shapeLinks(cluster, member, { delayUs: 50_000 });
      const { mock } = t.mock.method(Http1Exchange.prototype, 'readBody');
      const asked = t.mock.method(LeaseRequests.prototype, 'ask').mock;
      const startMs = cluster.nowMs;
      await times(500, async () => {
        const { keys } = await client.rpc.lease.leaseTimeToLive({ id: lease.id, keys: true });
        assert.deepEqual(keys, names);
      });
      assert.ok(cluster.nowMs - startMs < 4000, `${cluster.nowMs - startMs} ms`);
      const lists = mock.calls.filter((call) => call.this.path === '/leases/internal');
      const dials = new Set(lists.map((call) => call.this.peer.address.port)).size;
      assert.ok(dials <= 256, `${dials} connections`);
      // The follower holds each list of the leader whole.
      const own = asked.calls.map((call) => call.arguments[0]).filter((one) => !one.isFromPeer);
      assert.ok(own.every(({ wantsKeys }) => wantsKeys === isForwarded));
    }));
}

test('a long list that waits for others is not requested from the leader again', (t) =>
  throughFollower(async (cluster, client) => {
    const lease = await client.grantLease(600);
    const names = Array.from({ length: 1280 }, (_, i) => `k${String(i).padStart(300, '0')}`);
    for (let at = 0; at < names.length; at += 128)
      await client.kv.txn({
        then: names.slice(at, at + 128).map((key) => put(key, '', { lease })),
      });
    for (const member of cluster.members) shapeLinks(cluster, member, { delayUs: 50_000 });
    const { mock } = t.mock.method(Http1Exchange.prototype, 'readBody');
    await times(100, async () => {
      const { keys } = await client.rpc.lease.leaseTimeToLive({ id: lease.id, keys: true });
      assert.deepEqual(keys, names);
    });
    assert.equal(mock.calls.filter((call) => call.this.path === '/leases/internal').length, 100);
  }));

for (const keysCount of [65, 128]) {
  test(`a list of ${keysCount} keys that waits for others sees a revocation`, (t) =>
    throughFollower(async (cluster, client) => {
      const [long, short] = await times(2, () => client.grantLease(600));
      const attach = (lease, length) =>
        client.kv.txn({
          then: Array.from({ length }, (_, i) => put(`${length}/${i}`, '', { lease })),
        });
      await attach(long, keysCount);
      await attach(short, 64);
      const list = ({ id }) => client.rpc.lease.leaseTimeToLive({ id, keys: true });
      const { mock } = t.mock.method(AnswerGate.prototype, 'hasPlace', () => false);
      const waiting = list(long);
      await cluster.sleep(500);
      assert.equal((await list(short)).keys.length, 64);
      await client.rpc.lease.leaseRevoke({ id: long.id });
      const gate = mock.calls[0].this;
      mock.restore();
      gate.goOn();
      const { ttl, keys } = await waiting;
      assert.deepEqual([ttl, keys], [-1, []]);
    }));
}
