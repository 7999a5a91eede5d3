// Foreign clients that keep their permission lose no event while users and roles change.

import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { setTimeout as pause } from 'node:timers/promises';
import { startServer } from '../../harness/built-server.js';
import { until } from '../../harness/eventually.js';
import { openClient } from '../../harness/open-client.js';
import { findOracles, ROOT, skipWithout } from '../../harness/oracles.js';
import { runBeside } from './foreign-program.js';
import { findPythonPackages } from './python-packages.js';

const oracles = findOracles();
const patroni = findPythonPackages('patroni');
const TOKEN_EXPIRY_MS = 5000;

async function start(t: TestContext) {
  const member = await startServer(t, { flags: ['--bcrypt-cost=4', '--auth-token-ttl=3'] });
  const account = { user: 'root', password: 'p' };
  const { auth, kv } = openClient(t, { endpoints: member.clientUrl, account }).rpc;
  for (const name of ['root', 'app']) {
    await auth.userAdd({ name, password: 'p' });
    await auth.roleAdd({ name });
    await auth.userGrantRole({ user: name, role: name });
  }
  for (const range of [{ key: '/', rangeEnd: '0' }, { key: 'a' }, { key: 'b' }]) {
    await auth.roleGrantPermission({ name: 'app', perm: { ...range, permType: 2 } });
  }
  return { member, auth, kv };
}

test("clientv3, in Go's etcdctl, with two watchers on one stream", {
  skip: skipWithout(oracles),
}, async (t) => {
  const { member, auth, kv } = await start(t);
  const flags = [`--endpoints=${member.clientUrl}`, '--user=app:p', '--dial-timeout=30s'];
  const child = spawn(oracles.etcdctl, [...flags, 'watch', '-i'], {
    stdio: ['pipe', 'pipe', 'ignore'],
  });
  t.after(() => child.kill('SIGKILL'));
  child.stdin.write('watch a --rev=1\nwatch b --rev=1\n');
  let output = '';
  let expected = '';
  child.stdout.on('data', (chunk) => {
    output += chunk;
  });
  const follows = async (value: string, keys = 'ab'): Promise<void> => {
    for (const key of keys) {
      await kv.put({ key, value });
      expected += `PUT\n${key}\n${value}\n`;
      await until(() => output.length >= expected.length);
      assert.equal(output, expected);
    }
  };
  await follows('without authentication');
  await auth.authEnable();
  await follows('after auth enable');
  await pause(TOKEN_EXPIRY_MS);
  await auth.userAdd({ name: 'other', password: 'p' });
  await auth.userRevokeRole({ name: 'app', role: 'app' });
  await auth.userGrantRole({ user: 'app', role: 'app' });
  await follows('after token expiry, another user, and a quick revoke and grant');
  await auth.userChangePassword({ name: 'app', password: 'p' });
  await follows('after a new password, which the client has');
  await auth.roleRevokePermission({ role: 'app', key: 'a' });
  await kv.put({ key: 'a', value: 'secret' });
  await follows('after the other watcher has ended', 'bb');
});

test('Patroni', { skip: skipWithout(patroni) }, async (t) => {
  const { member, auth } = await start(t);
  await auth.authEnable();
  const args = [join(ROOT, 'interop/patroni/access_changes.py'), new URL(member.clientUrl).host];
  const env = { PYTHONPATH: patroni };
  await runBeside(member, { name: 'Patroni', command: 'python3', args, env, steps: 6 });
});
