// The tour on the standalone executables, and on the image as the Helm chart runs it.

import { copyFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { temporaryFolder } from '../../../harness/folders.js';
import { buildImage, skipWithoutImages } from '../../../harness/image.js';
import { releaseFolder, run } from '../../../harness/installed-package.js';
import { imageArtefact, standaloneArtefact } from './artefacts.js';
import { skipWithoutTour, runTour } from './tour.js';

const skip = skipWithoutTour();

test('the standalone executables', { skip }, async (t) => {
  const [release, bin] = [releaseFolder(), temporaryFolder(t, 'standalone')];
  for (const name of ['etcd', 'etcdctl', 'etcdutl', 'LICENSES.txt'])
    copyFileSync(join(release, name), join(bin, name));
  await runTour(t, await standaloneArtefact(t, bin));
});

test('the non-root image, with a read-only root', {
  skip: skip || skipWithoutImages(),
}, async (t) => {
  const mounts = ['/var/lib/etcd', '/tmp'].map((target) => {
    const source = temporaryFolder(t, 'volume');
    run('chown', ['1000:1000', source], source);
    return { source, target };
  });
  const options = { mounts, readOnlyRoot: true, dropsCapabilities: true };
  await runTour(t, await imageArtefact(t, buildImage('nonroot'), options));
});
