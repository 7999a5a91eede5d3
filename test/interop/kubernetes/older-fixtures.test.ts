// The fixtures of earlier Kubernetes releases, which have fields and kinds that were removed since.

import { join } from 'node:path';
import { test } from 'node:test';
import { KUBERNETES_VERSIONS, kubernetesModule } from '../../harness/kubernetes-modules.js';
import { requireTool } from '../../harness/required-tools.js';
import { assertFixturesMatch } from './fixtures.js';

for (const version of KUBERNETES_VERSIONS.slice(1)) {
  const release = version.replace('v0', 'v1');
  test(`every fixture of ${release} decodes to its JSON`, { skip: requireTool('go') }, () => {
    assertFixturesMatch(join(kubernetesModule('api'), 'testdata', release));
  });
}
