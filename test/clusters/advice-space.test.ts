// Full databases: the commands that doctor prints end the outage, and compact only if that helps.

import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { World } from '../harness/advice-world.js';
import { until } from '../harness/eventually.js';

const QUOTA = '--quota-backend-bytes=4000000';
const VALUE = 'x'.repeat(100_000);
const ALARM = /critical alarms: .* NOSPACE/;

/** Writes until the cluster refuses. `keyOf` returns the key for each write. */
async function fill(world, keyOf): Promise<void> {
  const client = world.clientOf();
  for (let count = 0; ; count++) {
    const error = await client.kv.put(keyOf(count), VALUE).then(
      () => undefined,
      (cause) => cause,
    );
    if (error?.reason === 'noSpace') return;
    if (error === undefined) world.written.set(keyOf(count), VALUE);
  }
}

async function assertHasHistory(world): Promise<void> {
  assert.equal((await world.clientOf().rpc.kv.range({ key: 'secret', revision: 2 })).count, 1);
}

describe('advice on space', { concurrency: 3 }, () => {
  test('history fills the quota, with a learner, a replica and a voter that is down', async (t) => {
    const world = await World.start(t, 3, [
      QUOTA,
      '--strict-reconfig-check=false',
      '--max-learners=3',
    ]);
    const { operator, members } = world;
    await world.addLearner('l');
    await world.join('r', ['--read-replica']);
    await members[2].stop();
    await fill(world, () => 'large');
    const finding = await operator.finds(ALARM);
    assert.match(finding.fix, /size of c is unknown.*Old revisions/);
    await operator.follow(finding);
    await world.put('large', 'small');
    await operator.follow(await operator.finds(/critical quorum: 2 of 3 voters up/));
    // The member that was down replays the writes, and may raise the alarm again.
    await until(() => world.hasAllKeys(members[2]));
    const findings = await operator.doctor();
    const next = findings.find(({ check, commands }) => /alarms|space/.test(check) && commands);
    assert.doesNotMatch(next?.commands.join() ?? '', /compaction|quota/);
    if (next) await operator.follow(next);
    await world.assertRecovered();
  });

  test('live keys fill the quota: it is raised, and the history is kept', async (t) => {
    const world = await World.start(t, 3, [QUOTA]);
    await fill(world, (count) => `live/${count}`);
    const finding = await world.operator.finds(ALARM);
    await world.operator.follow(finding);
    await world.put('after', VALUE);
    await world.assertRecovered();
    await assertHasHistory(world);
  });

  test('a replica with a lower quota gets the quota of the others', async (t) => {
    const world = await World.start(t, 1);
    await world.join('r', ['--read-replica', QUOTA]);
    await fill(world, () => 'large');
    const finding = await world.operator.finds(ALARM);
    assert.doesNotMatch(finding.commands.join(), /on member a/);
    await world.operator.follow(finding);
    await world.assertRecovered();
    await assertHasHistory(world);
  });

  test('a nearly full file, then a fragmented one', async (t) => {
    const world = await World.start(t, 1, [QUOTA]);
    const { operator } = world;
    const grow = async (bytes: number): Promise<void> => {
      const client = world.clientOf();
      await until(async () => {
        await world.put('large', VALUE);
        await client.rpc.maintenance.hash({});
        return (await client.rpc.maintenance.status({})).dbSize > bytes;
      });
    };
    await grow(3_300_000);
    await operator.follow(await operator.finds(/warning space/));
    await operator.untilHealthy();
    await assertHasHistory(world);

    const client = world.clientOf();
    await grow(0.82 * (await client.rpc.maintenance.status({})).dbSizeQuota);
    const { revision } = await client.kv.put('counter', '');
    await client.rpc.kv.compact({ revision, physical: true });
    const fragmented = await operator.finds(/warning space/);
    assert.match(fragmented.commands.join('\n'), /^etcdctl defrag .*$/);
    await operator.follow(fragmented);
    await world.assertRecovered();
  });

  test('a history that was never compacted', async (t) => {
    const world = await World.start(t, 1);
    const client = world.clientOf();
    for (let round = 0; round < 21; round++)
      await Promise.all(Array.from({ length: 500 }, () => client.kv.put('counter', '')));
    await world.operator.follow(await world.operator.finds(/warning compaction/));
    await world.assertRecovered();
  });
});
