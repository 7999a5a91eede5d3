// The executables of `npm run release`, run outside the checkout with no Node on the PATH.

import assert from 'node:assert/strict';
import { readdirSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { startProxy } from '../e2e/proxy-process.js';
import { temporaryFolder } from './folders.js';
import { assertProgramsWork, newMember, run } from './installed-package.js';
import { ROOT } from './oracles.js';

test('the standalone executables need no Node', async (t) => {
  const bin = temporaryFolder(t, 'standalone');
  run('npm', ['run', 'release', '--', bin], ROOT);
  assert.deepEqual(readdirSync(bin).sort(), ['LICENSES.txt', 'etcd', 'etcdctl', 'etcdutl']);
  symlinkSync(run('sh', ['-c', 'command -v flock'], bin).trim(), join(bin, 'flock'));
  process.env.PATH = bin;

  const member = await assertProgramsWork(t, bin);
  const etcdctl = (endpoint: string, ...args: string[]): string =>
    run(
      'etcdctl',
      [`--endpoints=${endpoint}`, '--dial-timeout=60s', '--command-timeout=60s', ...args],
      bin,
    );

  for (const kind of ['gateway', 'grpc-proxy'] as const) {
    await t.test(kind, async (t) => {
      const endpoints = [`127.0.0.1:${member.clientPort}`];
      const proxy = await startProxy(t, 'etcd', { kind, endpoints });
      process.kill(proxy.pid, 'SIGHUP');
      assert.equal(etcdctl(proxy.address, 'get', 'a'), 'a\nb\n');
    });
  }
  await t.test('the data directory is locked', async (t) => {
    const second = await newMember(t, 'etcd');
    second.spawn([`--data-dir=${member.dataDir}`]);
    await second.untilLogged(/locked by another process/, 60_000);
  });
  await t.test('a snapshot is saved, restored and served with tracing', async (t) => {
    const restored = await newMember(t, 'etcd');
    etcdctl(member.clientUrl, 'snapshot', 'save', 'backup.db');
    run('etcdutl', ['snapshot', 'restore', 'backup.db', `--data-dir=${restored.dataDir}`], bin);
    await restored.start([
      '--enable-distributed-tracing',
      `--distributed-tracing-address=unix:${bin}/none`,
    ]);
    assert.equal(etcdctl(restored.clientUrl, 'get', 'a'), 'a\nb\n');
  });
  await t.test('authentication', () => {
    etcdctl(member.clientUrl, 'auth', 'enable');
    const get = (user: string): string => etcdctl(member.clientUrl, `--user=${user}`, 'get', 'a');
    assert.equal(get('root:secret'), 'a\nb\n');
    assert.throws(() => get('root:wrong'), /authentication failed/);
  });
  assert.deepEqual(await member.stop(), { code: null, signal: 'SIGTERM' });
  for (const line of member.logText.trim().split('\n')) {
    assert.match(JSON.parse(line).caller, /^\S+:\d+$/);
  }
});
