// Patroni keeps its permission, and loses no event, while users and roles change. The gRPC clients
// are in access/table.test.ts.

import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { startServer } from '../../harness/built-server.js';
import { openClient } from '../../harness/open-client.js';
import { ROOT, skipWithout } from '../../harness/oracles.js';
import { runBeside } from './foreign-program.js';
import { findPythonPackages } from './python-packages.js';

const patroni = findPythonPackages('patroni');

async function start(t: TestContext) {
  const member = await startServer(t, { flags: ['--bcrypt-cost=4', '--auth-token-ttl=3'] });
  const account = { user: 'root', password: 'p' };
  const { auth } = openClient(t, { endpoints: member.clientUrl, account }).rpc;
  for (const name of ['root', 'app']) {
    await auth.userAdd({ name, password: 'p' });
    await auth.roleAdd({ name });
    await auth.userGrantRole({ user: name, role: name });
  }
  await auth.roleGrantPermission({ name: 'app', perm: { key: '/', rangeEnd: '0', permType: 2 } });
  return { member, auth };
}

test('Patroni', { skip: skipWithout(patroni) }, async (t) => {
  const { member, auth } = await start(t);
  await auth.authEnable();
  const args = [join(ROOT, 'interop/patroni/access_changes.py'), new URL(member.clientUrl).host];
  const env = { PYTHONPATH: patroni };
  await runBeside(member, { name: 'Patroni', command: 'python3', args, env, steps: 7 });
});
