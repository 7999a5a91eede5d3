// The recipe of docs/operating/BACKUP.md against a real kube-apiserver and kubectl: an object of every
// kind is deleted, read from a snapshot, applied, and must be as before.

import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { join } from 'node:path';
import { test } from 'node:test';
import { promisify } from 'node:util';
import { Authority } from '../../harness/authority.js';
import { startServer } from '../../harness/built-server.js';
import { findCondaProgram } from '../../harness/conda-programs.js';
import { EtcdctlProcess } from '../../harness/etcdctl-process.js';
import { temporaryFolder } from '../../harness/folders.js';
import { ApiServer, findApiServer } from '../../harness/kube-apiserver.js';
import { openClient } from '../../harness/open-client.js';
import { ROOT } from '../../harness/oracles.js';
import { objectsOfEveryKind, WIDGET_DEFINITION } from './objects.js';

const KUBECTL = findApiServer() && findCondaProgram('kubectl', 'kubernetes-client=1.34.3');
const skip = !KUBECTL && 'needs kube-apiserver and kubectl';
/** The stable and beta kinds. No controller creates the service account that a Pod would need. */
const FLAGS = {
  'runtime-config': 'api/beta=true,storage.k8s.io/v1beta1=false',
  'feature-gates': 'AllBeta=true',
  'disable-admission-plugins': 'ServiceAccount',
};

async function run(program, args, input = '') {
  const running = promisify(execFile)(program, args, { maxBuffer: 2 ** 26 });
  running.child.stdin.on('error', () => undefined).end(input);
  return (await running).stdout;
}

/** The manual's edits, made on the text so that only kubectl parses it. */
function edited(manifest, served, preferred) {
  const text = manifest
    .replace(/^ {2}uid: .*\n/m, '')
    .replace(/^status:.*\n( .*\n|\n)*/m, '')
    .replace(/(?<=^apiVersion: ).*/m, (stored) => (served.includes(stored) ? stored : preferred));
  if (!/^kind: Job$/m.test(text)) return text;
  return text.replace('manualSelector: false', 'manualSelector: true');
}

/** Without what kube-apiserver and `kubectl apply` assign to a new object. */
function comparable({ status: _status, metadata, ...object }) {
  const { uid: _uid, resourceVersion: _version, creationTimestamp: _time, ...kept } = metadata;
  const annotations = {
    ...kept.annotations,
    'kubectl.kubernetes.io/last-applied-configuration': '',
  };
  return { ...object, metadata: { ...kept, annotations } };
}

test('an object of every kind comes back equal from a snapshot', { skip }, async (t) => {
  const folder = temporaryFolder(t, 'kubernetes-restore');
  const [config, snapshot] = ['kubeconfig', 'backup.db'].map((name) => join(folder, name));
  const { clientUrl } = await startServer(t);
  const api = await ApiServer.start(t, folder, clientUrl, FLAGS);
  api.writeKubeconfig(config);
  const flags = [`--kubeconfig=${config}`, `--cache-dir=${join(folder, 'cache')}`];
  const kubectl = (line, input) => run(KUBECTL, [...flags, ...line.split(' ')], input);
  await kubectl('create -f -', JSON.stringify(WIDGET_DEFINITION));
  await kubectl(`wait --for=condition=Established crd/${WIDGET_DEFINITION.metadata.name}`);

  const newKey = `-newkey ed25519 -nodes -keyout ${join(folder, 'request.key')}`;
  const request = await run('openssl', `req -new ${newKey} -subj /CN=a`.split(' '));
  const items = objectsOfEveryKind(new Authority(join(folder, 'ca')), request);
  const table = await kubectl('api-resources --verbs=create,list --no-headers');
  const kinds = table
    .trim()
    .split('\n')
    .map((line) => line.split(' ').at(-1));
  assert.deepEqual(new Set(items.map(({ kind }) => kind)), new Set(kinds));
  const list = JSON.stringify({ apiVersion: 'v1', kind: 'List', items });
  const read = async () => JSON.parse(await kubectl('get -o json -f -', list)).items;
  await kubectl('create -f -', list);
  const before = await read();

  await new EtcdctlProcess(clientUrl, `snapshot save ${snapshot}`).output();
  await kubectl('delete --wait=false -f -', list);
  // No controller removes finalizers here, so the objects that have one are deleted in etcd.
  const client = openClient(t, { endpoints: clientUrl, timeoutMs: 60_000 });
  for await (const page of client.kv.scan({ prefix: '/registry/' })) {
    for (const { key, value } of page) {
      const isLeft = before.some(({ metadata }) => Buffer.from(value).includes(metadata.uid));
      if (isLeft) await client.kv.delete(key);
    }
  }
  await api.until(
    'all are deleted',
    async () => !(await kubectl('get --ignore-not-found -o name -f -', list)),
  );

  const get = ['get', snapshot, '/registry/', '--prefix', '-w', 'yaml', '--print-value-only'];
  const documents = (await run(join(ROOT, 'bin', 'etcdutl'), get)).split(/^(?=---$)/m);
  const served = (await kubectl('api-versions')).split('\n');
  const manifests = before.map(({ apiVersion, metadata }) =>
    edited(
      documents.find((text) => text.includes(`\n  uid: ${metadata.uid}\n`)),
      served,
      apiVersion,
    ),
  );
  await kubectl('apply -f -', manifests.join(''));
  const after = await read();
  before.find(({ kind }) => kind === 'Job').spec.manualSelector = true;
  for (const [i, object] of before.entries()) {
    assert.notEqual(after[i].metadata.uid, object.metadata.uid);
    assert.deepEqual(comparable(after[i]), comparable(object));
  }
  t.diagnostic(`${before.length} objects of ${new Set(kinds).size} kinds`);
});
