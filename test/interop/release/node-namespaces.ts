// Confines a Kubernetes node to namespaces and cgroups of its own, which end with this process. The
// kubelet, containerd and kubeadm can then use their usual paths without changing the machine.

import { spawnSync } from 'node:child_process';
import { mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { eventually } from '../../harness/eventually.js';
import { cover, run } from '../../harness/own-namespaces.js';

export const NODE_NAME = 'node';
export const NODE_ADDRESS = '10.244.0.1';

const MARK = 'TEST_NODE_FOLDER';
const CGROUPS = '/sys/fs/cgroup';
/** The kubelet sets these for the whole machine, unless they have these values. */
const KERNEL_SETTINGS = {
  'vm/overcommit_memory': 1,
  'vm/panic_on_oom': 0,
  'kernel/panic': 10,
  'kernel/panic_on_oops': 1,
  'kernel/keys/root_maxkeys': 1_000_000,
  'kernel/keys/root_maxbytes': 25_000_000,
};

/** The cgroup v1 hierarchies, each with the cgroup of this process. */
function hierarchies(): { readonly controllers: string; readonly current: string }[] {
  const lines = readFileSync('/proc/self/cgroup', 'utf8').matchAll(/^[1-9]\d*:([^:]+):(.*)$/gm);
  return [...lines].map(([, controllers = '', current = '']) => ({ controllers, current }));
}

const mountPointOf = (controllers: string): string =>
  join(CGROUPS, controllers.replace('name=', ''));

/** Runs this program again inside, and exits with its status. Inside, it returns a scratch folder. */
export async function enterNode(): Promise<string> {
  const inside = process.env[MARK];
  if (inside !== undefined) {
    prepare(inside);
    return inside;
  }
  if (hierarchies().length === 0) throw new Error('this check needs a machine with cgroup v1');
  const name = `etcd-kubelet-${process.pid}`;
  const folder = join(tmpdir(), name);
  mkdirSync(folder);
  // Below the current cgroups, so that their limits also apply to the pods.
  const cgroups = hierarchies().map(({ controllers, current }) => {
    const parent = join(mountPointOf(controllers), current);
    mkdirSync(join(parent, name));
    if (controllers === 'cpuset')
      for (const file of ['cpuset.cpus', 'cpuset.mems'])
        writeFileSync(join(parent, name, file), readFileSync(join(parent, file)));
    return join(parent, name);
  });
  const enter = cgroups.map((path) => `echo $$ > ${path}/cgroup.procs\n`).join('');
  const namespaces = '--net --mount --uts --ipc --cgroup --pid --fork --mount-proc --kill-child';
  // A shell as PID 1 reaps the processes that containerd detaches.
  const script = `${enter}exec unshare ${namespaces} sh -c '"$@"; exit' sh "$@"`;
  const { status } = spawnSync('sh', ['-ec', script, 'sh', ...process.argv], {
    stdio: 'inherit',
    env: { ...process.env, [MARK]: folder },
  });
  await eventually(() => run(`find ${cgroups.join(' ')} -depth -type d -exec rmdir {} +`));
  if (status === 0) rmSync(folder, { recursive: true });
  else console.log(`The logs are in ${folder}`);
  process.exit(status ?? 1);
}

function prepare(folder: string): void {
  cover(['/etc', '/usr/libexec']);
  for (const path of ['/run', '/var/lib', '/var/log']) {
    mkdirSync(join(folder, path), { recursive: true });
    run(`mount --bind ${join(folder, path)} ${path}`);
  }
  for (const [name, value] of Object.entries(KERNEL_SETTINGS)) {
    const file = join('/run', name.replaceAll('/', '.'));
    run(`echo ${value} > ${file} && mount --bind ${file} /proc/sys/${name}`);
  }
  run(`umount --recursive ${CGROUPS} && mount -t tmpfs tmpfs ${CGROUPS}`);
  for (const { controllers } of hierarchies()) {
    const options = controllers.replace('name=', 'none,name=');
    const path = mountPointOf(controllers);
    run(`mkdir ${path} && mount -t cgroup -o ${options} cgroup ${path}`);
  }
  run(`mount --make-rshared / && hostname ${NODE_NAME} && ip link set lo up &&
    ip link add pods address 02:00:00:00:00:01 type bridge &&
    ip address add ${NODE_ADDRESS}/24 dev pods && ip link set pods up && ip route add default dev pods`);
}
