// All packaged rules together, evaluated by Prometheus, for members and leaders that fail.

import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { test } from 'node:test';
import { temporaryFolder } from '../../../harness/folders.js';
import { ROOT } from '../../../harness/oracles.js';
import { requireTool } from '../../../harness/required-tools.js';

const skip = requireTool('promtool');
const LAG = 'etcd_server_read_replica_lag_seconds';
const VOTER = { up: '1x200', etcd_server_is_learner: '0x200', etcd_server_has_leader: '1x200' };
const LEARNER = { ...VOTER, etcd_server_is_learner: '1x200' };

/** The target stops responding in minute 10. */
function stopped(metrics) {
  const ended = Object.entries(metrics).map(([name, values]) => [name, `${values[0]}x9 stale`]);
  return { ...Object.fromEntries(ended), up: '1x9 0x190' };
}

/** `expected` has the firing alerts, as "NAME INSTANCE", by time. */
function expectAlerts(t, targets, expected): void {
  const input_series = Object.entries(targets).flatMap(([instance, { job = 'db', ...metrics }]) =>
    Object.entries(metrics).map(([name, values]) => ({
      series: `${name}{job="${job}",instance="${instance}"}`,
      values,
    })),
  );
  const promql_expr_test = Object.entries(expected).map(([eval_time, alerts]) => ({
    expr: 'count by (alertname, instance) (ALERTS{alertstate="firing"})',
    eval_time,
    exp_samples: alerts
      .map((alert) => alert.split(' '))
      .map(([name, at]) => ({ labels: `{alertname="${name}",instance="${at}"}`, value: 1 })),
  }));
  const tests = [{ interval: '1m', input_series, promql_expr_test }];
  const path = `${temporaryFolder(t, 'alerts')}/test.json`;
  writeFileSync(path, JSON.stringify({ rule_files: [`${ROOT}/packaging/*-alerts.yml`], tests }));
  assert.match(execFileSync('promtool', ['test', 'rules', path], { encoding: 'utf8' }), /SUCCESS/);
}

test('five minutes without a quorum raise alerts', { skip }, (t) => {
  const survivor = { ...VOTER, etcd_server_has_leader: '1x9 0x190' };
  expectAlerts(
    t,
    { a: survivor, b: stopped(VOTER), c: stopped(VOTER) },
    { '9m': [], '15m': ['EtcdNoLeader a', 'EtcdVoterDown b', 'EtcdVoterDown c'] },
  );
});

test('a cluster that is down as a whole keeps alerting', { skip }, (t) => {
  expectAlerts(t, { a: stopped(VOTER) }, { '3h': ['EtcdVoterDown a'] });
});

test('a voter that never started alerts, unlike a restart or another job', { skip }, (t) => {
  const restarted = { ...VOTER, up: '1x9 0x2 1x100' };
  const targets = { a: restarted, b: VOTER, c: { up: '0x200' }, d: { job: 'web', up: '0x200' } };
  expectAlerts(t, targets, { '12m': ['EtcdVoterDown c'], '20m': ['EtcdVoterDown c'] });
});

test('a read replica that is down or lags does not count as a voter', { skip }, (t) => {
  const [current, lagging] = ['1x200', '9x200'].map((lag) => ({ ...LEARNER, [LAG]: lag }));
  expectAlerts(
    t,
    { a: VOTER, current, lagging, down: stopped(current) },
    { '20m': ['EtcdReplicaUnavailable lagging', 'EtcdReplicaUnavailable down'] },
  );
});

test('frequent elections raise an alert', { skip }, (t) => {
  const changing = (values) => ({ ...VOTER, etcd_server_leader_changes_seen_total: values });
  const targets = { a: changing('0+1x30'), b: changing('1x9 2x20') };
  expectAlerts(t, targets, { '20m': ['EtcdFrequentElections a'] });
});
