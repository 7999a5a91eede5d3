// Turning --backup-compress on and off, members that disagree about it, and a compressor that fails.

import assert from 'node:assert/strict';
import { BackupError } from '../../../src/host/object-store.js';
import { readBase, readHistories, readSegments } from '../../../src/restore/archive-reader.js';
import { readArchive } from '../../../src/restore/recover/archive-source.js';
import { verifyArchive } from '../../../src/restore/verify.js';
import { metric, scenario, scenarioIn } from './backup-scenario.js';

const SHORT = { snapshotIntervalMs: 5000, retentionMs: 20_000 };

/** The version and number of each timeline that has any object. */
const timelinesOf = ({ bucket }) =>
  [...new Set([...bucket.objects.keys()].map((name) => /v\d-\d+/.exec(name)[0]))].join(' ');

async function toggle(cluster, member, options = {}) {
  const backup = cluster.backupOptions({ ...options, isCompressed: !cluster.isCompressed });
  member.running.reconfigure({ backup });
  await cluster.crashFor(member, 100);
  await cluster.sleep(8000);
}

scenario(
  'a rolling change of the flag continues the history, and the old form expires',
  async (cluster) => {
    const [before, after] = cluster.isCompressed ? ['v2-1', 'v1-2'] : ['v1-1', 'v2-2'];
    const options = { ...SHORT, retentionMs: 60_000, keyFile: 'key' };
    await cluster.begin(3, options);
    const leader = cluster.leader();
    for (const member of cluster.members)
      if (member !== leader) await toggle(cluster, member, options);
    const revision = await cluster.write('before', 3, 10_000);
    assert.equal(timelinesOf(cluster), before);
    for (const member of cluster.members) assert.equal(metric(member, 'lag_seconds'), 0);
    await toggle(cluster, leader, options);
    await cluster.write('after', 2, 5000);
    assert.equal(timelinesOf(cluster), `${before} ${after}`);
    assert.equal(await cluster.valueAt({ revision: revision - 1 }), 'before');
    assert.equal(await cluster.valueAt({}), 'after');
    const { archive, workspace } = cluster;
    assert.deepEqual(
      (await verifyArchive(archive, await readHistories(archive), workspace)).problems,
      [],
    );
    await cluster.sleep(70_000);
    assert.equal(timelinesOf(cluster), after);
  },
);

scenario('two uploaders that disagree settle on the form of the leader', async (cluster) => {
  await cluster.begin(3);
  const substitute = cluster.follower();
  await toggle(cluster, substitute);
  cluster.bucket.faultOf = (name) => (name === substitute.name ? undefined : 'unreachable');
  await cluster.write('v', 3, 10_000);
  cluster.bucket.faultOf = () => undefined;
  await cluster.sleep(40_000);
  assert.equal(timelinesOf(cluster), cluster.isCompressed ? 'v2-1 v1-2 v2-3' : 'v1-1 v2-2 v1-3');
  assert.deepEqual(cluster.uploaders(), [cluster.leader().name]);
  assert.equal((await cluster.restore({})).revision, 4);
});

for (const method of ['compress', 'decompress']) {
  scenarioIn(
    'compressed',
    `a failure to ${method} is reported, and loses nothing`,
    async (cluster) => {
      let isBroken = false;
      const compressorOf = cluster.compressorOf.bind(cluster);
      cluster.compressorOf = (host) => {
        const real = compressorOf(host);
        const fail = (done) => host.timers.after(1, () => done(new BackupError('no thread')));
        return {
          ...real,
          [method]: (...args) => (isBroken ? fail(args.at(-1)) : real[method](...args)),
        };
      };
      await cluster.begin(1, SHORT);
      isBroken = true;
      await cluster.write('v'.repeat(500), 4, 10_000);
      assert.ok(metric(cluster.leader(), 'failures_total') > 0);
      assert.equal(metric(cluster.leader(), 'damaged'), 0);
      assert.equal((await cluster.ranges())[0].first.revision, 1);
      isBroken = false;
      await cluster.sleep(40_000);
      assert.equal((await cluster.restore({})).revision, 5);
      assert.equal(metric(cluster.leader(), 'restorable_revision'), 5);
      assert.equal(timelinesOf(cluster), 'v2-1');
    },
  );
}

scenarioIn(
  'compressed',
  'space, progress and read-ahead count the expanded size',
  async (cluster) => {
    await cluster.begin(1, { snapshotIntervalMs: 5000, bufferBytes: 8_000_000 });
    await cluster.write('v'.repeat(100_000), 25, 100);
    await cluster.sleep(8000);
    const [{ bases, segments }] = await cluster.ranges();
    assert.ok(bases.at(-1).sizeBytes < 50_000);
    const states = [];
    const archive = { ...cluster.archive, progress: (state) => states.push(state) };
    await readBase(archive, bases.at(-1), () => undefined);
    assert.match(states.join(), /^read [34]\d %.*read 99 % of the base snapshot$/);
    const { history } = await readArchive(archive, await readHistories(archive), { revision: 26 });
    assert.equal(history.last.index, bases.at(-1).index);
    cluster.removeOnlyMember();

    const large = { ...segments[0], name: 'a.20000000.seg.br' };
    let reads = 0;
    cluster.bucket.onRead = () => void reads++;
    await readSegments(archive, Array(9).fill(large)).next();
    await cluster.sleep(1000);
    assert.equal(reads, 2);

    cluster.workspace.host.disk.freeBytes = () => 1_000_000;
    assert.match(await cluster.problems(), /a temporary copy of the database needs [23]\.\d Mi?B/);
  },
);
