// Full databases: the commands that doctor prints end the outage, and compact only if that helps.

import assert from 'node:assert/strict';
import { stop } from '../operator/actions.js';
import { type Cluster, MANY_LEARNERS, scenario } from './cluster.js';

const QUOTA = { 'quota-backend-bytes': '4000000' };
const VALUE = 'x'.repeat(100_000);
const ALARM = /critical alarms: .* NOSPACE/;

/** Writes until the cluster refuses. `keyOf` returns the key for each write. */
async function fill(cluster: Cluster, keyOf: (count: number) => string): Promise<void> {
  for (let count = 0; ; count++) {
    const error = await cluster.client.kv.put(keyOf(count), VALUE).then(
      () => undefined,
      (cause) => cause,
    );
    if (error?.reason === 'noSpace') return;
    if (error === undefined) cluster.written.set(keyOf(count), VALUE);
    // A member notices its size when it commits, and virtual writes take almost no time.
    await cluster.world.site.sleep(20);
  }
}

async function assertHasHistory({ client, secretRevision }: Cluster): Promise<void> {
  assert.equal((await client.rpc.kv.range({ key: 'secret', revision: secretRevision })).count, 1);
}

scenario(
  'history fills the quota, with a learner, a replica and a voter that is down',
  { voters: 3, flags: { ...QUOTA, ...MANY_LEARNERS } },
  async (cluster) => {
    const down = cluster.hosts[2];
    await cluster.addLearner();
    await cluster.join({ 'read-replica': true });
    await cluster.run(stop(down));
    await fill(cluster, () => 'large');
    const finding = await cluster.finds(ALARM);
    assert.match(finding.fix, /size of m3 is unknown.*Old revisions/);
    await cluster.follow(finding);
    await cluster.put('large', 'small');
    await cluster.follow(await cluster.finds(/critical quorum: 2 of 3 voters up/));
    // The member that was down replays the writes, and may raise the alarm again.
    await cluster.until(() => cluster.hasAllKeys(down));
    const findings = await cluster.doctor();
    const next = findings.find(({ check, commands }) => /alarms|space/.test(check) && commands);
    assert.doesNotMatch(next?.commands.join() ?? '', /compaction|quota/);
    if (next) await cluster.follow(next);
    await cluster.assertRecovered();
  },
);

scenario(
  'live keys fill the quota: it is raised, and the history is kept',
  { voters: 3, flags: QUOTA },
  async (cluster) => {
    await fill(cluster, (count) => `live/${count}`);
    await cluster.follow(await cluster.finds(ALARM));
    await cluster.put('after', VALUE);
    await cluster.assertRecovered();
    await assertHasHistory(cluster);
  },
);

scenario(
  'a replica with a lower quota gets the quota of the others',
  { voters: 1 },
  async (cluster) => {
    await cluster.join({ 'read-replica': true, ...QUOTA });
    await fill(cluster, () => 'large');
    const finding = await cluster.finds(ALARM);
    assert.doesNotMatch(finding.commands.join(), /on member m1/);
    await cluster.follow(finding);
    await cluster.assertRecovered();
    await assertHasHistory(cluster);
  },
);

scenario(
  'a nearly full file, then a fragmented one',
  { voters: 1, flags: QUOTA },
  async (cluster) => {
    const status = () => cluster.statusOf(cluster.hosts[0]);
    const grow = (bytes: number) =>
      cluster.until(async () => {
        await cluster.put('large', VALUE);
        await cluster.client.rpc.maintenance.hash({});
        return (await status()).dbSize > bytes;
      });
    await grow(3_300_000);
    await cluster.follow(await cluster.finds(/warning space/));
    await cluster.untilHealthy();
    await assertHasHistory(cluster);

    await grow(0.82 * (await status()).dbSizeQuota);
    const revision = await cluster.put('counter', '');
    await cluster.client.rpc.kv.compact({ revision, physical: true });
    const fragmented = await cluster.finds(/warning space/);
    assert.match(fragmented.commands.join('\n'), /^etcdctl defrag .*$/);
    await cluster.follow(fragmented);
    await cluster.assertRecovered();
  },
);

scenario('a history that was never compacted', { voters: 1 }, async (cluster) => {
  for (let round = 0; round < 21; round++)
    await Promise.all(Array.from({ length: 500 }, () => cluster.client.kv.put('counter', '')));
  await cluster.follow(await cluster.finds(/warning compaction/));
  await cluster.assertRecovered();
});
