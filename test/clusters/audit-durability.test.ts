// Every acknowledged change has an audit line: after a kill, and on a full disk.

import assert from 'node:assert/strict';
import { readdirSync, readFileSync, rmSync, truncateSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { put } from '../../src/client/client.js';
import { startServer } from '../harness/built-server.js';
import { SmallDisk } from '../harness/disks/small-disk.js';
import { EtcdctlProcess } from '../harness/etcdctl-process.js';
import { until } from '../harness/eventually.js';
import { temporaryFolder } from '../harness/folders.js';
import { openClient } from '../harness/open-client.js';

const REFUSED = /refuses changes until it can write its audit log/;
/** About 200 KB of audit lines. */
const LONG_KEYS = Array.from({ length: 100 }, (_, i) => `${i}`.padEnd(1000, '"'));

function linesIn(folder) {
  return readdirSync(folder)
    .filter((name) => name.endsWith('.log'))
    .flatMap((name) => readFileSync(join(folder, name), 'utf8').split('\n').slice(0, -1))
    .map((line) => JSON.parse(line));
}

const WRITERS = {
  gRPC: (client, _url, key) => client.kv.put(key, ''),
  gateway: (_client, url, key) =>
    fetch(`${url}/v3/kv/put`, { method: 'POST', body: JSON.stringify({ key: btoa(key) }) }),
  v2: (_client, url, key) => fetch(`${url}/v2/keys/${key}`, { method: 'PUT' }),
};

for (const [name, write] of Object.entries(WRITERS)) {
  test(`a kill loses no line of a write that ${name} has acknowledged`, async (t) => {
    const path = join(temporaryFolder(t, 'audit'), 'audit.log');
    const member = await startServer(t, { flags: [`--audit-log=${path}`, '--enable-v2'] });
    const client = openClient(t, { endpoints: member.clientUrl });
    const check = async (key) => {
      await write(client, member.clientUrl, key);
      // A kill at this moment would leave what the kernel has.
      assert.match(
        readFileSync(path, 'utf8'),
        new RegExp(`(Put","key|"success.*"key)":"[^"]*${key}"`),
      );
    };
    const writer = async (_, id) => {
      for (let i = 0; i < 15; i++) await check(`k${id}-${i}`);
    };
    await Promise.all(Array.from({ length: 8 }, writer));
    await write(client, member.clientUrl, 'last');
    await member.kill9();
    assert.match(readFileSync(path, 'utf8'), /last"[^\n]*\n$/);
  });
}

test('on a full disk the lines wait, and then only changes are refused', async (t) => {
  const disk = SmallDisk.mount(t, 40 * 1_048_576);
  if (disk === undefined) return;
  const flags = [`--audit-log=${disk.path}/audit.log`, '--audit-log-max-size=10', '--enable-v2'];
  const member = await startServer(t, { flags });
  const client = openClient(t, { endpoints: member.clientUrl, timeoutMs: 20_000 });
  const { kv, rpc } = client;
  const { id } = await rpc.lease.leaseGrant({ ttl: 600 });
  disk.fillBut(0);
  const then = LONG_KEYS.map((key) => put(key, ''));
  let count = 0;
  await assert.rejects(async () => {
    for (; count < 200; count++) await kv.txn({ then });
  }, REFUSED);
  assert.ok(count > 100);
  const { header } = await rpc.kv.range({ key: 'k' });
  assert.equal(header.revision, 1 + count);
  await assert.rejects(rpc.auth.roleAdd({ name: 'r' }), REFUSED);
  for (const [name, status] of Object.entries({ gateway: 429, v2: 503 })) {
    const response = await WRITERS[name](client, member.clientUrl, 'k');
    assert.match(await response.text(), REFUSED);
    assert.equal(response.status, status);
  }
  await rpc.kv.txn({ success: [{ requestRange: { key: 'k' } }] });
  assert.deepEqual(await client.alarms.list(), []);
  const body = JSON.stringify({ ID: String(id) });
  const renewal = await fetch(`${member.clientUrl}/v3/lease/keepalive`, { method: 'POST', body });
  assert.equal((await renewal.json()).result.TTL, '600');
  const metrics = await (await fetch(`${member.clientUrl}/metrics`)).text();
  assert.match(metrics, /^etcd_server_audit_log_waiting_bytes 2\.5\d*e\+07$/m);
  const doctor = new EtcdctlProcess(member.clientUrl, 'doctor');
  await doctor.fails(/^/);
  assert.match(doctor.stdout.replace(/\s+/g, ' '), /audit log: 24.* it refuses changes/);
  assert.equal(member.logText.match(/ENOSPC/g).length, 1);

  rmSync(join(disk.path, 'ballast'));
  await until(() => member.logText.includes('lines were lost'));
  await kv.put('after', '');
  const lines = linesIn(disk.path);
  const revisions = new Set(lines.filter((line) => line.succeeded).map((line) => line.revision));
  assert.equal(revisions.size, count);
  assert.ok(lines.find((line) => line.lost).lost >= 7);
  assert.ok(lines.some(({ key }) => key === 'after'));
  assert.ok(readdirSync(disk.path).length >= 3, 'the backlog was rotated');
});

test('a line that a full disk has cut off is written whole after a truncation', async (t) => {
  const disk = SmallDisk.mount(t, 1_048_576);
  if (disk === undefined) return;
  const path = join(disk.path, 'audit.log');
  const member = await startServer(t, { flags: [`--audit-log=${path}`] });
  const { kv } = openClient(t, { endpoints: member.clientUrl });
  await kv.put('first', '');
  disk.fillBut(0);
  let count = 0;
  while (readFileSync(path, 'utf8').endsWith('\n')) await kv.put(`k${++count}`, '');
  truncateSync(path);
  await kv.put('last', '');
  assert.deepEqual(
    linesIn(disk.path)
      .map(({ key }) => key)
      .slice(-2),
    [`k${count}`, 'last'],
  );
});

test('the first line does not continue one that an earlier run left unfinished', async (t) => {
  const path = join(temporaryFolder(t, 'audit'), 'audit.log');
  writeFileSync(path, '{"time":');
  const member = await startServer(t, { flags: [`--audit-log=${path}`] });
  await openClient(t, { endpoints: member.clientUrl }).kv.put('k', '');
  const [torn, first] = readFileSync(path, 'utf8').split('\n');
  assert.equal(torn, '{"time":');
  assert.ok(JSON.parse(first).method);
});
