// Limits the disk reads of a process, as a cloud volume does. Needs root. With cgroup v2, the process
// must already have a cgroup of its own, with the `io` controller.

import { execFileSync } from 'node:child_process';
import { existsSync, mkdirSync, readFileSync, rmdirSync, writeFileSync } from 'node:fs';

const V1_ROOT = '/sys/fs/cgroup/blkio';

/** Returns the function to call when the process has exited. */
export function limitReads(pid: number, folder: string, perSecond: number): () => void {
  const device = diskOf(folder);
  if (!existsSync(V1_ROOT)) {
    const own = readFileSync(`/proc/${pid}/cgroup`, 'utf8').trim().replace('0::', '');
    writeFileSync(`/sys/fs/cgroup${own}/io.max`, `${device} riops=${perSecond}`);
    return () => undefined;
  }
  const group = `${V1_ROOT}/etcd-bench-${pid}`;
  mkdirSync(group);
  writeFileSync(`${group}/blkio.throttle.read_iops_device`, `${device} ${perSecond}`);
  writeFileSync(`${group}/cgroup.procs`, String(pid));
  return () => rmdirSync(group);
}

/** The major and minor number. The kernel limits only whole disks. */
function diskOf(folder: string): string {
  const device = execFileSync('findmnt', ['-nfo', 'MAJ:MIN', '-T', folder], {
    encoding: 'utf8',
  }).trim();
  const path = `/sys/dev/block/${device}`;
  return existsSync(`${path}/partition`) ? readFileSync(`${path}/../dev`, 'utf8').trim() : device;
}
