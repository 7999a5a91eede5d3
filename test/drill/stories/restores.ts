// The steps that the stories of a restore share.

import assert from 'node:assert/strict';
import { type Host, initialCluster, type Stage } from './stage.js';

export const NO_WAIT = '--initial-cluster-wait=false';
export const BUMP = '--bump-revision=1000 --mark-compacted';

/** Saves a snapshot of `source`, and copies it to all hosts. */
export async function save(source: Host, file: string, hosts: readonly Host[]) {
  await source.run(`etcdctl snapshot save ${file}`);
  for (const host of hosts) if (host !== source) source.machine.copy(file, file, host.machine);
}

/** A stopped cluster whose key is `last`, with the files `old.db` and `new.db`. */
export async function stoppedCluster(stage: Stage, hosts: Host[]) {
  await stage.bootstrap(hosts);
  for (const value of ['old', 'new', 'last']) {
    await hosts[0].run(`etcdctl put key ${value}`);
    if (value !== 'last') await save(hosts[0], `${value}.db`, hosts);
  }
  // A follower learns of the last commit.
  await stage.site.sleep(300);
  await stage.stop(hosts);
  return hosts;
}

/** `file` may be followed by flags. */
export async function restore(host: Host, file: string, hosts: readonly Host[]) {
  host.moveAside();
  await host.run(
    `etcdutl snapshot restore ${file} --data-dir=data --name=${host.name} ${initialCluster(hosts)} --initial-advertise-peer-urls=${host.peerUrl}`,
    host.how,
  );
}

/** They serve `value`, and a new write. */
export async function assertServe(stage: Stage, hosts: readonly Host[], value: string) {
  await stage.serving(hosts);
  const stamp = String(stage.site.nowMs());
  await hosts[0].run(`etcdctl put stamp ${stamp}`);
  for (const host of hosts)
    assert.deepEqual([await host.get('key'), await host.get('stamp')], [value, stamp], host.name);
}
