// What `etcdctl doctor` says about a backup in a disaster, and what following its commands does.

import assert from 'node:assert/strict';
import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, type TestContext, test } from 'node:test';
import { pathToFileURL } from 'node:url';
import { readHistories } from '../../../src/restore/archive-reader.js';
import { OUR_ETCD } from '../../harness/oracles.js';
import { archiveAt, etcdutlBackup, untilArchived } from '../../harness/backup-archive.js';
import { MemberProcess } from '../../harness/member-process.js';
import { Operator } from '../../harness/operator.js';
import { forgetChecksums } from '../../harness/disks/forget-checksums.js';

async function setUp(t: TestContext, flags: string[] = []) {
  const folder = mkdtempSync(join(tmpdir(), 'etcd-backup-advice-'));
  const archive = join(folder, "the cluster's archive");
  const url = pathToFileURL(archive).href;
  const [member, drill] = ['data', 'drill'].map(
    (name) =>
      new MemberProcess({
        binary: OUR_ETCD,
        name: 'default',
        dataDir: join(folder, name),
        flags: [`--backup-url=${url}`, ...flags],
      }),
  );
  t.after(async () => {
    await Promise.all([member.kill9(), drill.kill9()]);
    rmSync(folder, { recursive: true, force: true });
  });
  await member.start();
  const operator = new Operator([member]);
  await untilArchived(url, 1);
  for (const [i, key] of ['a', 'b', 'c'].entries()) {
    await operator.run(`etcdctl put ${key} v`);
    await untilArchived(url, i + 2);
  }
  const restore = () => etcdutlBackup('restore', url, `--data-dir=${join(folder, 'latest')}`);
  return { folder, archive, url, member, drill, operator, restore };
}

describe('advice about the backup', { concurrency: true }, () => {
  test('a member that restarts empty gets its data back', async (t) => {
    const { url, member, operator, restore } = await setUp(t);
    await member.kill9();
    rmSync(member.dataDir, { recursive: true });
    await member.start();
    const finding = await operator.finds(/critical backup: Timeline 1 .* without its data/);
    assert.match(member.logText, /"warn".*a timeline that this cluster does not continue/);
    await assert.rejects(restore(), /do not continue each other.*\n.*v1-1-.*\n.*v1-2-/);
    await operator.follow(finding);
    await operator.follow(await operator.finds(/warning backup: Timeline 2 /));
    assert.match(await etcdutlBackup('list', url), /replaced by timeline 3.*\n.*; released\n/);
    await operator.follow(await operator.finds(/info backup: Timeline 1 .* from before/));
    await operator.untilHealthy();
    assert.equal(await operator.run('etcdctl get a d --keys-only'), 'a\n\nb\n\nc\n\n');
    assert.match(await restore(), /restored revision 1000000004 .* of timeline 3/);
  });

  test('the timeline of a drill is released', async (t) => {
    const { url, drill, operator, restore } = await setUp(t);
    const bump = ['--bump-revision=1000', '--mark-compacted'];
    await etcdutlBackup('restore', url, `--data-dir=${drill.dataDir}`, ...bump);
    await drill.start();
    await untilArchived(url, 1004);
    await drill.stop();
    await operator.run('etcdctl put d v');
    await operator.follow(await operator.finds(/warning backup: Timeline 2 /));
    await operator.untilHealthy();
    await operator.finds(/ok backup: .* read back up to revision 5/);
    assert.match(await restore(), /restored revision 5 .* of timeline 1/);
    await assert.rejects(etcdutlBackup('release', url), /requires --timeline/);
    await assert.rejects(etcdutlBackup('release', url, '--timeline=7'), /must be one of v1-1-/);
  });

  test('a lost segment is reported until a new base closes the hole', async (t) => {
    const { folder, archive, url, operator, restore } = await setUp(t);
    const [{ ranges }] = await readHistories(archiveAt(url));
    await operator.finds(/ok backup: .* read back up to revision 4/);
    // A file in the place of the directory for uploads makes them fail.
    rmSync(join(archive, 'partial'), { recursive: true });
    writeFileSync(join(archive, 'partial'), '');
    rmSync(join(archive, ranges[0].segments.find(({ revision }) => revision === 3).name));
    await operator.follow(await operator.finds(/critical backup: .* only up to revision 2/));
    assert.ok(readdirSync(folder).includes('backup.db'));
    rmSync(join(archive, 'partial'));
    await operator.untilHealthy();
    assert.match(await restore(), /restored revision 4 /);
    await operator.follow(await operator.finds(/info backup: The backup lost objects/));
  });

  test('a flipped bit in the database is reported, and a restore avoids it', async (t) => {
    const { folder, url, member, operator, restore } = await setUp(t, [
      '--backup-snapshot-interval=2s',
    ]);
    const databaseIn = (dataDir: string) => join(dataDir, 'member', 'snap', 'db');
    const contents = (name: string) => readFileSync(databaseIn(join(folder, name)), 'latin1');
    await operator.run('etcdctl put d value-0');
    await untilArchived(url, 5);
    await member.stop();
    writeFileSync(
      databaseIn(member.dataDir),
      contents('data').replaceAll('value-0', 'value-1'),
      'latin1',
    );
    forgetChecksums(databaseIn(member.dataDir));
    await member.start();
    await operator.finds(/critical backup: .* from a damaged database.* up to revision 5/);
    await member.stop();
    assert.match(member.logText, /rejected a base snapshot.*the keys of revision 5 differ/);
    assert.match(await restore(), /restored revision 5 /);
    assert.ok(contents('latest').includes('value-0'));
    const failure = await etcdutlBackup('verify', url).catch(({ message }) => message);
    assert.match(failure, /the latest state, revision 5 .* can still be restored/);
    const [, name] = /verification failed:\n(\S+) was rejected/.exec(failure);
    const forced = ['restore', url, `--data-dir=${join(folder, 'forced')}`, '--base-snapshot'];
    await assert.rejects(etcdutlBackup(...forced, 'other'), /must be one of/);
    await etcdutlBackup(...forced, name);
    assert.ok(contents('forced').includes('value-1'));
  });

  test('the loss of the whole archive is reported', async (t) => {
    const { archive, member, operator, restore } = await setUp(t);
    rmSync(archive, { recursive: true });
    const finding = await operator.finds(/warning backup: The backup lost its whole timeline/);
    assert.match(member.logText, /"warn".*has disappeared from --backup-url/);
    assert.match(await operator.follow(finding), /: revision 4 .* to revision 4 /);
    assert.match(await restore(), /restored revision 4 /);
  });
});
