// CoreDNS's etcd plugin serves the records that services register under their leases.

import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { Resolver } from 'node:dns/promises';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { startServer } from '../../harness/built-server.js';
import { findCondaProgram } from '../../harness/conda-programs.js';
import { eventually } from '../../harness/eventually.js';
import { temporaryFolder } from '../../harness/folders.js';
import { freePort } from '../../harness/free-port.js';
import { clientOf } from '../../harness/open-client.js';

const COREDNS = findCondaProgram('coredns', 'coredns=1.8.4');
const skip = !COREDNS && 'needs CoreDNS';
const NAME = 'web.services.test';

async function startCoreDns(t, endpoint) {
  const port = await freePort();
  const corefile = join(temporaryFolder(t, 'coredns'), 'Corefile');
  writeFileSync(
    corefile,
    `services.test:${port} {
      bind 127.0.0.1
      etcd {
        endpoint ${endpoint}
      }
    }`,
  );
  const child = spawn(COREDNS, ['-conf', corefile], { stdio: ['ignore', 'ignore', 'inherit'] });
  t.after(() => child.kill('SIGKILL'));
  const resolver = new Resolver();
  resolver.setServers([`127.0.0.1:${port}`]);
  return resolver;
}

test('CoreDNS serves a registration until its lease ends', { skip }, async (t) => {
  const member = await startServer(t);
  const { kv, rpc } = clientOf(t, member);
  const dns = await startCoreDns(t, member.clientUrl);
  const register = async (instance, host, ttl) => {
    const { id } = await rpc.lease.leaseGrant({ ttl });
    const record = JSON.stringify({ host, port: 8080 });
    await kv.put(`/skydns/test/services/web/${instance}`, record, { lease: id });
    return id;
  };
  const resolvesTo = async (...hosts) => assert.deepEqual((await dns.resolve4(NAME)).sort(), hosts);
  const isUnknown = () => assert.rejects(dns.resolve4(NAME), { code: 'ENOTFOUND' });
  await eventually(isUnknown);

  const lasting = await register('a', '192.0.2.1', 600);
  const [{ name, port }] = await dns.resolveSrv(NAME);
  assert.deepEqual([name, port], [`a.${NAME}`, 8080]);
  await register('b', '192.0.2.2', 5);
  await resolvesTo('192.0.2.1', '192.0.2.2');

  await member.kill9();
  await member.start();
  await eventually(() => resolvesTo('192.0.2.1'));
  await rpc.lease.leaseRevoke({ id: lasting });
  await isUnknown();
});
