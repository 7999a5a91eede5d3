// Client libraries of others on our server, each used as its users do: etcd's own for Go with all
// that is built on it, `etcd3` of npm, `etcd3` of PyPI. The programs lie in interop/; each checks
// every answer that it gets. With INTEROP_OURS=interop/bin/etcd they judge the real server, and so
// themselves.

import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { MemberProcess } from '../../harness/member-process.js';
import { temporaryFolder } from '../../harness/folders.js';
import { runBeside } from './foreign-program.js';
import { findInteropProgram, OUR_ETCD, ROOT, skipWithout } from '../../harness/oracles.js';
import { findPythonPackages } from './python-packages.js';
import { requireTool } from '../../harness/required-tools.js';

const goProgram = findInteropProgram('clientv3');
const pythonPackages = findPythonPackages('etcd3-python');
const hasNpmClient = existsSync(join(ROOT, 'node_modules', 'etcd3'));

/** What Kubernetes asks of its etcd: watches tell by themselves how far they are. */
const PROGRESS = '--watch-progress-notify-interval=1s';

async function startMember(
  t: TestContext,
  name: string,
  flags: readonly string[] = [],
): Promise<MemberProcess> {
  const dataDir = join(temporaryFolder(t, name), 'data');
  const member = new MemberProcess({ binary: OUR_ETCD, dataDir, flags });
  t.after(() => member.kill9());
  await member.start();
  return member;
}

test('clientv3, etcd’s client for Go', { skip: skipWithout(goProgram) }, async (t) => {
  const member = await startMember(t, 'clientv3', [PROGRESS]);
  const args = [member.clientUrl];
  await runBeside(member, { name: 'clientv3', command: goProgram ?? '', args, steps: 15 });
});

test('etcd3 of npm', { skip: requireTool('etcd3 of npm', hasNpmClient) }, async (t) => {
  const member = await startMember(t, 'etcd3-node');
  const args = [join(ROOT, 'interop', 'etcd3-node', 'main.mjs'), member.clientUrl];
  await runBeside(member, { name: 'etcd3 of npm', command: process.execPath, args, steps: 9 });
});

test('etcd3 of PyPI', { skip: requireTool('pip', pythonPackages !== undefined) }, async (t) => {
  const member = await startMember(t, 'etcd3-python');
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
