// Gives each process of a command a CPU limit of its own, as a container has. Needs root and a
// writable cgroup file system, v1 or v2.

import { existsSync, mkdirSync, readdirSync, rmdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

/** The default of Kubernetes and Docker. */
const PERIOD_US = 100_000;
const V1_ROOT = '/sys/fs/cgroup/cpu';

export interface CpuLimit {
  /** Runs the command that follows it under the limit. */
  readonly prefix: readonly string[];
  /** Call it when the processes have exited. */
  remove(): void;
}

export function cpuLimit(millicores: number): CpuLimit {
  const isV1 = existsSync(join(V1_ROOT, 'cpu.cfs_quota_us'));
  const parent = join(isV1 ? V1_ROOT : '/sys/fs/cgroup', `etcd-bench-${process.pid}`);
  mkdirSync(parent);
  if (!isV1) writeFileSync(join(parent, 'cgroup.subtree_control'), '+cpu');
  const script = [
    'set -e',
    `mkdir ${parent}/$$`,
    `echo ${(millicores * PERIOD_US) / 1000} > ${parent}/$$/${isV1 ? 'cpu.cfs_quota_us' : 'cpu.max'}`,
    `echo $$ > ${parent}/$$/cgroup.procs`,
    'exec "$@"',
  ];
  return {
    prefix: ['/bin/sh', '-c', script.join('\n'), 'sh'],
    remove(): void {
      for (const entry of readdirSync(parent, { withFileTypes: true }))
        if (entry.isDirectory()) rmdirSync(join(parent, entry.name));
      rmdirSync(parent);
    },
  };
}
