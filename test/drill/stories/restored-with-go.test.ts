// The comparison of restored members where some of them run Go etcd.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { findOracles } from '../../harness/oracles.js';
import { realSite } from '../sites/real/real-site.js';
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
