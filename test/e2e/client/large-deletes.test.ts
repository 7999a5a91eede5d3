// Deleted records, their watch events and the keys of a lease are read as the client consumes them.

import assert from 'node:assert/strict';
import { once } from 'node:events';
import { readFileSync, writeFileSync } from 'node:fs';
import http2 from 'node:http2';
import { test } from 'node:test';
import { put } from '../../../src/client/client.js';
import * as pb from '../../../src/wire/gen/etcdserverpb.js';
import { OUR_ETCD, residentBytes, startServer } from '../../harness/built-server.js';
import { startCluster } from '../../harness/cluster-processes.js';
import { temporaryFolder } from '../../harness/folders.js';
import { limitedLauncher } from '../../harness/memory-limit.js';
import { openClient } from '../../harness/open-client.js';
import { framed } from '../../harness/protocols/grpc-call.js';
import { requireTool } from '../../harness/required-tools.js';
import { countFrom } from '../../harness/run-settings.js';

const MIB = 1_048_576;
const MEGABYTES = countFrom('MEGABYTES', 150, { deep: 1000 });
const VALUE_BYTES = countFrom('VALUE_BYTES', 100_000);
const OPTIONS = { timeout: 600_000 };
const RANGE = { key: 'k', rangeEnd: 'l', prevKv: true };
const JSON_RANGE = { key: btoa('k'), range_end: btoa('l'), prev_kv: true };

function connect(t, member, user?) {
  const account = user && { user, password: user };
  return openClient(t, { endpoints: member.clientUrl, account, timeoutMs: OPTIONS.timeout });
}

async function fill(client, count, valueBytes, { lease = undefined, keyLength = 8 } = {}) {
  const batch = Math.min(100, Math.floor(1e6 / valueBytes));
  for (let first = 0; first < count; first += batch) {
    const keys = Array.from({ length: batch }, (_, i) => `k${first + i}`.padEnd(keyLength, '.'));
    const then = keys.map((key) => put(key, Buffer.alloc(valueBytes, key), { lease }));
    await client.kv.txn({ then });
  }
}

/** A call on a connection of its own. */
function open(t, member, method, request, token?) {
  const session = http2.connect(member.clientUrl, { settings: { initialWindowSize: MIB } });
  t.after(() => session.destroy());
  session.on('error', () => undefined).on('connect', () => session.setLocalWindowSize(MIB));
  const headers = { ':method': 'POST', 'content-type': 'application/grpc', token };
  const stream = session.request({ ...headers, ':path': `/etcdserverpb.${method}` });
  stream.on('error', () => undefined).write(framed(request));
  return method === 'Watch/Watch' ? stream : stream.end();
}

const watchRequest = (fields) =>
  pb.encodeWatchRequest(
    pb.newWatchRequest({ createRequest: pb.newWatchCreateRequest({ ...RANGE, ...fields }) }),
  );

const post = (member, path, body, token?) =>
  fetch(`${member.clientUrl}/v3/${path}`, {
    method: 'POST',
    headers: token && { authorization: token },
    body: JSON.stringify(body),
  });

async function* messagesOf(stream) {
  let chunks = [];
  let sizeBytes = 0;
  for await (const chunk of stream) {
    chunks.push(chunk);
    sizeBytes += chunk.length;
    while (sizeBytes >= 5) {
      const end = 5 + Buffer.concat(chunks, 5).readUInt32BE(1);
      if (sizeBytes < end) break;
      const bytes = Buffer.concat(chunks);
      chunks = [bytes.subarray(end)];
      sizeBytes -= end;
      yield bytes.subarray(5, end);
    }
  }
}

/** The next revision's events, whose messages must be encoded and cut as by Go etcd. */
async function nextEvents(messages) {
  const parts = [];
  while (parts.at(-1)?.fragment !== false) {
    const { value } = await messages.next();
    const part = pb.decodeWatchResponse(value);
    assert.ok(value.equals(pb.encodeWatchResponse(part)));
    assert.ok(!part.fragment || value.length < 2 * MIB);
    const last = parts.at(-1);
    const longer = last && { ...last, events: [...last.events, part.events[0]] };
    assert.ok(!longer || pb.encodeWatchResponse(longer).length >= 2 * MIB);
    if (!part.created) parts.push(part);
  }
  return { count: parts.length, events: parts.flatMap(({ events }) => events) };
}

async function secondLine(response) {
  const lines = [''];
  for await (const chunk of response.body) {
    const [rest, ...more] = Buffer.from(chunk).toString().split('\n');
    lines.push(lines.pop() + rest, ...more);
    if (lines.length > 2) break;
  }
  return JSON.parse(lines[1]);
}

const encoded = (kvs) => Buffer.from(pb.encodeRangeResponse(pb.newRangeResponse({ kvs })));

async function checkAllPaths(t, member, client, token?) {
  const lease = await client.grantLease(3600);
  await fill(client, 1200, 8000, { lease, keyLength: 300 });
  const { kvs, header } = await client.rpc.kv.range({ key: 'k', rangeEnd: 'l' });
  const json = await (await post(member, 'kv/range', JSON_RANGE, token)).json();
  const { keys } = await client.rpc.lease.leaseTimeToLive({ id: kvs[0].lease, keys: true });
  assert.deepEqual(
    keys.sort(),
    kvs.map(({ key }) => key),
  );

  const synced = [false, true].map((fragment) =>
    messagesOf(open(t, member, 'Watch/Watch', watchRequest({ fragment }), token)),
  );
  for (const messages of synced) await messages.next();
  const jsonWatch = await post(member, 'watch', { create_request: JSON_RANGE }, token);
  const success = [{ range_end: btoa('k5') }, { key: btoa('k5') }].map((half) => ({
    request_delete_range: { ...JSON_RANGE, ...half },
  }));
  const { responses } = await (await post(member, 'kv/txn', { success }, token)).json();
  assert.deepEqual(
    responses.flatMap((each) => each.response_delete_range.prev_kvs),
    json.kvs,
  );
  const { result } = await secondLine(jsonWatch);
  assert.deepEqual(
    result.events.map(({ prev_kv }) => prev_kv),
    json.kvs,
  );

  // Two watchers of one stream catch up.
  const fromPast = watchRequest({ startRevision: header.revision + 1 });
  const stream = open(t, member, 'Watch/Watch', fromPast, token);
  stream.write(framed(fromPast));
  const late = messagesOf(stream);
  for (const messages of [...synced, late, late]) {
    const { count, events } = await nextEvents(messages);
    assert.equal(count, messages === synced[1] ? 5 : 1);
    assert.ok(encoded(events.map(({ prevKv }) => prevKv)).equals(encoded(kvs)));
  }
  await client.kv.put('k', 'next');
  for (const messages of [...synced, late, late])
    assert.equal((await nextEvents(messages)).events[0].kv.key, 'k');

  await fill(client, 500, 8000, { lease });
  const before = await client.rpc.kv.range({ key: 'k', rangeEnd: 'l' });
  assert.ok(encoded((await client.rpc.kv.deleteRange(RANGE)).prevKvs).equals(encoded(before.kvs)));
}

test('a follower sends every record over gRPC and JSON', OPTIONS, async (t) => {
  const cluster = await startCluster(t, { binaries: [OUR_ETCD, OUR_ETCD] });
  const leader = await cluster.leader();
  const follower = cluster.members.find((member) => member !== leader);
  const client = connect(t, follower);
  await checkAllPaths(t, follower, client);
  // The leader lists these few, long keys.
  const { id } = await client.rpc.lease.leaseGrant({ ttl: 3600 });
  await fill(client, 200, 1, { lease: id, keyLength: 5000 });
  const { keys } = await client.rpc.lease.leaseTimeToLive({ id, keys: true });
  assert.equal(new Set(keys).size, 200);
});

test('a tenant gets every record in its own key space', OPTIONS, async (t) => {
  const member = await startServer(t, { flags: ['--bcrypt-cost=4'] });
  const { auth, tenant } = connect(t, member).rpc;
  for (const name of ['root', 'a']) await auth.userAdd({ name, password: name });
  await tenant.tenantAdd({ name: 'a' });
  await tenant.tenantAddUser({ name: 'a', user: 'a' });
  await auth.userGrantRole({ user: 'root', role: 'root' });
  await auth.authEnable();
  const { token } = await auth.authenticate({ name: 'a', password: 'a' });
  await checkAllPaths(t, member, connect(t, member, 'a'), token);
});

for (const [method, request, deletionIn] of [
  ['DeleteRange', pb.encodeDeleteRangeRequest(RANGE), pb.decodeDeleteRangeResponse],
  [
    'Txn',
    pb.encodeTxnRequest(
      pb.newTxnRequest({ success: [pb.newRequestOp({ requestDeleteRange: RANGE })] }),
    ),
    (bytes) => pb.decodeTxnResponse(bytes).responses[0].responseDeleteRange,
  ],
]) {
  test(`a ${method} response survives a compaction at its own revision`, OPTIONS, async (t) => {
    const member = await startServer(t);
    const client = connect(t, member);
    await fill(client, 120, 100_000);
    const { kvs, header } = await client.rpc.kv.range({ key: 'k', rangeEnd: 'l' });
    // Flow control stops the response after 1 MiB, until the compaction has removed the records.
    const stream = open(t, member, `KV/${method}`, request);
    await once(stream, 'response');
    await client.rpc.kv.compact({ revision: header.revision + 1, physical: true });
    assert.ok(stream.readableLength < 2 * MIB);
    const { value } = await messagesOf(stream).next();
    assert.ok(value, 'the response is incomplete');
    assert.ok(encoded(deletionIn(value).prevKvs).equals(encoded(kvs)));
  });
}

test('a v2 watcher gets one event for a large directory', OPTIONS, async (t) => {
  const member = await startServer(t, { flags: ['--enable-v2'] });
  const v2 = (method, path, body?) =>
    fetch(`${member.clientUrl}/v2/keys/${path}`, { method, body });
  const value = new URLSearchParams({ value: 'v'.repeat(1e6) });
  for (let i = 0; i < 10; i++) await (await v2('PUT', `dir/${i}`, value)).text();
  const watch = await v2('GET', '?wait=true&recursive=true&stream=true');
  await v2('DELETE', 'dir?recursive=true');
  await v2('PUT', 'next?value=1');
  assert.equal((await secondLine(watch)).node.key, '/next');
});

test('the ranges of a write that exceed the limit are read as the gateway sends them', async (t) => {
  const member = await startServer(t, { flags: ['--max-txn-ops=300'] });
  const client = connect(t, member);
  await client.kv.put('k', Buffer.alloc(1e6));
  await client.kv.put('l', 'small');
  const large = { request_range: { key: btoa('k') } };
  const limited = { request_range: { key: btoa('k'), range_end: btoa('m'), limit: 1 } };
  const success = [...new Array(270).fill(large), limited, { request_put: { key: btoa('k') } }];
  const { responses } = await (await post(member, 'kv/txn', { success })).json();
  const { kvs, more, count } = responses[270].response_range;
  assert.deepEqual([responses.length, more, count, kvs[0].mod_revision], [272, true, '2', '2']);
  assert.equal(kvs[0].value, Buffer.alloc(1e6).toString('base64'));
});

test('an applied write whose response is too large gets a status that is not retried', async (t) => {
  const member = await startServer(t, { flags: ['--max-txn-ops=300'] });
  const client = connect(t, member);
  await client.kv.put('k', Buffer.alloc(1e6));
  const reads = new Array(299).fill({ request_range: { key: btoa('k'), revision: 2 } });
  const success = [...reads, { request_put: { key: btoa('written') } }];
  const response = await post(member, 'kv/txn', { success });
  const { code, message } = await response.json();
  assert.match(message, /the txn was applied \(revision 3, succeeded true\)/);
  assert.deepEqual([response.status, code], [400, 9]);
  assert.equal((await client.kv.get('written')).version, 1);
});

async function consume(body, wantedBytes) {
  let sizeBytes = 0;
  for await (const chunk of body) {
    sizeBytes += chunk.length;
    if (sizeBytes >= wantedBytes) return;
  }
  assert.fail(`the response ended after ${sizeBytes} of ${wantedBytes} bytes`);
}

test(
  `deleting ${MEGABYTES} MB under watchers with prev_kv takes little memory`,
  OPTIONS,
  async (t) => {
    const isLimited = MEGABYTES > 512;
    const limit = { limitBytes: 512 * MIB, folder: temporaryFolder(t, 'cgroup') };
    const binary = isLimited ? limitedLauncher(t, OUR_ETCD, limit) : OUR_ETCD;
    const skip = requireTool(
      'Linux with a writable memory cgroup',
      process.platform === 'linux' && !!binary,
    );
    if (skip) return t.skip(`${skip}`);
    const member = await startServer(t, { binary, flags: ['--quota-backend-bytes=8000000000'] });
    const client = connect(t, member);
    const totalBytes = MEGABYTES * 1e6;
    try {
      await fill(client, totalBytes / VALUE_BYTES, VALUE_BYTES);
      const watches = [false, true].map((fragment) =>
        open(t, member, 'Watch/Watch', watchRequest({ fragment })),
      );
      await Promise.all(watches.map((stream) => once(stream, 'response')));
      writeFileSync(`/proc/${member.pid}/clear_refs`, '5');
      const beforeBytes = residentBytes(member.pid);
      const deletion = open(t, member, 'KV/DeleteRange', pb.encodeDeleteRangeRequest(RANGE));
      await Promise.all([deletion, ...watches].map((body) => consume(body, totalBytes)));

      // This watcher catches up, and is still reading when its records are compacted.
      const { header } = await client.rpc.kv.put({ key: 'other' });
      const create_request = { ...JSON_RANGE, start_revision: header.revision - 1 };
      const { body } = await post(member, 'watch', { create_request });
      await consume(body.values({ preventCancel: true }), 1000);
      const compaction = client.rpc.kv.compact({ revision: header.revision });
      await Promise.all([compaction, consume(body, (totalBytes * 4) / 3 - 4 * MIB)]);

      const status = readFileSync(`/proc/${member.pid}/status`, 'utf8');
      const peakBytes = Number(/VmHWM:\s+(\d+)/.exec(status)[1]) * 1024;
      const growth = `from ${Math.round(beforeBytes / MIB)} to ${Math.round(peakBytes / MIB)} MiB`;
      t.diagnostic(growth);
      assert.ok(peakBytes < (isLimited ? limit.limitBytes : beforeBytes + 220 * MIB), growth);
    } finally {
      // The cgroup is removed first, and must be empty.
      await member.kill9();
    }
  },
);
