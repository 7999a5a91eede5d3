// Chart values that pass the schema but could not work.

import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { join } from 'node:path';
import { test } from 'node:test';
import { findCondaProgram } from './conda-programs.js';
import { ROOT } from './oracles.js';

const HELM = findCondaProgram('helm', 'kubernetes-helm=4.2.0');
const skip = HELM === undefined && 'helm is not installed';

test('the chart rejects values that contradict each other', { skip }, () => {
  for (const [values, error] of [
    ['voters.replace={0,3}', /voters.replace has 3, .* 0 to 2/],
    ['voters.count=1,voters.initial=1,voters.replace={0}', /needs other voters/],
    ['ports.metrics=2379', /must differ/],
    ['voters.replace={2}', /REPLACE_VOTERS: "2"/],
  ] as const) {
    const { stdout, stderr } = spawnSync(
      HELM ?? '',
      [
        'template',
        'db',
        join(ROOT, 'packaging/helm/etcd-ts'),
        `--set=image.repository=x,${values}`,
      ],
      { encoding: 'utf8', env: { HOME: '/nonexistent' } },
    );
    assert.match(stderr + stdout, error);
  }
});
