// kube-apiserver, kube-controller-manager and kube-scheduler on a TLS cluster, and what they notice of it.

import assert from 'node:assert/strict';
import type { ChildProcess } from 'node:child_process';
import { mkdirSync, readFileSync } from 'node:fs';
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
  readonly apis: readonly ApiServer[];
  private readonly programs: Programs;
  private readonly components = new Map<string, ChildProcess>();
  private readonly logOffsets = new Map<ApiServer, number>();
  private lists = 0;

  /** With `isLocal`, each member has a kube-apiserver that knows only this member, as under kubeadm. */
  static async start(
    programs: Programs,
    { urls, files }: TlsCluster,
    isLocal: boolean,
  ): Promise<ControlPlane> {
    const apis: ApiServer[] = [];
    for (const [at, endpoints] of (isLocal ? urls : [urls.join()]).entries()) {
      const folder = at === 0 ? programs.folder : join(programs.folder, `apiserver-${at}`);
      mkdirSync(folder, { recursive: true });
      const flags = {
        'etcd-cafile': files.ca,
        'etcd-certfile': files.cert,
        'etcd-keyfile': files.key,
        'etcd-compaction-interval': '0',
        'disable-admission-plugins': 'TaintNodesByCondition',
      };
      apis.push(await ApiServer.start(programs, folder, endpoints, flags));
    }
    return new ControlPlane(programs, apis);
  }

  private constructor(programs: Programs, apis: readonly ApiServer[]) {
    this.programs = programs;
    this.apis = apis;
    for (const name of Object.keys(COMPONENTS)) this.startComponent(name);
  }

  /** The symptoms since the last call. A component exits when it loses its leader lease, and is restarted here. */
  async takeSymptoms(isKill: boolean): Promise<string[]> {
    const exited = [...this.components].filter(([, child]) => hasExited(child));
    for (const [name] of exited) this.startComponent(name);
    return [
      ...exited.map(() => LOST_LEASE),
      ...Array(await this.takeRelists()).fill(RELIST),
      ...loggedErrors(this.apis.map((api) => this.takeLog(api)).join('')).map(
        (text) => `logged: ${errorKind(text, isKill)}`,
      ),
    ];
  }

  private takeLog(api: ApiServer): string {
    const log = readFileSync(api.logPath, 'utf8');
    const [start, end] = [this.logOffsets.get(api) ?? 0, log.lastIndexOf('\n') + 1];
    this.logOffsets.set(api, end);
    return log.slice(start, end);
  }

  private async takeRelists(): Promise<number> {
    const before = this.lists;
    this.lists = 0;
    for (const api of this.apis) {
      const { text } = await api.call('GET', '/metrics');
      const counts = [...text.matchAll(/^apiserver_watch_cache_initializations_total\S* (\d+)$/gm)];
      assert.ok(counts.length > 0, 'kube-apiserver does not report the lists of its watch caches');
      for (const [, count] of counts) this.lists += Number(count);
    }
    return this.lists - before;
  }

  private startComponent(name: string): void {
    const kubeconfig = join(this.programs.folder, `${name}.conf`);
    this.apis[0].writeKubeconfig(kubeconfig);
    const flags = [`--kubeconfig=${kubeconfig}`, '--secure-port=0', ...COMPONENTS[name]];
    this.components.set(
      name,
      this.programs.start(join(dirname(findApiServer() ?? ''), name), flags),
    );
  }
}
