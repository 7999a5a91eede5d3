// Members, etcdctl and the client library at IPv6 addresses with a zone. The test runs itself again
// in a network namespace, whose loopback interface has these addresses.

import assert from 'node:assert/strict';
import { execFile, spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import { test } from 'node:test';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { temporaryFolder } from '../harness/folders.js';
import { openClient } from '../harness/open-client.js';
import { OUR_ETCD } from '../harness/oracles.js';
import { requireTool } from '../harness/required-tools.js';

const run = promisify(execFile);
const SET_UP = 'ip link set lo up && for n in 1 2; do ip addr add fe80::$n/64 dev lo nodad; done';
const IN_NAMESPACE = ['--net', 'sh', '-c', `${SET_UP} && exec "$0" "$@"`];
const skip = requireTool(
  'namespaces',
  spawnSync('unshare', [...IN_NAMESPACE, 'true']).status === 0,
);

test('a TLS cluster serves at link-local addresses', { skip }, async (t) => {
  if (process.env.IN_NAMESPACES === undefined) {
    const env = { ...process.env, IN_NAMESPACES: '1', NODE_TEST_CONTEXT: undefined };
    const args = [...IN_NAMESPACE, process.execPath, fileURLToPath(import.meta.url)];
    await run('unshare', args, { env }).catch(({ stdout }) => assert.fail(stdout));
    return;
  }
  const stops = [];
  t.after(() => Promise.all(stops.map((stop) => stop())));
  const cwd = temporaryFolder(t, 'zones');
  await run(`${OUR_ETCD}utl`, ['certs', 'init', 'a=fe80::1,fe80::2', 'b=fe80::2%lo,fe80::1'], {
    cwd,
  });
  // A zone is the name or the index of an interface.
  const cluster = '--initial-cluster=a=https://[fe80::1%25lo]:2380,b=https://[fe80::2%251]:2380';
  for (const [name, address] of Object.entries({ a: 'fe80::1%lo', b: '[fe80::2%251]' })) {
    const flags = [`--certs-dir=pki/members/${name}`, `--advertise-address=${address}`];
    const member = spawn(OUR_ETCD, [`--name=${name}`, cluster, ...flags], { cwd, stdio: 'ignore' });
    const exit = once(member, 'exit');
    stops.push(() => member.kill('SIGKILL') && exit);
  }
  const certsDir = join(cwd, 'pki/clients/root');
  for (const endpoints of ['https://[fe80::1%25lo]:2379', '[fe80::2%lo]:2379', '[fe80::1%1]'])
    await openClient(t, { endpoints, certsDir, timeoutMs: 20_000 }).kv.get('k');
  const etcdctl = (...args) =>
    run(`${OUR_ETCD}ctl`, [`--certs-dir=${certsDir}`, '--endpoints=[fe80::1%25lo]:2379', ...args]);
  assert.match((await etcdctl('endpoint', 'status', '--cluster')).stdout, /fe80::2%251/);
  // A Go member cannot parse this URL, so it must not enter the log.
  await assert.rejects(
    etcdctl('member', 'add', 'c', '--learner', '--peer-urls=https://[fe80::3%lo]:2380'),
    /member URLs are invalid/,
  );
});
