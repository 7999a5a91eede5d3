// The Helm chart: checked by helm and promtool, installed into a real kube-apiserver, and its rendered
// commands run as local processes.

import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { cpSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { parseAllDocuments } from 'yaml';
import { Client, type ClientOptions } from '../../../src/client/client.js';
import { freePort, MemberProcess } from '../../harness/member-process.js';
import { Authority } from '../../harness/authority.js';
import { findCondaProgram } from '../../harness/conda-programs.js';
import { eventually } from '../../harness/eventually.js';
import { temporaryFolder } from '../../harness/folders.js';
import { ApiServer, findApiServer, TOKEN } from './kube-apiserver.js';
import { addressOf, LocalPods, type Manifest } from './local-pods.js';
import { OUR_ETCD, ROOT } from '../../harness/oracles.js';

const HELM = findCondaProgram('helm', 'kubernetes-helm=4.2.0');
const skip = HELM === undefined && 'helm is not installed';
const CHART = join(ROOT, 'packaging', 'helm', 'etcd-ts');
const ACCOUNT = { user: 'root', password: 'a $(secret) "password"' };
const SECURE = [
  'tls.serverSecret=server,tls.peerSecret=peer,auth.joinSecret=account',
  'backup.url=file:///backup,backup.claimName=archive,backup.keySecret=archive-key',
  'autoCompactionRetention=1h',
];
const EVERYTHING = [
  ...SECURE,
  'replicas.count=2,backup.envSecret=aws,image.pullSecrets={registry},voters.storageClass=fast',
  'voters.nodeSelector.disk=ssd,voters.tolerations[0].operator=Exists,podAnnotations.team=storage',
];

/** Runs without the developer's kubeconfig. */
function helm(args: readonly string[], values: readonly string[], home = '/nonexistent'): string {
  const settings = ['image.repository=etcd-ts', ...values].map((value) => `--set=${value}`);
  return execFileSync(HELM ?? '', [...args, CHART, ...settings], {
    encoding: 'utf8',
    stdio: 'pipe',
    env: { HOME: home },
  });
}

function render(...values: string[]): Manifest[] {
  return parseAllDocuments(helm(['template', 'db'], values)).flatMap(
    (document) => document.toJS() ?? [],
  );
}

function specsOf(manifests: readonly Manifest[], kind: string): Manifest['spec'][] {
  return manifests.filter((manifest) => manifest.kind === kind).map(({ spec }) => spec);
}

/** Writes the secrets that SECURE names, and returns the TLS options of a client. */
function writeSecrets(folder: string): ClientOptions['tls'] {
  const authority = new Authority(join(folder, 'ca'));
  const addresses = ['db-0', 'db-1', 'db-2', 'db-3', 'db-4', 'db-replica-0'].map(
    (pod) => `IP:${addressOf(pod)}`,
  );
  const extensions = [`subjectAltName=DNS:*.db-members.default.svc.cluster.local,${addresses}`];
  for (const name of ['server', 'peer']) {
    const { cert, key } = authority.issue(name, { subject: `/CN=${name}`, extensions });
    cpSync(cert, join(folder, name, 'tls.crt'));
    cpSync(key, join(folder, name, 'tls.key'));
    cpSync(authority.cert, join(folder, name, 'ca.crt'));
  }
  for (const name of ['account', 'archive-key']) mkdirSync(join(folder, name));
  writeFileSync(join(folder, 'account', 'username'), ACCOUNT.user);
  writeFileSync(join(folder, 'account', 'password'), ACCOUNT.password);
  writeFileSync(join(folder, 'archive-key', 'key'), '5a'.repeat(32));
  const { cert, key } = authority.issue('root', { subject: '/CN=root' });
  const [caPem, certificatePem, keyPem] = [authority.cert, cert, key].map((path) =>
    readFileSync(path, 'utf8'),
  );
  return { caPem, certificatePem, keyPem };
}

test('the chart passes helm lint and rejects unsafe values', { skip }, () => {
  for (const values of [[], [...EVERYTHING, 'monitoring.enabled=true']]) {
    assert.match(helm(['lint', '--strict'], values), /0 chart\(s\) failed/);
  }
  for (const [value, stderr] of [
    ['image.repository=', /image.repository is required/],
    ['voters.count=1', /voters.initial exceeds voters.count/],
    ['voters.initial=1', /would bootstrap a second cluster/],
    ['replicas.count=64', /maxLearners must exceed/],
    ['backup.url=file:///backup', /requires backup.claimName/],
    ['voters.replace={0,3}', /voters.replace has 3, .* 0 to 2/],
    ['voters.count=1,voters.initial=1,voters.replace={0}', /needs other voters/],
    ['ports.metrics=2379', /must differ/],
    ['voters.memoryMiB=64', /memoryMiB/],
    ['voters.cuont=5', /cuont/],
  ] as const) {
    assert.throws(() => render(value), { stderr });
  }
});

test('scaling and replacing do not restart the running members', { skip }, () => {
  const templates = (values: string) =>
    specsOf(render(values), 'StatefulSet').map(({ template }) => template);
  const before = templates('replicas.count=1');
  assert.equal(before.length, 2);
  assert.deepEqual(
    templates('replicas.count=4,voters.count=5,voters.initial=0,voters.replace={1}'),
    before,
  );
});

test('the alert rules are valid and use documented metrics', { skip }, (t) => {
  const rules = JSON.stringify(
    specsOf(render(...EVERYTHING, 'monitoring.enabled=true'), 'PrometheusRule')[0],
  );
  const documented = readFileSync(join(ROOT, 'docs', 'METRICS.md'), 'utf8');
  for (const name of rules.match(/etcd_\w+/g) ?? assert.fail()) {
    assert.ok(documented.includes(`\`${name.replace(/_bucket$/, '')}\``), name);
  }
  const promtool = findCondaProgram('promtool', 'prometheus');
  if (promtool === undefined) return t.skip('promtool is not installed');
  const path = join(temporaryFolder(t, 'rules'), 'rules.yaml');
  writeFileSync(path, rules);
  assert.match(execFileSync(promtool, ['check', 'rules', path]).toString(), /7 rules found/);
});

test('kube-apiserver accepts the release, its upgrade and its pods', { skip }, async (t) => {
  if (findApiServer() === undefined) return t.skip('kube-apiserver is not installed');
  const folder = temporaryFolder(t, 'helm-install');
  const store = new MemberProcess({ binary: OUR_ETCD, dataDir: join(folder, 'data') });
  t.after(() => store.kill9());
  await store.start();
  const api = await ApiServer.start(t, folder, store.clientUrl);
  const create = async (path: string, body: object): Promise<void> => {
    const { status, text } = await api.call('POST', `/api/v1/${path}?fieldValidation=Strict`, body);
    assert.equal(status, 201, text);
  };
  const labels = { 'pod-security.kubernetes.io/enforce': 'restricted' };
  await create('namespaces', { metadata: { name: 'store', labels } });
  await create('namespaces/store/serviceaccounts', { metadata: { name: 'default' } });
  const target = [
    `--kube-apiserver=https://127.0.0.1:${api.port}`,
    `--kube-token=${TOKEN}`,
    '--kube-insecure-skip-tls-verify',
    '--namespace=store',
  ];
  assert.match(
    helm(['install', ...target, 'db'], ['voters.storageClass=fast'], folder),
    /STATUS: deployed/,
  );
  assert.match(
    helm(['upgrade', ...target, 'db'], [...EVERYTHING, 'voters.count=5'], folder),
    /REVISION: 2/,
  );

  const { text } = await api.call('GET', '/apis/apps/v1/namespaces/store/statefulsets');
  const sets: Manifest[] = JSON.parse(text).items;
  assert.deepEqual(
    sets.map(({ spec }) => spec.replicas),
    [5, 2],
  );
  // A pod template is validated in full only when the StatefulSet controller creates a pod from it.
  for (const { metadata, spec } of sets) {
    spec.template.spec.volumes.push({ name: 'data', persistentVolumeClaim: { claimName: 'data' } });
    await create('namespaces/store/pods', {
      metadata: { name: `${metadata.name}-0` },
      spec: spec.template.spec,
    });
  }
});

test('the rendered commands bootstrap, scale up, replace and restart', { skip }, async (t) => {
  t.after(() => pods.stop('SIGKILL'));
  const folder = temporaryFolder(t, 'helm-pods');
  const pods: LocalPods = new LocalPods(folder);
  const tls = writeSecrets(folder);
  const [port, metricsPort] = [await freePort(), await freePort()];
  const values = [
    ...SECURE,
    `ports.client=${port},ports.peer=${await freePort()},ports.metrics=${metricsPort}`,
    'extraArgs={--bcrypt-cost=4}',
  ];
  const [voter, replica] = ['db-1', 'db-replica-0'].map((pod) => {
    const client = new Client({
      endpoints: `https://${addressOf(pod)}:${port}`,
      tls,
      timeoutMs: 30_000,
    });
    t.after(() => client.close());
    return client;
  });
  const members = async () =>
    (await eventually(() => voter.members.list())).sort((a, b) => (a.name < b.name ? -1 : 1));

  pods.apply(render(...values));
  await pods.untilReady();
  await eventually(() => voter.kv.put('key', 'kept'));
  await voter.rpc.auth.userAdd({ name: ACCOUNT.user, password: ACCOUNT.password });
  await eventually(() => voter.rpc.auth.userGrantRole({ user: ACCOUNT.user, role: 'root' }));
  await eventually(() => voter.rpc.auth.authEnable());

  values.push('voters.count=5,replicas.count=1');
  pods.apply(render(...values));
  await pods.untilReady();
  const grown = await members();
  assert.deepEqual(
    grown.map(({ isLearner }) => isLearner),
    [false, false, false, false, false, true],
  );
  assert.ok(!pods.logOf('db-3').includes('$(secret)'), 'the password is not logged');

  await pods.loseVolume('db-0');
  await pods.loseVolume('db-replica-0');
  pods.apply(render(...values, 'voters.replace={0}'));
  await pods.untilReady();
  const replaced = await members();
  assert.deepEqual(
    replaced.filter(({ id }, i) => id !== grown[i]?.id).map(({ name }) => name),
    ['db-0', 'db-replica-0'],
  );

  await pods.stop('SIGTERM');
  pods.apply(render(...values));
  await pods.untilReady();
  assert.deepEqual(await members(), replaced);
  assert.equal((await eventually(() => replica.kv.get('key')))?.text, 'kept');
  const verify = [
    'backup',
    'verify',
    `file://${folder}/archive`,
    `--backup-key-file=${folder}/archive-key/key`,
  ];
  await eventually(() => execFileSync(join(ROOT, 'bin', 'etcdutl'), verify, { stdio: 'pipe' }));
});
