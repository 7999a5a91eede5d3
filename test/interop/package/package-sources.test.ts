// Installs the package from a git URL and from a clone that has neither node_modules nor dist.

import assert from 'node:assert/strict';
import { existsSync, realpathSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { temporaryFolder } from '../../harness/folders.js';
import {
  assertProgramsWork,
  emptyProject,
  npmInstall,
  run,
  tarball,
} from '../../harness/installed-package.js';
import { ROOT } from '../../harness/oracles.js';

const CONSUMER = `
import { Client } from 'etcd-ts';
import { startEtcd } from 'etcd-ts/embed';
import { Raft } from 'etcd-ts/raft';
console.log(typeof Client, typeof startEtcd, typeof Raft);
`;

/** A repository with the files of the working tree, including uncommitted changes. */
function unbuiltClone(t: TestContext): string {
  const clone = temporaryFolder(t, 'clone');
  run('git', ['init', '--quiet'], clone);
  run('git', [`--work-tree=${ROOT}`, 'add', '--all'], clone);
  const author = ['-c', 'user.name=test', '-c', 'user.email=test@localhost'];
  run('git', [...author, 'commit', '--quiet', '--no-gpg-sign', '--message=test'], clone);
  run('git', ['checkout', '--quiet', '.'], clone);
  return clone;
}

async function assertInstallsLocally(t: TestContext, source: string): Promise<void> {
  const project = emptyProject(t);
  npmInstall(['--omit=dev', source], project);
  await assertProgramsWork(t, join(project, 'node_modules', '.bin'));
  writeFileSync(join(project, 'app.ts'), CONSUMER);
  run('node', [join(ROOT, 'node_modules/typescript/bin/tsc'), '--strict', 'app.ts'], project);
  assert.equal(run('node', ['app.js'], project), 'function function function\n');
}

/** Returns whether the installation is a copy rather than a link to its source. */
async function installGlobally(t: TestContext, source: string, cwd: string): Promise<boolean> {
  const prefix = realpathSync(temporaryFolder(t, 'prefix'));
  npmInstall(['--global', '--omit=dev', `--prefix=${prefix}`, source], cwd);
  await assertProgramsWork(t, join(prefix, 'bin'));
  return realpathSync(join(prefix, 'bin', 'etcd')).startsWith(prefix);
}

test('an unbuilt clone installs', async (t) => {
  const clone = unbuiltClone(t);
  const url = `git+file://${clone}`;
  await t.test('npm install GIT_URL', (t) => assertInstallsLocally(t, url));
  await t.test('npm install -g GIT_URL', async (t) => {
    assert.ok(await installGlobally(t, url, emptyProject(t)));
  });
  await t.test('npm install -g .', async (t) => {
    assert.equal(existsSync(join(clone, 'node_modules')), false);
    await installGlobally(t, '.', clone);
    assert.equal(run('git', ['status', '--porcelain'], clone), '');
  });
  await t.test('npm install FOLDER', (t) => assertInstallsLocally(t, clone));
  await t.test('npm start says when it installs and builds', () => {
    rmSync(join(clone, 'node_modules', 'preact'), { recursive: true });
    const start = () => run('sh', ['-c', 'npm start -s -- --version 2>&1'], clone);
    assert.match(start(), /^Installing the .*\nBuilding etcd-ts.\netcd Version/s);
    assert.match(start(), /^etcd Version/);
  });
});

test("the systemd recipe's tarball installs a copy, which ProtectHome does not hide", async (t) => {
  const folder = emptyProject(t);
  assert.ok(await installGlobally(t, tarball(), folder));
});
