// A test file that runs in namespaces of its own: it is root there, whoever started it, so it may
// mount disks and cut networks without anybody noticing, and all that it started ends with it.
//
// Linux with util-linux and iproute2, as root or where users may make namespaces. Elsewhere the
// file runs as usual, and what needs them is left out: a right cannot be installed.

import { spawnSync } from 'node:child_process';
import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { outputOf } from './program-output.js';
import { requireTool } from './required-tools.js';

const MARK = 'TEST_HAS_NAMESPACES';

const USER = process.getuid?.() === 0 ? [] : ['--map-root-user'];
const FLAGS = [...USER, '--net', '--mount', '--pid', '--fork', '--mount-proc', '--kill-child'];

/** Whether they can be made here. */
export function hasNamespaces(): boolean {
  return spawnSync('unshare', [...FLAGS, 'ip', 'link', 'set', 'lo', 'up']).status === 0;
}

/** The command line that runs `command` in namespaces of its own; what ends it ends all inside. */
export function inOwnNamespaces(command: readonly string[]): string[] {
  return ['unshare', ...FLAGS, ...command];
}

/** Called first in a test file, which then begins anew inside. False: there are none to be had. */
export function enterOwnNamespaces(): boolean {
  if (process.env[MARK] !== undefined) return true;
  if (!hasNamespaces()) return false;
  const self = [process.execPath, ...process.execArgv, ...process.argv.slice(1)];
  // The test runner listens to our standard output, which the one inside inherits.
  const { status } = spawnSync('unshare', [...FLAGS, ...self], {
    stdio: 'inherit',
    env: { ...process.env, [MARK]: '1' },
  });
  process.exit(status ?? 1);
}

/**
 * Restarts the test file in a network that has only a loopback interface, so install packages first.
 * Returns the `skip` option of its tests.
 */
export function enterLoopbackNetwork(): false | string {
  if (!enterOwnNamespaces()) return requireTool('network namespaces', false);
  run('ip link set lo up');
  return false;
}

/** Inside: what is written below a folder of this machine is only there until our namespace ends. */
export function cover(folders: readonly string[]): void {
  const room = '/mnt';
  run(`mount -t tmpfs tmpfs ${room}`);
  for (const [at, folder] of folders.entries()) {
    const [upper, work] = [join(room, `upper${at}`), join(room, `work${at}`)];
    mkdirSync(upper);
    mkdirSync(work);
    const layers = `lowerdir=${folder},upperdir=${upper},workdir=${work}`;
    run(`mount -t overlay overlay -o ${layers} ${folder}`);
  }
}

export function run(command: string): void {
  outputOf('sh', ['-c', command]);
}
