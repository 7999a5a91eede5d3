// The tour on the deb, whose members run under its systemd unit.

import { test } from 'node:test';
import { releaseFolder } from '../../../harness/installed-package.js';
import { enterLoopbackNetwork } from '../../../harness/own-namespaces.js';
import { requireTool } from '../../../harness/required-tools.js';
import { skipWithoutSystemd } from '../../../harness/systemd.js';
import { debArtefact } from './artefacts.js';
import { skipWithoutTour, runTour } from './tour.js';

const lacks =
  skipWithoutSystemd() || skipWithoutTour() || requireTool('go') || requireTool('apt-get');
// The build needs the network, which the namespaces lack.
if (!lacks) process.env.RELEASE_FOLDER ??= releaseFolder();
// systemd shares the test's network, so that must not be the machine's.
const skip = lacks || enterLoopbackNetwork();

test('the deb', { skip }, async (t) => {
  await runTour(t, await debArtefact(t, process.env.RELEASE_FOLDER));
});
