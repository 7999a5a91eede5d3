// Two members of one cluster back up what a real kube-apiserver stores, with and without compression.

import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import { join } from 'node:path';
import { test } from 'node:test';
import { pathToFileURL } from 'node:url';
import { readHistories } from '../../../src/restore/archive-reader.js';
import { archiveAt, etcdutlBackup, untilArchived } from '../../harness/backup-archive.js';
import { startCluster } from '../../harness/cluster-processes.js';
import { until } from '../../harness/eventually.js';
import { temporaryFolder } from '../../harness/folders.js';
import { ApiServer, findApiServer } from '../../harness/kube-apiserver.js';
import { OUR_ETCD } from '../../harness/oracles.js';
import { etcdctl } from '../../harness/stored-data.js';

const skip = !findApiServer() && 'needs kube-apiserver';
const APPLICATIONS = 60;
const hex = (sizeBytes) => randomBytes(sizeBytes).toString('hex');

/** A Deployment with its Secret, Service, Pods and Events. Names, digests and the Secret are random. */
async function deploy(api) {
  const send = async (method, path, body, group = 'api/v1') => {
    const { status, text } = await api.call(method, `/${group}/namespaces/default/${path}`, body);
    assert.ok(status === 200 || status === 201, text);
    return JSON.parse(text);
  };
  const name = `app-${hex(4)}`;
  const labels = { 'app.kubernetes.io/name': name };
  const metadata = { name, labels };
  const image = `registry.example.com/${name}@sha256:${hex(32)}`;
  const container = {
    ...{ name, image, envFrom: [{ secretRef: { name } }] },
    resources: { limits: { cpu: '500m', memory: '1Gi' } },
    readinessProbe: { httpGet: { port: 80 } },
  };
  const spec = { containers: [container] };
  const deployment = {
    replicas: 3,
    selector: { matchLabels: labels },
    template: { metadata: { labels }, spec },
  };
  await send('POST', 'secrets', { metadata, stringData: { key: hex(256) } });
  await send('POST', 'services', { metadata, spec: { selector: labels, ports: [{ port: 80 }] } });
  await send('POST', 'deployments', { metadata, spec: deployment }, 'apis/apps/v1');
  for (let i = 0; i < deployment.replicas; i++) {
    const generated = { generateName: `${name}-`, labels };
    const pod = await send('POST', 'pods', { metadata: generated, spec });
    const containerStatuses = [
      { name, image, ready: true, containerID: `containerd://${hex(32)}` },
    ];
    const status = { ...pod.status, phase: 'Running', containerStatuses };
    await send('PUT', `pods/${pod.metadata.name}/status`, { ...pod, status });
    const involvedObject = { kind: 'Pod', namespace: 'default', uid: pod.metadata.uid };
    await send('POST', 'events', {
      metadata: generated,
      involvedObject,
      message: `Pulled ${image}`,
    });
  }
}

const rangeAt = async (url) => (await readHistories(archiveAt(url)))[0].ranges[0];

test('compression leaves at most a fifth of a Kubernetes archive', { skip }, async (t) => {
  const folder = temporaryFolder(t, 'kubernetes-backup');
  const urls = ['plain', 'compressed'].map((name) => pathToFileURL(join(folder, name)).href);
  const { members } = await startCluster(t, { binaries: [OUR_ETCD, OUR_ETCD] });
  for (const [i, member] of members.entries()) {
    await member.stop();
    await member.start([
      `--backup-url=${urls[i]}`,
      `--backup-compress=${i === 1}`,
      '--backup-snapshot-interval=3s',
    ]);
  }
  for (const url of urls) await untilArchived(url, 1);
  const api = await ApiServer.start(t, folder, members[0].clientUrl, {
    'disable-admission-plugins': 'ServiceAccount',
  });
  for (let i = 0; i < APPLICATIONS; i++) await deploy(api);
  await api.kill();
  const { revision } = JSON.parse(etcdctl(members[0], 'get', 'any', '-w=json')).header;
  for (const url of urls)
    await until(async () => (await rangeAt(url)).bases.at(-1).revision >= revision);
  await Promise.all(members.map((member) => member.kill9()));

  const ranges = await Promise.all(urls.map(rangeAt));
  // If both kinds shrink that much, so does an archive with any number of bases.
  for (const [kind, sizeOf] of Object.entries({
    base: ({ bases }) => bases.at(-1).sizeBytes,
    segments: ({ segments }) => segments.reduce((sum, { sizeBytes }) => sum + sizeBytes, 0),
  })) {
    const [plain, compressed] = ranges.map(sizeOf);
    t.diagnostic(`${kind}: ${compressed} of ${plain} bytes`);
    assert.ok(5 * compressed <= plain, `${kind}: ${compressed} of ${plain} bytes`);
  }
  assert.match(await etcdutlBackup('verify', urls[1]), /^verified timeline 1 /);
});
