// Clones, drills, playbooks and the way back, with the built programs.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { realSite } from '../../sites/real/real-site.js';
import {
  assertStopped,
  headerOf,
  IN_PLACE,
  lostCluster,
  recoverInPlace,
  recoverOn,
  rejoin,
} from '../recoveries.js';
import { assertServe, save } from '../restores.js';
import { play } from '../stage.js';

const story = (name, script) => test(name, async () => play(await realSite(['current']), script));

story(
  'production serves beside a drill with its flags, and after a host joins a clone',
  async (stage) => {
    const [a, b, c, drill, clone] = stage.hosts('abcde');
    await stage.bootstrap([a, b, c]);
    await a.run('etcdctl put key saved');
    await save(a, 'saved.db', [drill, clone]);
    await a.run('etcdctl put key live');

    const identity = `--name=a --initial-advertise-peer-urls=${a.peerUrl}`;
    await drill.run(
      `etcdutl snapshot restore saved.db --data-dir=data ${identity} --initial-cluster=a=${a.peerUrl}`,
    );
    await stage.start([drill], `${identity} ${a.flags}`);

    await recoverOn(clone, 'saved.db');
    await c.stop();
    await rejoin(c, clone);
    for (const host of [a, b]) await host.logged(/cluster ID mismatch/);
    await assertServe(stage, [a, b], 'live');
    await assertServe(stage, [drill], 'saved');
  },
);

story('of three recoveries that start together, the newest data continues', async (stage) => {
  const hosts = await lostCluster(stage);
  const [a, b, c] = hosts;
  for (const host of hosts) await host.run(IN_PLACE);
  // A busy machine starts them seconds apart.
  for (const host of hosts) host.start('--election-timeout=4000');
  const { error } = await c.refuses(/would start a second cluster/);
  assert.match(error, /has revision 2 \(entry \d+ of term \d+\), .*revision 3 \(entry \d+ of term/);
  await stage.until(() => a.isServing || b.isServing, a);
  const [winner, loser] = a.isServing ? [a, b] : [b, a];
  await loser.refuses(/would start a second cluster/);
  assert.equal(await winner.get('late'), 'on-two');
});

story('the way back fails the watches of the recovered cluster', async (stage) => {
  const [a, , c] = await lostCluster(stage);
  await recoverInPlace(c);
  await c.run('etcdctl put ghost only-here');
  const { revision } = await headerOf(c);
  a.start();
  await assertStopped([a]);
  assert.match(a.log, /the way back, which is another recovery/);

  await c.stop();
  await recoverInPlace(a);
  await rejoin(c, a);
  assert.deepEqual([await c.get('late'), await c.get('ghost')], ['on-two', '']);
  const { output } = await c.attempt(`etcdctl watch ghost --rev=${revision + 1}`);
  assert.match(output, /required revision has been compacted/);
});
