// Copies of a member's data directory that run beside the cluster, and machines that return to an image.

import assert from 'node:assert/strict';
import { assertServe } from './restores.js';
import { story } from './stage.js';

const FORCE = '--force-new-cluster';

async function written(stage, hosts) {
  await stage.bootstrap(hosts);
  await hosts[0].run('etcdctl put key acknowledged');
  await stage.site.sleep(300);
}

/** Every write that `through` acknowledges is on `voter`. Returns their number. */
async function countWrites(through, voter) {
  let count = 0;
  for (let i = 0; i < 8; i++) {
    const value = String(through.stage.site.nowMs());
    const { code } = await through.attempt(`etcdctl put probe ${value} --command-timeout=1s`);
    if (code === 0) assert.equal(await voter.get('probe'), value);
    count += Number(code === 0);
    await through.stage.site.sleep(500);
  }
  return count;
}

for (const flags of ['', '--restore-check=false', FORCE])
  story(`a replica stays with its voter beside a copy with the flags "${flags}"`, async (stage) => {
    const [voter, replica, copy] = stage.hosts('abc');
    await written(stage, [voter]);
    await stage.join(replica, voter, '--read-replica');
    await stage.site.sleep(300);
    voter.machine.copy('data', 'data', copy.machine);
    copy.start(flags);
    await stage.site.sleep(1000);
    assert.equal(await countWrites(replica, voter), 8);
    await replica.stop();
    await stage.start([replica], `--join=${voter.clientUrl} --read-replica`);
    assert.equal(await countWrites(replica, voter), 8);
    await voter.stop();
    await stage.site.sleep(5000);
    await stage.start([voter]);
    await stage.site.sleep(1000);
    assert.equal(await countWrites(replica, voter), 8);
  });

story('a copy of a follower does not take the place of its running original', async (stage) => {
  const [a, b, c, copy] = stage.hosts('abcd');
  await written(stage, [a, b, c]);
  c.machine.copy('data', 'data', copy.machine);
  await a.run('etcdctl put later value');
  copy.start();
  assert.equal(await countWrites(c, a), 8);
  assert.match(a.log, new RegExp(`rejected a second process.*${copy.peerUrl}`));
  assert.equal(copy.isServing, false);
});

for (const original of ['runs', 'is stopped'])
  story(`a forced copy sends no Raft request while its original ${original}`, async (stage) => {
    const [a, b, c, copy] = stage.hosts('abcd');
    await written(stage, [a, b, c]);
    c.machine.copy('data', 'data', copy.machine);
    await a.run('etcdctl put later value');
    if (original === 'is stopped') await c.stop();
    await stage.start([copy], `${FORCE} --feature-gates=InitialCorruptCheck=true`);
    assert.doesNotMatch(copy.log, /starting remote peer|failed hash kv request/);
    await copy.stop('SIGKILL');
    await stage.start([copy]);
    assert.doesNotMatch(copy.log, /starting remote peer/);
    await assertServe(stage, [copy], 'acknowledged');
    if (original === 'is stopped') c.start();
    await assertServe(stage, [a, b, c], 'acknowledged');
  });

for (const original of ['runs', 'is stopped'])
  story(`a clone that has booted once is forced while its original ${original}`, async (stage) => {
    const [a, b, c, clone] = stage.hosts('abcd');
    await written(stage, [a, b, c]);
    c.machine.copy('data', 'data', clone.machine);
    await a.run('etcdctl put later value');
    await stage.site.sleep(300);
    if (original === 'is stopped') await c.stop();
    clone.start();
    await stage.site.sleep(5000);
    await clone.stop();
    if (original === 'is stopped') {
      clone.start();
      await clone.refuses(/stopped itself in an earlier run/);
      assert.match(clone.log, /may be a copy. To make a separate cluster of it/);
    }
    await stage.start([clone], FORCE);
    await clone.stop();
    clone.start();
    await assertServe(stage, [clone], 'acknowledged');
    if (original === 'is stopped') c.start();
    await assertServe(stage, [a, b, c], 'acknowledged');
  });

story('a clone of an only voter that has booted once is forced', async (stage) => {
  const [voter, replica, clone] = stage.hosts('abc');
  await written(stage, [voter]);
  await stage.join(replica, voter, '--read-replica');
  voter.machine.copy('data', 'data', clone.machine);
  await voter.run('etcdctl put later value');
  clone.start();
  await stage.site.sleep(5000);
  await clone.stop();
  clone.start(FORCE);
  await assertServe(stage, [clone], 'acknowledged');
  await assertServe(stage, [voter, replica], 'acknowledged');
});

story('machines that were reverted one after another serve as the message says', async (stage) => {
  const hosts = stage.hosts('abc');
  await written(stage, hosts);
  for (const host of hosts) host.machine.copy('data', 'image');
  await hosts[0].run('etcdctl put key reverted');
  await stage.site.sleep(300);
  const leads = (host) => Number(/became leader/.test(host.log));
  const [first, second, leader] = hosts.sort((one, other) => leads(one) - leads(other));
  for (const host of [first, second, leader]) {
    await host.stop('SIGKILL');
    host.moveAside();
    host.machine.move('image', 'data');
    host.start();
    await stage.site.sleep(700);
  }
  for (const host of [first, second]) {
    host.start();
    await host.refuses(/stopped itself in an earlier run/);
    assert.match(host.log, /return to a disk image.*A member refuses to restart/);
    host.machine.remove(/delete ([\w/-]+)/.exec(host.log)[1]);
    host.start();
  }
  await assertServe(stage, hosts, 'acknowledged');
});
