// Each check on both sides of its threshold. test/interop/etcd/commands/diagnosis.test.ts uses real clusters.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Registry } from '../../../base/metrics.js';
import { createPrng } from '../../../host/prng.js';
import { diagnose, isProblem } from './diagnose.js';
import { Metrics } from './metrics-text.js';

const DAY_MS = 86_400_000;
const NOW_MS = 100 * DAY_MS;
const STATUS = {
  version: '3.7.0',
  hasLeader: true,
  committedIndex: 9,
  appliedIndex: 9,
  revision: 5,
  dbBytes: 1e6,
  dbInUseBytes: 1e6,
  quotaBytes: 1e9,
  alarms: [],
};
const DOWN = { isUp: false, status: undefined, metrics: undefined };
const status = (changes) => ({ status: { ...STATUS, ...changes } });
const metrics = (prefix, values) => ({
  metrics: new Metrics(
    Object.entries(values)
      .map(([name, value]) => `etcd_${prefix}_${name} ${value}\n`)
      .join(''),
  ),
});
const history = (values) => metrics('debugging_mvcc', { current_revision: 50_000, ...values });
const fsync = (count, fast, sum = 0) =>
  metrics('disk_wal_fsync_duration_seconds', {
    count,
    sum,
    'bucket{le="0.064"}': fast,
    'bucket{le="+Inf"}': count,
  });
const commits = (count, sum) => metrics('disk_backend_commit_duration_seconds', { count, sum });

function problemsOf(changes, certificates = []) {
  const members = ['a', 'b', 'c', 'd'].map((id, i) => ({
    id,
    name: id,
    isLearner: id === 'd',
    isUp: true,
    status: STATUS,
    metrics: new Metrics(''),
    ...changes[i],
  }));
  return diagnose({ nowMs: NOW_MS, members, certificates }).filter(isProblem);
}

const CASES = {
  healthy: [[], ''],
  'a voter down': [[DOWN], 'critical quorum,warning quorum'],
  'a learner down': [[{}, {}, {}, DOWN], 'warning quorum'],
  'a voter cut off': [[status({ hasLeader: false })], 'critical quorum,warning quorum'],
  'only the client URL fails': [[{ ...DOWN, isUp: true, error: 'timeout' }], 'warning quorum'],
  'a current replica': [[{}, {}, {}, metrics('server', { read_replica_lag_seconds: 4.9 })], ''],
  'a replica cut off': [
    [{}, {}, {}, metrics('server', { read_replica_lag_seconds: 5 })],
    'warning lag',
  ],
  'slightly behind': [[{ lagEntries: 99 }], ''],
  behind: [[{ lagEntries: 100 }], 'warning lag'],
  'slightly behind and stuck': [[{ lagEntries: 1, earlierStatus: STATUS }], 'warning lag'],
  'catching up': [[{ lagEntries: 1, earlierStatus: { ...STATUS, appliedIndex: 8 } }], ''],
  idle: [[{ lagEntries: 0, earlierStatus: STATUS }], ''],
  'patch skew': [[status({ version: '3.7.1' })], ''],
  'minor skew': [[status({ version: '3.6.5' })], 'warning versions'],
  'near the quota': [[status({ dbBytes: 8e8, dbInUseBytes: 8e8 })], 'warning space'],
  'at the quota': [[status({ dbBytes: 9.5e8 })], 'critical space'],
  'no quota': [[status({ dbBytes: 9e9, dbInUseBytes: 9e9, quotaBytes: -1 })], ''],
  fragmented: [[status({ dbBytes: 2e8 })], 'warning space'],
  'never compacted': [[history({})], 'warning compaction'],
  'keys written once': [[history({ keys_total: 45_000 })], ''],
  'compacted yesterday': [[history({ compact_revision: 2, db_compaction_last: 99 * 86_400 })], ''],
  'compacted long ago': [
    [history({ compact_revision: 2, db_compaction_last: 97 * 86_400 })],
    'warning compaction',
  ],
  'rare slow syncs': [[fsync(1000, 995)], ''],
  'too few syncs to tell': [[fsync(10, 5)], ''],
  'slow syncs in the past': [
    [{ ...fsync(1000, 980), earlierMetrics: fsync(900, 880).metrics }],
    '',
  ],
  'slow syncs that continue': [
    [{ ...fsync(1000, 980), earlierMetrics: fsync(990, 971).metrics }],
    'warning disk',
  ],
  'a new tail of slow syncs': [
    [{ ...fsync(9200, 9195), earlierMetrics: fsync(9000, 9000).metrics }],
    'warning disk',
  ],
  'newly slow syncs': [
    [{ ...fsync(1003, 1000, 2), earlierMetrics: fsync(1000, 1000, 1).metrics }],
    'warning disk',
  ],
  'one slow sync': [
    [{ ...fsync(1001, 1000, 2), earlierMetrics: fsync(1000, 1000, 1).metrics }],
    '',
  ],
  'the only commit of the last second is slow': [
    [{ ...commits(1001, 1.28), earlierMetrics: commits(1000, 1).metrics }],
    'warning disk',
  ],
  'the only commit of the last second is at the limit': [
    [{ ...commits(1, 0.256), earlierMetrics: commits(0, 0).metrics }],
    '',
  ],
  'a current backup': [[metrics('backup', { active: 1, lag_seconds: 1 })], ''],
  'an old backup': [[metrics('backup', { active: 1, lag_seconds: 60 })], 'critical backup'],
  'a backup that has only failed': [
    [metrics('backup', { active: 1, failures_total: 1, last_success_timestamp_seconds: 0 })],
    'warning backup',
  ],
  'a first upload in flight': [
    [metrics('backup', { active: 1, failures_total: 0, last_success_timestamp_seconds: 0 })],
    '',
  ],
  'a backup that has recovered': [
    [metrics('backup', { active: 1, failures_total: 1, last_success_timestamp_seconds: 9 })],
    '',
  ],
  'a substitute': [[600, 1].map((lag) => metrics('backup', { active: 1, lag_seconds: lag })), ''],
  'no uploader': [[metrics('backup', { active: 0 })], 'warning backup'],
};

for (const [name, [changes, expected]] of Object.entries(CASES)) {
  test(`diagnose: ${name}`, () => {
    const problems = problemsOf(changes);
    assert.equal(problems.map(({ severity, check }) => `${severity} ${check}`).join(), expected);
    for (const { fix, commands } of problems) assert.ok(fix && commands.length > 0);
  });
}

test('the versions check names the members of each etcd-ts release', () => {
  const members = ['0.3.0', '0.4.0', '0.3.0', undefined].map((release, at) => ({
    ...{ id: `${at}`, name: 'abcd'[at], isLearner: false, isUp: true, status: STATUS },
    metrics: new Metrics(release ? `etcd_server_release{release="${release}"} 1` : ''),
  }));
  const found = diagnose({ nowMs: NOW_MS, members }).find(({ check }) => check === 'versions');
  assert.equal(found.severity, 'info');
  assert.equal(found.message, 'Members run 3.7.0. etcd-ts 0.3.0 on a, c. etcd-ts 0.4.0 on b.');
});

test('a CORRUPT alarm alone is no reason to remove a member', () => {
  const problems = problemsOf([status({ alarms: [{ memberId: 'b', type: 'CORRUPT' }] })]);
  const [{ severity, check, fix, commands }, ...more] = problems;
  assert.deepEqual([severity, check, commands, more], ['critical', 'alarms', undefined, []]);
  assert.match(fix, /unknown which data is damaged/);
});

test('certificates become a warning, then critical', () => {
  const certificates = [31, 30, 7, -1].map((days) => ({
    source: 'x',
    flag: '--cert',
    expiresMs: NOW_MS + days * DAY_MS,
  }));
  assert.deepEqual(
    problemsOf([], certificates).map(({ severity }) => severity),
    ['warning', 'critical', 'critical'],
  );
});

test('certificates do not pass if no member responded', () => {
  const findings = (days: number) => {
    const certificates = [{ source: 'x', flag: '--cert', expiresMs: NOW_MS + days * DAY_MS }];
    return diagnose({ nowMs: NOW_MS, members: [], certificates })
      .filter(({ check }) => check === 'certificates')
      .map(({ severity }) => severity);
  };
  assert.deepEqual([findings(365), findings(-1)], [['info'], ['critical']]);
});

test('a recovery is not suggested while any member has a leader', () => {
  assert.doesNotMatch(JSON.stringify(problemsOf([DOWN, DOWN])), /etcdutl recover/);
});

test("a learner's memory of the leader does not hide a lost quorum", () => {
  const [{ message }] = problemsOf([DOWN, DOWN, status({ hasLeader: false })]);
  assert.match(message, /^No quorum: 1 of 3/);
  const alone = JSON.stringify(problemsOf([DOWN, DOWN, DOWN]));
  assert.match(alone, /No quorum: 0 of 3/);
  assert.doesNotMatch(alone, /member remove/);
});

test('a URL is quoted in a command', () => {
  const [{ commands }] = problemsOf([{ ...status({ dbBytes: 2e8 }), endpoint: "unix://a';$(b)" }]);
  assert.ok(commands[0].includes(String.raw` 'unix://a'\'';$(b)' `), commands[0]);
});

test('the metrics parser reads what the registry writes, whatever the labels contain', () => {
  const random = createPrng(1);
  for (let round = 0; round < 300; round++) {
    const label = Array.from(
      { length: random.below(12) },
      () => 'b="\\\n{}, 1'[random.below(10)],
    ).join('');
    const value = (random.below(2000) - 1000) * 10 ** random.below(30);
    const registry = new Registry();
    registry.gauges('m', 'Help.', ['a', 'b']).of(label, 'last').value = value;
    const labels = { a: JSON.stringify(label).slice(1, -1), b: 'last' };
    assert.deepEqual(new Metrics(registry.page()).samples('m'), [{ labels, value }]);
  }
});

test('a member that fails the TLS handshake runs, so the advice is about certificates', () => {
  const adviceFor = (isUp, error) =>
    problemsOf([{ ...DOWN, isUp, error }])
      .map(({ fix, commands }) => [fix, ...commands].join(' '))
      .join('\n');
  for (const isUp of [true, false]) {
    const advice = adviceFor(isUp, 'https://a: x509: certificate signed by unknown authority');
    assert.match(advice, /--certs-dir/);
    assert.doesNotMatch(advice, /systemctl start|--join-replace/);
  }
  assert.match(adviceFor(true, 'https://a: read ECONNRESET'), /its ca\.crt and ca\.crl/);
  assert.match(adviceFor(true, 'http://a: read ECONNRESET'), /^Check its --advertise-client-urls/);
  assert.match(adviceFor(false, 'https://a: connect ECONNREFUSED'), /systemctl start/);
});

test('a move to TLS names the members without certificates, and repeats no finished update', () => {
  const member = (id, tls, stored, mismatch = '') => ({
    peerUrls: [`${stored}://${id}:1`],
    metrics: new Metrics(`etcd_server_listener{kind="peer",tls="${tls}"} 1\n${mismatch}`),
  });
  const mismatch = (isReachable) =>
    `etcd_server_peer_url_mismatch{configured="https://a:1",stored="http://a:1",stored_is_reachable="${isReachable}"} 1`;
  const findings = (a) =>
    problemsOf([a, member('b', 'none', 'http'), member('c', 'mutual', 'http')]).map(
      ({ member, fix }) => `${member} ${/--certs-dir|update the cluster/.exec(fix)}`,
    );
  assert.deepEqual(findings(member('a', 'mutual', 'http', mismatch(false))), [
    'b --certs-dir',
    'a update the cluster',
  ]);
  assert.deepEqual(findings(member('a', 'mutual', 'https', mismatch(false))), ['b --certs-dir']);
  assert.deepEqual(findings(member('a', 'mutual', 'http', mismatch(true))), []);
});
