// Missing members: the commands that doctor prints bring them back, or lose as little as possible.

import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { World } from '../harness/advice-world.js';
import { until } from '../harness/eventually.js';

const FAST = '--command-timeout=2s --dial-timeout=1s';
const BACKUP = '--backup-url=file://FOLDER/archive';

/** Runs `write` while `stale` receives nothing, then kills `lost`. */
async function loseQuorum(world, stale, lost, write): Promise<void> {
  await until(() => world.hasAllKeys(stale));
  process.kill(stale.pid, 'SIGSTOP');
  // Writes would wait in the buffers of open connections.
  const others = world.members.filter((member) => member !== stale);
  for (const member of others) await member.kill9();
  await Promise.all(others.map((member) => member.start()));
  for (let count = 0; count < 10; count++) await world.put(`late/${count}`, 'value');
  await write();
  for (const member of lost) await member.kill9();
  process.kill(stale.pid, 'SIGCONT');
  assert.equal(await world.hasAllKeys(stale), false);
}

describe('advice on missing members', { concurrency: 3 }, () => {
  test('one voter grows to three; members that are down are started, not removed', async (t) => {
    const world = await World.start(t, 1, ['--strict-reconfig-check=false', '--max-learners=3']);
    const { operator, members } = world;
    operator.spares.push(await world.spare('b'), await world.spare('c'));
    await operator.follow(await operator.finds(/info quorum: 1 of 1/));
    await world.assertRecovered();

    await members[2].kill9();
    const down = await operator.finds(/warning quorum: Member c .* is unreachable/, FAST);
    assert.doesNotMatch(JSON.stringify(down.findings), /member remove/);
    await operator.follow(down);

    await members[1].kill9();
    await members[2].kill9();
    const lost = await operator.finds(/No quorum: 1 of 3/, FAST);
    assert.doesNotMatch(lost.commands.join(), /force-new-cluster/);
    await operator.follow(lost);
    await world.assertRecovered();
  });

  test('a stale survivor and a current archive: the archive is restored', async (t) => {
    const world = await World.start(t, 3, [BACKUP]);
    const { operator, members } = world;
    const url = `file://${operator.folder}/archive`;
    await loseQuorum(world, members[2], members.slice(0, 2), () =>
      until(() =>
        operator.run(`etcdutl backup list ${url}`).then(
          (text) => /to revision (1[3-9]|[2-9]\d) /.test(text),
          () => false,
        ),
      ),
    );
    const unread = await operator.finds(
      /recovery: .* backup is unknown/,
      `${FAST} --backup-url=${url}x`,
    );
    assert.equal(unread.commands, undefined);
    const read = await operator.finds(
      /recovery: Member c has revision 3 /,
      `${FAST} --backup-url=${url}`,
    );
    assert.match(read.fix, /restore the backup/);
    assert.doesNotMatch(JSON.stringify(await operator.doctor(FAST)), /force-new-cluster/);
    const reported = await operator.finds(/recovery: .* as the members last saw it/, FAST);
    assert.match(reported.fix, /restore the backup/);
    await operator.follow(read);
    await world.assertRecovered([members[2]]);
  });

  test('of two survivors the more recent one continues, even a replica', async (t) => {
    const world = await World.start(t, 3, ['--strict-reconfig-check=false', '--max-learners=3']);
    const { operator, members } = world;
    const replica = await world.join('r', ['--read-replica']);
    await loseQuorum(world, members[2], members.slice(0, 2), () =>
      until(() => world.hasAllKeys(replica)),
    );
    const finding = await operator.finds(
      /recovery: Member r has .* Member c has revision 3 /,
      FAST,
    );
    assert.match(finding.message, /a lost member may have uploaded/);
    await operator.follow(finding);
    operator.spares.push(await world.spare('d'));
    await operator.follow(await operator.finds(/warning quorum: 2 of 2/));
    await world.assertRecovered(members.slice(2));
  });
});
