// Missing members: the commands that doctor prints bring them back, or lose as little as possible.

import assert from 'node:assert/strict';
import type { Host } from '../operator/host.js';
import { type Cluster, MANY_LEARNERS, scenario } from './cluster.js';

const ARCHIVE = 's3://backups/advice';

/**
 * Writes while the third member receives nothing, awaits `untilCopied` with the last revision, and
 * kills the first two. Returns the revision of the third.
 */
async function loseQuorum(cluster: Cluster, untilCopied: (revision: number) => Promise<unknown>) {
  const [a, b, stale] = cluster.hosts;
  await cluster.until(() => cluster.hasAllKeys(stale));
  const { revision } = (await cluster.statusOf(stale)).header;
  stale.run.process.kill('SIGSTOP');
  // Writes would wait in the buffers of open connections.
  const others = cluster.hosts.filter((host: Host) => host.isRunning && host !== stale);
  await cluster.kill(...others);
  await cluster.start(others);
  let last = 0;
  for (let count = 0; count < 10; count++) last = await cluster.put(`late/${count}`, 'value');
  await untilCopied(last);
  await cluster.kill(a, b);
  stale.run.process.kill('SIGCONT');
  assert.equal(await cluster.hasAllKeys(stale), false);
  return revision;
}

scenario(
  'one voter grows to three; members that are down are started, not removed',
  { voters: 1, flags: MANY_LEARNERS },
  async (cluster) => {
    const [, b, c] = cluster.hosts;
    await cluster.follow(await cluster.finds(/info quorum: 1 of 1/));
    await cluster.assertRecovered();

    await cluster.kill(c);
    const down = await cluster.finds(/warning quorum: Member m3 .* is unreachable/);
    assert.doesNotMatch(JSON.stringify(down.findings), /member remove/);
    await cluster.follow(down);

    await cluster.kill(b, c);
    const lost = await cluster.finds(/No quorum: 1 of 3/);
    assert.doesNotMatch(lost.commands.join(), /etcdutl recover/);
    await cluster.follow(lost);
    await cluster.assertRecovered();
  },
);

scenario(
  'a stale survivor and a current archive: the archive is restored',
  { voters: 3, flags: { 'backup-url': ARCHIVE } },
  async (cluster) => {
    const list = { commands: [`etcdutl backup list ${ARCHIVE}`] };
    const revision = await loseQuorum(cluster, async (last) => {
      // Another member may have to take over the upload.
      await cluster.world.site.sleep(40_000);
      assert.match(await cluster.follow(list), new RegExp(`to revision ${last} `));
    });
    const unread = await cluster.finds(
      /recovery: .* backup is unknown/,
      `--backup-url=${ARCHIVE}x`,
    );
    assert.equal(unread.commands, undefined);
    const read = await cluster.finds(
      new RegExp(`recovery: Member m3 has revision ${revision} `),
      `--backup-url=${ARCHIVE}`,
    );
    assert.match(read.fix, /continue from the backup/);
    assert.doesNotMatch(JSON.stringify(await cluster.doctor()), /continue from m3/);
    const reported = await cluster.finds(/recovery: .* as the members last saw it/);
    assert.match(reported.fix, /continue from the backup/);
    await cluster.follow(read);
    await cluster.assertRecovered([cluster.hosts[2]]);
  },
);

scenario(
  'of two survivors the more recent one continues, even a replica',
  { voters: 3, flags: MANY_LEARNERS },
  async (cluster) => {
    const replica = await cluster.join({ 'read-replica': true });
    const revision = await loseQuorum(cluster, () =>
      cluster.until(() => cluster.hasAllKeys(replica)),
    );
    const finding = await cluster.finds(
      new RegExp(`recovery: Member m4 has .* Member m3 has revision ${revision} `),
    );
    assert.match(finding.message, /a lost member may have uploaded/);
    await cluster.follow(finding);
    await cluster.follow(await cluster.finds(/warning quorum: 2 of 2/));
    await cluster.assertRecovered(cluster.hosts.slice(2, 5));
  },
);

scenario('a member with --avoid-leadership is made the leader', { voters: 3 }, async (cluster) => {
  const [, , far] = cluster.hosts;
  await cluster.kill(far);
  await cluster.start([far], () => ({ 'avoid-leadership': true }));
  await cluster.finds(/info leadership: Member m3 /);
  await cluster.makeLeader(far);
  await cluster.world.site.sleep(30_000);
  await cluster.follow(await cluster.finds(/warning leadership: Member m3 .* is the leader/));
  await cluster.assertRecovered();
});
