// What `etcdctl doctor` says about a backup in a disaster, and what following its commands does.

import assert from 'node:assert/strict';
import { readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, test } from 'node:test';
import { fileURLToPath } from 'node:url';
import { readHistories } from '../../../../src/restore/archive-reader.js';
import { archiveAt, etcdutlBackup, untilArchived } from '../../../harness/backup-archive.js';
import { stop } from '../../operator/actions.js';
import type { Flags } from '../../operator/host.js';
import { realSite } from '../../sites/real/real-site.js';
import { type Cluster, runOn } from '../cluster.js';

interface Backup {
  readonly url: string;
  readonly archive: string;
  /** The revision of the last write. Each of the last three has its own segment. */
  readonly last: number;
  /** For data directories. */
  readonly folder: string;
  readonly restore: () => Promise<string>;
}

function withBackup(
  name: string,
  script: (cluster: Cluster, backup: Backup) => Promise<void>,
  flags: Flags = {},
) {
  test(name, async () => {
    const site = await realSite(['current']);
    // The printed commands must quote this.
    const url = `${site.backupUrl}/the%20cluster's%20archive`;
    await runOn(site, { voters: 1, flags: { 'backup-url': url, ...flags } }, async (cluster) => {
      let last = cluster.secretRevision + 1;
      await untilArchived(url, last);
      for (const key of ['a', 'b', 'c']) {
        last = await cluster.put(key, 'v');
        await untilArchived(url, last);
      }
      const folder = cluster.world.admin.home;
      const restore = () => etcdutlBackup('restore', url, `--data-dir=${join(folder, 'latest')}`);
      await script(cluster, { url, archive: fileURLToPath(url), last, folder, restore });
    });
  });
}

/** Each # stands for the next revision. */
const at = (pattern: RegExp, ...revisions: number[]): RegExp =>
  new RegExp(pattern.source.replaceAll('#', () => String(revisions.shift())));

describe('advice about the backup', {
  concurrency: true,
  skip: process.platform !== 'linux' && 'needs Linux',
}, () => {
  withBackup(
    'a member that restarts empty gets its data back',
    async (cluster, { url, last, restore }) => {
      const [member] = cluster.hosts;
      await cluster.loseDisk(member);
      const finding = await cluster.finds(/critical backup: Timeline 1 .* without its data/);
      assert.match(
        member.run.process.stderr,
        /"warn".*a timeline that this cluster does not continue/,
      );
      await assert.rejects(restore(), /do not continue each other.*\n.*v1-1-.*\n.*v1-2-/);
      await cluster.follow(finding);
      await cluster.follow(await cluster.finds(/warning backup: Timeline 2 /));
      assert.match(await etcdutlBackup('list', url), /replaced by timeline 3.*\n.*; released\n/);
      await cluster.follow(await cluster.finds(/info backup: Timeline 1 .* from before/));
      await cluster.untilHealthy();
      assert.ok(await cluster.hasAllKeys(member));
      const { revision } = (await cluster.statusOf(member)).header;
      assert.ok(revision > last + 1_000_000_000);
      assert.match(await restore(), at(/restored revision # .* of timeline 3/, revision));
    },
  );

  withBackup('the timeline of a drill is released', async (cluster, { url, last, restore }) => {
    const drill = cluster.world.spareHost();
    const bump = ['--bump-revision=1000', '--mark-compacted'];
    await etcdutlBackup('restore', url, `--data-dir=${drill.dataDir}`, ...bump);
    await cluster.start([drill]);
    await untilArchived(url, 1000 + last);
    await cluster.run(stop(drill));
    const next = await cluster.put('d', 'v');
    await cluster.follow(await cluster.finds(/warning backup: Timeline 2 /));
    await cluster.untilHealthy();
    await cluster.finds(at(/ok backup: .* read back up to revision #/, next));
    assert.match(await restore(), at(/restored revision # .* of timeline 1/, next));
    await assert.rejects(etcdutlBackup('release', url), /requires --timeline/);
    await assert.rejects(etcdutlBackup('release', url, '--timeline=7'), /must be one of v1-1-/);
  });

  withBackup(
    'a lost segment is reported until a new base closes the hole',
    async (cluster, { archive, url, last, restore }) => {
      const [{ ranges }] = await readHistories(archiveAt(url));
      await cluster.finds(at(/ok backup: .* read back up to revision #/, last));
      // A file in the place of the directory for uploads makes them fail.
      rmSync(join(archive, 'partial'), { recursive: true });
      writeFileSync(join(archive, 'partial'), '');
      rmSync(join(archive, ranges[0].segments.find(({ revision }) => revision === last - 1).name));
      await cluster.follow(
        await cluster.finds(at(/critical backup: .* only up to revision #/, last - 2)),
      );
      assert.ok(cluster.world.admin.read('backup.db'));
      rmSync(join(archive, 'partial'));
      await cluster.untilHealthy();
      assert.match(await restore(), at(/restored revision # /, last));
      await cluster.follow(await cluster.finds(/info backup: The backup lost objects/));
    },
  );

  withBackup(
    'a flipped bit in the database is reported, and a restore avoids it',
    async (cluster, { folder, url, restore }) => {
      const [member] = cluster.hosts;
      const contents = (name: string) =>
        readFileSync(join(folder, name, 'member', 'snap', 'db'), 'latin1');
      const next = await cluster.put('d', 'value-0');
      await untilArchived(url, next);
      await cluster.damage(member, 'value-1', 'value-0');
      await cluster.finds(
        at(/critical backup: .* from a damaged database.* up to revision #/, next),
      );
      await cluster.run(stop(member));
      assert.match(
        member.run.process.stderr,
        at(/rejected a base snapshot.*the keys of revision # differ/, next),
      );
      assert.match(await restore(), at(/restored revision # /, next));
      assert.ok(contents('latest').includes('value-0'));
      const failure = await etcdutlBackup('verify', url).catch(({ message }) => message);
      assert.match(failure, at(/the latest state, revision # .* can still be restored/, next));
      const [, name] = /verification failed:\n(\S+) was rejected/.exec(failure);
      const forced = ['restore', url, `--data-dir=${join(folder, 'forced')}`, '--base-snapshot'];
      await assert.rejects(etcdutlBackup(...forced, 'other'), /must be one of/);
      await etcdutlBackup(...forced, name);
      assert.ok(contents('forced').includes('value-1'));
    },
    { 'backup-snapshot-interval': '2s' },
  );

  withBackup(
    'a new --backup-url begins a new archive, and loses nothing',
    async (cluster, { url, archive, last }) => {
      const [member] = cluster.hosts;
      const moveTo = async (next: string, whileStopped = () => {}) => {
        await cluster.run(stop(member));
        whileStopped();
        await cluster.start([member], () => ({ 'backup-url': next }));
        await untilArchived(next, await cluster.put('moved', 'v'));
      };
      const assertQuiet = async () => {
        await cluster.finds(/ok backup: .* up to revision/);
        const findings = JSON.stringify(await cluster.doctor());
        assert.doesNotMatch(findings, /backup lost|does not continue/);
        assert.doesNotMatch(member.run.process.stderr, /disappeared|does not continue/);
      };
      await moveTo(`${url}-new`);
      await assertQuiet();
      assert.match(await etcdutlBackup('verify', url), at(/to revision # /, last));
      await moveTo(url);
      await assertQuiet();
      await moveTo(`${url}-new`, () => rmSync(`${archive}-new`, { recursive: true }));
      await cluster.finds(/warning backup: The backup lost its whole timeline/);
    },
  );

  withBackup(
    'the loss of the whole archive is reported',
    async (cluster, { archive, last, restore }) => {
      rmSync(archive, { recursive: true });
      const finding = await cluster.finds(/warning backup: The backup lost its whole timeline/);
      assert.match(
        cluster.hosts[0].run.process.stderr,
        /"warn".*has disappeared from --backup-url/,
      );
      assert.match(await cluster.follow(finding), at(/: revision # .* to revision # /, last, last));
      assert.match(await restore(), at(/restored revision # /, last));
    },
  );
});
