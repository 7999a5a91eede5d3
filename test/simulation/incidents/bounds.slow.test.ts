// The bounds of QUEUE_BOUNDS.md that take a whole member to reach. Each test stalls a consumer.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ClientCluster } from '../../../src/sim/client-cluster.js';
import { memoryBudgets } from '../../../src/config/memory-budgets.js';
import { StreamWriter } from '../../../src/peer/stream-writer.js';
import { Raft } from '../../../src/raft/raft.js';
import { Http2ServerCall } from '../../../src/rpc/grpc/grpc-call.js';
import { Proposals } from '../../../src/server/requests/propose.js';
import { Wal } from '../../../src/storage/wal/wal-log.js';
import { times } from '../client-scenario.js';

const MIB = 1_048_576;
const ALL = { key: 'a', rangeEnd: 'z' };
const sizeOf = (items) => items.reduce((sum, item) => sum + (item?.length ?? 0), 0);

function withCluster(voters, options, script) {
  const cluster = new ClientCluster(1);
  cluster.memberOptions = { walSegmentBytes: 8 * MIB, ...options };
  return cluster.run(async () => {
    await cluster.start(voters);
    const { rpc } = cluster.newClient('client', { endpoints: cluster.leader().endpoint });
    await script(cluster, rpc);
  });
}

const putAll = ({ kv }, prefix, count, sizeBytes) =>
  times(count, (i) => kv.put({ key: `${prefix}${1000 + i}`, value: new Uint8Array(sizeBytes) }));

test('an overload without deadlines does not keep the request budget full', (t) =>
  withCluster(1, { heldRequestsBytes: 4 * MIB }, async (cluster) => {
    const clients = await times(4, async (i) => cluster.newClient(`c${i}`).rpc.kv);
    cluster.leader().diskDelayUs = (path) => (path.includes('/wal/') ? 400_000 : 0);
    const { mock } = t.mock.method(Proposals.prototype, 'expire');
    const request = { key: 'k', value: new Uint8Array(1000) };
    const pendingCounts = [];
    for (let step = 0; step < 60; step++) {
      for (let i = 0; i < 200; i++)
        clients[i % 4].put(request, { timeoutMs: Infinity }).catch(() => undefined);
      await cluster.sleep(100);
      pendingCounts.push(mock.calls[0]?.this.pending ?? 0);
    }
    assert.ok(Math.max(...pendingCounts) > 1000, `${pendingCounts}`);
    assert.ok(Math.max(...pendingCounts.slice(-10)) < 700, `${pendingCounts}`);
  }));

test('a RangeStream message ends at 2 MiB when large values follow small ones', () =>
  withCluster(1, {}, async (_, rpc) => {
    await putAll(rpc, 'a', 70, 1000);
    await putAll(rpc, 'b', 24, 300_000);
    for (const options of [
      {},
      { limit: 90 },
      { minModRevision: 3 },
      { sortTarget: 2 },
      { sortTarget: 4 },
    ]) {
      const request = { ...ALL, ...options };
      const messages = [];
      for await (const { rangeResponse } of rpc.kv.rangeStream(request))
        messages.push(rangeResponse);
      const sizes = messages.map(({ kvs }) => sizeOf(kvs.map(({ value }) => value)));
      assert.ok(Math.max(...sizes) < 2 * MIB + 300_000, `${sizes}`);
      const { kvs, count, more } = await rpc.kv.range({ ...request, keysOnly: true });
      assert.deepEqual(
        messages.flatMap((one) => one.kvs.map(({ key }) => key)),
        kvs.map(({ key }) => key),
      );
      assert.deepEqual([messages.at(-1).count, messages.at(-1).more], [count, more]);
    }
  }));

test('RangeStreams that nobody reads share the budget for unread responses', (t) =>
  withCluster(1, { unreadResponsesBytes: 16 * MIB }, async (cluster, rpc) => {
    await putAll(rpc, 'a', 20, 150_000);
    const clients = await times(20, async (i) => cluster.newClient(`c${i}`));
    await times(20, (i) => clients[i].kv.get('any'));
    const { mock } = t.mock.method(Http2ServerCall.prototype, 'sendChunks');
    cluster.network.silence(({ link }) => /^c\d/.test(link.to));
    for (const client of clients)
      client.rpc.kv
        .rangeStream(ALL)
        .next()
        .catch(() => undefined);
    await cluster.sleep(1000);
    const lastMessages = new Map(mock.calls.map((call) => [call.this, call.arguments[0]]));
    const sentBytes = sizeOf([...lastMessages.values()].flat());
    assert.ok(sentBytes > MIB && sentBytes < 16 * MIB, `${sentBytes} bytes`);
  }));

for (const [name, voters, stall] of [
  [
    "a single member's WAL hangs",
    1,
    (cluster) => cluster.inject(cluster.leader(), 'hung WAL', 6000),
  ],
  [
    "the followers' WALs hang",
    3,
    (cluster) => {
      for (const member of cluster.members)
        if (member !== cluster.leader()) cluster.inject(member, 'hung WAL', 6000);
    },
  ],
  [
    'the WAL has a full backlog',
    1,
    (cluster, t) => {
      const endMs = cluster.nowMs + 6000;
      t.mock.method(Wal.prototype, 'isBacklogged', () => cluster.nowMs < endMs);
    },
  ],
]) {
  test(`writes that time out do not pile up while ${name}`, (t) =>
    withCluster(voters, { heldRequestsBytes: 200_000 }, async (cluster, { kv }) => {
      const request = { key: 'k', value: new Uint8Array(50_000) };
      stall(cluster, t);
      const { mock } = t.mock.method(Raft.prototype, 'proposeBatch');
      for (let i = 0; i < 20; i++)
        await assert.rejects(kv.put(request, { timeoutMs: 200 }), /deadline|time/);
      const proposedBytes = sizeOf(mock.calls.flatMap((call) => call.arguments[0]));
      assert.ok(proposedBytes < 260_000, `${proposedBytes} bytes`);
      for (let i = 0; i < 10; i++) await kv.put(request);
    }));
}

test('a leader holds a bounded part of its log for a follower that does not read', (t) =>
  withCluster(3, { inflightBytes: MIB }, async (cluster, rpc) => {
    const follower = cluster.follower();
    await putAll(rpc, 'a', 1, 1);
    await cluster.sleep(500);
    const { mock } = t.mock.method(StreamWriter.prototype, 'send');
    cluster.inject(follower, 'frozen', 3000);
    for (let i = 0; i < 30; i++) await putAll(rpc, 'a', 1, 100_000);
    const byPeer = new Map();
    for (const { to, entries } of mock.calls.map((call) => call.arguments[0]))
      if (entries.length > 0)
        byPeer.set(to, (byPeer.get(to) ?? 0) + sizeOf(entries.map(({ data }) => data)));
    assert.ok(Math.min(...byPeer.values()) < 1.2 * MIB, `${[...byPeer.values()]} bytes`);
    await cluster.until(() => follower.view.currentRevision() === 32);
  }));

test('watchers get half of the memory limit', () =>
  withCluster(1, memoryBudgets(4 * MIB), async (_, { watch }) => {
    const reasons = [];
    for (let i = 0; i < 3; i++) {
      const stream = watch.watch({ createRequest: { key: 'k'.repeat(400_000) } });
      reasons.push((await stream.next()).value.cancelReason);
    }
    assert.deepEqual(reasons, ['', '', 'etcdserver: too many requests']);
  }));
