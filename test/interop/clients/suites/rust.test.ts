// The tests of Rust's etcd-client crate, unchanged. They connect to localhost:2379.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { startServer } from '../../../harness/built-server.js';
import { clientOf } from '../../../harness/open-client.js';
import { enterLoopbackNetwork } from '../../../harness/own-namespaces.js';
import { outputOf } from '../../../harness/program-output.js';
import { findRustPrograms } from '../rust-programs.js';

const programs = findRustPrograms();
const skip = programs ? enterLoopbackNetwork() : 'needs Cargo and protoc';

/** The tests wait for tokens to expire, and expect RangeStream to split a small response. */
const SERVER_FLAGS = ['--auth-token-ttl=2', '--max-request-bytes=10240', '--bcrypt-cost=4'];
/** The ignored tests need etcd 3.7, except test_cluster, which needs the crate's Compose hosts. */
const SELECTION = ['--include-ignored', '--skip=test_cluster', '--test-threads=1'];

test("the tests of Rust's etcd-client", { skip }, async (t) => {
  const member = await startServer(t, { clientPort: 2379, flags: SERVER_FLAGS });
  const { auth } = clientOf(t, member).rpc;
  await auth.userAdd({ name: 'root', password: 'rootpwd' });
  await auth.userGrantRole({ user: 'root', role: 'root' });
  for (const [name, count] of Object.entries({ client: 27, namespace: 1 })) {
    const output = outputOf(programs[name], SELECTION, { timeout: 600_000 });
    assert.ok(output.includes(`test result: ok. ${count} passed; 0 failed; 0 ignored`), output);
  }
});
