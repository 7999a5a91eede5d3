// Release 0.7.0 has no read-only users of tenants, and treats them as ordinary users.

import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { join } from 'node:path';
import { test } from 'node:test';
import { promisify } from 'node:util';
import { startCluster } from '../harness/cluster-processes.js';
import { ROOT } from '../harness/oracles.js';
import { checkoutOf } from '../harness/release-checkout.js';
import { requireTool } from '../harness/required-tools.js';
import { etcdctl } from '../harness/stored-data.js';

const OLD = checkoutOf('398535d3');
const skip = requireTool('the git history', OLD !== undefined);
const USERS = ['root', 'app', 'viewer'];
const [asRoot, asApp, asViewer] = USERS.map(
  (user) => (member, line) => etcdctl(member, `--user=${user}:secret`, ...line.split(' ')),
);

test("a member of 0.7.0 gives a tenant's read-only user no more", { skip }, async (t) => {
  const binaries = [ROOT, OLD].map((root) => join(root, 'bin', 'etcd'));
  const [current, old] = (await startCluster(t, { binaries, flags: ['--bcrypt-cost=4'] })).members;
  for (const user of USERS) etcdctl(current, 'user', 'add', `${user}:secret`);
  etcdctl(current, 'auth', 'enable');
  asRoot(current, 'tenant add shop --max-keys=9 --max-bytes=1MB');
  asRoot(current, 'tenant add-user shop app');
  asRoot(current, 'tenant add-user shop viewer --read-only');
  asApp(current, 'put a kept');
  const [, prefix] = /Prefix: (.*)/.exec(asRoot(current, 'tenant get shop'));
  const [, lease] = asApp(current, 'lease grant 600').split(' ');
  const stored = (BigInt(`0x${lease}`) ^ BigInt(`0x${prefix.split('/')[2]}`)).toString(16);
  const writes = ['a', `${prefix}a`].flatMap((key) => [
    `put ${key} v`,
    `del ${key}`,
    `incr ${key}n`,
  ]);
  for (const line of [...writes, 'get _ --prefix', `lease revoke ${stored}`, 'compact 2'])
    assert.throws(() => asViewer(old, line), /permission denied/, line);
  assert.throws(() => asRoot(old, 'tenant add-user shop viewer --read-only'), /0\.8\.0 or later/);
  assert.match(asRoot(old, 'tenant get shop'), /Status: active/);

  // The old member leaves the role of the readers behind.
  const flags = [
    `--endpoints=${old.clientUrl}`,
    '--user=root:secret',
    '--dial-timeout=60s',
    '--command-timeout=60s',
  ];
  const args = [...flags, 'tenant', 'delete', 'shop'];
  const { stderr: undo } = await promisify(execFile)(join(ROOT, 'bin', 'etcdctl'), args);
  asRoot(current, 'tenant add shop');
  assert.throws(() => asViewer(current, 'get a'), /permission denied/);
  asRoot(current, 'tenant delete shop');
  for (const [, line] of undo.matchAll(/etcdctl ([^"\n]+)/g)) asRoot(current, line);
  assert.equal(asViewer(current, 'get a'), 'a\nkept\n');
});
