// The packaged certificate rules, evaluated by Prometheus.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { execFileSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { temporaryFolder } from '../../../harness/folders.js';
import { ROOT } from '../../../harness/oracles.js';
import { requireTool } from '../../../harness/required-tools.js';

test('only a certificate that is due raises an alert', { skip: requireTool('promtool') }, (t) => {
  const members = { fresh: [90, 60], renewed: [2, 1], soon: [20, -10], tomorrow: [1, -29] };
  const input_series = Object.entries(members).flatMap(([instance, days]) =>
    ['expiry', 'renewal_due'].map((name, at) => ({
      series: `etcd_server_certificate_${name}_timestamp_seconds{instance="${instance}"}`,
      values: `${days[at] * 86_400}+0x20`,
    })),
  );
  const expr = 'count by (instance) (ALERTS{alertstate="firing"})';
  const exp_samples = [
    { labels: '{instance="soon"}', value: 1 },
    { labels: '{instance="tomorrow"}', value: 2 },
  ];
  const tests = [
    { interval: '1m', input_series, promql_expr_test: [{ expr, eval_time: '15m', exp_samples }] },
  ];
  const path = `${temporaryFolder(t, 'alerts')}/test.json`;
  writeFileSync(
    path,
    JSON.stringify({ rule_files: [`${ROOT}/packaging/certificate-alerts.yml`], tests }),
  );
  assert.match(execFileSync('promtool', ['test', 'rules', path], { encoding: 'utf8' }), /SUCCESS/);
});
