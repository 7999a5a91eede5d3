// The tour on the file system of the container image.

import { test } from 'node:test';
import { buildImage, skipWithoutImages } from '../../../harness/image.js';
import { imageArtefact } from './artefacts.js';
import { skipWithoutTour, runTour } from './tour.js';

test('the image', { skip: skipWithoutImages() || skipWithoutTour() }, async (t) => {
  await runTour(t, await imageArtefact(t, buildImage()));
});
