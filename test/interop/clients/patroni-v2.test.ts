// Patroni's own v2 driver through the loss of the etcd leader, and then a failover of its primary.

import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { test } from 'node:test';
import { startCluster } from '../../../src/embed/etcd.js';
import { ROOT, skipWithout } from '../../harness/oracles.js';
import { findPythonPackages } from './python-packages.js';

const packages = findPythonPackages('patroni');

test('Patroni fails over on the v2 API', {
  skip: skipWithout(packages),
  timeout: 240_000,
}, async (t) => {
  await using cluster = await startCluster({ enableV2: true });
  const hosts = cluster.endpoints.map((url) => new URL(url).host).join();
  const patroni = spawn('python3', [join(ROOT, 'interop/patroni/failover.py'), hosts], {
    env: { ...process.env, PYTHONPATH: packages },
  });
  t.after(() => patroni.kill());
  const log = patroni.stderr.toArray();
  const lines: string[] = [];
  for await (const line of createInterface(patroni.stdout)) {
    lines.push(line);
    if (line !== 'kill') continue;
    await (await cluster.leader()).kill();
    await cluster.leader();
    patroni.stdin.end('\n');
  }
  const expected = [
    'initialize True False',
    'register True True',
    'acquire True False',
    'configure True',
    'kill',
    "renew True a ['a', 'b']",
    'take over True False',
    'resign b True True',
  ];
  assert.deepEqual(lines, expected, `${lines.join('\n')}\n${(await log).join('')}`);
});
