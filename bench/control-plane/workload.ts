// What the users of a control plane do: they rewrite and list objects, and scale a Deployment.
// The nodes have no kubelet, so pods are scheduled and deleted without running.

import assert from 'node:assert/strict';
import { setTimeout as pause } from 'node:timers/promises';
import { type ApiServer, CONFIG_MAPS } from '../../test/harness/kube-apiserver.js';

const DEPLOYMENTS = '/apis/apps/v1/namespaces/default/deployments';
const PODS = '/api/v1/namespaces/default/pods';
const NODES = 5;
const WRITERS = 8;
const WRITE_PAUSE_MS = 200;
const LIST_PAUSE_MS = 500;
const SCALE_PAUSE_MS = 3000;
const REPLICAS = { low: 10, high: 30, final: 35 };
/** Like leases, events, pods and nodes. Every hundredth object is as large as a Helm release. */
const SIZES_BYTES = [500, 1000, 2000, 4000, 8000, 12_000];
const LARGE_BYTES = 200_000;

export class Workload {
  requests = 0;
  slowestWriteMs = 0;
  /** The error texts of failed requests. The caller removes those that it has counted. */
  readonly failures: string[] = [];
  private readonly apis: readonly ApiServer[];
  private readonly api: ApiServer;
  private readonly objects: number;
  private readonly loops: Promise<void>[] = [];
  private isStopped = false;

  constructor(apis: readonly ApiServer[], objects: number) {
    this.apis = apis;
    this.api = apis[0];
    this.objects = objects;
  }

  async fill(): Promise<void> {
    const status = { capacity: { cpu: '64', memory: '256Gi', pods: '110' } };
    for (let index = 0; index < NODES; index++)
      await this.create('/api/v1/nodes', { metadata: { name: `node-${index}` }, status });
    let next = 0;
    const writer = async (): Promise<void> => {
      while (next < this.objects) await this.create(CONFIG_MAPS, configMap(next++, 0));
    };
    await Promise.all(Array.from({ length: 4 * WRITERS }, writer));
    await this.create(DEPLOYMENTS, deployment());
    await this.untilScheduled(REPLICAS.low);
  }

  start(): void {
    for (let writer = 0; writer < WRITERS; writer++) {
      this.repeat(WRITE_PAUSE_MS, (round) => {
        const object = configMap((round * WRITERS + writer) % this.objects, round + 1);
        return this.request('PUT', `${CONFIG_MAPS}/${object.metadata.name}`, object);
      });
    }
    this.repeat(LIST_PAUSE_MS, () => this.request('GET', PODS));
    this.repeat(LIST_PAUSE_MS, () => this.request('GET', `${DEPLOYMENTS}/web`));
    this.repeat(SCALE_PAUSE_MS, (round) => this.scale(round % 2 ? REPLICAS.low : REPLICAS.high));
  }

  async stop(): Promise<void> {
    this.isStopped = true;
    await Promise.all(this.loops);
  }

  /** Throws unless the controllers and the scheduler still follow a change. */
  async assertConverges(): Promise<void> {
    await this.scale(REPLICAS.final);
    await this.untilScheduled(REPLICAS.final);
  }

  private repeat(pauseMs: number, action: (round: number) => Promise<void>): void {
    const loop = async (): Promise<void> => {
      for (let round = 0; !this.isStopped; await pause(pauseMs)) await action(round++);
    };
    this.loops.push(loop());
  }

  private scale(replicas: number): Promise<void> {
    const scale = { metadata: { name: 'web' }, spec: { replicas } };
    return this.request('PUT', `${DEPLOYMENTS}/web/scale`, scale);
  }

  private async request(method: 'GET' | 'PUT', path: string, body?: object): Promise<void> {
    const startMs = performance.now();
    const api = this.apis[this.requests++ % this.apis.length];
    const { status, text } = await api.call(method, path, body);
    if (method === 'PUT')
      this.slowestWriteMs = Math.max(this.slowestWriteMs, performance.now() - startMs);
    if (status === 200) return;
    this.failures.push(text.startsWith('{') ? JSON.parse(text).message : text || 'no response');
  }

  private async create(path: string, object: object): Promise<void> {
    const { status, text } = await this.api.call('POST', path, object);
    assert.equal(status, 201, text);
  }

  private untilScheduled(count: number): Promise<void> {
    return this.api.until(`${count} pods are scheduled`, async () => {
      const { status, text } = await this.api.call('GET', `${PODS}?fieldSelector=spec.nodeName!=`);
      const pods: { metadata: object }[] = status === 200 ? JSON.parse(text).items : [];
      // Only a kubelet would finish a deletion that a kill has interrupted.
      return pods.filter(({ metadata }) => !('deletionTimestamp' in metadata)).length === count;
    });
  }
}

function configMap(index: number, version: number): { metadata: { name: string }; data: object } {
  const sizeBytes = index % 100 === 0 ? LARGE_BYTES : SIZES_BYTES[index % SIZES_BYTES.length];
  return {
    metadata: { name: `object-${index}` },
    data: { text: `${version}`.padEnd(sizeBytes, 'x') },
  };
}

function deployment(): object {
  const labels = { app: 'web' };
  const env = Array.from({ length: 30 }, (_, at) => ({
    name: `SETTING_${at}`,
    value: 'x'.repeat(60),
  }));
  const spec = {
    terminationGracePeriodSeconds: 0,
    containers: [{ name: 'web', image: 'web', env }],
  };
  return {
    metadata: { name: 'web' },
    spec: {
      replicas: REPLICAS.low,
      selector: { matchLabels: labels },
      template: { metadata: { labels }, spec },
    },
  };
}
