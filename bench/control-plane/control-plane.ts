// kube-apiserver, kube-controller-manager and kube-scheduler on a TLS cluster, and what they notice of it.

import assert from 'node:assert/strict';
import type { ChildProcess } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { ApiServer, findApiServer } from '../../test/harness/kube-apiserver.js';
import type { TlsCluster } from '../load/tls-cluster.js';
import { hasExited, type Programs } from '../load/programs.js';
import { errorKind, LOST_LEASE, loggedErrors, RELIST } from './verdict.js';

/** Nodes without a kubelet would be tainted and drained. */
const COMPONENTS: Readonly<Record<string, readonly string[]>> = {
  'kube-controller-manager': ['--controllers=*,-nodelifecycle'],
  'kube-scheduler': [],
};

export class ControlPlane {
  readonly api: ApiServer;
  private readonly programs: Programs;
  private readonly components = new Map<string, ChildProcess>();
  private logOffset = 0;
  private lists = 0;

  static async start(programs: Programs, { urls, files }: TlsCluster): Promise<ControlPlane> {
    const api = await ApiServer.start(programs, programs.folder, urls.join(), {
      'etcd-cafile': files.ca,
      'etcd-certfile': files.cert,
      'etcd-keyfile': files.key,
      'etcd-compaction-interval': '0',
      'disable-admission-plugins': 'TaintNodesByCondition',
    });
    return new ControlPlane(programs, api);
  }

  private constructor(programs: Programs, api: ApiServer) {
    this.programs = programs;
    this.api = api;
    for (const name of Object.keys(COMPONENTS)) this.startComponent(name);
  }

  /** The symptoms since the last call. A component exits when it loses its leader lease, and is restarted here. */
  async takeSymptoms(isKill: boolean): Promise<string[]> {
    const exited = [...this.components].filter(([, child]) => hasExited(child));
    for (const [name] of exited) this.startComponent(name);
    return [
      ...exited.map(() => LOST_LEASE),
      ...Array(await this.takeRelists()).fill(RELIST),
      ...loggedErrors(this.takeLog()).map((text) => `logged: ${errorKind(text, isKill)}`),
    ];
  }

  private takeLog(): string {
    const log = readFileSync(this.api.logPath, 'utf8');
    const start = this.logOffset;
    this.logOffset = log.lastIndexOf('\n') + 1;
    return log.slice(start, this.logOffset);
  }

  private async takeRelists(): Promise<number> {
    const { text } = await this.api.call('GET', '/metrics');
    const counts = [...text.matchAll(/^apiserver_watch_cache_initializations_total\S* (\d+)$/gm)];
    assert.ok(counts.length > 0, 'kube-apiserver does not report the lists of its watch caches');
    const before = this.lists;
    this.lists = counts.reduce((sum, [, count]) => sum + Number(count), 0);
    return this.lists - before;
  }

  private startComponent(name: string): void {
    const kubeconfig = join(this.programs.folder, `${name}.conf`);
    this.api.writeKubeconfig(kubeconfig);
    const flags = [`--kubeconfig=${kubeconfig}`, '--secure-port=0', ...COMPONENTS[name]];
    this.components.set(
      name,
      this.programs.start(join(dirname(findApiServer() ?? ''), name), flags),
    );
  }
}
