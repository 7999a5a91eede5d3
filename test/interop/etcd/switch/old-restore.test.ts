// `snapshot restore` of etcdctl 3.4 writes the new members to the log, and leaves the old ones in the database.

import assert from 'node:assert/strict';
import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { temporaryFolder } from '../../../harness/folders.js';
import { OUR_ETCD, ROOT } from '../../../harness/oracles.js';
import { ETCDCTL_34, GO_34, GO_35, GO_36, skip } from './old-releases.js';
import { assertRefused, etcdctl, run, start, swap } from './switching.js';

const ETCDUTL = join(ROOT, 'bin', 'etcdutl');
const REFUSAL = /in the Raft log; etcdctl 3\.4 .*`etcdutl snapshot restore`/;

/** Saves a snapshot and stops the cluster. `restore` makes its first member a single-member cluster. */
async function savedCluster(t, binaries) {
  const cluster = await start(t, binaries, ['--initial-cluster-token=same']);
  const member = cluster.member(0);
  const snapshot = join(temporaryFolder(t, 'snapshot'), 'snapshot.db');
  await etcdctl(member, 'put', 'key', 'saved');
  await etcdctl(member, 'snapshot', 'save', snapshot);
  await cluster.kill9();
  const restore = (program, token) => {
    rmSync(member.dataDir, { recursive: true });
    return run(program, [
      'snapshot',
      'restore',
      snapshot,
      `--data-dir=${member.dataDir}`,
      `--name=${member.name}`,
      `--initial-cluster=${member.name}=${member.peerUrl}`,
      `--initial-advertise-peer-urls=${member.peerUrl}`,
      `--initial-cluster-token=${token}`,
    ]);
  };
  return { member, restore };
}

async function assertServes(member) {
  await swap(member, OUR_ETCD);
  await etcdctl(member, 'put', 'new', 'write');
  await swap(member, OUR_ETCD);
  assert.equal((await etcdctl(member, 'get', 'key')).stdout, 'key\nsaved\n');
}

for (const [name, binaries, token] of [
  ['etcd-ts with a new member ID', [OUR_ETCD], 'new'],
  ['etcd-ts with fewer members', [OUR_ETCD, OUR_ETCD], 'same'],
  ['Go etcd 3.6', [GO_36], 'new'],
]) {
  test(`a restore of ${name} is refused, and etcdutl's serves`, { skip }, async (t) => {
    const { member, restore } = await savedCluster(t, binaries);
    await restore(ETCDCTL_34, token);
    await assertRefused(member, REFUSAL);
    await restore(ETCDUTL, token);
    await assertServes(member);
  });
}

for (const [name, binary, token] of [
  ['etcd-ts with the same member ID', OUR_ETCD, 'same'],
  ['Go etcd 3.5', GO_35, 'new'],
  ['Go etcd 3.4', GO_34, 'new'],
]) {
  test(`a restore of ${name} serves`, { skip }, async (t) => {
    const { member, restore } = await savedCluster(t, [binary]);
    await restore(ETCDCTL_34, token);
    await assertServes(member);
  });
}
