// A real kube-apiserver keeps running while its etcd is recovered twice from the same snapshot.

import assert from 'node:assert/strict';
import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { EtcdctlProcess } from '../../harness/etcdctl-process.js';
import { temporaryFolder } from '../../harness/folders.js';
import { ApiServer, CONFIG_MAPS } from '../../harness/kube-apiserver.js';
import { KUBERNETES_RELEASES, rangeStreamCount } from '../../harness/kubernetes-releases.js';
import { MemberProcess } from '../../harness/member-process.js';
import { OUR_ETCD, ROOT } from '../../harness/oracles.js';
import { outputOf } from '../../harness/program-output.js';

async function checkRecoveries(t, { program, usesRangeStream }) {
  const folder = temporaryFolder(t, 'kubernetes-recover');
  const [dataDir, snapshot] = ['data', 'backup.db'].map((name) => join(folder, name));
  const member = new MemberProcess({ binary: OUR_ETCD, dataDir });
  t.after(() => member.stop());
  await member.start();
  // A compaction of its own could end a stale watch.
  const flags = { 'etcd-compaction-interval': '0' };
  const api = await ApiServer.start(t, folder, member.clientUrl, flags, program);
  const names = new Set<string>();
  const stopped = new AbortController();
  t.after(() => stopped.abort());
  api.mirror(names, stopped.signal);
  const create = (name) =>
    api.until(`${name} is created`, async () =>
      [201, 409].includes((await api.call('POST', CONFIG_MAPS, { metadata: { name } })).status),
    );
  const mirrors = (expected) =>
    api.until(`the informer has ${expected}`, () => [...names].sort().join() === expected);

  await create('kept');
  await new EtcdctlProcess(member.clientUrl, `snapshot save ${snapshot}`).output();
  await create('lost');
  await mirrors('kept,lost');
  for (const name of ['round-1', 'round-2']) {
    await member.stop();
    rmSync(dataDir, { recursive: true });
    const identity = [`--name=${member.name}`, `--initial-advertise-peer-urls=${member.peerUrl}`];
    outputOf(join(ROOT, 'bin/etcdutl'), [
      'recover',
      snapshot,
      `--data-dir=${dataDir}`,
      ...identity,
    ]);
    await member.start();
    await create(name);
    await mirrors(`kept,${name}`);
    assert.equal((await rangeStreamCount(member, 'msg_sent')) > 0, usesRangeStream);
  }
}

for (const { version, usesRangeStream, findProgram } of KUBERNETES_RELEASES) {
  const program = findProgram();
  const skip = !program && 'needs kube-apiserver';
  test(`an informer of ${version} sees the right objects after two recoveries`, { skip }, (t) =>
    checkRecoveries(t, { program, usesRangeStream }),
  );
}
