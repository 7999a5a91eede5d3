// Recoveries and restores that follow an earlier one, or a mistake. They run on virtual time and on real processes.

import assert from 'node:assert/strict';
import { IN_PLACE, recoverInPlace, recoverLine, rejoin } from './recoveries.js';
import { assertServe, restore, save, stoppedCluster } from './restores.js';
import type { Host, Stage } from './stage.js';

/** The snapshot undoes a delete, and the peer URL has `https` for `http`. */
export async function mistypeRestoredUrl(stage: Stage): Promise<void> {
  const [a] = stage.hosts('a');
  await stage.bootstrap([a]);
  await a.run('etcdctl put key kept');
  await save(a, 's.db', [a]);
  await a.run('etcdctl del key');
  await a.stop();
  const line = 'etcdutl recover --in-place s.db --data-dir=data';
  await a.run(`${line} --initial-advertise-peer-urls=${a.peerUrl.replace('http', 'https')}`);
  a.start();
  const { error } = await a.refuses(/recovered with another peer URL/);
  const [, flag] = /again with (.*?)\. For other/.exec(error);
  assert.equal(flag, `--initial-advertise-peer-urls ${a.peerUrl}`);
  const { output } = await a.attempt(`${IN_PLACE} ${flag}`);
  assert.match(output, /already recovered.*the same sources as before/);
  await a.run(`${line} ${flag}`);
  a.start();
  await assertServe(stage, [a], 'kept');
}

/** c joins the clone and returns to production. The clone has more writes, and has lost its quorum. */
export async function recoverAbandonedClone(stage: Stage): Promise<void> {
  const production = await stoppedCluster(stage, stage.hosts('abc'));
  const [a, b, c] = production;
  const [clone] = stage.hosts('x');
  a.machine.copy('old.db', 'old.db', clone.machine);
  await clone.run(recoverLine(clone, 'old.db'));
  await stage.start([a, b, clone]);
  for (const value of ['1', '2', '3', '4', 'staging']) await clone.run(`etcdctl put key ${value}`);
  await rejoin(c, clone);
  await c.stop();
  await rejoin(c, a);
  await clone.stop();
  await clone.run(IN_PLACE);
  clone.start();
  const { error } = await clone.refuses(/would start a second cluster/);
  assert.doesNotMatch(error, /stop its members|member join/);
  clone.start(/If it is unrelated, start this member with (\S+)\. /.exec(error)[1]);
  await assertServe(stage, [clone], 'staging');
  await assertServe(stage, production, 'last');
}

/** A recovered cluster of three whose key is `recovered`, with the files `old.db` and `recovered.db`. */
export async function recoveredCluster(stage: Stage): Promise<Host[]> {
  const hosts = await stoppedCluster(stage, stage.hosts('abc'));
  const [a, ...others] = hosts;
  await recoverInPlace(a);
  for (const host of others) await rejoin(host, a);
  await a.run('etcdctl put key recovered');
  await save(a, 'recovered.db', hosts);
  await a.run('etcdctl put key mistake');
  return hosts;
}

/** The configured token gives the members the IDs that the recovery lists as removed. */
export async function restoreOneHostAtATime(stage: Stage, value: string): Promise<void> {
  const hosts = await recoveredCluster(stage);
  for (const host of hosts) {
    await host.stop();
    await restore(host, `${value}.db`, hosts);
    host.start();
    await stage.site.sleep(3000);
    assert.equal(host.process.exitCode, undefined, host.log);
  }
  await assertServe(stage, hosts, value);
}
