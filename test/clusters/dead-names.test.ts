// Members and etcdctl while lookups of a host name go unanswered. The test runs itself again in
// network and mount namespaces, where its own name server is the only one.

import assert from 'node:assert/strict';
import { execFile, spawnSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { serveNames } from '../harness/name-server.js';
import { temporaryFolder } from '../harness/folders.js';
import { ROOT } from '../harness/oracles.js';
import { until } from '../harness/eventually.js';
import { requireTool } from '../harness/required-tools.js';
import { newMember } from '../harness/built-server.js';
import { clientOf } from '../harness/open-client.js';

const run = promisify(execFile);
const NAMES = ['first', 'second', 'third'];
/** Far less than the minute that one call of getaddrinfo takes with the test's resolv.conf. */
const PROMPT_MS = 25_000;
const mayUnshare = spawnSync('unshare', ['--net', '--mount', 'true']).status === 0;
const skip = requireTool('namespaces', mayUnshare);

async function runInNamespaces(t): Promise<void> {
  const resolver = join(temporaryFolder(t, 'resolver'), 'resolv.conf');
  writeFileSync(resolver, 'nameserver 127.0.0.1\nsearch ex.test\noptions timeout:30 attempts:2\n');
  const script = 'ip link set lo up && mount --bind "$0" /etc/resolv.conf && exec "$1" "$2"';
  const words = [script, resolver, process.execPath, fileURLToPath(import.meta.url)];
  const env = { ...process.env, IN_NAMESPACES: '1', NODE_TEST_CONTEXT: undefined };
  await run('unshare', ['--net', '--mount', 'sh', '-c', ...words], { env }).catch(({ stdout }) =>
    assert.fail(stdout),
  );
}

async function promptly(what: string, work: Promise<unknown>): Promise<void> {
  const late = sleep(PROMPT_MS, 'late', { ref: false });
  assert.notEqual(await Promise.race([work, late]), 'late', what);
}

test('a dead name delays neither other lookups nor an exit', { skip }, async (t) => {
  if (process.env.IN_NAMESPACES === undefined) return runInNamespaces(t);
  let unanswered: number | undefined;
  const hosts = { all: NAMES.map((name) => ({ name: `${name}.ex.test`, port: 0 })) };
  await serveNames(t, hosts, 53, (query) => {
    const isDead = unanswered !== undefined && query.includes('first');
    if (isDead) unanswered++;
    return isDead;
  });
  const urls = NAMES.map((name, i) => `http://${name}:${2380 + i}`);
  const members = NAMES.map((name, i) =>
    newMember(t, {
      ...{ name, peerPort: 2380 + i },
      initialCluster: NAMES.map((each, at) => `${each}=${urls[at]}`).join(),
      flags: [`--initial-advertise-peer-urls=${urls[i]}`],
    }),
  );
  await Promise.all(members.map((member) => member.start()));
  const [first, second, third] = members;
  unanswered = 0;
  await first.kill9();
  // Each of the two members has one lookup in flight, with an A and an AAAA query.
  await until(() => unanswered >= 4);
  await sleep(5000);

  const client = clientOf(t, third);
  // The pause outlasts the peer connections, so both members look each other up again.
  process.kill(second.pid, 'SIGSTOP');
  await sleep(7000);
  process.kill(second.pid, 'SIGCONT');
  const write = () => client.kv.put('k', 'v', { timeoutMs: 1000 }).catch(() => false);
  await promptly('the quorum returns', until(write));
  await promptly('a member exits', third.stop());
  const etcdctl = ['--endpoints=first:2379', '--command-timeout=1s', 'get', 'k'];
  await promptly(
    'etcdctl exits',
    assert.rejects(run(join(ROOT, 'bin', 'etcdctl'), etcdctl), /deadline exceeded/),
  );
  // The library's lookup holds a thread, so this program cannot exit by itself.
  const program = `
    const get = (endpoints, timeoutMs) =>
      new (require('etcd-ts').Client)({ endpoints, timeoutMs }).kv.get('k', { serializable: true });
    Promise.allSettled(Array.from({ length: 8 }, () => get('first:2379', 500)))
      .then(() => get('second:${new URL(second.clientUrl).port}', 60000))
      .then(() => process.kill(process.pid));`;
  await promptly(
    'the library resolves another name',
    assert.rejects(run(process.execPath, ['-e', program], { cwd: ROOT }), { signal: 'SIGTERM' }),
  );
});
