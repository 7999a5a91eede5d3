// Continuous backup in disasters: wrong clocks, drills, lost disks, damaged objects and wrong keys.

import assert from 'node:assert/strict';
import { readHistories } from '../../../src/restore/archive-reader.js';
import { verifyArchive } from '../../../src/restore/verify.js';
import { metric, scenario } from './backup-scenario.js';

const HOUR_MS = 3_600_000;
const DAY_MS = 24 * HOUR_MS;
const SHORT = { snapshotIntervalMs: 5000, retentionMs: 20_000 };

const namesOf = (cluster, part = '') =>
  [...cluster.bucket.objects.keys()].filter((name) => name.includes(part));
const namesIn = (cluster, timeline) =>
  namesOf(cluster, `/v${cluster.isCompressed ? 2 : 1}-${timeline}-`);

function warningsOf(cluster): string[] {
  const warnings: string[] = [];
  cluster.onLog = (message) => warnings.push(message);
  return warnings;
}

async function withWrongClock(cluster, errorMs: number, during: () => Promise<unknown>) {
  cluster.clockErrorsMs.set(cluster.leader().name, errorMs);
  await during();
  cluster.clockErrorsMs.clear();
}

for (const [how, errorMs, durationMs] of [
  ['4 days ahead for 3 s', 4 * DAY_MS, 3000],
  ['4 days ahead for 5 minutes', 4 * DAY_MS, 300_000],
  ['4 days behind for 5 minutes', -4 * DAY_MS, 300_000],
] as const) {
  scenario(`a clock that is ${how} deletes nothing`, async (cluster) => {
    await cluster.begin(1, { snapshotIntervalMs: 20_000, retentionMs: 3 * DAY_MS });
    await cluster.write('old', 5, 10_000);
    const names = namesOf(cluster);
    await withWrongClock(cluster, errorMs, () => cluster.sleep(durationMs));
    await cluster.write('new', 9, 10_000);
    assert.deepEqual(
      names.filter((name) => !cluster.bucket.objects.has(name)),
      [],
    );
  });
}

scenario('a member that boots with a wrong clock deletes nothing', async (cluster) => {
  await cluster.begin(1, { snapshotIntervalMs: 5000, retentionMs: 3 * DAY_MS });
  await cluster.write('old', 10);
  await withWrongClock(cluster, 400 * DAY_MS, () =>
    Promise.all([cluster.crashFor(cluster.leader(), 100), cluster.sleep(30_000)]),
  );
  assert.deepEqual(await cluster.spans(), ['1: 1-11']);
});

scenario('objects expire although no member runs for a whole retention period', async (cluster) => {
  await cluster.begin(1, { snapshotIntervalMs: 3000, retentionMs: 30_000 });
  for (let i = 0; i < 8; i++) {
    await cluster.write('v', 10, 1000);
    await cluster.crashFor(cluster.leader(), 100);
    await cluster.sleep(2000);
  }
  const [{ first }] = await cluster.ranges();
  const ageMs = cluster.wallMs - first.timeMs;
  assert.ok(ageMs > 30_000 && ageMs < 65_000, `${ageMs}`);
});

scenario(
  'objects expire although no member runs for a whole snapshot interval',
  async (cluster) => {
    await cluster.begin(1, { snapshotIntervalMs: 40_000, retentionMs: 45_000 });
    for (let day = 0; day < 7; day++) {
      await cluster.write('v', 4, 5000);
      await cluster.crashFor(cluster.leader(), 25_000);
      await cluster.sleep(5000);
    }
    // A day of 50 s has at most 25 s of running time.
    const [{ first }] = await cluster.ranges();
    const ageMs = cluster.wallMs - first.timeMs;
    assert.ok(ageMs > 90_000 && ageMs < 260_000, `${ageMs}`);
  },
);

for (const errorMs of [-DAY_MS, DAY_MS]) {
  scenario(`a clock that is off by ${errorMs} ms for 3 s changes no time`, async (cluster) => {
    await cluster.begin(1, { snapshotIntervalMs: HOUR_MS });
    const times = new Map<string, number>();
    const write = async (value: string) => {
      await cluster.write(value);
      times.set(value, cluster.wallMs - 1);
    };
    await write('before');
    await withWrongClock(cluster, errorMs, () => write('first').then(() => write('second')));
    await write('after');
    await cluster.write('last');
    for (const [value, timeMs] of times) assert.equal(await cluster.valueAt({ timeMs }), value);
  });
}

scenario(
  'a lasting step of the clock makes the times that it affects an error',
  async (cluster) => {
    await cluster.begin(1);
    await cluster.write('first');
    await cluster.sleep(600_000);
    const timeMs = cluster.wallMs - 30_000;
    // The archive's times stay in order, so only the member can notice this step.
    await withWrongClock(cluster, -200_000, async () => {
      await cluster.sleep(70_000);
      await cluster.write('second');
    });
    await cluster.write('third', 2, 70_000);
    await assert.rejects(cluster.restore({ timeMs }), /clock jumped .*use --revision/);
    assert.equal(await cluster.valueAt({ revision: 2 }), 'first');
  },
);

scenario(
  'retention keeps a clock marker as long as the changes that it concerns',
  async (cluster) => {
    cluster.clockErrorsMs.set('m1', -DAY_MS);
    await cluster.begin(1, { snapshotIntervalMs: 10_000, retentionMs: 40_000 });
    cluster.clockErrorsMs.clear();
    const timeMs = cluster.wallMs;
    await cluster.write('v', 17, 5000);
    await assert.rejects(cluster.restore({ timeMs }), /clock jumped/);
  },
);

scenario('times that a restarted member has dated out of order are an error', async (cluster) => {
  await cluster.begin(1);
  await cluster.write('first');
  const timeMs = cluster.wallMs;
  await cluster.write('second');
  const restart = () => Promise.all([cluster.crashFor(cluster.leader(), 100), cluster.sleep(3000)]);
  await withWrongClock(cluster, -DAY_MS, () => restart().then(() => cluster.write('third')));
  await restart();
  await cluster.write('fourth');
  await assert.rejects(cluster.restore({ timeMs }), /has a later timestamp than revision \d/);
});

scenario(
  'a clock that is corrected after the boot makes its times an error at once',
  async (cluster) => {
    cluster.clockErrorsMs.set('m1', -40_000);
    await cluster.begin(1);
    await cluster.write('good');
    cluster.clockErrorsMs.clear();
    await cluster.sleep(3000);
    const timeMs = cluster.wallMs;
    await cluster.write('bad', 30);
    await assert.rejects(cluster.restore({ timeMs }), /clock jumped/);
  },
);

for (const errorMs of [HOUR_MS, -HOUR_MS]) {
  scenario(
    `a leader whose clock is off by ${errorMs} ms makes its times an error`,
    async (cluster) => {
      await cluster.begin(3);
      const [first, wrong] = [cluster.leader(), cluster.follower()];
      cluster.clockErrorsMs.set(wrong.name, errorMs);
      await Promise.all([cluster.crashFor(wrong, 100), cluster.sleep(3000)]);
      await cluster.write('first', 5);
      const { rpc } = cluster.newClient('admin', { endpoints: first.endpoint });
      const { members } = await rpc.cluster.memberList({});
      await rpc.maintenance.moveLeader({
        targetId: members.find(({ name }) => name === wrong.name).id,
      });
      await cluster.sleep(500);
      await cluster.write('second', 5);
      const timeMs = cluster.wallMs;
      await cluster.write('third', 5);
      await assert.rejects(cluster.restore({ timeMs }), /cannot be determined|outside the archive/);
      await cluster.crashFor(wrong, 5000);
      await cluster.write('fourth', 5);
      await assert.rejects(cluster.restore({ timeMs }), /cannot be determined/);
    },
  );
}

for (const writes of [0, 30]) {
  scenario(`a drill and ${writes} later writes make a restore ask`, async (cluster) => {
    await cluster.begin(1, SHORT);
    await cluster.write('production', 5, 100);
    await cluster.sleep(2000);
    const [range] = await cluster.ranges();
    const restoration = { range, goal: {}, bumpRevision: 1e9, names: ['m1'], recordsOrigin: true };
    const drives = await cluster.restoreDrives(restoration);
    cluster.backUp({ snapshotIntervalMs: 1000, retentionMs: 1000 });
    await cluster.start(1, drives);
    await cluster.sleep(15_000);
    await cluster.destroy(cluster.members[1]);
    await cluster.write('later', writes, 100);
    await cluster.sleep(2000);
    const candidates = /choose one.*\n.*v\d-1-.*revision 1 .*\n.*v\d-2-.*revision 1000000006 /;
    await assert.rejects(cluster.restore({}), candidates);
    await cluster.release('2');
    assert.equal((await cluster.restore({})).revision, 6 + writes);
    await cluster.sleep(15_000);
    assert.notDeepEqual(namesIn(cluster, 2), []);
    await cluster.sleep(20_000);
    assert.deepEqual(namesIn(cluster, 2), []);
  });
}

scenario('a restored cluster is the default, and its source stays', async (cluster) => {
  await cluster.begin(1, SHORT);
  await cluster.write('old', 5);
  cluster.removeOnlyMember();
  const [range] = await cluster.ranges();
  const goal = { revision: 3 };
  const restoration = { range, goal, bumpRevision: 0, names: ['m1'], recordsOrigin: true };
  await cluster.begin(1, SHORT, await cluster.restoreDrives(restoration));
  await cluster.write('new', 1, 60_000);
  assert.equal(await cluster.valueAt({}), 'new');
  assert.equal(await cluster.valueAt({ revision: 6 }), 'old');
});

scenario('the backup of a lost disk stays until it is released', async (cluster) => {
  await cluster.begin(1, SHORT);
  const revision = await cluster.write('real', 5);
  cluster.removeOnlyMember();
  const names = namesOf(cluster);
  const warnings = warningsOf(cluster);
  await cluster.begin(1, SHORT);
  await cluster.write('after the loss', 20, 5000);
  assert.deepEqual(namesIn(cluster, 1), names);
  assert.match(warnings.join(), /a timeline that this cluster does not continue/);
  await assert.rejects(cluster.restore({}), /do not continue each other/);
  assert.equal(await cluster.valueAt({ revision }), 'real');
  await cluster.release('1');
  await assert.rejects(cluster.release('2'), /the archive has no other backup/);
  await cluster.sleep(35_000);
  assert.deepEqual(namesIn(cluster, 1), []);
});

scenario('the release of a timeline that is being written lapses', async (cluster) => {
  await cluster.begin(1);
  cluster.removeOnlyMember();
  await cluster.begin(1);
  await cluster.write('live');
  await cluster.release('2');
  await cluster.sleep(10_000);
  await assert.rejects(cluster.restore({}), /do not continue each other/);
});

for (const [kind, how] of [
  ['.seg', 'lost'],
  ['.seg', 'altered'],
  ['.db', 'lost'],
  ['.db', 'altered'],
] as const) {
  scenario(`a new base replaces a ${kind} object that is ${how}`, async (cluster) => {
    await cluster.begin(3);
    const revision = await cluster.write('v', 8);
    await cluster.sleep(5000);
    const uploader = cluster.leader();
    assert.equal(metric(uploader, 'restorable_verified'), 1);
    for (const member of cluster.members)
      assert.equal(metric(member, 'restorable_revision'), revision);
    const name = namesOf(cluster, kind).at(kind === '.db' ? 0 : 1);
    if (how === 'lost') cluster.bucket.objects.delete(name);
    else cluster.bucket.objects.get(name)[40] ^= 1;

    cluster.bucket.faultOf = () => 'full';
    await cluster.sleep(60_000);
    assert.ok(metric(uploader, 'lag_seconds') > 10);
    assert.equal(metric(uploader, 'restorable_revision'), kind === '.db' ? 0 : 2);
    cluster.bucket.faultOf = () => undefined;
    await cluster.sleep(70_000);
    for (const goal of [{}, { revision }])
      assert.equal((await cluster.restore(goal)).revision, revision);
    assert.deepEqual(
      ['lag_seconds', 'damaged', 'restorable_revision'].map((each) => metric(uploader, each)),
      [0, 0, revision],
    );
    assert.ok(namesOf(cluster, '.db').length <= 2);
  });
}

scenario('retention does not rely on a damaged base', async (cluster) => {
  await cluster.begin(1, { snapshotIntervalMs: 10_000, retentionMs: 25_000 });
  await cluster.write('v', 25, 1000);
  const [{ bases }] = await cluster.ranges();
  cluster.bucket.objects.get(bases[1].name)[40] ^= 1;
  await cluster.write('v', 18, 1000);
  assert.equal((await cluster.restore({ revision: 19 })).revision, 19);
});

scenario('a member that may not read checks names, and expires nothing', async (cluster) => {
  cluster.bucket.isReadable = false;
  const warnings = warningsOf(cluster);
  await cluster.begin(1, SHORT);
  const revision = await cluster.write('v', 30);
  await cluster.sleep(6000);
  assert.deepEqual(
    ['restorable_revision', 'restorable_verified', 'retention_blocked'].map((name) =>
      metric(cluster.leader(), name),
    ),
    [revision, 0, 1],
  );
  assert.equal(warnings.filter((message) => /cannot read the backup back/.test(message)).length, 1);
  assert.equal((await cluster.ranges())[0].first.revision, 1);
  cluster.bucket.isReadable = true;
  await cluster.sleep(40_000);
  assert.ok((await cluster.ranges())[0].first.revision > 1);
});

for (const runMs of [0, 8000]) {
  scenario(
    `a member that is cut off after ${runMs} ms reports the archive's end`,
    async (cluster) => {
      cluster.backUp();
      await cluster.start(3);
      const stale = cluster.follower();
      cluster.bucket.faultOf = (name) =>
        name === stale.name && runMs === 0 ? 'unreachable' : undefined;
      await cluster.sleep(1000 + runMs);
      cluster.inject(stale, 'cut off', 100_000);
      const revision = await cluster.write('v', 3);
      for (const member of cluster.members.filter((each) => each !== stale)) member.running.crash();
      cluster.bucket.faultOf = () => undefined;
      await cluster.sleep(20_000);
      assert.equal(metric(stale, 'restorable_revision'), revision);
    },
  );
}

scenario('a damaged .start object causes a warning, and the restore works', async (cluster) => {
  const warnings: string[] = [];
  cluster.trace = (line) => warnings.push(line);
  await cluster.begin(1, { keyFile: 'key' });
  await cluster.write('v', 2);
  cluster.bucket.objects.get(namesOf(cluster, '.start')[0]).fill(7, 8);
  assert.equal(await cluster.valueAt({}), 'v');
  assert.match(warnings.join('\n'), /\.start .*default minimum TTL/);
});

for (const role of ['follower', 'sole member']) {
  scenario(`a ${role} with a wrong key blocks nothing`, async (cluster) => {
    const options = { keyFile: 'key', snapshotIntervalMs: 10_000, retentionMs: 40_000 };
    await cluster.begin(role === 'follower' ? 3 : 1, options);
    const member = role === 'follower' ? cluster.follower() : cluster.leader();
    const restart = () => Promise.all([cluster.crashFor(member, 100), cluster.sleep(3000)]);
    cluster.keyOverrides.set(member.name, 'wrong key');
    await restart();
    await cluster.write('during', 20);
    cluster.keyOverrides.clear();
    await restart();
    await cluster.write('after', 6);
    assert.equal(await cluster.valueAt({}), 'after');
    const { archive } = cluster;
    assert.deepEqual(
      (await verifyArchive(archive, await readHistories(archive), cluster.workspace)).problems,
      [],
    );
    assert.equal(namesOf(cluster, '.start').length, role === 'follower' ? 1 : 2);
    await cluster.write('later', 7, 10_000);
    if (role === 'sole member') {
      assert.notDeepEqual(namesIn(cluster, 2), []);
      await cluster.release('2');
      await cluster.write('released', 7, 10_000);
    }
    assert.deepEqual(namesIn(cluster, 2), []);
  });
}

scenario('an uploader with a wrong key expires only its own timeline', async (cluster) => {
  await cluster.begin(1, { keyFile: 'key', snapshotIntervalMs: 10_000, retentionMs: 30_000 });
  await cluster.write('before', 3);
  const member = cluster.leader();
  const warnings = [];
  cluster.onLog = (message) => warnings.push(message);
  const basesOf = (number) => namesIn(cluster, number).filter((name) => name.endsWith('.enc'));
  const runWith = async (key) => {
    cluster.keyOverrides.set(member.name, key);
    await Promise.all([cluster.crashFor(member, 100), cluster.sleep(3000)]);
    await cluster.write(key, 9, 10_000);
  };
  const bases = basesOf(1);
  await runWith('wrong key');
  assert.ok(bases.length > 0);
  assert.deepEqual(basesOf(1), bases);
  assert.ok(basesOf(2).length < 7, `${basesOf(2).length} bases`);
  assert.match(warnings.join(), /keeping an expired timeline .* cannot decrypt/);
  // The kept timeline stays part of the history when its successor goes.
  await runWith('third key');
  await cluster.release('2');
  await cluster.write('later', 7, 10_000);
  assert.deepEqual([basesOf(1), basesOf(2)], [bases, []]);
  assert.doesNotMatch(warnings.join(), /does not continue/);
});

scenario('a release lets members without a key continue', async (cluster) => {
  await cluster.begin(1);
  await cluster.begin(1, { keyFile: 'mistake' }, [cluster.removeOnlyMember()]);
  await cluster.begin(1, {}, [cluster.removeOnlyMember()]);
  cluster.restoreKeys = [];
  await cluster.release('2');
  await cluster.write('plain', 1, 10_000);
  assert.equal(await cluster.valueAt({}), 'plain');
});
