// The memory limit that cgroups put on this process. Node reads only the process's own cgroup, but the
// limit of every ancestor applies too: a systemd slice, or a Kubernetes pod.
// Source: the kernel's cgroup-v1/memory.rst and cgroup-v2.rst; proc_pid_mountinfo(5).

import { posix } from 'node:path';

/** Infinity without a limit. `read` returns a file's text, or '' if it cannot be read. */
export function cgroupMemoryLimitBytes(read: (path: string) => string): number {
  const groups = read('/proc/self/cgroup');
  const v1 = /^\d+:(?:[^:\n]*,)?memory(?:,[^:\n]*)?:(.*)$/m.exec(groups)?.[1];
  const group = v1 ?? /^0::(.*)$/m.exec(groups)?.[1];
  if (group === undefined) return Number.POSITIVE_INFINITY;
  const type = v1 === undefined ? / - cgroup2 / : / - cgroup \S+ (\S*,)?memory(,|$)/;
  const mounts = read('/proc/self/mountinfo').split('\n');
  const folders = mounts.filter((line) => type.test(line)).flatMap((line) => ancestry(line, group));
  const limits = folders.flatMap((folder) =>
    v1 === undefined
      ? [read(`${folder}/memory.max`), read(`${folder}/memory.high`)]
      : // This includes the ancestors that a container's mount hides.
        (/^hierarchical_memory_limit (\d+)/m.exec(read(`${folder}/memory.stat`))?.slice(1) ?? []),
  );
  return Math.min(...limits.map(Number).filter((bytes) => bytes > 0));
}

/** The directories of `group` and of its ancestors that a line of mountinfo makes visible. */
function ancestry(mount: string, group: string): string[] {
  const [, , , root = '/', mountPoint = ''] = mount.split(' ');
  const names = posix.relative(root, group).split('/').filter(Boolean);
  if (names[0] === '..') return [];
  return [mountPoint, ...names.map((_, at) => posix.join(mountPoint, ...names.slice(0, at + 1)))];
}
