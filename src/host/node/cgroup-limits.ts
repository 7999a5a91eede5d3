// The memory and CPU limits that cgroups put on this process. Node reads only the process's own cgroup, but the
// limit of every ancestor applies too: a systemd slice, or a Kubernetes pod.
// Source: the kernel's cgroup-v1/memory.rst, sched-bwc.rst and cgroup-v2.rst; proc_pid_mountinfo(5).

import { posix } from 'node:path';

/** Returns a file's text, or '' if it cannot be read. */
type Read = (path: string) => string;

/** Infinity without a limit. */
export function cgroupMemoryLimitBytes(read: Read): number {
  const { isV1, folders } = foldersOf('memory', read);
  const limits = folders.flatMap((folder) =>
    isV1
      ? // This includes the ancestors that a container's mount hides.
        (/^hierarchical_memory_limit (\d+)/m.exec(read(`${folder}/memory.stat`))?.slice(1) ?? [])
      : [read(`${folder}/memory.max`), read(`${folder}/memory.high`)],
  );
  return Math.min(...limits.map(Number).filter((bytes) => bytes > 0));
}

/** In cores; Infinity without a limit. `os.availableParallelism` can miss it. */
export function cgroupCpuLimit(read: Read): number {
  const { isV1, folders } = foldersOf('cpu', read);
  const limits = folders.map((folder) => {
    const [quota, period] = isV1
      ? [read(`${folder}/cpu.cfs_quota_us`), read(`${folder}/cpu.cfs_period_us`)]
      : read(`${folder}/cpu.max`).split(' ');
    return Number(quota) / Number(period);
  });
  return Math.min(...limits.filter((cores) => cores > 0));
}

function foldersOf(controller: string, read: Read): { isV1: boolean; folders: string[] } {
  const groups = read('/proc/self/cgroup');
  const v1Group = new RegExp(`^\\d+:(?:[^:\\n]*,)?${controller}(?:,[^:\\n]*)?:(.*)$`, 'm');
  const v1 = v1Group.exec(groups)?.[1];
  const isV1 = v1 !== undefined;
  const group = v1 ?? /^0::(.*)$/m.exec(groups)?.[1];
  if (group === undefined) return { isV1, folders: [] };
  const type = isV1 ? new RegExp(` - cgroup \\S+ (\\S*,)?${controller}(,|$)`) : / - cgroup2 /;
  const mounts = read('/proc/self/mountinfo').split('\n');
  const folders = mounts.filter((line) => type.test(line)).flatMap((line) => ancestry(line, group));
  return { isV1, folders };
}

/** The directories of `group` and of its ancestors that a line of mountinfo makes visible. */
function ancestry(mount: string, group: string): string[] {
  const [, , , root = '/', mountPoint = ''] = mount.split(' ');
  const names = posix.relative(root, group).split('/').filter(Boolean);
  if (names[0] === '..') return [];
  return [mountPoint, ...names.map((_, at) => posix.join(mountPoint, ...names.slice(0, at + 1)))];
}
