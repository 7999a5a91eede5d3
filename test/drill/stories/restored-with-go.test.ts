// The comparison of restored members where some of them run Go etcd.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { findOracles } from '../../harness/oracles.js';
import { realSite } from '../sites/real/real-site.js';
import { collect, joinLine, recoverInPlace, recoverOn } from './recoveries.js';
import { assertServe, BUMP, restore, stoppedCluster } from './restores.js';
import { play } from './stage.js';

test('Go etcd is accepted with equal data only', { skip: !findOracles() }, async () => {
  await play(await realSite(['current', 'go']), async (stage) => {
    const hosts = await stoppedCluster(stage, stage.hosts('abc'));
    const [a, b, go] = hosts;
    go.how = { release: 'go' };
    for (const host of [a, b]) await restore(host, `new.db ${BUMP}`, hosts);
    await restore(go, `old.db ${BUMP}`, hosts);
    for (const host of hosts) host.start();
    await a.logged(/another history.*restored at revisions 1002 and 1003/);
    await assertServe(stage, [a, b], 'new');
    assert.equal(go.isServing, false);

    await stage.stop(hosts);
    for (const host of [a, go]) await restore(host, `new.db ${BUMP}`, hosts);
    for (const host of [a, go]) host.start();
    await assertServe(stage, [a, go], 'new');
  });
});

test('Go etcd is recovered, and starts on the result', { skip: !findOracles() }, async () => {
  await play(await realSite(['current', 'go']), async (stage) => {
    const hosts = stage.hosts('abc');
    const [a, b, c] = hosts;
    for (const host of hosts) host.how = { release: 'go' };
    await stage.bootstrap(hosts);
    await a.run('etcdctl put key old');
    await a.run('etcdctl snapshot save old.db');
    await c.stop();
    await b.run('etcdctl put key new');
    await stage.stop([a, b]);
    collect([b, c], a);
    await stage.start([b, c]);
    assert.match(await recoverOn(a, 'old.db c b'), /loses least: b\n/);
    await b.run('etcdctl put key in-the-old-cluster');
    assert.equal(await a.get('key'), 'new');
    assert.equal((await a.members()).length, 1);
  });
});

test('Go etcd starts after both commands, and rejects an earlier token at once', {
  skip: !findOracles(),
}, async () => {
  await play(await realSite(['current', 'go']), async (stage) => {
    const hosts = stage.hosts('ab');
    const [a, b] = hosts;
    const root = '--user=root:secret';
    for (const host of hosts)
      Object.assign(host, { how: { release: 'go' }, flags: '--bcrypt-cost=4' });
    await stage.bootstrap(hosts);
    for (const line of [
      'put key kept',
      'user add root:secret',
      'auth enable',
      `${root} snapshot save old.db`,
    ])
      await a.run(`etcdctl ${line}`);
    const { auth } = stage.site.client({ endpoints: [a.clientUrl] }).rpc;
    let token = '';
    for (let count = 0; count < 30; count++)
      ({ token } = await auth.authenticate({ name: 'root', password: 'secret' }));
    await stage.stop(hosts);
    await recoverInPlace(a, 'old.db');
    assert.match(
      (await a.attempt(`etcdctl get key --auth-jwt-token=${token}`)).output,
      /invalid auth token/,
    );

    const [, id] = /is now member (\w+)/.exec(await b.run(joinLine(a, root)));
    b.start();
    await b.logged(/applied snapshot.*established TCP streaming/s);
    await stage.site.sleep(1000);
    await a.run(`etcdctl ${root} member promote ${id}`);
    await stage.serving([b]);
    assert.equal(await b.get(`key ${root}`), 'kept');

    await b.stop();
    b.machine.remove('data');
    b.machine.write('data/member/wal/unfinished.wal', new Uint8Array());
    b.start();
    assert.notEqual(await b.process.exited, 0);
    assert.deepEqual(b.machine.list('data/member/wal'), ['unfinished.wal']);
  });
});
