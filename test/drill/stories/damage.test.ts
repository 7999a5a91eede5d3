// Recovery from damaged files weighs all the evidence, and stops no healthy member.

import assert from 'node:assert/strict';
import { assertServe, restore, save } from './restores.js';
import { collect, recoverOn } from './recoveries.js';
import { story } from './stage.js';

const DB = 'data/member/snap/db';
const VERDICT = 'data/member/start-refused';
const DAMAGED = /^the data directory is damaged$/;

const walOf = ({ machine }) =>
  `data/${machine.list('data').findLast((name) => /wal\/.*\.wal$/.test(name))}`;

function change({ machine }, path, edit) {
  const bytes = Buffer.from(machine.read(path));
  machine.write(path, edit(bytes) ?? bytes);
}

/** Changes every copy of a text. */
function flip(host, path, text) {
  change(host, path, (bytes) => {
    assert.ok(bytes.includes(text));
    for (let at = bytes.indexOf(text); at >= 0; at = bytes.indexOf(text)) bytes[at] ^= 1;
  });
}

async function putKeys(stage, host, from, to) {
  for (let i = from; i < to; i++) await host.run(`etcdctl put key${i} value${i}`);
  await stage.site.sleep(500);
}

async function countKeys(host) {
  return (await host.run('etcdctl get key --prefix --keys-only')).match(/key/g).length;
}

for (const [part, hasAlarm] of [
  ['database', false],
  ['log', false],
  ['log', true],
])
  story(
    `a damaged ${part} is not repaired from voters that differ${hasAlarm ? ', with an alarm' : ''}`,
    async (stage) => {
      const [a, b, c] = stage.hosts('abc');
      if (hasAlarm) for (const host of [a, b, c]) host.flags = '--corrupt-check-time=2s';
      await stage.bootstrap([a, b, c]);
      await putKeys(stage, a, 0, 2);
      await a.stop();
      flip(a, DB, 'value0');
      await a.run('etcdutl accept-damage --data-dir=data --force');
      await stage.start([a]);
      await stage.site.sleep(6000);
      await c.stop();
      flip(c, part === 'log' ? walOf(c) : DB, 'value0');
      const before = c.machine.fingerprint('data');
      c.start('--auto-repair');
      const { hint } = await c.refuses(DAMAGED);
      assert.match(
        hint,
        hasAlarm ? /has a CORRUPT alarm/ : /voters [ab] and [ab] have different data/,
      );
      assert.equal(c.machine.fingerprint('data'), before);
      assert.equal((await b.members()).length, 3);
    },
  );

story('the learner of a single voter keeps its ID through the repair of a page', async (stage) => {
  const [a, b] = stage.hosts('ab');
  await stage.start([a]);
  await stage.join(b, a, '--read-replica');
  const id = await a.idOf(b);
  await putKeys(stage, a, 0, 2);
  await b.stop();
  await putKeys(stage, a, 2, 4);
  flip(b, DB, 'value0');
  await stage.start([b], '--read-replica --auto-repair');
  assert.equal(await countKeys(b), 4);
  assert.equal(await a.idOf(b), id);
  assert.equal(b.log.match(/repaired the data directory/g).length, 1);
});

for (const tool of ['accept-damage --force', 'defrag'])
  story(`etcdutl ${tool} does not let a member with a short WAL vote`, async (stage) => {
    const [a, b, c] = stage.hosts('abc');
    await stage.bootstrap([a, b, c]);
    await putKeys(stage, c, 0, 2);
    const early = c.machine.read(walOf(c)).slice();
    await putKeys(stage, c, 2, 4);
    const id = await a.idOf(c);
    await c.stop();
    c.machine.write(walOf(c), early);
    if (tool !== 'defrag') flip(c, DB, 'value0');
    const { code } = await c.attempt(`etcdutl ${tool} --data-dir=data`);
    assert.equal(code, tool === 'defrag' ? 0 : 1);
    c.start();
    assert.match((await c.refuses(DAMAGED)).error, /ends at index/);
    await stage.start([c], '--auto-repair');
    assert.notEqual(await a.idOf(c), id);
  });

for (const hasFlippedMeta of [true, false])
  story(
    `the checksum file shows lost writes (a flipped meta page: ${hasFlippedMeta})`,
    async (stage) => {
      const [a] = stage.hosts('a');
      await stage.bootstrap([a]);
      await putKeys(stage, a, 0, 3);
      const early = [DB, walOf(a)].map((path) => [path, Buffer.from(a.machine.read(path))]);
      await putKeys(stage, a, 3, 8);
      await a.stop();
      const [[, db]] = early;
      const older = db.readBigUInt64LE(64) < db.readBigUInt64LE(4096 + 64) ? 0 : 4096;
      if (hasFlippedMeta) db[older + 32] ^= 1;
      for (const [path, bytes] of early) a.machine.write(path, bytes);
      assert.match((await a.attempt('etcdutl check --data-dir=data')).output, /would start: no/);
      a.start();
      const { error } = await a.refuses(DAMAGED);
      a.machine.remove(/as (\S+) records; if you have put an older copy/.exec(error)[1]);
      await stage.start([a]);
      assert.equal(await countKeys(a), 3);
    },
  );

story('a member serves although any one read fails', async (stage) => {
  const [a] = stage.hosts('a');
  a.flags = '--auto-repair --scrub-interval=1s';
  await stage.bootstrap([a]);
  await putKeys(stage, a, 0, 1);
  for (let nth = 1; nth === 1 || a.process.hasFaulted; nth++) {
    await a.stop();
    a.start('', { fault: { call: 'read', nth, effect: 'EIO' } });
    await a.logged(/scrubbed the database and the WAL/);
    assert.equal(await a.get('key0'), 'value0');
    assert.equal(a.machine.read(VERDICT), undefined);
    assert.doesNotMatch(a.log, /repairing it|replacing it/);
  }
});

story('a verdict is lifted only when the files contradict it', async (stage) => {
  const [a] = stage.hosts('a');
  await stage.bootstrap([a]);
  await putKeys(stage, a, 0, 1);
  for (const [verdict, isLifted] of [
    [`damaged log: read ${walOf(a)}: EIO`, true],
    [`damaged log: ${walOf(a)} is corrupt at position 64: records are missing`, true],
    [`damaged database: ${DB} is corrupt: page 4: checksum mismatch`, true],
    [`damaged log: ${walOf(a)} is corrupt at position 400000: records are missing`, false],
    ['damaged log: data/member/wal/0000000000000001-0000000000000009.wal is missing', false],
  ]) {
    await a.stop();
    a.machine.write(VERDICT, Buffer.from(`${verdict}\n`));
    const { code } = await a.attempt('etcdutl check --data-dir=data');
    assert.equal(code, isLifted ? 0 : 1, verdict);
    a.start();
    await (isLifted ? stage.serving([a]) : a.refuses(DAMAGED));
    assert.equal(a.machine.read(VERDICT) === undefined, isLifted);
  }
});

for (const where of ['a record', 'the header'])
  story(`a member without its --initial flags repairs ${where} of its WAL`, async (stage) => {
    const [a, b, c] = stage.hosts('abc');
    await stage.bootstrap([a, b, c]);
    await putKeys(stage, c, 0, 2);
    await stage.site.sleep(5000);
    await c.stop();
    if (where === 'a record') flip(c, walOf(c), 'value0');
    else change(c, walOf(c), (bytes) => bytes.fill(0, 0, 512));
    c.flags = '--initial-advertise-peer-urls=http://localhost:2380 --name=a --auto-repair';
    await stage.start([c]);
    assert.equal(await countKeys(c), 2);
    const list = await a.run('etcdctl member list');
    assert.equal(list.match(/, false$/gm).length, 3);
    assert.ok(list.includes(c.peerUrl), list);
  });

for (const flags of ['', '--snapshot-count=4'])
  story(
    `the database of a member that lags restores a damaged majority ${flags}`,
    async (stage) => {
      const [a, b, c] = stage.hosts('abc');
      for (const host of [a, b, c]) host.flags = flags;
      await stage.bootstrap([a, b, c]);
      await putKeys(stage, a, 0, 1);
      await c.stop();
      await putKeys(stage, a, 1, 11);
      await stage.stop([a, b]);
      c.start();
      for (const host of [a, b]) {
        flip(host, DB, 'value0');
        host.start();
        assert.match((await host.refuses(DAMAGED)).hint, /to etcdutl recover.*salvage/);
      }
      await stage.site.sleep(5000);
      assert.match(
        (await c.attempt('etcdctl doctor')).output,
        /even a damaged one, pass a copy to etcdutl recover/,
      );
      await c.stop();
      const [d] = stage.hosts('d');
      collect([a, b, c], d);
      await recoverOn(d, 'c a b');
      assert.deepEqual([await countKeys(d), await d.get('key0')], [11, 'value0']);
      await d.stop();

      // RESTORE.md, "Copy a healthy member's database".
      for (const host of [a, b]) {
        host.machine.move(DB, 'db.damaged');
        c.machine.copy(DB, DB, host.machine);
      }
      await stage.start([a, b, c]);
      for (const host of [a, b, c]) assert.equal(await countKeys(host), 11);
      await stage.stop([a, b, c]);
      await stage.start([a, b, c]);
      await a.run('etcdctl doctor');
    },
  );

story('a member that is added after accept-damage gets the accepted values', async (stage) => {
  const [a, b] = stage.hosts('ab');
  await stage.bootstrap([a]);
  await putKeys(stage, a, 0, 1);
  assert.match((await a.attempt('etcdutl defrag --data-dir=data')).output, /stop the member first/);
  await a.stop();
  flip(a, DB, 'value0');
  await a.run('etcdutl accept-damage --data-dir=data');
  await stage.start([a]);
  await stage.join(b, a);
  assert.deepEqual([await a.get('key0'), await b.get('key0')], ['walue0', 'walue0']);
});

story(
  'a member starts on a restore of its own database, beside its old checksum file',
  async (stage) => {
    const [a] = stage.hosts('a');
    await stage.bootstrap([a]);
    for (const keepsChecksums of [false, true]) {
      for (const value of ['old', 'new']) {
        await a.run(`etcdctl put key ${value}`);
        await stage.site.sleep(500);
      }
      await a.stop();
      const checksums = Buffer.from(a.machine.read('data/member/checksums'));
      a.machine.write('own.db', Buffer.from(a.machine.read(DB)));
      await restore(a, 'own.db --skip-hash-check', [a]);
      if (keepsChecksums) a.machine.write('data/member/checksums', checksums);
      await stage.start([a]);
      await a.stop('SIGKILL');
      a.start();
      await assertServe(stage, [a], 'new');
    }
  },
);

story('accept-damage --force does not spread a value to a member that lags', async (stage) => {
  const [a, b, c] = stage.hosts('abc');
  await stage.bootstrap([a, b, c]);
  await putKeys(stage, a, 0, 1);
  await c.stop();
  await putKeys(stage, a, 1, 2);
  await Promise.all([a.stop(), b.stop()]);
  flip(a, DB, 'value0');
  await a.run('etcdutl accept-damage --data-dir=data --force');
  await stage.start([a, c]);
  assert.deepEqual([await c.get('key0'), await c.get('key1')], ['value0', 'value1']);
});

for (const [file, nth, effect] of [
  ['.snap', 1, 'ENOSPC'],
  ['.wal', 2, 'EIO'],
])
  story(
    `accept-damage warns if it cannot write the ${file} file of its snapshot`,
    async (stage) => {
      const [a] = stage.hosts('a');
      await stage.bootstrap([a]);
      await putKeys(stage, a, 0, 1);
      await a.stop();
      flip(a, DB, 'value0');
      const fault = { call: 'write', nth, effect };
      const output = await a.run('etcdutl accept-damage --data-dir=data', { fault });
      assert.match(output, new RegExp(`${file}: .*may receive the original values`));
      await stage.start([a]);
      assert.equal(await a.get('key0'), 'walue0');
    },
  );

story(
  'the advised compaction lets a member repair from voters of separate snapshots',
  async (stage) => {
    const hosts = stage.hosts('abc');
    const [a, b, c] = hosts;
    await stage.bootstrap(hosts);
    for (const value of ['old', 'value0']) await a.run(`etcdctl put key ${value}`);
    await save(a, 'before.db', hosts);
    await a.run('etcdctl compact 3 --physical');
    await save(a, 'after.db', hosts);
    await stage.stop(hosts);
    for (const host of hosts)
      await restore(host, `${host === a ? 'after' : 'before'}.db --bump-revision=0`, hosts);
    await stage.start(hosts);
    await stage.site.sleep(1000);
    await c.stop();
    flip(c, DB, 'value0');
    c.start('--auto-repair');
    await c.logged(/different compactions/);
    await a.attempt(/etcdctl compact \d+/.exec(c.log)[0]);
    await assertServe(stage, hosts, 'value0');
    assert.equal((await b.members()).length, 3);
  },
);
