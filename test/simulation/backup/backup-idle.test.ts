// An idle cluster sends few requests to its backup target, and is as quick as a busy one afterwards.

import assert from 'node:assert/strict';
import { BackupError } from '../../../src/host/object-store.js';
import { readHistories } from '../../../src/restore/archive-reader.js';
import { Lineage } from '../../../src/storage/archive/lineage.js';
import { metric, scenarioIn } from './backup-scenario.js';

const MINUTE_MS = 60_000;
const scenario = (name, script) => scenarioIn('uncompressed', name, script);

async function requestsIn(cluster, minutes) {
  const before = cluster.bucket.requests;
  await cluster.sleep(minutes * MINUTE_MS);
  return cluster.bucket.requests - before;
}

/** The time from the response to a write until the target has it. */
async function saveMs(cluster) {
  const segments = () => [...cluster.bucket.objects.keys()].filter((name) => /\.seg/.test(name));
  const before = segments().length;
  await cluster.write('v', 1, 0);
  let waitedMs = 0;
  for (; segments().length === before && waitedMs < MINUTE_MS; waitedMs += 10)
    await cluster.sleep(10);
  return waitedMs;
}

// The simulated target lists 7 objects per page, so 150 segments take as many pages as the 21,600
// that can follow a base snapshot in S3.
for (const segments of [0, 10, 150]) {
  scenario(
    `three members send at most 10 requests a minute after ${segments} segments`,
    async (cluster) => {
      await cluster.begin(3);
      await cluster.write('v', segments, 1100);
      await cluster.sleep(MINUTE_MS);
      const requests = await requestsIn(cluster, 20);
      assert.ok(requests > 0 && requests <= 200, `${requests} requests in 20 minutes`);
      const leader = cluster.leader();
      assert.deepEqual(
        [metric(leader, 'lag_seconds'), metric(leader, 'restorable_verified')],
        [0, 1],
      );
    },
  );
}

scenario(
  'the first write after a pause waits for no listing, also under a new leader',
  async (cluster) => {
    await cluster.begin(3);
    await cluster.sleep(MINUTE_MS);
    // One tick of 100 ms, and one request of up to 40 ms.
    assert.ok((await saveMs(cluster)) <= 150);
    await cluster.sleep(MINUTE_MS);
    await cluster.crashFor(cluster.leader(), 3000);
    assert.ok((await saveMs(cluster)) <= 150);
    await cluster.sleep(MINUTE_MS);
    assert.ok((await saveMs(cluster)) <= 150);
    await cluster.sleep(7000);
    assert.deepEqual(await cluster.spans(), ['1: 1-4']);
    for (const member of cluster.members) assert.equal(metric(member, 'lag_seconds'), 0);
  },
);

scenario('a follower takes over the first write after a pause', async (cluster) => {
  await cluster.begin(3);
  await cluster.sleep(MINUTE_MS);
  const leader = cluster.leader();
  cluster.bucket.faultOf = (name) => (name === leader.name ? 'unreachable' : undefined);
  assert.ok((await saveMs(cluster)) < 7000);
});

for (const [change, apply] of Object.entries({
  'a lost archive': (objects) => objects.clear(),
  'a lost segment': (objects, segment) => objects.delete(segment),
  'a damaged segment': (objects, segment) => objects.get(segment).fill(1),
})) {
  scenario(
    `an idle cluster repairs ${change} within five minutes, and is idle again`,
    async (cluster) => {
      await cluster.begin(3);
      await cluster.write('v', 3);
      await cluster.sleep(40_000);
      const { objects } = cluster.bucket;
      apply(
        objects,
        [...objects.keys()].find((name) => name.endsWith('.seg')),
      );
      await cluster.sleep(5 * MINUTE_MS + 20_000);
      assert.equal((await cluster.restore({})).revision, 4);
      for (const member of cluster.members) assert.equal(metric(member, 'damaged'), 0);
      await cluster.sleep(MINUTE_MS);
      assert.ok((await requestsIn(cluster, 5)) <= 50);
    },
  );
}

scenario('a write after a pause finds that the archive is lost', async (cluster) => {
  await cluster.begin(3);
  await cluster.sleep(MINUTE_MS);
  cluster.bucket.objects.clear();
  await cluster.write('v', 1, 3000);
  assert.equal(await cluster.valueAt({}), 'v');
});

scenario('a member without a leader keeps checking the archive', async (cluster) => {
  await cluster.begin(3);
  await cluster.sleep(MINUTE_MS);
  const survivor = cluster.follower();
  for (const member of cluster.members) if (member !== survivor) member.running.crash();
  await cluster.sleep(MINUTE_MS);
  assert.equal(metric(survivor, 'restorable_revision'), 1);
  cluster.bucket.objects.clear();
  await cluster.sleep(6000);
  assert.equal(metric(survivor, 'restorable_revision'), 0);
});

scenario('a check that fails in an idle cluster is repeated soon', async (cluster) => {
  await cluster.begin(1);
  await cluster.sleep(MINUTE_MS);
  let reads = 0;
  cluster.bucket.onRead = () => (reads++ === 0 ? new BackupError('timeout') : undefined);
  while (reads === 0) await cluster.sleep(1000);
  await cluster.sleep(6000);
  assert.ok(reads > 1);
  assert.equal(metric(cluster.leader(), 'failures_total'), 1);
});

const firstSegment = ({ bucket }) =>
  [...bucket.objects.keys()].find((name) => name.endsWith('.seg'));

scenario('an idle uploader lists all pages of a long timeline at each survey', async (cluster) => {
  await cluster.begin(1);
  await cluster.write('v', 40, 1100);
  // Until after a survey that has counted the pages.
  await cluster.sleep(6 * MINUTE_MS);
  cluster.bucket.objects.delete(firstSegment(cluster));
  await cluster.sleep(5 * MINUTE_MS);
  assert.equal((await cluster.restore({})).revision, 41);
});

scenario('an idle uploader keeps reading a small archive at each survey', async (cluster) => {
  await cluster.begin(1);
  await cluster.write('v', 5);
  await cluster.sleep(15 * MINUTE_MS);
  let reads = 0;
  cluster.bucket.onRead = () => void reads++;
  await cluster.sleep(10 * MINUTE_MS + 2000);
  assert.equal(reads, 2 * 6);
});

scenario('a busy uploader finds a damaged segment within a minute', async (cluster) => {
  await cluster.begin(1);
  await cluster.write('v', 10);
  cluster.bucket.objects.get(firstSegment(cluster)).fill(1);
  await cluster.write('v', 12, 5000);
  assert.equal((await cluster.ranges())[0].bases.length, 2);
});

scenario('a busy follower finds a lost segment, and watches until its repair', async (cluster) => {
  await cluster.begin(3);
  await cluster.write('v', 3);
  const follower = cluster.follower();
  cluster.bucket.objects.delete(firstSegment(cluster));
  cluster.bucket.faultOf = () => 'full';
  await cluster.sleep(25_000);
  assert.equal(metric(follower, 'damaged'), 1);
  await cluster.sleep(20_000);
  cluster.bucket.faultOf = () => undefined;
  await cluster.sleep(MINUTE_MS);
  assert.equal(metric(follower, 'damaged'), 0);
});

for (const lateMs of [4000, 9000, 14_000, 19_000]) {
  scenario(
    `a segment that reaches the former timeline ${lateMs} ms late leaves one history within a minute`,
    async (cluster) => {
      await cluster.begin(1);
      await cluster.write('old', 3);
      const { objects } = cluster.bucket;
      const name = [...objects.keys()].findLast((each) => /\.seg/.test(each));
      const segment = objects.get(name);
      const [member] = cluster.members;
      member.running.reconfigure({ backup: cluster.backupOptions({ isCompressed: true }) });
      objects.delete(name);
      await cluster.crashFor(member, 100);
      await cluster.sleep(lateMs);
      objects.set(name, segment);
      await cluster.write('new', 1, MINUTE_MS);
      const heads = new Lineage(await readHistories(cluster.archive)).heads();
      assert.deepEqual(
        heads.map(({ timeline }) => timeline.number),
        [2],
      );
    },
  );
}
