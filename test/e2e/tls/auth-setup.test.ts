// `auth setup` with root's certificate, killed just after it has enabled authentication.

import assert from 'node:assert/strict';
import { once } from 'node:events';
import { connect, createServer } from 'node:net';
import { test } from 'node:test';
import { startEtcd } from '../../../src/embed/etcd.js';
import { Pki } from '../../harness/certs-command.js';
import { EtcdctlProcess } from '../../harness/etcdctl-process.js';
import { openClient } from '../../harness/open-client.js';

/** Returns a function that runs etcdctl with root's certificate. */
async function interruptSetup(t, clientCertAuth) {
  const pki = new Pki(t, 'm1=127.0.0.1,localhost');
  const member = await startEtcd({
    certsDir: pki.path('members/m1'),
    clientCertAuth,
    bcryptCost: 4,
  });
  t.after(() => member.stop());
  const [url] = member.endpoints;
  const certsDir = pki.path('clients/root');
  const ctl = (line, input = '', endpoint = url) =>
    new EtcdctlProcess(endpoint, `--certs-dir=${certsDir} ${line}`, input);
  const { auth } = openClient(t, { endpoints: url, certsDir, timeoutMs: 60_000 }).rpc;
  // The relay withholds the response to AuthEnable.
  const relay = createServer(async (client) => {
    const upstream = connect(Number(new URL(url).port), '127.0.0.1');
    client.on('error', () => undefined).pipe(upstream);
    for await (const chunk of upstream) {
      if ((await auth.authStatus()).enabled) break;
      client.write(chunk);
    }
    setup.child.kill('SIGKILL');
    client.destroy();
  });
  await once(relay.listen(0, '127.0.0.1'), 'listening');
  t.after(() => relay.close());
  const setup = ctl('auth setup', '', `https://127.0.0.1:${relay.address().port}`);
  await setup.fails(/^$/);
  return ctl;
}

test('a second run sets a password if the cluster ignores the certificate', async (t) => {
  const ctl = await interruptSetup(t, false);
  await ctl('auth setup').fails(/was interrupted.*add --interactive/);
  assert.match(await ctl('auth setup --interactive=false', 'new\n').output(), /Enabled/);
  assert.match(await ctl('auth setup --interactive=false', 'other\n').output(), /nothing was/);
  assert.equal(await ctl('--user=root:new user list').output(), 'root\n');
});

test('a second run ends the temporary password if the certificate is accepted', async (t) => {
  const ctl = await interruptSetup(t, true);
  assert.match(await ctl('auth setup').output(), /logs in with this client certificate/);
  assert.match(await ctl('auth setup').output(), /nothing was changed/);
});
