// The container image, run the way its users run Go etcd's. The arguments, variables and mounts are those
// of kubeadm (phases/etcd/local.go), etcd-operator (controller/utils.go), Milvus's compose file and the
// etcd module of Testcontainers for Go.

import assert from 'node:assert/strict';
import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import * as fs from 'node:fs';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { buildImage, Container, type ContainerOptions } from '../../harness/image.js';
import { skipWithoutImages } from '../../harness/image.js';
import { enterOwnNamespaces, run } from '../../harness/own-namespaces.js';
import { Authority } from '../../harness/authority.js';
import { eventually } from '../../harness/eventually.js';
import { temporaryFolder } from '../../harness/folders.js';
import { findOracles, skipWithout } from '../../harness/oracles.js';

/** The container's address, where a published port leads. */
const ADDRESS = '10.0.0.2';
const OUTSIDE = `http://${ADDRESS}:2379`;
const PUBLISHED = { ETCD_LISTEN_CLIENT_URLS: 'http://0.0.0.0:2379' };
const skip = skipWithoutImages();
// Building may download, so it comes before the network is cut off.
const [image, nonroot] = skip ? [] : [buildImage(), buildImage('nonroot')];
const go = skip ? undefined : findOracles();
if (!skip) {
  assert.ok(enterOwnNamespaces());
  run(`ip link set lo up && ip address add ${ADDRESS}/32 dev lo`);
}
const options = { skip, timeout: 150_000 };

function start(t: TestContext, settings: ContainerOptions = {}, from = image): Container {
  const container = new Container(from, settings);
  t.after(() => container.stop('SIGKILL'));
  return container;
}

async function serving(t: TestContext, settings?: ContainerOptions, from = image) {
  const container = start(t, settings, from);
  const ready = /ready to serve client requests/;
  await eventually(() => assert.ok(ready.test(container.log) || !container.isRunning));
  assert.ok(container.isRunning, container.log);
  return container;
}

function volume(t: TestContext, target: string, owner = '0:0') {
  const source = temporaryFolder(t, 'volume');
  run(`chown ${owner} ${source} && chmod 755 ${source}`);
  return { source, target };
}

async function call(method: 'put' | 'range', url = OUTSIDE) {
  const body = JSON.stringify({ key: btoa('key'), value: btoa('value') });
  const headers = { connection: 'close' };
  const response = await fetch(`${url}/v3/kv/${method}`, { method: 'POST', body, headers });
  assert.equal(response.status, 200);
  return response.json();
}

async function assertHasKey(): Promise<void> {
  assert.equal((await call('range')).kvs?.[0].value, btoa('value'));
}

function checkHealth(container: Container) {
  const [kind, ...command] = image.config.Healthcheck.Test;
  return container.exec(kind === 'CMD' ? command : ['sh', '-c', ...command]);
}

async function assertHealthy(container: Container): Promise<void> {
  const { status, stdout, stderr } = await checkHealth(container);
  assert.equal(status, 0, stdout + stderr);
}

test(
  'the default command listens on localhost, and its advice opens the port',
  options,
  async (t) => {
    const closed = await serving(t);
    await call('put', 'http://127.0.0.1:2379');
    await assert.rejects(call('put'), /fetch failed/);
    await assertHealthy(closed);
    const [, name, value] = /set (ETCD_\w+)=([^"]+)/.exec(closed.log);
    await closed.stop();
    await serving(t, { env: { [name]: value } });
    await call('put');
  },
);

test("the tutorials' command, with certificates and no URLs, serves https", options, async (t) => {
  const mounts = [volume(t, '/pki')];
  const ca = new Authority(temporaryFolder(t, 'ca'));
  const extensions = ['subjectAltName=DNS:localhost,IP:127.0.0.1'];
  const { cert, key } = ca.issue('server', { subject: '/CN=node', extensions });
  run(`cd ${mounts[0].source} && cp ${cert} crt && cp ${key} key && cp ${ca.cert} ca`);
  const flags = ['cert-file=/pki/crt', 'key-file=/pki/key', 'trusted-ca-file=/pki/ca'];
  const sides = ['--', '--peer-'].flatMap((prefix) =>
    [...flags, 'client-cert-auth'].map((flag) => prefix + flag),
  );
  const container = await serving(t, { command: ['etcd', ...sides], mounts });
  await assert.rejects(call('put', 'http://127.0.0.1:2379'), /fetch failed/);
  const tls = ['--cacert=/pki/ca', '--cert=/pki/crt', '--key=/pki/key'];
  const { stdout } = await container.exec(['etcdctl', ...tls, 'member', 'list']);
  assert.match(stdout, /https:..localhost:2380, https:..localhost:2379/);
});

test('the default command serves a published port', options, async (t) => {
  const container = await serving(t, { env: PUBLISHED, dropsCapabilities: true });
  await call('put');
  await assertHealthy(container);
  assert.equal(fs.readFileSync(`/proc/${container.pid}/comm`, 'utf8'), 'etcd\n');
  const { texts } = await (await fetch(`${OUTSIDE}/console/manual.json`)).json();
  for (const path of ['docs/operating/DISASTER_RECOVERY.md', 'test/interop/differences.yaml'])
    assert.equal((await container.exec(['cat', `/opt/etcd/${path}`])).stdout, texts[path]);
  assert.equal(await container.stop(), 0);
  const files = fs.readdirSync(join(image.rootfs, 'opt'), { recursive: true, encoding: 'utf8' });
  assert.deepEqual(
    files.filter((name) => name.endsWith('.map')),
    [],
  );
});

test('the non-root variant, with a read-only root', options, async (t) => {
  const mounts = [volume(t, '/var/lib/etcd', '1000:1000')];
  const container = await serving(t, { env: PUBLISHED, mounts, readOnlyRoot: true }, nonroot);
  await call('put');
  await assertHealthy(container);
  assert.equal(fs.statSync(join(mounts[0].source, 'default.etcd')).uid, 1000);
});

test('configuration by variables', options, async (t) => {
  const url = `http://${ADDRESS}:4001`;
  const mounts = [volume(t, '/data')];
  const env = {
    ETCD_LISTEN_CLIENT_URLS: url,
    ETCD_ADVERTISE_CLIENT_URLS: url,
    ETCD_DATA_DIR: '/data',
  };
  const container = await serving(t, { env, mounts });
  await call('put', url);
  await assertHealthy(container);
  assert.deepEqual(fs.readdirSync(mounts[0].source), ['member']);
});

test('the default command serves only TLS if variables configure it', options, async (t) => {
  const mounts = [volume(t, '/pki')];
  const ca = new Authority(temporaryFolder(t, 'ca'));
  const extensions = [`subjectAltName=IP:${ADDRESS}`];
  const { cert, key } = ca.issue('server', { subject: '/CN=node', extensions });
  run(`cd ${mounts[0].source} && cp ${cert} crt && cp ${key} key && cp ${ca.cert} ca`);
  const files = { ETCD_CERT_FILE: '/pki/crt', ETCD_KEY_FILE: '/pki/key' };
  const mutual = { ETCD_TRUSTED_CA_FILE: '/pki/ca', ETCD_CLIENT_CERT_AUTH: 'true' };
  const container = await serving(t, { env: { ...files, ...mutual }, mounts });
  await assert.rejects(call('put'), /fetch failed/);
  const tls = ['--cacert=/pki/ca', '--cert=/pki/crt', '--key=/pki/key'];
  const list = ['etcdctl', `--endpoints=https://${ADDRESS}:2379`, ...tls, 'member', 'list'];
  assert.match((await container.exec(list)).stdout, /https:..localhost:2379/);
});

test('any other command listens on localhost only, like Go etcd', options, async (t) => {
  await serving(t, { command: ['etcd'] });
  await call('put', 'http://127.0.0.1:2379');
  await assert.rejects(call('put'), /fetch failed/);
});

test('kubeadm', options, async (t) => {
  const pki = '/etc/kubernetes/pki/etcd';
  const mounts = [volume(t, '/var/lib/etcd'), volume(t, pki)];
  const ca = new Authority(temporaryFolder(t, 'ca'));
  const extensions = [`subjectAltName=IP:${ADDRESS},IP:127.0.0.1`];
  fs.copyFileSync(ca.cert, join(mounts[1].source, 'ca.crt'));
  for (const name of ['server', 'peer']) {
    const { cert, key } = ca.issue(name, { subject: '/CN=node', extensions });
    run(`cp ${cert} ${mounts[1].source}/${name}.crt`);
    run(`install -m 600 ${key} ${mounts[1].source}/${name}.key`);
  }
  const command =
    `etcd --advertise-client-urls=https://${ADDRESS}:2379 --cert-file=${pki}/server.crt
    --client-cert-auth=true --data-dir=/var/lib/etcd --feature-gates=InitialCorruptCheck=true
    --initial-advertise-peer-urls=https://${ADDRESS}:2380 --initial-cluster=node=https://${ADDRESS}:2380
    --key-file=${pki}/server.key --listen-client-urls=https://127.0.0.1:2379,https://${ADDRESS}:2379
    --listen-metrics-urls=http://127.0.0.1:2381 --listen-peer-urls=https://${ADDRESS}:2380 --name=node
    --peer-cert-file=${pki}/peer.crt --peer-client-cert-auth=true --peer-key-file=${pki}/peer.key
    --peer-trusted-ca-file=${pki}/ca.crt --snapshot-count=10000 --trusted-ca-file=${pki}/ca.crt
    --watch-progress-notify-interval=5s`.split(/\s+/);
  const container = await serving(t, { command, mounts });
  for (const probe of ['livez', 'readyz']) {
    assert.equal((await fetch(`http://127.0.0.1:2381/${probe}`)).status, 200);
  }
  await assertHealthy(container);
  const tls = [`--cacert=${pki}/ca.crt`, `--cert=${pki}/peer.crt`, `--key=${pki}/peer.key`];
  const put = ['etcdctl', '--endpoints=https://127.0.0.1:2379', ...tls, 'put', 'a', 'b'];
  assert.equal((await container.exec(put)).stdout, 'OK\n');
  assert.doesNotMatch(container.log, /rejected connection/);
});

test('etcd-operator', options, async (t) => {
  const host = 'db-0.db.default.svc.cluster.local';
  const hosts = join(temporaryFolder(t, 'hosts'), 'hosts');
  fs.writeFileSync(hosts, `${ADDRESS} ${host}\n`);
  const mounts = [volume(t, '/var/lib/etcd'), { source: hosts, target: '/etc/hosts' }];
  const command = `/usr/local/bin/etcd --name=db-0 --listen-peer-urls=http://0.0.0.0:2380
    --listen-client-urls=http://0.0.0.0:2379 --initial-advertise-peer-urls=http://${host}:2380
    --advertise-client-urls=http://${host}:2379`.split(/\s+/);
  const env = {
    ETCD_INITIAL_CLUSTER_STATE: 'new',
    ETCD_INITIAL_CLUSTER: `db-0=http://${host}:2380`,
    ETCD_DATA_DIR: '/var/lib/etcd',
  };
  await serving(t, { command, env, mounts });
  await call('put');
});

test("Milvus's compose file", options, async (t) => {
  const command =
    `etcd -advertise-client-urls=http://etcd:2379 -listen-client-urls http://0.0.0.0:2379
    --data-dir /etcd`.split(/\s+/);
  const env = {
    ETCD_AUTO_COMPACTION_MODE: 'revision',
    ETCD_AUTO_COMPACTION_RETENTION: '1000',
    ETCD_QUOTA_BACKEND_BYTES: '4294967296',
    ETCD_SNAPSHOT_COUNT: '50000',
  };
  const container = await serving(t, { command, env, mounts: [volume(t, '/etcd')] });
  assert.equal((await container.exec(['etcdctl', 'endpoint', 'health'])).status, 0);
  await call('put');
});

test('Testcontainers', options, async (t) => {
  const command = `etcd --name=default --listen-client-urls=http://0.0.0.0:2379
    --advertise-client-urls=http://0.0.0.0:2379 --data-dir=/data.etcd`.split(/\s+/);
  await serving(t, { command });
  await call('put');
});

test('volumes of other images', { ...options, skip: skip || skipWithout(go) }, async (t) => {
  const mounts = [volume(t, '/var/lib/etcd')];
  const { source } = mounts[0];
  // Go etcd's image runs this command in this directory.
  const server = spawn(go.etcd, [], { cwd: source, stdio: 'ignore' });
  t.after(() => server.kill('SIGKILL'));
  await eventually(() => call('put', 'http://127.0.0.1:2379'));
  server.kill();
  await once(server, 'exit');
  const opens = async (t: TestContext, from = image): Promise<void> => {
    const container = await serving(t, { env: PUBLISHED, mounts }, from);
    await assertHasKey();
    assert.equal(await container.stop(), 0);
  };
  const refuses = async (t: TestContext, error: RegExp, from = image): Promise<void> => {
    const listing = (): string => execFileSync('ls', ['-lR', source], { encoding: 'utf8' });
    const before = listing();
    const container = start(t, { mounts }, from);
    await eventually(() => assert.ok(!container.isRunning || /ready to serve/.test(container.log)));
    assert.match(container.log, error);
    assert.equal(await container.exited, 1);
    assert.equal(listing(), before);
  };
  await t.test("Go etcd's opens", (t) => opens(t));
  await t.test('unless the user cannot read it', (t) =>
    refuses(t, /default.etcd: EACCES; etcd runs as .*1000.* belongs to uid 0.*chown -R/, nonroot),
  );
  run(`cd ${source} && rm -rf data && mv default.etcd data && chown -R 1000:1000 .`);
  await t.test("0.2.0's opens as user 1000", (t) => opens(t, nonroot));
  await t.test("0.2.0's opens as root", (t) => opens(t));
  run(`cd ${source} && cp -a data default.etcd`);
  await t.test('one with both is refused', (t) =>
    refuses(t, /found data in .*default.etcd.* and /),
  );
});

test('the health check fails until the member serves', options, async (t) => {
  const peers = 'default=http://localhost:2380,b=http://localhost:1';
  const container = start(t, { env: { ETCD_INITIAL_CLUSTER: peers } });
  await eventually(() => assert.match(container.log, /waiting for an initial member/));
  assert.equal((await checkHealth(container)).status, 1);
  assert.equal(await container.stop(), 0);
});

test('every program ends on a signal as PID 1', options, async (t) => {
  const mounts = [volume(t, '/data')];
  const server = await serving(t, { mounts, env: { ...PUBLISHED, ETCD_DATA_DIR: '/data' } });
  await call('put');
  run(`mkfifo ${mounts[0].source}/fifo`);
  const rows: [command: string, started: RegExp | undefined, NodeJS.Signals, status: number][] = [
    ['etcdctl watch --rev=1 key', /value/, 'SIGTERM', 143],
    ['etcdctl watch --rev=1 key', /value/, 'SIGINT', 130],
    ['etcdctl watch --rev=1 key', /value/, 'SIGQUIT', 131],
    ['etcdctl txn --interactive', /compares/, 'SIGTERM', 143],
    [
      'etcdctl make-mirror --prefix=key --dest-prefix=copy localhost:2379',
      undefined,
      'SIGTERM',
      143,
    ],
    ['etcdctl lock mutex', /mutex/, 'SIGTERM', 0],
    ['etcdctl elect election me', /me\n/, 'SIGTERM', 0],
    // These wait in the thread pool, and for the server's lock.
    ['etcdctl import /data/fifo', undefined, 'SIGTERM', 143],
    ['etcdutl defrag --data-dir=/data', undefined, 'SIGTERM', 143],
    ['etcd gateway start', /ready to proxy/, 'SIGTERM', 0],
    ['etcd grpc-proxy start', /started gRPC proxy/, 'SIGTERM', 0],
  ];
  for (const [command, started, signal, status] of rows) {
    await t.test(`${command}: ${signal}`, { timeout: 30_000 }, async (t) => {
      const container = start(t, { command: command.split(' '), mounts });
      await eventually(() => {
        if (started !== undefined) return assert.match(container.log, started);
        // Node is running, and the launcher has named the process after adding its listeners.
        assert.match(fs.readlinkSync(`/proc/${container.pid}/exe`), /node$/);
        assert.match(fs.readFileSync(`/proc/${container.pid}/comm`, 'utf8'), /^etcd/);
      });
      await eventually(() => assertHealthy(container));
      assert.equal(await container.stop(signal), status, container.log);
    });
  }
  assert.equal(await server.stop('SIGINT'), 0);
});
