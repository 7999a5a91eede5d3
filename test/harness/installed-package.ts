// Installs the package outside the checkout, and checks that an installation serves requests.

import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { existsSync, readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { TestContext } from 'node:test';
import { MemberProcess } from './member-process.js';
import { temporaryFolder } from './folders.js';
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

/** A repository with the files of the working tree, including uncommitted changes. */
export function unbuiltClone(t: TestContext): string {
  const clone = temporaryFolder(t, 'clone');
  run('git', ['init', '--quiet'], clone);
  run('git', [`--work-tree=${ROOT}`, 'add', '--all'], clone);
  const author = ['-c', 'user.name=test', '-c', 'user.email=test@localhost'];
  run('git', [...author, 'commit', '--quiet', '--no-gpg-sign', '--message=test'], clone);
  // The default of Git for Windows, which .gitattributes must override.
  run('git', ['-c', 'core.autocrlf=true', 'checkout', '--quiet', '.'], clone);
  return clone;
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

/** Shows that an installer has linked the launchers in `bin` to their bundles. Leaves etcd running. */
export async function assertProgramsStart(t: TestContext, bin: string): Promise<MemberProcess> {
  const member = await newMember(t, join(bin, 'etcd'));
  await member.start();
  const flags = [`--endpoints=${member.clientUrl}`, '--dial-timeout=60s', '--command-timeout=60s'];
  const etcdctl = (...args: string[]): string =>
    run(join(bin, 'etcdctl'), [...flags, ...args], bin);
  assert.equal(etcdctl('put', 'a', 'b'), 'OK\n');
  assert.equal(etcdctl('get', 'a'), 'a\nb\n');
  assert.equal((await fetch(`${member.clientUrl}/console/manual.css`)).status, 200);
  assert.match(run(join(bin, 'etcdutl'), ['version'], bin), /etcdutl version: 3\.7/);
  return member;
}
