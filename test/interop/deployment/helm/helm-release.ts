// A release named db in its own namespace of a test cluster, and what an operator does with it.

import assert from 'node:assert/strict';
import { eventually } from '../../../harness/eventually.js';
import { CHART, helm } from './helm.js';
import type { KubernetesCluster } from './kubernetes-cluster.js';
import type { Manifest, RunningPod } from './running-pod.js';

export class Release {
  readonly domain: string;
  readonly cluster: KubernetesCluster;
  /** The flags that select the namespace in helm and kubectl. */
  readonly target: readonly string[];
  private readonly namespace: string;

  /** The namespace enforces the restricted Pod Security Standard. */
  static async create(cluster: KubernetesCluster, name: string): Promise<Release> {
    const labels = { 'pod-security.kubernetes.io/enforce': 'restricted' };
    await cluster.call('POST', '/api/v1/namespaces', { metadata: { name, labels } });
    const release = new Release(cluster, name);
    await eventually(() => release.call('GET', 'serviceaccounts/default'));
    return release;
  }

  private constructor(cluster: KubernetesCluster, namespace: string) {
    this.cluster = cluster;
    this.namespace = namespace;
    this.target = [`--kubeconfig=${cluster.kubeconfig}`, `--namespace=${namespace}`];
    this.domain = `db-members.${namespace}.svc.cluster.local`;
  }

  call(method: string, path: string, body?: object): Promise<Manifest> {
    const group = path.startsWith('statefulsets') ? 'apis/apps' : 'api';
    return this.cluster.call(method, `/${group}/v1/namespaces/${this.namespace}/${path}`, body);
  }

  helm(args: readonly string[], values: readonly string[] = []): Promise<string> {
    return helm([...args, ...this.target], values);
  }

  install(chart: string, ...values: readonly string[]): Promise<string> {
    return this.helm(['install', 'db', chart], ['image.repository=etcd-ts', ...values]);
  }

  upgrade(...values: readonly string[]): Promise<string> {
    return this.helm(['upgrade', 'db', CHART, '--reuse-values'], values);
  }

  pods(): RunningPod[] {
    return [...this.cluster.pods.values()].filter(({ dnsName }) => dnsName.endsWith(this.domain));
  }

  pod(name: string): RunningPod {
    return this.cluster.pods.get(`${this.namespace}/${name}`) ?? assert.fail(`no pod ${name}`);
  }

  /** Like `kubectl exec`; returns stdout. */
  async exec(pod: string, ...command: readonly string[]): Promise<string> {
    const { status, stdout, stderr } = await this.pod(pod).container.exec(command);
    assert.equal(status, 0, `${command.join(' ')}: ${stderr}`);
    return stdout.trim();
  }

  /** Like `kubectl rollout status`. */
  untilRolledOut(): Promise<void> {
    return eventually(async () => {
      for (const { metadata, spec, status } of (await this.call('GET', 'statefulsets')).items) {
        const pods = this.pods().filter(({ manifest }) =>
          new RegExp(`^${metadata.name}-\\d`).test(manifest.metadata.name),
        );
        const isDone = ({ isReady, manifest }: RunningPod): boolean =>
          isReady && manifest.metadata.labels['controller-revision-hash'] === status.updateRevision;
        const logs = pods.map((pod) => (isDone(pod) ? '' : pod.log.slice(-2000))).join('\n');
        assert.equal(status.observedGeneration, metadata.generation);
        assert.ok(pods.length === spec.replicas && pods.every(isDone), `not ready:\n${logs}`);
      }
    });
  }

  untilLogged(pod: string, pattern: RegExp): Promise<void> {
    return eventually(() => assert.match(this.pod(pod).log, pattern));
  }

  /** Resolves when the pod's successor has been scheduled. */
  async deletePod(name: string): Promise<void> {
    const old = this.pod(name);
    await this.call('DELETE', `pods/${name}`);
    await eventually(() => assert.ok(this.pod(name) !== old, `${name} is still running`));
  }

  async loseVolume(pod: string): Promise<void> {
    await this.call('DELETE', `persistentvolumeclaims/data-${pod}`);
    await this.deletePod(pod);
  }
}
