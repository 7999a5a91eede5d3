// Restored members form a cluster only with those that have the same data.

import assert from 'node:assert/strict';
import { assertServe, BUMP, NO_WAIT, restore, save, stoppedCluster } from './restores.js';
import { story } from './stage.js';

const OTHER_DATA = /restored from other data than its peers have/;
const APART = /a peer has another history/;
const ONE_RESTORED = /only one of them was restored/;

/** It reports a conflict, keeps running and does not serve. */
async function assertApart(host, reason) {
  await host.logged(APART);
  await host.stage.site.sleep(3000);
  assert.match(host.log, reason);
  assert.deepEqual([host.process.exitCode, host.isServing], [undefined, false]);
}

async function restored(stage, files, names = 'abc') {
  const hosts = await stoppedCluster(stage, stage.hosts(names));
  for (const [at, file] of files.entries()) if (file) await restore(hosts[at], file, hosts);
  return hosts;
}

for (const [file, reason] of [
  ['old.db', /restored at revisions 100000000002 and 100000000003/],
  [`new.db ${BUMP}`, /restored at revisions 1003 and 100000000003/],
])
  story(`one member restored from ${file} stays apart, and can be replaced`, async (stage) => {
    const [a, b, c] = await restored(stage, ['new.db', 'new.db', file]);
    for (const host of [a, b, c]) host.start();
    await assertApart(c, reason);
    await assertServe(stage, [a, b], 'new');
    await c.stop();
    await stage.join(c, a, '--join-replace');
    await assertServe(stage, [a, b, c], 'new');
  });

story('a minority that starts first stays apart, and can be restored again', async (stage) => {
  const hosts = await restored(stage, ['new.db', 'new.db', 'old.db']);
  const [a, b, c] = hosts;
  c.start();
  await c.logged(/waiting to compare the restored data/);
  a.start();
  await stage.site.sleep(10_000);
  assert.deepEqual([a.isServing, c.isServing], [false, false]);
  assert.match(a.log, APART);
  b.start();
  await assertServe(stage, [a, b], 'new');
  await c.stop();
  await restore(c, 'new.db', hosts);
  c.start();
  await assertServe(stage, hosts, 'new');
});

for (const [what, command] of Object.entries({
  value: 'put key other',
  lease: 'lease grant 600',
  user: 'user add alice --no-password',
}))
  story(`snapshots of one revision with another ${what} differ`, async (stage) => {
    const hosts = await restored(stage, ['new.db', 'new.db']);
    const [a, b, c] = hosts;
    await restore(c, `${what === 'value' ? 'old' : 'new'}.db --bump-revision=0`, [c]);
    await stage.start([c]);
    await c.run(`etcdctl ${command}`);
    await save(c, 'other.db', []);
    await c.stop();
    await restore(c, 'other.db', hosts);
    for (const host of hosts) host.start();
    await assertApart(c, /other keys, leases, users or alarms, at revision 100000000003/);
    await assertServe(stage, [a, b], 'new');
  });

story('without a majority no member serves', async (stage) => {
  const hosts = await restored(stage, ['old.db', 'new.db', `new.db ${BUMP}`]);
  for (const host of hosts) host.start();
  for (const host of hosts) await assertApart(host, /restored at revisions/);
});

story('restored members wait for a survivor, which doctor then continues from', async (stage) => {
  const [a, b, c] = await restored(stage, ['old.db', 'old.db']);
  for (const host of [c, a, b]) host.start();
  await stage.site.sleep(10_000);
  for (const host of [a, b, c]) await assertApart(host, ONE_RESTORED);
  assert.match(
    a.log,
    /a peer may have newer data.*has revision 100000000002, and the other side 4 \(a restore has raised/,
  );
  const endpoints = [a, b, c].map(({ clientUrl }) => clientUrl);
  const { code, output } = await a.attempt(`etcdctl doctor --endpoints=${endpoints}`);
  assert.equal(code, 1);
  assert.match(
    output,
    /at revision 100000000002; (\w+) \(http:..10.0.3.1:2379\) at revision 4.*etcdutl recover [^#]*# on member \1/s,
  );
  const stops = output.split('\n').filter((line) => /^\s*\S.*stop.* {2}# on member/.test(line));
  const best = /etcdutl recover [^#]*# on member (\w+)/.exec(output)[1];
  assert.match(stops[2], new RegExp(`member ${best}`), 'the waiting members stop first');
  await c.stop();
  await assertServe(stage, [a, b], 'old');
});

story('restored members name the old replica that they wait for', async (stage) => {
  const hosts = await restored(stage, []);
  const [d] = stage.hosts('d');
  await stage.start(hosts);
  await stage.join(d, hosts[0], '--read-replica');
  await stage.stop(hosts);
  for (const host of hosts) await restore(host, 'old.db', hosts);
  // The snapshot does not list the replica, so a member learns of it only when the replica dials.
  for (const host of hosts) {
    host.start();
    await host.logged(APART);
  }
  for (const host of hosts)
    await assertApart(host, new RegExp(`peer URL ${d.peerUrl}.*Run etcdctl doctor`));
  await d.stop();
  await assertServe(stage, hosts, 'old');
});

story('an upgraded member keeps apart from members that came back empty', async (stage) => {
  const hosts = await restored(stage, []);
  const [a, b, c] = hosts;
  await stage.start(hosts);
  for (let i = 0; i < 10; i++) await a.run(`etcdctl put key${i} value`);
  await stage.stop(hosts);
  // Go etcd and earlier releases zero the history stamp in both meta pages.
  const db = Buffer.from(c.machine.read('data/member/snap/db'));
  c.machine.write('data/member/snap/db', db.fill(0, 224, 1024).fill(0, 4096 + 224, 4096 + 1024));
  await stage.start(hosts);
  await stage.stop(hosts);
  for (const host of [a, b]) host.moveAside();
  await stage.start([a, b], NO_WAIT);
  await a.run('etcdctl put key other');
  c.start();
  await assertApart(c, /entry \d+ differs/);
  await assertServe(stage, [a, b], 'other');
});

story('a member that was not restored and starts last stays apart', async (stage) => {
  const [a, b, c] = await restored(stage, ['old.db', 'old.db']);
  await stage.start([a, b]);
  await stage.stop([a, b]);
  for (const host of [c, a, b]) host.start();
  await assertApart(c, ONE_RESTORED);
  await assertServe(stage, [a, b], 'old');
  await c.stop();
  await stage.join(c, a, '--join-replace');
  await assertServe(stage, [a, b, c], 'old');
});

story('a member that bootstraps on an empty directory stays apart', async (stage) => {
  const [a, b, c] = await restored(stage, ['old.db', 'old.db']);
  c.moveAside();
  for (const host of [a, b, c]) host.start();
  await assertApart(c, ONE_RESTORED);
  await assertServe(stage, [a, b], 'old');
});

story('the only member that was restored stays apart', async (stage) => {
  const [a, b, c] = await restored(stage, ['old.db']);
  await stage.start([b, c]);
  a.start();
  await assertApart(a, ONE_RESTORED);
  await assertServe(stage, [b, c], 'last');
});

story('a member of an earlier restore of the same file stays apart', async (stage) => {
  const hosts = await restored(stage, ['old.db', 'old.db', 'old.db']);
  const [a, b, c] = hosts;
  await stage.start(hosts);
  await a.run('etcdctl put key between');
  await stage.site.sleep(1000);
  await stage.stop(hosts);
  for (const host of [a, b]) await restore(host, 'old.db', hosts);
  await stage.start([a, b]);
  c.start();
  await assertApart(c, /term 2 begins with different entries/);
  await assertServe(stage, [a, b], 'old');
});

for (const order of ['bc', 'cb'])
  story(`one member is restored again, and the others start as ${order}`, async (stage) => {
    const hosts = await restored(stage, ['old.db', 'old.db', 'old.db']);
    const [a, b, c] = hosts;
    await stage.start([a, b]);
    await a.run('etcdctl put key between');
    await stage.site.sleep(1000);
    await stage.stop([a, b]);
    await restore(a, 'old.db', hosts);
    for (const host of [a, ...(order === 'bc' ? [b, c] : [c, b])]) {
      host.start();
      await stage.site.sleep(5000);
    }
    if (order === 'bc') await assertServe(stage, hosts, 'between');
    else {
      await assertApart(b, /term 2 begins with different entries/);
      await assertServe(stage, [a, c], 'old');
    }
  });

story(
  'a member that returns to its old directory stays apart, and snap/ and wal/ are enough to come back',
  async (stage) => {
    const [a, b, c] = stage.hosts('abc');
    const hosts = await stoppedCluster(stage, [a, b, c]);
    c.machine.copy('data', 'old');
    for (const host of hosts) await restore(host, 'old.db', hosts);
    await stage.start(hosts);
    await c.stop();
    c.machine.move('data', 'restored');
    c.machine.move('old', 'data');
    c.start();
    await assertApart(c, ONE_RESTORED);
    await assertServe(stage, [a, b], 'old');
    await c.stop();
    c.moveAside();
    for (const name of ['snap', 'wal'])
      c.machine.move(`restored/member/${name}`, `data/member/${name}`);
    c.start();
    await assertServe(stage, hosts, 'old');
  },
);

story('a member that its peers cannot dial at the restored URL serves', async (stage) => {
  const hosts = await restored(stage, ['old.db', 'old.db', 'old.db']);
  hosts[0].address = 1;
  hosts[0].flags = '';
  for (const host of hosts) host.start();
  await assertServe(stage, hosts, 'old');
});

story('restored members that a forced one has removed do not serve', async (stage) => {
  const [a, b, c] = await restored(stage, ['old.db', 'old.db', 'old.db']);
  await stage.start([a], '--force-new-cluster');
  for (const host of [b, c]) host.start();
  await stage.site.sleep(15_000);
  assert.doesNotMatch(b.log + c.log, /ready to serve client/);
  assert.match(b.log + c.log, /permanently removed/);
  await assertServe(stage, [a], 'old');
});

story('a force flag from before the restore removes no member that is starting', async (stage) => {
  const hosts = await restored(stage, ['old.db', 'old.db', 'old.db']);
  hosts[0].flags += ' --force-new-cluster';
  for (const host of hosts) host.start();
  await stage.site.sleep(10_000);
  await assertServe(stage, hosts, 'old');
});

story('a late member is compared with one that has moved', async (stage) => {
  const [a, b, c] = await restored(stage, ['old.db', 'old.db', 'old.db']);
  await stage.start([a, b]);
  a.address = 1;
  await b.run(`etcdctl member update ${await b.idOf(a)} --peer-urls ${a.peerUrl}`);
  await a.stop();
  await stage.start([a]);
  await b.stop();
  c.start();
  await assertServe(stage, [a, c], 'old');
});

story('a late member forms a quorum with members that were added without it', async (stage) => {
  const [a, b, c] = await restored(stage, ['old.db', 'old.db', 'old.db']);
  const [d, e] = stage.hosts('de');
  await stage.start([a, b]);
  for (const host of [d, e]) await stage.join(host, a);
  await a.run('etcdctl put key later');
  await stage.site.sleep(6000);
  await a.run(`etcdctl member remove ${await a.idOf(b)}`);
  await a.stop();
  c.start();
  await assertServe(stage, [c, d, e], 'later');
});

story('a member that the old cluster had added does not take over', async (stage) => {
  const hosts = await restored(stage, []);
  const [d] = stage.hosts('d');
  await stage.start(hosts);
  await stage.join(d, hosts[0]);
  await stage.stop(hosts);
  for (const host of hosts) await restore(host, 'old.db', hosts);
  await d.stop();
  await stage.start(hosts);
  d.start();
  await assertApart(d, ONE_RESTORED);
  await assertServe(stage, hosts, 'old');
});

story('separate snapshots of equal data work, also across a compaction', async (stage) => {
  const hosts = await restored(stage, []);
  await stage.start(hosts);
  await hosts[0].run('etcdctl lease grant 600');
  for (const host of hosts) {
    await host.get('key');
    await save(host, 'own.db', []);
    if (host === hosts[0]) await host.run('etcdctl compaction --physical 4');
    await host.run('etcdctl defrag');
  }
  await stage.stop(hosts);
  for (const host of hosts) await restore(host, 'own.db', hosts);
  for (const host of hosts) host.start();
  await assertServe(stage, hosts, 'last');
});

story('two members that have never met form a quorum', async (stage) => {
  const [a, b, c] = await restored(stage, ['old.db', 'old.db', 'old.db']);
  await stage.start([a, b]);
  await a.run('etcdctl put key later');
  await a.run('etcdctl compaction 100000000003');
  await a.stop();
  await stage.start([c]);
  await b.stop();
  a.start();
  await assertServe(stage, [a, c], 'later');
});

story('a late member follows a leader that was added without it', async (stage) => {
  const [a, b, c] = await restored(stage, ['old.db', 'old.db', 'old.db']);
  const [d] = stage.hosts('d');
  await stage.start([a, b]);
  await stage.join(d, a);
  await a.run(`etcdctl move-leader ${await a.idOf(d)} --endpoints=${a.clientUrl},${b.clientUrl}`);
  c.start();
  await assertServe(stage, [a, b, c, d], 'old');
});

story('members without data may join a restored one', async (stage) => {
  const [a, b, c] = await restored(stage, ['old.db']);
  a.start();
  await stage.site.sleep(2000);
  for (const host of [b, c]) {
    host.moveAside();
    host.start('--initial-cluster-state=existing');
  }
  await assertServe(stage, [a, b, c], 'old');
});

story('a member that does not compare is accepted by its data', async (stage) => {
  const hosts = await restored(stage, ['old.db', 'old.db', 'old.db']);
  await stage.start(hosts.slice(1), '--restore-check=false');
  await hosts[1].run('etcdctl put key later');
  hosts[0].start();
  await assertServe(stage, hosts, 'later');
});

story('an older snapshot is found beside members that report no origin', async (stage) => {
  const [a, b, c] = await restored(stage, ['new.db', 'new.db', 'old.db']);
  await stage.start([a, b], '--restore-check=false');
  await a.run('etcdctl put other value');
  c.start();
  await c.refuses(OTHER_DATA);
  assert.doesNotMatch(c.log, /ready to serve/);
  c.start();
  await c.refuses(/stopped itself in an earlier run/);
  await assertServe(stage, [a, b], 'new');
});

story('doctor names separate restores that have one member ID', async (stage) => {
  const hosts = await restored(stage, []);
  for (const host of hosts) {
    host.moveAside();
    await host.run('etcdutl snapshot restore new.db --data-dir=data');
  }
  await stage.start(hosts, '--restore-check=false');
  const [a] = hosts;
  const { code, output } = await a.attempt(
    `etcdctl doctor --endpoints=${hosts.map(({ clientUrl }) => clientUrl)}`,
  );
  assert.equal(code, 1);
  assert.match(output, /The cluster is split/);
  const twice = await a.attempt(`etcdctl doctor --endpoints=${a.clientUrl},${a.clientUrl}`);
  assert.doesNotMatch(twice.output, /split/);
});

for (const snapshotCount of [2, 10_000])
  story(
    `a restored database beside the member's WAL is refused, with --snapshot-count=${snapshotCount}`,
    async (stage) => {
      const [a] = stage.hosts('a');
      a.flags = `--snapshot-count=${snapshotCount}`;
      await stoppedCluster(stage, [a]);
      a.machine.move('data', 'own');
      await a.run('etcdutl snapshot restore new.db --data-dir=data');
      a.machine.remove('own/member/snap/db');
      a.machine.move('data/member/snap/db', 'own/member/snap/db');
      a.machine.remove('data');
      a.machine.move('own', 'data');
      const before = a.machine.fingerprint('data');
      a.start();
      const { hint } = await a.refuses(/belongs to another history than the WAL/);
      assert.match(hint, /own database back/);
      assert.equal(a.machine.fingerprint('data'), before);
    },
  );
