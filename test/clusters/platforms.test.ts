// The programs under the injected rules of macOS and Windows.

import assert from 'node:assert/strict';
import { dirname } from 'node:path';
import { type TestContext, test } from 'node:test';
import { failCalls } from '../harness/disks/disk-fault.js';
import { newMember, run } from '../harness/installed-package.js';
import { OUR_ETCD, ROOT } from '../harness/oracles.js';
import { exerciseStorage } from './platform-scenario.js';
import { requireTool } from '../harness/required-tools.js';

const skip = requireTool('strace');

/** Applies to the child processes of this test. */
function imitate(t: TestContext, platform: 'darwin' | 'win32'): void {
  const { NODE_OPTIONS = '' } = process.env;
  const preload = new URL('../doubles/foreign-platform.js', import.meta.url);
  process.env.FOREIGN_PLATFORM = platform;
  process.env.NODE_OPTIONS = `${NODE_OPTIONS} --import=${preload}`;
  t.after(() => Object.assign(process.env, { NODE_OPTIONS }));
}

function ctl(url: string, ...args: string[]): string {
  return run(
    'bin/etcdctl',
    [`--endpoints=${url}`, '--dial-timeout=60s', '--command-timeout=60s', ...args],
    ROOT,
  );
}

test('Windows: snapshots, defragmentation, locking, backup and WAL rollover', async (t) => {
  imitate(t, 'win32');
  await exerciseStorage(t, dirname(OUR_ETCD));
});

test('macOS: a write is acknowledged only after fdatasync of the WAL', { skip }, async (t) => {
  imitate(t, 'darwin');
  const member = await newMember(t, OUR_ETCD);
  await member.start(['--socket-reuse-port']);
  assert.match(member.logText, /"warn".*ignoring --socket-reuse-port/);
  assert.equal(ctl(member.clientUrl, 'put', 'a', '1'), 'OK\n');
  const paths = [`${member.dataDir}/member/wal/0000000000000000-0000000000000000.wal`];
  await failCalls(t, Number(member.pid), { calls: 'fdatasync', error: 'EIO', paths });
  const request = { method: 'POST', body: '{"key":"YQ=="}' };
  const response = await fetch(`${member.clientUrl}/v3/kv/put`, request).catch(() => undefined);
  assert.notEqual(response?.status, 200);
  await member.untilLogged(/fdatasync .*\.wal: EIO/, 30_000);
});

test('macOS: the descriptor limit is found without /proc', (t) => {
  imitate(t, 'darwin');
  const url = new URL('../../src/host/node/node-limits.js', import.meta.url);
  const script = `import('${url}').then((m) => console.log(String(m.nodeLimits.openFilesMax())))`;
  const args = ['-c', 'ulimit -n 300; exec "$0" -e "$1"', process.execPath, script];
  assert.equal(run('sh', args, ROOT), '300\n');
});

for (const error of ['EPERM', 'EINVAL', 'EIO']) {
  const isFatal = error === 'EIO';
  test(`${error} from a directory sync is ${isFatal ? 'fatal' : 'tolerated'}`, {
    skip,
  }, async (t) => {
    const member = await newMember(t, OUR_ETCD);
    await member.start();
    const paths = [`${member.dataDir}/member/snap`];
    await failCalls(t, Number(member.pid), { calls: 'fsync', error, paths });
    const url = `${member.clientUrl}/v3/maintenance/defragment`;
    const response = await fetch(url, { method: 'POST', body: '{}' }).catch(() => undefined);
    assert.equal(response?.status !== 200, isFatal);
    assert.equal(await member.isServing(), !isFatal);
  });
}
