// A member that starts without a quorum serves its probes, metrics and console, and holds the rest.

import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { once } from 'node:events';
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import http2 from 'node:http2';
import { test } from 'node:test';
import { promisify } from 'node:util';
import { caPem, serverKeyPem, serverPem } from '../harness/certificates.js';
import { foundersIn } from '../harness/cluster-processes.js';
import { until } from '../harness/eventually.js';
import { temporaryFolder } from '../harness/folders.js';
import { freePort } from '../harness/member-process.js';
import { openClient } from '../harness/open-client.js';
import { OUR_ETCD, ROOT } from '../harness/oracles.js';
import { writeFiles } from '../harness/secure-server.js';

const CONSOLE = '/console';
const RANGE = JSON.stringify({ key: btoa('a'), serializable: true });
const AUTH_UNKNOWN = /^400 .*cannot check permissions/;
const WITHHELD = [
  ...['v3/kv/range', 'v3/kv/txn', 'v3/watch', 'v3/watch/catchup', 'v3/maintenance/snapshot'],
  ...['v3/usage/keys', 'v3/lease/timetolive', 'v3/kv/%72ange', 'changes', 'defragment'],
  ...['v3/traffic/top', 'traffic'],
];

test('a member without a quorum at startup', { timeout: 180_000 }, async (t) => {
  const folder = temporaryFolder(t, 'no-quorum');
  const cluster = await foundersIn(folder, { binaries: [OUR_ETCD, OUR_ETCD] });
  t.after(() => cluster.kill9());
  const [a, b] = cluster.members;
  writeFiles(folder, { 'server.pem': serverPem, 'server.key': serverKeyPem, 'ca.pem': caPem });
  const securePort = await freePort();
  a.lastingFlags.push(
    '--initial-cluster-wait=false',
    `--listen-client-urls=${a.clientUrl},https://127.0.0.1:${securePort}`,
    `--cert-file=${folder}/server.pem`,
    `--key-file=${folder}/server.key`,
  );
  const request = async (path, init = {}) => {
    const signal = AbortSignal.timeout(30_000);
    const response = await fetch(`${a.clientUrl}${path}`, { signal, ...init });
    return `${response.status} ${await response.text()}`;
  };
  const range = (base = '') => request(`${base}/v3/kv/range`, { method: 'POST', body: RANGE });
  const startAlone = async () => {
    const fromBytes = a.hasData ? a.logBytes : 0;
    a.spawn();
    await a.untilLogged(/starting etcd server/, 60_000, fromBytes);
    assert.equal(await request('/livez'), '200 ok\n');
    assert.match(await request('/readyz'), /^503 .*linearizable_read failed: .*no leader/s);
    assert.match(await request('/health'), /^503 .*RAFT NO LEADER/);
    assert.match(await request('/metrics'), /^etcd_server_has_leader 0$/m);
    assert.match(await request('/console/'), /^200 <!doctype html>/i);
    assert.match(await request('/', { headers: { accept: 'text/html' } }), /^200 <!doctype html>/i);
    for (const name of readdirSync(join(ROOT, 'dist/bin/console')))
      assert.match(await request(`/console/${name}`), /^200 /, name);
  };

  await t.test('before its first start, it does not trust its empty auth store', async () => {
    await startAlone();
    assert.match(await request('/console/session'), /^503 .*starting for the first time/);
    assert.match(await range(CONSOLE), /^503 .*starting for the first time/);
    b.spawn();
    await a.untilServing();
    await openClient(t, { endpoints: a.clientUrl }).kv.put('a', 'kept');
    assert.match(await range(), /"count":"1"/);
    await a.stop();
    await b.kill9();
  });

  await t.test('after a restart, the console has no keys; clients wait', async () => {
    await startAlone();
    const finished = [];
    const held = range().finally(() => finished.push('gateway'));
    const session = http2.connect(a.clientUrl);
    t.after(() => session.destroy());
    const settings = once(session, 'remoteSettings').finally(() => finished.push('gRPC'));
    assert.match(await request('/console/session'), /^200 .*"hasLeader":false/);
    assert.match(await request('/console/session'), /"isStarting":true/);
    for (const route of ['cluster', 'history'])
      assert.match(await request(`/console/${route}`), /^200 /, route);
    // It cannot know whether the others have enabled authentication meanwhile.
    const post = { method: 'POST', body: RANGE, headers: { 'x-etcd-console': '1' } };
    for (const route of WITHHELD)
      assert.match(await request(`/console/${route}`, post), AUTH_UNKNOWN, route);
    // curl offers HTTP/2 and HTTP/1.1, as browsers and the kubelet do.
    const curl = [
      '-sSm30',
      `--cacert`,
      `${folder}/ca.pem`,
      `https://localhost:${securePort}/livez`,
    ];
    assert.equal((await promisify(execFile)('curl', curl)).stdout, 'ok\n');
    const status = ['endpoint', 'status', `--endpoints=${a.clientUrl}`];
    await assert.rejects(promisify(execFile)(join(ROOT, 'bin', 'etcdctl'), status), {
      stderr: /waiting for a quorum/,
    });
    assert.deepEqual(finished, []);
    b.spawn();
    assert.match(await held, /^200 .*"count":"1"/);
    await settings;
    assert.match(await range(CONSOLE), new RegExp(`^200 .*${btoa('kept')}`));
    assert.doesNotMatch(await request('/console/session'), /isStarting/);
    await until(async () => (await request('/readyz')) === '200 ok\n');
  });

  await t.test('with authentication, the console requires a login', async () => {
    const { auth } = openClient(t, { endpoints: a.clientUrl }).rpc;
    await auth.userAdd({ name: 'root', password: 'secret' });
    await auth.userGrantRole({ user: 'root', role: 'root' });
    await auth.authEnable({});
    await a.stop();
    await b.kill9();
    await startAlone();
    assert.match(await request('/console/cluster'), /^400 .*user name is empty/);
    assert.match(await range(CONSOLE), AUTH_UNKNOWN);
    const held = assert.rejects(range(), /fetch failed/);
    assert.equal(await request('/livez'), '200 ok\n');
    await a.stop();
    await held;
  });
});
