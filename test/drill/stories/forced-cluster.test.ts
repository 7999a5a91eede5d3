// --force-new-cluster acts once, however long it stays in a member's flags. Two voters can opt out.

import assert from 'node:assert/strict';
import { story } from './stage.js';
import { IN_PLACE, rejoin } from './recoveries.js';

const FORCE = '--force-new-cluster';

/** Returns three members. The first has forced the cluster, and still has the flag. */
async function regrown(stage) {
  const hosts = stage.hosts('abc');
  await stage.bootstrap(hosts);
  await stage.stop(hosts);
  const [a, b, c] = hosts;
  a.flags += ` ${FORCE}`;
  await stage.start([a]);
  assert.equal((await a.members()).length, 1);
  for (const host of [b, c]) await stage.join(host, a);
  await a.stop();
  await b.run('etcdctl put key acknowledged');
  return hosts;
}

async function assertWhole(hosts) {
  for (const host of hosts) {
    assert.equal(await host.get('key'), 'acknowledged');
    assert.equal((await host.members()).length, hosts.length);
  }
}

story('a flag that was left in place removes no member, running or not', async (stage) => {
  const [a, b, c] = await regrown(stage);
  await stage.stop([b, c]);
  a.start();
  await a.logged(/ignoring --force-new-cluster.*Remove the flag/);
  await stage.site.sleep(10_000);
  assert.equal(a.isServing, false);
  await stage.start([b, c]);
  await assertWhole([a, b, c]);
  await a.stop();
  await stage.start([a]);
  await assertWhole([a, b, c]);
});

story('a flag that was left on one of two voters does not split them', async (stage) => {
  const [a, b] = stage.hosts('ab');
  await stage.start([a], FORCE);
  await stage.join(b, a);
  await stage.stop([a, b]);
  await stage.start([b], FORCE);
  await b.run('etcdctl put key acknowledged');
  await stage.stop([b]);
  a.start(FORCE);
  await a.logged(/ignoring --force-new-cluster/);
  await stage.site.sleep(10_000);
  assert.equal(a.isServing, false);
});

story(
  'the second of two voters that is forced passes the revisions of the first',
  async (stage) => {
    const [a, b] = stage.hosts('ab');
    await stage.bootstrap([a, b]);
    await stage.stop([a, b]);
    const revisions = [];
    for (const host of [a, b]) {
      await stage.start([host], FORCE);
      revisions.push(JSON.parse(await host.run('etcdctl put key value -w json')).header.revision);
      await stage.stop([host]);
    }
    assert.ok(revisions[1] > revisions[0], `${revisions}`);
  },
);

story('with --restore-check=false, one of two voters is forced at each start', async (stage) => {
  const [a, b] = stage.hosts('ab');
  const flags = `${FORCE} --restore-check=false`;
  await stage.start([a], flags);
  for (const value of ['first', 'second']) {
    await stage.join(b, a);
    await b.run(`etcdctl put key ${value}`);
    await stage.stop([b, a]);
    await stage.start([a], flags);
    assert.equal(await a.get('key'), value);
    assert.equal((await a.members()).length, 1);
  }
});

story('a second use works as the warning says, or after a start without it', async (stage) => {
  const [a, b, c] = await regrown(stage);
  await stage.stop([b, c]);
  a.start();
  await a.logged(/ignoring/);
  await a.stop();
  a.machine.remove(/delete (\S+) and start/.exec(a.log)[1]);
  await stage.start([a]);
  assert.equal((await a.members()).length, 1);

  await stage.join(b, a);
  await a.stop();
  await stage.start([a], `${FORCE}=false`);
  await stage.stop([a, b]);
  await stage.start([a]);
  assert.equal((await a.members()).length, 1);
});

story(
  'without member/forced, the flag is ignored beside a quorum of the same history',
  async (stage) => {
    const [a, b, c] = await regrown(stage);
    a.machine.remove('data/member/forced');
    await stage.start([a]);
    assert.match(a.log, /the other members are running and have a quorum/);
    await stage.stop([a, b, c]);
    await stage.start([a, b, c]);
    await assertWhole([a, b, c]);
  },
);

story('a flag that all members had from their first start removes nobody', async (stage) => {
  const hosts = stage.hosts('abc');
  for (const host of hosts) host.flags = FORCE;
  await stage.bootstrap(hosts);
  await hosts[0].run('etcdctl put key acknowledged');
  await stage.stop(hosts);
  await stage.start(hosts);
  await assertWhole(hosts);
});

story('a second member is not forced beside the first', async (stage) => {
  const [a, b, c] = stage.hosts('abc');
  await stage.bootstrap([a, b, c]);
  await a.run('etcdctl put key acknowledged');
  await stage.site.sleep(1000);
  await stage.stop([a, b, c]);
  await stage.start([a], FORCE);
  const files = () => ['snap', 'wal'].map((name) => b.machine.fingerprint(`data/member/${name}`));
  const before = files();
  b.start(FORCE);
  const { error } = await b.refuses(/would split the cluster: cluster \w+ \(a\) has a quorum$/);
  assert.deepEqual(files(), before);
  assert.match(error, /remove the flag and run "etcdctl member join"/);
  await rejoin(b, a);
  await assertWhole([a, b]);
});

for (const raise of ['forced', 'recovered again'])
  story(`an old member is not forced beside a recovery that was ${raise}`, async (stage) => {
    const [a, b, c] = stage.hosts('abc');
    await stage.bootstrap([a, b, c]);
    await a.run('etcdctl put key acknowledged');
    await stage.site.sleep(1000);
    await stage.stop([a, b, c]);
    await a.run(IN_PLACE);
    await stage.start([a]);
    await a.stop();
    if (raise !== 'forced') await a.run(IN_PLACE);
    await stage.start([a], raise === 'forced' ? FORCE : '');
    b.start(FORCE);
    const { error } = await b.refuses(/would split the cluster: cluster \w+ \(a\) has a quorum$/);
    assert.match(error, /remove the flag and run "etcdctl member join"/);
    await rejoin(b, a);
    await assertWhole([a, b]);
  });

story('members that have given way do not act while the forced one is down', async (stage) => {
  const hosts = stage.hosts('abc');
  await stage.bootstrap(hosts);
  await hosts[0].run('etcdctl put key acknowledged');
  await stage.site.sleep(1000);
  await stage.stop(hosts);
  for (const host of hosts) host.start(FORCE);
  await stage.site.sleep(10_000);
  const [winner, ...others] = hosts.sort((a, b) => b.isServing - a.isServing);
  await winner.stop();
  for (const flags of [FORCE, '', `${FORCE} --restore-check=false`]) {
    for (const host of others) host.start(flags);
    for (const host of others) await host.refuses(/stopped itself in an earlier run/);
  }
  // The way out, if the forced member is lost.
  others[0].machine.remove('data/member/start-refused');
  await stage.start([others[0]], FORCE);
  await assertWhole([others[0]]);
});

story('members that restart together with the flag join the quorum of the rest', async (stage) => {
  const hosts = stage.hosts('abcde');
  await stage.bootstrap(hosts);
  await hosts[0].run('etcdctl put key acknowledged');
  await stage.stop(hosts.slice(0, 2));
  await stage.start(hosts.slice(0, 2), FORCE);
  await assertWhole(hosts);
});

story('a copy with the advertised URL of its running source is forced', async (stage) => {
  const [a, b, c, copy] = stage.hosts('abcd');
  await stage.bootstrap([a, b, c]);
  await a.run('etcdctl put key acknowledged');
  a.machine.copy('data', 'data', copy.machine);
  await stage.start([copy], `${FORCE} --initial-advertise-peer-urls=${a.peerUrl}`);
  assert.equal((await copy.members()).length, 1);
  await assertWhole([a, b, c]);
});

story('a copy on another machine is forced, and never joins its source', async (stage) => {
  const [a, b, c] = await regrown(stage);
  const [copy] = stage.hosts('d');
  a.machine.copy('data', 'data', copy.machine);
  await stage.start([a]);
  copy.start(FORCE);
  const { error } = await copy.refuses(/is still set from an earlier start/);
  copy.machine.remove(/delete (\S+) and start/.exec(error)[1]);
  await stage.start([copy], FORCE);
  assert.equal((await copy.members()).length, 1);
  await assertWhole([a, b, c]);
});

story('a member that cannot reach itself refuses, and starts without the flag', async (stage) => {
  const [a, b, c] = await regrown(stage);
  const advertised = `--initial-advertise-peer-urls=${a.peerUrl}`;
  a.address = 1;
  const before = a.machine.fingerprint('data');
  a.start(advertised);
  const { error } = await a.refuses(/is still set from an earlier start/);
  assert.match(error, /not reachable at.*remove the flag/);
  assert.equal(a.machine.fingerprint('data'), before);
  a.flags = a.flags.replace(FORCE, '');
  await stage.start([a], advertised);
  await assertWhole([a, b, c]);
});

for (const change of ['moved', 'mistyped'])
  story(`a member with a ${change} peer URL is no copy if its quorum reaches it`, async (stage) => {
    const [a, b, c] = await regrown(stage);
    a.machine.remove('data/member/forced');
    if (change === 'moved') {
      a.address = 1;
      await b.run(`etcdctl member update ${await b.idOf(a)} --peer-urls ${a.peerUrl}`);
    } else a.flags += ' --initial-advertise-peer-urls=http://typo:2380';
    await stage.start([a]);
    await assertWhole([a, b, c]);
  });
