// Backup and restore situations that must not look like success.

import assert from 'node:assert/strict';
import { cpSync, mkdirSync, renameSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { pathToFileURL } from 'node:url';
import { readHistories } from '../../../../src/restore/archive-reader.js';
import { archiveAt, etcdutlBackup, untilArchived } from '../../../harness/backup-archive.js';
import { EtcdctlProcess } from '../../../harness/etcdctl-process.js';
import { MemberProcess } from '../../../harness/member-process.js';
import { temporaryFolder } from '../../../harness/folders.js';
import { OUR_ETCD, ROOT } from '../../../harness/oracles.js';
import { until } from '../../../harness/eventually.js';

const WAIT_MS = 60_000;

async function setUp(t: TestContext) {
  t.after(() => member.kill9());
  const folder = temporaryFolder(t, 'restore-safety');
  const member = new MemberProcess({ binary: OUR_ETCD, dataDir: join(folder, 'data') });
  await member.choosePorts();
  const archive = join(folder, 'archive');
  cpSync(join(ROOT, 'test/compatibility/archives/v1-plain'), archive, { recursive: true });
  return { member, archive, url: pathToFileURL(archive).href };
}

test('a member does not start empty on an interrupted restore', async (t) => {
  const { member, url } = await setUp(t);
  mkdirSync(join(member.dataDir, 'member.tmp', 'snap'), { recursive: true });
  member.spawn();
  assert.equal((await member.ended(WAIT_MS)).code, 1);
  assert.match(member.logText, /unfinished restore/);
  assert.match(await etcdutlBackup('restore', url, `--data-dir=${member.dataDir}`), /revision 5/);
});

test('verify rejects a base snapshot that the changes do not continue', async (t) => {
  const { member, archive, url } = await setUp(t);
  const [{ timeline }] = await readHistories(archiveAt(url));
  const [{ name, mark }] = timeline.bases;
  renameSync(join(archive, name), join(archive, name.replace(mark, '0'.repeat(16))));
  const error = /\.seg does not continue .*\.db/;
  await assert.rejects(etcdutlBackup('restore', url, `--data-dir=${member.dataDir}`), error);
  await assert.rejects(etcdutlBackup('verify', url), error);
});

test('a restore is refused if the cluster restarted empty and began a timeline', async (t) => {
  const { member, archive, url } = await setUp(t);
  rmSync(archive, { recursive: true });
  await member.start([`--backup-url=${url}`]);
  await new EtcdctlProcess(member.clientUrl, 'put k v').output();
  await untilArchived(url, 2);
  await member.stop();
  rmSync(member.dataDir, { recursive: true });
  await member.start([`--backup-url=${url}`]);
  await until(async () => (await readHistories(archiveAt(url)))[1]?.ranges.length > 0);
  await member.stop();
  await assert.rejects(
    etcdutlBackup('restore', url, `--data-dir=${member.dataDir}.restored`),
    /choose one with --timeline:\n.*v1-1-.* to revision 2 .*\n.*v1-2-.* to revision 1 /,
  );
});
