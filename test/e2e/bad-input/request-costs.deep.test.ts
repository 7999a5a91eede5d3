// Small requests that ask for much, against a real member with a heap of 192 MiB. Memory outside the
// heap is measured as the growth of the process's peak resident size.

import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { readFileSync, writeFileSync } from 'node:fs';
import http2 from 'node:http2';
import { type TestContext, test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { gzipSync } from 'node:zlib';
import { Code } from '../../../src/base/errors.js';
import { type Client, put } from '../../../src/client/client.js';
import * as pb from '../../../src/wire/gen/etcdserverpb.js';
import { encodeKeyUsageRequest } from '../../../src/wire/gen/etcdts.js';
import { residentBytes, startServer } from '../../harness/built-server.js';
import { framed, GrpcConnection } from '../../harness/protocols/grpc-call.js';
import { openClient } from '../../harness/open-client.js';

const MIB = 1_048_576;
const TIMEOUT_MS = 120_000;
const ALL = { key: '\0', rangeEnd: '\0' };
const RANGE = '/etcdserverpb.KV/Range';

const times = <Item>(count: number, make: (i: number) => Item) =>
  Array.from({ length: count }, (_, i) => make(i));

/** A member with the tenants a and b, each with a user of its name. */
async function start(t: TestContext, { flags = [] as string[], limits = {}, heapMib = 192 } = {}) {
  const member = await startServer(t, {
    flags: ['--bcrypt-cost=4', '--max-txn-ops=1000', '--election-timeout=20000', ...flags],
    env: { NODE_OPTIONS: `--max-old-space-size=${heapMib}` },
  });
  const connect = (user?: string) => {
    const account = user === undefined ? undefined : { user, password: user };
    return openClient(t, { endpoints: member.clientUrl, account, timeoutMs: TIMEOUT_MS });
  };
  const { auth, tenant } = connect().rpc;
  for (const name of ['root', 'a', 'b']) await auth.userAdd({ name, password: name });
  for (const name of ['a', 'b']) {
    await tenant.tenantAdd({ name, ...(name === 'a' && limits) });
    await tenant.tenantAddUser({ name, user: name });
  }
  await auth.userGrantRole({ user: 'root', role: 'root' });
  await auth.authEnable();
  const tokenOf = async (name: string) => (await auth.authenticate({ name, password: name })).token;
  const growthMib = async (run: () => Promise<unknown>) => {
    const pid = member.pid ?? assert.fail();
    writeFileSync(`/proc/${pid}/clear_refs`, '5');
    const beforeBytes = residentBytes(pid);
    await run();
    const peakKib = /VmHWM:\s+(\d+)/.exec(readFileSync(`/proc/${pid}/status`, 'utf8'))?.[1];
    return Math.round((Number(peakKib) * 1024 - beforeBytes) / MIB);
  };
  const call = async (user: string, path: string, request: Uint8Array, isGzip = false) => {
    const connection = new GrpcConnection(member.clientUrl);
    t.after(() => connection.close());
    const headers = { token: await tokenOf(user), 'grpc-encoding': isGzip ? 'gzip' : undefined };
    const body = isGzip ? framed(gzipSync(request), 1) : framed(request);
    return connection.call({ path, headers, body, timeoutMs: TIMEOUT_MS });
  };
  /** A connection whose responses stay unread until the caller resumes their streams. */
  const openUnread = async (user: string) => {
    const session = http2.connect(member.clientUrl).on('error', () => undefined);
    t.after(() => session.destroy());
    const headers = {
      ':method': 'POST',
      'content-type': 'application/grpc',
      token: await tokenOf(user),
    };
    return (path: string, request: Uint8Array) => {
      const stream = session.request({ ...headers, ':path': path }).on('error', () => undefined);
      stream.end(framed(request));
      return stream;
    };
  };
  const [root, a, b] = ['root', 'a', 'b'].map(connect);
  return { member, root, a, b, tokenOf, growthMib, call, openUnread };
}

async function fill(client: Client, count: number, valueBytes: number, keyOf = (i) => `k${i}`) {
  const value = Buffer.alloc(valueBytes, 'v');
  const batch = Math.min(1000, Math.ceil(500_000 / (valueBytes + keyOf(0).length)));
  for (let first = 0; first < count; first += batch) {
    const then = times(Math.min(batch, count - first), (i) => put(keyOf(first + i), value));
    await client.kv.txn({ then });
  }
}

function txnOf(count: number, operation: Partial<pb.RequestOp>): pb.TxnRequest {
  return pb.newTxnRequest({ success: times(count, () => pb.newRequestOp(operation)) });
}

const read = (range: Partial<pb.RangeRequest>) => ({ requestRange: pb.newRangeRequest(range) });

test("a tenant's transaction of 128 ranges fits in the heap", async (t) => {
  const { a, call } = await start(t);
  await fill(a, 6000, 1);
  const request = txnOf(128, read(ALL));
  const writing = { ...request, failure: [pb.newRequestOp({ requestTxn: pb.newTxnRequest({}) })] };
  for (const txn of [request, writing]) {
    const { code, messages } = await call('a', '/etcdserverpb.KV/Txn', pb.encodeTxnRequest(txn));
    assert.equal(code, Code.ok);
    const { responses } = pb.decodeTxnResponse(messages[0]);
    assert.deepEqual(
      responses.map(({ responseRange }) => [responseRange?.kvs.length, responseRange?.kvs[0].key]),
      times(128, () => [6000, 'k0']),
    );
  }
});

test("a tenant's large list is streamed, and its large deletion is not decoded", async (t) => {
  const { a, call, growthMib } = await start(t, { heapMib: 64 });
  const count = 100_000;
  await fill(a, count, 512);
  // The size of the streamed part is announced in advance, for these records too.
  const { id: lease } = await a.rpc.lease.leaseGrant({ id: 1n, ttl: 3600 });
  await a.kv.put('z', 'x'.repeat(100_000), { lease });
  const { header } = await a.rpc.kv.put({ key: 'zz', lease });
  await a.kv.put('zz', 'newer');
  const request = pb.encodeRangeRequest(pb.newRangeRequest({ ...ALL, revision: header?.revision }));
  for (const isGzip of [false, true]) {
    const mib = await growthMib(async () => {
      const { kvs } = pb.decodeRangeResponse((await call('a', RANGE, request, isGzip)).messages[0]);
      assert.equal(kvs.length, count + 2);
      assert.deepEqual(
        kvs.slice(-2).map((kv) => [kv.key, kv.lease, kv.value.length]),
        [
          ['z', lease, 100_000],
          ['zz', lease, 0],
        ],
      );
    });
    assert.ok(mib < 150, `grew by ${mib} MiB`);
  }
  const watch = a.watchResponses({
    ...ALL,
    prevKv: true,
    startRevision: Number(header?.revision) + 2,
  });
  const { prevKvs } = await a.rpc.kv.deleteRange({ ...ALL, prevKv: true });
  assert.deepEqual([prevKvs.length, prevKvs[0].key], [count + 2, 'k0']);
  for await (const { events } of watch) {
    if (events.length === 0) continue;
    assert.deepEqual(
      [events.length, events[0].kv.key, events[0].prevKv?.key],
      [count + 2, 'k0', 'k0'],
    );
    break;
  }
});

test("a tenant's streamed list is intact at any reading speed, although its buffers are reused", async (t) => {
  const { root, a, openUnread } = await start(t);
  const values = times(6000, (i) => randomBytes(i % 500 === 0 ? 20_000 + i : i % 1500));
  for (let first = 0; first < values.length; first += 500) {
    const then = times(500, (i) => put(`k${10_000 + first + i}`, values[first + i]));
    await a.kv.txn({ then });
  }
  const open = await openUnread('a');
  const list = async (pauseEvery: number, meanwhile = async () => {}) => {
    const chunks = [];
    for await (const chunk of open(RANGE, pb.encodeRangeRequest(pb.newRangeRequest(ALL)))) {
      if (chunks.push(chunk) % pauseEvery === 0) await sleep(5);
      if (chunks.length === 1) await meanwhile();
    }
    const { kvs } = pb.decodeRangeResponse(Buffer.concat(chunks).subarray(5));
    assert.equal(kvs.length, values.length);
    assert.ok(values.every((value, i) => value.equals(kvs[i].value)));
  };
  await Promise.all([3, 20, 1e9].map((pauseEvery) => list(pauseEvery)));
  // A compaction makes the member read all remaining pages while earlier ones still wait.
  await list(1e9, async () => {
    const { header } = await root.rpc.kv.put({ key: 'other' });
    await root.rpc.kv.compact({ revision: header?.revision, physical: true });
  });
});

test('a writing transaction that would scan the keys many times is refused', async (t) => {
  const { root, a } = await start(t);
  await fill(a, 30_000, 1);
  const write = pb.newRequestOp({ requestPut: pb.newPutRequest({ key: 'w' }) });
  const writing = (txn: pb.TxnRequest) => ({ ...txn, failure: [write] });
  const sorted = read({ ...ALL, limit: 1, sortTarget: 3 });
  const compares = (count: number) =>
    pb.newTxnRequest({
      compare: times(count, () => pb.newCompare({ ...ALL, result: 1, version: 0 })),
    });
  for (const scans of [(count: number) => txnOf(count, sorted), compares]) {
    const nested = txnOf(21, { requestTxn: scans(100) });
    await assert.rejects(root.rpc.kv.txn(nested), /would scan 63000000 keys .* is 50000000 /);
    await assert.rejects(
      a.rpc.kv.txn(writing(scans(35))),
      /would scan 1050000 keys .* is 1000000 /,
    );
    await a.rpc.kv.txn(writing(scans(4)));
    await a.rpc.kv.txn(scans(35));
    await root.rpc.kv.txn(writing(scans(35)));
  }
  for (const cheap of [
    { ...ALL, limit: 1 },
    { ...ALL, countOnly: true },
    { key: 'k100', rangeEnd: 'k101' },
  ]) {
    await a.rpc.kv.txn(writing(txnOf(100, read(cheap))));
  }
});

test('a transaction that reads one value thousands of times gets a clear error', async (t) => {
  const { member, root, a, call, growthMib, tokenOf } = await start(t);
  const nested = txnOf(64, { requestTxn: txnOf(63, read({ key: 'k0' })) });
  nested.success.push(pb.newRequestOp({ requestPut: pb.newPutRequest({ key: 'after' }) }));
  const applied = /the txn was applied \(revision \d+, succeeded true\).* exceeds gRPC's limit/;
  const mib = await growthMib(async () => {
    for (const [user, client] of [
      ['root', root],
      ['a', a],
    ] as const) {
      await fill(client, 3, 1_100_000);
      for (const isGzip of [false, true]) {
        const result = await call(
          user,
          '/etcdserverpb.KV/Txn',
          pb.encodeTxnRequest(nested),
          isGzip,
        );
        assert.equal(result.code, Code.failedPrecondition);
        assert.match(result.message, applied);
      }
      assert.equal((await client.kv.get('after'))?.version, 2);
      const flat = txnOf(128, read({ key: 'k', rangeEnd: 'l' }));
      await Promise.all(
        times(8, () => assert.rejects(client.rpc.kv.txn(flat), /txn response exceeds 256 MiB/)),
      );
    }
    const inner = {
      request_txn: { success: times(64, () => ({ request_range: { key: btoa('k0') } })) },
    };
    const response = await fetch(`${member.clientUrl}/v3/kv/txn`, {
      method: 'POST',
      headers: { authorization: await tokenOf('a') },
      body: JSON.stringify({ success: times(64, () => inner) }),
    });
    assert.equal(response.status, 400);
    assert.match((await response.json()).message, applied);
  });
  assert.ok(mib < 800, `grew by ${mib} MiB`);
  // Responses over 16 MiB are built one after the other.
  const results = await Promise.all(times(4, () => a.rpc.kv.txn(txnOf(20, read({ key: 'k0' })))));
  assert.deepEqual(
    results.map(({ responses }) => responses.length),
    [20, 20, 20, 20],
  );
});

test('unread responses make the next calls of a connection wait', async (t) => {
  const { root, call, openUnread } = await start(t);
  await fill(root, 500, 1, (i) => `${String(i).padEnd(10_000, 'x')}/k`);
  const usage = encodeKeyUsageRequest({ prefix: '', depth: 1, limit: 10_000, top: 0 });
  await root.rpc.election.campaign({ name: 'boss', value: Buffer.alloc(1_000_000) });
  const leader = Buffer.from('\n\x04boss');
  for (const [path, request] of [
    ['/etcdts.v1.Usage/KeyUsage', usage],
    ['/v3electionpb.Election/Leader', leader],
  ] as const) {
    const send = await openUnread('root');
    const streams: http2.ClientHttp2Stream[] = [];
    let startedCount = 0;
    for (let i = 0; i < 30; i++) {
      const stream = send(path, request).on('response', () => startedCount++);
      streams.push(stream);
      // While nothing waits, each call is sent after the response to the one before has started.
      await Promise.race([once(stream, 'response'), sleep(startedCount < i ? 20 : 1000)]);
      // The member may only be slow. If so, it starts this response before it completes a later one.
      if (startedCount === i) await call('root', path, request);
    }
    assert.ok(startedCount <= 8, `${startedCount} responses to ${path} are buffered`);
    const trailers = await Promise.all(streams.map((stream) => once(stream.resume(), 'trailers')));
    assert.deepEqual(
      trailers.map(([one]) => one['grpc-status']),
      times(30, () => '0'),
    );
  }
});

test('the unread responses of a tenant do not make other users wait', async (t) => {
  const { root, a, b, openUnread } = await start(t);
  for (const client of [root, b]) await fill(client, 1, 100_000);
  await fill(a, 40, 1_000_000);
  const request = pb.encodeRangeRequest(pb.newRangeRequest(ALL));
  let startedCount = 0;
  let closedCount = 0;
  let peakCount = 0;
  for (let i = 0; i < 30; i++) {
    const stream = (await openUnread('a'))(RANGE, request);
    stream.on('response', () => startedCount++).on('close', () => closedCount++);
    await Promise.race([once(stream, 'response'), sleep(startedCount < i ? 20 : 1000)]);
    peakCount = Math.max(peakCount, startedCount - closedCount);
  }
  for (const client of [root, b]) assert.equal((await client.kv.get('k0'))?.value.length, 100_000);
  assert.ok(peakCount <= 16, `${peakCount} responses of 40 MB were unread at once`);
});

test('the watchers of a tenant leave memory for other users', async (t) => {
  const { root, a, b } = await start(t);
  const key = 'k'.repeat(2_000_000);
  const open = async (client: Client) => {
    const stream = client.rpc.watch.watch({ createRequest: { key } as never });
    return (await stream.next()).value?.cancelReason;
  };
  let count = 0;
  while ((await open(a)) === '') count++;
  assert.equal(await open(a), 'etcdserver: too many requests');
  assert.equal(count, 67);
  assert.deepEqual([await open(root), await open(b)], ['', '']);
});

test('puts with ignore_value are charged the size of the stored value', async (t) => {
  const flags = [`--quota-backend-bytes=${32 * MIB}`];
  const { root, a, b } = await start(t, { flags, limits: { maxBytes: 2 * MIB } });
  const copy = { key: 'k0', ignoreValue: true };
  await fill(a, 1, 1_000_000);
  const outcomes = await Promise.allSettled(
    times(100, (i) =>
      i % 2 ? a.rpc.kv.put(copy) : a.rpc.kv.txn(txnOf(1, { requestPut: pb.newPutRequest(copy) })),
    ),
  );
  const errors = outcomes.flatMap((one) => (one.status === 'rejected' ? [one.reason.message] : []));
  assert.ok(errors.length > 60 && errors.length < 95, `${errors.length} were rejected`);
  for (const message of errors) assert.match(message, /too full for tenant writes/);
  for (const client of [root, b]) await client.kv.put('k', 'v');
  assert.deepEqual((await root.rpc.maintenance.alarm()).alarms, []);
  assert.ok((await root.rpc.maintenance.status()).dbSize < 32 * MIB);
});

test('concurrent ranges that cannot be streamed are not all built at once', async (t) => {
  const { member, a, tokenOf, growthMib, openUnread } = await start(t);
  // Responses copy values of this size, and only refer to larger ones.
  for (let i = 0; i < 60; i++) {
    const then = times(300, (j) => put(`k${i}/${j}`, randomBytes(3500)));
    await a.kv.txn({ then });
  }
  const send = await openUnread('a');
  const byValue = pb.encodeRangeRequest(pb.newRangeRequest({ ...ALL, sortTarget: 4, limit: 1 }));
  const headers = { authorization: await tokenOf('a') };
  const body = JSON.stringify({ key: btoa('k'), range_end: btoa('l') });
  const mib = await growthMib(async () => {
    const sorted = await Promise.all(
      times(3, () => once(send(RANGE, byValue).resume(), 'trailers')),
    );
    assert.deepEqual(
      sorted.map(([one]) => one['grpc-status']),
      times(3, () => '0'),
    );
    const list = async () => {
      const response = await fetch(`${member.clientUrl}/v3/kv/range`, {
        method: 'POST',
        headers,
        body,
      });
      assert.equal(response.status, 200);
      await response.body?.cancel();
    };
    await Promise.all(times(16, list));
  });
  assert.ok(mib < 500, `grew by ${mib} MiB`);
});
