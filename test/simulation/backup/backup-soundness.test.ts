// Continuous backup when the uploader's own database is damaged, or comes from an old disk image.

import assert from 'node:assert/strict';
import { fromUtf8 } from '../../../src/base/bytes.js';
import { BackupError } from '../../../src/host/object-store.js';
import { readHistories } from '../../../src/restore/archive-reader.js';
import { verifyArchive } from '../../../src/restore/verify.js';
import { damageDatabase } from '../../../src/sim/faults/database-damage.js';
import { dataBytesOf } from '../../../src/storage/archive/names.js';
import { metric, scenario as withChecksums } from './backup-scenario.js';

const SHORT = { snapshotIntervalMs: 5000, retentionMs: 8000, bufferBytes: 32_768 };
const LEASE_ID = Buffer.from('lease id').readBigInt64BE();
const PADDING = 'x'.repeat(1200);

/** The archive must also withstand damage that page checksums miss, such as from before them. */
function scenario(name, script) {
  withChecksums(name, (cluster) => {
    cluster.memberOptions = { ...cluster.memberOptions, pageChecksums: false };
    return script(cluster);
  });
}

/** Fills each bucket, so that the member does not write the pages of the first records again. */
async function fill(cluster) {
  const client = cluster.newClient('admin');
  const { auth, lease } = client.rpc;
  await client.kv.put('cold key', 'cold value');
  await cluster.write(PADDING, 8, 150);
  for (let i = 0n; i < 40n; i++) await lease.leaseGrant({ id: LEASE_ID + i, ttl: 3600 });
  await auth.roleAdd({ name: `cold role ${PADDING}` });
  await auth.userAdd({ name: `cold user ${PADDING}`, options: { noPassword: true } });
  client.close();
  await cluster.sleep(6000);
}

async function assertRestores(cluster, revision: number) {
  const restored = await cluster.restore({});
  const [{ key, value }] = restored.kvs;
  assert.deepEqual([restored.revision, key, fromUtf8(value)], [revision, 'cold key', 'cold value']);
}

async function verify({ archive, workspace }): Promise<string> {
  return (await verifyArchive(archive, await readHistories(archive), workspace)).problems.join();
}

/** Leaves the archive as release 0.3.0 writes it. */
function removeVerdicts({ bucket: { objects } }) {
  for (const name of objects.keys()) if (/\.(verified|rejected)\./.test(name)) objects.delete(name);
}

async function moveLeader(cluster) {
  const { rpc } = cluster.newClient('mover', { endpoints: cluster.leader().endpoint });
  const { members } = await rpc.cluster.memberList({});
  const targetId = members.find(({ name }) => name === cluster.follower().name).id;
  await rpc.maintenance.moveLeader({ targetId });
}

const firstBase = async (cluster) => (await cluster.ranges())[0].bases[0];

withChecksums(
  'a page that fails its checksum stops the member before the upload',
  async (cluster) => {
    await cluster.begin(1, SHORT);
    await fill(cluster);
    const member = cluster.leader();
    const exits = [];
    member.onExit = (message) => exits.push(message);
    damageDatabase(member.drive, 'cold value', 'flipped bit');
    await cluster.write('v', 1, 11_000);
    assert.match(exits.join(), /checksum mismatch/);
    assert.equal(await verify(cluster), '');
  },
);

for (const [damage, text, problem] of [
  ['zeroed header', 'cold value', /is not usable/],
  ['zeroed sector', 'cold value', /is not usable/],
  ['lost write', 'cold value', /is not usable/],
  ['flipped bit', 'cold value', /the keys of revision 2 differ/],
  ['flipped bit', 'cold key', /the keys of revision 2 differ/],
  ['flipped bit', 'cold user', /bucket authUsers differs/],
  ['flipped bit', 'cold role', /bucket authRoles differs/],
  ['flipped bit', 'lease id\x08\xe4', /bucket lease differs/],
] as const) {
  scenario(`a ${damage} at ${JSON.stringify(text)} expires no good base`, async (cluster) => {
    await cluster.begin(1, SHORT);
    await fill(cluster);
    const damagedMs = cluster.wallMs;
    damageDatabase(cluster.leader().drive, text, damage);
    const revision = await cluster.write('v', 2, 11_000);
    assert.ok((await firstBase(cluster)).timeMs < damagedMs);
    assert.equal(metric(cluster.leader(), 'snapshot_rejected'), 1);
    cluster.removeOnlyMember();
    await assertRestores(cluster, revision);
    assert.match(await verify(cluster), /was rejected/);
    removeVerdicts(cluster);
    await assertRestores(cluster, revision);
    assert.match(await verify(cluster), problem);
  });
}

scenario('without retention, a restore falls back to a good base', async (cluster) => {
  await cluster.begin(1, { ...SHORT, retentionMs: 0 });
  await fill(cluster);
  damageDatabase(cluster.leader().drive, 'cold value', 'zeroed sector');
  await assertRestores(cluster, await cluster.write('v', 2, 5000));
});

scenario('the bases of an earlier release are checked before any expires', async (cluster) => {
  await cluster.begin(1, { ...SHORT, retentionMs: 0 });
  await fill(cluster);
  damageDatabase(cluster.leader().drive, 'cold value', 'flipped bit');
  const revision = await cluster.write('v', 2, 10_000);
  const drive = cluster.removeOnlyMember();
  removeVerdicts(cluster);
  await cluster.begin(1, SHORT, [drive]);
  await cluster.sleep(15_000);
  await assertRestores(cluster, revision);
  assert.ok((await firstBase(cluster)).revision > 1);
});

for (const [text, waitMs, compacts] of [
  ['cold value', 0, false],
  ['cold value', 0, true],
  ['lease id\x08\xe4', 7000, false],
] as const) {
  const gap = compacts ? 'a gap with a compaction' : 'a gap';
  scenario(`${gap} does not hide damage at ${JSON.stringify(text)}`, async (cluster) => {
    await cluster.begin(1, SHORT);
    await fill(cluster);
    const damage = () => damageDatabase(cluster.leader().drive, text, 'flipped bit');
    if (waitMs > 0) damage();
    await cluster.sleep(waitMs);
    cluster.bucket.faultOf = () => 'unreachable';
    const revision = await cluster.write(PADDING.repeat(4), 10, 100);
    if (compacts) await cluster.newClient('compactor').kv.compact(revision);
    await cluster.sleep(1000);
    if (waitMs === 0) damage();
    cluster.bucket.faultOf = () => undefined;
    await cluster.sleep(22_000);
    assert.equal(await cluster.valueAt({ revision: 10 }), 'cold value');
    await assert.rejects(cluster.restore({}), /was rejected.*--base-snapshot/);
  });
}

scenario('the other members expose a damaged first base, and replace it', async (cluster) => {
  cluster.bucket.faultOf = () => 'unreachable';
  await cluster.begin(3, SHORT);
  await fill(cluster);
  damageDatabase(cluster.leader().drive, 'cold value', 'flipped bit');
  cluster.bucket.faultOf = () => undefined;
  await cluster.sleep(4000);
  assert.equal(metric(cluster.leader(), 'snapshot_rejected'), 1);
  await moveLeader(cluster);
  await cluster.sleep(25_000);
  cluster.bucket.faultOf = (name) => (name === 'restorer' ? undefined : 'unreachable');
  await assertRestores(cluster, 10);
  assert.equal(await verify(cluster), '');
});

scenario('members that cannot vote do not clear a rejected first base', async (cluster) => {
  cluster.bucket.faultOf = () => 'unreachable';
  await cluster.begin(3, SHORT);
  await fill(cluster);
  damageDatabase(cluster.leader().drive, 'cold value', 'flipped bit');
  cluster.bucket.faultOf = () => undefined;
  await cluster.sleep(4000);
  assert.equal(metric(cluster.leader(), 'snapshot_rejected'), 1);
  // A member that has compacted since a base cannot hash its revision.
  const { kv } = cluster.newClient('compactor');
  for (const endMs = cluster.wallMs + 7000; cluster.wallMs < endMs; await cluster.sleep(20))
    await kv.compact((await kv.put('k', 'v')).revision);
  await cluster.sleep(6000);
  assert.equal(metric(cluster.leader(), 'snapshot_rejected'), 1);
  await assert.rejects(cluster.restore({}), /was rejected/);
});

scenario('members that all agree overrule a damaged first base', async (cluster) => {
  cluster.bucket.faultOf = () => 'unreachable';
  await cluster.begin(1, SHORT);
  await fill(cluster);
  const undo = damageDatabase(cluster.leader().drive, 'cold value', 'flipped bit');
  cluster.bucket.faultOf = () => undefined;
  await cluster.sleep(4000);
  undo();
  await cluster.sleep(6000);
  assert.equal(metric(cluster.leader(), 'snapshot_rejected'), 1);
  await cluster.addLearner(cluster.newClient('adder'));
  await cluster.sleep(8000);
  await assertRestores(cluster, 10);
});

scenario('objects that expire during a verification are no problem', async (cluster) => {
  const { archive, workspace } = cluster;
  await cluster.begin(1, SHORT);
  await cluster.write('v', 8);
  const histories = await readHistories(archive);
  await cluster.write('v', 5);
  cluster.removeOnlyMember();
  assert.ok(!cluster.bucket.objects.has(histories[0].timeline.bases[0].name));
  assert.deepEqual((await verifyArchive(archive, histories, workspace)).problems, []);
  cluster.bucket.objects.delete(histories[0].ranges[0].segments.at(-1).name);
  assert.match((await verifyArchive(archive, histories, workspace)).problems[0], /does not exist/);
});

scenario('without disk space for the check, nothing expires', async (cluster) => {
  const { extendHost } = cluster;
  let freeBytes = 200_000;
  cluster.extendHost = (host, name) => {
    host.disk.freeBytes = () => freeBytes;
    return extendHost(host, name);
  };
  await cluster.begin(1, SHORT);
  await cluster.write('v', 2, 10_000);
  assert.equal(metric(cluster.leader(), 'retention_blocked'), 1);
  assert.equal((await firstBase(cluster)).revision, 1);
  freeBytes = 1_000_000;
  await cluster.sleep(20_000);
  assert.equal((await firstBase(cluster)).revision, 3);
});

scenario('without memory for the check, it is skipped and reported', async (cluster) => {
  cluster.memberOptions = { ...cluster.memberOptions, memoryLimitBytes: 1000 };
  await cluster.begin(1, SHORT);
  await assertVerdicts(cluster, /^-$/);
  assert.equal(metric(cluster.leader(), 'retention_blocked'), 1);
});

scenario('a base that is too large to verify does not hold up later ones', async (cluster) => {
  cluster.memberOptions = { ...cluster.memberOptions, memoryLimitBytes: 32 * 100_000 };
  cluster.bucket.faultOf = () => 'unreachable';
  await cluster.begin(1, { ...SHORT, bufferBytes: 1_048_576 });
  const client = cluster.newClient('operator');
  await client.kv.put('large'.repeat(50_000), '');
  await cluster.sleep(1000);
  cluster.bucket.faultOf = () => undefined;
  await cluster.sleep(6000);
  const { revision } = await client.kv
    .delete('large'.repeat(50_000))
    .then(() => client.kv.put('k', 'v'));
  await client.rpc.kv.compact({ revision, physical: true });
  await client.rpc.maintenance.defragment({});
  await cluster.write('v', 20);
  await assertVerdicts(cluster, /^-+v/);
  // The way out that the log names.
  for (const base of (await cluster.ranges())[0].bases)
    if (dataBytesOf(base) > 100_000) cluster.bucket.objects.delete(base.name);
  await cluster.write('v', 1, 40_000);
  await assertVerdicts(cluster, /^v{1,4}-?$/);
});

function withhold({ bucket }, object, kind = 'denied') {
  bucket.onRead = (name) => (name === object?.name ? new BackupError('HTTP 403', kind) : undefined);
}

/** One character for each base: verified, rejected or none. */
async function assertVerdicts(cluster, pattern: RegExp) {
  const [{ bases }] = await cluster.ranges();
  assert.match(bases.map(({ verdict = '-' }) => verdict[0]).join(''), pattern);
}

scenario('a restore reads little of an old archive, and skips what it cannot', async (cluster) => {
  await cluster.begin(1, { snapshotIntervalMs: 2000 });
  const revision = await cluster.write('v', 16);
  cluster.removeOnlyMember();
  removeVerdicts(cluster);
  const [{ bases, segments }] = await cluster.ranges();
  const read = new Set();
  cluster.bucket.onRead = (name) => void read.add(name);
  await cluster.restore({});
  const isRead = ({ name }) => read.has(name);
  assert.deepEqual(bases.filter(isRead), [bases[0], bases.at(-4), bases.at(-1)]);
  assert.ok(segments.find(isRead).index > bases.at(-4).index);
  for (const object of [bases[0], bases.at(-4), segments.find(isRead)]) {
    const lines = [];
    cluster.trace = (line) => lines.push(line);
    withhold(cluster, object, 'other');
    assert.equal((await cluster.restore({})).revision, revision);
    assert.deepEqual(lines, ['HTTP 403; checking the base snapshot without that object']);
  }
});

scenario('a denied restore advises access before an earlier point', async (cluster) => {
  await cluster.begin(1);
  const revision = await cluster.write('v', 3);
  await cluster.sleep(3000);
  cluster.removeOnlyMember();
  const [{ segments }] = await cluster.ranges();
  withhold(cluster, segments.at(-1));
  await assert.rejects(cluster.restore({}), /403; give this user access.*Otherwise the nearest/);
  withhold(cluster, undefined);
  assert.equal((await cluster.restore({})).revision, revision);
});

for (const [kind, isDamaged] of [
  ['offline', false],
  ['denied', true],
]) {
  scenario(`a first base that is ${kind} delays only retention`, async (cluster) => {
    cluster.bucket.faultOf = () => 'unreachable';
    await cluster.begin(1, SHORT);
    await fill(cluster);
    cluster.bucket.isReadable = false;
    cluster.bucket.faultOf = () => undefined;
    await cluster.sleep(3000);
    const first = await firstBase(cluster);
    withhold(cluster, first, kind);
    cluster.bucket.isReadable = true;
    if (isDamaged) damageDatabase(cluster.leader().drive, 'cold value', 'flipped bit');
    const revision = await cluster.write('v', 1, 22_000);
    await assertVerdicts(cluster, /^-vv+-*$/);
    assert.equal(metric(cluster.leader(), 'retention_blocked'), 1);
    withhold(cluster, undefined);
    await cluster.sleep(40_000);
    await assertVerdicts(cluster, isDamaged ? /^vr+-?$/ : /^v+-?$/);
    assert.equal((await firstBase(cluster)).name === first.name, isDamaged);
    await assertRestores(cluster, revision);
  });
}

for (const [voters, position, kind, verdicts] of [
  [1, 1, 'denied', /^vvv/],
  [1, 1, 'other', /^vv-+$/],
  [1, 0, 'denied', /^v-+$/],
  [3, 0, 'denied', /^vv/],
]) {
  scenario(
    `a cluster of ${voters} cannot read verified base ${position}: ${kind}`,
    async (cluster) => {
      await cluster.begin(voters, { ...SHORT, retentionMs: 0 });
      await cluster.write('v', 1, 2000 + 5000 * position);
      withhold(cluster, (await cluster.ranges())[0].bases[position], kind);
      await cluster.write('v', 1, 6000);
      await assertVerdicts(cluster, verdicts);
    },
  );
}

for (const [disk, keyFile] of [
  ['an old image', 'key'],
  ['an old image', 'new key'],
  ['the same disk', 'key'],
]) {
  scenario(`${disk} runs without the flag, and then with the ${keyFile}`, async (cluster) => {
    cluster.memberOptions = { snapshotCount: 5 };
    await cluster.begin(1, { ...SHORT, keyFile: 'key' });
    const image = cluster.leader().drive.copy();
    image.kill(cluster.world.streams.disk);
    const revision = await cluster.write('lost', 20, 50);
    await cluster.sleep(1500);
    const drive = cluster.removeOnlyMember();
    cluster.memberOptions = { snapshotCount: 5 };
    await cluster.start(1, [disk === 'the same disk' ? drive : image]);
    await cluster.write('new', 40, 50);
    await cluster.begin(1, { ...SHORT, keyFile }, [cluster.removeOnlyMember()]);
    await cluster.sleep(22_000);
    cluster.removeOnlyMember();
    if (disk === 'the same disk') return assert.deepEqual(await cluster.spans(), ['2: 61-61']);
    assert.equal(await cluster.valueAt({ revision }), 'lost');
    cluster.restoreKeys = [keyFile];
    await assert.rejects(cluster.restore({}), /do not continue each other/);
    assert.match(await verify(cluster), /do not continue each other|does not have that key/);
  });
}
