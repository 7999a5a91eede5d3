// `etcdutl recover --in-place` and `etcdctl member join`, after which no flag of a member changes.

import assert from 'node:assert/strict';
import { basename } from 'node:path';
import {
  headerOf,
  IN_PLACE,
  joinLine,
  lostCluster,
  overwrite,
  recoverInPlace,
  rejoin,
} from './recoveries.js';
import { story } from './stage.js';

const keptIn = (output) => /stays until you delete it: (\S+)/.exec(output)[1];

async function assertChangesNothing(host, line, reason) {
  const before = host.machine.fingerprint('.');
  const { code, output } = await host.attempt(line);
  assert.match(output, reason);
  assert.notEqual(code, 0);
  assert.equal(host.machine.fingerprint('.'), before);
}

async function assertVoters(host, names) {
  const voters = (await host.members()).map(({ name, isLearner }) => (isLearner ? '?' : name));
  assert.equal(voters.sort().join(''), names);
}

for (const wal of ['', '--wal-dir=wal']) {
  story(`two recoveries and a replacement keep all old data ${wal}`, async (stage) => {
    const [a, b, c] = await lostCluster(stage, wal);
    const kept = [];
    for (const round of ['first', 'second']) {
      kept.push(keptIn(await recoverInPlace(a, `data ${wal}`)));
      for (const host of [b, c]) await rejoin(host, a, wal);
      await c.stop();
      await rejoin(c, b, wal);
      await assertVoters(a, 'abc');
      assert.equal(await c.get('late'), 'on-two');
      await a.run(`etcdctl put round ${round}`);
      await a.run('etcdctl doctor');
      for (const { machine } of [a, b, c])
        assert.equal(machine.read('data/member/swap'), undefined);
      await stage.stop([a, b, c]);
    }
    await recoverInPlace(a, `${kept[1]} ${wal}`);
    assert.equal(await a.get('round'), 'first');
    assert.match((await a.attempt(`etcdutl get ${kept[0]} late`)).output, /run "etcdutl salvage/);
    await a.run(`etcdutl salvage --data-dir ${kept[0]} kept.db`);
    assert.match(await a.run('etcdutl get kept.db early'), /on-all-three/);
    assert.match(await a.run('etcdutl get kept.db late'), /on-two/);
  });
}

story('old data needs its old WAL from another volume, not the current one', async (stage) => {
  const [a] = await lostCluster(stage, '--wal-dir=wal');
  const kept = keptIn(await recoverInPlace(a, 'data --wal-dir=wal'));
  await a.run('etcdctl del late');
  await a.stop();
  const oldWal = `wal/${basename(kept)}`;
  a.machine.move(`${kept}/member/wal`, oldWal);
  const advice = new RegExp(`,WAL_DIR/${basename(kept)}\\.`);
  await assertChangesNothing(a, `etcdutl recover ${kept}`, advice);
  await recoverInPlace(a, `${kept},${oldWal} --wal-dir=wal`);
  assert.equal(await a.get('late'), 'on-two');
});

story('a repeated command changes nothing, and other sources need the old data', async (stage) => {
  const [a, b] = await lostCluster(stage);
  const kept = keptIn(await a.run(`${IN_PLACE} early.db`));
  const before = a.machine.fingerprint('data');
  assert.equal(keptIn(await a.run(`${IN_PLACE} early.db`)), kept);
  assert.equal(a.machine.fingerprint('data'), before);
  await assertChangesNothing(a, IN_PLACE, new RegExp(`same sources.*old data instead: ${kept}`));
  await assertChangesNothing(a, `etcdutl recover --in-place ${kept}`, /set --data-dir/);
  await recoverInPlace(a, kept);
  assert.equal(await b.run(joinLine(a)), await b.run(joinLine(a)));
  await stage.start([b]);
  assert.equal(await b.get('late'), 'on-two');
});

story('a member is replaced whether it is empty, removed, damaged or moved', async (stage) => {
  const hosts = stage.hosts('abc');
  const [a, , c] = hosts;
  await stage.bootstrap(hosts);
  await a.run('etcdctl put key some-value');
  const states = [
    async () => {
      await a.run(`etcdctl member remove ${await a.idOf(c)}`);
      await c.process.exited;
    },
    async () => {
      await c.stop();
      c.machine.remove('data');
      await assertChangesNothing(c, joinLine(a), /does not show which member it is/);
      return '--name=c';
    },
    async () => {
      await c.stop();
      overwrite(c, 'data/member/snap/db', 'some-value');
    },
    async () => {
      await c.stop();
      c.machine.write('data/member/snap/db', Buffer.alloc(20_000, 7));
    },
    async () => {
      await c.stop();
      c.machine.remove('data/member/wal');
      await assertChangesNothing(c, joinLine(a), /is lost, pass --wal-dir data\/member\/wal/);
      return '--wal-dir data/member/wal';
    },
    async () => {
      await c.stop();
      c.address = 1;
      return `--name=c --peer-urls=${c.peerUrl}`;
    },
  ];
  for (const enter of states) {
    await stage.site.sleep(6000);
    await rejoin(c, a, (await enter()) ?? '');
    await assertVoters(a, 'abc');
    assert.equal(await c.get('key'), 'some-value');
  }
});

story('a refusal changes neither the directory nor the cluster', async (stage) => {
  const [a, b, c, d] = stage.hosts('abcd');
  for (const host of [a, b, c]) host.flags = '--wal-dir=wal --bcrypt-cost=4';
  await stage.bootstrap([a, b, c]);
  const members = await a.members();
  for (const line of ['user add root:secret', 'user add app:secret', 'auth enable'])
    await a.run(`etcdctl ${line}`);
  const [join, wal] = [joinLine(a, '--user=root:secret'), '--wal-dir=wal'];
  await assertChangesNothing(d, `${join} --name=c`, /still running/);
  for (const line of [join, IN_PLACE])
    assert.match((await c.attempt(`${line} ${wal}`)).output, /stop the member first/);
  await c.stop();
  c.machine.copy('data', 'other');
  for (const line of [join, IN_PLACE]) {
    await assertChangesNothing(c, line, /If the member has --wal-dir, pass it/);
    await assertChangesNothing(c, `${line} --wal-dir=other`, /contains no WAL/);
    c.machine.setFull(true);
    await assertChangesNothing(c, `${line} ${wal}`, /does not fit beside the old data/);
    c.machine.setFull(false);
  }
  await assertChangesNothing(c, `${join} ${wal} --name=x`, /belongs to member "c"/);
  for (const user of ['', '--user=app:secret'])
    await assertChangesNothing(c, joinLine(a, `${wal} ${user}`), /root role/);
  const wrongPassword = joinLine(a, `${wal} --user=root:wrong`);
  await assertChangesNothing(c, wrongPassword, /authentication failed.*passwords of its backup/);
  await b.stop();
  await assertChangesNothing(c, `${join} ${wal}`, /quorum/);
  await stage.start([b]);
  await a.run('etcdctl --user=root:secret auth disable');
  assert.deepEqual(await a.members(), members);
});

story('a forgotten --wal-dir does not let a new member bootstrap', async (stage) => {
  const [a, b] = stage.hosts('ab');
  await stage.bootstrap([a]);
  await b.run(joinLine(a, `--peer-urls=${b.peerUrl}`));
  b.flags = '--wal-dir=wal';
  b.start();
  assert.match((await b.refuses(/wrote the WAL to/)).error, /again with --wal-dir \S+wal$/);
  await rejoin(b, a, '--wal-dir=wal');
  await assertVoters(a, 'ab');

  // Nor does a member take an old log for its own.
  await b.run('etcdctl snapshot save saved.db');
  await stage.stop([a, b]);
  b.machine.remove('data');
  const source = `saved.db --initial-advertise-peer-urls=${b.peerUrl}`;
  await b.run(`etcdutl recover --in-place ${source} --data-dir=data`);
  b.start();
  await b.refuses(/wrote the WAL to/);
  await recoverInPlace(b, `${source} --wal-dir=wal`);
});

story(
  'a directory on another machine needs its new URL, and a join can be repeated',
  async (stage) => {
    const [a, b] = await lostCluster(stage);
    a.address = 1;
    await a.run(IN_PLACE);
    a.start();
    const { error } = await a.refuses(/recovered with another peer URL/);
    const [, flags, source] = /again with (.+), and with (\S+) in place of/.exec(error);
    await a.run(`etcdutl recover --in-place ${source} ${flags}`);
    await stage.start([a]);
    await b.run(joinLine(a));
    a.address = 0;
    await a.run(`etcdctl member update ${await a.idOf(a)} --peer-urls=${a.peerUrl}`);
    await a.stop();
    await stage.start([a]);
    await rejoin(b, a);
    assert.equal(await b.get('late'), 'on-two');
  },
);

story('several hosts join at once, as far as the learner limit allows', async (stage) => {
  const [a, ...others] = stage.hosts('abcd');
  for (const host of [a, ...others]) host.flags = '--max-learners=4';
  await stage.bootstrap([a]);
  await Promise.all(others.map((host) => host.run(joinLine(a, `--peer-urls=${host.peerUrl}`))));
  await stage.start(others);
  await assertVoters(a, 'abcd');
});

story('a voter is not removed if the learner limit would keep its successor out', async (stage) => {
  const [a, b, c, d] = stage.hosts('abcd');
  await stage.bootstrap([a, b, c]);
  d.flags = '--read-replica';
  await rejoin(d, a, `--peer-urls=${d.peerUrl}`);
  await c.stop();
  const assertWaits = async () => {
    await assertChangesNothing(c, joinLine(a, '--max-learners=2'), /--max-learners=1 is reached/);
    const { flags } = c;
    c.flags = `--data-dir=empty --join=${a.clientUrl} --join-replace --max-learners=2`;
    c.start('--join-timeout=3s');
    assert.match((await c.refuses(/cannot join/)).error, /accepts fewer learners/);
    c.flags = flags;
    await assertVoters(a, '?abc');
  };
  for (const host of [a, b, c, d]) host.flags += ' --max-learners=2';
  for (const host of [a, b, d]) {
    await assertWaits();
    await host.stop();
    await stage.start([host]);
  }
  await rejoin(c, a);
  await assertVoters(a, '?abc');
});

story('a member whose quota is below the database does not start', async (stage) => {
  const [a, b] = stage.hosts('ab');
  await stage.start([a], '--quota-backend-bytes=9000000');
  await a.run(`etcdctl put large ${'x'.repeat(300_000)}`);
  await stage.site.sleep(500);
  const assertRefuses = async (flags) => {
    b.start(`--read-replica --quota-backend-bytes=200000 ${flags}`);
    assert.match((await b.refuses(/cannot join/)).error, /set --quota-backend-bytes=9000000/);
    await a.run('etcdctl put key written');
  };
  await assertRefuses(`--join=${a.clientUrl}`);
  await assertVoters(a, 'a');
  await b.run(joinLine(a, `--peer-urls=${b.peerUrl}`));
  await assertRefuses('');
  await stage.start([b], '--read-replica --quota-backend-bytes=8000000');
  assert.match(b.log, /lower quota than the cluster/);
});

story('a read replica is recovered with its usual flags', async (stage) => {
  const [a, b] = stage.hosts('ab');
  await stage.bootstrap([a]);
  b.flags = `--read-replica --join=${a.clientUrl}`;
  await stage.start([b]);
  await b.run('etcdctl put key kept');
  await stage.site.sleep(500);
  await stage.stop([a, b]);
  await recoverInPlace(b);
  await rejoin(a, b);
  await assertVoters(b, 'ab');
  assert.equal(await a.get('key'), 'kept');
});

story('a backup is recovered at a revision or a time, and goes on uploading', async (stage) => {
  const [a] = stage.hosts('a');
  const { backupUrl } = stage.site;
  a.flags = `--backup-url=${backupUrl}`;
  await stage.bootstrap([a]);
  for (const value of ['right', 'mistake']) {
    await stage.site.sleep(15_000);
    await a.run(`etcdctl put key ${value}`);
  }
  await a.stop();
  await assertChangesNothing(a, `${IN_PLACE} ${backupUrl} --revision=2`, /only source/);
  const late = `etcdutl recover --in-place ${backupUrl} --data-dir=data --revision=9`;
  await assertChangesNothing(a, late, /outside the archive/);
  const preview = await a.run(`etcdutl recover ${backupUrl} --revision=2`);
  const time = /recovers revision 2 \((\S+)\)/.exec(preview)[1];
  for (const point of ['--revision=2', `--time=${time}`]) {
    assert.match(await recoverInPlace(a, `${backupUrl} ${point}`), /backup continues/);
    assert.equal(await a.get('key'), 'right');
    assert.ok((await headerOf(a)).revision > 1e13);
    await a.logged(/uploaded base snapshot/);
    await a.stop();
  }
  assert.match(await recoverInPlace(a), /they add a timeline/);
  await a.run('etcdctl put key latest');
  await a.logged(/uploaded base snapshot/);
  await a.stop();
  for (const timeline of [1, 2, 3])
    await a.run(`etcdutl backup release ${backupUrl} --timeline=${timeline}`);
  await recoverInPlace(a, backupUrl);
  assert.equal(await a.get('key'), 'latest');
});

story('the backup continues after a recovery of a recovery that never started', async (stage) => {
  const [a] = stage.hosts('a');
  a.flags = `--backup-url=${stage.site.backupUrl}`;
  await stage.bootstrap([a]);
  await a.logged(/uploaded base snapshot/);
  for (const value of ['first', 'second', 'third']) {
    await a.run(`etcdctl put key ${value}`);
    await a.run(`etcdctl snapshot save ${value}.db`);
  }
  await a.stop();
  for (const file of ['first.db', 'second.db'])
    await a.run(`etcdutl recover --in-place ${file} --data-dir=data`);
  assert.match(await recoverInPlace(a, 'third.db'), /they add a timeline/);
  await a.logged(/uploaded base snapshot/);
  assert.match(await a.run(`etcdutl backup list ${stage.site.backupUrl}`), /timeline 2 of/);
});

story('flags that decide about data count beside a configuration file', async (stage) => {
  const [a, b] = stage.hosts('ab');
  await stage.bootstrap([a]);
  const start = (...more) => {
    const lines = [
      'name: b',
      'data-dir: data',
      ...['listen-client-urls', 'advertise-client-urls'].map((key) => `${key}: ${b.clientUrl}`),
      ...['listen-peer-urls', 'initial-advertise-peer-urls'].map((key) => `${key}: ${b.peerUrl}`),
    ];
    b.machine.write('b.yml', Buffer.from([...lines, ...more].join('\n')));
    b.process = b.machine.start('etcd', ['--config-file=b.yml', `--join=${a.clientUrl}`]);
    return b.process.exited;
  };
  assert.equal(await start(`initial-cluster: b=${b.peerUrl}`), 1);
  assert.match(b.log, /cannot be combined with --initial-cluster.*etcdctl member join/);
  assert.equal(await start(`join: ${b.clientUrl}`), 1);
  assert.match(b.log, /--join differs from join in b.yml/);
  assert.deepEqual(b.machine.list('data'), []);
  void start();
  await stage.serving([b]);
  await assertVoters(a, 'ab');
});
