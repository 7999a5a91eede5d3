// recovery.id in the cluster of helm-cluster.test.ts, with authentication, peer TLS and an encrypted backup.
// The release is rendered and applied as Argo CD does, and the value stays set.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { eventually } from '../../../harness/eventually.js';
import { buildImage, skipWithoutImages } from '../../../harness/image.js';
import { findApiServer } from '../../../harness/kube-apiserver.js';
import { enterOwnNamespaces } from '../../../harness/own-namespaces.js';
import { requireTool } from '../../../harness/required-tools.js';
import { CHART, skipWithoutHelm } from './helm.js';
import { Release } from './helm-release.js';
import { KubernetesCluster } from './kubernetes-cluster.js';
import { KUBECTL, runCommands } from './page-commands.js';
import { createSecretsAndClaim, step } from './release-steps.js';

const VOTERS = ['db-0', 'db-1', 'db-2'];
const OLD_DATA = 'data/member/replaced-*';
const VALUES = [
  'image.repository=etcd-ts,voters.minReadySeconds=2,extraArgs={--bcrypt-cost=4}',
  'tls.serverSecret=server,tls.peerSecret=peer,auth.rootSecret=account',
  'backup.url=file:///backup,backup.claimName=archive,backup.keySecret=archive-key',
];

const skip =
  skipWithoutHelm ||
  requireTool('kubectl', KUBECTL !== undefined) ||
  requireTool('kube-apiserver', findApiServer() !== undefined) ||
  skipWithoutImages();
const image = skip ? undefined : buildImage('nonroot');
assert.ok(skip || enterOwnNamespaces(), 'the test needs unshare and ip');

test('recovery in the chart', { skip }, async (t) => {
  const cluster = await KubernetesCluster.start(t, image, 1000);
  const db = await Release.create(cluster, 'recovery');
  const recovery = (pod: string, ...args: string[]) => db.exec(pod, 'recovery', ...args);
  await createSecretsAndClaim(db, cluster.folder);
  await sync(db);
  await db.untilRolledOut();
  await putAndBackUp(db, 'first');

  await step(t, 'refuses while an old member runs', async () => {
    await assert.rejects(recovery('db-1', 'start'), /set the chart's recovery.id/);
    await sync(db, 'recovery.id=a,voters.initial=0');
    await db.untilLogged('db-2', /waiting for recovery a; the volume has data/);
    await assert.rejects(recovery('db-2', 'start'), /db-[01]\S+ is not waiting/);
  });

  await step(t, 'a mistake changes nothing', async () => {
    await db.deletePod('db-1');
    await db.loseVolume('db-0');
    await untilAllWait(db, 'a');
    await assert.rejects(recovery('db-2', 'join'), /no voter is ready/);
    await assert.rejects(recovery('db-0', 'start'), /db-0 has no data.*start file:...backup/);
    await assert.rejects(
      recovery('db-2', 'start', '/tmp/missing.db'),
      /missing.db.*keeps waiting/s,
    );
    assert.equal(await db.exec('db-2', 'ls', '/var/lib/etcd'), 'data');
  });

  await step(t, 'starts in one pod only, and keeps the old data', async () => {
    const files = (pod: string, folder: string) =>
      db.exec(
        pod,
        'sh',
        '-ec',
        `cd /var/lib/etcd/${folder}/member; find snap/db wal/*.wal -printf '%p %s %T@,'`,
      );
    const before = { 'db-1': await files('db-1', 'data'), 'db-2': await files('db-2', 'data') };
    assert.match(await recovery('db-2', 'inspect'), /etcd\/data.*backup/s);
    assert.match(await recovery('db-2', 'start'), /replaced-\w+\n\nThe backup continues/);
    await assert.rejects(recovery('db-1', 'start'), /db-[02]\S+ is not waiting/);
    await eventually(() => assert.ok(db.pod('db-0').isReady, db.pod('db-0').log));
    assert.equal(await files('db-1', 'data'), before['db-1']);
    // An interrupted join leaves such a learner.
    const learner = ['db-1', '--learner', `--peer-urls=https://db-1.${db.domain}:2380`];
    await eventually(() => db.exec('db-2', 'etcdctl', 'member', 'add', ...learner));
    await eventually(() => recovery('db-1', 'join'));
    await assertEverywhere(db, 'first');
    for (const pod in before) assert.equal(await files(pod, OLD_DATA), before[pod]);
    await putAndBackUp(db, 'second');
  });

  await step(t, 'restarts and a lost volume do not repeat it', async () => {
    const { cluster_id } = await putAndBackUp(db, 'third');
    await db.exec('db-2', 'sh', '-c', `rm -r /var/lib/etcd/${OLD_DATA}`);
    await Promise.all(VOTERS.map((pod) => db.deletePod(pod)));
    await assertEverywhere(db, 'third');
    await sync(db, 'recovery.id=a,voters.initial=0,voters.replace={2}');
    await db.loseVolume('db-2');
    await assertEverywhere(db, 'third');
    assert.equal((await putAndBackUp(db, 'fourth')).cluster_id, cluster_id);
  });

  await step(t, 'without any volume, the pods wait and then recover from the archive', async () => {
    await Promise.all(VOTERS.map((pod) => db.loseVolume(pod)));
    await untilAllWait(db, 'a');
    for (const pod of VOTERS) assert.equal(await db.exec(pod, 'ls', '/var/lib/etcd'), '');
    // The archive's base snapshot predates the joins, so it does not list this pod.
    assert.match(
      await recovery('db-1', 'start', 'file:///backup', '--continue-backup'),
      /The backup continues/,
    );
    await assertEverywhere(db, 'fourth');
    await putAndBackUp(db, 'fifth');
  });

  await step(t, 'a source that has lost data needs consent', async () => {
    await sync(db, 'recovery.id=b,voters.initial=0');
    await db.untilLogged('db-2', /waiting for recovery b/);
    await db.exec('db-2', 'cp', '-r', '/var/lib/etcd/data', '/tmp/copy');
    await db.exec('db-2', 'sed', '-i', 's/fourth/FOURTH/g', '/tmp/copy/member/snap/db');
    await assert.rejects(recovery('db-2', 'start', '/tmp/copy', '--skip-checks'), /--accept-loss/);
    assert.match(await recovery('db-2', 'inspect', '/tmp/copy', '--accept-loss'), /^lost: /m);
  });

  await step(t, 'clearing the value cancels a recovery', async () => {
    await sync(db, 'voters.initial=0');
    await assertEverywhere(db, 'fifth');
  });
});

async function sync(db: Release, ...values: string[]): Promise<void> {
  const template = `helm template db ${CHART} --set '${[...VALUES, ...values].join()}'`;
  await runCommands(db, `${template} | kubectl apply --server-side -f -`);
}

async function untilAllWait(db: Release, id: string): Promise<void> {
  for (const pod of VOTERS) await db.untilLogged(pod, new RegExp(`waiting for recovery ${id};`));
}

/** Returns the response's header, once the archive has the write. */
async function putAndBackUp(db: Release, value: string) {
  const put = () => db.exec('db-2', 'etcdctl', 'put', 'key', value, '-w=json');
  const { header } = JSON.parse(await eventually(put));
  await eventually(async () => {
    const list = await db.exec('db-2', 'etcdutl', 'backup', 'list', 'file:///backup');
    assert.match(list, new RegExp(`to revision ${header.revision} `));
  }, 1000);
  return header;
}

async function assertEverywhere(db: Release, value: string): Promise<void> {
  await db.untilRolledOut();
  for (const pod of VOTERS)
    assert.equal(await eventually(() => db.exec(pod, 'etcdctl', 'get', 'key')), `key\n${value}`);
}
