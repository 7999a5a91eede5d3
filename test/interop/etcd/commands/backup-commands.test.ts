// `etcdutl backup` and `etcdctl rollback` on a directory archive, with Go etcd on the result.

import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import {
  cpSync,
  existsSync,
  readdirSync,
  readFileSync,
  rmSync,
  truncateSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { pathToFileURL } from 'node:url';
import type { Client } from '../../../../src/client/client.js';
import { readHistories } from '../../../../src/restore/archive-reader.js';
import { archiveAt, etcdutlBackup, untilArchived } from '../../../harness/backup-archive.js';
import { EtcdctlProcess } from '../../../harness/etcdctl-process.js';
import type { MemberProcess } from '../../../harness/member-process.js';
import { SmallDisk } from '../../../harness/disks/small-disk.js';
import { temporaryFolder } from '../../../harness/folders.js';
import { OUR_ETCD, ROOT } from '../../../harness/oracles.js';
import { requireTool } from '../../../harness/required-tools.js';
import { newMember } from '../../../harness/built-server.js';
import { GO_ETCD, GO_ETCDUTL, skip } from '../../../harness/go-etcd.js';
import { openClient } from '../../../harness/open-client.js';

const FIXTURES = join(ROOT, 'test', 'compatibility', 'archives');
const LOG_WAIT_MS = 60_000;

function defaultMember(t: TestContext, binary = OUR_ETCD): MemberProcess {
  return newMember(t, { binary, name: 'default' });
}

async function start(t: TestContext, member: MemberProcess, url?: string): Promise<Client> {
  await member.start(url === undefined ? [] : [`--backup-url=${url}`]);
  return openClient(t, { endpoints: member.clientUrl, timeoutMs: 60_000 });
}

function unpack(folder: string, name: string): string {
  cpSync(join(FIXTURES, name), join(folder, name), { recursive: true });
  return pathToFileURL(join(folder, name)).href;
}

test('Go etcd serves the keys, history, leases and users of a restored point', {
  skip,
}, async (t) => {
  const source = defaultMember(t);
  const folder = `${source.dataDir}.archive`;
  const url = pathToFileURL(folder).href;
  const client = await start(t, source, url);
  await untilArchived(url, 1);
  const lease = await client.grantLease(3600);
  await client.rpc.auth.userAdd({ name: 'alice', password: 'secret' });
  for (const value of ['a', 'b', 'c']) await client.kv.put('k', value);
  await client.kv.compact(3, { physical: true });
  await client.kv.put('leased', 'v', { lease });
  const { hash } = await client.rpc.maintenance.hashKv({});
  await client.rpc.auth.userDelete({ name: 'alice' });
  await client.revokeLease(lease);
  await client.kv.compact(6);
  await untilArchived(url, 6);
  await source.stop();

  const [{ timeline }] = await readHistories(archiveAt(url));
  const snapshot = [
    'snapshot',
    'restore',
    join(folder, timeline.bases[0].name),
    `--data-dir=${folder}.base`,
  ];
  execFileSync(GO_ETCDUTL, snapshot, { stdio: 'pipe' });
  const go = defaultMember(t, GO_ETCD);
  await etcdutlBackup(
    'restore',
    url,
    '--revision=5',
    `--data-dir=${go.dataDir}`,
    '--bump-revision=0',
  );
  const restored = await start(t, go);
  assert.equal((await restored.rpc.maintenance.hashKv({})).hash, hash);
  assert.equal((await restored.kv.get('k', { revision: 3 }))?.text, 'b');
  await assert.rejects(restored.kv.get('k', { revision: 2 }), { reason: 'compacted' });
  assert.deepEqual(await restored.leaseKeys(lease), ['leased']);
  assert.deepEqual((await restored.rpc.auth.userList()).users, ['alice']);
});

test('a restored cluster begins a timeline, and an unrelated cluster is refused', async (t) => {
  const [other, heir] = [defaultMember(t), defaultMember(t)];
  const url = unpack(join(heir.dataDir, '..'), 'v1-plain');
  const before = await etcdutlBackup('list', url);
  const otherClient = await start(t, other, url);
  await other.untilLogged(/belongs to cluster \w+, not to this cluster/, LOG_WAIT_MS);
  await otherClient.kv.put('k', 'still writable');
  const rollback = (flags: string) => new EtcdctlProcess(other.clientUrl, `rollback k ${flags}`);
  await rollback('--yes').fails(/requires a positive --revision/);
  await rollback(`--revision=3 --from-backup=${url} --yes`).fails(
    /belongs to cluster .* pass --timeline 1/,
  );
  assert.match(
    await rollback(`--revision=3 --from-backup=${url} --timeline=1`).output(),
    /^update "k"\n/,
  );
  await otherClient.kv.put('k2', 'not the exact key');
  assert.match(
    await rollback(`--exact --revision=3 --from-backup=${url} --timeline=1`).output(),
    /^update "k"\nnothing was written.*\n0 to create, 1 to change, 0 to delete/,
  );
  assert.equal((await otherClient.kv.get('k'))?.text, 'still writable');
  const { auth, tenant } = otherClient.rpc;
  for (const name of ['root', 'red']) await auth.userAdd({ name, password: name });
  await auth.userGrantRole({ user: 'root', role: 'root' });
  await tenant.tenantAdd({ name: 'red' });
  await tenant.tenantAddUser({ name: 'red', user: 'red' });
  await auth.authEnable();
  await rollback(`--revision=3 --from-backup=${url} --timeline=1 --user=red:red --yes`).fails(
    /requires a user with the root role/,
  );
  await other.stop();
  assert.equal(await etcdutlBackup('list', url), before);

  const flags = [
    '--revision=3',
    '--bump-revision=1000',
    '--mark-compacted',
    '--initial-cluster-token=new',
  ];
  await etcdutlBackup('restore', url, `--data-dir=${heir.dataDir}`, ...flags);
  const client = await start(t, heir, url);
  await untilArchived(url, 1003);
  await untilArchived(url, (await client.kv.put('k', 'new')).revision);
  const [first, second] = (await etcdutlBackup('verify', url)).split('\n');
  assert.equal(first, `verified ${before.trim()}`);
  assert.match(second, /timeline 2 .* revision 1003 .* revision 1004 /);
  assert.match(
    await etcdutlBackup('restore', url, `--data-dir=${heir.dataDir}.again`),
    /revision 1004 /,
  );

  // The restored cluster has another ID than the timeline that it came from.
  const undo = (flags = '') =>
    new EtcdctlProcess(heir.clientUrl, `undo 3 --from-backup=${url} ${flags}`.trim());
  await undo().fails(/if this cluster was recovered or restored from it, pass --timeline 1/);
  assert.match(await undo('--timeline=1').output(), /skip "k": it has changed since/);
});

test('a failed restore names the cause and leaves no data directory', async (t) => {
  const folder = temporaryFolder(t, 'backup');
  const [plain, encrypted] = ['v1-plain', 'v1-encrypted'].map((name) => unpack(folder, name));
  const dataDir = join(folder, 'data');
  const fails = async (message: RegExp, ...args: string[]): Promise<void> => {
    await assert.rejects(etcdutlBackup('restore', `--data-dir=${dataDir}`, ...args), message);
    assert.equal(existsSync(dataDir), false);
  };
  writeFileSync(join(folder, 'key'), 'f'.repeat(64));
  const wrongKey = `--backup-key-file=${join(folder, 'key')}`;
  await fails(/there is no backup at/, `${plain}/absent`);
  await fails(/has no time zone/, plain, '--time=2026-01-31T14:05:00');
  await fails(/cannot be combined/, plain, '--time=2026-01-31T14:05:00Z', '--revision=2');
  await fails(/outside the archive; the nearest .* revision 1 /, plain, '--time=2001-01-01T00:00Z');
  await fails(
    /revision 99 is outside the archive; the nearest .* revision 5 /,
    plain,
    '--revision=99',
  );
  await fails(/there is no timeline 7/, plain, '--timeline=7');
  await fails(/is encrypted with key \w+; pass --backup-key-file/, encrypted);
  await fails(/the key file does not have that key/, encrypted, wrongKey);
  await fails(/is not encrypted/, plain, wrongKey);
  await assert.rejects(etcdutlBackup('restore', plain, `--data-dir=${folder}`), /not empty/);

  const [{ ranges }] = await readHistories(archiveAt(plain));
  const path = join(
    folder,
    'v1-plain',
    ranges[0].segments.find(({ revision }) => revision === 3)?.name ?? '',
  );
  const damaged = /\.seg is truncated or altered; the nearest restorable point is revision 2 /;
  writeFileSync(path, readFileSync(path, 'latin1').replace('second', 'forged'), 'latin1');
  await fails(damaged, plain);
  truncateSync(path, 50);
  await fails(damaged, plain);
  rmSync(path);
  await fails(/\.seg is missing; the nearest restorable point is revision 2 /, plain);
  await assert.rejects(etcdutlBackup('verify', plain), /\.seg is missing/);
  writeFileSync(join(folder, 'v1-plain', 'timelines', 'v3-future'), '');
  await fails(/has archive format 3; upgrade/, plain);
});

test('invalid backup flags prevent the start', async (t) => {
  for (const [flags, message] of [
    ['--backup-url=backups', /invalid backup URL/],
    ['--backup-key-file=key', /requires --backup-url/],
    ['--backup-url=URL --backup-key-file=absent', /cannot read backup key file absent/],
    ['--backup-url=URL --backup-retention=-1h', /--backup-retention must be/],
    ['--backup-url=URL --backup-snapshot-interval=0', /must be at least 1s/],
  ] as const) {
    const member = defaultMember(t);
    await member.choosePorts();
    member.spawn(flags.replace('URL', pathToFileURL(`${member.dataDir}.archive`).href).split(' '));
    assert.equal((await member.ended(LOG_WAIT_MS)).code, 1);
    assert.match(member.logText, message);
    assert.match(member.logText, /failed to verify flags/);
    assert.equal(member.hasData, false);
  }
});

test('the backup catches up after its disk was full', async (t) => {
  const member = defaultMember(t);
  const disk = SmallDisk.mount(t, 2_000_000);
  if (disk === undefined) return;
  const url = pathToFileURL(disk.path).href;
  writeFileSync(join(disk.path, 'filler'), Buffer.alloc(1_500_000));
  const client = await start(t, member, url);
  await untilArchived(url, 1);
  await client.kv.put('large', Buffer.alloc(1_000_000));
  await member.untilLogged(/backup failed.*no space left/, LOG_WAIT_MS);
  const { revision } = await client.kv.put('k', 'v');
  rmSync(join(disk.path, 'filler'));
  await untilArchived(url, revision);
  assert.match(await etcdutlBackup('verify', url), /revision 1 .* to revision 3 /);
  assert.deepEqual(readdirSync(join(disk.path, 'partial')), []);
});

test('the alert rules fire on lag, an old base, a stale restorable point and an unrelated timeline', {
  skip: requireTool('promtool'),
}, (t) => {
  const path = join(temporaryFolder(t, 'alerts'), 'test.yml');
  const firing = (time: string, names: string[]) => ({
    expr: 'count by (alertname) (ALERTS{alertstate="firing"})',
    eval_time: time,
    exp_samples: names.map((name) => ({ labels: `{alertname="${name}"}`, value: 1 })),
  });
  const input_series = [
    { series: 'etcd_backup_snapshot_rejected{job="etcd"}', values: '0x400 1x20 0x400' },
    { series: 'etcd_backup_retention_blocked{job="etcd"}', values: '0x450 1x60 0x400' },
    { series: 'etcd_backup_lag_seconds{job="etcd"}', values: '1x10 60+60x10 0x900' },
    { series: 'etcd_backup_last_snapshot_timestamp_seconds{job="etcd"}', values: '1x900' },
    { series: 'etcd_backup_last_loss_timestamp_seconds{job="etcd"}', values: '_x300 18000x600' },
    {
      series: 'etcd_backup_token_renewal_due_timestamp_seconds{job="etcd"}',
      values: '0x550 36000x100 0x300',
    },
    { series: 'etcd_backup_active{job="etcd",instance="a"}', values: '1x900' },
    {
      series: 'etcd_backup_restorable_timestamp_seconds{job="etcd",instance="a"}',
      values: '0+60x60 3600x59 7260+60x780',
    },
    {
      series: 'etcd_backup_held_timeline_revision{job="etcd",instance="a",reason="unrelated"}',
      values: '_x180 5x20',
    },
    {
      series: 'etcd_backup_held_timeline_revision{job="etcd",instance="a",reason="restored"}',
      values: '5x900',
    },
  ];
  const promql_expr_test = [
    firing('10m', []),
    firing('20m', ['EtcdBackupLagging']),
    firing('100m', ['EtcdBackupNotRestorable']),
    firing('190m', ['EtcdBackupUnrelatedTimeline']),
    firing('310m', ['EtcdBackupLostData']),
    firing('410m', ['EtcdBackupSnapshotRejected']),
    firing('500m', ['EtcdBackupRetentionBlocked']),
    firing('590m', []),
    firing('620m', ['EtcdBackupTokenExpiring']),
    firing('14h', ['EtcdBackupSnapshotOld']),
  ];
  const rule_files = [join(ROOT, 'packaging', 'backup-alerts.yml')];
  writeFileSync(
    path,
    JSON.stringify({ rule_files, tests: [{ interval: '1m', input_series, promql_expr_test }] }),
  );
  assert.match(execFileSync('promtool', ['test', 'rules', path], { encoding: 'utf8' }), /SUCCESS/);
});
