// A scratch machine for the deb and the rpm: a container with systemd, journald and a copy-on-write
// package database, but no etcd. The packages are in /root.

import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { machine } from 'node:os';
import { join } from 'node:path';
import type { TestContext } from 'node:test';
import { eventually } from '../../harness/eventually.js';
import { MANIFEST } from '../../harness/installed-package.js';
import { ROOT } from '../../harness/oracles.js';
import { bootSystemd, type Shell, UNITS } from '../../harness/systemd.js';

export const DEB = `etcd-ts_${MANIFEST.version}_${process.arch === 'x64' ? 'amd64' : process.arch}.deb`;
export const RPM = `etcd-ts-${MANIFEST.version}-1.${machine()}.rpm`;
export const APT = 'apt-get -y -o Dpkg::Options::=--force-confold';

// Every path that this script changes is relative, and so inside the container.
const PREPARE = `
umount usr/local/bin/node
rm -rf usr/local/bin/* usr/bin/etcd* usr/sbin/policy-rc.d .${UNITS}/service.d
find usr/lib/systemd/system -mindepth 1 -maxdepth 1 ! -name systemd-journald.service ! -name systemd-journald.socket -exec rm -r {} +
units=$units:/usr/lib/systemd/system
mkdir -p .dpkg-upper .dpkg-work var/lib/dpkg var/lib/apt/lists var/cache/apt/archives var/log/apt
mount -t overlay -o lowerdir=/var/lib/dpkg,upperdir=.dpkg-upper,workdir=.dpkg-work overlay var/lib/dpkg
# The triggers and overrides of other packages need their users and their files in /etc.
rm -f var/lib/dpkg/triggers/File var/lib/dpkg/statoverride
mkdir -p etc/apt/apt.conf.d etc/apt/preferences.d etc/apt/sources.list.d
echo 'Dpkg::Use-Pty "false";' > etc/apt/apt.conf.d/no-pty
cp -a /etc/alternatives /etc/login.defs etc/
ln -s /run var/run`;

/** `packages` are paths on this machine. */
export async function bootMachine(
  t: TestContext,
  packages: readonly string[],
  options: { sharesNetwork?: boolean } = {},
): Promise<Shell> {
  const mounts = packages.map(
    (path) => `to=root/$(basename '${path}'); touch $to; mount --bind -o ro '${path}' $to`,
  );
  const sh = await bootSystemd(t, [PREPARE, ...mounts].join('\n'), options);
  sh('systemctl start systemd-journald');
  return sh;
}

export function property(sh: Shell, name: string): string {
  return sh(`systemctl show --value --property=${name} etcd`);
}

export async function assertStartRefused(sh: Shell, reason: RegExp): Promise<void> {
  const cursor = sh('journalctl --sync; journalctl -n 1 --show-cursor').split('cursor: ').at(-1);
  sh('systemctl reset-failed; ! timeout 60 systemctl restart etcd');
  await eventually(() => assert.match(sh(`journalctl -o cat --after-cursor='${cursor}'`), reason));
  sh('systemctl stop etcd; systemctl reset-failed');
}

export function pageText(name: string): string {
  return readFileSync(join(ROOT, 'docs', 'deploying', name), 'utf8');
}

/** A script that runs, in /root, the page's inline command with this beginning. */
export function manualCommand(beginning: string, page = 'SYSTEMD.md'): string {
  const command = pageText(page)
    .split('`')
    .find((text) => text.startsWith(beginning));
  assert.ok(command !== undefined, `${page} has no command ${beginning}`);
  return `cd /root; timeout 200 bash -c '${command}'`;
}
