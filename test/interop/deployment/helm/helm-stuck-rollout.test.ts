// HELM.md's procedures under the StatefulSet controller of Kubernetes 1.35.0 to 1.35.3, which updates
// no pod while one is not ready (kubernetes#137409). With the gate on, 1.34 runs the same logic:
// updateStatefulSetAfterInvariantEstablished differs from 1.35.0's only in logging and metrics.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { eventually } from '../../../harness/eventually.js';
import { buildImage, skipWithoutImages } from '../../../harness/image.js';
import { findApiServer } from '../../../harness/kube-apiserver.js';
import { enterOwnNamespaces } from '../../../harness/own-namespaces.js';
import { requireTool } from '../../../harness/required-tools.js';
import { CHART, OPEN, skipWithoutHelm } from './helm.js';
import { Release } from './helm-release.js';
import { KubernetesCluster } from './kubernetes-cluster.js';
import { commandsOf, KUBECTL, runCommands } from './page-commands.js';
import { step } from './release-steps.js';

const VOTERS = ['db-0', 'db-1', 'db-2'];
const BAD_FLAG = 'extraArgs={--no-such-flag}';
const WAY_OUT = commandsOf('HELM.md', 'A rollout is stuck');

const skip =
  skipWithoutHelm ||
  requireTool('kubectl', KUBECTL !== undefined) ||
  requireTool('kube-apiserver', findApiServer() !== undefined) ||
  skipWithoutImages();
const image = skip ? undefined : buildImage('nonroot');
assert.ok(skip || enterOwnNamespaces(), 'the test needs unshare and ip');

test('the chart where an unready pod stops a rollout', { skip }, async (t) => {
  const cluster = await KubernetesCluster.start(t, image, 1000, 'MaxUnavailableStatefulSet=true');
  const db = await Release.create(cluster, 'stuck');
  await db.install(CHART, OPEN, 'voters.minReadySeconds=2');
  await db.untilRolledOut();
  await eventually(() => db.exec('db-0', 'etcdctl', 'put', 'key', 'kept'));

  await step(t, 'a correction reaches the broken voter once its pod is deleted', async () => {
    await db.upgrade(BAD_FLAG);
    await db.untilLogged('db-2', /no-such-flag/);
    await assertStuck(db, () => db.helm(['rollback', 'db']));
    await assertStuck(db, () => db.upgrade('quotaMiB=1024'));
    await runCommands(db, WAY_OUT);
    await assertHealthy(db);
  });

  await step(t, 'a repair reaches voters that are all down in the same way', async () => {
    await db.upgrade(BAD_FLAG);
    await db.untilLogged('db-2', /no-such-flag/);
    await Promise.all(['db-0', 'db-1'].map((pod) => db.deletePod(pod)));
    for (const pod of VOTERS) await db.untilLogged(pod, /no-such-flag/);
    await assertStuck(db, () => db.upgrade('--set-json=extraArgs=[]'));
    await runCommands(db, WAY_OUT.replace('db-2', VOTERS.join(' ')));
    await assertHealthy(db);
  });

  await step(t, 'voters.replace needs no rollout', async () => {
    await db.loseVolume('db-1');
    await db.untilLogged('db-1', /has already been bootstrapped/);
    await runCommands(db, commandsOf('HELM.md', 'Replace a lost volume'));
    await assertHealthy(db);
  });

  await step(t, 'a recovery starts, and is cancelled, by deleting the pods', async () => {
    const [upgrade, deletePods] = commandsOf('HELM.md', 'Recover from quorum loss').split('\n');
    await runCommands(db, `${upgrade}\n${deletePods}`);
    for (const pod of VOTERS) await db.untilLogged(pod, /waiting for recovery/);
    await assertStuck(db, () => db.upgrade('recovery.id='));
    await runCommands(db, deletePods);
    await assertHealthy(db);
  });
});

/** The controller deletes a pod before it records the generation that it has observed. */
async function assertStuck(db: Release, change: () => Promise<unknown>): Promise<void> {
  const livePods = async () =>
    (await db.call('GET', 'pods')).items.flatMap(({ metadata }) =>
      metadata.deletionTimestamp ? [] : metadata.uid,
    );
  const before = await livePods();
  await change();
  await eventually(async () => {
    const { metadata, status } = await db.call('GET', 'statefulsets/db');
    assert.equal(status.observedGeneration, metadata.generation);
  });
  assert.deepEqual(await livePods(), before, 'the controller deletes no pod');
}

async function assertHealthy(db: Release): Promise<void> {
  await db.untilRolledOut();
  for (const pod of VOTERS)
    assert.equal(await eventually(() => db.exec(pod, 'etcdctl', 'get', 'key')), 'key\nkept');
}
