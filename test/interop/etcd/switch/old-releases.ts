// The releases of Go etcd that users switch from.

import { spawnSync } from 'node:child_process';
import { existsSync, mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { buildAlone, findInteropProgram, ROOT } from '../../../harness/oracles.js';
import { requireTool } from '../../../harness/required-tools.js';
import { findLastRelease } from '../etcd-tests/programs.js';

export const GO_34 = findDebianProgram('etcd-server', 'etcd', '--version');
export const ETCDCTL_34 = findDebianProgram('etcd-client', 'etcdctl', 'version');
export const GO_35_EARLY = findInteropProgram('etcd-3.5-early');
export const GO_35 = findInteropProgram('etcd-3.5');
export const GO_36_EARLY = findInteropProgram('etcd-3.6-early');
export const GO_36 = findLastRelease();
export const skip =
  requireTool('go') ||
  requireTool("etcd 3.4 from Debian's etcd-server", GO_34 !== undefined) ||
  requireTool("etcdctl 3.4 from Debian's etcd-client", ETCDCTL_34 !== undefined);

/** The package is only unpacked, because installing it starts a server. */
function findDebianProgram(debianPackage, name, versionArgument) {
  const folder = join(ROOT, 'interop', 'bin', `debian-${name}`);
  const program = join(folder, name);
  const unpack = `apt-get download ${debianPackage} && dpkg -x *.deb . && mv usr/bin/${name} .`;
  if (!existsSync(program))
    buildAlone(() => {
      mkdirSync(folder, { recursive: true });
      if (!existsSync(program)) spawnSync('sh', ['-c', unpack], { cwd: folder });
    });
  const { stdout } = spawnSync(program, [versionArgument], { encoding: 'utf8' });
  return /Version: 3\.4\./i.test(stdout) ? program : undefined;
}
