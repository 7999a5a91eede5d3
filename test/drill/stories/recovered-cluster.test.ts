// `etcdutl recover` with the real programs on virtual time.

import assert from 'node:assert/strict';
import {
  assertRefused,
  assertStopped,
  rejoin,
  collect,
  headerOf,
  lostCluster,
  overwrite,
  recoverLine,
  recoverOn,
} from './recoveries.js';
import { NO_WAIT } from './restores.js';
import { story } from './stage.js';

const ROOT = '--user=root:secret';

story('the most recent WAL wins, and old members cannot disturb the new cluster', async (stage) => {
  const [a, b, c] = await lostCluster(stage);
  collect([a, b, c], a);
  const fingerprints = () => [...'abc'].map((name) => a.machine.fingerprint(name));
  const before = fingerprints();
  const preview = await a.run('etcdutl recover c early.db b/member ./c');
  assert.match(preview, /loses least: b\/member\n/);
  assert.match(preview, /Nothing was written/);
  assert.doesNotMatch(await recoverOn(a, 'c early.db b a'), /lost:|unverified:/);
  assert.deepEqual(fingerprints(), before);
  assert.equal(await a.get('late'), 'on-two');

  for (const host of [b, c]) host.start();
  await assertStopped([b, c]);
  for (const host of [b, c]) await stage.join(host, a);
  for (const host of [a, b, c]) assert.equal(await host.get('late'), 'on-two');
  await a.run('etcdctl doctor');
});

story('each recovery fails the watches of all earlier clusters as compacted', async (stage) => {
  const [a] = stage.hosts('a');
  await stage.bootstrap([a]);
  await a.run('etcdctl put key saved');
  await a.run('etcdctl snapshot save saved.db');
  const clusterIds = new Set();
  for (const source of ['saved.db', 'saved.db', 'previous']) {
    await a.run('etcdctl put key unsaved');
    const { revision, clusterId } = await headerOf(a);
    clusterIds.add(clusterId);
    await a.stop();
    if (source === 'previous') a.machine.move('data', source);
    await recoverOn(a, source);
    const { output } = await a.attempt(`etcdctl watch key --rev=${revision + 1}`);
    assert.match(output, /compacted/);
    assert.equal(await a.get('key'), source === 'previous' ? 'unsaved' : 'saved');
    assert.ok((await headerOf(a)).revision < 1e14);
  }
  assert.equal(clusterIds.size, 3);
});

story('users, leases and tenants survive, also with separate WAL directories', async (stage) => {
  const [a] = stage.hosts('a');
  await stage.start([a], '--wal-dir=wal --bcrypt-cost=4');
  const [, lease] = (await a.run('etcdctl lease grant 3600')).split(' ');
  await a.run(`etcdctl put leased value --lease=${lease}`);
  for (const line of ['user add root:secret', 'user add app:secret', 'auth enable'])
    await a.run(`etcdctl ${line}`);
  await a.run(`etcdctl ${ROOT} tenant add shop`);
  await a.run(`etcdctl ${ROOT} tenant add-user shop app`);
  await a.run('etcdctl --user=app:secret put cart full');
  await a.stop('SIGKILL');
  a.machine.move('data', 'old');
  await assertRefused(a, 'old', /pass old,WAL_DIR/);
  await assertRefused(a, 'old,wal --wal-dir=wal/new', /must be apart/);
  a.flags = '--wal-dir=new-wal';
  await recoverOn(a, 'old,wal --wal-dir=new-wal');
  assert.match((await a.attempt('etcdctl get leased')).output, /user name is empty/);
  assert.equal(await a.run('etcdctl --user=app:secret get a z'), 'cart\nfull');
  assert.match(await a.run(`etcdctl ${ROOT} lease timetolive --keys ${lease}`), /\[leased\]/);
});

story('a damaged database is replaced by that of an older source', async (stage) => {
  const [a, b, c] = stage.hosts('abc');
  // After a recovery, the WAL no longer has the first write.
  await stage.bootstrap([a]);
  await a.run(`etcdctl put first only-in-the-database${'.'.repeat(9000)}`);
  for (const key of 'vwxyz') await a.run(`etcdctl put ${key} ${'.'.repeat(3000)}`);
  await a.stop();
  a.machine.move('data', 'first');
  a.flags = `--backup-url=${stage.site.backupUrl}`;
  await recoverOn(a, 'first');
  await a.run('etcdctl snapshot save saved.db');
  await stage.site.sleep(15_000);
  await a.stop();
  a.machine.copy('data', 'older', b.machine);
  a.machine.copy('saved.db', 'saved.db', b.machine);
  a.flags = '';
  await stage.start([a]);
  await a.run('etcdctl put late in-the-wal');
  await a.stop();
  overwrite(a, 'data/member/snap/db', 'only-in-the-database');
  collect([a], b);
  for (const donor of ['older', 'saved.db', stage.site.backupUrl]) {
    const output = await recoverOn(b, `a ${donor}`);
    assert.ok(output.includes(`loses least: ${donor}, with the WAL of a\n`), output);
    assert.match(await b.get('first'), /^only-in-the-database/);
    assert.equal(await b.get('late'), 'in-the-wal');
    await b.stop();
  }

  collect([a], c);
  c.machine.copy('a', 'same');
  await assertRefused(c, 'a same', /is the most recent, but has lost data/);
  for (const line of ['etcdutl recover a', recoverLine(c, 'a')]) {
    const { code, output } = await c.attempt(line);
    assert.match(output, /lost: changes in revisions/);
    assert.equal(code, 2);
  }
  await stage.start([c]);
  assert.equal(await c.get('late'), 'in-the-wal');
});

story('sources of different histories are not ordered', async (stage) => {
  const [a, b, c] = await lostCluster(stage);
  const [d] = stage.hosts('d');
  await stage.start([c], '--force-new-cluster');
  for (const value of 'xyz') await c.run(`etcdctl put forced ${value}`);
  await c.stop();
  collect([a, c], d);
  await assertRefused(d, 'a c', /different histories.*pass only one source/);

  for (const host of [a, b]) host.moveAside();
  await stage.start([a, b], NO_WAIT);
  for (const value of 'stuvwxyz') await b.run(`etcdctl put empty ${value}`);
  await stage.stop([a, b]);
  collect([b], d);
  a.machine.copy('early.db', 'early.db', d.machine);
  for (const old of ['a', 'early.db']) await assertRefused(d, `b ${old}`, /different histories/);
});

story('only a successor that was recovered with the archive uploads to it', async (stage) => {
  const { backupUrl } = stage.site;
  const [a, b, c] = await lostCluster(stage, `--backup-url=${backupUrl}`, async (host) => {
    await host.run('etcdctl put archived yes');
    await stage.site.sleep(45_000);
  });
  const [clone] = stage.hosts('d');
  clone.flags = `--backup-url=${backupUrl}`;
  collect([a, b, c], a);
  const list = () => a.run(`etcdutl backup list ${backupUrl}`);
  const before = await list();
  assert.match(await a.run(`etcdutl recover c early.db ${backupUrl}`), /loses least: s3:/);
  assert.match(await recoverOn(clone, backupUrl), /may be a clone/);
  assert.equal(await clone.get('archived'), 'yes');
  assert.match(await recoverOn(a, 'a'), /archive was not a source/);
  for (const host of [clone, a]) await host.logged(/use another --backup-url/);
  assert.equal(await list(), before);
  await stage.stop([clone, a]);

  assert.match(await recoverOn(a, `${backupUrl} b`), /loses least: b\n.*backup continues/s);
  await a.run('etcdctl put after recovery');
  await stage.site.sleep(45_000);
  assert.match(await list(), /replaced by timeline/);
  await a.run(`etcdutl backup verify ${backupUrl}`);
  await a.stop();
  assert.match(await recoverOn(a, backupUrl), /backup continues/);
  assert.deepEqual([await a.get('late'), await a.get('after')], ['on-two', 'recovery']);
});

story('an unusable source or target is refused with its cause', async (stage) => {
  const [a, b] = stage.hosts('ab');
  await stage.bootstrap([a]);
  await a.run('etcdctl put key some-value');
  await a.run('etcdctl snapshot save saved.db');
  const outputOf = async (line) => (await a.attempt(line)).output;
  assert.match(await outputOf('etcdutl recover data'), /in use; stop the member first/);
  assert.match(await outputOf(recoverLine(a, 'data')), /--data-dir data is not empty/);
  assert.match(await outputOf('etcdutl recover saved.db --data-dir=x'), /needs --data-dir, --name/);
  for (const name of ['saved.db', 'damaged.db']) a.machine.copy('saved.db', name, b.machine);
  overwrite(b, 'damaged.db', 'some-value');
  b.machine.write('short.db', b.machine.read('saved.db').subarray(0, 12_288));
  b.machine.write('text', Buffer.from('text'));
  await assertRefused(b, 'saved.db typo', /cannot use typo: no such file.*leave the source out/s);
  await assertRefused(b, 'damaged.db', /the file is damaged/);
  await assertRefused(b, 'short.db', /the file is damaged: truncated/);
  await assertRefused(b, 'text', /not a snapshot/);
  await assertRefused(b, '.', /no member\/snap\/db and no WAL/);
  await assertRefused(b, stage.site.backupUrl, /there is no backup/);
});

story('members without data and --join do not form a second cluster', async (stage) => {
  const [a, b, c] = await lostCluster(stage);
  const { flags } = b;
  collect([a], a);
  await recoverOn(a, 'a');
  // The second time, the cluster lists the member under another ID than its flags give.
  for (const host of [b, c, b]) {
    await host.stop();
    host.moveAside();
    host.flags = flags;
    host.start();
    const { hint } = await host.refuses(/runs the restored cluster/);
    assert.match(hint, /etcdctl member join.*The old members are back/);
    await rejoin(host, a, `--peer-urls=${host.peerUrl}`);
    assert.equal(await host.get('late'), 'on-two');
  }

  await stage.stop([a, b, c]);
  for (const host of [b, c]) host.moveAside();
  await stage.start([b, c], `${flags} ${NO_WAIT}`);
  assert.equal(await b.get('late'), '');
});

story('doctor does not measure the lag of the new cluster against an old member', async (stage) => {
  const [a, b] = await lostCluster(stage);
  collect([a], a);
  a.flags += ' --restore-check=false';
  await recoverOn(a, 'a');
  b.start();
  await b.logged(/cluster ID mismatch/);
  const { output } = await a.attempt(`etcdctl doctor --endpoints=${a.clientUrl},${b.clientUrl}`);
  assert.match(output, /CRITICAL +endpoints/);
  assert.match(output, /OK +lag/);
});

story('damage that costs no data is avoided, or reported as harmless', async (stage) => {
  const [a] = stage.hosts('a');
  await stage.bootstrap([a]);
  for (const key of ['first', 'second']) await a.run(`etcdctl put ${key} value-of-${key}`);
  await a.stop();
  for (const name of ['bad-wal', 'bad-db']) a.machine.copy('data', name);
  overwrite(a, 'bad-wal/member/wal/0000000000000000-0000000000000000.wal', 'value-of-first');
  overwrite(a, 'bad-db/member/snap/db', 'value-of-first');
  assert.match(await a.run('etcdutl recover bad-wal data'), /loses least: data\nIf the cluster/);
  assert.match(await recoverOn(a, 'bad-db'), /The damage has cost no data/);
  assert.equal(await a.get('first'), 'value-of-first');
});

story('both kinds of auto-compaction work at the recovered revision', async (stage) => {
  const [a] = stage.hosts('a');
  await stage.bootstrap([a]);
  await a.run('etcdctl put old kept');
  await a.run('etcdctl snapshot save saved.db');
  for (const [mode, retention] of Object.entries({ revision: '1', periodic: '1m' })) {
    await a.stop();
    a.flags = `--auto-compaction-mode=${mode} --auto-compaction-retention=${retention}`;
    await recoverOn(a, 'saved.db');
    const { revision } = await headerOf(a);
    for (const value of 'xyz') await a.run(`etcdctl put new ${value}`);
    await stage.site.sleep(310_000);
    assert.match((await a.attempt(`etcdctl get new --rev=${revision + 1}`)).output, /compacted/);
    assert.deepEqual([await a.get('old'), await a.get('new')], ['kept', 'z']);
  }
});
