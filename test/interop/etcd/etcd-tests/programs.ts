// etcd's own end-to-end tests as programs, one a package of its module. That is pinned in
// interop/etcd-tests/go.mod, apart from interop/go.mod: whoever only needs the real etcd need not
// fetch what the tests import. The release before, to and from which members move, has a third one.
//
// They are built from a copy of the module. One setting changes in it, so that the robustness tests also
// run on a server without failpoints, and the files of interop/etcd-tests/_added let a run choose its fault.

import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { built, hasGo, ROOT } from '../../../harness/oracles.js';
import { copyModule } from '../../module-copy.js';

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
  const { folder, modFile } = copyModule({ module: MODULE, pinnedIn: 'etcd-tests', changedFiles });
  const path = built(`etcd-tests-${name}`, {
    module: 'etcd-tests',
    goPackage: `${MODULE}/${name}`,
    command: ['test', '-c', '-vet=off', '-tags', 'e2e', modFile],
  });
  return { path, fixtures: join(folder, 'fixtures') };
}

/** etcd 3.6. */
export function findLastRelease(): string | undefined {
  if (!hasGo()) return undefined;
  return built('etcd-last-release', { module: 'etcd-tests/last-release', goPackage: './' });
}

function changedFiles(original: string): Record<string, string> {
  const text = readFileSync(join(original, CHANGED.file), 'utf8');
  assert.ok(text.includes(CHANGED.from), `${CHANGED.file} has no ${CHANGED.from}`);
  const files = { [CHANGED.file]: text.replaceAll(CHANGED.from, CHANGED.to) };
  for (const [file, folder] of Object.entries(ADDED)) {
    files[join(folder, file)] = readFileSync(join(FOLDER, '_added', file), 'utf8');
  }
  return files;
}
