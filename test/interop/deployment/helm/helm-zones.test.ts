// Where a real kube-scheduler places the chart's voters. The nodes are only objects, and no pod runs.

import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { test } from 'node:test';
import { parse, parseAllDocuments } from 'yaml';
import { eventually } from '../../../harness/eventually.js';
import { temporaryFolder } from '../../../harness/folders.js';
import { ApiServer, findApiServer } from '../../../harness/kube-apiserver.js';
import { MemberProcess } from '../../../harness/member-process.js';
import { OUR_ETCD, ROOT } from '../../../harness/oracles.js';
import { requireTool } from '../../../harness/required-tools.js';
import { CHART, helm, OPEN, skipWithoutHelm } from './helm.js';

const skip = skipWithoutHelm || requireTool('kube-apiserver', findApiServer() !== undefined);
const ZONE = 'topology.kubernetes.io/zone';
const PAGE = readFileSync(join(ROOT, 'docs/deploying/HELM.md'), 'utf8');
const DOCUMENTED = parse(/## Zones.*?```yaml\n(.*?)```/s.exec(PAGE)[1]).voters;

test('the scheduler spreads the voters over zones', { skip }, async (t) => {
  const api = await startControlPlane(t);
  for (const node of ['a1', 'a2', 'a3', 'b1']) await addNode(api, node);
  const [constraint] = DOCUMENTED.topologySpreadConstraints;
  const loose = { topologySpreadConstraints: [{ ...constraint, minDomains: undefined }] };

  await t.test('with a zone missing, two voters share one unless minDomains is set', async () => {
    await expectZones(api, await install(api, 'usual', {}), 'a a b');
    await expectZones(api, await install(api, 'loose', loose), 'a a b');
    await expectZones(api, await install(api, 'strict', DOCUMENTED), 'a b unschedulable');
  });
  await t.test('the pending voter takes the third zone when it appears', async () => {
    await addNode(api, 'c1');
    await expectZones(api, 'strict', 'a b c');
    await expectZones(api, await install(api, 'fresh', DOCUMENTED), 'a b c');
  });
  await t.test(
    'a node affinity keeps one voter per node, and an anti-affinity replaces that',
    async () => {
      const matchExpressions = [{ key: ZONE, operator: 'In', values: ['b', 'c'] }];
      const nodeSelectorTerms = [{ matchExpressions }];
      const nodeAffinity = {
        requiredDuringSchedulingIgnoredDuringExecution: { nodeSelectorTerms },
      };
      await install(api, 'added', { affinity: { nodeAffinity } });
      await expectZones(api, 'added', 'b c unschedulable');
      const labelSelector = { matchLabels: { 'app.kubernetes.io/instance': 'replaced' } };
      const terms = [{ weight: 100, podAffinityTerm: { topologyKey: ZONE, labelSelector } }];
      const podAntiAffinity = { preferredDuringSchedulingIgnoredDuringExecution: terms };
      await install(api, 'replaced', { affinity: { nodeAffinity, podAntiAffinity } });
      await expectZones(api, 'replaced', 'b [bc] c');
    },
  );
});

test('the documented values suit any number of voters', { skip }, async (t) => {
  const api = await startControlPlane(t);
  const nodesOf = (zone: string): string[] => [1, 2, 3, 4, 5].map((i) => `${zone}${i}`);
  for (const node of [...nodesOf('a'), ...nodesOf('b'), 'c1']) await addNode(api, node);
  const releases = { three: 3, five: 5, seven: 7 };
  for (const [release, count] of Object.entries(releases))
    await install(api, release, { ...DOCUMENTED, count });
  await expectZones(api, 'three', 'a b c');
  await expectZones(api, 'five', 'a a b b c');
  await expectZones(api, 'seven', 'a a a b b b c');

  await t.test('while a zone is down, a surviving voter restarts in its own zone', async () => {
    const node = JSON.parse((await api.call('GET', '/api/v1/nodes/c1')).text);
    node.spec.taints = [{ key: 'node.kubernetes.io/unreachable', effect: 'NoSchedule' }];
    assert.equal((await api.call('PUT', '/api/v1/nodes/c1', node)).status, 200);
    for (const release of Object.keys(releases)) await restartZones(api, release, ['c', 'a']);
    await expectZones(api, 'three', 'a b unschedulable');
    await expectZones(api, 'five', 'a a b b unschedulable');
    await expectZones(api, 'seven', 'a a a b b b unschedulable');
  });
});

test('the documented values give no zone a majority of five', { skip }, async (t) => {
  const api = await startControlPlane(t);
  for (const node of ['a1', 'a2', 'a3', 'b1', 'c1']) await addNode(api, node);
  await install(api, 'five', { ...DOCUMENTED, count: 5 });
  await expectZones(api, 'five', 'a a b c unschedulable');
});

async function startControlPlane(t): Promise<ApiServer> {
  const folder = temporaryFolder(t, 'kubernetes');
  const store = new MemberProcess({ binary: OUR_ETCD, dataDir: join(folder, 'store') });
  t.after(() => store.kill9());
  await store.start();
  const api = await ApiServer.start(t, folder, store.clientUrl, {
    'etcd-compaction-interval': '0',
    // No controller creates service accounts, or removes the taint of a new node.
    'disable-admission-plugins': 'ServiceAccount,TaintNodesByCondition',
  });
  const kubeconfig = join(folder, 'kubeconfig');
  api.writeKubeconfig(kubeconfig);
  const flags = [`--kubeconfig=${kubeconfig}`, '--leader-elect=false', '--secure-port=0'];
  const program = join(dirname(findApiServer()), 'kube-scheduler');
  const scheduler = spawn(program, flags, { stdio: 'ignore' });
  t.after(() => scheduler.kill('SIGKILL'));
  return api;
}

async function create(api: ApiServer, path: string, object: object): Promise<void> {
  const { status, text } = await api.call('POST', `/api/v1/${path}?fieldValidation=Strict`, object);
  assert.equal(status, 201, text);
}

/** The first letter of its name is its zone. */
function addNode(api: ApiServer, name: string): Promise<void> {
  const labels = { [ZONE]: name[0], 'kubernetes.io/hostname': name };
  const allocatable = { cpu: '64', memory: '256Gi', pods: '110' };
  return create(api, 'nodes', { metadata: { name, labels }, status: { allocatable } });
}

/** Creates the pods of the StatefulSet, with volumes that tie them to no zone. */
async function install(api: ApiServer, release: string, voters: object): Promise<string> {
  const values = ['image.repository=etcd-ts', OPEN, `--set-json=voters=${JSON.stringify(voters)}`];
  const manifests = parseAllDocuments(await helm(['template', release, CHART], values));
  const { spec } = manifests.map((one) => one.toJS()).find((one) => one?.kind === 'StatefulSet');
  spec.template.spec.volumes.push({ name: 'data', emptyDir: {} });
  for (let i = 0; i < spec.replicas; i++) {
    const metadata = { ...spec.template.metadata, name: `${release}-${i}` };
    await create(api, 'namespaces/default/pods', { ...spec.template, metadata });
  }
  return release;
}

async function podsOf(api: ApiServer, release: string) {
  const path = `/api/v1/pods?labelSelector=app.kubernetes.io/instance%3D${release}`;
  return JSON.parse((await api.call('GET', path)).text).items;
}

/** Replaces the pods in these zones. A node selector ties each to its zone, as its volume would. */
async function restartZones(api: ApiServer, release: string, zones: string[]): Promise<void> {
  const pods = await podsOf(api, release);
  for (const zone of zones) {
    for (const { metadata, spec } of pods.filter((pod) => pod.spec.nodeName[0] === zone)) {
      const { name, labels } = metadata;
      await api.call('DELETE', `/api/v1/namespaces/default/pods/${name}?gracePeriodSeconds=0`);
      await create(api, 'namespaces/default/pods', {
        metadata: { name, labels },
        spec: { ...spec, nodeName: undefined, nodeSelector: { [ZONE]: zone } },
      });
    }
  }
}

async function expectZones(api: ApiServer, release: string, pattern: string): Promise<void> {
  await eventually(async () => {
    const zones = (await podsOf(api, release)).map(
      ({ spec, status }) => spec.nodeName?.[0] ?? status.conditions?.[0].reason.toLowerCase(),
    );
    assert.match(zones.sort().join(' '), new RegExp(`^${pattern}$`));
  }, 30);
}
