// With authentication, only root and the metrics port see the tenants in a member's metrics.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { startServer } from '../harness/built-server.js';
import { freePort } from '../harness/member-process.js';
import { openClient } from '../harness/open-client.js';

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
  for (const name of ['root', 'app', 'plain']) await auth.userAdd({ name, password: 'p' });
  await auth.userGrantRole({ user: 'root', role: 'root' });
  await tenant.tenantAdd({ name: 'acquisition', maxKeys: 5 });
  await tenant.tenantAddUser({ name: 'acquisition', user: 'app' });
  assert.equal(await namesTenant(`${clientUrl}/metrics`), true);
  await auth.authEnable();

  assert.equal(await namesTenant(`${metricsUrl}/metrics`), true);
  for (const token of [undefined, 'wrong', 'Bearer wrong.99999'])
    assert.equal(await namesTenant(`${clientUrl}/metrics`, token), false);
  for (const name of ['root', 'app', 'plain']) {
    const { token } = await auth.authenticate({ name, password: 'p' });
    for (const path of ['metrics', 'console/cluster'])
      assert.equal(await namesTenant(`${clientUrl}/${path}`, `Bearer ${token}`), name === 'root');
  }
});
