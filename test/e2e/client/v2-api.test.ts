// The v2 API where it has no counterpart in etcd 3.5: leases, compaction, v3 users and limits.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Client } from '../../../src/client/client.js';
import { startCluster, startEtcd } from '../../../src/embed/etcd.js';
import { metricValues } from '../../doubles/metric-values.js';

function open({ endpoints }, method: string, target: string, form?: string, user?: string) {
  const headers = {
    'Content-Type': 'application/x-www-form-urlencoded',
    ...(user && { Authorization: `Basic ${btoa(user)}` }),
  };
  return fetch(`${endpoints[0]}/v2/keys${target}`, { method, body: form, headers });
}
const ask = async (...args: Parameters<typeof open>) => (await open(...args)).json();

test('without the flag, the 404 names it', async () => {
  await using etcd = await startEtcd();
  const response = await open(etcd, 'GET', '/a');
  assert.equal(response.status, 404);
  assert.match(await response.text(), /--enable-v2/);
});

test('a directory expires with its contents, and a refresh wakes no watcher', async () => {
  await using etcd = await startEtcd({ enableV2: true });
  await ask(etcd, 'PUT', '/d', 'dir=true&ttl=300');
  await ask(etcd, 'PUT', '/d/plain/deep', 'value=1');
  await ask(etcd, 'PUT', '/d/longer', 'value=1&ttl=600');
  await ask(etcd, 'PUT', '/kept', 'value=1&ttl=600');
  const watch = await open(etcd, 'GET', '/?wait=true&recursive=true');
  for (let i = 0; i < 5; i++) await ask(etcd, 'PUT', '/kept', 'refresh=true&ttl=600');
  assert.equal((await ask(etcd, 'PUT', '/kept', 'prevExist=false&ttl=600')).errorCode, 105);
  await ask(etcd, 'PUT', '/d', 'dir=true&prevExist=true&refresh=true&ttl=3');
  const { action, node } = await watch.json();
  assert.deepEqual([action, node.key, node.dir], ['expire', '/d', true]);
  assert.equal(await etcd.client.kv.count({ prefix: '' }), 1);
  assert.equal((await etcd.client.listLeases()).length, 1);

  await etcd.client.kv.compact(node.modifiedIndex);
  const cleared = await ask(etcd, 'GET', '/kept?wait=true&waitIndex=2');
  assert.deepEqual([cleared.errorCode, cleared.index], [401, node.modifiedIndex]);
});

test('concurrent writers on all members lose no update and no order', async () => {
  await using cluster = await startCluster({ enableV2: true });
  const on = (at: number) => cluster.members[at % 3];
  const posted = await Promise.all(
    Array.from({ length: 45 }, (_, i) => ask(on(i), 'POST', '/q', `value=${i}`)),
  );
  const { nodes } = (await ask(on(0), 'GET', '/q?quorum=true')).node;
  const indexes = posted.map(({ node }) => node.createdIndex).sort((a, b) => a - b);
  assert.deepEqual(
    nodes.map(({ createdIndex }) => createdIndex),
    indexes,
  );
  const claims = await Promise.all(
    Array.from({ length: 9 }, (_, i) => open(on(i), 'PUT', '/x/leader', 'prevExist=false&ttl=600')),
  );
  assert.deepEqual(claims.map(({ status }) => status).sort(), [201, ...Array(8).fill(412)]);
});

test('permissions of v3 users apply, also after a change of password', async () => {
  await using etcd = await startEtcd({ enableV2: true, bcryptCost: 4 });
  const { auth } = etcd.client.rpc;
  for (const name of ['root', 'pg']) {
    await auth.userAdd({ name, password: 'a:b' });
    await auth.roleAdd({ name });
    await auth.userGrantRole({ user: name, role: name });
  }
  for (const [permType, key, rangeEnd] of [
    [0, '/_etcd/v2/service', ''],
    [2, '/_etcd/v2/service/pg', ''],
    [2, '/_etcd/v2/service/pg/', '/_etcd/v2/service/pg0'],
    [0, '/_etcd/v2/service/pg', '/_etcd/v2/service/pg0'],
  ])
    await auth.roleGrantPermission({ name: 'pg', perm: { permType, key, rangeEnd } });
  await auth.authEnable({});
  const status = async (user, method = 'PUT', target = '/service/pg/leader?ttl=600') =>
    (await open(etcd, method, target, undefined, user)).status;
  assert.equal(await status('root:a:b', 'PUT', '/service?dir=true'), 201);
  assert.deepEqual(
    [await status(undefined), await status('pg:wrong'), await status('pg:a:b')],
    [401, 401, 201],
  );
  for (const sibling of ['pg2', 'pg-2'])
    assert.equal(await status('pg:a:b', 'PUT', `/service/${sibling}/leader`), 401);
  assert.match((await ask(etcd, 'GET', '/other', undefined, 'pg:a:b')).cause, /needs permission/);
  for (const target of ['/service', '/other', '/?wait=true&recursive=true'])
    assert.equal(await status('pg:a:b', 'GET', target), 401, target);
  assert.equal(
    await status('pg:a:b', 'GET', '/service/pg?wait=true&recursive=true&waitIndex=1'),
    200,
  );
  await using root = new Client({
    endpoints: etcd.endpoints,
    account: { user: 'root', password: 'a:b' },
  });
  await root.rpc.auth.userChangePassword({ name: 'pg', password: 'a:b' });
  assert.equal(await status('pg:a:b'), 200);
  await root.rpc.auth.userChangePassword({ name: 'pg', password: 'new' });
  assert.deepEqual([await status('pg:a:b'), await status('pg:new')], [401, 200]);
});

test('input past a limit is refused with its cause', async () => {
  await using etcd = await startEtcd({ enableV2: true });
  const causeOf = async (...args) => (await ask(etcd, ...args)).cause;
  assert.match(
    await causeOf('PUT', '/a', `value=${'x'.repeat(1_600_000)}`),
    /request is too large/,
  );
  assert.match(await causeOf('PUT', '/a'.repeat(101), 'value=1'), /more than 100 levels/);
  assert.equal((await ask(etcd, 'PUT', '/a'.repeat(100), 'value=1')).action, 'set');
  for (let i = 0; i < 17; i++)
    await ask(etcd, 'PUT', `/big/sub/${i}`, `value=${'x'.repeat(1_000_000)}`);
  await ask(etcd, 'PUT', '/big/z', 'value=1');
  assert.match(await causeOf('GET', '/big?recursive=true'), /listing exceeds/);
  const { nodes } = (await ask(etcd, 'GET', '/big')).node;
  assert.deepEqual(
    nodes.map(({ key }) => key),
    ['/big/sub', '/big/z'],
  );
  assert.equal((await ask(etcd, 'GET', '/big/sub/0')).node.value.length, 1_000_000);
});

test('a page of large values after many small ones is not read whole', async () => {
  await using etcd = await startEtcd({ enableV2: true, maxTxnOps: 2000 });
  const put = (name: string, bytes: number) => ({
    key: `/_etcd/v2/d/${name}`,
    value: Buffer.alloc(bytes, 'x'),
  });
  await ask(etcd, 'PUT', '/d', 'dir=true');
  const success = Array.from({ length: 248 }, (_, i) => ({ requestPut: put(`a${i}`, 1) }));
  await etcd.client.rpc.kv.txn({ success });
  // Hidden, so that the listing has to continue after them.
  for (let i = 0; i < 80; i++) await etcd.client.rpc.kv.put(put(`b/_${i}`, 1_000_000));
  await etcd.client.rpc.kv.put(put('c', 1));
  const sent = async () =>
    metricValues(await (await fetch(`${etcd.endpoints[0]}/metrics`)).text()).get(
      'etcd_network_client_grpc_sent_bytes_total',
    );
  const before = await sent();
  const { nodes } = (await ask(etcd, 'GET', '/d')).node;
  assert.deepEqual([nodes.length, nodes.at(-1).key], [249, '/d/c']);
  const readBytes = (await sent()) - before;
  assert.ok(readBytes > 0 && readBytes < 70_000_000, `${readBytes} bytes were read`);
});

test('concurrent large listings all succeed', async () => {
  await using etcd = await startEtcd({ enableV2: true });
  for (let i = 0; i < 60; i++) await ask(etcd, 'PUT', `/d/${i}`, `value=${'x'.repeat(100_000)}`);
  const listings = Array.from({ length: 26 }, async () => {
    const { node, cause } = await ask(etcd, 'GET', '/d');
    return cause ?? node.nodes.length;
  });
  assert.deepEqual(await Promise.all(listings), Array(26).fill(60));
});

test('a large revision reaches a stream in order, and a deleted directory is one event', async () => {
  await using etcd = await startEtcd({ enableV2: true, maxTxnOps: 2000 });
  const names = Array.from({ length: 2000 }, (_, i) => `/big/${String(i).padStart(4, '0')}`);
  await ask(etcd, 'PUT', '/big', 'dir=true');
  const stream = await open(etcd, 'GET', '/big?wait=true&recursive=true&stream=true');
  await etcd.client.rpc.kv.txn({
    success: names.map((name) => ({
      requestPut: { key: `/_etcd/v2${name}`, value: Buffer.alloc(600, 'x') },
    })),
  });
  const waiter = await open(etcd, 'GET', '/big?wait=true&recursive=true');
  await ask(etcd, 'DELETE', '/big?recursive=true');
  await ask(etcd, 'PUT', '/big', 'value=end');
  const { action, node } = await waiter.json();
  assert.deepEqual([action, node.key], ['delete', '/big']);
  let text = '';
  for await (const part of stream.body) {
    text += Buffer.from(part);
    if (text.includes('"end"') && text.endsWith('\n')) break;
  }
  assert.deepEqual(
    text.match(/^\{"action":"\w+","node":\{"key":"[^"]*/gm).map((line) => line.split('"').at(-1)),
    [...names, '/big', '/big'],
  );
});
