// Client libraries of others on our server, each used as its users do: etcd's own for Go with all
// that is built on it, `etcd3` of npm, `etcd3` and `etcd3gw` of PyPI. The programs lie in interop/; each checks
// every answer that it gets. With INTEROP_OURS=interop/bin/etcd they judge the real server, and so
// themselves.

import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { runBeside } from './foreign-program.js';
import { findInteropProgram, ROOT, skipWithout } from '../../harness/oracles.js';
import { findPythonPackages } from './python-packages.js';
import { requireTool } from '../../harness/required-tools.js';
import { startServer } from '../../harness/built-server.js';

const goProgram = findInteropProgram('clientv3');
const pythonPackages = findPythonPackages('etcd3-python');
const gatewayPackages = findPythonPackages('etcd3gw');
const hasNpmClient = existsSync(join(ROOT, 'node_modules', 'etcd3'));

/** What Kubernetes asks of its etcd: watches tell by themselves how far they are. */
const PROGRESS = '--watch-progress-notify-interval=1s';

test('clientv3, etcd’s client for Go', { skip: skipWithout(goProgram) }, async (t) => {
  const member = await startServer(t, { flags: [PROGRESS] });
  const args = [member.clientUrl];
  await runBeside(member, { name: 'clientv3', command: goProgram ?? '', args, steps: 15 });
});

test('etcd3 of npm', { skip: requireTool('etcd3 of npm', hasNpmClient) }, async (t) => {
  const member = await startServer(t);
  const args = [join(ROOT, 'interop', 'etcd3-node', 'main.mjs'), member.clientUrl];
  await runBeside(member, { name: 'etcd3 of npm', command: process.execPath, args, steps: 9 });
});

test('etcd3 of PyPI', { skip: requireTool('pip', pythonPackages !== undefined) }, async (t) => {
  const member = await startServer(t);
  await runBeside(member, {
    name: 'etcd3 of PyPI',
    command: 'python3',
    args: [join(ROOT, 'interop', 'etcd3-python', 'main.py'), String(member.clientPort)],
    env: {
      PYTHONPATH: pythonPackages ?? '',
      // Its generated messages are older than the compiled protobuf accepts.
      PROTOCOL_BUFFERS_PYTHON_IMPLEMENTATION: 'python',
    },
    steps: 8,
  });
});

test('etcd3gw of PyPI', { skip: requireTool('pip', gatewayPackages !== undefined) }, async (t) => {
  const member = await startServer(t);
  const args = [join(ROOT, 'interop', 'etcd3gw', 'main.py'), String(member.clientPort)];
  const env = { PYTHONPATH: gatewayPackages ?? '' };
  await runBeside(member, { name: 'etcd3gw', command: 'python3', args, env, steps: 4 });
});
