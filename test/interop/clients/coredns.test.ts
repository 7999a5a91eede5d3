// CoreDNS's etcd plugin serves a service's registrations. The Corefile and the program are those of
// the manual.

import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { Resolver } from 'node:dns/promises';
import { readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { describe, test } from 'node:test';
import { OUR_ETCD, startServer } from '../../harness/built-server.js';
import { findCondaProgram } from '../../harness/conda-programs.js';
import { eventually } from '../../harness/eventually.js';
import { temporaryFolder } from '../../harness/folders.js';
import { freePort } from '../../harness/free-port.js';
import { GO_ETCD, skip as skipGo } from '../../harness/go-etcd.js';
import { ROOT } from '../../harness/oracles.js';
import { clientOf } from '../../harness/open-client.js';

const COREDNS = findCondaProgram('coredns', 'coredns=1.8.4');
const skip = !COREDNS && 'needs CoreDNS';
const NAME = 'web.services.test';
const [, RECIPE] = readFileSync(join(ROOT, 'docs/developing/SERVICES.md'), 'utf8').split(
  '\n## Serve instances with CoreDNS\n',
);
const AsyncFunction = (async () => {}).constructor;

function blockOf(language) {
  return RECIPE.split(`\`\`\`${language}\n`)[1].split('```')[0];
}

async function startCoreDns(t, endpoint) {
  const port = await freePort();
  const corefile = join(temporaryFolder(t, 'coredns'), 'Corefile');
  const text = blockOf('text').replace('http://127.0.0.1:2379', endpoint);
  writeFileSync(corefile, text.replace(':1053', `:${port}`));
  const child = spawn(COREDNS, ['-conf', corefile], { stdio: ['ignore', 'ignore', 'inherit'] });
  t.after(() => child.kill('SIGKILL'));
  const resolver = new Resolver();
  resolver.setServers([`127.0.0.1:${port}`]);
  return resolver;
}

async function checkRecipe(t, binary) {
  const member = await startServer(t, { binary });
  const client = clientOf(t, member);
  const dns = await startCoreDns(t, member.clientUrl);
  const resolvesTo = async (...hosts) => assert.deepEqual((await dns.resolve4(NAME)).sort(), hosts);
  const isUnknown = () => assert.rejects(dns.resolve4(NAME), { code: 'ENOTFOUND' });
  await eventually(isUnknown);

  const program = new AsyncFunction('client', `${blockOf('js')}; return { web, record };`);
  const { web, record } = await program(client);
  await record.update({ zone: 'b' });
  assert.deepEqual(await dns.resolve4(NAME, { ttl: true }), [{ address: '192.0.2.1', ttl: 5 }]);
  const [{ name, port }] = await dns.resolveSrv(NAME);
  assert.deepEqual([name, port], [`192-0-2-1-8080.${NAME}`, 8080]);
  assert.deepEqual(await dns.resolve4(name), ['192.0.2.1']);
  assert.equal((await web.list())[0].address, '192.0.2.1:8080');

  let isHealthy = true;
  const health = { healthCheck: () => isHealthy, healthIntervalMs: 50 };
  await web.register('[2001:db8::3]:8080', { coreDns: true, ...health });
  assert.deepEqual(await dns.resolve6(NAME), ['2001:db8::3']);
  isHealthy = false;
  await eventually(() => assert.rejects(dns.resolve6(NAME), { code: 'ENODATA' }));

  const crashing = clientOf(t, member);
  await crashing
    .service(dirname(record.key))
    .register('192.0.2.2:8080', { coreDns: true, ttlSeconds: 5 });
  await eventually(() => resolvesTo('192.0.2.1', '192.0.2.2'));
  crashing.close();
  await member.kill9();
  await member.start();
  await eventually(() => resolvesTo('192.0.2.1'));
  await record.close();
  await isUnknown();
}

describe('CoreDNS serves a registration until it ends', { skip, concurrency: true }, () => {
  test('on etcd-ts', (t) => checkRecipe(t, OUR_ETCD));
  test('on Go etcd', { skip: skipGo }, (t) => checkRecipe(t, GO_ETCD));
});
