// auth.rootSecret, and the move from Bitnami's chart, in the cluster of helm-cluster.test.ts. Both run
// the commands of their pages.

import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { Client } from '../../../../src/client/client.js';
import { eventually } from '../../../harness/eventually.js';
import { buildImage, skipWithoutImages } from '../../../harness/image.js';
import { findApiServer } from '../../../harness/kube-apiserver.js';
import { MemberProcess } from '../../../harness/member-process.js';
import { findInteropProgram, skipWithout } from '../../../harness/oracles.js';
import { enterOwnNamespaces } from '../../../harness/own-namespaces.js';
import { requireTool } from '../../../harness/required-tools.js';
import { CHART, OPEN, skipWithoutHelm } from './helm.js';
import { Release } from './helm-release.js';
import { KubernetesCluster } from './kubernetes-cluster.js';
import { commandsOf, KUBECTL, runCommands } from './page-commands.js';
import { NODE_ADDRESS } from './pod-network.js';

const PASSWORD = 'a: $(hidden) "password" \\n';
/** For a loaded machine. */
const PATIENT = [
  'extraArgs={--bcrypt-cost=4}',
  'extraEnv[0].name=ETCDCTL_DIAL_TIMEOUT,extraEnv[0].value=30s',
  'extraEnv[1].name=ETCDCTL_COMMAND_TIMEOUT,extraEnv[1].value=30s',
].join();
const SINGLE = `voters.count=1,voters.initial=1,voters.minReadySeconds=0,${PATIENT}`;
const POLICY =
  'networkPolicy.enabled=true,networkPolicy.clientFrom[0].podSelector.matchLabels.a=b,networkPolicy.metricsFrom[0].podSelector.matchLabels.a=b';
const GO_36 = findInteropProgram('etcd-3.6-early');

const skip =
  skipWithoutHelm ||
  skipWithout(GO_36) ||
  requireTool('kubectl', KUBECTL !== undefined) ||
  requireTool('kube-apiserver', findApiServer() !== undefined) ||
  skipWithoutImages();
const image = skip ? undefined : buildImage('nonroot');
assert.ok(skip || enterOwnNamespaces(), 'the test needs unshare and ip');

test('the chart with authentication', { skip, concurrency: true }, async (t) => {
  const cluster = await KubernetesCluster.start(t, image, 1000);
  await Promise.all([
    t.test('the first install, and later operations', () => testInstall(cluster)),
    t.test('bad passwords, and changes by an operator', () => testOperatorChanges(cluster)),
    t.test('existing data without authentication', () => testOpenData(cluster)),
    t.test("the move from Bitnami's chart", (t) => testMove(t, cluster)),
  ]);
});

/** Shortens the pause of a rolling update to the test's DNS cache. */
function quick(commands: string, values = ''): string {
  return commands.replace(
    'helm install',
    `$& '--set=voters.minReadySeconds=2,${PATIENT}${values}'`,
  );
}

function setSecret(db: Release, method: 'POST' | 'PUT', name: string, stringData: object) {
  const path = method === 'PUT' ? `secrets/${name}` : 'secrets';
  return db.call(method, path, { metadata: { name }, stringData });
}

/** Without the defaults of the pod's etcdctl. */
function anonymous(db: Release, ...command: string[]): Promise<string> {
  return db.exec('db-0', '/usr/local/bin/etcdctl', ...command);
}

/** Of a process and its descendants. */
function commandLines(pid: number | string): string[] {
  const children = readFileSync(`/proc/${pid}/task/${pid}/children`, 'utf8').match(/\d+/g) ?? [];
  return [readFileSync(`/proc/${pid}/cmdline`, 'utf8'), ...children.flatMap(commandLines)];
}

/** Watches the arguments of the pods' processes, and tries to write without a user. */
function observe(db: Release): () => { text: string; writes: number } {
  const seen = new Set<string>();
  let writes = 0;
  const timer = setInterval(() => {
    for (const { container, sandbox } of db.pods()) {
      try {
        // The stand-in for the runtime passes the variables as arguments of env.
        for (const line of commandLines(container.pid)) {
          if (!line.includes('env\0-i\0HOSTNAME=')) seen.add(line);
        }
      } catch {
        // The container has not started yet, or a process has just ended.
      }
      const request = { method: 'POST', body: '{"key":"eA=="}', signal: AbortSignal.timeout(5000) };
      fetch(`http://${sandbox.address}:2379/v3/kv/put`, request).then(
        ({ ok }) => {
          if (ok) writes++;
        },
        () => undefined,
      );
    }
  }, 250).unref();
  return () => {
    clearInterval(timer);
    return { text: [...seen, ...db.pods().map(({ log }) => log)].join('\n'), writes };
  };
}

async function testInstall(cluster: KubernetesCluster): Promise<void> {
  const db = await Release.create(cluster, 'install');
  await db.call('POST', 'persistentvolumeclaims', {
    metadata: { name: 'archive' },
    spec: { accessModes: ['ReadWriteMany'], resources: { requests: { storage: '1Gi' } } },
  });
  const stopObserving = observe(db);
  const backup = ',backup.url=file:///backup,backup.claimName=archive';
  const output = await runCommands(db, quick(commandsOf('HELM.md', 'Authentication'), backup));
  assert.match(output, /Authentication Status: true/);
  const etcdctl = (pod: string, ...args: string[]) =>
    eventually(() => db.exec(pod, 'etcdctl', ...args));
  await assert.rejects(anonymous(db, 'get', 'key'), /user name is empty/);
  const { header } = JSON.parse(await etcdctl('db-0', 'put', 'key', 'kept', '-w=json'));
  await eventually(async () => {
    const list = await db.exec('db-0', 'etcdutl', 'backup', 'list', 'file:///backup');
    assert.match(list, new RegExp(`to revision ${header.revision} `));
  });

  await db.loseVolume('db-1');
  await db.untilLogged('db-1', /has already been bootstrapped/);
  await db.upgrade('voters.replace={1},replicas.count=1');
  await db.untilRolledOut();
  for (const pod of ['db-1', 'db-replica-0']) {
    assert.equal(await etcdctl(pod, 'get', 'key'), 'key\nkept');
    assert.equal(await db.exec(pod, 'ls', '/var/lib/etcd'), 'data');
  }
  const [id] = /^\w+(?=.*db-replica-0)/m.exec(await etcdctl('db-0', 'member', 'list'));
  assert.match(await etcdctl('db-0', 'member', 'remove', id), /removed/);

  const { text, writes } = stopObserving();
  assert.equal(writes, 0);
  assert.match(text, /etcdctl\0--endpoints=unix/);
  const password = atob((await db.call('GET', 'secrets/db-root')).data.password);
  assert.ok(!(text + output).includes(password), 'the password is in an argument or a log');
  await db.helm(['uninstall', 'db']);
}

async function testOperatorChanges(cluster: KubernetesCluster): Promise<void> {
  const db = await Release.create(cluster, 'changes');
  const noGateway = 'extraEnv[2].name=ETCD_ENABLE_GRPC_GATEWAY,extraEnv[2].value=false';
  const install = () => db.install(CHART, SINGLE, POLICY, noGateway, 'auth.rootSecret=root');
  await setSecret(db, 'POST', 'root', { password: '' });
  await assert.rejects(install(), { stderr: /"password" of the secret root is missing or empty/ });
  await setSecret(db, 'PUT', 'root', { password: 'echoed\n' });
  await install();
  await db.untilLogged('db-0', /refusing to bootstrap: .* has a control character/);
  await db.call('DELETE', 'secrets/root');
  await db.untilLogged('db-0', /CreateContainerConfigError: GET \S+secrets\/root: 404/);
  await setSecret(db, 'POST', 'root', { password: '' });
  await db.untilLogged('db-0', /refusing to bootstrap: .* is empty/);
  await setSecret(db, 'PUT', 'root', { password: PASSWORD });
  await db.untilRolledOut();
  await anonymous(db, `--user=root:${PASSWORD}`, 'put', 'key', 'kept');

  const restart = async (): Promise<void> => {
    await db.deletePod('db-0');
    await db.untilRolledOut();
  };
  await db.exec('db-0', 'sh', '-c', 'echo new | etcdctl user passwd root --interactive=false');
  await db.upgrade('quotaMiB=1024');
  await db.untilRolledOut();
  await assert.rejects(db.exec('db-0', 'etcdctl', 'get', 'key'), /authentication failed/);
  await db.upgrade(OPEN);
  await db.untilRolledOut();
  await db.exec('db-0', 'etcdctl', '--user=root:new', 'auth', 'disable');
  await restart();
  assert.equal(await anonymous(db, 'get', 'key'), 'key\nkept');
  // As if the pod had been killed just before it ended the setup.
  await db.exec('db-0', 'touch', '/var/lib/etcd/auth-pending');
  await restart();
  assert.equal(await anonymous(db, 'get', 'key'), 'key\nkept');
  assert.equal(await db.exec('db-0', 'ls', '/var/lib/etcd'), 'data');
  await db.helm(['uninstall', 'db']);

  // A cluster that started without authentication keeps it off, until its setup counts as interrupted.
  await db.call('DELETE', 'persistentvolumeclaims/data-db-0');
  await eventually(async () => {
    assert.deepEqual((await db.call('GET', 'persistentvolumeclaims')).items, []);
  });
  await db.install(CHART, SINGLE, OPEN);
  await db.untilRolledOut();
  await db.upgrade('auth.rootSecret=root');
  await db.untilRolledOut();
  await anonymous(db, 'role', 'add', 'root');
  await anonymous(db, 'user', 'add', 'root', `--new-user-password=${PASSWORD}`);
  await db.exec('db-0', 'touch', '/var/lib/etcd/auth-pending');
  await restart();
  await assert.rejects(anonymous(db, 'get', 'key'), /user name is empty/);
  await db.exec('db-0', 'etcdctl', 'get', 'key');
  await db.helm(['uninstall', 'db']);
}

async function testOpenData(cluster: KubernetesCluster): Promise<void> {
  const db = await Release.create(cluster, 'open');
  await setSecret(db, 'POST', 'root', { password: PASSWORD });
  await db.install(CHART, SINGLE, POLICY);
  await db.untilRolledOut();
  await anonymous(db, 'put', 'key', 'kept');
  await assert.rejects(db.upgrade('auth.rootSecret=root'), { stderr: /Add allowOpenPorts=true/ });
  await db.upgrade('auth.rootSecret=root', OPEN);
  await db.untilRolledOut();
  await assert.rejects(db.upgrade('allowOpenPorts=false'), {
    stderr: /the only voter keeps its client port closed/,
  });

  // No upgrade check sees a new installation on the old volume.
  await db.helm(['uninstall', 'db']);
  await eventually(() => assert.deepEqual(db.pods(), []));
  const stopObserving = observe(db);
  await db.install(CHART, SINGLE, POLICY, 'auth.rootSecret=root');
  await db.untilLogged('db-0', /authentication is off in this data.* auth setup\n/s);
  assert.equal(db.pod('db-0').isReady, false);
  const [, command] = /kubectl exec -it -n open db-0 -- (.*)/.exec(db.pod('db-0').log);
  const setup = `printf %s "$CHART_ROOT_PASSWORD" | ${command} --interactive=false`;
  await db.exec('db-0', 'sh', '-c', setup);
  await db.untilRolledOut();
  assert.equal(await db.exec('db-0', 'etcdctl', 'get', 'key'), 'key\nkept');
  assert.equal(stopObserving().writes, 0);
  await db.helm(['uninstall', 'db']);
}

/** Go etcd stands in for the old release, with the Service name, secret and users that it has. */
async function testMove(t: TestContext, cluster: KubernetesCluster): Promise<void> {
  const db = await Release.create(cluster, 'move');
  const dataDir = join(cluster.folder, 'old');
  const old = new MemberProcess({
    binary: GO_36,
    dataDir,
    host: NODE_ADDRESS,
    clientPort: 2379,
    flags: ['--bcrypt-cost=4'],
  });
  t.after(() => old.kill9());
  await old.start();
  cluster.network.addNodeService('old-etcd');
  await setSecret(db, 'POST', 'old-etcd', { 'etcd-root-password': PASSWORD });
  const source = new Client({ endpoints: old.clientUrl, timeoutMs: 60_000 });
  t.after(() => source.close());
  const lease = await source.grantLease(3600);
  await source.kv.put('/app/key', 'first');
  await source.kv.put('/app/key', 'second', { lease });
  await source.kv.put('/app/changed', 'old');
  const before = await source.kv.get('/app/key');
  for (const [user, secret] of [
    ['root', PASSWORD],
    ['app', 'known'],
  ]) {
    await source.roles.add(user);
    await source.users.add(user, secret);
    await source.rpc.auth.userGrantRole({ user, role: user });
  }
  await source.roles.grant('app', 'readwrite', { prefix: '/app/' });
  await source.auth.enable();

  const output = await runCommands(db, quick(commandsOf('BITNAMI.md', 'Move the data')));
  assert.match(output, /("Revision" : 4\n"Count" : 2\n){2}/);
  await db.untilRolledOut();
  assert.ok(db.pods().every(({ manifest }) => manifest.spec.initContainers === undefined));
  const endpoints = db.pods().map(({ sandbox }) => `${sandbox.address}:2379`);
  const account = { user: 'app', password: 'known' };
  const app = new Client({ endpoints, account, timeoutMs: 60_000 });
  t.after(() => app.close());
  assert.deepEqual(await app.kv.get('/app/key'), before);
  assert.equal((await app.kv.get('/app/key', { revision: 2 })).text, 'first');
  await assert.rejects(app.kv.get('/other'), /permission denied/);
  assert.equal((await app.members.list()).length, 3);

  await app.kv.put('/app/changed', 'new');
  await app.kv.delete('/app/key');
  await runCommands(db, commandsOf('BITNAMI.md', 'Go back'));
  const back = new Client({ endpoints: old.clientUrl, account, timeoutMs: 60_000 });
  t.after(() => back.close());
  assert.equal((await back.kv.get('/app/changed')).text, 'new');
  assert.equal(await back.kv.get('/app/key'), undefined);
}
