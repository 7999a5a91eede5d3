// What only real processes show of --auto-repair: the restart within one process, direct reads, peer
// TLS, a Go etcd leader, and the embedded server. The rest is in test/simulation/repair.test.ts.

import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { closeSync, existsSync, openSync, readFileSync, writeFileSync, writeSync } from 'node:fs';
import { test } from 'node:test';
import { startCluster as startEmbedded, startEtcd } from '../../../src/embed/etcd.js';
import { Pki } from '../../harness/certs-command.js';
import { startCluster, statusOf } from '../../harness/cluster-processes.js';
import { databasePath, segmentPaths } from '../../harness/disks/data-directory.js';
import { eventually, until } from '../../harness/eventually.js';
import { temporaryFolder } from '../../harness/folders.js';
import { freePort } from '../../harness/member-process.js';
import { GO_ETCD, skip } from '../../harness/go-etcd.js';
import { openClient } from '../../harness/open-client.js';
import { OUR_ETCD, ROOT } from '../../harness/oracles.js';

/** Enough follows the cold value that a member never writes its page or its WAL block again. */
async function fill(client, dataDir) {
  await eventually(() => client.kv.put('key', 'cold value'));
  for (let i = 0; i < 8; i++) await eventually(() => client.kv.put('other', '.'.repeat(3000)));
  for (const mark of ['first mark', 'second mark']) {
    await eventually(() => client.kv.put('other', mark));
    await until(() => readFileSync(databasePath(dataDir)).includes(mark));
  }
}

function damage(path) {
  const bytes = readFileSync(path);
  const fd = openSync(path, 'r+');
  for (let at = bytes.indexOf('cold value'); at >= 0; at = bytes.indexOf('cold value', at + 1))
    writeSync(fd, 'b', at);
  closeSync(fd);
}

test('a running member repairs itself over TLS under a Go etcd leader', { skip }, async (t) => {
  const files = new Pki(t, 'all=127.0.0.1').path('members/all');
  const flags = [
    `--peer-cert-file=${files}/peer.crt`,
    `--peer-key-file=${files}/peer.key`,
    `--peer-trusted-ca-file=${files}/peer-ca.crt`,
    '--peer-client-cert-auth',
    '--log-level=info',
  ];
  const binaries = [GO_ETCD, OUR_ETCD, OUR_ETCD];
  const cluster = await startCluster(t, { binaries, flags, peerScheme: 'https' });
  const victim = cluster.member(2);
  await until(async () => (await statusOf(victim)).storageVersion === '3.7.0');
  await victim.stop();
  await victim.start(['--auto-repair', '--scrub-interval=200ms']);
  await eventually(() => cluster.lead('a'));
  await fill(openClient(t, { endpoints: victim.clientUrl }), victim.dataDir);
  const idOf = async () => (await eventually(() => statusOf(victim))).header.memberId;
  const id = await idOf();
  for (const [path, line] of [
    [databasePath(victim.dataDir), /repaired the data directory/],
    [segmentPaths(victim.dataDir)[0], /replaced the damaged WAL/],
  ]) {
    const { logBytes } = victim;
    damage(path);
    await victim.untilLogged(line, 120_000, logBytes);
    assert.equal(await idOf(), id);
    await cluster.assertEqualHashes();
  }
  // Go etcd starts on the replaced WAL. A stopped member cannot replace it, and gets a new ID.
  await victim.stop();
  victim.binary = GO_ETCD;
  await victim.start();
  await fill(openClient(t, { endpoints: victim.clientUrl }), victim.dataDir);
  await victim.stop();
  damage(segmentPaths(victim.dataDir)[0]);
  const { logBytes } = victim;
  victim.binary = OUR_ETCD;
  await victim.start(['--auto-repair']);
  await victim.untilLogged(/repaired the data directory/, 120_000, logBytes);
  assert.notEqual(await idOf(), id);
  await cluster.assertEqualHashes();
  assert.equal((await statusOf(victim)).isLearner, false);
  assert.equal((await victim.stop()).signal, 'SIGTERM');
  for (const binary of [GO_ETCD, OUR_ETCD]) {
    await victim.stop();
    victim.binary = binary;
    await victim.start();
    await cluster.assertEqualHashes();
  }
  assert.match(victim.logText, /rebuilt the page checksums.*another program/);
});

test('an embedded member refuses unannounced repairs, repairs itself, and keeps its client', async (t) => {
  const strictReconfigCheck = false;
  const cluster = await startEmbedded({ members: 2, strictReconfigCheck });
  t.after(() => cluster.stop());
  const dataDir = temporaryFolder(t, 'repair');
  const options = { dataDir, strictReconfigCheck, autoRepair: true, scrubIntervalMs: 100 };
  const urls = [`http://127.0.0.1:${await freePort()}`];
  const member = await startEtcd({
    ...options,
    listenPeerUrls: urls,
    initialAdvertisePeerUrls: urls,
    name: 'victim',
    join: cluster.endpoints,
  });
  const { client } = member;
  try {
    const { header } = await client.rpc.maintenance.status();
    const [clusterId, memberId] = [header.clusterId, header.memberId].map((id) => id.toString(16));
    const body = JSON.stringify({ token: 'guess', clusterId, memberId, peerUrls: urls });
    for (const [operation, refusal] of Object.entries({
      open: /does not announce/,
      remove: /does not announce/,
      read: /transfer has ended/,
      add: /has not been removed/,
    })) {
      const ask = () => fetch(`${urls[0]}/members/repair/${operation}`, { method: 'POST', body });
      await eventually(async () => assert.match(await (await ask()).text(), refusal));
    }

    await fill(client, dataDir);
    damage(databasePath(dataDir));
    await until(() => existsSync(`${dataDir}/member/damaged-1`));
    assert.equal((await client.kv.get('key', { timeoutMs: 120_000 })).text, 'cold value');
    const copy = databasePath(`${dataDir}/member/damaged-1`);
    const status = () =>
      execFileSync(`${ROOT}/bin/etcdutl`, ['snapshot', 'status', copy], { stdio: 'pipe' });
    assert.throws(status, /do not match the checksum/);

    await cluster.stop();
    damage(databasePath(dataDir));
    await until(() => existsSync(`${dataDir}/member/start-refused`));
    const probe = async (name) => (await fetch(`${member.endpoints[0]}/${name}`)).status;
    await eventually(async () => assert.equal(await probe('livez'), 200));
    assert.equal(await probe('readyz'), 503);
  } finally {
    await member.stop();
  }
});

test('the alerts fire for an overdue scrub, a repair and a refused tenant, and not without scrubs', (t) => {
  const series = (name, instance, values) => ({
    series: `etcd_disk_${name}{instance="${instance}"}`,
    values,
  });
  const input_series = [
    ...[
      ['stuck', 3600, 0],
      ['off', 0, 0],
      ['healthy', 3600, 60],
    ].flatMap(([instance, interval, step]) => [
      series('scrub_interval_seconds', instance, `${interval}x300`),
      series('scrub_last_success_timestamp_seconds', instance, `0+${step}x300`),
    ]),
    series('repairs', 'healthy', '0x300'),
    series('repairs', 'repaired', '1x300'),
    { series: 'etcd_tenant_writes_refused{instance="healthy"}', values: '1x200 0x100' },
    { series: 'etcd_tenant_writes_refused{instance="refusing"}', values: '0x287 1 0x10' },
  ];
  const expr = 'count by (instance) (ALERTS{alertstate="firing"})';
  const exp_samples = ['stuck', 'repaired', 'refusing'].map((name) => ({
    labels: `{instance="${name}"}`,
    value: 1,
  }));
  const tests = [
    { interval: '1m', input_series, promql_expr_test: [{ expr, eval_time: '290m', exp_samples }] },
  ];
  const path = `${temporaryFolder(t, 'alerts')}/test.json`;
  writeFileSync(path, JSON.stringify({ rule_files: [`${ROOT}/packaging/disk-alerts.yml`], tests }));
  assert.match(execFileSync('promtool', ['test', 'rules', path], { encoding: 'utf8' }), /SUCCESS/);
});
