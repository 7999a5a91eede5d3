// Restored members form a cluster only with those that have the same data.

import assert from 'node:assert/strict';
import { assertServe, BUMP, restore, save, stoppedCluster } from './restores.js';
import { story } from './stage.js';

const OTHER_DATA = /restored from other data than its peers have/;
const NOT_RESTORED = /was not restored with its peers/;

async function restored(stage, files, names = 'abc') {
  const hosts = await stoppedCluster(stage, stage.hosts(names));
  for (const [at, file] of files.entries()) if (file) await restore(hosts[at], file, hosts);
  return hosts;
}

for (const [file, reason] of [
  ['old.db', /a: it began at revision 3, and this member at 2/],
  [`new.db ${BUMP}`, /a: it began at revision 3, and this member at 1003/],
])
  story(`one member restored from ${file} refuses, and can be replaced`, async (stage) => {
    const [a, b, c] = await restored(stage, ['new.db', 'new.db', file]);
    const before = c.machine.fingerprint('data');
    for (const host of [a, b, c]) host.start();
    const { error } = await c.refuses(OTHER_DATA);
    assert.match(error, reason);
    assert.match(error, /move data .*aside, and start with --join and --join-replace/);
    assert.equal(c.machine.fingerprint('data'), before);
    await assertServe(stage, [a, b], 'new');
    await stage.join(c, a, '--join-replace');
    await assertServe(stage, [a, b, c], 'new');
  });

story('a minority that starts first refuses later, and can be restored again', async (stage) => {
  const hosts = await restored(stage, ['new.db', 'new.db', 'old.db']);
  const [a, b, c] = hosts;
  c.start();
  await c.logged(/waiting to compare the restored data/);
  a.start();
  await stage.site.sleep(10_000);
  assert.deepEqual([a.isServing, c.isServing], [false, false]);
  assert.match(a.log, /a peer was not restored from the same data/);
  b.start();
  await c.refuses(OTHER_DATA);
  await assertServe(stage, [a, b], 'new');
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
    await restore(c, what === 'value' ? 'old.db' : 'new.db', [c]);
    await stage.start([c]);
    await c.run(`etcdctl ${command}`);
    await save(c, 'other.db', []);
    await c.stop();
    await restore(c, 'other.db', hosts);
    for (const host of hosts) host.start();
    const { error } = await c.refuses(OTHER_DATA);
    assert.match(error, /other keys, leases, users or alarms at revision 3/);
    await assertServe(stage, [a, b], 'new');
  });

story('without a majority no member serves', async (stage) => {
  const hosts = await restored(stage, ['old.db', 'new.db', `new.db ${BUMP}`]);
  for (const host of hosts) host.start();
  const logs = hosts.map(() => '');
  // A supervisor restarts those that refuse, which may have exited before the last one saw them.
  for (let round = 0; round < 5; round++) {
    await stage.site.sleep(3000);
    for (const [at, host] of hosts.entries()) {
      logs[at] += host.log;
      if (host.process.exitCode !== undefined) host.start();
    }
  }
  for (const log of logs) {
    assert.doesNotMatch(log, /ready to serve|elected leader/);
    assert.match(log, /it began at revision/);
  }
});

for (const order of ['first', 'last'])
  story(`a member that was not restored and starts ${order} stops`, async (stage) => {
    const [a, b, c] = await restored(stage, ['old.db', 'old.db']);
    if (order === 'first') c.start();
    await stage.start([a, b]);
    await assertServe(stage, [a, b], 'old');
    if (order === 'last') {
      await stage.stop([a, b]);
      for (const host of [c, a, b]) host.start();
    }
    await c.refuses(NOT_RESTORED);
    assert.equal(c.isServing, false);
    await assertServe(stage, [a, b], 'old');
    await stage.join(c, a, '--join-replace');
    await assertServe(stage, [a, b, c], 'old');
  });

story('a member that bootstraps on an empty directory stops', async (stage) => {
  const [a, b, c] = await restored(stage, ['old.db', 'old.db']);
  c.moveAside();
  for (const host of [a, b, c]) host.start();
  await c.refuses(NOT_RESTORED);
  await assertServe(stage, [a, b], 'old');
});

story('the only member that was restored refuses', async (stage) => {
  const [a, b, c] = await restored(stage, ['old.db']);
  await stage.start([b, c]);
  a.start();
  await a.refuses(OTHER_DATA);
  await assertServe(stage, [b, c], 'last');
});

story('a member of an earlier restore of the same file stops', async (stage) => {
  const hosts = await restored(stage, ['old.db', 'old.db', 'old.db']);
  const [a, b, c] = hosts;
  await stage.start(hosts);
  await a.run('etcdctl put key between');
  await stage.site.sleep(1000);
  await stage.stop(hosts);
  for (const host of [a, b]) await restore(host, 'old.db', hosts);
  await stage.start([a, b]);
  c.start();
  await c.refuses(NOT_RESTORED);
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
      await b.refuses(NOT_RESTORED);
      await assertServe(stage, [a, c], 'old');
    }
  });

story(
  'a member that returns to its old directory stops, and one that lost its origin has a way out',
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
    await c.refuses(NOT_RESTORED);
    await assertServe(stage, [a, b], 'old');
    c.moveAside();
    c.machine.move('restored', 'data');
    c.machine.remove('data/member/origin');
    c.start();
    const { error } = await c.refuses(NOT_RESTORED);
    c.start(/start it with (\S+)$/.exec(error)[1]);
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
  await stage.start(hosts);
  await d.refuses(NOT_RESTORED);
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
  await a.run('etcdctl compaction 3');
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

story('the flag turns the comparison off, and a damaged record is ignored', async (stage) => {
  const hosts = await restored(stage, ['old.db', 'old.db', 'old.db']);
  await stage.start(hosts.slice(1), '--restore-check=false');
  assert.equal(hosts[1].machine.read('data/member/origin'), undefined);
  await hosts[1].run('etcdctl put key later');
  hosts[0].start();
  await assertServe(stage, hosts, 'later');
  await hosts[0].stop();
  hosts[0].machine.write('data/member/origin', Buffer.from('{"peers":'));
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
