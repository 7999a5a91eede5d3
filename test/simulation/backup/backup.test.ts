// Continuous backup on a simulated cluster: failover, timelines, retention and damaged archives.

import assert from 'node:assert/strict';

import { metric, scenario } from './backup-scenario.js';

scenario(
  'a new leader closes the gap, and a late upload of the old one is harmless',
  async (cluster) => {
    await cluster.begin(3);
    const old = cluster.leader();
    cluster.bucket.faultOf = (name) => (name === old.name ? 'slow' : undefined);
    await cluster.write('old', 5, 100);
    cluster.inject(old, 'cut off', 8000);
    await cluster.sleep(3500);
    await cluster.write('new', 8);
    assert.deepEqual(await cluster.spans(), ['1: 1-14']);
    const stored = [...cluster.bucket.objects.keys()].filter((name) => name.includes('.seg'));
    assert.ok(
      stored.length > (await cluster.ranges())[0].segments.length,
      'a duplicate was stored',
    );
    assert.deepEqual(
      [await cluster.valueAt({ revision: 6 }), await cluster.valueAt({ revision: 7 })],
      ['old', 'new'],
    );
    assert.deepEqual(cluster.uploaders(), [cluster.leader().name]);
  },
);

scenario(
  'a single member continues its timeline after a crash, and flushes on a stop',
  async (cluster) => {
    await cluster.begin(1);
    cluster.bucket.faultOf = () => 'unreachable';
    await cluster.write('before', 3);
    await cluster.crashFor(cluster.leader(), 100);
    cluster.bucket.faultOf = () => undefined;
    await cluster.sleep(3000);
    await cluster.write('after', 3, 100);
    cluster.leader().running.stop();
    await cluster.sleep(1000);
    assert.deepEqual(await cluster.spans(), ['1: 1-7']);
    assert.equal((await cluster.restore({ revision: 3 })).kvs[0].version, 2);
  },
);

scenario('one of two learners uploads when the leader does not', async (cluster) => {
  cluster.memberOptions = { learnersMax: 2 };
  await cluster.start(1);
  cluster.backUp();
  for (const name of ['a', 'b'])
    await cluster.addLearner(cluster.newClient(name, { endpoints: cluster.leader().endpoint }));
  await cluster.write('first', 15);
  assert.equal(metric(cluster.leader(), 'active'), Number.NaN);
  const [active, ...others] = cluster.uploaders();
  assert.deepEqual(others, []);
  cluster.members.find(({ name }) => name === active)?.running.crash();
  await cluster.write('second', 20);
  assert.match((await cluster.spans()).join(), /^1: \d-36$/);
});

scenario('a member that caught up by snapshot takes a new base', async (cluster) => {
  cluster.memberOptions = { snapshotCount: 1, snapshotCatchupEntries: 1 };
  await cluster.start(1);
  cluster.backUp();
  await cluster.addLearner(cluster.newClient('admin'));
  // The leader keeps its log for 30 s after the learner's first snapshot.
  await cluster.sleep(35_000);
  await Promise.all([
    cluster.crashFor(cluster.follower(), 12_000),
    cluster.write('missed', 130, 50),
  ]);
  await cluster.sleep(25_000);
  assert.deepEqual(await cluster.spans(), ['1: 1-1', '2: 131-131']);
  await assert.rejects(
    cluster.restore({ revision: 125 }),
    /125 is outside the archive; the nearest restorable point is revision 131 /,
  );
});

for (const fault of ['unreachable', 'full', 'slow'] as const) {
  scenario(
    `a target that is ${fault} blocks no write, and the backup catches up`,
    async (cluster) => {
      await cluster.begin(1, { bufferBytes: 16_384 });
      for (const [valueBytes, timelines] of [
        [10, 1],
        [4000, 2],
      ]) {
        cluster.bucket.faultOf = () => fault;
        const revision = await cluster.write('x'.repeat(valueBytes), 35, 100);
        const lastSuccess = metric(cluster.leader(), 'last_success_timestamp_seconds');
        assert.ok(metric(cluster.leader(), 'lag_seconds') > 3);
        cluster.bucket.faultOf = () => undefined;
        await cluster.sleep(8000);
        assert.equal(metric(cluster.leader(), 'lag_seconds'), 0);
        assert.ok(metric(cluster.leader(), 'last_success_timestamp_seconds') > lastSuccess);
        assert.equal((await cluster.restore({})).revision, revision);
        // The large values exceed the buffer, which drops them instead of growing.
        assert.equal((await cluster.ranges()).length, timelines);
      }
    },
  );
}

scenario('a slow base upload does not exhaust the space quota', async (cluster) => {
  cluster.memberOptions = { quotaBackendBytes: 3_500_000 };
  await cluster.begin(1, { snapshotIntervalMs: 1000, bufferBytes: 16_000_000 });
  const client = cluster.newClient('writer');
  for (let i = 0; i < 330; i++) {
    if (i === 100) cluster.bucket.faultOf = () => 'slow';
    await client.kv.compact((await client.kv.put(`k${i % 70}`, 'x'.repeat(28_000))).revision);
    await cluster.sleep(100);
  }
  assert.ok(metric(cluster.leader(), 'failures_total') > 0);
});

for (const writes of [1, 3, 6]) {
  scenario(
    `an old copy with the same IDs and ${writes} other writes begins a new timeline`,
    async (cluster) => {
      await cluster.begin(1);
      const copy = cluster.leader().drive.copy();
      // Both histories restart once, so that they have the same terms and indexes.
      await cluster.begin(1, {}, [cluster.removeOnlyMember()]);
      await cluster.write('old', 3);
      cluster.removeOnlyMember();
      copy.kill(cluster.world.streams.disk);
      cluster.bucket.faultOf = () => 'unreachable';
      await cluster.begin(1, {}, [copy]);
      await cluster.write('new', writes);
      cluster.bucket.faultOf = () => undefined;
      await cluster.sleep(3000);
      assert.deepEqual(await cluster.spans(), ['1: 1-4', `2: ${writes + 1}-${writes + 1}`]);
      await assert.rejects(cluster.restore({}), /do not continue each other; choose one/);
      assert.equal(await cluster.valueAt({}, (await cluster.ranges())[0]), 'old');
      assert.equal(await cluster.valueAt({}, (await cluster.ranges())[1]), 'new');
      if (writes <= 3)
        await assert.rejects(
          cluster.restore({ revision: writes + 1 }),
          /in several timelines; choose one with --timeline/,
        );
    },
  );
}

scenario('retention keeps every point of its period', async (cluster) => {
  const options = { snapshotIntervalMs: 5000, retentionMs: 20_000 };
  await cluster.begin(1, options);
  const revision = await cluster.write('old', 40, 1000);
  const [{ first, bases, segments }] = await cluster.ranges();
  assert.ok(first.revision <= revision - 20 && first.revision > revision - 32, `${first.revision}`);
  // Each base has a verdict.
  assert.ok(cluster.bucket.objects.size - bases.length < segments.length + 10);
  assert.equal((await cluster.restore({ revision: revision - 20 })).revision, revision - 20);
  await cluster.sleep(40_000);
  assert.deepEqual(await cluster.spans(), ['1: 41-41']);
});

scenario('a restore by time includes exactly the earlier changes', async (cluster) => {
  await cluster.begin(1);
  await cluster.write('good', 3, 200);
  await cluster.write('bad');
  const [{ first, last }] = await cluster.ranges();
  assert.equal(await cluster.valueAt({ timeMs: last.timeMs }), 'bad');
  assert.equal((await cluster.restore({ timeMs: last.timeMs - 1 })).revision, 4);
  await assert.rejects(
    cluster.restore({ timeMs: first.timeMs - 1 }),
    /outside the archive.* revision 1 /,
  );
  await assert.rejects(
    cluster.restore({ timeMs: last.timeMs + 1 }),
    /outside the archive.* revision 5 /,
  );
});

scenario(
  'a new key begins a timeline, and the older key restores the older one',
  async (cluster) => {
    await cluster.begin(1, { keyFile: 'old key' });
    await cluster.write('old secret', 2);
    await cluster.begin(1, { keyFile: 'new key' }, [cluster.removeOnlyMember()]);
    await cluster.write('new secret');
    for (const bytes of cluster.bucket.objects.values())
      assert.ok(!Buffer.from(bytes).includes('secret'));
    assert.equal(await cluster.valueAt({ revision: 2 }), 'old secret');
    cluster.restoreKeys = ['new key'];
    assert.equal(await cluster.valueAt({}), 'new secret');
    await assert.rejects(cluster.restore({ revision: 2 }), /the key file does not have that key/);
  },
);

scenario('a member without the key adds nothing to an encrypted archive', async (cluster) => {
  await cluster.begin(1);
  await cluster.begin(1, { keyFile: 'key' }, [cluster.removeOnlyMember()]);
  await cluster.write('first secret');
  const names = [...cluster.bucket.objects.keys()];
  await cluster.begin(1, {}, [cluster.removeOnlyMember()]);
  await cluster.write('second secret');
  assert.deepEqual([...cluster.bucket.objects.keys()], names);
  assert.ok(metric(cluster.leader(), 'failures_total') > 0);
  await cluster.begin(1, { keyFile: 'key' }, [cluster.removeOnlyMember()]);
  await cluster.sleep(3000);
  assert.deepEqual(await cluster.spans(), ['1: 1-1', '2: 1-3']);
  assert.equal(await cluster.valueAt({}), 'second secret');
});

for (const keyFile of ['', 'key']) {
  scenario(
    `damage to any object is reported, ${keyFile ? 'encrypted' : 'plain'}`,
    async (cluster) => {
      await cluster.begin(1, { keyFile });
      await cluster.write('v', 3);
      // The member would repair the damage.
      cluster.removeOnlyMember();
      const { objects } = cluster.bucket;
      const random = cluster.world.streams.config;
      // A verdict has no content besides its name.
      const all = [...objects].filter(([name]) => !name.includes('.verified.'));
      for (const [i, [name, bytes]] of all.entries()) {
        const flip = (at: number): Uint8Array => bytes.with(at, bytes[at] ^ (1 << random.below(8)));
        const places = [0, 7, 8, 20, 32, bytes.length - 1, random.below(bytes.length)];
        const other = all[(i + 1) % all.length][1];
        for (const changed of [
          other,
          ...places.flatMap((at) => [flip(at), bytes.subarray(0, at)]),
        ]) {
          objects.set(name, changed);
          if (name.endsWith('.start')) assert.equal((await cluster.restore({})).revision, 4);
          else await assert.rejects(cluster.restore({}), ({ message }) => message.includes(name));
          assert.ok((await cluster.problems()).includes(name));
        }
        objects.delete(name);
        if (i < all.length - 1) {
          if (name.endsWith('.start')) assert.equal((await cluster.restore({})).revision, 4);
          else await assert.rejects(cluster.restore({}), /is missing/);
          assert.match(await cluster.problems(), /is missing/);
        }
        objects.set(name, bytes);
      }
      assert.equal(await cluster.problems(), '');
    },
  );
}

scenario('a restore falls back from a damaged base to an older one', async (cluster) => {
  await cluster.begin(1, { snapshotIntervalMs: 10_000 });
  await cluster.write('v', 8);
  const [{ bases }] = await cluster.ranges();
  cluster.bucket.objects.get(bases[1].name)?.fill(1);
  assert.equal((await cluster.restore({})).revision, 9);
});

scenario('an uploader that is cut off from the cluster reports a growing lag', async (cluster) => {
  await cluster.begin(3);
  const uploader = cluster.members.find((member) => member !== cluster.leader());
  cluster.bucket.faultOf = (name) => (name === uploader.name ? undefined : 'unreachable');
  await cluster.write('before', 20);
  await cluster.sleep(20_000);
  assert.deepEqual([metric(uploader, 'active'), metric(uploader, 'lag_seconds')], [1, 0]);

  cluster.inject(uploader, 'cut off', 70_000);
  await cluster.write('missed', 1, 20_000);
  const lastSuccess = metric(uploader, 'last_success_timestamp_seconds');
  await cluster.sleep(45_000);
  assert.ok(metric(uploader, 'lag_seconds') >= 65);
  assert.ok(metric(uploader, 'failures_total') > 0);
  assert.equal(metric(uploader, 'last_success_timestamp_seconds'), lastSuccess);

  await cluster.sleep(25_000);
  assert.equal(metric(uploader, 'lag_seconds'), 0);
  cluster.bucket.faultOf = () => undefined;
  assert.equal(await cluster.valueAt({}), 'missed');
});

scenario('a base is stored only after the changes that lead to it', async (cluster) => {
  await cluster.begin(1, { snapshotIntervalMs: 1300 });
  for (let i = 0; i < 60; i++) {
    await cluster.write('v', 1, 70);
    assert.equal((await cluster.ranges()).length, 1);
  }
  assert.ok((await cluster.ranges())[0].bases.length > 3);
});
