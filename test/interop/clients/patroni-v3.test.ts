// Patroni's own v3 driver with a configured user. Up to 4.1.0 it reads the errors of etcd 3.5.

import assert from 'node:assert/strict';
import { join } from 'node:path';
import { test } from 'node:test';
import { startServer } from '../../harness/built-server.js';
import { ROOT, skipWithout } from '../../harness/oracles.js';
import { runBeside } from './foreign-program.js';
import { findPythonPackages } from './python-packages.js';

async function enableAuthentication(member) {
  for (const [path, request] of [
    ['user/add', { name: 'root', password: 'secret' }],
    ['role/add', { name: 'root' }],
    ['user/grant', { user: 'root', role: 'root' }],
    ['enable', {}],
  ]) {
    const body = JSON.stringify(request);
    const response = await fetch(`${member.clientUrl}/v3/auth/${path}`, { method: 'POST', body });
    assert.equal(response.status, 200, await response.text());
  }
}

for (const [folder, authentication] of [
  ['patroni-4.1.0', 'off'],
  ['patroni', 'off'],
  ['patroni', 'on'],
]) {
  const packages = findPythonPackages(folder);
  const name = `${folder} with a user, while authentication is ${authentication}`;
  test(name, { skip: skipWithout(packages) }, async (t) => {
    const member = await startServer(t, { flags: ['--bcrypt-cost=4'] });
    if (authentication === 'on') await enableAuthentication(member);
    const args = [join(ROOT, 'interop/patroni/leader_lock.py'), new URL(member.clientUrl).host];
    const env = { PYTHONPATH: packages };
    await runBeside(member, { name, command: 'python3', args, env, steps: 3 });
  });
}
