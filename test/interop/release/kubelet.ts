// A release step: publishes a release to a local registry as the release workflow does, and runs its
// image and chart on a real kubelet. Usage, as root: node dist/test/interop/release/kubelet.js RELEASE_FOLDER

import assert from 'node:assert/strict';
import { readFileSync, renameSync, writeFileSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { test } from 'node:test';
import { parse } from 'yaml';
import { SERVER_VERSION, versionText } from '../../../src/base/version.js';
import { findCondaProgram } from '../../harness/conda-programs.js';
import { eventually } from '../../harness/eventually.js';
import { MANIFEST } from '../../harness/installed-package.js';
import { findOracles, ROOT } from '../../harness/oracles.js';
import { outputOf } from '../../harness/program-output.js';
import {
  createVolume,
  ETCD_MANIFEST,
  GO_TAG,
  KUBECONFIG,
  kubectl,
  startNode,
  writeEtcdManifest,
} from './kubernetes-node.js';
import { pushSystemImages } from './node-images.js';
import { enterNode, NODE_NAME } from './node-namespaces.js';
import { startRegistry, useOwnBuildah } from './registry.js';

const release = resolve(process.argv[2] ?? assert.fail('name the folder of the release'));
const { version } = MANIFEST;
// Everything is installed first, because the node has no network.
const go = findOracles() ?? assert.fail('Go is needed to build Go etcd');
const HELM = findCondaProgram('helm', 'kubernetes-helm=4.2.0') ?? assert.fail('Helm is missing');
const folder = await enterNode();

const ETCD_POD = `--namespace=kube-system etcd-${NODE_NAME}`;
const KUBEADM_TAG = `${versionText(SERVER_VERSION)}-etcd-ts.${version}`;
const PKI = '/etc/kubernetes/pki/etcd';
const ETCD_TLS = `--cacert=${PKI}/ca.crt --cert=${PKI}/server.crt --key=${PKI}/server.key`;
const HELM_ENV = { HOME: folder, PATH: `${dirname(HELM)}:${process.env.PATH}`, KUBECONFIG };

/** Returns the name of the repository. */
function publish(registry: string): string {
  const { jobs } = parse(readFileSync(join(ROOT, '.github/workflows/release.yml'), 'utf8'));
  const step = jobs.publish.steps.find(({ name }) => name === 'Push the image and the chart');
  const env = {
    ...process.env,
    ...HELM_ENV,
    REGISTRY: registry,
    GITHUB_REPOSITORY: 'Owner/etcd-ts',
    GITHUB_REF_NAME: `v${version}`,
    RUNNER_TEMP: folder,
  };
  outputOf('bash', ['-ec', step.run], { cwd: release, env });
  return `${registry}/owner/etcd-ts`;
}

function helm(args: string): string {
  return outputOf(HELM, args.split(' '), { env: { ...process.env, ...HELM_ENV } });
}

/** Changes only the image in kubeadm's manifest. */
function changeImage(image: string): void {
  const manifest = readFileSync(ETCD_MANIFEST, 'utf8').replace(/image: .*/, `image: ${image}`);
  // The kubelet would also run a temporary file in its own folder.
  writeFileSync('/etc/kubernetes/etcd.yaml', manifest);
  renameSync('/etc/kubernetes/etcd.yaml', ETCD_MANIFEST);
}

async function untilStaticPodRuns(image: string): Promise<void> {
  // Two waits, because each can take a minute: the kubelet's requests hang while etcd is down.
  const containers = () => outputOf('ctr', ['--namespace=k8s.io', 'containers', 'list']);
  await eventually(() => assert.ok(containers().includes(`${image} `), containers()), 1000);
  await eventually(() => {
    const { spec, status } = JSON.parse(kubectl(`get pod ${ETCD_POD} --output=json`));
    const [{ ready, restartCount, image: running }] = status.containerStatuses;
    assert.deepEqual(
      [spec.containers[0].image, running, ready, restartCount],
      [image, image, true, 0],
    );
  }, 1000);
}

test('on a kubelet', async (t) => {
  const registry = await startRegistry(t, folder);
  const repository = publish(registry);
  pushSystemImages(useOwnBuildah(t, folder), registry, go);
  await startNode(t, registry);

  await t.test("kubeadm's static pod switches from Go etcd, back, and again", async () => {
    const ours = `${repository}/etcd:${KUBEADM_TAG}`;
    const names: string[] = [];
    for (const image of [`${registry}/etcd:${GO_TAG}`, ours, `${registry}/etcd:${GO_TAG}`, ours]) {
      // The last time, kubeadm chooses the flags for the release's tag.
      if (names.length === 3) writeEtcdManifest(repository, KUBEADM_TAG);
      else changeImage(image);
      await untilStaticPodRuns(image);
      const about = kubectl(`exec ${ETCD_POD} -- etcd --version`);
      assert.equal(about.includes(`etcd-ts Release: ${version}`), image === ours);
      names.push(`step-${names.length}`);
      kubectl(`create configmap ${names.at(-1)}`);
      // From etcd itself, because the API server has a cache.
      const prefix = '/registry/configmaps/default/step-';
      const keys = kubectl(
        `exec ${ETCD_POD} -- etcdctl ${ETCD_TLS} get --prefix --keys-only ${prefix}`,
      );
      assert.deepEqual(keys.match(/step-\d+/g), names);
    }
  });

  await t.test(
    "the chart's pods form a cluster, and keep it through a rolling update",
    async () => {
      const inChart = (args: string): string => kubectl(`--namespace=chart ${args}`);
      const assertHealthy = async (pods: readonly string[]): Promise<void> => {
        for (const name of ['db', 'db-replica'])
          inChart(`rollout status statefulset/${name} --timeout=6m`);
        for (const pod of pods)
          assert.equal(inChart(`exec ${pod} -- etcdctl get a --print-value-only`), 'b');
        assert.equal(inChart('exec db-0 -- etcdctl member list').split('\n').length, pods.length);
        await eventually(() => inChart('exec db-0 -- etcdctl doctor'), 1000);
      };
      const pods = ['db-0', 'db-1', 'db-2', 'db-replica-0'];
      const uids = (): string[] =>
        inChart('get pods --output=jsonpath={..metadata.uid}').split(' ');
      for (const pod of pods) createVolume(pod);
      kubectl('create namespace chart');
      kubectl('label namespace chart pod-security.kubernetes.io/enforce=restricted');
      const chart = `db oci://${repository}/charts/etcd-ts --version=${version} --namespace=chart`;
      const values = [
        `image.repository=${repository},allowOpenPorts=true`,
        'voters.antiAffinity=preferred,voters.cpu=100m,voters.memoryMiB=512',
        'replicas.count=1,replicas.cpu=100m,replicas.memoryMiB=512',
      ];
      helm(`install ${chart} --set=${values.join()}`);
      inChart('rollout status statefulset/db --timeout=6m');
      assert.equal(inChart('exec db-0 -- etcdctl put a b'), 'OK');
      await assertHealthy(pods);

      const before = uids();
      helm(`upgrade ${chart} --reuse-values --set=autoReclaim=true`);
      await assertHealthy(pods);
      assert.equal(new Set([...before, ...uids()]).size, 2 * pods.length);
    },
  );
});
