// Builds packaging/Dockerfile with buildah, and runs containers from the result without a daemon.
//
//   const image = buildImage('nonroot');
//   const container = new Container(image, { command: ['etcd'], mounts: [{ source, target }] });
//   await container.exec(['etcdctl', 'put', 'a', 'b']);
//   await container.stop();
//
// The base image is a local stand-in (stand-in-base.ts). A container has its own PID, mount and UTS
// namespaces, a writable layer in memory and Docker's default capabilities. It has no seccomp filter
// and no cgroup. All of this needs root on Linux x64.

import { type ChildProcess, execFileSync, spawn } from 'node:child_process';
import { createHash } from 'node:crypto';
import { once } from 'node:events';
import * as fs from 'node:fs';
import { dirname, join } from 'node:path';
import { buildAlone, ROOT } from './oracles.js';
import { createStandInBase, npmVolumes } from './stand-in-base.js';
import { requireTool } from './required-tools.js';

export type Variant = 'root' | 'nonroot';

export interface Image {
  readonly rootfs: string;
  /** In Docker's image format. */
  readonly config: {
    readonly User?: string;
    readonly Env?: readonly string[];
    readonly Entrypoint?: readonly string[] | null;
    readonly Cmd?: readonly string[];
    readonly WorkingDir?: string;
    readonly Healthcheck?: { readonly Test: readonly string[] };
  };
}

export interface Mount {
  /** A directory or a file, such as a resolv.conf. */
  readonly source: string;
  readonly target: string;
  readonly readOnly?: boolean;
}

export interface ContainerOptions {
  /** `UID` or `UID:GID`. The default is the image's user. */
  readonly user?: string;
  readonly env?: Readonly<Record<string, string>>;
  /** Replaces the image's command. */
  readonly command?: readonly string[];
  readonly mounts?: readonly Mount[];
  /** A path such as /run/netns/NAME. The default is the network namespace of this process. */
  readonly network?: string;
  readonly hostname?: string;
  readonly readOnlyRoot?: boolean;
  readonly dropsCapabilities?: boolean;
}

export interface Result {
  readonly status: number | null;
  readonly stdout: string;
  readonly stderr: string;
}

const CACHE = join(ROOT, 'dist', 'image');
const DOCKERFILE = join(ROOT, 'packaging', 'Dockerfile');
const DOCKER_CAPABILITIES =
  '+chown,+dac_override,+fowner,+fsetid,+kill,+setgid,+setuid,+setpcap,+net_bind_service,+net_raw,' +
  '+sys_chroot,+mknod,+audit_write,+setfcap';

/** The `skip` option of a test that runs the image. In CI, a missing requirement is a failure. */
export function skipWithoutImages(): false | string {
  return skipWithoutContainers() || requireTool('buildah');
}

/** The same for a container on a file system that the test assembles. */
export function skipWithoutContainers(): false | string {
  const isRoot = process.platform === 'linux' && process.arch === 'x64' && process.getuid?.() === 0;
  return requireTool('root on Linux x64', isRoot);
}

/** Blocks while this or another process builds. Both variants are cached until an input changes. */
export function buildImage(variant: Variant = 'root'): Image {
  const folder = join(CACHE, inputsHash());
  const configs = join(folder, 'configs.json');
  if (!fs.existsSync(configs)) buildAlone(() => fs.existsSync(configs) || build(folder, configs));
  const config = JSON.parse(fs.readFileSync(configs, 'utf8'))[variant];
  return { rootfs: join(folder, 'rootfs'), config };
}

function inputsHash(): string {
  const context = fs.readFileSync(`${DOCKERFILE}.dockerignore`, 'utf8').match(/(?<=^!).*/gm) ?? [];
  const recipe = ['Dockerfile', 'Dockerfile.dockerignore'].map((name) => `packaging/${name}`);
  const hash = createHash('sha256');
  const add = (path: string): void => {
    const full = join(ROOT, path);
    if (fs.statSync(full).isFile()) hash.update(`${path}\0`).update(fs.readFileSync(full));
    else for (const name of fs.readdirSync(full).sort()) add(join(path, name));
  };
  for (const path of [...context, ...recipe, 'test/harness/stand-in-base.ts']) add(path);
  return hash.digest('hex').slice(0, 16);
}

function build(folder: string, configs: string): void {
  fs.rmSync(CACHE, { recursive: true, force: true });
  const scratch = join(folder, 'scratch');
  fs.mkdirSync(scratch, { recursive: true });
  const storage = ['--storage-driver=vfs', `--root=${scratch}/root`, `--runroot=${scratch}/run`];
  const buildah = (...args: readonly string[]): string =>
    execFileSync('buildah', [...storage, ...args], {
      encoding: 'utf8',
      stdio: 'pipe',
      env: { ...process.env, BUILDAH_FORMAT: 'docker', TMPDIR: scratch },
    }).trim();
  createStandInBase(buildah, /^ARG BASE=(.*)$/m.exec(fs.readFileSync(DOCKERFILE, 'utf8'))?.[1]);
  const flags = ['build', '--isolation=chroot', '--pull=never', `--file=${DOCKERFILE}`];
  buildah(...flags, ...npmVolumes(scratch), '--tag=default', ROOT);
  // The stage that the variant starts from is the image that was just built.
  const reuse = '--build-context=root=container-image://localhost/default';
  buildah(...flags, reuse, '--target=nonroot', '--tag=nonroot', ROOT);
  const [root, nonroot] = ['default', 'nonroot'].map(
    (tag) => JSON.parse(buildah('inspect', '--type=image', tag)).Docker.config,
  );
  fs.renameSync(buildah('mount', buildah('from', '--pull=never', 'default')), `${folder}/rootfs`);
  fs.rmSync(scratch, { recursive: true });
  fs.writeFileSync(`${configs}.new`, JSON.stringify({ root, nonroot }));
  fs.renameSync(`${configs}.new`, configs);
}

/** Where each container assembles its file system, in its own mount namespace. */
const STAGE = '/mnt';
const ROOTFS = `${STAGE}/root`;

export class Container {
  /** The exit status of PID 1, or null if it was killed. */
  readonly exited: Promise<number | null>;
  /** Stdout and stderr so far. */
  log = '';
  private readonly image: Image;
  private readonly options: ContainerOptions;
  private readonly child: ChildProcess;

  constructor(image: Image, options: ContainerOptions = {}) {
    this.image = image;
    this.options = options;
    const { Entrypoint, Cmd = [] } = image.config;
    const command = this.confined([...(Entrypoint ?? []), ...(options.command ?? Cmd)]);
    const network = options.network === undefined ? [] : ['nsenter', `--net=${options.network}`];
    const unshare = ['unshare', '--mount', '--uts', '--pid', '--fork', '--kill-child'];
    const script = `${setupScript(image, options)}\nexec "$@"`;
    const [program = '', ...args] = [...network, ...unshare, 'sh', '-ec', script, 'sh', ...command];
    // Stdin stays open, as with `docker run -i`.
    this.child = spawn(program, args);
    for (const stream of [this.child.stdout, this.child.stderr]) {
      stream?.setEncoding('utf8').on('data', (text: string) => {
        this.log += text;
      });
    }
    this.exited = once(this.child, 'close').then(([status]) => status);
  }

  get isRunning(): boolean {
    return this.child.exitCode === null && this.child.signalCode === null;
  }

  /** The ID of the container's PID 1 outside the container, while it exists. */
  get pid(): number | undefined {
    const { pid } = this.child;
    if (!this.isRunning) return undefined;
    return Number(fs.readFileSync(`/proc/${pid}/task/${pid}/children`, 'latin1')) || undefined;
  }

  /** The command line that runs `command` in this container. */
  commandLine(command: readonly string[]): string[] {
    const enter = ['nsenter', `--target=${this.pid}`, '--mount', '--uts', '--net', '--pid'];
    return [...enter, ...this.confined(command)];
  }

  /** Like `docker exec`. It fails until PID 1 has started its command. */
  async exec(command: readonly string[]): Promise<Result> {
    const [program = '', ...args] = this.commandLine(command);
    const child = spawn(program, args, { stdio: ['ignore', 'pipe', 'pipe'] });
    const [stdout, stderr, [status]] = await Promise.all([
      child.stdout.setEncoding('utf8').toArray(),
      child.stderr.setEncoding('utf8').toArray(),
      once(child, 'close'),
    ]);
    return { status, stdout: stdout.join(''), stderr: stderr.join('') };
  }

  /** Sends a signal to PID 1, and resolves with its exit status. */
  stop(signal: NodeJS.Signals = 'SIGTERM'): Promise<number | null> {
    const { pid } = this;
    try {
      if (pid === undefined) this.child.kill('SIGKILL');
      else process.kill(pid, signal);
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code !== 'ESRCH') throw error;
    }
    return this.exited;
  }

  /** Runs `command` with the container's root directory, user, capabilities and environment. */
  private confined(command: readonly string[]): string[] {
    const { User, Env = [], WorkingDir } = this.image.config;
    const {
      user = User || '0',
      env = {},
      hostname = 'container',
      dropsCapabilities,
    } = this.options;
    const [uid, gid = '0'] = user.split(':');
    const variables = Object.entries(env).map(([name, value]) => `${name}=${value}`);
    const capabilities = dropsCapabilities ? '-all' : `-all,${DOCKER_CAPABILITIES}`;
    return [
      ...['env', '-i', `HOSTNAME=${hostname}`, ...Env, ...variables],
      ...['/usr/bin/unshare', `--root=${ROOTFS}`, `--wd=${WorkingDir || '/'}`],
      ...['/usr/bin/setpriv', `--reuid=${uid}`, `--regid=${gid}`, '--clear-groups'],
      ...[`--bounding-set=${capabilities}`, '--', ...command],
    ];
  }
}

function setupScript({ rootfs }: Image, options: ContainerOptions): string {
  const { mounts = [], hostname = 'container', readOnlyRoot } = options;
  const quote = (text: string): string => `'${text.replaceAll("'", `'\\''`)}'`;
  const devices = ['null', 'zero', 'random', 'urandom'].map((name) => `/dev/${name}`);
  const bind = ({ source, target, readOnly }: Mount): string => {
    const path = ROOTFS + target;
    const create = fs.statSync(source).isDirectory()
      ? `mkdir -p ${quote(path)}`
      : `mkdir -p ${quote(dirname(path))}; : >> ${quote(path)}`;
    return `${create}; mount --bind ${readOnly ? '-o ro' : ''} ${quote(source)} ${quote(path)}`;
  };
  const layers = `lowerdir=${rootfs},upperdir=${STAGE}/upper,workdir=${STAGE}/work`;
  return [
    `mount -t tmpfs tmpfs ${STAGE}`,
    `mkdir -m 755 ${ROOTFS} ${STAGE}/upper ${STAGE}/work`,
    `mount -t overlay -o ${quote(layers)} overlay ${ROOTFS}`,
    `printf %s ${quote(hostname)} > /proc/sys/kernel/hostname`,
    `mkdir -p ${ROOTFS}/proc ${ROOTFS}/dev`,
    `mount -t proc proc ${ROOTFS}/proc`,
    `printf '127.0.0.1 localhost\\n' > ${ROOTFS}/etc/hosts`,
    ...[...devices.map((path) => ({ source: path, target: path })), ...mounts].map(bind),
    readOnlyRoot ? `mount -o remount,bind,ro ${ROOTFS}` : '',
  ].join('\n');
}
