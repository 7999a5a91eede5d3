// A release step: runs the arm64 executables and image under qemu-user, in a cluster with the amd64
// executable. Usage, as root on x64: node dist/test/interop/release/arm64.js RELEASE_FOLDER

import assert from 'node:assert/strict';
import { copyFileSync, mkdirSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { test } from 'node:test';
import { startCluster } from '../../harness/cluster-processes.js';
import { temporaryFolder } from '../../harness/folders.js';
import { MANIFEST } from '../../harness/installed-package.js';
import { openClient } from '../../harness/open-client.js';
import { outputOf } from '../../harness/program-output.js';
import { standaloneArtefact } from '../package/tour/artefacts.js';
import { runTour } from '../package/tour/tour.js';
import { type Buildah, useOwnBuildah } from './registry.js';

const release = resolve(process.argv[2] ?? assert.fail('name the folder of the release'));
const { version } = MANIFEST;
const WRITES = 300;

/** The emulator is registered in a new user namespace only, which needs Linux 6.7. */
const ENTER_IMAGE = `mount -t binfmt_misc none /proc/sys/fs/binfmt_misc
cat /usr/lib/binfmt.d/qemu-aarch64.conf > /proc/sys/fs/binfmt_misc/register
for path in /proc /dev "\${TMPDIR:-/tmp}"; do mkdir -p "$0$path"; mount --rbind "$path" "$0$path"; done
exec env -i PATH=/usr/local/bin:/usr/bin:/bin /usr/sbin/chroot "$0" etcd "$@"`;

function writeScript(path: string, command: string): string {
  writeFileSync(path, `#!/bin/sh\nexec ${command} "$@"\n`, { mode: 0o755 });
  return path;
}

/** Returns the root directory of the image for arm64. */
function unpackImage(buildah: Buildah, folder: string): string {
  outputOf('tar', ['-xf', join(release, `etcd-ts-image-${version}.tar`), '-C', folder]);
  const users = { [`${version}-nonroot`]: '1000:1000', [version]: '' };
  for (const [tag, user] of Object.entries(users)) {
    for (const arch of ['amd64', 'arm64']) {
      const args = [`--override-arch=${arch}`, 'inspect', '--config', '--raw'];
      const image = JSON.parse(outputOf('skopeo', [...args, `dir:${folder}/${tag}`]));
      assert.deepEqual([image.architecture, image.config.User], [arch, user]);
      assert.equal(image.config.Healthcheck.Test.at(-1), '/opt/etcd/health-check.cjs');
    }
  }
  const source = `dir:${folder}/${version}`;
  outputOf('skopeo', ['--override-arch=arm64', 'copy', source, 'containers-storage:arm64']);
  return buildah('mount', buildah('from', '--pull=never', 'arm64'));
}

test('the arm64 build', async (t) => {
  outputOf('sha256sum', ['--check', '--strict', 'SHA256SUMS'], { cwd: release });
  const folder = temporaryFolder(t, 'arm64');
  const [amd64, arm64] = ['amd64', 'arm64'].map((arch) => {
    const name = `etcd-ts-${version}-linux-${arch}`;
    outputOf('tar', ['-xzf', join(release, `${name}.tar.gz`), '-C', folder]);
    return join(folder, name);
  });
  const emulated = join(folder, 'emulated');
  mkdirSync(emulated);
  const qemu = 'qemu-aarch64-static -L /usr/aarch64-linux-gnu';
  for (const name of ['etcd', 'etcdctl', 'etcdutl'])
    writeScript(join(emulated, name), `${qemu} ${arm64}/${name}`);
  const rootfs = unpackImage(useOwnBuildah(t, folder), folder);
  const enter = `unshare --map-root-user --mount sh -ec '${ENTER_IMAGE}' ${rootfs}`;
  const image = writeScript(join(folder, 'image'), enter);
  const binaries = [`${amd64}/etcd`, `${emulated}/etcd`, image];
  const archOf = (binary: string) =>
    /Arch: linux\/(\w+)/.exec(outputOf(binary, ['--version']))?.[1];
  assert.deepEqual(binaries.map(archOf), ['x64', 'arm64', 'arm64']);

  await t.test('the executables work', async (t) => {
    copyFileSync(join(arm64, 'LICENSES.txt'), join(emulated, 'LICENSES.txt'));
    const others = [arm64, '/usr/bin/qemu-aarch64-static', '/usr/aarch64-linux-gnu'];
    await runTour(t, await standaloneArtefact(t, emulated, others));
  });

  await t.test('a cluster of both architectures has equal data', async (t) => {
    const flags = [
      ...['--snapshot-count=100', '--snapshot-catchup-entries=50'],
      // An emulated member can pause for seconds.
      ...['--heartbeat-interval=500', '--election-timeout=5000'],
    ];
    const cluster = await startCluster(t, { binaries, flags });
    const connect = () =>
      openClient(t, { endpoints: cluster.endpoints.split(','), timeoutMs: 60_000 }).rpc.kv;
    let written = 0;
    const write = (): Promise<unknown> => {
      const kv = connect();
      const put = () => kv.put({ key: `k/${written}`, value: 'v'.repeat(written++) });
      return Promise.all(Array.from({ length: WRITES }, put));
    };
    const assertEqualData = async (): Promise<void> => {
      await cluster.assertEqualHashes();
      assert.equal((await connect().range({ key: 'k/', rangeEnd: 'k0' })).count, written);
    };

    // Each member leads once, and sends a snapshot to the next one.
    for (const [at, leader] of cluster.members.entries()) {
      const follower = cluster.member((at + 1) % binaries.length);
      await cluster.lead(leader.name);
      await follower.kill9();
      await write();
      const logged = follower.logText.length;
      await follower.start();
      await assertEqualData();
      assert.match(follower.logText.slice(logged), /applied snapshot/);
    }

    // Each data directory is opened by the next build.
    await cluster.kill9();
    for (const [at, member] of cluster.members.entries())
      member.useBinary(binaries[(at + 1) % binaries.length]);
    await cluster.start();
    await write();
    await assertEqualData();
  });
});
