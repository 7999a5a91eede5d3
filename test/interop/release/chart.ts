// A release step: runs the commands of HELM.md on a real kubelet, with the checkout's chart and programs.
// Usage, as root: node dist/test/interop/release/chart.js [PART_OF_A_NAME]
// It also runs on the node of try-chart.ts.

import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { copyFileSync, readFileSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { setTimeout as pause } from 'node:timers/promises';
import { promisify } from 'node:util';
import { Client } from '../../../src/client/client.js';
import { Authority } from '../../harness/authority.js';
import { eventually } from '../../harness/eventually.js';
import { temporaryFolder } from '../../harness/folders.js';
import { ROOT } from '../../harness/oracles.js';
import { CHART, CHART_1_1_0, OPEN } from '../deployment/helm/helm.js';
import { commandsOf } from '../deployment/helm/page-commands.js';

type Shell = (commands: string) => Promise<string>;

const node = process.env.ON_CHART_NODE ? undefined : await import('./chart-node.js');
const UPGRADE = `helm upgrade db ${CHART} --reuse-values --set ${OPEN}`;
const ROLLOUT = 'kubectl rollout status statefulset/db';
const ARCHIVE = 'file:///backup';
const RECOVER = commandsOf('HELM.md', 'Recover from quorum loss');
const CHECKS = {
  'the chart runs as a dependency': checkDependency,
  'the previous release upgrades and rolls back with no failed write': checkUpgrade,
  'the previous release does so with TLS, a tenant and a backup': checkSecureUpgrade,
  'a deleted volume heals with no further command': checkAutoReplace,
  'the cluster recovers from one volume, and then from a snapshot file': checkRecovery,
  'a cluster recovers in the middle of an upgrade from the previous release': checkMixedRecovery,
};

test('on a kubelet', async (t) => {
  Object.assign(process.env, await node?.startChartNode(t));
  for (const [name, check] of Object.entries(CHECKS)) {
    if (!name.includes(process.argv[2] ?? '')) continue;
    await t.test(name, async (t) => {
      const namespace = `test-${Date.now()}`;
      const sh = await openShell(t, namespace);
      await check(sh, namespace);
      await sh(`kubectl delete namespace ${namespace} --wait=false`);
    });
  }
});

async function openShell(t: TestContext, namespace: string): Promise<Shell> {
  const cwd = temporaryFolder(t, namespace);
  const env = { ...process.env, KUBECONFIG: join(cwd, 'kubeconfig') };
  copyFileSync(process.env.KUBECONFIG, env.KUBECONFIG);
  symlinkSync(join(ROOT, 'packaging'), join(cwd, 'packaging'));
  const sh: Shell = async (commands) => {
    const args = ['-eo', 'pipefail', '-c', commands];
    return (await promisify(execFile)('bash', args, { cwd, env, timeout: 600_000 })).stdout.trim();
  };
  await sh(`kubectl create namespace ${namespace}
    kubectl config set-context --current --namespace=${namespace}`);
  return sh;
}

function etcdctl(sh: Shell, pod: string, args: string): Promise<string> {
  return eventually(() => sh(`kubectl exec ${pod} -- etcdctl ${args}`), 1000);
}

async function assertThreeVoters(sh: Shell, name: string, value: string): Promise<void> {
  const list = await etcdctl(sh, `${name}-0`, 'member list');
  assert.equal(list.match(/, started, .*, false$/gm)?.length, 3, list);
  for (const ordinal of [0, 1, 2])
    assert.equal(await etcdctl(sh, `${name}-${ordinal}`, 'get key --print-value-only'), value);
}

async function checkDependency(sh: Shell): Promise<void> {
  // The application only sleeps, because the node has no image of nginx.
  const image = process.env.IMAGE.replace('etcd-ts', 'pause');
  const values = `--set-json "etcd=$(cat $VALUES)" --set image.repository=${image},image.tag=latest`;
  const probes = 'livenessProbe=null,readinessProbe=null';
  await sh(`${commandsOf('HELM.md', 'Use as a dependency').trim()} ${values},${probes}
    kubectl rollout status statefulset/shop-etcd`);
  await etcdctl(sh, 'shop-etcd-0', 'put key kept');
  await assertThreeVoters(sh, 'shop-etcd', 'kept');
  const targets = (service: string) =>
    sh(
      `kubectl get endpointslices -l kubernetes.io/service-name=${service} -o jsonpath={..targetRef.name}`,
    );
  assert.match(await targets('shop'), /^shop-\w+-\w{5}$/);
  assert.match(await targets('shop-etcd'), /^(shop-etcd-\d ?){3}$/);
}

function endpointsIn(namespace: string, scheme: string): string[] {
  return [0, 1, 2].map((n) => `${scheme}://db-${n}.db-members.${namespace}.svc.cluster.local:2379`);
}

/** Runs `upgrade` and rolls it back, while the client writes. */
async function rollOutUnderLoad(sh: Shell, client: Client, upgrade: string): Promise<void> {
  const uids = async () => (await sh('kubectl get pods -o jsonpath={..metadata.uid}')).split(' ');
  const failures: string[] = [];
  let writes = 0;
  let isDone = false;
  const write = async (): Promise<void> => {
    for (; !isDone; await pause(50))
      await client.kv.put(`w/${writes++}`, '').catch((error) => failures.push(String(error)));
  };
  const rollOut = async (): Promise<void> => {
    for (const command of [upgrade, 'helm rollback db 1']) {
      const before = await uids();
      await sh(`${command} && ${ROLLOUT}`);
      assert.equal(new Set([...before, ...(await uids())]).size, 6);
    }
  };
  await eventually(() => client.kv.count({ prefix: 'w/' }));
  const rollouts = rollOut().finally(() => {
    isDone = true;
  });
  await Promise.all([rollouts, write()]);
  console.log(`${writes} writes during the upgrade and the rollback`);
  assert.deepEqual(failures, []);
  assert.equal(await client.kv.count({ prefix: 'w/' }), writes);
}

async function checkUpgrade(sh: Shell, namespace: string): Promise<void> {
  await sh(`helm install db ${CHART_1_1_0} -f $VALUES --set image.tag=previous && ${ROLLOUT}`);
  await etcdctl(sh, 'db-0', 'put key kept');
  await using client = new Client({ endpoints: endpointsIn(namespace, 'http') });
  // The IDs change as they do on OpenShift.
  const ids = '{"runAsUser":1000680000,"runAsGroup":0,"fsGroup":1000680000}';
  const upgrade = `${UPGRADE} --set image.tag= --set-json 'podSecurityContext=${ids}'`;
  await rollOutUnderLoad(sh, client, upgrade);
  await assertThreeVoters(sh, 'db', 'kept');
}

async function checkSecureUpgrade(sh: Shell, namespace: string): Promise<void> {
  const ca = new Authority(await sh('pwd'));
  const extensions = [`subjectAltName=DNS:*.db-members.${namespace}.svc.cluster.local`];
  const member = ca.issue('member', { subject: '/CN=member', extensions });
  const alice = ca.issue('alice', { subject: '/CN=alice' });
  const spec = { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '1Gi' } } };
  const metadata = { name: 'backup' };
  const claim = { apiVersion: 'v1', kind: 'PersistentVolumeClaim', metadata, spec };
  await sh(`echo '${JSON.stringify(claim)}' | kubectl create -f -
    kubectl create secret generic db-root --from-literal=password=secret
    kubectl create secret generic db-tls --from-file=ca.crt=${ca.cert} \\
      --from-file=tls.crt=${member.cert} --from-file=tls.key=${member.key}
    helm install db ${CHART_1_1_0} -f $VALUES --set image.tag=previous,auth.rootSecret=db-root \\
      --set tls.serverSecret=db-tls,tls.peerSecret=db-tls \\
      --set backup.url=${ARCHIVE},backup.claimName=backup
    ${ROLLOUT}`);
  for (const args of ['tenant add shop', 'user add alice:secret', 'tenant add-user shop alice'])
    await etcdctl(sh, 'db-0', args);
  await etcdctl(sh, 'db-0', 'put key kept');

  const [caPem, certificatePem, keyPem] = [ca.cert, alice.cert, alice.key].map((path) =>
    readFileSync(path, 'utf8'),
  );
  const tls = { caPem, certificatePem, keyPem };
  await using client = new Client({ endpoints: endpointsIn(namespace, 'https'), tls });
  await rollOutUnderLoad(sh, client, `helm upgrade db ${CHART} --reuse-values --set image.tag=`);
  await assertThreeVoters(sh, 'db', 'kept');
  assert.equal(await etcdctl(sh, 'db-0', 'get w/0'), '');

  const { revision } = JSON.parse(await etcdctl(sh, 'db-0', 'get key -w json')).header;
  const backup = (verb: string) => sh(`kubectl exec db-0 -- etcdutl backup ${verb} ${ARCHIVE}`);
  const complete = new RegExp(`to revision ${revision} `);
  await eventually(async () => assert.match(await backup('list'), complete), 1000);
  console.log(await backup('verify'));
}

async function checkAutoReplace(sh: Shell): Promise<void> {
  await sh(`kubectl create secret generic db-root --from-literal=password=secret
    helm install db ${CHART} -f $VALUES --set ${OPEN},voters.autoReplace=true,auth.rootSecret=db-root
    ${ROLLOUT}`);
  await etcdctl(sh, 'db-1', 'put key kept');
  const members = async () => (await etcdctl(sh, 'db-1', 'member list')).split('\n');
  const lose = (...pods: string[]) =>
    sh(`kubectl delete ${pods.map((pod) => `pvc/data-${pod} pod/${pod}`).join(' ')}`);
  // The second loss is that of a member that has joined.
  for (const pod of ['db-0', 'db-0', 'db-2']) {
    const before = await members();
    await lose(pod);
    await sh(ROLLOUT);
    await assertThreeVoters(sh, 'db', 'kept');
    const added = (await members()).filter((member) => !before.includes(member));
    assert.deepEqual(
      added.map((member) => member.split(', ')[2]),
      [pod],
    );
  }

  // Two empty voters must not bootstrap beside the one that has the data.
  await lose('db-0', 'db-2');
  for (const pod of ['db-0', 'db-2']) {
    await eventually(() => sh(`kubectl logs ${pod} | grep 'already been bootstrapped'`), 1000);
  }
  assert.equal(await sh('kubectl get pods -o jsonpath={..ready}'), 'false false false');
}

async function checkRecovery(sh: Shell): Promise<void> {
  await sh(`helm install db ${CHART} -f $VALUES --set ${OPEN} && ${ROLLOUT}`);
  await etcdctl(sh, 'db-1', 'put key saved');
  await etcdctl(sh, 'db-1', 'snapshot save /tmp/backup.db');
  await etcdctl(sh, 'db-1', 'put key survived');
  await sh(`kubectl cp db-1:/tmp/backup.db backup.db
    kubectl delete pvc/data-db-0 pvc/data-db-2 pod/db-0 pod/db-2
    kubectl wait pod/db-1 --for=condition=Ready=false --timeout=2m`);
  console.log(await sh(RECOVER));
  await assertThreeVoters(sh, 'db', 'survived');
  await sh(`kubectl exec db-1 -- sh -c 'etcdutl recover /var/lib/etcd/data/member/replaced-*'`);

  await sh(`${UPGRADE} --set replicas.count=1 && ${ROLLOUT}-replica`);
  await sh(RECOVER.split('kubectl exec')[0].replace('incident-1', 'incident-2'));
  for (const pod of ['db-0', 'db-2', 'db-replica-0'])
    await eventually(() => sh(`kubectl logs ${pod} -c recovery | grep waiting`), 1000);
  assert.match(await sh(commandsOf('HELM.md', 'Use other sources')), /db-replica-0/);
  await sh(commandsOf('HELM.md', 'Restore from a snapshot file'));
  for (const pod of ['db-1', 'db-2', 'db-replica-0'])
    await eventually(() => sh(`kubectl exec ${pod} -c recovery -- recovery join`), 1000);
  await sh(`${ROLLOUT} && ${ROLLOUT}-replica`);
  await assertThreeVoters(sh, 'db', 'saved');
}

async function checkMixedRecovery(sh: Shell): Promise<void> {
  await sh(`helm install db ${CHART_1_1_0} -f $VALUES --set image.tag=previous && ${ROLLOUT}`);
  await etcdctl(sh, 'db-1', 'put key survived');
  await sh(`${UPGRADE} --set image.tag=
    kubectl delete pvc/data-db-0 pvc/data-db-2 pod/db-0 pod/db-2
    kubectl wait pod/db-1 --for=condition=Ready=false --timeout=2m`);
  const imageOf = (pod: string) => sh(`kubectl get pod ${pod} -o jsonpath={.spec..image}`);
  assert.match(await imageOf('db-1'), /:previous$/);
  await eventually(async () => assert.match(await imageOf('db-2'), /-nonroot$/), 1000);
  await sh(RECOVER);
  await assertThreeVoters(sh, 'db', 'survived');
}
