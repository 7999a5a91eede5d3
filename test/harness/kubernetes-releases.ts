// The releases of kube-apiserver that run the switch, kill, tenant and recovery tests.

import { findApiServer } from './kube-apiserver.js';
import { built, hasGo } from './oracles.js';

export interface KubernetesRelease {
  readonly version: string;
  readonly usesRangeStream: boolean;
  /** Installs or builds kube-apiserver; undefined if the tools for that are missing. */
  readonly findProgram: () => string | undefined;
}

const SOURCE = {
  module: 'kube-apiserver',
  goPackage: 'k8s.io/kubernetes/cmd/kube-apiserver',
  // The build is faster without optimization. The standard library is already compiled with it.
  command: ['build', '-gcflags=all=-N -l -dwarf=false', '-gcflags=std='],
};

export const KUBERNETES_1_37: KubernetesRelease = {
  version: '1.37',
  usesRangeStream: true,
  findProgram: () => (hasGo() ? built('kube-apiserver', SOURCE) : undefined),
};

export const KUBERNETES_RELEASES: readonly KubernetesRelease[] = [
  { version: '1.34', usesRangeStream: false, findProgram: findApiServer },
  KUBERNETES_1_37,
];

/** The RangeStream calls that the member has received, or the messages that it has sent in them. */
export async function rangeStreamCount(
  { clientUrl }: { readonly clientUrl: string },
  counter: 'started' | 'msg_sent',
): Promise<number> {
  const metrics = await (await fetch(`${clientUrl}/metrics`)).text();
  const sample = new RegExp(`^grpc_server_${counter}_total.*"RangeStream".* (\\d+)$`, 'm');
  return Number(sample.exec(metrics)?.[1] ?? 0);
}
