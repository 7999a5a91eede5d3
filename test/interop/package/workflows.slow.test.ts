// The GitHub workflows, checked by actionlint, and the lock file that they install from.

import assert from 'node:assert/strict';
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { parse } from 'yaml';
import { findCondaProgram } from '../../harness/conda-programs.js';
import { MANIFEST, run } from '../../harness/installed-package.js';
import { ROOT } from '../../harness/oracles.js';

const actionlint = findCondaProgram('actionlint', 'actionlint=1.7.12');
const skip = actionlint === undefined && process.env.TEST_STRICT !== 'true' && 'no actionlint';
const read = (path) => readFileSync(join(ROOT, path), 'utf8');

test('actionlint accepts the workflows', { skip }, () => {
  const folder = join(ROOT, '.github', 'workflows');
  assert.deepEqual(readdirSync(folder), ['ci.yml', 'release.yml']);
  assert.equal(run(actionlint, readdirSync(folder), folder), '');
});

test('each dependency update has its manifest', () => {
  const manifests = { npm: 'package.json', docker: 'Dockerfile', 'github-actions': '.github' };
  const { updates } = parse(read('.github/dependabot.yml'));
  assert.equal(updates.length, Object.keys(manifests).length);
  for (const { 'package-ecosystem': kind, directory } of updates)
    assert.ok(existsSync(join(ROOT, directory, manifests[kind])), kind);
});

test('the lock file has the release and no registry host', () => {
  assert.equal(JSON.parse(read('package-lock.json')).version, MANIFEST.version);
  assert.doesNotMatch(read('package-lock.json'), /"resolved"/);
});
