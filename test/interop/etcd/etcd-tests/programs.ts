// etcd's own end-to-end tests as programs, one a package of its module. That is pinned in
// interop/etcd-tests/go.mod, apart from interop/go.mod: whoever only needs the real etcd need not
// fetch what the tests import. The release before, to and from which members move, has a third one.
//
// They are built from a copy of the module. One setting changes in it, so that the robustness tests also
// run on a server without failpoints, and the files of interop/etcd-tests/_added let a run choose its fault.

import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { existsSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { buildAlone, built, hasGo, ROOT } from '../../../harness/oracles.js';

/** e2e: the programs from outside; common: what clients see; robustness: linearizable under faults. */
export const TEST_PACKAGES = ['e2e', 'common', 'robustness'] as const;
export type TestPackage = (typeof TEST_PACKAGES)[number];

export interface TestProgram {
  readonly path: string;
  /** The certificates that it reads. */
  readonly fixtures: string;
}

const MODULE = 'go.etcd.io/etcd/tests/v3';
const FOLDER = join(ROOT, 'interop', 'etcd-tests');
const CHANGED = {
  file: join('robustness', 'scenarios', 'scenarios.go'),
  from: 'e2e.WithGoFailEnabled(true)',
  to: 'e2e.WithGoFailEnabled(false)',
};
/** File name to its folder in the copy. */
const ADDED = { 'listed.go': join('robustness', 'failpoint'), 'chosen_test.go': 'robustness' };

/** Undefined where Go is missing. */
export function findTestProgram(name: TestPackage): TestProgram | undefined {
  if (!hasGo()) return undefined;
  const copy = copiedModule();
  const modFile = `-modfile=../bin/${copy}/changed.mod`;
  const path = built(`etcd-tests-${name}`, {
    module: 'etcd-tests',
    goPackage: `${MODULE}/${name}`,
    command: ['test', '-c', '-vet=off', '-tags', 'e2e', modFile],
  });
  return { path, fixtures: join(ROOT, 'interop', 'bin', copy, 'fixtures') };
}

/** etcd 3.6. */
export function findLastRelease(): string | undefined {
  if (!hasGo()) return undefined;
  return built('etcd-last-release', { module: 'etcd-tests/last-release', goPackage: './' });
}

/** The folder of the copy below interop/bin; its name stands for what is in it. */
function copiedModule(): string {
  const sums = readFileSync(join(FOLDER, 'go.sum'), 'utf8');
  const mod = readFileSync(join(FOLDER, 'go.mod'), 'utf8');
  const added = Object.entries(ADDED).map(([file, folder]) => ({
    path: join(folder, file),
    text: readFileSync(join(FOLDER, '_added', file), 'utf8'),
  }));
  const hash = createHash('sha256')
    .update(JSON.stringify([mod, sums, CHANGED, added]))
    .digest('hex');
  const name = `etcd-tests-${hash.slice(0, 12)}`;
  const copy = join(ROOT, 'interop', 'bin', name);
  if (existsSync(copy)) return name;
  buildAlone(() => {
    if (existsSync(copy)) return;
    const fresh = `${copy}.new`;
    rmSync(fresh, { recursive: true, force: true });
    // Go keeps its modules read-only.
    run('sh', ['-c', 'cp -R "$0" "$1" && chmod -R u+w "$1"', moduleFolder(), fresh]);
    const text = readFileSync(join(fresh, CHANGED.file), 'utf8');
    assert.ok(text.includes(CHANGED.from), `${CHANGED.file} has no ${CHANGED.from}`);
    writeFileSync(join(fresh, CHANGED.file), text.replaceAll(CHANGED.from, CHANGED.to));
    for (const file of added) writeFileSync(join(fresh, file.path), file.text);
    writeFileSync(join(fresh, 'changed.mod'), `${mod}\nreplace ${MODULE} => ../bin/${name}\n`);
    writeFileSync(join(fresh, 'changed.sum'), sums);
    renameSync(fresh, copy);
  });
  return name;
}

/** Where Go has the module, which it fetches if need be and holds against go.sum. */
function moduleFolder(): string {
  const { Dir } = JSON.parse(run('go', ['mod', 'download', '-json', MODULE])) as { Dir: string };
  return Dir;
}

function run(command: string, args: readonly string[]): string {
  const { status, stdout, stderr } = spawnSync(command, args, { cwd: FOLDER, encoding: 'utf8' });
  assert.equal(status, 0, `${command} ${args.join(' ')}: ${stdout}${stderr}`);
  return stdout;
}
