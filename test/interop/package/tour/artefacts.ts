// The artefacts of a release, each installed in a container whose file system has no checkout.

import assert from 'node:assert/strict';
import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import type { TestContext } from 'node:test';
import { eventually } from '../../../harness/eventually.js';
import { temporaryFolder } from '../../../harness/folders.js';
import {
  Container,
  type ContainerOptions,
  type Image,
  type Mount,
} from '../../../harness/image.js';
import { writeMinimalRoot } from '../../../harness/stand-in-base.js';
import { APT, bootMachine, DEB, property } from '../machine.js';

export type Variables = Readonly<Record<string, string>>;

export interface Server {
  log(): string;
  isRunning(): boolean;
  stop(): Promise<void>;
}

export interface Artefact {
  /** Runs `command` with the programs on the PATH, in a directory that a member may write to. */
  commandLine(command: readonly string[]): string[];
  /** The file with the licenses of the bundled libraries. */
  readonly licenses: string;
  /** A project in which `etcd-ts` can be imported. */
  readonly project?: string;
  /** Starts the member as a service. By default, it is a child process. */
  startService?(flags: readonly string[], env: Variables): Server;
}

const HOME = '/var/lib/etcd';

export async function imageArtefact(
  t: TestContext,
  image: Image,
  options: ContainerOptions = {},
): Promise<Artefact> {
  const commandLine = await startContainer(t, image, options);
  return { commandLine, licenses: '/opt/etcd/dist/bin/LICENSES.txt' };
}

/** `project` has installed the package. `node` is the only Node.js in the container. */
export async function npmArtefact(
  t: TestContext,
  project: string,
  node: string,
): Promise<Artefact> {
  const mounts = [samePath(project), { source: node, target: '/usr/bin/node', readOnly: true }];
  const image = minimalImage(t, { bin: join(project, 'node_modules/.bin'), node });
  const commandLine = await startContainer(t, image, { mounts });
  const licenses = join(project, 'node_modules/etcd-ts/dist/bin/LICENSES.txt');
  return { commandLine, licenses, project };
}

/** The container has no Node.js. It sees `bin` and the `others` at their paths on this machine. */
export async function standaloneArtefact(
  t: TestContext,
  bin: string,
  others: readonly string[] = [],
): Promise<Artefact> {
  const image = minimalImage(t, { bin, node: process.execPath });
  const commandLine = await startContainer(t, image, { mounts: [bin, ...others].map(samePath) });
  return { commandLine, licenses: join(bin, 'LICENSES.txt') };
}

/** The commands run as the user `etcd`, and the members under the package's unit. */
export async function debArtefact(t: TestContext, release: string): Promise<Artefact> {
  const sh = await bootMachine(t, [join(release, DEB)], { sharesNetwork: true });
  // The machine mounts the checkout there, and has this machine's programs.
  sh(`umount /opt/etcd; rm -f /usr/bin/node /usr/bin/nodejs; ${APT} install /root/${DEB}`);
  const asUser = ['setpriv', '--reuid=etcd', '--regid=etcd', '--clear-groups'];
  return {
    commandLine: (command) => [...sh.enter, ...asUser, 'env', `--chdir=${HOME}`, ...command],
    licenses: '/usr/share/doc/etcd-ts/copyright',
    startService(flags, env) {
      const variables = Object.entries({ ...env, DAEMON_ARGS: flags.join(' ') });
      const lines = variables.map(([name, value]) => `${name}="${value}"`);
      sh(`echo '${lines.join('\n')}' > /etc/default/etcd; timeout 90 systemctl start etcd`);
      const invocation = `_SYSTEMD_INVOCATION_ID=${property(sh, 'InvocationID')}`;
      return {
        log: () => sh(`journalctl --sync; journalctl -o cat ${invocation}`),
        isRunning: () => property(sh, 'ActiveState') === 'active',
        async stop() {
          sh('systemctl stop etcd');
          assert.deepEqual([property(sh, 'Result'), property(sh, 'NRestarts')], ['success', '0']);
        },
      };
    },
  };
}

function samePath(path: string): Mount {
  return { source: path, target: path, readOnly: true };
}

function minimalImage(t: TestContext, { bin, node }: { bin: string; node: string }): Image {
  const rootfs = temporaryFolder(t, 'root');
  writeMinimalRoot(rootfs, node);
  mkdirSync(join(rootfs, HOME));
  return { rootfs, config: { Env: [`PATH=${bin}:/usr/bin`], WorkingDir: HOME } };
}

async function startContainer(t: TestContext, image: Image, options: ContainerOptions) {
  const command = ['sh', '-c', 'echo started; exec sleep infinity'];
  const container = new Container(image, { ...options, command });
  t.after(() => container.stop('SIGKILL'));
  await eventually(() => assert.ok(container.log.includes('started') || !container.isRunning), 20);
  assert.ok(container.isRunning, container.log);
  return (inner: readonly string[]) => container.commandLine(inner);
}
