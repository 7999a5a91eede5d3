// With authentication, only root and the metrics port see the tenants in a member's metrics.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { OUR_ETCD, startServer } from '../harness/built-server.js';
import { Pki } from '../harness/certs-command.js';
import { EtcdctlProcess } from '../harness/etcdctl-process.js';
import { freePort } from '../harness/member-process.js';
import { openClient } from '../harness/open-client.js';
import { outputOf } from '../harness/program-output.js';
import { startProxy } from '../harness/proxy-process.js';

async function addTenant({ auth, tenant }) {
  for (const name of ['root', 'app', 'plain']) await auth.userAdd({ name, password: 'p' });
  await auth.userGrantRole({ user: 'root', role: 'root' });
  await tenant.tenantAdd({ name: 'acquisition', maxKeys: 5 });
  await tenant.tenantAddUser({ name: 'acquisition', user: 'app' });
}

test('the client port and the console name tenants only to root', async (t) => {
  const metricsUrl = `http://127.0.0.1:${await freePort()}`;
  const flags = ['--bcrypt-cost=4', `--listen-metrics-urls=${metricsUrl}`];
  const { clientUrl } = await startServer(t, { flags });
  const { auth, tenant } = openClient(t, { endpoints: clientUrl }).rpc;
  const namesTenant = async (url, authorization) => {
    const response = await fetch(url, { headers: authorization ? { authorization } : {} });
    const page = await response.text();
    assert.match(page, /process_|etcd_server_/);
    return /etcd_tenant_|acquisition/.test(page);
  };
  await addTenant({ auth, tenant });
  assert.equal(await namesTenant(`${clientUrl}/metrics`), true);
  await auth.authEnable();

  const proxy = await startProxy(t, OUR_ETCD, { kind: 'grpc-proxy', endpoints: [clientUrl] });
  const urls = [
    `${clientUrl}/metrics`,
    `${clientUrl}/console/cluster`,
    `http://${proxy.address}/metrics`,
  ];
  assert.equal(await namesTenant(`${metricsUrl}/metrics`), true);
  for (const token of [undefined, 'wrong', 'Bearer wrong.99999'])
    assert.equal(await namesTenant(`${clientUrl}/metrics`, token), false);
  for (const name of ['root', 'app', 'plain']) {
    const { token } = await auth.authenticate({ name, password: 'p' });
    for (const url of urls)
      assert.equal(await namesTenant(url, `Bearer ${token}`), name === 'root');
  }
});

test('a scraper is root by its certificate', async (t) => {
  const pki = new Pki(t, 'm1=127.0.0.1');
  pki.run('add-client plain');
  const secureUrl = `https://127.0.0.1:${await freePort()}`;
  const clientPort = await freePort();
  const plainUrl = `http://127.0.0.1:${clientPort}`;
  const flags = [
    '--bcrypt-cost=4',
    `--listen-client-urls=${plainUrl},${secureUrl}`,
    `--cert-file=${pki.path('members/m1/server.crt')}`,
    `--key-file=${pki.path('members/m1/server.key')}`,
    `--trusted-ca-file=${pki.path('ca/ca.crt')}`,
    '--client-cert-auth',
  ];
  await startServer(t, { flags, clientPort });
  const { rpc } = openClient(t, { endpoints: plainUrl });
  await addTenant(rpc);
  await rpc.auth.authEnable();
  for (const name of ['root', 'plain']) {
    const file = (suffix) => pki.path(`clients/${name}/${suffix}`);
    const identity = ['--cert', file('client.crt'), '--key', file('client.key')];
    const args = ['-sf', '--cacert', file('ca.crt'), ...identity, `${secureUrl}/metrics`];
    assert.equal(outputOf('curl', args).includes('acquisition'), name === 'root');
  }
});

test('doctor reports a refused tenant to every user, and names it to root', async (t) => {
  const flags = ['--bcrypt-cost=4', '--quota-backend-bytes=4000000'];
  const { clientUrl: endpoints } = await startServer(t, { flags });
  const { rpc } = openClient(t, { endpoints });
  await addTenant(rpc);
  await rpc.auth.authEnable();
  const { kv } = openClient(t, { endpoints, account: { user: 'app', password: 'p' } });
  await assert.rejects(async () => {
    for (let i = 0; i < 1000; i++) await kv.put('k', 'x'.repeat(20_000));
  }, /too full for tenant writes/);
  for (const [user, subject] of [
    ['root', 'tenant acquisition'],
    ['plain', 'one or more tenants, whose names only root sees,'],
  ]) {
    const doctor = new EtcdctlProcess(endpoints, `doctor --user=${user}:p`);
    await doctor.fails(/^/);
    assert.match(
      doctor.stdout.replace(/\s+/g, ' '),
      new RegExp(`writes of ${subject} are refused`),
    );
  }
});
