// Runs this machine's systemd as PID 1 of a container, with no units except those of the test.
//
// The container has its own namespaces, cgroup and root directory. It sees /usr through a writable
// layer in memory, and the checkout at /opt/etcd. Kernel settings are read-only. It needs root.

import assert from 'node:assert/strict';
import { spawn, spawnSync } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { existsSync, mkdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { TestContext } from 'node:test';
import { eventually } from './eventually.js';
import { ROOT } from './oracles.js';
import { run } from './own-namespaces.js';

const SYSTEMD = '/lib/systemd/systemd';
export const UNITS = '/etc/systemd/system';

/** Runs a script in a container, and returns its output or throws. */
export interface Shell {
  (script: string): string;
  /** Of the container's systemd. */
  readonly pid: string;
  /** The start of a command line that runs a program in the container. */
  readonly enter: readonly string[];
}

const SETUP = `
mount -t tmpfs -o mode=755 tmpfs /mnt; cd /mnt
mkdir -p usr .upper .work .old proc sys dev run root opt/etcd var/lib var/log .${UNITS}/service.d
mkdir -m 1777 tmp var/tmp
mount -t overlay -o lowerdir=/usr,upperdir=.upper,workdir=.work overlay usr
for name in bin sbin lib lib64; do ln -s usr/$name $name; done
mount --bind -o ro "$1" opt/etcd
rm -f usr/local/bin/node; touch usr/local/bin/node; mount --bind -o ro "$2" usr/local/bin/node
ln -sf /opt/etcd/bin/etcd /opt/etcd/bin/etcdctl usr/local/bin/; ln -sf /opt/etcd/bin/etcd usr/bin/
mount -t proc proc proc; mount --bind -o ro proc/sys proc/sys
mount -t sysfs -o ro sysfs sys; mount -t cgroup2 cgroup2 sys/fs/cgroup
mount -t tmpfs -o mode=755 tmpfs dev; cp -a /dev/null /dev/zero /dev/random /dev/urandom dev/
touch log dev/console; mount --bind log dev/console; mkdir dev/pts dev/shm; ln -s pts/ptmx dev/ptmx
echo 'root:x:0:0::/root:/bin/sh' > etc/passwd; echo root:x:0: > etc/group
echo 127.0.0.1 localhost > etc/hosts; cp /etc/os-release etc/; mkdir etc/default
for name in sysinit basic; do printf '[Unit]\\nDefaultDependencies=no\\n' > .${UNITS}/$name.target; done
printf '[Service]\\nStandardOutput=append:/log\\n' > .${UNITS}/service.d/log.conf
units=${UNITS}
eval "$3"
pivot_root . .old; cd /; umount -l .old; mount --make-rshared /
exec env -i container=test SYSTEMD_UNIT_PATH=$units SYSTEMD_GENERATOR_PATH=/none \\
  setpriv --bounding-set=-sys_boot,-sys_module,-sys_time,-sys_rawio \\
  ${SYSTEMD} --system --unit=basic.target --log-target=console`;

function cgroup2Mount(): string | undefined {
  return /^\S+ (\S+) cgroup2 rw/m.exec(readFileSync('/proc/mounts', 'utf8'))?.[1];
}

/** The `skip` option of a test that runs systemd. In CI, a missing requirement is a failure. */
export function skipWithoutSystemd(): false | string {
  if (existsSync(SYSTEMD) && process.getuid?.() === 0 && cgroup2Mount()) return false;
  const reason = 'this test needs systemd, root and a writable cgroup2 file system';
  assert.notEqual(process.env.TEST_STRICT, 'true', reason);
  return reason;
}

/** The script `prepare` runs before the boot, in the directory that becomes the root. It may extend `$units`. */
export async function bootSystemd(
  t: TestContext,
  prepare = '',
  { sharesNetwork = false } = {},
): Promise<Shell> {
  const cgroup = join(cgroup2Mount() ?? '', `etcd-systemd-${randomUUID()}`);
  mkdirSync(cgroup);
  const network = sharesNetwork ? [] : ['--net'];
  const namespaces = ['--mount', '--pid', ...network, '--uts', '--ipc', '--cgroup'];
  const unshare = ['unshare', ...namespaces, '--fork', '--kill-child'];
  const command = [...unshare, 'sh', '-ec', SETUP, 'sh', ROOT, process.execPath, prepare];
  const joinCgroup = `echo $$ > ${cgroup}/cgroup.procs && exec "$@"`;
  const child = spawn('sh', ['-c', joinCgroup, 'sh', ...command], {
    stdio: ['ignore', 'ignore', 'inherit'],
  });
  const exited = once(child, 'exit');
  t.after(async () => {
    child.kill('SIGKILL');
    await exited;
    await eventually(() => run(`find ${cgroup} -depth -type d -exec rmdir {} +`));
  });
  const pid = await eventually(() => {
    if (child.exitCode !== null) return undefined;
    const pid = readFileSync(`/proc/${child.pid}/task/${child.pid}/children`, 'latin1').trim();
    // Until then, the container's root directory may still be the machine's.
    assert.equal(readFileSync(`/proc/${pid}/comm`, 'latin1'), 'systemd\n');
    assert.ok(existsSync(`/proc/${pid}/root/run/systemd/private`));
    return pid;
  });
  assert.ok(pid !== undefined, 'systemd did not start');
  const path = 'PATH=/usr/local/bin:/usr/bin:/usr/sbin';
  const enter = [`--target=${pid}`, ...namespaces, 'env', '-i', path];
  const sh = (script: string): string => {
    const args = [...enter, 'sh', '-ec', script];
    const { status, stdout, stderr } = spawnSync('nsenter', args, { encoding: 'utf8' });
    const log = `/proc/${pid}/root/log`;
    const tail = existsSync(log) ? readFileSync(log, 'utf8').slice(-2000) : '';
    assert.equal(status, 0, `${script}\n${stdout}${stderr}\n${tail}`);
    return stdout.trim();
  };
  return Object.assign(sh, { pid, enter: ['nsenter', ...enter] });
}
