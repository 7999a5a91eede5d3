// A Kubernetes cluster for tests: the real kube-apiserver and kube-controller-manager, and a stand-in
// for the scheduler and the kubelet that runs every pod from one image. Services do not route traffic.

import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { dirname, join } from 'node:path';
import type { TestContext } from 'node:test';
import { setTimeout as pause } from 'node:timers/promises';
import { MemberProcess } from '../../../harness/member-process.js';
import { temporaryFolder } from '../../../harness/folders.js';
import { ApiServer, findApiServer } from '../../../harness/kube-apiserver.js';
import { OUR_ETCD } from '../../../harness/oracles.js';
import type { Image } from '../../../harness/image.js';
import { NODE_ADDRESS, PodNetwork } from './pod-network.js';
import { type Manifest, NotFound, type PodHost, RunningPod } from './running-pod.js';

const SYNC_MS = 400;
const CONTROLLERS = 'statefulset,pvc-protection,serviceaccount,garbagecollector';

export class KubernetesCluster implements PodHost {
  readonly folder: string;
  readonly image: Image;
  readonly network: PodNetwork;
  readonly kubeconfig: string;
  /** By `NAMESPACE/NAME`. */
  readonly pods = new Map<string, RunningPod>();
  /** Called before a deleted pod receives SIGTERM. */
  onTerminate: (pod: RunningPod) => void = () => undefined;
  private readonly terminating = new Set<string>();
  private api: ApiServer | undefined;
  private syncing: Promise<void> | undefined;
  private isStopped = false;

  /** `featureGates` are those of kube-controller-manager. */
  static async start(t: TestContext, image: Image, dnsCacheMs: number, featureGates = '') {
    const cluster = new KubernetesCluster(temporaryFolder(t, 'kubernetes'), image, dnsCacheMs);
    t.after(() => cluster.stop());
    await cluster.network.start();
    await cluster.startControlPlane(t, featureGates);
    cluster.syncing = cluster.sync();
    return cluster;
  }

  private constructor(folder: string, image: Image, dnsCacheMs: number) {
    this.folder = folder;
    this.image = image;
    this.network = new PodNetwork(folder, dnsCacheMs);
    this.kubeconfig = join(folder, 'kubeconfig');
  }

  async call(method: string, path: string, body?: object): Promise<Manifest> {
    const { status, text } = await this.api.call(method, path, body);
    const outcome = `${method} ${path}: ${status} ${text}`;
    if (status === 404) throw new NotFound(outcome);
    assert.ok(status >= 200 && status < 300, outcome);
    return JSON.parse(text);
  }

  private async startControlPlane(t: TestContext, featureGates: string): Promise<void> {
    const store = new MemberProcess({ binary: OUR_ETCD, dataDir: join(this.folder, 'store') });
    t.after(() => store.kill9());
    await store.start();
    this.api = await ApiServer.start(t, this.folder, store.clientUrl, {
      'advertise-address': NODE_ADDRESS,
      'etcd-compaction-interval': '0',
    });
    this.api.writeKubeconfig(this.kubeconfig);
    const flags = [`--kubeconfig=${this.kubeconfig}`, `--controllers=${CONTROLLERS}`];
    const manager = spawn(
      join(dirname(findApiServer()), 'kube-controller-manager'),
      [...flags, '--leader-elect=false', '--secure-port=0', `--feature-gates=${featureGates}`],
      { stdio: 'ignore' },
    );
    t.after(() => manager.kill('SIGKILL'));
  }

  /**
   * Never rejects, because the later hooks that stop the control plane would not run. An earlier
   * failure of a pod or of the scheduler has failed the test as an unhandled rejection.
   */
  private async stop(): Promise<void> {
    this.isStopped = true;
    await Promise.allSettled([this.syncing]);
    await Promise.allSettled([...this.pods.values()].map((pod) => pod.stop('SIGKILL')));
    this.network.stop();
  }

  private async sync(): Promise<void> {
    for (; !this.isStopped; await pause(SYNC_MS)) {
      for (const pod of (await this.call('GET', '/api/v1/pods')).items) {
        const { namespace, name, uid, deletionTimestamp } = pod.metadata;
        if (deletionTimestamp === undefined) {
          if (pod.spec.nodeName === undefined) await this.schedule(pod);
        } else if (this.pods.get(`${namespace}/${name}`)?.manifest.metadata.uid === uid) {
          if (!this.terminating.has(uid)) void this.terminate(pod);
        }
      }
    }
  }

  /** A pod stays pending while one of its claims is missing or being deleted. */
  private async schedule(pod: Manifest): Promise<void> {
    const { namespace, name, uid } = pod.metadata;
    const base = `/api/v1/namespaces/${namespace}`;
    const { items } = await this.call('GET', `${base}/persistentvolumeclaims`);
    const usable = items.flatMap(({ metadata }) =>
      metadata.deletionTimestamp ? [] : metadata.name,
    );
    const claims = pod.spec.volumes.flatMap((each) => each.persistentVolumeClaim?.claimName ?? []);
    if (!claims.every((claim) => usable.includes(claim))) return;
    const binding = { metadata: { name, uid }, target: { name: 'node' } };
    const { status } = await this.api.call('POST', `${base}/pods/${name}/binding`, binding);
    if (status === 201) this.pods.set(`${namespace}/${name}`, new RunningPod(this, pod));
  }

  private async terminate({ metadata: { namespace, name, uid } }: Manifest): Promise<void> {
    const pod = this.pods.get(`${namespace}/${name}`);
    this.terminating.add(uid);
    this.onTerminate(pod);
    const graceMs = pod.manifest.spec.terminationGracePeriodSeconds * 1000;
    const kill = setTimeout(() => pod.container?.stop('SIGKILL'), graceMs);
    await pod.stop('SIGTERM');
    clearTimeout(kill);
    this.pods.delete(`${namespace}/${name}`);
    const options = { gracePeriodSeconds: 0, preconditions: { uid } };
    await this.api.call('DELETE', `/api/v1/namespaces/${namespace}/pods/${name}`, options);
  }
}
