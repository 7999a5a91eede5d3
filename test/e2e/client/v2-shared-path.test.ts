// The v2 API and the gateway follow the rules of gRPC: logins, tenants' limits, budgets and the audit log.

import assert from 'node:assert/strict';
import { once } from 'node:events';
import { readFileSync, writeFileSync } from 'node:fs';
import http from 'node:http';
import https from 'node:https';
import { join } from 'node:path';
import { test } from 'node:test';
import { setTimeout } from 'node:timers/promises';
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { BodyBudget } from '../../../src/api/gateway/body-budget.js';
import { V2Call } from '../../../src/api/v2/v2-call.js';
import { V2Write } from '../../../src/api/v2/v2-write.js';
import { PasswordQueue } from '../../../src/auth/password-queue.js';
import { startEtcd } from '../../../src/embed/etcd.js';
import { GrpcServer } from '../../../src/rpc/grpc/grpc-server.js';
import { startServer } from '../../harness/built-server.js';
import * as pem from '../../harness/certificates.js';
import { until } from '../../harness/eventually.js';
import { temporaryFolder } from '../../harness/folders.js';
import { openClient } from '../../harness/open-client.js';

function asker(url: string, user?: string) {
  const headers = {
    'Content-Type': 'application/x-www-form-urlencoded',
    ...(user && { Authorization: `Basic ${btoa(user)}` }),
  };
  return async (method: string, target: string, body?: string) => {
    const response = await fetch(`${url}/v2${target}`, { method, body, headers });
    return { status: response.status, ...(await response.json()) };
  };
}

async function startWithTenant(t, limits = {}) {
  const etcd = await startEtcd({ enableV2: true, bcryptCost: 4 });
  t.after(() => etcd.stop());
  const { auth, tenant } = etcd.client.rpc;
  for (const name of ['root', 'app']) await auth.userAdd({ name, password: 'p' });
  await auth.userGrantRole({ user: 'root', role: 'root' });
  await tenant.tenantAdd({ name: 'team', ...limits });
  await tenant.tenantAddUser({ name: 'team', user: 'app' });
  await auth.authEnable();
  const [url] = etcd.endpoints;
  const root = openClient(t, { endpoints: url, account: { user: 'root', password: 'p' } });
  const leases = async () => (await root.listLeases()).length;
  return { url, root, leases, ask: asker(url, 'app:p') };
}

test('wrong passwords do not hold up a write to the same path', async (t) => {
  const { url, ask } = await startWithTenant(t);
  await ask('PUT', '/keys/leader');
  // The penalty for guessing is made endless, so that the test does not depend on timing.
  const { mock } = t.mock.method(PasswordQueue.prototype, 'compare', () => ({ cancel() {} }));
  const attempts = Array.from({ length: 16 }, (_, i) =>
    asker(url, `root:wrong${i}`)('PUT', '/keys/leader'),
  );
  await until(() => mock.callCount() > 0);
  assert.equal((await ask('PUT', '/keys/leader')).status, 200);
  await until(() => mock.callCount() === 16);
  for (const call of mock.calls) call.arguments.at(-1)(false);
  for (const { status } of await Promise.all(attempts)) assert.equal(status, 401);
});

test('a refused write and a recursive delete leave no lease', async (t) => {
  const { ask, leases } = await startWithTenant(t, { maxBytes: 100_000 });
  for (const [bytes, status] of [
    [200_000, 429],
    [1_600_000, 429],
    [2_200_000, 500],
  ]) {
    assert.equal(
      (await ask('PUT', '/keys/a?ttl=600', `value=${'x'.repeat(bytes)}`)).status,
      status,
    );
    assert.equal(await leases(), 0);
  }
  await ask('PUT', '/keys/top?dir=true&ttl=900');
  for (let i = 0; i < 20; i++) await ask('PUT', `/keys/top/d/${i}/_k?ttl=${i % 2 ? 600 : 2000}`);
  await ask('DELETE', '/keys/top/d?recursive=true');
  await until(async () => (await leases()) === 1);
  assert.equal((await ask('GET', '/keys/top')).status, 200);
});

test('a request counts once towards the rate limit', async (t) => {
  const { ask, root } = await startWithTenant(t);
  for (let i = 0; i < 30; i++) await ask('PUT', `/keys/d/${i}${'/x'.repeat(9)}`);
  await root.rpc.tenant.tenantUpdate({ name: 'team', maxRps: 1 });
  assert.equal((await ask('GET', '/keys/d')).node?.nodes.length, 30);
  const burst = await Promise.all(Array.from({ length: 20 }, () => ask('GET', '/keys/none')));
  // Go's client would leave the member after a 5xx status, and Patroni retries after error 300.
  const { status, errorCode } = burst.find(({ cause }) => cause.includes('max-rps'));
  assert.deepEqual([status, errorCode], [429, 300]);
});

test("a directory's TTL can be extended, renewed, removed and shortened", async (t) => {
  const { ask, root, leases } = await startWithTenant(t);
  const grantedTtls = async () => {
    const { kvs } = await root.rpc.kv.range({ key: '\0', rangeEnd: '\0' });
    const nodes = kvs.filter(({ key }) => /v2\/d(\/(long|short|sub\/69))?$/.test(Buffer.from(key)));
    const ttlOf = async (id) => (await root.rpc.lease.leaseTimeToLive({ id })).grantedTtl;
    return Promise.all(nodes.map(async ({ lease }) => Math.round((await ttlOf(lease)) / 1000)));
  };
  const update = (form: string) => ask('PUT', '/keys/d?dir=true&prevExist=true', form);
  const created = (await ask('PUT', '/keys/d?dir=true&ttl=3000')).node;
  await ask('PUT', '/keys/d/long?ttl=5000');
  await ask('PUT', '/keys/d/short?ttl=2000');
  for (let i = 0; i < 70; i++) await ask('PUT', `/keys/d/sub/${i}?value=v`);
  const { action, node } = await update('ttl=9000');
  assert.deepEqual([action, node?.dir, node?.createdIndex], ['update', true, created.createdIndex]);
  assert.deepEqual([await grantedTtls(), await leases()], [[9, 5, 2, 9], 3]);

  const before = await ask('GET', '/keys/d/sub');
  assert.equal((await update('ttl=9000&refresh=true')).status, 200);
  assert.deepEqual(await ask('GET', '/keys/d/sub'), before);
  const permanent = await update('ttl=');
  assert.deepEqual([await grantedTtls(), await leases()], [[0, 5, 2, 0], 2]);
  const next = await ask('GET', `/keys/d?wait=1&recursive=1&waitIndex=${node.modifiedIndex + 1}`);
  assert.deepEqual(next.node, permanent.node);
  await update('ttl=1000');
  assert.deepEqual([await grantedTtls(), await leases()], [[1, 1, 1, 1], 1]);
  assert.equal((await update('value=x')).errorCode, 102);

  const rewrites = Array.from({ length: 20 }, (_, i) => ask('PUT', `/keys/d/sub/${i}?ttl=8000`));
  await Promise.all([update('ttl=4000'), ...rewrites]);
  assert.equal((await ask('GET', '/keys/d/sub')).node.nodes.length, 70);
  await until(async () => (await leases()) === 2);
});

test('a key that is written during the renewal of its directory keeps its own TTL', async (t) => {
  const { ask, root } = await startWithTenant(t);
  await ask('PUT', '/keys/d?dir=true&ttl=1000');
  await setTimeout(1100);
  const { commit } = V2Write.prototype;
  const delayed = async function (...args) {
    mock.restore();
    // It expires after the directory's former end, and before the new one.
    await ask('PUT', '/keys/d/late?ttl=999');
    commit.apply(this, args);
  };
  const { mock } = t.mock.method(V2Write.prototype, 'commit', delayed);
  assert.equal((await ask('PUT', '/keys/d?dir=true&prevExist=true&ttl=1000')).status, 200);
  const { kvs } = await root.rpc.kv.range({ key: '\0', rangeEnd: '\0' });
  const [directory, late] = kvs.filter(({ key }) => /v2\/d(\/late)?$/.test(Buffer.from(key)));
  assert.notEqual(late.lease, directory.lease);
});

test('a change of TTL follows a concurrent write, and does not undo a delete', async (t) => {
  const { ask, root, leases } = await startWithTenant(t);
  await ask('PUT', '/keys/d?dir=true&ttl=1000');
  for (const name of ['gone', 'changed']) await ask('PUT', `/keys/d/${name}?value=old`);
  const interruptions = ['PUT changed?value=new', 'PUT added?value=new', 'DELETE gone'];
  const { commit } = V2Write.prototype;
  t.mock.method(V2Write.prototype, 'commit', async function (write, moves) {
    const [method, name] = (write.path === '/d' && interruptions.shift()?.split(' ')) || [];
    if (method) await ask(method, `/keys/d/${name}`);
    commit.call(this, write, moves);
  });
  assert.equal((await ask('PUT', '/keys/d?dir=true&prevExist=true&ttl=')).status, 200);
  const { nodes } = (await ask('GET', '/keys/d')).node;
  assert.deepEqual(
    nodes.map(({ key, value }) => `${key}=${value}`),
    ['/d/added=new', '/d/changed=new'],
  );
  assert.deepEqual([interruptions, await leases()], [[], 0]);
  assert.equal(
    (await root.rpc.kv.range({ key: '\0', rangeEnd: '\0' })).kvs.filter(({ lease }) => lease !== 0n)
      .length,
    0,
  );
});

test('the member routes need a login, and stats/self names the leader', async (t) => {
  const { url, ask } = await startWithTenant(t);
  for (const path of ['/members', '/members/leader', '/machines', '/stats/self'])
    assert.equal((await asker(url)('GET', path)).status, 401, path);
  const [{ id }] = (await ask('GET', '/members')).members;
  const stats = await ask('GET', '/stats/self');
  assert.deepEqual([stats.id, stats.state, stats.leaderInfo.leader], [id, 'StateLeader', id]);
});

test('the markers of copy-v2 cannot be written', async () => {
  await using etcd = await startEtcd({ enableV2: true });
  const ask = asker(etcd.endpoints[0]);
  for (const method of ['PUT', 'POST', 'DELETE'])
    for (const name of ['unfinished', 'unfinished/below', 'complete'])
      assert.equal((await ask(method, `/keys/_copy-v2-${name}`)).status, 403);
  assert.equal((await ask('PUT', '/keys/_copy-v2-unfinished2')).status, 201);
});

test('another site cannot use the client certificate of a browser', async (t) => {
  const folder = temporaryFolder(t, 'v2-tls');
  const [certFile, keyFile, trustedCaFile] = ['addressPem', 'addressKeyPem', 'caPem'].map(
    (name) => {
      writeFileSync(join(folder, name), { ...pem }[name]);
      return join(folder, name);
    },
  );
  await using etcd = await startEtcd({
    ...{ certFile, keyFile, trustedCaFile, clientCertAuth: true, enableV2: true },
    ...{
      listenClientUrls: 'https://127.0.0.1:0',
      cors: 'https://ui.example,https://other.example:*',
    },
  });
  const statusOf = async (headers) => {
    const tls = { ca: pem.addressPem, cert: pem.clientPem, key: pem.clientKeyPem, agent: false };
    const url = `${etcd.endpoints[0]}/v2/keys/q`;
    const request = https.request(url, { method: 'POST', headers, ...tls });
    return (await once(request.end(), 'response'))[0].resume().statusCode;
  };
  assert.equal(await statusOf({}), 201);
  assert.equal(await statusOf({ origin: 'https://ui.example' }), 201);
  assert.equal(await statusOf({ origin: 'https://other.example' }), 403);
  assert.equal(await statusOf({ 'sec-fetch-site': 'cross-site' }), 403);
});

test('each rejection has an audit line, without values', async (t) => {
  const path = join(temporaryFolder(t, 'audit'), 'audit.log');
  const member = await startServer(t, {
    flags: [`--audit-log=${path}`, '--enable-v2', '--host-whitelist=127.0.0.1'],
  });
  const PUT = '/etcdserverpb.KV/Put';
  const rows = [
    [`${PUT} InvalidArgument`, 'POST', '/v3/kv/put', '{"key":5}'],
    [`${PUT} InvalidArgument`, 'POST', '/v3beta/kv/put', '{"value":"secret!"}'],
    [`${PUT} InvalidArgument`, 'POST', '/v3/kv/put', '{}', { 'grpc-timeout': 'x' }],
    [`${PUT} ResourceExhausted`, 'POST', '/v3/kv/put', `{"key":"${'a'.repeat(3_000_000)}"}`],
    [`${PUT} Unimplemented`, 'GET', '/v3/kv/put'],
    ['/etcdserverpb.Watch/Watch InvalidArgument', 'POST', '/v3/watch', '{'],
    ['/v3/ NotFound', 'POST', '/v3/none'],
    ['/v2/ NotFound', 'GET', '/v2/none'],
    ['/v2/keys InvalidArgument', 'PUT', '/v2/keys/a?ttl=x'],
    ['/v2/keys FailedPrecondition', 'PUT', '/v2/keys/a?prevValue=secret2'],
    ['/v2/members Unimplemented', 'POST', '/v2/members'],
  ];
  await asker(member.clientUrl)('PUT', '/keys/a?value=secret');
  for (const [, method, target, body, headers] of rows)
    await (await fetch(member.clientUrl + target, { method, body, headers })).text();
  const misdirected = http.get(`${member.clientUrl}/v2/keys/a`, { headers: { host: 'other' } });
  assert.equal((await once(misdirected, 'response'))[0].resume().statusCode, 421);
  await member.stop();
  const text = readFileSync(path, 'utf8');
  const lines = text.trimEnd().split('\n').map(JSON.parse);
  assert.deepEqual(
    lines.filter(({ result }) => result !== 'OK').map((line) => `${line.method} ${line.result}`),
    [...rows.map(([line]) => line), '/ PermissionDenied'],
  );
  assert.doesNotMatch(text, /secret/);
});

test('unread output counts towards the budget, and a read waits while that is used up', async (t) => {
  const spy = t.mock.method(GrpcServer.prototype, 'openGate');
  await using etcd = await startEtcd({ enableV2: true });
  const [url] = etcd.endpoints;
  await (await fetch(`${url}/v3/kv/range`, { method: 'POST', body: '{"key":"YQ=="}' })).text();
  const grpc = spy.mock.calls[0].this;
  const watch = JSON.stringify({ create_request: { key: btoa('/_etcd/v2/a'), prev_kv: true } });
  for (const [path, body] of [['/v3/watch', watch], ['/v2/keys/a?wait=true&stream=true']]) {
    const request = http.request(url + path, { method: body ? 'POST' : 'GET', agent: false });
    await once(request.on('error', () => undefined).end(body), 'response');
    for (let i = 0; i < 12; i++) await etcd.client.kv.put('/_etcd/v2/a', '<'.repeat(1_000_000));
    await until(() => grpc.answerBudget.unsentBytes > 1_000_000);
    request.destroy();
    await until(() => grpc.answerBudget.unsentBytes === 0);
  }
  grpc.httpBudget.count(grpc.outputTotal.bytesMax / 2);
  const read = asker(url)('GET', '/keys/a');
  await until(() => grpc.httpBudget.waiting.size === 1);
  assert.equal((await asker(url)('PUT', '/keys/small')).status, 201);
  grpc.httpBudget.count(-grpc.outputTotal.bytesMax / 2);
  assert.equal((await read).node.value.length, 1_000_000);
  await until(() => grpc.answerBudget.unsentBytes === 0);
});

test('what the budget no longer counts is freed', async (t) => {
  setFlagsFromString('--expose-gc');
  const collect = runInNewContext('gc');
  // A mock would keep its arguments.
  const track = (prototype, name, select) => {
    const original = prototype[name];
    let reference: WeakRef<object>;
    prototype[name] = function (...args) {
      reference = new WeakRef(select(this, ...args));
      return original.apply(this, args);
    };
    t.after(() => Object.assign(prototype, { [name]: original }));
    return () => until(() => collect() ?? reference.deref() === undefined);
  };
  await using etcd = await startEtcd({ enableV2: true });
  const ask = asker(etcd.endpoints[0]);
  await etcd.client.kv.put('/_etcd/v2/a', 'value');
  await t.test('a watch that has ended', async () => {
    const freed = track(V2Call.prototype, 'stream', (_call, _path, events) => events);
    await ask('GET', '/keys/a?wait=true&waitIndex=2');
    await freed();
  });
  await t.test('the request of a call that only has to send its error', async () => {
    const unread = [];
    const freed = track(
      V2Write.prototype,
      'start',
      ({ call, request }) => unread.push(call) && request,
    );
    assert.equal((await ask('PUT', '/keys/a?prevValue=other')).status, 412);
    await freed();
    assert.equal(unread.length, 1);
  });
});

test('an HTTP client that the budget disconnects is logged', async (t) => {
  const spy = t.mock.method(GrpcServer.prototype, 'openGate');
  const lines = [];
  await using etcd = await startEtcd({ enableV2: true, log: (...line) => lines.push(line) });
  const request = http.get(`${etcd.endpoints[0]}/v2/keys/a?wait=true`, { agent: false });
  const [{ socket }] = await once(
    request.on('error', () => undefined),
    'response',
  );
  const logged = `"remote-addr":"127.0.0.1:${socket.localPort}","reason":"unread_answers"`;
  spy.mock.calls.at(-1).result.cut();
  await until(() => socket.destroyed);
  assert.ok(JSON.stringify(lines).includes(logged));
});

test('unread responses to writes stay within the budget', async (t) => {
  const spy = t.mock.method(GrpcServer.prototype, 'openGate');
  const held = t.mock.method(BodyBudget.prototype, 'hold');
  await using etcd = await startEtcd({ enableV2: true });
  const ask = asker(etcd.endpoints[0]);
  await ask('PUT', '/keys/a', `value=${'v'.repeat(1_000_000)}`);
  const { httpBudget } = spy.mock.calls[0].this;
  const isDroppable = async (method) => {
    held.mock.resetCalls();
    await ask(method, method === 'GET' ? '/keys/a' : '/keys/a?refresh=true&ttl=99');
    return held.mock.calls.some((call) => call.arguments[1] >= 1_000_000);
  };
  assert.equal(await isDroppable('PUT'), false);
  // Responses that may be dropped take up to that much.
  const usedBytes = httpBudget.options.bytesMax - held.mock.calls[0].this.bytesMax;
  httpBudget.count(usedBytes);
  assert.deepEqual([await isDroppable('PUT'), await isDroppable('GET')], [true, false]);
  const causeOf = async () => (await ask('PUT', '/keys/a', 'prevValue=other')).cause;
  assert.match(await causeOf(), /^omitted/);
  httpBudget.count(-usedBytes);
  assert.equal((await causeOf()).length, '[other != ]'.length + 1_000_000);
});
