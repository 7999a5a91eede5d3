// What grows with the data stays off the JavaScript heap. Each program gets a heap that one object
// per key, lease or event would exhaust. LEASED_KEYS=17000000 also passes the size limit of a Map.

import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import { test } from 'node:test';
import { Load } from '../../bench/load/generator.js';
import { Client, put } from '../../src/client/client.js';
import { encodeLeaseGrantRequest, newLeaseGrantRequest } from '../../src/wire/gen/etcdserverpb.js';
import { MemberProcess } from '../harness/member-process.js';
import { temporaryFolder } from '../harness/folders.js';
import { OUR_ETCD, ROOT } from '../harness/oracles.js';
import { countFrom } from '../harness/run-settings.js';

const KEYS = countFrom('LEASED_KEYS', 600_000);
const LEASES = 300_000;
const TXN_OPS = 2000;
const TIMEOUT_MS = 600_000;
const env = { NODE_OPTIONS: `--max-old-space-size=${64 + 8 * Math.floor(KEYS / 1e6)}` };

async function start(t) {
  const dataDir = join(temporaryFolder(t, 'heap'), 'data');
  const flags = [`--max-txn-ops=${TXN_OPS}`, '--election-timeout=50000'];
  const member = new MemberProcess({ binary: OUR_ETCD, dataDir, flags, env });
  t.after(() => member.kill9());
  await member.start();
  const keepalive = { intervalMs: TIMEOUT_MS, timeoutMs: TIMEOUT_MS };
  const client = new Client({ endpoints: member.clientUrl, timeoutMs: TIMEOUT_MS, keepalive });
  t.after(() => client.close());
  const restart = async () => {
    await member.kill9();
    member.spawn();
    await member.untilServing(TIMEOUT_MS);
  };
  return { member, client, restart };
}

test('very many keys on one lease boot, and are revoked under a watch', async (t) => {
  const { client, restart } = await start(t);
  const count = async () =>
    (await client.rpc.kv.range({ key: 'k', rangeEnd: 'l', countOnly: true })).count;
  const keyOf = (number) => `k${String(number).padStart(8, '0')}`;
  const lease = await client.grantLease(3600);
  for (let first = 0; first < KEYS; first += TXN_OPS) {
    const then = Array.from({ length: TXN_OPS }, (_, i) => put(keyOf(first + i), '', { lease }));
    await client.kv.txn({ then });
  }
  await restart();
  assert.equal(await count(), KEYS);
  const watched = Math.min(KEYS, 1_000_000);
  const startRevision = 2 + KEYS / TXN_OPS;
  const watch = client.watchResponses({ key: 'k', rangeEnd: keyOf(watched), startRevision });
  await client.revokeLease(lease);
  for await (const { events } of watch) {
    if (events.length === 0) continue;
    assert.equal(events.length, watched);
    assert.ok(events.every(({ kv }, i) => kv.key === keyOf(i)));
    break;
  }
  await restart();
  assert.equal(await count(), 0);
});

test('very many leases boot and are listed', async (t) => {
  const { member, client, restart } = await start(t);
  const message = encodeLeaseGrantRequest(newLeaseGrantRequest({ ttl: 3600 }));
  const request = { path: '/etcdserverpb.Lease/LeaseGrant', message };
  const load = new Load(member.clientPort, {
    connections: 20,
    streams: 25,
    request,
    requestsMax: LEASES,
  });
  await load.finished;
  load.close();
  await restart();
  const { leases } = await client.rpc.lease.leaseLeases({});
  assert.equal(new Set(leases.map(({ id }) => id)).size, LEASES);
});

test('etcdctl prints a response that is larger than its heap, in every format', async (t) => {
  const { member, client } = await start(t);
  const values = countFrom('MEGABYTES', 80);
  for (let i = 0; i < values; i++) await client.kv.put(`k${i}`, Buffer.alloc(1e6, 'v'));
  for (const format of ['json', 'fields', 'simple', 'protobuf']) {
    const args = [
      `--endpoints=${member.clientUrl}`,
      '--command-timeout=5m',
      'get',
      '--prefix',
      'k',
      `-w=${format}`,
    ];
    const child = spawn(join(ROOT, 'bin', 'etcdctl'), args, {
      env: { ...process.env, ...env },
      stdio: ['ignore', 'pipe', 'inherit'],
    });
    let printedBytes = 0;
    child.stdout.on('data', (chunk) => {
      printedBytes += chunk.length;
    });
    assert.deepEqual(await once(child, 'close'), [0, null], format);
    assert.equal(Math.floor(printedBytes / (format === 'json' ? 4e6 / 3 : 1e6)), values, format);
  }
});
