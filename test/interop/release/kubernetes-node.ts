// A single-node cluster with kubeadm's configuration: containerd, the kubelet and the static pod of etcd.
// The rest of the control plane and CoreDNS run as processes, because their images are not available
// everywhere. There is no kube-proxy. Only for use inside node-namespaces.ts.

import assert from 'node:assert/strict';
import { mkdirSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import type { TestContext } from 'node:test';
import { parse } from 'yaml';
import { findCondaProgram } from '../../harness/conda-programs.js';
import { eventually } from '../../harness/eventually.js';
import { findApiServer } from '../../harness/kube-apiserver.js';
import { outputOf } from '../../harness/program-output.js';
import { NODE_ADDRESS, NODE_NAME } from './node-namespaces.js';
import { startServer } from './registry.js';

export const KUBECONFIG = '/etc/kubernetes/super-admin.conf';
export const ETCD_MANIFEST = '/etc/kubernetes/manifests/etcd.yaml';
/** kubeadm chooses etcd's flags by the version in the tag. */
export const GO_TAG = '3.7.0-local';

const missing = (name: string): never => assert.fail(`cannot install ${name} from conda-forge`);
/** The package kubernetes-server includes kubernetes-node, which has the kubelet and kubeadm. */
const BIN = dirname(findApiServer() ?? missing('Kubernetes'));
export const KUBECTL =
  findCondaProgram('kubectl', 'kubernetes-client=1.34.3') ?? missing('kubectl');
const COREDNS = findCondaProgram('coredns', 'coredns=1.8.4') ?? missing('CoreDNS');

export function kubectl(args: string, input?: object): string {
  const options = { input: JSON.stringify(input), env: { KUBECONFIG, HOME: '/run' } };
  return outputOf(KUBECTL, args.split(' '), options).trim();
}

/** In place of a storage driver. The kubelet applies `fsGroup` to a local volume. */
export function createVolume(name: string): void {
  const path = `/var/lib/volumes/${name}`;
  mkdirSync(path, { recursive: true });
  const matchExpressions = [{ key: 'kubernetes.io/hostname', operator: 'In', values: [NODE_NAME] }];
  const spec = {
    capacity: { storage: '8Gi' },
    accessModes: ['ReadWriteOnce'],
    local: { path },
    nodeAffinity: { required: { nodeSelectorTerms: [{ matchExpressions }] } },
  };
  kubectl('create -f -', { apiVersion: 'v1', kind: 'PersistentVolume', metadata: { name }, spec });
}

function write(path: string, content: string | object): string {
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(path, typeof content === 'string' ? content : JSON.stringify(content));
  return path;
}

/** `registry` must have the images pause:latest and etcd:GO_TAG. */
export async function startNode(t: TestContext, registry: string): Promise<void> {
  // As in a pod, a program restarts: kube-controller-manager can exit while etcd is down.
  const loop = ['sh', '-c', 'while :; do "$@"; sleep 1; done', 'sh'];
  const start = (name: string, ...command: readonly string[]): void =>
    startServer(t, `/var/log/${name}.log`, [...loop, ...command]);
  const config = kubeadmConfig(registry, GO_TAG);
  for (const phase of ['certs all', 'kubeconfig all', 'etcd local', 'control-plane all'])
    outputOf(join(BIN, 'kubeadm'), ['init', 'phase', ...phase.split(' '), `--config=${config}`]);
  const [apiServer, ...controllers] = ['apiserver', 'controller-manager', 'scheduler'].map(
    (name) => {
      const path = `/etc/kubernetes/kube-${name}.yaml`;
      renameSync(`/etc/kubernetes/manifests/kube-${name}.yaml`, path);
      const [program, ...args] = parse(readFileSync(path, 'utf8')).spec.containers[0].command;
      return (...more: readonly string[]) => start(program, join(BIN, program), ...args, ...more);
    },
  );
  start('containerd', 'containerd', `--config=${containerdConfig(registry)}`);
  await eventually(() => outputOf('ctr', ['version']));
  const kubeconfig = '--kubeconfig=/etc/kubernetes/kubelet.conf';
  const flags = [`--config=${kubeletConfig()}`, kubeconfig, `--node-ip=${NODE_ADDRESS}`];
  start('kubelet', join(BIN, 'kubelet'), ...flags);

  await eventually(() => outputOf('curl', ['-fsS', 'http://127.0.0.1:2381/readyz']));
  apiServer();
  await eventually(() => kubectl('get --raw /readyz'), 1000);
  for (const controller of controllers) controller('--leader-elect=false');
  const corefile = `cluster.local {\n kubernetes {\n kubeconfig ${KUBECONFIG}\n ttl 30\n }\n cache 30\n}\n`;
  start('coredns', COREDNS, '-conf', write('/run/Corefile', corefile));
  await eventually(() => kubectl(`wait --for=condition=Ready node/${NODE_NAME}`), 1000);
}

/** Lets kubeadm write the static pod for the image `repository`/etcd:`tag`. */
export function writeEtcdManifest(repository: string, tag: string): void {
  const config = `--config=${kubeadmConfig(repository, tag)}`;
  outputOf(join(BIN, 'kubeadm'), ['init', 'phase', 'etcd', 'local', config]);
}

function kubeadmConfig(imageRepository: string, imageTag: string): string {
  const apiVersion = 'kubeadm.k8s.io/v1beta4';
  const kubernetesVersion = outputOf(join(BIN, 'kubeadm'), ['version', '--output=short']).trim();
  const documents = [
    { apiVersion, kind: 'InitConfiguration', localAPIEndpoint: { advertiseAddress: NODE_ADDRESS } },
    {
      apiVersion,
      kind: 'ClusterConfiguration',
      kubernetesVersion,
      etcd: { local: { imageRepository, imageTag } },
    },
  ];
  return write('/run/kubeadm.yaml', documents.map((one) => JSON.stringify(one)).join('\n---\n'));
}

function containerdConfig(registry: string): string {
  const ipam = { type: 'host-local', subnet: '10.244.0.0/24', routes: [{ dst: '0.0.0.0/0' }] };
  const plugins = [{ type: 'bridge', bridge: 'pods', ipam }];
  write('/run/cni-config/pods.conflist', { cniVersion: '1.0.0', name: 'pods', plugins });
  write(`/run/registries/${registry}/hosts.toml`, `[host."https://${registry}"]\n`);
  return write(
    '/run/containerd.toml',
    `version = 2
    disabled_plugins = ["io.containerd.internal.v1.opt"]
    [plugins."io.containerd.grpc.v1.cri"]
    sandbox_image = "${registry}/pause:latest"
    # Lowering a score needs CAP_SYS_RESOURCE, which a container may lack.
    restrict_oom_score_adj = true
    cni = { bin_dir = "/usr/lib/cni", conf_dir = "/run/cni-config" }
    registry = { config_path = "/run/registries" }
    `,
  );
}

function kubeletConfig(): string {
  return write('/run/kubelet.json', {
    apiVersion: 'kubelet.config.k8s.io/v1beta1',
    kind: 'KubeletConfiguration',
    staticPodPath: dirname(ETCD_MANIFEST),
    authentication: {
      x509: { clientCAFile: '/etc/kubernetes/pki/ca.crt' },
      webhook: { enabled: false },
    },
    authorization: { mode: 'AlwaysAllow' },
    clusterDNS: [NODE_ADDRESS],
    clusterDomain: 'cluster.local',
    resolvConf: '',
    syncFrequency: '10s',
    protectKernelDefaults: true,
    makeIPTablesUtilChains: false,
    failSwapOn: false,
    oomScoreAdj: 0,
    // The machine's disk may be fuller than the defaults allow.
    evictionHard: { 'memory.available': '100Mi' },
    imageGCHighThresholdPercent: 100,
  });
}
