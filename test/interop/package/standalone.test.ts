// The files of `npm run release`. The executables run outside the checkout with no Node on the PATH.

import assert from 'node:assert/strict';
import { cpSync, readdirSync, readFileSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { startProxy } from '../../harness/proxy-process.js';
import { findCondaProgram } from '../../harness/conda-programs.js';
import { temporaryFolder } from '../../harness/folders.js';
import {
  assertProgramsStart,
  MANIFEST,
  newMember,
  releaseFolder,
  run,
} from '../../harness/installed-package.js';
import { hasGo } from '../../harness/oracles.js';
import { DEB, RPM } from './machine.js';

test('the standalone executables need no Node', async (t) => {
  const bin = temporaryFolder(t, 'standalone');
  cpSync(releaseFolder(), bin, { recursive: true });
  const [full, chart, client] = ['', '-chart', '-client'].map(
    (kind) => `etcd-ts${kind}-${MANIFEST.version}.tgz`,
  );
  await t.test('the release has the packages, the chart and checksums', () => {
    const files = [
      'LICENSES.txt',
      'etcd',
      full,
      chart,
      client,
      'etcdctl',
      'etcdutl',
      'sbom.cdx.json',
      ...(process.platform === 'linux' && hasGo() ? [DEB, RPM] : []),
    ];
    assert.deepEqual(readdirSync(bin).sort(), [...files, 'SHA256SUMS'].sort());
    const checked = run('sha256sum', ['--check', '--strict', 'SHA256SUMS'], bin).trim().split('\n');
    assert.deepEqual(checked.sort(), files.map((name) => `${name}: OK`).sort());
    const helm = findCondaProgram('helm', 'kubernetes-helm=4.2.0') ?? 'helm';
    const args = ['template', 'db', chart, '--set=image.repository=etcd-ts,allowOpenPorts=true'];
    assert.ok(run(helm, args, bin).includes(`etcd-ts:${MANIFEST.version}`));
  });
  await t.test('the executables embed a supported LTS, and no source map', () => {
    const [, node] = /Node Version: v(.*)/.exec(run('./etcd', ['--version'], bin));
    assert.match(node, /^24\./);
    const { components } = JSON.parse(readFileSync(join(bin, 'sbom.cdx.json'), 'utf8'));
    assert.equal(components.find(({ name }) => name === 'node').version, node);
    assert.match(readFileSync(join(bin, 'LICENSES.txt'), 'utf8'), /^Node.js is licensed/m);
    assert.equal(readFileSync(join(bin, 'etcd')).includes('"sourcesContent":['), false);
  });
  symlinkSync(run('sh', ['-c', 'command -v flock'], bin).trim(), join(bin, 'flock'));
  process.env.PATH = bin;

  const member = await assertProgramsStart(t, bin);
  const etcdctl = (endpoint: string, ...args: string[]): string =>
    run(
      'etcdctl',
      [`--endpoints=${endpoint}`, '--dial-timeout=60s', '--command-timeout=60s', ...args],
      bin,
    );

  for (const kind of ['gateway', 'grpc-proxy'] as const) {
    await t.test(`${kind} survives SIGHUP`, async (t) => {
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
  await t.test('etcdctl keeps a code cache, and loads its other bundles without one too', () => {
    const put = ['put', 'cached', ''];
    process.env.NODE_COMPILE_CACHE = bin;
    for (let count = 0; count < 2; count++) assert.equal(etcdctl(member.clientUrl, ...put), 'OK\n');
    assert.match(
      readdirSync(join(bin, `etcd-ts-cache-${process.geteuid()}`)).join(),
      /^etcdctl-put-/,
    );
    process.env.NODE_DISABLE_COMPILE_CACHE = '1';
    etcdctl(member.clientUrl, 'snapshot', 'save', 'backup.db');
    assert.match(etcdctl(member.clientUrl, 'snapshot', 'status', 'backup.db'), /3\.7/);
  });
  assert.deepEqual(await member.stop(), { code: null, signal: 'SIGTERM' });
});
