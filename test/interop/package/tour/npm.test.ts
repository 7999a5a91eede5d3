// The tour on the npm package: from a git URL, and from the tarball on the oldest Node.js of each line
// that `engines` admits.

import assert from 'node:assert/strict';
import { join } from 'node:path';
import { test } from 'node:test';
import { pathToFileURL } from 'node:url';
import {
  emptyProject,
  MANIFEST,
  npmInstall,
  tarball,
  unbuiltClone,
} from '../../../harness/installed-package.js';
import { ROOT } from '../../../harness/oracles.js';
import { npmArtefact } from './artefacts.js';
import { skipWithoutTour, runTour } from './tour.js';

const nodes = await import(pathToFileURL(join(ROOT, 'tools/testing/nodes.mjs')).href);
const OLDEST = [nodes.OLDEST_VERSION, ...nodes.FIRST_VERSIONS];
const skip = skipWithoutTour();

test('the versions cover `engines`, up to the newest tested line', () => {
  const [first, last] = [OLDEST[0], nodes.VERSIONS.at(-1)].map((one) => Number.parseInt(one, 10));
  const later = Array.from({ length: last - first }, (_, at) => `${first + 1 + at}.0.0`);
  assert.deepEqual(OLDEST, [`${MANIFEST.engines.node.replace('>=', '')}.0`, ...later]);
});

for (const version of OLDEST) {
  test(`the tarball on Node ${version}`, { skip }, async (t) => {
    assert.ok(await nodes.installNodes([version]));
    const project = emptyProject(t);
    npmInstall(['--omit=dev', '--ignore-scripts', tarball()], project);
    await runTour(t, await npmArtefact(t, project, join(nodes.binOf(version), 'node')));
  });
}

test('a git URL', { skip }, async (t) => {
  const project = emptyProject(t);
  npmInstall(['--omit=dev', '--allow-git=root', `git+file://${unbuiltClone(t)}`], project);
  await runTour(t, await npmArtefact(t, project, process.execPath));
});
