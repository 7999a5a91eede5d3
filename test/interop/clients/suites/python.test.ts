// The tests that tooz, etcd3gw and aetcd ship, unchanged. They connect to localhost:2379.

import assert from 'node:assert/strict';
import { delimiter, join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { startServer } from '../../../harness/built-server.js';
import { temporaryFolder } from '../../../harness/folders.js';
import { ROOT } from '../../../harness/oracles.js';
import { enterLoopbackNetwork } from '../../../harness/own-namespaces.js';
import { outputOf } from '../../../harness/program-output.js';
import { requireTool } from '../../../harness/required-tools.js';
import { findPythonPackages, unpackPythonSource } from '../python-packages.js';

const tooz = findPythonPackages('tooz');
const aetcd = findPythonPackages('aetcd');
const aetcdSource = aetcd && unpackPythonSource('aetcd');
const skip = requireTool('pip', tooz !== undefined) || enterLoopbackNetwork();

/** Without the machine's own packages and pytest plugins, a cache, or a package's coverage options. */
const PYTEST = '-S -m pytest -q -ra -p no:cacheprovider -o addopts='.split(' ');

interface Suite {
  readonly args: readonly string[];
  readonly env: Readonly<Record<string, string>>;
  /** As in pytest's last line. They show a test that has skipped itself. */
  readonly totals: string;
}

async function runSuite(t: TestContext, { args, env, totals }: Suite): Promise<void> {
  await startServer(t, { clientPort: 2379 });
  const output = outputOf('python3', [...PYTEST, ...args], {
    cwd: temporaryFolder(t, 'pytest'),
    env: { PATH: process.env.PATH, ...env },
    timeout: 900_000,
  });
  assert.match(output, new RegExp(`^${totals}(, \\d+ warnings?)? in `, 'm'));
}

test("tooz's coordination and partitioner tests", { skip }, (t) =>
  runSuite(t, {
    args: [
      '--pyargs',
      'tooz.tests.test_coordination',
      'tooz.tests.test_partitioner::TestPartitioner',
    ],
    env: { PYTHONPATH: tooz, TOOZ_TEST_URL: 'etcd3+http://localhost:2379' },
    // The skipped tests need features that tooz's etcd driver lacks.
    totals: '70 passed, 18 skipped',
  }),
);

test("etcd3gw's tests", { skip }, (t) =>
  runSuite(t, {
    args: ['--pyargs', 'etcd3gw.tests.test_etcd3gw'],
    // tooz depends on etcd3gw, and both need the same test libraries.
    env: { PYTHONPATH: tooz },
    totals: '23 passed',
  }),
);

test("aetcd's integration tests", { skip }, (t) =>
  runSuite(t, {
    args: [join(aetcdSource, 'tests/integration')],
    // They run `etcdctl snapshot status`, which Go's etcdctl lacks.
    env: { PYTHONPATH: aetcd, PATH: [join(ROOT, 'bin'), process.env.PATH].join(delimiter) },
    // The skipped tests are for a cluster of several members.
    totals: '61 passed, 2 skipped',
  }),
);
