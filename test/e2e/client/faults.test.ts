// The faults that a test can inject into embedded members, as clients on the network see them.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { Client } from '../../../src/client/client.js';
import { startCluster, startEtcd } from '../../../src/embed/etcd.js';
import { Authority } from '../../harness/authority.js';
import { temporaryFolder } from '../../harness/folders.js';

const BRIEFLY = { timeoutMs: 300 };
const TIMED_OUT = { reason: 'deadlineExceeded' };

function clientOf(t, { endpoints }, options = {}) {
  const client = new Client({ endpoints, timeoutMs: 60_000, ...options });
  t.after(() => client.close());
  return client;
}

test('partition, isolation, freeze and election', { timeout: 180_000 }, async (t) => {
  const cluster = await startCluster({ heartbeatIntervalMs: 50, electionTimeoutMs: 500 });
  t.after(() => cluster.stop());
  const faults = {
    partition: (member) => cluster.partition([member]),
    peers: (member) => member.isolate('peers'),
    freeze: (member) => member.freeze(),
  };
  for (const [name, inject] of Object.entries(faults)) {
    const old = await cluster.leader();
    const { kv } = clientOf(t, old);
    await kv.put('a', 'before');
    inject(old);
    const next = await cluster.leader();
    assert.notEqual(next, old);
    await next.client.kv.put('a', name);
    await assert.rejects(kv.get('a', BRIEFLY), {
      reason: /^(deadlineExceeded|noLeader|leaderChanged)$/,
    });
    if (name === 'freeze') {
      await assert.rejects(kv.get('a', { serializable: true, ...BRIEFLY }), TIMED_OUT);
      // Its timers stand still, or it would have stepped down.
      await sleep(1200);
      assert.ok(old.isLeader);
    } else assert.equal((await kv.get('a', { serializable: true })).text, 'before');
    cluster.heal();
    assert.equal((await kv.get('a')).text, name);
  }

  const before = await cluster.leader();
  assert.notEqual(await cluster.elect(), before);
  assert.equal(await cluster.elect(before), before);
  const follower = cluster.members.find((member) => member !== before);
  follower.isolate();
  await assert.rejects(cluster.elect(follower), /member-\d cannot be reached/);
  assert.throws(() => cluster.partition(follower), TypeError);
  assert.throws(() => follower.isolate('client'), TypeError);
  follower.heal();
  follower.freeze();
  await follower.restart();
  assert.equal((await clientOf(t, follower).kv.get('a')).text, 'freeze');
});

test('latency and isolation keep large values intact, over TLS', async (t) => {
  const authority = new Authority(`${temporaryFolder(t, 'faults')}/tls`);
  const { cert, key } = authority.issue('server', { subject: '/CN=server' });
  await using etcd = await startEtcd({ certFile: cert, keyFile: key });
  etcd.setLatency(100, 'clients');
  const { kv } = clientOf(t, etcd, { tls: { skipVerification: true } });
  const value = Buffer.from(Array.from({ length: 1_000_000 }, (_, i) => i % 251));
  await kv.put('large', value);
  const startMs = performance.now();
  await kv.get('missing');
  assert.ok(performance.now() - startMs >= 199);
  const read = kv.get('large');
  await sleep(150);
  etcd.isolate('clients');
  await assert.rejects(kv.get('missing', BRIEFLY), TIMED_OUT);
  etcd.heal();
  assert.ok(value.equals((await read).value));
});

test('advanceTime expires exactly the leases that are due', async (t) => {
  for (const start of [startEtcd, startCluster]) {
    const etcd = await start();
    t.after(() => etcd.stop());
    const { client } = etcd;
    await client.kv.put('short', '', { ttlSeconds: 600 });
    await client.kv.put('long', '', { ttlSeconds: 3600 });
    await etcd.advanceTime(400_000);
    assert.equal(await client.kv.count({ prefix: '' }), 2);
    await etcd.advanceTime(205_000);
    const { kvs } = await client.kv.list({ prefix: '' });
    assert.deepEqual(
      kvs.map(({ key }) => key),
      ['long'],
    );
    assert.ok((await client.lookUpLease(kvs[0].lease)).leftSeconds <= 3000);
    const { leftSeconds } = await client.lookUpLease(await client.grantLease(600));
    assert.ok(leftSeconds > 500);
    await assert.rejects(etcd.advanceTime(-1), TypeError);
  }
});

test('advanceTime aborts the sessions that expire, and renews no other', async (t) => {
  const etcd = await startEtcd();
  t.after(() => etcd.stop());
  const short = await etcd.client.openSession({ ttlSeconds: 600 });
  const long = await etcd.client.openSession({ ttlSeconds: 1000 });
  await etcd.advanceTime(601_000);
  assert.deepEqual([short.signal.reason?.reason, long.signal.aborted], ['leaseNotFound', false]);
  await etcd.advanceTime(400_000);
  assert.ok(long.signal.aborted);
});

test('advanceTime on a frozen member says to resume it', async () => {
  await using etcd = await startEtcd();
  etcd.freeze();
  await assert.rejects(etcd.advanceTime(1000), /frozen; call resume\(\)/);
  etcd.resume();
  await etcd.advanceTime(1000);
});

test('without a majority, calls that need a leader reject', { timeout: 60_000 }, async () => {
  await using cluster = await startCluster();
  const [a, b, c] = cluster.members;
  assert.throws(() => cluster.partition([a], [a, b]), /at most once/);
  assert.throws(() => a.setLatency('100'), /got string/);
  cluster.partition([a], [b], [c]);
  await assert.rejects(cluster.leader(), /no majority/);
  await assert.rejects(cluster.advanceTime(1000), /no majority/);
});
