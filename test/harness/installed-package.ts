// Installs the package outside the checkout, and checks that an installation serves requests.

import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { existsSync, readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { TestContext } from 'node:test';
import { freePort, MemberProcess } from './member-process.js';
import { temporaryFolder } from './folders.js';
import { IdentityProvider } from './identity-provider.js';
import { buildAlone, ROOT } from './oracles.js';

const TIMEOUT_MS = 400_000;
export const MANIFEST = JSON.parse(readFileSync(join(ROOT, 'package.json'), 'utf8'));
export const BUN = `@oven/bun-linux-${process.arch === 'x64' ? 'x64-baseline' : 'aarch64'}`;
export const BUN_VERSION = '1.4.5';

/** Returns the standard output of a command that must succeed. */
export function run(command: string, args: readonly string[], cwd: string): string {
  const result = spawnSync(command, args, { cwd, encoding: 'utf8', timeout: TIMEOUT_MS });
  const output = `${result.error ?? ''}${result.stdout}${result.stderr}`;
  assert.equal(result.status, 0, `${command} ${args.join(' ')}: ${output}`);
  return result.stdout;
}

export function npmInstall(args: readonly string[], cwd: string): void {
  run('npm', ['install', '--prefer-offline', '--no-audit', '--no-fund', ...args], cwd);
}

export function emptyProject(t: TestContext): string {
  const project = temporaryFolder(t, 'a project');
  writeFileSync(join(project, 'package.json'), '{ "private": true, "type": "module" }');
  return project;
}

/** The path of a tarball. All test files share them, until a file that they contain changes. */
export function tarball(name = 'etcd-ts'): string {
  const folder = packed('packages', 'node', ['tools/build-packages.mjs']);
  return join(folder, `${name}-${MANIFEST.version}.tgz`);
}

/** The output of `npm run release`, shared like the tarballs. Tests must not write to it. */
export function releaseFolder(): string {
  return packed(`test-release-${MANIFEST.version}`, 'npm', ['run', 'release', '--']);
}

function packed(name: string, command: string, args: readonly string[]): string {
  const folder = join(ROOT, 'dist', name);
  const stamp = `${folder}.packed`;
  const isCurrent = (): boolean => existsSync(folder) && changedMs(stamp) > newestInputMs();
  if (!isCurrent()) {
    buildAlone(() => {
      if (isCurrent()) return;
      run(command, [...args, folder], ROOT);
      writeFileSync(stamp, '');
    });
  }
  return folder;
}

function changedMs(path: string): number {
  const stats = statSync(path, { throwIfNoEntry: false });
  const names = stats?.isDirectory() ? readdirSync(path) : [];
  return Math.max(stats?.mtimeMs ?? 0, ...names.map((name) => changedMs(join(path, name))));
}

function newestInputMs(): number {
  const inputs = [...MANIFEST.files, 'package.json', 'src', 'tools'];
  return Math.max(...inputs.map((name) => changedMs(join(ROOT, name))));
}

/** A member with free ports that has not been started. It is killed when the test ends. */
export async function newMember(
  t: TestContext,
  binary: string,
  env: Record<string, string> = {},
): Promise<MemberProcess> {
  t.after(() => member.kill9());
  const cwd = temporaryFolder(t, 'installed');
  const member = new MemberProcess({ binary, cwd, env, dataDir: join(cwd, 'data') });
  await member.choosePorts();
  return member;
}

/** Runs the programs in `bin` with a YAML file, a password, OIDC and the console. Leaves etcd running. */
export async function assertProgramsWork(t: TestContext, bin: string): Promise<MemberProcess> {
  const member = await newMember(t, join(bin, 'etcd'));
  const provider = new IdentityProvider(await freePort());
  t.after(() => provider.stop());
  await provider.start();
  const config = [
    'name: from-yaml',
    `data-dir: ${member.dataDir}`,
    `listen-client-urls: ${member.clientUrl}`,
    `advertise-client-urls: ${member.clientUrl}`,
    `listen-peer-urls: ${member.peerUrl}`,
    'enable-grpc-gateway: true',
    `oidc-issuer: ${provider.issuer}`,
    'oidc-audience: etcd',
    'oidc-allow-root: true',
  ];
  writeFileSync(`${member.dataDir}.yaml`, config.join('\n'));
  await member.start([`--config-file=${member.dataDir}.yaml`]);
  const etcdctl = (...args: string[]): string =>
    run(
      join(bin, 'etcdctl'),
      [`--endpoints=${member.clientUrl}`, '--dial-timeout=60s', '--command-timeout=60s', ...args],
      bin,
    );
  assert.match(member.logText, /"name":"from-yaml"/);
  assert.equal(etcdctl('put', 'a', 'b'), 'OK\n');
  assert.equal(etcdctl('get', 'a'), 'a\nb\n');
  assert.equal(etcdctl('user', 'add', 'root:secret'), 'User root created\n');
  etcdctl('snapshot', 'save', `${member.dataDir}.db`);
  assert.match(etcdctl('snapshot', 'status', `${member.dataDir}.db`), /^\w+, 2, /);
  etcdctl('auth', 'enable');
  const headers = { authorization: await provider.tokenFor('root') };
  const disabled = await fetch(`${member.clientUrl}/v3/auth/disable`, {
    method: 'POST',
    headers,
    body: '{}',
  });
  assert.equal(disabled.status, 200, await disabled.text());
  assert.match(await (await fetch(`${member.clientUrl}/console/`)).text(), /console\.js/);
  const manual = await (await fetch(`${member.clientUrl}/console/manual.json`)).json();
  assert.match(manual.texts['docs/README.md'], /^# etcd-ts manual/);
  assert.match(run(join(bin, 'etcdutl'), ['version'], bin), /etcdutl version: 3\.7/);
  // The member is not an S3 server, but its response shows that the S3 driver has loaded.
  const list = ['backup', 'list', `s3://bucket?endpoint=${member.clientUrl}`];
  const aws = ['AWS_ACCESS_KEY_ID=a', 'AWS_SECRET_ACCESS_KEY=b', 'AWS_EC2_METADATA_DISABLED=true'];
  assert.throws(
    () => run('/usr/bin/env', ['-u', 'AWS_PROFILE', ...aws, join(bin, 'etcdutl'), ...list], bin),
    /cannot list .*\(HTTP 404\)/,
  );
  return member;
}
