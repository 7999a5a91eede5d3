// The fixtures of the newest Kubernetes release.

import { join } from 'node:path';
import { test } from 'node:test';
import { kubernetesModule } from '../../harness/kubernetes-modules.js';
import { requireTool } from '../../harness/required-tools.js';
import { assertFixturesMatch } from './fixtures.js';

test('every fixture of k8s.io/api decodes to its JSON', { skip: requireTool('go') }, (t) => {
  const count = assertFixturesMatch(join(kubernetesModule('api'), 'testdata', 'HEAD'));
  t.diagnostic(`${count} fixtures`);
});
