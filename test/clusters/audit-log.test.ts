// --audit-log on the built server.

import assert from 'node:assert/strict';
import { readdirSync, readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { exists, put } from '../../src/client/client.js';
import { checkMessage } from '../../src/client/calls/raw-requests.js';
import { encodeTxnRequest, TxnRequestDescription } from '../../src/wire/gen/etcdserverpb.js';
import { startServer } from '../harness/built-server.js';
import { GrpcConnection } from '../harness/protocols/grpc-call.js';
import { temporaryFolder } from '../harness/folders.js';
import { freePort } from '../harness/member-process.js';
import { openClient } from '../harness/open-client.js';

const SECRET = 'never-logged';

function linesOf(path: string): Record<string, unknown>[] {
  return readFileSync(path, 'utf8')
    .trimEnd()
    .split('\n')
    .map((line) => JSON.parse(line));
}

test('each request has a line with its user, keys, revision and result, and no secret', async (t) => {
  const path = join(temporaryFolder(t, 'audit'), 'audit.log');
  const member = await startServer(t, {
    flags: [`--audit-log=${path}`, '--auth-scram', '--bcrypt-cost=4'],
  });
  const [anonymous, root, guest] = [undefined, 'root', 'guest'].map((user) => {
    const account = user && {
      account: { user, password: SECRET, saslMechanism: 'SCRAM-SHA-256' as const },
    };
    return openClient(t, { endpoints: member.clientUrl, timeoutMs: 60_000, ...account });
  });
  const { auth } = anonymous.rpc;
  for (const name of ['root', 'guest']) await auth.userAdd({ name, password: SECRET });
  await auth.userGrantRole({ user: 'root', role: 'root' });
  await auth.authEnable();
  const awkward = 'é"\\\n\u2028\u202e';
  await root.kv.put(awkward, SECRET);
  await root.kv.put(Uint8Array.of(255), SECRET.repeat(1000));
  await root.rpc.kv.range({ key: 'a', rangeEnd: '\0' });
  await root.kv.get('a\0b');
  const then = [put('t', SECRET)];
  await root.kv.txn({ if: [exists('t')], then });
  await root.kv.txn({ then });
  await root.kv.delete('t');
  await assert.rejects(guest.kv.put('denied', SECRET), /permission denied/);
  await assert.rejects(guest.watch('w').begun, /permission denied/);
  await assert.rejects(
    auth.authenticate({ name: 'guest', password: `${SECRET}!` }),
    /authentication failed/,
  );
  const { token } = await auth.authenticate({ name: 'root', password: SECRET });
  const body = JSON.stringify({ key: btoa('web'), value: btoa(SECRET) });
  await (
    await fetch(`${member.clientUrl}/v3/kv/put`, {
      method: 'POST',
      headers: { authorization: token },
      body,
    })
  ).text();
  await root.rpc.auth.roleAdd({ name: 'app' });
  await root.rpc.auth.roleGrantPermission({ name: 'app', perm: { permType: 'READ', key: 'r' } });
  await root.rpc.tenant.tenantAdd({ name: 'shop', maxBytes: 5000, maxRps: 900 });
  await root.rpc.tenant.tenantUpdate({ name: 'shop', maxKeys: 7, maxRps: -1 });
  await root.rpc.tenant.tenantAddUser({ name: 'shop', user: 'guest' });
  await guest.kv.put('own', SECRET);
  await guest.watch('own').begun;
  const headers = {
    authorization: (await auth.authenticate({ name: 'guest', password: SECRET })).token,
  };
  for (const route of ['console/session', 'v3/kv/range'])
    await (await fetch(`${member.clientUrl}/${route}`, { headers })).text();
  const lease = await root.rpc.lease.leaseGrant({ ttl: 600 });
  const [first, second] = [`127.0.0.1:${await freePort()}`, `127.0.0.1:${await freePort()}`];
  const { cluster, maintenance } = root.rpc;
  const { id } = (await cluster.memberAdd({ peerUrls: [`http://${first}`], isLearner: true }))
    .member;
  await cluster.memberUpdate({ id, peerUrls: [`http://${second}`] });
  await assert.rejects(cluster.memberAdd({ peerUrls: [`http://ann:${SECRET}@${second}`] }), /URL/);
  await assert.rejects(cluster.memberAdd({ peerUrls: Array(100).fill('\n'.repeat(2000)) }), /URL/);
  await assert.rejects(maintenance.downgrade({ version: '1.0' }), /version/);
  await root.rpc.auth.userChangePassword({ name: 'root', password: SECRET });
  await member.stop();

  const text = readFileSync(path, 'utf8');
  const lines = linesOf(path);
  for (const [method, fields] of [
    ['UserGrantRole', { user: '', target_user: 'root', role: 'root' }],
    ['Step', { user: 'root', mechanism: 'SCRAM-SHA-256', result: 'OK' }],
    ['Put', { user: 'root', key: awkward, revision: 2, result: 'OK' }],
    ['Put', { key_base64: '/w==', revision: 3 }],
    ['Range', { key: 'a', range_end: '\0', revision: 3 }],
    ['Txn', { compare: [{ key: 't' }], succeeded: false, revision: 3 }],
    ['Txn', { success: [{ request_put: { key: 't' } }], succeeded: true, revision: 4 }],
    ['Range', { key_base64: 'YQBi' }],
    ['DeleteRange', { key: 't', revision: 5 }],
    ['Put', { user: 'guest', key: 'denied', result: 'PermissionDenied' }],
    ['Watch', { user: 'guest', key: 'w', result: 'PermissionDenied' }],
    ['Authenticate', { user: 'guest', result: 'InvalidArgument' }],
    ['Put', { user: 'root', key: 'web', revision: 6 }],
    ['RoleGrantPermission', { name: 'app', perm: { permType: 0, key: 'r' } }],
    ['TenantAdd', { tenant: undefined, name: 'shop', max_bytes: 5000, max_rps: 900 }],
    ['TenantUpdate', { name: 'shop', max_bytes: undefined, max_keys: 7, max_rps: -1 }],
    ['Put', { user: 'guest', tenant: 'shop', key: 'own' }],
    ['Watch', { tenant: 'shop', key: 'own' }],
    ['session', { tenant: 'shop' }],
    ['Range', { tenant: 'shop', result: 'Unimplemented' }],
    ['LeaseGrant', { TTL: 600, created_ID: lease.id.toString(16) }],
    ['MemberAdd', { peerURLs: [`http://${first}`], isLearner: true, created_ID: id.toString(16) }],
    ['MemberUpdate', { ID: id.toString(16), peerURLs: [`http://${second}`] }],
    ['MemberAdd', { peerURLs_truncated: true, peerURLs_length: 100 }],
    ['Downgrade', { action: 0, version: '1.0' }],
    ['UserChangePassword', { user: 'root', name: 'root' }],
  ] as const) {
    const matches = lines.filter(
      (line) =>
        String(line.method).endsWith(`/${method}`) &&
        JSON.stringify({ ...line, ...fields }) === JSON.stringify(line),
    );
    assert.equal(matches.length, 1, `${method} ${JSON.stringify(fields)}\n${text}`);
    assert.match(`${matches[0].time} ${matches[0].address}`, /^\d{4}-.*Z 127\.0\.0\.1:\d+$/);
  }
  assert.ok(text.split('\n').every((line) => line.length < 65_536));
  const times = lines.map(({ time }) => Date.parse(String(time)));
  assert.ok(times.every((time, i) => time >= (times[i - 1] ?? 0) && time <= Date.now()));
  for (const secret of [SECRET, btoa(SECRET), token, ',p=', '\u2028', '\u202e'])
    assert.ok(!text.includes(secret), secret);
  assert.equal(statSync(path).mode & 0o777, 0o600);
});

test('rotation loses no line, and an unusable path stops the start', async (t) => {
  const folder = temporaryFolder(t, 'audit');
  const member = await startServer(t, {
    flags: [`--audit-log=${folder}/audit.log`, '--audit-log-max-size=1'],
  });
  const client = openClient(t, { endpoints: member.clientUrl, timeoutMs: 60_000 });
  for (let round = 0; round < 20; round++) {
    await Promise.all(Array.from({ length: 100 }, () => client.kv.get('k'.repeat(2000))));
  }
  await member.stop();
  const files = readdirSync(folder);
  assert.equal(files.length, 3);
  assert.equal(
    files.flatMap((name) => linesOf(join(folder, name))).filter((line) => line.key_truncated)
      .length,
    2000,
  );
  await assert.rejects(member.start([`--audit-log=${folder}`]), /cannot open --audit-log/);
});

const TXN = '/etcdserverpb.KV/Txn';
const LINE_BYTES_MAX = 65_536;

function txnOf(success: object[]): Uint8Array {
  return encodeTxnRequest(checkMessage(TxnRequestDescription, { success }, 'Txn'));
}

function assertBounded(path: string): void {
  for (const line of readFileSync(path, 'latin1').split('\n')) {
    assert.ok(line.length < LINE_BYTES_MAX, `a line has ${line.length} bytes`);
  }
}

test('every write of an accepted Txn is logged, however deep or large the Txn is', async (t) => {
  const path = join(temporaryFolder(t, 'audit'), 'audit.log');
  const member = await startServer(t, { flags: [`--audit-log=${path}`] });
  const connection = new GrpcConnection(member.clientUrl);
  t.after(() => connection.close());
  const keys: string[] = [];
  const newPut = (): object => ({ requestPut: { key: keys[keys.push(`k${keys.length}`) - 1] } });
  const nest = (depth: number): object =>
    depth === 0 ? newPut() : { requestTxn: { success: [nest(depth - 1)] } };
  const padding = { requestRange: { key: '\x01'.repeat(5000), rangeEnd: '\x02'.repeat(5000) } };
  const wide = () => ({ requestTxn: { success: Array.from({ length: 64 }, newPut) } });
  for (const success of [
    [nest(70)],
    [nest(127)],
    [...Array(100).fill(padding), newPut(), { requestDeleteRange: { key: 'gone' } }],
    Array.from({ length: 64 }, wide),
  ]) {
    assert.equal((await connection.unary(TXN, txnOf(success))).message, '');
  }
  await member.stop();
  assertBounded(path);
  const text = readFileSync(path, 'utf8');
  const logged = [...text.matchAll(/"request_put":\{"key":"(k\d+)"/g)].map((match) => match[1]);
  assert.deepEqual(logged, keys);
  const [first, second] = linesOf(path).filter(({ revision }) => revision === 4);
  assert.deepEqual(first.omitted, { compares: 0, ranges: 97, txns: 0, writes: 2 });
  assert.deepEqual(second.writes, [
    { request_put: { key: 'k2' } },
    { request_delete_range: { key: 'gone' } },
  ]);
});

test('a flood of rejected requests is counted, and evicts no accepted one', async (t) => {
  const folder = temporaryFolder(t, 'audit');
  const path = join(folder, 'audit.log');
  const flags = [`--audit-log=${path}`, '--audit-log-max-size=1', '--audit-log-max-backups=1'];
  const member = await startServer(t, { flags: [...flags, '--bcrypt-cost=4'] });
  const [anonymous, root, guest] = [undefined, 'root', 'guest'].map((user) => {
    const account = user && { account: { user, password: SECRET } };
    return openClient(t, { endpoints: member.clientUrl, timeoutMs: 60_000, ...account });
  });
  const { auth } = anonymous.rpc;
  for (const name of ['root', 'guest']) await auth.userAdd({ name, password: SECRET });
  await auth.userGrantRole({ user: 'root', role: 'root' });
  await auth.authEnable();
  await root.kv.put('before', '');
  const connection = new GrpcConnection(member.clientUrl);
  t.after(() => connection.close());
  const large = txnOf(Array(1900).fill({ requestPut: { key: '\x01'.repeat(1000) } }));
  for (let i = 0; i < 3; i++) assert.notEqual((await connection.unary(TXN, large)).code, 0);
  const key = '\x01'.repeat(1000);
  for (const client of [anonymous, guest]) {
    for (let round = 0; round < 10; round++) {
      await Promise.all(
        Array.from({ length: 50 }, () =>
          assert.rejects(client.kv.get(key), /permission denied|user name is empty/),
        ),
      );
    }
  }
  // These need no login, and succeed.
  await Promise.all(Array.from({ length: 50 }, () => anonymous.rpc.sasl.mechanisms()));
  await root.kv.put('after', '');
  await member.stop();

  assert.deepEqual(readdirSync(folder), ['audit.log']);
  assertBounded(path);
  const lines = linesOf(path);
  const of = (name: string, user: string) =>
    lines.filter((line) => String(line.method).endsWith(name) && line.user === user);
  const count = (some: typeof lines): number =>
    some.reduce((sum, { dropped = 1 }) => sum + Number(dropped), 0);
  assert.deepEqual(
    of('/Put', 'root').map((line) => line.key),
    ['before', 'after'],
  );
  assert.deepEqual(of('/Txn', '')[0].omitted, { compares: 0, ranges: 0, txns: 0, writes: 1899 });
  // The first Range is the probe of the test's start.
  const denied = (user: string) => of('/Range', user).filter(({ result }) => result !== 'OK');
  assert.deepEqual([denied(''), denied('guest'), of('/Mechanisms', '')].map(count), [500, 500, 50]);
  assert.equal(denied('guest')[0].key, key, 'an anonymous flood hides no rejection of a user');
  assert.ok(of('/Mechanisms', '').some(({ dropped }) => dropped));
});

test("calls over a tenant's quota or rate limit count as rejected", async (t) => {
  const path = join(temporaryFolder(t, 'audit'), 'audit.log');
  const member = await startServer(t, { flags: [`--audit-log=${path}`, '--bcrypt-cost=4'] });
  const options = { endpoints: member.clientUrl, timeoutMs: 60_000 };
  const { auth, tenant } = openClient(t, options).rpc;
  for (const name of ['root', 'quota', 'rate']) await auth.userAdd({ name, password: SECRET });
  await auth.userGrantRole({ user: 'root', role: 'root' });
  await tenant.tenantAdd({ name: 'quota', maxBytes: 500 });
  await tenant.tenantAdd({ name: 'rate', maxRps: 1 });
  for (const name of ['quota', 'rate']) await tenant.tenantAddUser({ name, user: name });
  await auth.authEnable();
  const key = btoa('k'.repeat(1000));
  // The first flood uses up the allowance for rejected requests. A lock fails in an inner call.
  const floods = [
    ['quota', 'kv/put', { key }, 250],
    ['quota', 'lock/lock', { name: key }, 20],
    ['rate', 'kv/range', { key }, 20],
  ];
  for (const [name, route, request, length] of floods) {
    const { token } = await auth.authenticate({ name, password: SECRET });
    const init = {
      method: 'POST',
      headers: { authorization: token },
      body: JSON.stringify(request),
    };
    const call = async () => (await fetch(`${member.clientUrl}/v3/${route}`, init)).text();
    await Promise.all(Array.from({ length }, call));
  }
  await member.stop();
  const summaries = linesOf(path).filter(
    ({ dropped, result }) => dropped && result === 'ResourceExhausted',
  );
  assert.deepEqual(
    new Set(summaries.map(({ method }) => method)),
    new Set(['/etcdserverpb.KV/Put', '/v3lockpb.Lock/Lock', '/etcdserverpb.KV/Range']),
  );
});
