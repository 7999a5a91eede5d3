// Each way to install that INSTALL.md describes, with each package manager that it names. The test
// installs the package managers from npm.

import assert from 'node:assert/strict';
import { existsSync, realpathSync, rmSync, writeFileSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { pathToFileURL } from 'node:url';
import { temporaryFolder } from '../../harness/folders.js';
import {
  assertProgramsStart,
  BUN,
  BUN_VERSION,
  emptyProject,
  MANIFEST,
  npmInstall,
  run,
  tarball,
  unbuiltClone,
} from '../../harness/installed-package.js';
import { ROOT } from '../../harness/oracles.js';

const NPM_VERSIONS = ['10.9.11', '11.19.1', '12.2.3'];
const PNPM = 'pnpm@12.31.0';

const CONSUMER = `
import { Client } from 'etcd-ts';
import { startEtcd } from 'etcd-ts/embed';
import { Raft } from 'etcd-ts/raft';
console.log(typeof Client, typeof startEtcd, typeof Raft);
`;

// `npm test` exports its own paths and settings, which a user's shell does not have.
for (const name of Object.keys(process.env)) {
  if (/^npm_(?!config_(cafile|cache|registry)$)/.test(name)) delete process.env[name];
}

/** Puts a package's programs first on the PATH until the test ends, with a Node that npm 12 supports. */
async function usePackageManager(t: TestContext, spec: string, bin = '.bin'): Promise<void> {
  const nodes = await import(pathToFileURL(join(ROOT, 'tools/testing/nodes.mjs')).href);
  assert.ok(await nodes.installNodes([nodes.RELEASE_VERSION]));
  const folder = emptyProject(t);
  npmInstall([spec], folder);
  const { PATH } = process.env;
  const folders = [join(folder, 'node_modules', bin), nodes.binOf(nodes.RELEASE_VERSION), PATH];
  process.env.PATH = folders.join(delimiter);
  t.after(() => {
    process.env.PATH = PATH;
  });
}

async function assertInstallsLocally(t: TestContext, ...args: string[]): Promise<void> {
  const project = emptyProject(t);
  npmInstall(['--omit=dev', ...args], project);
  await assertProjectWorks(t, project);
}

async function assertProjectWorks(t: TestContext, project: string): Promise<void> {
  await assertProgramsStart(t, join(project, 'node_modules', '.bin'));
  writeFileSync(join(project, 'app.ts'), CONSUMER);
  run('node', [join(ROOT, 'node_modules/typescript/bin/tsc'), '--strict', 'app.ts'], project);
  assert.equal(run('node', ['app.js'], project), 'function function function\n');
}

/** Returns whether the installation is a copy rather than a link to its source. */
async function installGlobally(t: TestContext, args: string[], cwd: string): Promise<boolean> {
  const prefix = realpathSync(temporaryFolder(t, 'prefix'));
  npmInstall(['--global', '--omit=dev', `--prefix=${prefix}`, ...args], cwd);
  await assertProgramsStart(t, join(prefix, 'bin'));
  return realpathSync(join(prefix, 'bin', 'etcd')).startsWith(prefix);
}

for (const version of NPM_VERSIONS) {
  test(`npm ${version} installs`, async (t) => {
    const packed = tarball();
    await usePackageManager(t, `npm@${version}`);
    const clone = unbuiltClone(t);
    assert.equal(run('npm', ['--version'], clone), `${version}\n`);
    const fromGit = ['--allow-git=root', `git+file://${clone}`];
    await t.test('a git URL', (t) => assertInstallsLocally(t, ...fromGit));
    await t.test('a git URL, globally', async (t) => {
      assert.ok(await installGlobally(t, fromGit, emptyProject(t)));
    });
    await t.test('a tarball', (t) => assertInstallsLocally(t, packed));
    await t.test(
      "a tarball, globally, as a copy that systemd's ProtectHome does not hide",
      async (t) => {
        assert.ok(await installGlobally(t, [packed], emptyProject(t)));
      },
    );
    await t.test('an unbuilt clone, globally, which works or says what to run', async (t) => {
      assert.equal(existsSync(join(clone, 'node_modules')), false);
      if (Number.parseInt(version, 10) >= 12) {
        const prefix = temporaryFolder(t, 'prefix');
        npmInstall(['--global', `--prefix=${prefix}`, '.'], clone);
        assert.throws(
          () => run(join(prefix, 'bin/etcd'), ['--version'], prefix),
          /npm run prepare/,
        );
        run('npm', ['run', 'prepare'], clone);
      }
      await installGlobally(t, ['.'], clone);
      assert.equal(run('git', ['status', '--porcelain'], clone), '');
    });
    await t.test('a prepared clone, as in the tutorial', (t) => {
      run('npm', ['run', 'prepare'], clone);
      return assertInstallsLocally(t, clone);
    });
  });
}

test('a fresh clone', async (t) => {
  const clone = unbuiltClone(t);
  run('npm', ['pack'], clone);
  const packed = join(clone, `etcd-ts-${MANIFEST.version}.tgz`);
  await t.test('pnpm installs its tarball', async (t) => {
    await usePackageManager(t, PNPM);
    const project = emptyProject(t);
    run('pnpm', ['add', `--store-dir=${temporaryFolder(t, 'store')}`, packed], project);
    await assertProjectWorks(t, project);
  });
  await t.test('Bun installs its tarball', async (t) => {
    await usePackageManager(t, `${BUN}@${BUN_VERSION}`, `${BUN}/bin`);
    const project = emptyProject(t);
    const variables = ['DO_NOT_TRACK=1', `BUN_INSTALL_CACHE_DIR=${temporaryFolder(t, 'cache')}`];
    run('env', [...variables, 'bun', 'add', packed], project);
    await assertProjectWorks(t, project);
  });
  await t.test('npm start says when it installs and builds', () => {
    rmSync(join(clone, 'node_modules', 'preact'), { recursive: true });
    const start = () => run('sh', ['-c', 'npm start -s -- --version 2>&1'], clone);
    assert.match(start(), /^Installing the .*\nBuilding etcd-ts.\netcd Version/s);
    assert.match(start(), /^etcd Version/);
  });
});
