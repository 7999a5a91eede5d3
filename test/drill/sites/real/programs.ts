// The executables of each release, and the user and environment that they run with.

import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { join } from 'node:path';
import { findOracles, ROOT } from '../../../harness/oracles.js';
import { previousRelease } from '../../../harness/release-checkout.js';
import type { Address, Capability, Release } from '../site.js';

export type Program = 'etcd' | 'etcdctl' | 'etcdutl';
type Commands = Readonly<Record<Program, readonly string[]>>;

/** The user `nobody`. */
export const SERVICE_USER = { uid: 65_534, gid: 65_534 } as const;
export const IS_ROOT = process.getuid?.() === 0;

/** Their defaults are localhost:2379 and localhost:2380. */
const URL_FLAGS = ['--listen-client-urls', '--listen-peer-urls', '--advertise-client-urls'];

export class Programs {
  private readonly commands = new Map<Release, Commands>();

  constructor(releases: readonly Release[], goServer?: string) {
    for (const release of releases) {
      const commands = commandsOf(release, goServer);
      if (commands !== undefined) this.commands.set(release, commands);
    }
  }

  capabilities(): Capability[] {
    const releases = [...this.commands.keys()].filter((release) => release !== 'current');
    const files = [...this.commands.values()].flatMap((commands) => commands.etcd);
    const mayRun = (file: string): boolean =>
      spawnSync('test', ['-r', file, '-a', '-x', file], SERVICE_USER).status === 0;
    return IS_ROOT && files.every(mayRun) ? [...releases, 'users'] : releases;
  }

  command(release: Release, program: Program): readonly string[] {
    const commands = this.commands.get(release);
    assert.ok(commands !== undefined, `this site lacks the release ${release}`);
    return commands[program];
  }
}

/** Throws if `etcd` would use a default port, which belongs to the host and not to the site. */
export function assertOwnPorts(args: readonly string[]): void {
  if (hasFlag(args, '--version') || hasFlag(args, '--help')) return;
  assert.ok(!hasFlag(args, '--config-file'), 'a real site cannot check the URLs in --config-file');
  const missing = URL_FLAGS.filter((flag) => !hasFlag(args, flag));
  assert.ok(missing.length === 0, `etcd on a real site needs ${missing.join(', ')}`);
}

/** Has no inherited etcd settings or proxies. The default endpoint of `etcdctl` is its machine. */
export function environmentFor(
  program: Program,
  args: readonly string[],
  address: Address,
): NodeJS.ProcessEnv {
  const isInherited = (name: string): boolean => !/^ETCD|^NODE_TEST|_proxy$/i.test(name);
  const inherited = Object.entries(process.env).filter(([name]) => isInherited(name));
  const environment = Object.fromEntries(inherited);
  // etcdctl rejects a setting that is given both as a flag and as a variable.
  if (program !== 'etcdctl' || hasFlag(args, '--endpoints')) return environment;
  return { ...environment, ETCDCTL_ENDPOINTS: `${address.host}:${address.clientPort}` };
}

function hasFlag(args: readonly string[], flag: string): boolean {
  return args.some((arg) => arg === flag || arg.startsWith(`${flag}=`));
}

function commandsOf(release: Release, goServer?: string): Commands | undefined {
  if (release === 'go') {
    const go = findOracles();
    return go && { etcd: [goServer ?? go.etcd], etcdctl: [go.etcdctl], etcdutl: [go.etcdutl] };
  }
  const checkout = release === 'current' ? ROOT : previousRelease();
  if (checkout === undefined) return undefined;
  const command = (program: Program): string[] => [
    process.execPath,
    join(checkout, 'bin', program),
  ];
  return { etcd: command('etcd'), etcdctl: command('etcdctl'), etcdutl: command('etcdutl') };
}
